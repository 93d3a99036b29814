// The follower side of log replication (Raft §5.3, "AppendEntries RPC"; spec/raft.md §5.3). A
// follower never acknowledges, commits or truncates beyond what a request has verified, and never
// removes a committed entry.

import { RaftError } from "../raft_error.ts";
import type { Entry } from "./entry.ts";
import { IncomingSnapshot } from "./incoming_snapshot.ts";
import type { AppendRequest, Message, SnapshotRequest } from "./messages.ts";
import { appendEntry } from "./proposing.ts";
import { reportedLevel } from "./rejoin.ts";
import { awaitLeader, follow } from "./roles.ts";
import { acknowledge, send } from "./state.ts";
import type { MemberState } from "./state.ts";
import { decodeSnapshot } from "../snapshot/format.ts";

/** Records contact with the current term's leader and resets the election timer. */
function hearLeader(state: MemberState, leader: number): void {
  if (state.role === "leader") {
    throw new RaftError(
      "log_matching",
      `members ${state.id} and ${leader} lead term ${state.term} (invariant 1)`,
    );
  }
  if (state.role !== "follower" || state.leader !== leader) follow(state, leader);
  state.leaderHeardMs = state.nowMs;
  awaitLeader(state);
}

/**
 * Treats a part of a large message from the leader as a heartbeat, because the real ones wait
 * behind it. The response names no snapshot, so the leader only records the contact.
 */
export function onArriving(state: MemberState, from: number): void {
  const { role, leader, nowMs, leaderHeardMs, timing, journalId } = state;
  if (role !== "follower" || from !== leader || nowMs - leaderHeardMs < timing.heartbeatMs) return;
  hearLeader(state, from);
  send(state, from, { kind: "snapshot_response", index: 0, nextOffset: 0, done: false, journalId });
}

/** Appends the entries, or rejects them with a hint of where the leader should retry. */
export function onAppendRequest(state: MemberState, request: Message & AppendRequest): void {
  hearLeader(state, request.from);
  const { log, journalId } = state;
  const level = reportedLevel(state);
  const { from, prevIndex, prevTerm, entries, commit, round } = request;
  state.leaderCommit = commit;
  const known = log.termAt(prevIndex);
  // Reject if the entry at `prevIndex` is missing or differs. One that was compacted is committed,
  // so it must match the leader's.
  if (prevIndex > log.last || (prevIndex > log.before.index && known !== prevTerm)) {
    const conflictIndex = known === null ? log.last + 1 : log.firstOfTerm(prevIndex);
    send(state, from, {
      kind: "append_response",
      ok: false,
      matchIndex: 0,
      rejectedPrev: prevIndex,
      conflictTerm: known ?? 0,
      conflictIndex,
      round,
      journalId,
      level,
    });
    return;
  }
  for (const entry of entries) take(state, entry);
  const verified = prevIndex + entries.length;
  state.commit = Math.max(state.commit, Math.min(commit, verified));
  acknowledge(state, from, {
    kind: "append_response",
    ok: true,
    matchIndex: Math.max(verified, log.before.index),
    rejectedPrev: 0,
    conflictTerm: 0,
    conflictIndex: 0,
    round,
    journalId,
    level,
  });
}

/** Appends an entry unless it is already present, first truncating any conflicting suffix. */
function take(state: MemberState, entry: Entry): void {
  const { log } = state;
  if (entry.index <= log.before.index || log.termAt(entry.index) === entry.term) return;
  if (entry.index <= log.last) cutFrom(state, entry.index);
  appendEntry(state, entry);
}

/** Truncates the conflicting entries from `index` on. */
function cutFrom({ log, commit, outbox, term }: MemberState, index: number): void {
  if (index <= commit) {
    throw new RaftError("log_matching", `committed entry ${index} would be replaced (invariant 3)`);
  }
  log.truncateFrom(index);
  outbox.save({ kind: "truncate", from: index, term });
}

/** Receives a snapshot chunk, and installs the snapshot after the last one (Raft §7). */
export function onSnapshotRequest(state: MemberState, request: Message & SnapshotRequest): void {
  hearLeader(state, request.from);
  const { from, index, indexTerm, totalBytes } = request;
  // A chunk carries no commit index, and the last reported one may have waited for a connection.
  // Unless the snapshot is old, treat that index as unknown until the next append request.
  if (index > Math.min(state.commit, state.leaderCommit)) state.leaderCommit = Infinity;
  if (index <= state.commit) return answerPiece(state, from, index, 0, true);
  if (!state.incoming?.continues(request)) {
    state.incoming = new IncomingSnapshot(index, indexTerm, totalBytes);
  }
  const { incoming } = state;
  incoming.add(request);
  if (!incoming.complete) return answerPiece(state, from, index, incoming.nextOffset, false);
  state.incoming = null;
  answerPiece(state, from, index, 0, install(state, incoming));
}

function answerPiece(
  state: MemberState,
  to: number,
  index: number,
  nextOffset: number,
  done: boolean,
): void {
  const { journalId } = state;
  acknowledge(state, to, { kind: "snapshot_response", index, nextOffset, done, journalId });
}

/** Installs the snapshot; returns `false` if the file is corrupt and must be resent. */
function install(state: MemberState, incoming: IncomingSnapshot): boolean {
  let snapshot;
  try {
    snapshot = decodeSnapshot(incoming.bytes());
  } catch (error) {
    if (error instanceof RaftError) return false;
    throw error;
  }
  if (snapshot.index !== incoming.index || snapshot.term !== incoming.indexTerm) return false;
  const known = state.log.termAt(snapshot.index);
  if (known !== null && known !== snapshot.term) cutFrom(state, snapshot.index);
  state.log.install(snapshot);
  state.outbox.save({ kind: "snapshot", snapshot });
  state.commit = snapshot.index;
  return true;
}
