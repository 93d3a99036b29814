// Remembers since when a joining copy, or one that a stopped shard waits for, stands where it is: a
// report says where a copy is, not since when. Rule: soft state of whoever runs the passes; a new
// one starts the wait anew, which only makes it longer.

import { lastOffset } from "./evidence.ts";
import type { JoinPosition, PlacementInput } from "./input.ts";
import { keyText } from "./shard.ts";

/** The positions to hand to the next pass, from those of the last one. */
export function trackJoins(
  before: ReadonlyMap<string, JoinPosition>,
  input: Pick<PlacementInput, "assignments" | "reports" | "nowMillis">,
): Map<string, JoinPosition> {
  const reports = new Map(input.reports.map((report) => [keyText(report.key), report]));
  const positions = new Map<string, JoinPosition>();
  for (const { joining, successor, state, generation, ...key } of input.assignments) {
    const copy = state === "draining" ? successor : joining;
    if (copy === undefined) continue;
    const text = keyText(key);
    const report = reports.get(text);
    // A leader that has not stopped yet waits for nobody.
    if (state === "draining" && report?.generation !== generation) continue;
    const offset = lastOffset(report, copy);
    const known = before.get(text);
    const isSame = known?.generation === generation && known.offset === offset;
    const since_millis = isSame ? known.since_millis : input.nowMillis;
    positions.set(text, { generation, offset, since_millis });
  }
  return positions;
}
