// Confirms leadership for reads that must not be stale.

import type { StreamShard } from "../core/mod.ts";

/**
 * The result of `work`, once a quorum confirms that this broker led the shard when it began.
 * `isProof`: whether it committed a new record, which is such a confirmation.
 */
export function confirmed<Result>(
  { log }: StreamShard,
  work: Promise<Result>,
  isProof?: (result: Result) => boolean,
): Promise<Result> {
  const asked = (isProof ? log?.confirmUnless(work, isProof) : log?.confirm(work)) ?? null;
  if (asked === null) return work;
  // A deposed leader's refusal is as stale as its answer, so it waits for the confirmation too.
  work.catch(() => {});
  return asked.then(() => work);
}
