// Confirms leadership for reads that must not be stale.

import type { StreamShard } from "../core/mod.ts";

/**
 * Returns the result of `work` once a quorum confirms that this broker led the shard when `work`
 * began. `isProof` says whether a result committed a new record, which itself confirms leadership.
 */
export function confirmed<Result>(
  { log }: StreamShard,
  work: Promise<Result>,
  isProof?: (result: Result) => boolean,
): Promise<Result> {
  const asked = (isProof ? log?.confirmUnless(work, isProof) : log?.confirm(work)) ?? null;
  if (asked === null) return work;
  // An error from a deposed leader is as stale as a result, so it also waits for the confirmation.
  work.catch(() => {});
  return asked.then(() => work);
}
