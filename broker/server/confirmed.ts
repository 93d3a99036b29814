// Reads that have to be the newest there are, of a shard that another broker may have come to lead.

import type { StreamShard } from "../core/mod.ts";

/** What comes of `work`, unless another broker led the shard when it began. */
export function confirmed<Result>({ log }: StreamShard, work: Promise<Result>): Promise<Result> {
  const asked = log?.confirm(work) ?? null;
  if (asked === null) return work;
  // A deposed leader's refusal is as stale as its answer, so it waits for the confirmation too.
  work.catch(() => {});
  return asked.then(() => work);
}
