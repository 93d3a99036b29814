// Single-server membership changes (dissertation §4.1 with its published correction; spec/raft.md
// §5.9). A change may start only after the previous one has committed and the leader has committed
// an entry in its own term.

import { invariant } from "../raft_error.ts";
import { knowsCommit } from "./commitment.ts";
import { encodeConfiguration, isVoter, majorityOf, membersOf } from "./configuration.ts";
import type { Configuration, Member } from "./configuration.ts";
import { EntryKind } from "./entry.ts";
import type { MemberId } from "./entry.ts";
import { Progress } from "./progress.ts";
import { appendOwn } from "./proposing.ts";
import { follow } from "./roles.ts";
import type { MemberState } from "./state.ts";
import { send } from "./state.ts";
import { mostAdvanced } from "./transfer.ts";

/** A single membership change. */
export type MembershipChange =
  /** Adds a non-voting member. */
  | { readonly kind: "add_learner"; readonly member: Member }
  /** A learner that has caught up becomes a voter. */
  | { readonly kind: "promote"; readonly id: MemberId }
  /** A voter becomes a learner. */
  | { readonly kind: "demote"; readonly id: MemberId }
  | { readonly kind: "remove"; readonly id: MemberId }
  /** Changes a member's address. */
  | { readonly kind: "move"; readonly member: Member };

/** Why a membership change was refused. */
export type ChangeRefusal =
  | "not_leader"
  /** The leader has not yet committed in its term, or is transferring leadership. Retry. */
  | "not_ready"
  /** The previous change is not committed yet. Retry. */
  | "change_in_progress"
  | "unknown_member"
  | "already_member"
  /** The application has banned this member id; `force` overrides. */
  | "removed_member"
  /** The learner lags by more than one batch, or may not vote yet. Retry. */
  | "not_caught_up"
  /** No voter would remain. */
  | "last_voter"
  /** Too few of the remaining voters have responded recently; `force` overrides. */
  | "would_lose_quorum";

/** Starts a change; returns the index of its entry, or the refusal. */
export function changeMembership(
  state: MemberState,
  change: MembershipChange,
  force: boolean,
): number | ChangeRefusal {
  const { leadership, log, commit, nowMs } = state;
  if (leadership === null) return "not_leader";
  if (!knowsCommit(state) || leadership.transfer !== null) return "not_ready";
  if (log.configurationIndex > commit) return "change_in_progress";
  const next = changed(log.configuration, change);
  if (typeof next === "string") return next;
  if (change.kind === "promote" && !hasCaughtUp(state, change.id)) return "not_caught_up";
  const added = next.voters.length - log.configuration.voters.length;
  invariant(Math.abs(added) <= 1, "7: a change adds or removes at most one voter");
  const shrinks = added < 0;
  if (shrinks && !force && !wouldDecide(state, next)) return "would_lose_quorum";
  for (const { id } of membersOf(next)) {
    if (id === state.id || leadership.peers.has(id)) continue;
    leadership.peers.set(id, new Progress(log.last + 1, nowMs));
  }
  return appendOwn(state, EntryKind.configuration, encodeConfiguration(next));
}

/** Returns the membership after `change`, or the refusal. */
export function changed(
  { voters, learners }: Configuration,
  change: MembershipChange,
): Configuration | ChangeRefusal {
  const id = "id" in change ? change.id : change.member.id;
  const known = [...voters, ...learners].find((member) => member.id === id);
  if (change.kind === "add_learner") {
    if (known !== undefined) return "already_member";
    return { voters, learners: sorted([...learners, change.member]) };
  }
  if (known === undefined) return "unknown_member";
  const otherVoters = voters.filter((member) => member.id !== id);
  const otherLearners = learners.filter((member) => member.id !== id);
  const votes = otherVoters.length < voters.length;
  if (change.kind === "move") {
    return votes
      ? { voters: sorted([...otherVoters, change.member]), learners }
      : { voters, learners: sorted([...otherLearners, change.member]) };
  }
  if (change.kind === "promote") {
    if (votes) return "already_member";
    return { voters: sorted([...voters, known]), learners: otherLearners };
  }
  if (change.kind === "demote" && !votes) return "already_member";
  if (otherVoters.length === 0) return "last_voter";
  const demoted = change.kind === "demote" ? [known] : [];
  return { voters: otherVoters, learners: sorted([...otherLearners, ...demoted]) };
}

function sorted(members: readonly Member[]): Member[] {
  return [...members].sort((a, b) => a.id - b.id);
}

/**
 * Whether a learner may vote, and lags by at most one batch, which takes far less than an election
 * timeout. A voter whose vote is withheld needs a leader to regain it, and the group may need that
 * vote to elect a leader.
 */
function hasCaughtUp({ log, leadership, limits }: MemberState, id: MemberId): boolean {
  const peer = leadership!.peers.get(id);
  return peer?.state === "replicate" && peer.mayVote && log.last - peer.match <= limits.entries;
}

/** Whether a majority of the voters in the membership `next` has responded recently. */
function wouldDecide({ id: self, leadership, nowMs, timing }: MemberState, next: Configuration) {
  const active = next.voters.filter(({ id }) =>
    id === self || nowMs - (leadership!.peers.get(id)?.heardMs ?? -Infinity) < timing.electionMaxMs
  );
  return active.length >= majorityOf(next);
}

/** After a membership change commits, drops removed peers and steps down if no longer a voter. */
export function settleMembership(state: MemberState): void {
  const { log, commit, leadership, nowMs, timing } = state;
  const { configuration, configurationIndex } = log;
  if (configurationIndex > commit) return;
  const { peers } = leadership!;
  if (peers.size >= membersOf(configuration).length) {
    const staying = new Set(membersOf(configuration).map(({ id }) => id));
    for (const [id, peer] of peers) {
      // Keep replicating to a removed member until it knows that its removal committed; otherwise
      // it would start elections.
      const hasLearned = peer.match >= configurationIndex && peer.sentCommit >= configurationIndex;
      const gone = nowMs - peer.heardMs >= timing.electionMaxMs;
      if (!staying.has(id) && (hasLearned || gone)) peers.delete(id);
    }
  }
  if (isVoter(configuration, state.id) || !knowsCommit(state)) return;
  const successor = mostAdvanced(state);
  if (successor !== 0) send(state, successor, { kind: "timeout_now" });
  follow(state, 0);
}
