// The Raft state of one member. Only the functions in this folder change it, one file per protocol
// rule. Time and randomness are injected.

import type { MemberId } from "./entry.ts";
import type { IncomingSnapshot } from "./incoming_snapshot.ts";
import type { BatchLimits, MemberLog } from "./member_log.ts";
import type { Content } from "./messages.ts";
import type { Outbox } from "./outbox.ts";
import type { Progress } from "./progress.ts";
import type { Timing } from "./timing.ts";

/** A member's current role. */
export type Role = "follower" | "pre_candidate" | "candidate" | "leader";

export interface MessageLimits extends BatchLimits {
  /** Maximum size of a snapshot chunk. */
  readonly pieceBytes: number;
}

/** The votes collected in this member's current election. */
export interface Candidacy {
  /** Deadline after which votes are ignored. */
  readonly untilMs: number;
  readonly granted: Set<MemberId>;
}

/** A read that waits for a majority to confirm this member's leadership. */
export interface PendingRead {
  /** The member that requested the read, possibly this one. */
  readonly from: MemberId;
  readonly context: number;
  /** Whether the requester lost its volume and needs the last index instead of the commit index. */
  readonly catchUp: boolean;
  /** The index to apply before reading; `null` until an entry of this term is committed. */
  index: number | null;
  /** The heartbeat round that a majority must answer to confirm the read. */
  round: number;
}

export interface Transfer {
  readonly to: MemberId;
  /** Deadline after which the transfer is abandoned. */
  readonly untilMs: number;
  asked: boolean;
}

/** State that only the leader has. */
export interface Leadership {
  readonly sinceMs: number;
  /** Replication progress of every other member. */
  readonly peers: Map<MemberId, Progress>;
  heartbeatDueMs: number;
  /** The current heartbeat round. */
  round: number;
  reads: PendingRead[];
  transfer: Transfer | null;
}

/** The result of a read request: the log index to apply first, or `null` to retry the read. */
export interface ReadOutcome {
  readonly context: number;
  readonly index: number | null;
}

/** A pending read that was forwarded to the leader. */
export interface RemoteRead {
  readonly context: number;
  readonly untilMs: number;
}

/** A member that lost its volume and may not vote yet (spec/raft.md §10.3). */
export interface Rejoin {
  /** The member sends no acks before this time: a vote that it forgot could still count. */
  readonly quietUntilMs: number;
  askDueMs: number;
  /** The index to reach before voting again; `null` until a leader reports it. */
  target: number | null;
}

export interface MemberState {
  readonly id: MemberId;
  readonly timing: Timing;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  readonly limits: MessageLimits;
  /** The highest compatibility level that this build supports. */
  readonly level: number;
  readonly journalId: string;
  readonly log: MemberLog;
  readonly outbox: Outbox;
  /** A monotonic clock, as of the newest input. */
  nowMs: number;
  term: number;
  /** The vote in this term; 0 for none. */
  vote: MemberId;
  role: Role;
  /** The leader of this term; 0 if unknown. */
  leader: MemberId;
  /** Time of the last message from the leader. */
  leaderHeardMs: number;
  commit: number;
  /**
   * The commit index that the leader last reported, which may be beyond this member's log.
   * `Infinity` if the leader has since sent a snapshot beyond that index or beyond `commit`.
   */
  leaderCommit: number;
  electionDueMs: number;
  candidacy: Candidacy | null;
  leadership: Leadership | null;
  incoming: IncomingSnapshot | null;
  rejoin: Rejoin | null;
  remoteReads: RemoteRead[];
  readOutcomes: ReadOutcome[];
}

/** Sends `content` to a member once this member's term is durable. */
export function send(state: MemberState, to: MemberId, content: Content, term = state.term): void {
  state.outbox.send({ ...content, from: state.id, to, term }, "term");
}

/** Sends an acknowledgement once all records saved so far are durable. */
export function acknowledge(state: MemberState, to: MemberId, content: Content): void {
  state.outbox.send({ ...content, from: state.id, to, term: state.term }, "everything");
}
