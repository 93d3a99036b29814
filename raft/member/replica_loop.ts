// Drives a `Replica`: feeds it time and completed writes, and performs its I/O (spec/raft.md §6).
// The records of one loop iteration (turn) share one write and flush, with one write in flight at a
// time. A write to a full disk is retried; any other journal failure is fatal.

import { StorageError } from "@felix/storage";
import { clearInterval, setImmediate, setInterval, setTimeout } from "node:timers";
import type { MemberId } from "../core/entry.ts";
import type { Snapshot } from "../core/journal_record.ts";
import type { Message } from "../core/messages.ts";
import type { Write } from "../core/outbox.ts";
import type { ProposalRefusal } from "../core/proposing.ts";
import type { Journal } from "../journal/journal.ts";
import type { Outcome, Replica } from "../replica.ts";
import { timed } from "./member_counters.ts";
import type { MemberCounters } from "./member_counters.ts";
import type { SlowVotes } from "./slow_votes.ts";

/** Tick interval, in milliseconds. */
const TICK_MS = 25;
/** Retry interval for writes to a full disk. */
const FULL_MS = 1000;

export interface ReplicaLoopOptions {
  readonly replica: Replica;
  readonly journal: Journal;
  readonly send: (messages: readonly Message[]) => void;
  readonly counters: MemberCounters;
  readonly slowVotes: SlowVotes;
  /** The time for commands, in milliseconds since the Unix epoch. */
  readonly wallMs: () => number;
  /** Called on a fatal error of the replica or its journal. */
  readonly failed: (error: unknown) => void;
}

/** The event loop of a replica. */
export class ReplicaLoop {
  readonly replica: Replica;
  readonly #options: ReplicaLoopOptions;
  readonly #timer: ReturnType<typeof setInterval>;
  readonly #tickets = new Map<number, (outcome: Outcome) => void>();
  readonly #waiting: { readonly index: number; readonly resolve: () => void }[] = [];
  #lastTicket = 0;
  #awake = false;
  #tickedMs = performance.now();
  /** The newest term whose leader is known. */
  #ledTerm = 0;
  #stopped = false;
  #writing: Promise<void> = Promise.resolve();
  #storing: Promise<void> = Promise.resolve();
  /** Whether the last journal write failed because the disk is full. */
  diskIsFull = false;

  constructor(options: ReplicaLoopOptions) {
    this.#options = options;
    this.replica = options.replica;
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
  }

  #tick(): void {
    const nowMs = performance.now();
    this.#options.counters.loopLagMs = Math.max(0, nowMs - this.#tickedMs - TICK_MS);
    this.#tickedMs = nowMs;
    this.#do(() => this.replica.tick(nowMs));
  }

  /** Updates the counters of leader changes and of elections won when a term gets a leader. */
  #watchLead(): void {
    const { counters } = this.#options;
    const { leader, state: { term, id } } = this.replica.core;
    if (leader === 0 || term === this.#ledTerm) return;
    this.#ledTerm = term;
    counters.leaderChanges++;
    if (leader === id) counters.electionsWon++;
  }

  receive(message: Message): void {
    this.#do(() => this.replica.receive(message, performance.now()));
  }

  /** Reports that a part of a message from `id` has arrived. */
  arriving(id: MemberId): void {
    this.#do(() => this.replica.arriving(id, performance.now()));
  }

  /** Reports that a message to `id` was not delivered. */
  unreachable(id: MemberId): void {
    this.#do(() => this.replica.unreachable(id));
  }

  /** Proposes an encoded command; returns a promise of its outcome, or the refusal. */
  propose(sealed: Uint8Array): Promise<Outcome> | ProposalRefusal | "upgrade_in_progress" {
    const { promise, ticket } = this.#ticket();
    const refusal = this.#do(() => this.replica.propose(ticket, sealed, this.#options.wallMs()));
    if (refusal === null) return promise;
    this.#tickets.delete(ticket);
    return refusal ?? "busy";
  }

  /** Waits until every previously acknowledged write is applied locally; `false` means retry. */
  async read(): Promise<boolean> {
    const { promise, ticket } = this.#ticket();
    this.#do(() => this.replica.read(ticket));
    return (await promise).kind === "readable";
  }

  /** Resolves once the entry at `index` is applied. */
  applied(index: number): Promise<void> {
    if (this.replica.applied >= index) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push({ index, resolve }));
  }

  /** Runs `question` on the replica and returns its result; `undefined` once stopped. */
  ask<Answer>(question: (replica: Replica) => Answer): Answer | undefined {
    return this.#do(() => question(this.replica));
  }

  /** Stops the loop and waits for writes in flight. */
  async stop(): Promise<void> {
    this.#stopped = true;
    clearInterval(this.#timer);
    await Promise.all([this.#writing, this.#storing]);
    for (const ticket of [...this.#tickets.keys()]) this.#resolve({ kind: "unknown", ticket });
  }

  #ticket(): { promise: Promise<Outcome>; ticket: number } {
    const ticket = ++this.#lastTicket;
    const { promise, resolve } = Promise.withResolvers<Outcome>();
    this.#tickets.set(ticket, resolve);
    return { promise, ticket };
  }

  /** Runs `action` and schedules a single microtask to process the resulting output. */
  #do<Answer>(action: () => Answer): Answer | undefined {
    if (this.#stopped) return undefined;
    if (!this.#awake) {
      this.#awake = true;
      queueMicrotask(() => this.#turn());
    }
    try {
      return action();
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
  }

  #turn(): void {
    this.#awake = false;
    if (this.#stopped) return;
    try {
      const { write, messages, outcomes, snapshot, more } = this.replica.take();
      if (snapshot !== null) this.#storing = this.#store(snapshot);
      if (write !== null) this.#writing = this.#write(write);
      if (messages.length > 0) this.#options.send(messages);
      for (const outcome of outcomes) this.#resolve(outcome);
      this.#wake();
      this.#watchLead();
      if (more) setImmediate(() => this.#do(() => {}));
    } catch (error) {
      this.#fail(error);
    }
  }

  #resolve(outcome: Outcome): void {
    this.#tickets.get(outcome.ticket)?.(outcome);
    this.#tickets.delete(outcome.ticket);
  }

  #wake(): void {
    const { applied } = this.replica;
    for (let at = this.#waiting.length - 1; at >= 0; at--) {
      if (this.#waiting[at]!.index <= applied) this.#waiting.splice(at, 1)[0]!.resolve();
    }
  }

  /** Stores a snapshot. On a storage error it is skipped and the log is not compacted. */
  async #store(snapshot: Snapshot): Promise<void> {
    let stored = true;
    try {
      await this.#options.journal.store(snapshot);
    } catch (error) {
      if (!(error instanceof StorageError)) return this.#fail(error);
      stored = false;
    }
    this.#do(() => this.replica.snapshotStored(stored));
  }

  async #write({ records, sequence }: Write): Promise<void> {
    try {
      const { journal, counters, slowVotes } = this.#options;
      const startMs = performance.now();
      await timed(counters.syncs, () => journal.write(records));
      slowVotes.written(records, startMs, performance.now());
      for (const { kind } of records) if (kind === "entry") counters.entriesWritten++;
      this.diskIsFull = false;
      this.#do(() => this.replica.persisted(sequence, performance.now()));
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== "full") return this.#fail(error);
      this.diskIsFull = true;
      // Step down, so that the group does not wait for this member's disk.
      this.#do(() => this.replica.resign());
      await new Promise((resolve) => setTimeout(resolve, FULL_MS));
      if (!this.#stopped) await this.#write({ records, sequence });
    }
  }

  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.#stopped = true;
    clearInterval(this.#timer);
    this.#options.failed(error);
  }
}
