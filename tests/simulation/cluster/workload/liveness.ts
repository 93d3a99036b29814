// Waiting, in virtual time, for something that the cluster promises will happen.

import { FelixError } from "@felix/client/errors";
import { sleep } from "../../../support/poll.ts";

/** Time allowed for recovery (spec/cluster-tests.md §1.2). */
export const LIVENESS_MS = 60_000;

/** The cluster missed a liveness deadline. This error ends the run. */
export class Stalled extends Error {
  override readonly name = "Stalled";
}

/**
 * Repeats `problem` until it returns `null`; a failed client call counts as a problem.
 * @param delayMs how long the cluster is configured to wait before it acts
 * @throws {Stalled} with `what` and the last problem
 */
export async function eventually(
  what: string,
  problem: () => string | null | Promise<string | null>,
  delayMs = 0,
): Promise<void> {
  const deadlineMs = performance.now() + delayMs + LIVENESS_MS;
  for (let pauseMs = 100;; pauseMs = Math.min(1.5 * pauseMs, 4000)) {
    const found = await Promise.try(problem).catch((error) => {
      if (!(error instanceof FelixError)) throw error;
      return `${error.code}: ${error.message}`;
    });
    if (found === null) return;
    if (performance.now() > deadlineMs) throw new Stalled(`${what}: ${found}`);
    await sleep(pauseMs);
  }
}

/** For `catch`: a client call may fail, but only with a typed error. */
export function ignoreFailedCall(error: unknown): null {
  if (error instanceof FelixError) return null;
  throw error;
}
