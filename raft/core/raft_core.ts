// The Raft state machine of one member. Inputs are time, messages, requests and completed writes;
// outputs are records to write, messages to send and the commit index. It has no clock, randomness
// or I/O of its own, so a simulation can drive it (spec/raft.md §2).

import type { Configuration } from "./configuration.ts";
import { advanceCommit } from "./commitment.ts";
import { electionTimeout, onVoteDurable, onVoteRequest, onVoteResponse } from "./election.ts";
import type { Entry, MemberId } from "./entry.ts";
import { onAppendRequest, onArriving, onSnapshotRequest } from "./following.ts";
import type { Restored, Snapshot } from "./journal_record.ts";
import { MemberLog } from "./member_log.ts";
import { changeMembership, settleMembership } from "./membership.ts";
import type { ChangeRefusal, MembershipChange } from "./membership.ts";
import type { Message } from "./messages.ts";
import { Outbox } from "./outbox.ts";
import type { Write } from "./outbox.ts";
import { propose } from "./proposing.ts";
import type { ProposalRefusal } from "./proposing.ts";
import { expireReads, onReadRequest, onReadResponse, read, settleReads } from "./reading.ts";
import { askForTarget, beginRejoin, mustBeQuiet, onTarget } from "./rejoin.ts";
import { reportedLevel, settleRejoin } from "./rejoin.ts";
import { beginRound, feed, MESSAGE_LIMITS } from "./replicating.ts";
import { onAppendResponse, onSnapshotResponse, onUnreachable } from "./replicating.ts";
import { adoptTerm, awaitLeader, checkQuorum, follow, hearsLeader } from "./roles.ts";
import type { MemberState, MessageLimits, ReadOutcome, Role } from "./state.ts";
import { send } from "./state.ts";
import type { Timing } from "./timing.ts";
import { onTimeoutNow, settleTransfer, transfer } from "./transfer.ts";
import type { TransferRefusal } from "./transfer.ts";

/** Options for `RaftCore`. */
export interface CoreOptions {
  readonly id: MemberId;
  readonly timing: Timing;
  /** Returns a number in [0, 1), to randomize election timeouts. */
  readonly random: () => number;
  readonly restored: Restored;
  /** A monotonic clock, milliseconds. */
  readonly nowMs: number;
  /** The highest compatibility level that this build supports (spec/raft.md §9.5). */
  readonly level: number;
  /** Size limits for one message. */
  readonly limits?: MessageLimits;
}

/** The pending work for the caller, like etcd's `Ready`. */
export interface CoreOutput {
  /** Records to persist in one flush; `null` if there are none or a write is in flight. */
  readonly write: Write | null;
  /** Messages that are safe to send now. */
  readonly messages: readonly Message[];
  readonly reads: readonly ReadOutcome[];
}

/** The Raft state machine of one member. */
export class RaftCore {
  readonly #state: MemberState;
  /** The commit index last written to the journal as a startup hint. */
  #hinted: number;
  #hintedMs: number;
  /** When the group was first seen to commit without the write in flight; otherwise `null`. */
  #overtakenMs: number | null = null;

  constructor(options: CoreOptions) {
    const { id, timing, random, restored, nowMs, level, limits = MESSAGE_LIMITS } = options;
    const log = new MemberLog(restored);
    this.#state = {
      id,
      timing,
      random,
      limits,
      level,
      journalId: restored.journalId,
      log,
      outbox: new Outbox(),
      nowMs,
      term: restored.term,
      vote: restored.vote,
      role: "follower",
      leader: 0,
      leaderHeardMs: -Infinity,
      commit: Math.max(restored.commitHint, restored.snapshot?.index ?? 0),
      leaderCommit: 0,
      electionDueMs: 0,
      candidacy: null,
      leadership: null,
      incoming: null,
      rejoin: restored.voteWithheld ? beginRejoin(nowMs, timing) : null,
      remoteReads: [],
      readOutcomes: [],
    };
    this.#hinted = this.#state.commit;
    this.#hintedMs = nowMs;
    awaitLeader(this.#state);
  }

  /** A read-only view of the member's state. */
  get state(): Readonly<MemberState> {
    return this.#state;
  }

  get role(): Role {
    return this.#state.role;
  }

  /** The leader's id; 0 if unknown. */
  get leader(): MemberId {
    return this.#state.leader;
  }

  /** Highest index that may be applied: committed, and fsynced on this member. */
  get applicable(): number {
    return Math.min(this.#state.commit, this.#state.log.durable);
  }

  /**
   * How long the write in flight has lasted since a majority fsynced entries that this member has
   * not. It compares disks, so it stays small if all are equally slow, and 0 for a sole member.
   */
  get diskLagMs(): number {
    return this.#overtakenMs === null ? 0 : this.#state.nowMs - this.#overtakenMs;
  }

  /** The newest snapshot, taken here or received. */
  get snapshot(): Snapshot | null {
    return this.#state.log.snapshot;
  }

  /** The entry at `index`, which must still be retained. */
  entry(index: number): Entry {
    return this.#state.log.at(index);
  }

  /** The membership that was in effect at `index`. */
  configurationAt(index: number): Configuration {
    return this.#state.log.configurationAt(index);
  }

  /** The highest compatibility level that all members support; 1 until each has reported it. */
  get commonLevel(): number {
    const { leadership, level } = this.#state;
    const levels = [...leadership?.peers.values() ?? []].map((peer) => peer.level);
    return Math.min(level, ...levels);
  }

  /** Advances timers; call about every 25 ms. */
  tick(nowMs: number): void {
    const state = this.#state;
    this.#advance(nowMs);
    this.#watchDisk();
    if (state.leadership !== null) {
      if (nowMs >= state.leadership.heartbeatDueMs) beginRound(state);
    } else if (nowMs >= state.electionDueMs && !state.outbox.isHolding) {
      electionTimeout(state);
    }
    expireReads(state);
    askForTarget(state);
  }

  receive(message: Message, nowMs: number): void {
    const state = this.#state;
    this.#advance(nowMs);
    if (mustBeQuiet(state)) return;
    const { kind, term } = message;
    if (kind === "vote_request" && !message.pre && !message.transfer && hearsLeader(state)) return;
    const hypothetical = (kind === "vote_request" && message.pre) ||
      (kind === "vote_response" && message.pre && message.granted);
    if (term > state.term && !hypothetical) adoptTerm(state, term);
    if (term < state.term && !hypothetical) {
      this.#answerOld(message);
      return;
    }
    switch (kind) {
      case "vote_request":
        return onVoteRequest(state, message);
      case "vote_response":
        return onVoteResponse(state, message);
      case "append_request":
        return onAppendRequest(state, message);
      case "append_response":
        return onAppendResponse(state, message);
      case "snapshot_request":
        return onSnapshotRequest(state, message);
      case "snapshot_response":
        return onSnapshotResponse(state, message);
      case "timeout_now":
        return onTimeoutNow(state);
      case "read_request":
        return onReadRequest(state, message);
      case "read_response":
        if (message.context === 0) return onTarget(state, message);
        return onReadResponse(state, message);
      default:
        kind satisfies never;
    }
  }

  /** Reports that a part of a message from `id` has arrived. */
  arriving(id: MemberId, nowMs: number): void {
    this.#advance(nowMs);
    onArriving(this.#state, id);
  }

  /** Reports that a message to `id` could not be delivered. */
  unreachable(id: MemberId): void {
    onUnreachable(this.#state, id);
  }

  /** Appends a command, to be sent with the next `take`; returns its index, or the refusal. */
  propose(command: Uint8Array): number | ProposalRefusal {
    return propose(this.#state, command);
  }

  /** Starts a linearizable read (ReadIndex). Its outcome carries the id `context`, 1 or more. */
  read(context: number): void {
    read(this.#state, context);
  }

  /** Starts a membership change; returns the index of its entry, or the refusal. */
  changeMembership(change: MembershipChange, force = false): number | ChangeRefusal {
    return changeMembership(this.#state, change, force);
  }

  /** Transfers leadership to `to` or the most up-to-date voter; returns the target or a refusal. */
  transfer(to?: MemberId): MemberId | TransferRefusal {
    return transfer(this.#state, to);
  }

  /** Steps down if this member is the leader. */
  resign(): void {
    if (this.#state.leadership !== null) follow(this.#state, 0);
  }

  /** Records a local snapshot and compacts the log up to at most `purgeTo`. */
  snapshotTaken(snapshot: Snapshot, purgeTo: number): void {
    const { log, outbox } = this.#state;
    if (snapshot.index <= (log.snapshot?.index ?? 0)) return;
    log.snapshot = snapshot;
    outbox.save({ kind: "snapshot", snapshot });
    const upTo = Math.min(purgeTo, snapshot.index, this.#oldestSent());
    if (upTo <= log.before.index) return;
    log.purge(upTo);
    outbox.save({ kind: "purge", upTo: log.before });
  }

  /** Processes the inputs so far and returns the resulting output. */
  take(): CoreOutput {
    const { log, outbox } = this.#state;
    this.#settle();
    const write = outbox.takeWrite();
    if (write !== null) log.beginWrite();
    const reads = this.#state.readOutcomes;
    if (reads.length > 0) this.#state.readOutcomes = [];
    return {
      write: write === null ? null : this.#withHint(write),
      messages: outbox.takeMessages(),
      reads,
    };
  }

  /** Reports that write `sequence` has been fsynced. */
  persisted(sequence: number, nowMs: number): void {
    const state = this.#state;
    this.#advance(nowMs);
    const wasHolding = state.outbox.isHolding;
    state.outbox.persisted(sequence);
    if (wasHolding && !state.outbox.isHolding) onVoteDurable(state);
    state.log.endWrite();
    this.#overtakenMs = null;
  }

  /** A leader applies only what it has fsynced, so it resigns if its disk holds up the group. */
  #watchDisk(): void {
    const { outbox, commit, leaderCommit, log, nowMs, timing, role } = this.#state;
    const committed = role === "leader" ? commit : Math.max(commit, leaderCommit);
    if (outbox.isWriting && committed > log.durable) this.#overtakenMs ??= nowMs;
    if (this.diskLagMs > timing.electionMaxMs) this.resign();
  }

  /** Advances the clock. A leader that was paused too long steps down before handling input. */
  #advance(nowMs: number): void {
    this.#state.nowMs = nowMs;
    checkQuorum(this.#state);
  }

  /** Rejects a request from an older term, so that its sender learns the current term. */
  #answerOld({ kind, from }: Message): void {
    const state = this.#state;
    const { log, journalId } = state;
    if (kind === "vote_request") {
      send(state, from, { kind: "vote_response", pre: false, granted: false });
    } else if (kind === "append_request" || kind === "snapshot_request") {
      send(state, from, {
        kind: "append_response",
        ok: false,
        matchIndex: 0,
        rejectedPrev: 0,
        conflictTerm: 0,
        conflictIndex: log.last + 1,
        round: 0,
        journalId,
        level: reportedLevel(state),
      });
    }
  }

  #settle(): void {
    const state = this.#state;
    settleRejoin(state);
    if (state.leadership === null) return;
    advanceCommit(state);
    settleReads(state);
    settleTransfer(state);
    for (const [id, progress] of state.leadership.peers) feed(state, id, progress);
    settleMembership(state);
  }

  /** Adds the commit index to a write, at most once a second, as a hint for the next startup. */
  #withHint(write: Write): Write {
    const { commit, log, nowMs } = this.#state;
    const index = Math.min(commit, log.last);
    if (index <= this.#hinted || nowMs - this.#hintedMs < 1000) return write;
    this.#hinted = index;
    this.#hintedMs = nowMs;
    return { ...write, records: [...write.records, { kind: "commit_hint", index }] };
  }

  /**
   * Index of the oldest snapshot being sent; later entries must be retained for its recipient.
   * Unresponsive followers are ignored, or the log would grow without bound.
   */
  #oldestSent(): number {
    const { leadership, nowMs, timing } = this.#state;
    let oldest = Infinity;
    for (const { transfer, heardMs } of leadership?.peers.values() ?? []) {
      if (transfer === null || nowMs - heardMs > timing.electionMaxMs) continue;
      oldest = Math.min(oldest, transfer.snapshot.index);
    }
    return oldest;
  }
}
