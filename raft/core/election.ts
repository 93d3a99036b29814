// Leader election with pre-vote (Raft §5.2, §5.4.1; dissertation §9.6; spec/raft.md §5.2). A
// pre-vote changes no state, a candidacy is durable before vote requests are sent, and late votes
// are ignored.

import { invariant } from "../raft_error.ts";
import { isVoter, majorityOf } from "./configuration.ts";
import { EntryKind } from "./entry.ts";
import type { Message, VoteRequest, VoteResponse } from "./messages.ts";
import { Progress } from "./progress.ts";
import { appendOwn } from "./proposing.ts";
import { awaitLeader, follow, hearsLeader, mayStand, peersOf, voteIn } from "./roles.ts";
import type { MemberState } from "./state.ts";
import { send } from "./state.ts";

/** Handles an election timeout by starting a pre-vote. */
export function electionTimeout(state: MemberState): void {
  follow(state, 0);
  awaitLeader(state);
  if (!mayStand(state)) return;
  state.role = "pre_candidate";
  state.candidacy = { untilMs: state.electionDueMs, granted: new Set([state.id]) };
  askForVotes(state, state.term + 1, true, false);
  countVotes(state);
}

/** Starts an election in a new term; `transfer` is set during a leadership transfer. */
export function stand(state: MemberState, transfer: boolean): void {
  follow(state, 0);
  awaitLeader(state);
  voteIn(state, state.term + 1, state.id);
  state.role = "candidate";
  state.candidacy = { untilMs: state.electionDueMs, granted: new Set([state.id]) };
  askForVotes(state, state.term, false, transfer);
  countVotes(state);
}

/**
 * Times an election from the fsync of this member's vote, because that vote or the requests for
 * votes leave only now. No request has left before, so a vote still counts for at most one election
 * timeout after it was asked for, on which the quiet period of a rejoining member relies.
 */
export function onVoteDurable(state: MemberState): void {
  if (state.vote === 0) return;
  awaitLeader(state);
  if (state.role !== "candidate" || state.candidacy === null) return;
  state.candidacy = { ...state.candidacy, untilMs: state.electionDueMs };
}

function askForVotes(state: MemberState, term: number, pre: boolean, transfer: boolean): void {
  const { index, term: lastTerm } = state.log.end;
  for (const { id } of state.log.configuration.voters) {
    if (id === state.id) continue;
    send(state, id, { kind: "vote_request", pre, lastIndex: index, lastTerm, transfer }, term);
  }
}

/** Handles a vote request. Except for a pre-vote, the caller has already adopted a newer term. */
export function onVoteRequest(state: MemberState, request: Message & VoteRequest): void {
  if (state.rejoin !== null) return;
  const { end } = state.log;
  const { pre, from, term, lastIndex, lastTerm } = request;
  const complete = lastTerm > end.term || (lastTerm === end.term && lastIndex >= end.index);
  if (pre) {
    const granted = complete && term > state.term && !hearsLeader(state);
    send(state, from, { kind: "vote_response", pre, granted }, granted ? term : state.term);
    return;
  }
  const free = state.vote === 0 || state.vote === from;
  const granted = complete && term === state.term && free;
  if (granted) {
    if (state.vote === 0) voteIn(state, term, from);
    awaitLeader(state);
  }
  send(state, from, { kind: "vote_response", pre, granted });
}

/** Counts a vote if it belongs to the current election and arrives before its deadline. */
export function onVoteResponse(state: MemberState, response: Message & VoteResponse): void {
  const { candidacy, role, term, nowMs } = state;
  const wanted = role === "pre_candidate" ? term + 1 : term;
  if (candidacy === null || response.pre !== (role === "pre_candidate")) return;
  if (!response.granted || response.term !== wanted || nowMs >= candidacy.untilMs) return;
  candidacy.granted.add(response.from);
  countVotes(state);
}

function countVotes(state: MemberState): void {
  const { configuration } = state.log;
  let votes = 0;
  for (const id of state.candidacy!.granted) if (isVoter(configuration, id)) votes++;
  if (votes < majorityOf(configuration)) return;
  if (state.role === "pre_candidate") stand(state, false);
  else lead(state);
}

/** Becomes leader and immediately appends a no-op entry in the new term (Raft §8). */
function lead(state: MemberState): void {
  const hasStood = state.role === "candidate" && state.vote === state.id;
  invariant(hasStood, "1: only a candidate that voted for itself may lead the term");
  const { log, nowMs } = state;
  const index = log.last + 1;
  state.role = "leader";
  state.leader = state.id;
  state.candidacy = null;
  state.leadership = {
    sinceMs: nowMs,
    peers: new Map(peersOf(state).map((id) => [id, new Progress(index, nowMs)])),
    heartbeatDueMs: nowMs,
    round: 0,
    reads: [],
    transfer: null,
  };
  appendOwn(state, EntryKind.blank, new Uint8Array(0));
}
