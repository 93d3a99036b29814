// Changes of term and role that every other rule relies on. Rules: a term never falls and a vote in
// it never changes; whoever stops leading answers what waits for it (Raft §5.1, Figure 2).

import { RaftError } from "../raft_error.ts";
import { isVoter, membersOf, reachedByMajority } from "./configuration.ts";
import type { MemberId } from "./entry.ts";
import type { MemberState } from "./state.ts";
import { drawElectionWait } from "./timing.ts";

/** Begins a new wait for a leader. */
export function awaitLeader(state: MemberState): void {
  state.electionDueMs = state.nowMs + drawElectionWait(state.timing, state.random());
}

/** Goes to a newer term, in which it has not voted. */
export function adoptTerm(state: MemberState, term: number): void {
  voteIn(state, term, 0);
  follow(state, 0);
}

/** Notes a vote in `term`; 0 for nobody. */
export function voteIn(state: MemberState, term: number, vote: MemberId): void {
  if (!Number.isSafeInteger(term)) throw new RaftError("out_of_range", "the term exceeds 2^53");
  state.term = term;
  state.vote = vote;
  state.outbox.save({ kind: "hard_state", term, vote });
}

/** Becomes a follower, of `leader` if that is known. */
export function follow(state: MemberState, leader: MemberId): void {
  const led = state.leadership;
  if (led !== null) {
    for (const read of led.reads) answerRead(state, read.from, read.context, null);
    awaitLeader(state);
  }
  state.role = "follower";
  state.leader = leader;
  state.leadership = null;
  state.candidacy = null;
}

/** Answers a read of this member, or of another one that asked it. */
export function answerRead(
  state: MemberState,
  from: MemberId,
  context: number,
  index: number | null,
): void {
  if (from === state.id) state.readOutcomes.push({ context, index });
  else {
    const { id, term } = state;
    state.outbox.send({ kind: "read_response", context, index, from: id, to: from, term }, "term");
  }
}

/** Whether a leader was heard of so recently that no election is due (dissertation §4.2.3). */
export function hearsLeader(state: MemberState): boolean {
  if (state.role === "leader") return true;
  return state.leader !== 0 && state.nowMs - state.leaderHeardMs < state.timing.electionMinMs;
}

/** Steps down from a lead that a majority no longer answers (dissertation §6.2). */
export function checkQuorum(state: MemberState): void {
  const { leadership, log, nowMs, timing, id: self } = state;
  if (leadership === null || nowMs - leadership.sinceMs < timing.electionMaxMs) return;
  const heardMs = reachedByMajority(
    log.configuration,
    (id) => id === self ? nowMs : leadership.peers.get(id)?.heardMs ?? 0,
  );
  if (nowMs - heardMs > timing.electionMaxMs) follow(state, 0);
}

/**
 * Whether this member may stand for election: it is a voter, or was one before a change that is not
 * committed yet. Without its log such a change may never be (dissertation §4.2.2).
 */
export function mayStand({ log, commit, id, rejoin }: MemberState): boolean {
  if (rejoin !== null) return false;
  const changing = log.configurationIndex > commit;
  return isVoter(log.configuration, id) || (changing && isVoter(log.configurationAt(commit), id));
}

/** Ids of everyone else who follows the log. */
export function peersOf(state: MemberState): MemberId[] {
  return membersOf(state.log.configuration).map(({ id }) => id).filter((id) => id !== state.id);
}
