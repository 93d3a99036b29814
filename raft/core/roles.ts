// Term and role transitions. The term never decreases, a vote never changes within a term, and a
// leader that steps down fails its pending reads (Raft §5.1, Figure 2).

import { invariant, RaftError } from "../raft_error.ts";
import { isVoter, membersOf, reachedByMajority } from "./configuration.ts";
import type { MemberId } from "./entry.ts";
import type { MemberState } from "./state.ts";
import { drawElectionWait } from "./timing.ts";

/** Resets the election timer. */
export function awaitLeader(state: MemberState): void {
  state.electionDueMs = state.nowMs + drawElectionWait(state.timing, state.random());
}

/** Moves to a newer term as a follower that has not voted. */
export function adoptTerm(state: MemberState, term: number): void {
  voteIn(state, term, 0);
  follow(state, 0);
}

/** Sets and persists the term and vote (0 for none). */
export function voteIn(state: MemberState, term: number, vote: MemberId): void {
  if (!Number.isSafeInteger(term)) throw new RaftError("out_of_range", "the term exceeds 2^53");
  const isFirstVote = term > state.term || (term === state.term && state.vote === 0);
  invariant(isFirstVote, "6: a member votes once per term, and its term never decreases");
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

/** Answers a local or forwarded read. */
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

/** Whether the leader was heard within the minimum election timeout (dissertation §4.2.3). */
export function hearsLeader(state: MemberState): boolean {
  if (state.role === "leader") return true;
  return state.leader !== 0 && state.nowMs - state.leaderHeardMs < state.timing.electionMinMs;
}

/** Steps down if a majority has not responded within an election timeout (dissertation §6.2). */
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
 * Whether this member may start an election. It may if it is a voter, or was one before a
 * membership change that is still uncommitted and may need its log to commit (dissertation §4.2.2).
 */
export function mayStand({ log, commit, id, rejoin }: MemberState): boolean {
  if (rejoin !== null) return false;
  const changing = log.configurationIndex > commit;
  return isVoter(log.configuration, id) || (changing && isVoter(log.configurationAt(commit), id));
}

/** Ids of all other voters and learners. */
export function peersOf(state: MemberState): MemberId[] {
  return membersOf(state.log.configuration).map(({ id }) => id).filter((id) => id !== state.id);
}
