// When a leader sends what its own device still syncs (spec/replication.md §8.1). Pure.

import type { ReplicaSet } from "./judge_sender.ts";

/**
 * Whether records are sent before the leader's own device has them: a leader that starts again
 * has to be followed by another generation then, and of a pair there may be nobody else to lead.
 */
export function shipsEarly({ isQuorum, followers, learners }: ReplicaSet): boolean {
  return isQuorum && followers.filter((node) => !learners.includes(node)).length > 1;
}
