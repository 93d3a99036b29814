// A new member asks the leader to add it, and then to promote it (spec/raft.md §10.5). Rule: only a
// member with an empty log asks to be added, so one that was removed stays out.

import type { MembershipChange } from "../core/membership.ts";
import type { MemberStatus } from "./status.ts";

type Membership = Pick<MemberStatus, "voters" | "learners">;

/** The membership change that a new member should request next in order to become a voter. */
export function nextAdmissionStep(
  { id, lastIndex, voteWithheld }: Pick<MemberStatus, "id" | "lastIndex" | "voteWithheld">,
  address: string,
  { voters, learners }: Membership,
): MembershipChange | "wait" | "done" {
  if (voters.some((voter) => voter.id === id)) return "done";
  if (learners.some((learner) => learner.id === id)) {
    // A member that lost its volume may not vote yet; promoting it would stall a group of two.
    return voteWithheld ? "wait" : { kind: "promote", id };
  }
  return lastIndex === 0 ? { kind: "add_learner", member: { id, address } } : "done";
}
