// One member's consensus as a function of what it is told: time, messages, requests, finished
// writes go in; records to write, messages to send and what is committed come out. Rule: no clock,
// no chance, no I/O of its own, so that a simulation can run it (spec/raft.md §2).

import type { Configuration } from "./configuration.ts";
import { advanceCommit } from "./commitment.ts";
import { electionTimeout, onVoteRequest, onVoteResponse } from "./election.ts";
import type { Entry, MemberId } from "./entry.ts";
import { onAppendRequest, onSnapshotRequest } from "./following.ts";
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
import { askForTarget, beginRejoin, mustBeQuiet, onTarget, settleRejoin } from "./rejoin.ts";
import { beginRound, feed, MESSAGE_LIMITS } from "./replicating.ts";
import { onAppendResponse, onSnapshotResponse, onUnreachable } from "./replicating.ts";
import { adoptTerm, awaitLeader, checkQuorum, follow, hearsLeader } from "./roles.ts";
import type { MemberState, MessageLimits, ReadOutcome, Role } from "./state.ts";
import { send } from "./state.ts";
import type { Timing } from "./timing.ts";
import { onTimeoutNow, settleTransfer, transfer } from "./transfer.ts";
import type { TransferRefusal } from "./transfer.ts";

/** What a member starts with. */
export interface CoreOptions {
  readonly id: MemberId;
  readonly timing: Timing;
  /** In [0, 1); draws the waits for elections. */
  readonly random: () => number;
  readonly restored: Restored;
  /** A monotonic clock, milliseconds. */
  readonly nowMs: number;
  /** The newest level of commands that this build knows (spec/raft.md §9.5). */
  readonly level: number;
  /** What one message carries at most. */
  readonly limits?: MessageLimits;
}

/** What follows from the inputs so far. */
export interface CoreOutput {
  /** To be made durable by one flush; `null` when there is nothing or a write is under way. */
  readonly write: Write | null;
  /** May leave now. */
  readonly messages: readonly Message[];
  readonly reads: readonly ReadOutcome[];
}

/** The consensus of one member. */
export class RaftCore {
  readonly #state: MemberState;
  /** The commit index that the journal knows, and when it was told. */
  #hinted: number;
  #hintedMs: number;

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

  /** What the member knows, to look at. */
  get state(): Readonly<MemberState> {
    return this.#state;
  }

  get role(): Role {
    return this.#state.role;
  }

  /** Who leads; 0 when that is not known. */
  get leader(): MemberId {
    return this.#state.leader;
  }

  /** Entries up to here may be applied: committed, and on this member's device. */
  get applicable(): number {
    return Math.min(this.#state.commit, this.#state.log.durable);
  }

  /** The newest snapshot, taken here or received. */
  get snapshot(): Snapshot | null {
    return this.#state.log.snapshot;
  }

  /** The entry at `index`, which is held. */
  entry(index: number): Entry {
    return this.#state.log.at(index);
  }

  /** The membership that was in effect at `index`. */
  configurationAt(index: number): Configuration {
    return this.#state.log.configurationAt(index);
  }

  /** The newest level that every member knows; 1 while one of them was not heard of. */
  get commonLevel(): number {
    const { leadership, level } = this.#state;
    const levels = [...leadership?.peers.values() ?? []].map((peer) => peer.level);
    return Math.min(level, ...levels);
  }

  /** Time passes; to be called every 25 ms or so. */
  tick(nowMs: number): void {
    const state = this.#state;
    this.#advance(nowMs);
    if (state.leadership !== null) {
      if (nowMs >= state.leadership.heartbeatDueMs) beginRound(state);
    } else if (nowMs >= state.electionDueMs) electionTimeout(state);
    expireReads(state);
    askForTarget(state);
  }

  /** A message came in. */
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

  /** A message to `id` could not be delivered. */
  unreachable(id: MemberId): void {
    onUnreachable(this.#state, id);
  }

  /** Puts a command into the log; its index, or why not. It is sent with the next `take`. */
  propose(command: Uint8Array): number | ProposalRefusal {
    return propose(this.#state, command);
  }

  /** Asks up to where a read has to see; the answer has the same `context`, 1 or more. */
  read(context: number): void {
    read(this.#state, context);
  }

  /** Begins a change of who belongs to the group; the index of its entry, or why not. */
  changeMembership(change: MembershipChange, force = false): number | ChangeRefusal {
    return changeMembership(this.#state, change, force);
  }

  /** Hands the lead to `to`, or to whoever has most of the log; says to whom, or why not. */
  transfer(to?: MemberId): MemberId | TransferRefusal {
    return transfer(this.#state, to);
  }

  /** Stops leading, if it does. */
  resign(): void {
    if (this.#state.leadership !== null) follow(this.#state, 0);
  }

  /** A snapshot of the state machine was taken; entries up to `purgeTo` are no longer needed. */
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

  /** Draws the conclusions from everything that came in, and hands over what follows from it. */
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

  /** The write `sequence` is on the device. */
  persisted(sequence: number, nowMs: number): void {
    const state = this.#state;
    this.#advance(nowMs);
    state.outbox.persisted(sequence);
    state.log.endWrite();
  }

  /** A leader that was away too long must not act on what it hears next. */
  #advance(nowMs: number): void {
    this.#state.nowMs = nowMs;
    checkQuorum(this.#state);
  }

  /** Who sends with an older term is told of the newer one, if it asked something. */
  #answerOld({ kind, from }: Message): void {
    const state = this.#state;
    const { log, journalId, level } = state;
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
        level,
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

  /** Notes once a second what is committed, along with something that is written anyway. */
  #withHint(write: Write): Write {
    const { commit, log, nowMs } = this.#state;
    const index = Math.min(commit, log.last);
    if (index <= this.#hinted || nowMs - this.#hintedMs < 1000) return write;
    this.#hinted = index;
    this.#hintedMs = nowMs;
    return { ...write, records: [...write.records, { kind: "commit_hint", index }] };
  }

  /**
   * Entries after a snapshot that is being sent are needed as soon as it has arrived; not those for
   * a follower that is gone, for which the log would grow without end.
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
