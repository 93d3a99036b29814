// Which of two words about a shard's copies counts (spec/replication.md §9.1). Pure. Rule: a shard
// that is raised to `Quorum` gets no new generation for it, and waits for a majority at once; one
// that is lowered keeps its promise until its generation ends.

import type { ReplicaSet } from "./check_sender.ts";

/** Whether `set` takes the place of `known`. */
export function isNewer(set: ReplicaSet, known: ReplicaSet): boolean {
  if (set.generation !== known.generation) return set.generation > known.generation;
  return set.isQuorum && !known.isQuorum;
}
