// Confirms leadership for reads that must not be stale.

import type { StreamShard, Witness } from "../core/mod.ts";

/**
 * Returns the outcome of `work` once a quorum confirms that this broker led the shard when `work`
 * began. An error from a deposed leader is as stale as a result, so it waits too.
 */
export function confirmed<Result>(
  { log }: StreamShard,
  work: Promise<Result>,
  witness?: Witness,
): Promise<Result> {
  return log?.confirm(work, witness)?.then(() => work) ?? work;
}
