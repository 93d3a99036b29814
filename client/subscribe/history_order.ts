// The order in which a subscription with `last` delivers the history of several shards: that of
// `read` (spec/client.md §7.7). Rule: it waits only for a record that can still arrive.

import type { StreamCheckpoint } from "./checkpoint.ts";

/** The places of the records that are still to be delivered, newest first. */
export type HistoryOrder = (readonly [shard: number, offset: bigint])[];

/** Where each shard of a subscription starts, and how their histories are merged. */
export interface HistoryStart {
  readonly checkpoint: StreamCheckpoint;
  readonly order: HistoryOrder;
}

/**
 * The shard whose record is due, if any is left. Removes the places before `nextOf` their shard,
 * which is the lowest offset that it can still deliver, or `undefined` if it has stopped.
 */
export function dueShard(
  order: HistoryOrder,
  nextOf: (shard: number) => bigint | undefined,
): number | undefined {
  for (; order.length > 0; order.pop()) {
    const [shard, offset] = order.at(-1)!;
    if ((nextOf(shard) ?? Infinity) <= offset) return shard;
  }
  return undefined;
}
