// Everything that one member of the group knows. Rule: only the functions of this folder change it,
// each in the file of the rule that it carries out; time and chance come in from outside.

import type { MemberId } from "./entry.ts";
import type { IncomingSnapshot } from "./incoming_snapshot.ts";
import type { BatchLimits, MemberLog } from "./member_log.ts";
import type { Content } from "./messages.ts";
import type { Outbox } from "./outbox.ts";
import type { Progress } from "./progress.ts";
import type { Timing } from "./timing.ts";

/** What a member is at the moment. */
export type Role = "follower" | "pre_candidate" | "candidate" | "leader";

/** What one message carries at most. */
export interface MessageLimits extends BatchLimits {
  /** Bytes of a snapshot. */
  readonly pieceBytes: number;
}

/** An election that this member tries to win. */
export interface Candidacy {
  /** Votes that come later no longer count. */
  readonly untilMs: number;
  readonly granted: Set<MemberId>;
}

/** A read that waits until it is certain that this member still leads. */
export interface PendingRead {
  /** Who asked: this member, or another with its `context`. */
  readonly from: MemberId;
  readonly context: number;
  /** Wants the end of the log. */
  readonly catchUp: boolean;
  /** What it has to see; `null` until an entry of this term is committed. */
  index: number | null;
  /** The round that has to be answered by a majority. */
  round: number;
}

/** Handing the lead to another member. */
export interface Transfer {
  readonly to: MemberId;
  /** Given up then. */
  readonly untilMs: number;
  asked: boolean;
}

/** What a leader knows. */
export interface Leadership {
  readonly sinceMs: number;
  /** Everyone else who follows the log. */
  readonly peers: Map<MemberId, Progress>;
  heartbeatDueMs: number;
  /** Counts heartbeats to everyone. */
  round: number;
  reads: PendingRead[];
  transfer: Transfer | null;
}

/** An answer to a read: the index that has to be applied first, or `null`: ask again. */
export interface ReadOutcome {
  readonly context: number;
  readonly index: number | null;
}

/** A question to the leader that was not answered yet. */
export interface RemoteRead {
  readonly context: number;
  readonly untilMs: number;
}

/** A member that lost its volume and may not vote yet (spec/raft.md §10.3). */
export interface Rejoin {
  /** Until then it acknowledges nothing: a vote that it forgot may still be counted somewhere. */
  readonly quietUntilMs: number;
  askDueMs: number;
  /** It may vote when its log reaches this; `null` until a leader said so. */
  target: number | null;
}

export interface MemberState {
  readonly id: MemberId;
  readonly timing: Timing;
  /** In [0, 1). */
  readonly random: () => number;
  readonly limits: MessageLimits;
  /** The newest level of commands that this build knows. */
  readonly level: number;
  readonly journalId: string;
  readonly log: MemberLog;
  readonly outbox: Outbox;
  /** A monotonic clock, as of the newest input. */
  nowMs: number;
  term: number;
  /** Whom it voted for in this term; 0 for nobody. */
  vote: MemberId;
  role: Role;
  /** Who leads this term; 0 when that is not known. */
  leader: MemberId;
  /** When the leader was heard last. */
  leaderHeardMs: number;
  /** Everything up to here is committed. */
  commit: number;
  /**
   * The leader's commit index; this member's log may not reach as far. `null`: unknown, because a
   * snapshot showed that the last reported value is stale.
   */
  leaderCommit: number | null;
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

/** Sends an acknowledgement: it leaves when everything that is true now is durable. */
export function acknowledge(state: MemberState, to: MemberId, content: Content): void {
  state.outbox.send({ ...content, from: state.id, to, term: state.term }, "everything");
}
