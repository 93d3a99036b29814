// Whether a replica listens to a broker at all (spec/replication.md §7). Pure. Rule: the newest
// assignment that this broker knows says who leads; another one may only fence and fetch ahead of
// it, because this broker may hear of the new leader late, or be cut off from the control plane.

import { refusal } from "../messages.ts";
import type { Leadership, LogRequest, ReplicationRefusal } from "../messages.ts";

/** Who has a shard, as the control plane assigned it. */
export interface ReplicaSet {
  readonly generation: number;
  readonly leader: string;
  /** The others that hold a copy. */
  readonly followers: readonly string[];
  /** Those among them that still copy, and count for no majority. */
  readonly learners: readonly string[];
  /** Whether a majority acknowledges its writes. */
  readonly isQuorum: boolean;
  /** The leader is to stop: what is written is shipped, nothing more is taken. */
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
  // The two hear of a changed set at different times, and writes do not wait for that. Not so with
  // a learner: at another generation it may be counted for a copy that it has lost, or gives up.
  const isVoter = set?.followers.includes(self) && !set.learners.includes(self);
  if (isVoter && set?.leader === node) return null;
  if (set === null || generation > set.generation) {
    const isElection = kind === "fence" || kind === "fetch";
    return isElection
      ? null
      : refusal("stale_route", "this broker does not have the assignment yet");
  }
  if (generation < set.generation) {
    // Its own next assignment is on its way to the leader: it is late, not replaced.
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
