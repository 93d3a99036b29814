// Orders two replica sets of a shard (spec/replication.md §9.1). Pure. Rule: a change to `Quorum`
// consistency applies at once, without a new generation; after a change back, a shard stays
// `Quorum` until its generation ends.

import type { ReplicaSet } from "./check_sender.ts";

export function isNewer(set: ReplicaSet, known: ReplicaSet): boolean {
  if (set.generation !== known.generation) return set.generation > known.generation;
  return set.isQuorum && !known.isQuorum;
}
