// Parses the times and ages that commands take. Pure. Rule: a date that does not exist is refused,
// although `Date.parse` would move it into the next month.

import { usageError } from "./flags.ts";

/** Maximum length of a time. The patterns below take long on much longer text. */
const MAX_TIME_CHARACTERS = 100;

const UNIT_MS: Readonly<Record<string, number>> = {
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** What `parseTimeOrAge` accepts, for error messages. */
export const TIME_FORMS = "a time with a zone, such as 2026-12-31T18:00Z, " +
  "or an age in s, m, h or d, such as 2h";

/** The Unix milliseconds of a time; `NaN` if it is none. */
export function parseTime(text: string): number {
  const [, year, month, day] = /^\s*(\d{4})[-/](\d\d?)[-/](\d\d?)/.exec(text)?.map(Number) ?? [];
  const exists = day === undefined ||
    new Date(Date.UTC(year!, month! - 1, day)).getUTCDate() === day;
  return exists ? Date.parse(text) : NaN;
}

/** The Unix milliseconds of a time in ISO 8601 with a zone; `NaN` if it is none. */
export function parseZonedTime(text: string): number {
  if (text.length > MAX_TIME_CHARACTERS) return NaN;
  // Check the format: `Date.parse` also accepts "5", and reads a time without a zone as local.
  return /^\d{4}-.+[T ]\d\d?:.+(Z| UTC|[+-]\d\d(:?\d\d)?)$/.test(text) ? parseTime(text) : NaN;
}

/** The milliseconds of an age such as `2h` or `1h30m`; `NaN` if it is none. */
function parseAge(text: string): number {
  if (!/^(\d+[smhd])+$/.test(text)) return NaN;
  let ageMs = 0;
  for (const [, count, unit = ""] of text.matchAll(/(\d+)(\D)/g)) {
    ageMs += Number(count) * (UNIT_MS[unit] ?? NaN);
  }
  return ageMs;
}

/** A time with a zone, or the time that lies an age before `nowMs`; `null` if it is neither. */
export function parseTimeOrAge(text: string, nowMs: number): Date | null {
  const ageMs = parseAge(text);
  const ms = Number.isNaN(ageMs) ? parseZonedTime(text) : nowMs - ageMs;
  // The client refuses a time before 1970, and no record is that old.
  return Number.isNaN(ms) ? null : new Date(Math.max(0, ms));
}

/**
 * Parses `--since`. It also takes a local time that begins with its year, and a time as mail and
 * `date` write it. @throws {InvalidArgumentError}
 */
export function readSince(text: string, nowMs: number): Date {
  if (text.length > MAX_TIME_CHARACTERS) {
    usageError(`--since is longer than the limit of ${MAX_TIME_CHARACTERS} characters`);
  }
  const time = parseTimeOrAge(text, nowMs);
  if (time !== null) return time;
  if (text === "0") return new Date(0);
  // `Date.parse` guesses at other forms: "Jan 4" is in 2001, and "4.1.2027" in April.
  const isZoned = [/\b[a-z]{3}\b.*\b\d{4}\b/i, /\d:\d\d\s([AP]M\s)?(UTC|GMT|[+-]\d{4})/]
    .every((part) => part.test(text));
  const ms = isZoned || /^\d{4}([-/.])\d\d?\1\d/.test(text) ? parseTime(text) : NaN;
  if (!Number.isNaN(ms)) return new Date(ms);
  const advice = /^\d+$/.test(text) ? "; for an offset, use --from" : "";
  return usageError(`--since takes ${TIME_FORMS}, not ${JSON.stringify(text)}${advice}`);
}
