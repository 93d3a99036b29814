// The UTC offsets of a time zone (spec/jobs.md §3). They come from the IANA data of a package,
// because those in Deno depend on its version, and may differ between the brokers of a cluster.

import moment from "moment-timezone";

/** A time with one offset, from `startMs` up to but not including `endMs`. */
export interface Period {
  readonly startMs: number;
  readonly endMs: number;
  /** What to add to UTC for the local time. */
  readonly offsetMs: number;
  /** The local time that had been reached when the period began. */
  readonly localBeforeMs: number;
}

/** Returns the period that contains a Unix time. */
export type TimeZone = (atMs: number) => Period;

const FIXED_OFFSET = /^([+-])(\d\d):(\d\d)$/;
let names: ReadonlySet<string> | undefined;

/** The zone with this name; `null` if there is none. */
export function timeZoneOf(name: string): TimeZone | null {
  names ??= new Set(moment.tz.names());
  const known = names.has(name) ? name : standardName(name);
  if (known === null) return null;
  const [, sign, hours, minutes] = FIXED_OFFSET.exec(known) ?? [];
  if (sign !== undefined) {
    const offsetMs = Number(`${sign}1`) * (60 * Number(hours) + Number(minutes)) * 60_000;
    return () => ({ startMs: -Infinity, endMs: Infinity, offsetMs, localBeforeMs: -Infinity });
  }
  const zone = names.has(known) ? moment.tz.zone(known) : null;
  if (zone === null) return null;
  // The library counts minutes west of Greenwich.
  const offsetOf = (index: number): number => Math.round(-60_000 * (zone.offsets[index] ?? 0));
  return (atMs) => {
    const index = zone.untils.findIndex((untilMs) => atMs < untilMs);
    const startMs = zone.untils[index - 1] ?? -Infinity;
    const localBeforeMs = startMs + offsetOf(index - 1);
    return { startMs, endMs: zone.untils[index]!, offsetMs: offsetOf(index), localBeforeMs };
  };
}

/** Resolves the other spellings that JavaScript accepts, such as `europe/berlin` and `+0530`. */
function standardName(timeZone: string): string | null {
  try {
    return new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
  } catch {
    return null;
  }
}
