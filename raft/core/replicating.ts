// The leader side of log replication: probes for the last matching index, then pipelines batches,
// and sends a snapshot if the needed entries were compacted (Raft §5.3, §7; spec/raft.md §5.3,
// §5.7).

import type { Entry, MemberId } from "./entry.ts";
import type { AppendResponse, Message, SnapshotResponse } from "./messages.ts";
import type { Progress } from "./progress.ts";
import type { MemberState, MessageLimits } from "./state.ts";
import { send } from "./state.ts";

/** Default limits per message: 256 entries or 1 MiB, and 256 KiB per snapshot chunk. */
export const MESSAGE_LIMITS: MessageLimits = {
  entries: 256,
  bytes: 1024 * 1024,
  pieceBytes: 256 * 1024,
};

/** A batch or chunk of this size is sent again only when it is known to be lost. */
const LARGE_BYTES = 8 * 1024;

/** Starts a heartbeat round, which both asserts and confirms leadership. */
export function beginRound(state: MemberState): void {
  const leadership = state.leadership!;
  leadership.round++;
  leadership.heartbeatDueMs = state.nowMs + state.timing.heartbeatMs;
  for (const [id, progress] of leadership.peers) heartbeat(state, id, progress);
}

/** Sends follower `id` as many entries as flow control allows. */
export function feed(state: MemberState, id: MemberId, progress: Progress): void {
  const { log: { last }, limits } = state;
  while (
    progress.next <= last && progress.hasCapacity(last - progress.next >= limits.entries - 1)
  ) {
    sendBatch(state, id, progress);
  }
  if (progress.state === "snapshot") sendPiece(state, id, progress);
  const idle = progress.inflight.length === 0 && progress.state === "replicate";
  if (idle && progress.sentCommit < state.commit) heartbeat(state, id, progress);
}

function heartbeat(state: MemberState, id: MemberId, progress: Progress): void {
  if (progress.state === "probe" && !(progress.inflight.length > 0 && progress.isInTransit)) {
    progress.inflight = [];
    return sendBatch(state, id, progress);
  }
  // Heartbeat. A follower that awaits a snapshot gets `prevIndex` 0, as its log is unknown.
  sendAppend(state, id, progress, progress.state === "snapshot" ? 0 : progress.next - 1, []);
}

function sendBatch(state: MemberState, id: MemberId, progress: Progress): void {
  const { log } = state;
  const prevIndex = progress.next - 1;
  if (log.termAt(prevIndex) === null) return progress.sendSnapshot(log.snapshot!);
  const entries = log.from(progress.next, state.limits);
  sendAppend(state, id, progress, prevIndex, entries);
  progress.sent(prevIndex + entries.length);
  if (progress.state !== "probe") return;
  noteSize(state, progress, entries.reduce((bytes, { data }) => bytes + data.length, 0));
}

function noteSize(state: MemberState, progress: Progress, bytes: number): void {
  progress.largeRound = bytes >= LARGE_BYTES ? state.leadership!.round : -1;
}

function sendAppend(
  state: MemberState,
  id: MemberId,
  progress: Progress,
  prevIndex: number,
  entries: readonly Entry[],
): void {
  const { log, commit, leadership } = state;
  // If the previous entry was compacted, send term 0: it matches nothing, so the follower rejects
  // the request and reports where its log ends.
  const prevTerm = log.termAt(prevIndex) ?? 0;
  const { round } = leadership!;
  send(state, id, { kind: "append_request", prevIndex, prevTerm, entries, commit, round });
  progress.sentCommit = commit;
}

function sendPiece(state: MemberState, id: MemberId, progress: Progress): void {
  const { transfer } = progress;
  const { snapshot, offset, sentMs } = transfer!;
  if (sentMs !== null && state.nowMs - sentMs < state.timing.electionMaxMs) return;
  if (sentMs !== null && progress.isInTransit) return;
  const { index, term: indexTerm, bytes } = snapshot;
  const data = bytes.subarray(offset, offset + state.limits.pieceBytes);
  const totalBytes = bytes.length;
  send(state, id, { kind: "snapshot_request", index, indexTerm, totalBytes, offset, data });
  transfer!.sentMs = state.nowMs;
  noteSize(state, progress, data.length);
}

/**
 * Records a follower's response time and returns its progress; `null` if the follower is unknown or
 * its journal id has changed.
 */
function heard(state: MemberState, from: MemberId, journalId: string): Progress | null {
  const progress = state.leadership?.peers.get(from);
  if (progress === undefined) return null;
  if (progress.journalId === "") progress.journalId = journalId;
  if (progress.journalId !== journalId) return null;
  progress.heardMs = state.nowMs;
  return progress;
}

/** Handles a follower's response to a batch or a heartbeat. */
export function onAppendResponse(state: MemberState, response: Message & AppendResponse): void {
  const progress = heard(state, response.from, response.journalId);
  if (progress === null) return;
  progress.level = Math.max(1, response.level);
  progress.round = Math.max(progress.round, response.round);
  if (response.ok) {
    if (response.level > 0) progress.mayVote = true;
    progress.agreedRound = Math.max(progress.agreedRound, response.round);
    progress.matches(response.matchIndex);
  } else if (progress.hasForgotten(response)) progress.forget(divergencePoint(state, response));
  else if (progress.isCurrent(response)) progress.probe(divergencePoint(state, response));
}

/** The next entry to try after a refusal: skips a whole term at a time (Raft §5.3, end). */
function divergencePoint({ log }: MemberState, refusal: AppendResponse): number {
  const { conflictTerm, conflictIndex, rejectedPrev } = refusal;
  if (conflictTerm === 0) return conflictIndex;
  const last = log.lastUpToTerm(rejectedPrev - 1, conflictTerm);
  const next = log.termAt(last) === conflictTerm ? last + 1 : conflictIndex;
  return Math.min(next, rejectedPrev);
}

/** Handles a follower's response to a snapshot chunk. */
export function onSnapshotResponse(state: MemberState, response: Message & SnapshotResponse): void {
  const progress = heard(state, response.from, response.journalId);
  const transfer = progress?.transfer ?? null;
  if (transfer === null || response.index !== transfer.snapshot.index) return;
  if (response.done) progress!.matches(response.index);
  else {
    transfer.offset = response.nextOffset;
    transfer.sentMs = null;
  }
}

/** Handles a lost message to `id`: probes again, or resends the snapshot chunk. */
export function onUnreachable(state: MemberState, id: MemberId): void {
  const progress = state.leadership?.peers.get(id);
  if (progress === undefined) return;
  if (progress.state === "replicate") progress.probe();
  else if (progress.transfer !== null) progress.transfer.sentMs = null;
}
