// How a priority is stored in a stamp or a job's body (spec/jobs.md §2). The priorities 0 to 7 take
// one byte. Any other is wide: its byte is a marker, and four further bytes hold the value.

/** The number of priorities that are not wide. */
export const NARROW_PRIORITIES = 8;
export const MAX_PRIORITY = 2 ** 31 - 1;
export const WIDE_MARKER = 0xff;
export const WIDE_BYTES = 4;

/** Whether a priority needs version 5 of the journal. A job with a key never has such a one. */
export function isWide(priority: number): boolean {
  return priority < 0 || priority >= NARROW_PRIORITIES;
}
