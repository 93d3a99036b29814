// Raft messages (spec/raft.md §5.1). Every message carries its sender's term. Responses are
// self-contained, because they may be lost, delayed or duplicated.

import type { Entry, MemberId } from "./entry.ts";

/** Requests a vote; with `pre`, only a pre-vote (Raft §5.2, dissertation §9.6). */
export interface VoteRequest {
  readonly kind: "vote_request";
  readonly pre: boolean;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The election is part of a leadership transfer (dissertation §3.10). */
  readonly transfer: boolean;
}

/** Answers a `VoteRequest`; a pre-vote that is granted carries the term that was asked for. */
export interface VoteResponse {
  readonly kind: "vote_response";
  readonly pre: boolean;
  readonly granted: boolean;
}

/** Replicates the entries after `prevIndex`; without entries, it is a heartbeat (Raft §5.3). */
export interface AppendRequest {
  readonly kind: "append_request";
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[];
  /** The leader's commit index. */
  readonly commit: number;
  /** The heartbeat round, which the leader uses to confirm its leadership. */
  readonly round: number;
}

/** Answers an `AppendRequest`. */
export interface AppendResponse {
  readonly kind: "append_response";
  readonly ok: boolean;
  /** If `ok`: the follower's log durably matches the leader's up to this index. */
  readonly matchIndex: number;
  /** If not `ok`: the `prevIndex` that did not match. */
  readonly rejectedPrev: number;
  /** If not `ok`: term of the follower's conflicting entry; 0 if it has no entry there. */
  readonly conflictTerm: number;
  /** If not `ok`: the follower's first index of `conflictTerm`, or else its next index. */
  readonly conflictIndex: number;
  readonly round: number;
  readonly journalId: string;
  /** The highest compatibility level that the sender supports; 0 while its vote is withheld. */
  readonly level: number;
}

/** A chunk of a snapshot file (Raft §7). */
export interface SnapshotRequest {
  readonly kind: "snapshot_request";
  /** The last entry that the snapshot covers. */
  readonly index: number;
  readonly indexTerm: number;
  readonly totalBytes: number;
  readonly offset: number;
  readonly data: Uint8Array;
}

/** Answers a `SnapshotRequest` with the next expected offset, or `done` once installed. */
export interface SnapshotResponse {
  readonly kind: "snapshot_response";
  readonly index: number;
  readonly nextOffset: number;
  readonly done: boolean;
  readonly journalId: string;
}

/** The leader asks the receiver to take over at once. */
export interface TimeoutNow {
  readonly kind: "timeout_now";
}

/** Asks the leader for the read index of a linearizable read (spec/raft.md §5.5). */
export interface ReadRequest {
  readonly kind: "read_request";
  readonly context: number;
  /** Asks for the leader's last index, not its commit index; set after a member lost its volume. */
  readonly catchUp: boolean;
  readonly journalId: string;
}

/** Answers a `ReadRequest`; `index` is `null` when the receiver does not lead. */
export interface ReadResponse {
  readonly kind: "read_response";
  readonly context: number;
  readonly index: number | null;
}

export type Content =
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | SnapshotRequest
  | SnapshotResponse
  | TimeoutNow
  | ReadRequest
  | ReadResponse;

/** A message body with its sender, recipient and term. */
export type Message = Content & {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: number;
};
