// Linearizable reads with ReadIndex, which need no log entry (Raft §8; dissertation §6.4;
// spec/raft.md §5.5). A read is confirmed by a heartbeat round that began after it arrived, never
// by a clock-based lease.

import { knowsCommit } from "./commitment.ts";
import { reachedByMajority } from "./configuration.ts";
import type { Message, ReadRequest, ReadResponse } from "./messages.ts";
import { beginRound } from "./replicating.ts";
import { answerRead } from "./roles.ts";
import type { Leadership, MemberState } from "./state.ts";
import { send } from "./state.ts";

/** Requests a read index; the result is a `ReadOutcome` with this `context`. */
export function read(state: MemberState, context: number): void {
  const { leadership, leader, id, journalId, nowMs, timing } = state;
  if (leadership !== null) addRead(leadership, id, context, false);
  else if (leader === 0) state.readOutcomes.push({ context, index: null });
  else {
    state.remoteReads.push({ context, untilMs: nowMs + timing.electionMaxMs });
    send(state, leader, { kind: "read_request", context, catchUp: false, journalId });
  }
}

function addRead(leadership: Leadership, from: number, context: number, catchUp: boolean): void {
  leadership.reads.push({ from, context, catchUp, index: null, round: 0 });
}

/** Handles another member's request for a read index. */
export function onReadRequest(state: MemberState, request: Message & ReadRequest): void {
  const { leadership } = state;
  const { from, context, catchUp, journalId } = request;
  if (leadership === null) return answerRead(state, from, context, null);
  if (catchUp) {
    const progress = leadership.peers.get(from);
    if (progress === undefined) return;
    if (progress.journalId !== journalId) progress.journalReplaced(journalId, state.log.last + 1);
  }
  addRead(leadership, from, context, catchUp);
}

/** Handles the response to a forwarded read; the index is `null` if the peer is not the leader. */
export function onReadResponse(state: MemberState, response: Message & ReadResponse): void {
  const at = state.remoteReads.findIndex(({ context }) => context === response.context);
  if (at < 0) return;
  state.remoteReads.splice(at, 1);
  state.readOutcomes.push({ context: response.context, index: response.index });
}

/** Fails forwarded reads that have timed out. */
export function expireReads(state: MemberState): void {
  const { remoteReads, nowMs } = state;
  if (remoteReads.length === 0 || remoteReads[0]!.untilMs > nowMs) return;
  for (const { context, untilMs } of remoteReads) {
    if (untilMs <= nowMs) state.readOutcomes.push({ context, index: null });
  }
  state.remoteReads = remoteReads.filter(({ untilMs }) => untilMs > nowMs);
}

/** Assigns new reads to a heartbeat round; answers those whose round a majority confirmed. */
export function settleReads(state: MemberState): void {
  const leadership = state.leadership!;
  if (leadership.reads.length === 0 || !knowsCommit(state)) return;
  let confirmed = confirmedRound(state, leadership);
  const unbound = leadership.reads.filter(({ index }) => index === null);
  // One heartbeat round at a time: reads that arrive during a round share the next one.
  const open = leadership.reads.some(({ index, round }) => index !== null && round > confirmed);
  if (unbound.length > 0 && !open) {
    beginRound(state);
    for (const read of unbound) {
      read.index = state.commit;
      read.round = leadership.round;
    }
    confirmed = confirmedRound(state, leadership);
  }
  leadership.reads = leadership.reads.filter((read) => {
    if (read.index === null || read.round > confirmed) return true;
    answerRead(state, read.from, read.context, read.catchUp ? state.log.last : read.index);
    return false;
  });
}

/** The latest heartbeat round that a majority has answered. */
function confirmedRound({ id: self, log }: MemberState, { peers, round }: Leadership): number {
  return reachedByMajority(
    log.configuration,
    (id) => id === self ? round : peers.get(id)?.round ?? 0,
  );
}
