// Decides whether a replica accepts requests from a broker (spec/replication.md §7). Pure. Rule:
// the newest known assignment names the leader. A sender with a newer generation may only request
// votes and fetch records, so that it can be elected while this broker is cut off from the control
// plane.

import { refusal } from "../messages.ts";
import type { Leadership, LogRequest, ReplicationRefusal } from "../messages.ts";

/** The replicas of a shard, as the control plane assigned them. */
export interface ReplicaSet {
  readonly generation: number;
  readonly leader: string;
  /** The replicas other than the leader. */
  readonly followers: readonly string[];
  /** Followers that are still catching up, and do not count towards a majority. */
  readonly learners: readonly string[];
  /** Whether a write is acknowledged only once a majority holds it. */
  readonly isQuorum: boolean;
  /** The shard is moving: its leader accepts no more writes, but replicates those that it has. */
  readonly isDraining: boolean;
}

/** The followers that count towards a majority. */
export function votingFollowers({ followers, learners }: ReplicaSet): string[] {
  return followers.filter((node) => !learners.includes(node));
}

/** Why a request of `sender` is refused; `null`: it is not. */
export function checkSender(
  set: ReplicaSet | null,
  self: string,
  { node, generation }: Leadership,
  kind: LogRequest["kind"],
): ReplicationRefusal | null {
  // A voter accepts the assigned leader at any generation, so that writes continue while a new
  // replica set propagates. A learner does not: in a newer generation, the leader might already
  // count its acks towards a majority.
  const isVoter = set?.followers.includes(self) && !set.learners.includes(self);
  if (isVoter && set?.leader === node) return null;
  if (set === null || generation > set.generation) {
    const isElection = kind === "fence" || kind === "fetch";
    return isElection
      ? null
      : refusal("stale_route", "this broker does not have the assignment yet");
  }
  if (generation < set.generation) {
    // The sender is still the leader, but has not received its newer assignment yet, so the refusal
    // is retryable.
    if (set.leader === node) {
      return refusal("stale_route", "the sender leads at a newer generation");
    }
    return refusal("fenced_epoch", `${set.leader} leads at generation ${set.generation}`);
  }
  if (set.leader !== node) return refusal("unauthorized", `${set.leader} leads`);
  if (!set.followers.includes(self)) {
    return refusal("unauthorized", "this broker is not a follower of the shard");
  }
  return null;
}
