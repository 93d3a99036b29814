// Orders two replica sets of a shard (spec/replication.md §9.1). Pure. Rule: a raise to `Quorum`
// applies at once, without a new generation; a shard that is lowered stays `Quorum` until its
// generation ends.

import type { ReplicaSet } from "./check_sender.ts";

/** Whether `set` supersedes `known`. */
export function isNewer(set: ReplicaSet, known: ReplicaSet): boolean {
  if (set.generation !== known.generation) return set.generation > known.generation;
  return set.isQuorum && !known.isQuorum;
}
