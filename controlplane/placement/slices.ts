// Splits work over all shards into slices, so that a leader with 100,000 shards stays responsive.
// The work's input must not change while it is paused.

/** A computation that can be paused at each `yield`. */
export type Slices<Result> = Generator<void, Result, void>;

/** Steps between yields; a few milliseconds of work. */
export const SLICE = 1000;

/** Runs the work to completion without pausing. */
export function atOnce<Result>(work: Slices<Result>): Result {
  for (;;) {
    const { done, value } = work.next();
    if (done) return value;
  }
}
