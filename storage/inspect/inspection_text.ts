// Formats a log inspection as human-readable text. Each repair and each damaged place gets one line
// with its segment, byte position and kind.

import type {
  FoundDamage,
  InspectedSegment,
  LogInspection,
  MissingBytes,
  Repair,
} from "./inspect_log.ts";
import type { LostRecords } from "./salvage_plan.ts";
import type { Damage } from "./segment_walk.ts";

/** The segments as a table, then what would be repaired and what is damaged. */
export function inspectionLines(inspection: LogInspection): string[] {
  const { directory, segments, repairs, damage, missing } = inspection;
  return [
    directory,
    ...table(segments),
    ...repairs.map((repair) => `  repair: ${repairText(repair, "would be")}`),
    ...damage.map((found) => `  damage: ${foundText(found)}`),
    ...missingLines(missing),
    `  ${conclusion(inspection)}`,
  ];
}

/** Describes a completed repair. */
export function repairedLine(repair: Repair): string {
  return `  repaired: ${repairText(repair, repair.action === "index" ? "was" : "were")}`;
}

/** Describes the records that a repair drops. */
export function lostLine({ from, until }: LostRecords, verb: "were" | "would be"): string {
  if (until === null) return `  lost: offset ${from} and what came after it ${verb} dropped`;
  const [what, own] = until - from === 1
    ? [`offset ${from}`, verb === "were" ? "was" : verb]
    : [`offsets ${from} to ${until - 1}`, verb];
  return `  lost: ${what} ${own} dropped; everything else stays`;
}

/** Describes the missing bytes, if any. */
export function missingLines(missing: MissingBytes | null): string[] {
  if (missing === null) return [];
  const { segment, position, bytes } = missing;
  const what = `${bytes} bytes that had been synced are missing`;
  return [`  missing: segment ${segment}, byte ${position}: ${what}`];
}

/** Formats damage as its segment, byte position and kind. */
export function damageText({ segment, position, kind, detail }: Damage): string {
  return `segment ${segment}, byte ${position}: ${kind}${detail === "" ? "" : ` (${detail})`}`;
}

function repairText(repair: Repair, verb: string): string {
  const { action, segment, position, discardedBytes, cause } = repair;
  const place = `segment ${segment}, byte ${position}: ${cause}`;
  if (action === "index") return `${place}; the index ${verb} rebuilt`;
  const what = action === "cut" ? "cut" : "removed with the file";
  return `${place}; ${discardedBytes} bytes ${verb} ${what}`;
}

function foundText(found: FoundDamage): string {
  const effect = found.refusesToOpen
    ? "the log does not open"
    : "the log opens, but reading this part fails";
  return `${damageText(found)}; ${effect}`;
}

function conclusion({ sound, segments, damage, missing }: LogInspection): string {
  if (damage.length > 0) return "damaged";
  if (missing !== null) {
    return "the log opens, but the missing bytes are lost, unless a truncation removed them";
  }
  if (!sound) return "intact after the repairs above, which are made when the log is opened";
  return segments.length === 0 ? "sound; empty" : "sound";
}

function table(segments: readonly InspectedSegment[]): string[] {
  if (segments.length === 0) return [];
  const columns = ["segment", "base", "next", "bytes", "version"] as const;
  const rows = [
    [...columns, "state"],
    ...segments.map((segment) => [
      ...columns.map((name) => String(segment[name] ?? "-")),
      segment.state,
    ]),
  ];
  const widths = columns.map((_, at) =>
    rows.reduce((max, row) => Math.max(max, row[at]!.length), 0)
  );
  return rows.map((row) =>
    `  ${row.map((cell, at) => cell.padStart(widths[at] ?? 0)).join("  ")}`.trimEnd()
  );
}
