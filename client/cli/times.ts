// Parses the times that flags take. Rule: a date that does not exist is refused, although
// `Date.parse` would move it into the next month.

/** The Unix milliseconds of a time; `NaN` if it is none. */
export function parseTime(text: string): number {
  const [, year, month, day] = /^\s*(\d{4})[-/](\d\d?)[-/](\d\d?)/.exec(text)?.map(Number) ?? [];
  const exists = day === undefined ||
    new Date(Date.UTC(year!, month! - 1, day)).getUTCDate() === day;
  return exists ? Date.parse(text) : NaN;
}
