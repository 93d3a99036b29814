// What the shards of a queue report about its jobs, merged: how many there are, and what keeps
// them from starting (spec/jobs.md §4).

import type { CallOptions } from "../types.ts";
import type { QueueLink } from "./queue_link.ts";
import type { JobCounts } from "./queue_types.ts";

/** The state of a queue, over all its shards. */
export interface QueueStatus {
  /** Counts of unfinished and dead jobs. */
  readonly counts: JobCounts;
  /** Whether any shard is paused. */
  readonly paused: boolean;
  /** When the longest hold of a shard ends, by this machine's clock; `undefined` without one. */
  readonly heldUntil: Date | undefined;
}

/** Asks every shard once. */
export async function statusOf(link: QueueLink, options: CallOptions): Promise<QueueStatus> {
  const shards = await link.describeAll(options);
  const counts = { delayed: 0, waiting: 0, active: 0, retrying: 0, dead: 0 };
  let parked = 0;
  let heldMs = 0;
  for (const shard of shards) {
    parked += Number(shard.parked ?? 0);
    heldMs = Math.max(heldMs, shard.held_ms ?? 0);
    for (const state of Object.keys(counts) as (keyof typeof counts)[]) {
      counts[state] += Number(shard[state]);
    }
  }
  return {
    counts: parked > 0 ? { ...counts, parked } : counts,
    paused: shards.some(({ settings }) => settings.paused),
    heldUntil: heldMs > 0 ? new Date(Date.now() + heldMs) : undefined,
  };
}
