// Runs long computations without blocking the event loop: a leader that is silent for an election
// timeout loses leadership.

import type { Slices } from "../placement/slices.ts";

/** Maximum time between yields. */
const WORK_MS = 20;

/** Runs `work`, yielding to the event loop periodically. `nowMs` is monotonic. */
export async function withRests<Result>(
  work: Slices<Result>,
  nowMs: () => number,
): Promise<Result> {
  for (let restedMs = nowMs();;) {
    const { done, value } = work.next();
    if (done) return value;
    if (nowMs() - restedMs < WORK_MS) continue;
    await new Promise((resolve) => setTimeout(resolve));
    restedMs = nowMs();
  }
}
