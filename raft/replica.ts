// Combines the Raft core, the state machine and snapshotting, with no clock or I/O. Entries are
// applied once and in order; a proposer gets either the result or an unknown outcome (spec/raft.md
// §2, §8).

import { EntryKind } from "./core/entry.ts";
import type { Entry, MemberId } from "./core/entry.ts";
import type { ChangeRefusal, MembershipChange } from "./core/membership.ts";
import type { Message } from "./core/messages.ts";
import type { Write } from "./core/outbox.ts";
import type { ProposalRefusal } from "./core/proposing.ts";
import { RaftCore } from "./core/raft_core.ts";
import type { CoreOptions } from "./core/raft_core.ts";
import type { TransferRefusal } from "./core/transfer.ts";
import { openEnvelope, sealEnvelope, stampEnvelope } from "./machine/envelope.ts";
import { ReplicatedState } from "./machine/replicated_state.ts";
import type { Remembered } from "./machine/sessions.ts";
import type { StateMachine } from "./machine/state_machine.ts";
import { invariant, RaftError } from "./raft_error.ts";
import type { Snapshot } from "./core/journal_record.ts";
import { snapshotBody } from "./snapshot/format.ts";
import { SnapshotBuilder } from "./snapshot/snapshot_builder.ts";
import type { SnapshotPolicy } from "./snapshot/snapshot_builder.ts";

/** Options for `Replica`. */
export interface ReplicaOptions extends Omit<CoreOptions, "level"> {
  readonly machine: StateMachine;
  readonly snapshots: SnapshotPolicy;
}

/** The outcome of a request, identified by its `ticket`. */
export type Outcome =
  /** The command is applied. */
  | { readonly kind: "applied"; readonly ticket: number; readonly index: number } & {
    readonly result: Remembered;
  }
  /** Leadership was lost, so the command may or may not be applied. Retry on the next leader. */
  | { readonly kind: "unknown"; readonly ticket: number }
  /** This member has applied every write acknowledged before the read. */
  | { readonly kind: "readable"; readonly ticket: number }
  /** No leader confirmed the read. Retry. */
  | { readonly kind: "unreadable"; readonly ticket: number };

/** The pending work and results for the caller. */
export interface ReplicaOutput {
  readonly write: Write | null;
  readonly messages: readonly Message[];
  readonly outcomes: readonly Outcome[];
  /** A new snapshot to fsync before calling `snapshotStored`; `null` if there is none. */
  readonly snapshot: Snapshot | null;
  /** There is more to apply: call again soon. */
  readonly more: boolean;
}

/** Maximum log entries that one `take` call applies to the state machine. */
const TURN_ENTRIES = 512;

/** Journal overhead of an entry, in bytes. */
const ENTRY_BYTES = 50;
const NOTHING = new Uint8Array(0);

/** One member of the group. */
export class Replica {
  /** The Raft core, exposed for inspection. */
  readonly core: RaftCore;
  readonly #state: ReplicatedState;
  readonly #policy: SnapshotPolicy;
  #applied = 0;
  /** Bytes of the commands applied since the last snapshot. */
  #appliedBytes = 0;
  #halted = false;
  #building: SnapshotBuilder | null = null;
  /** The last snapshot taken here, until it is stored. */
  #taken: Snapshot | null = null;
  #handedOver = false;
  /** Tickets of commands in the log, by index, all of term `#proposedIn`. */
  #proposals = new Map<number, number>();
  #proposedIn = 0;
  /** Reads that wait until `index` is applied. */
  #reads: { readonly ticket: number; readonly index: number }[] = [];
  #outcomes: Outcome[] = [];

  /** Throws `unsupported` if the restored state needs a newer build. */
  constructor(options: ReplicaOptions) {
    this.core = new RaftCore({ ...options, level: options.machine.level });
    this.#state = new ReplicatedState(options.machine);
    this.#policy = options.snapshots;
    this.#catchUpWithSnapshot();
    if (this.#halted) {
      throw new RaftError("unsupported", "the state needs a newer build than this one");
    }
  }

  /** Index of the last applied entry. */
  get applied(): number {
    return this.#applied;
  }

  /** Whether applying has stopped at a command or snapshot that needs a newer build. */
  get halted(): boolean {
    return this.#halted;
  }

  /** The highest compatibility level that may be proposed. */
  get level(): number {
    return this.#state.level;
  }

  /** Number of duplicate commands that were not reapplied. */
  get repeated(): number {
    return this.#state.repeated;
  }

  tick(nowMs: number): void {
    this.core.tick(nowMs);
  }

  receive(message: Message, nowMs: number): void {
    this.core.receive(message, nowMs);
  }

  /** Reports that write `sequence` has been fsynced. */
  persisted(sequence: number, nowMs: number): void {
    this.core.persisted(sequence, nowMs);
  }

  /** Reports whether the snapshot from `take` was stored; if so, compacts the log. */
  snapshotStored(stored: boolean): void {
    const snapshot = this.#taken!;
    this.#taken = null;
    this.#handedOver = false;
    if (!stored) return;
    const { everyBytes, keptEntries } = this.#policy;
    const isSmall = this.core.state.log.bytes <= everyBytes;
    this.core.snapshotTaken(snapshot, isSmall ? snapshot.index - keptEntries : snapshot.index);
  }

  /** Reports that a part of a message from `id` has arrived. */
  arriving(id: MemberId, nowMs: number): void {
    this.core.arriving(id, nowMs);
  }

  /** Reports that a message to `id` could not be delivered. */
  unreachable(id: MemberId): void {
    this.core.unreachable(id);
  }

  /**
   * Proposes a command from `sealEnvelope`, timestamped `wallMs`; its outcome carries `ticket`.
   * Returns the refusal, or `null` if accepted. Throws `corrupt` if it is malformed.
   */
  propose(
    ticket: number,
    sealed: Uint8Array,
    wallMs: number,
  ): ProposalRefusal | "upgrade_in_progress" | null {
    const { level } = openEnvelope(sealed);
    if (this.#halted || level > this.#state.level) return "upgrade_in_progress";
    const index = this.core.propose(stampEnvelope(sealed, wallMs));
    if (typeof index === "string") return index;
    this.#forgetOldProposals();
    this.#proposedIn = this.core.state.term;
    this.#proposals.set(index, ticket);
    return null;
  }

  /** Starts a linearizable read; `ticket` must be 1 or more. */
  read(ticket: number): void {
    this.core.read(ticket);
  }

  /** Starts a membership change; returns the index of its entry, or the refusal. */
  changeMembership(change: MembershipChange, force = false): number | ChangeRefusal {
    return this.core.changeMembership(change, force);
  }

  /** Transfers leadership to `to` or the most up-to-date voter; returns the target or a refusal. */
  transfer(to?: MemberId): MemberId | TransferRefusal {
    return this.core.transfer(to);
  }

  /** Returns a snapshot file of the applied state. */
  export(): Uint8Array {
    const { log } = this.core.state;
    const position = { index: this.#applied, term: log.termAt(this.#applied) ?? 0 };
    const configuration = this.core.configurationAt(this.#applied);
    const builder = new SnapshotBuilder(position, configuration, this.#state.save());
    let snapshot = builder.proceed();
    while (snapshot === null) snapshot = builder.proceed();
    return snapshot.bytes;
  }

  /** Steps down if this member is the leader. */
  resign(): void {
    this.core.resign();
  }

  /** Processes the inputs so far and returns the resulting output. */
  take(): ReplicaOutput {
    // A halted leader cannot serve requests, so it transfers leadership.
    if (this.#halted && this.core.state.leadership?.transfer === null) this.core.transfer();
    const { write, messages, reads } = this.core.take();
    this.#forgetOldProposals();
    for (const { context, index } of reads) {
      if (index === null) this.#outcomes.push({ kind: "unreadable", ticket: context });
      else this.#reads.push({ ticket: context, index });
    }
    this.#catchUpWithSnapshot();
    this.#apply();
    invariant(this.#applied <= this.core.state.commit, "4: only committed entries are applied");
    this.#answerReads();
    const outcomes = this.#outcomes;
    if (outcomes.length > 0) this.#outcomes = [];
    const more = this.#building !== null || (!this.#halted && this.#applied < this.core.applicable);
    const snapshot = this.#handedOver ? null : this.#taken;
    this.#handedOver = this.#taken !== null;
    return { write, messages, outcomes, snapshot, more };
  }

  /** After a loss of leadership, reports pending proposals as having an unknown outcome. */
  #forgetOldProposals(): void {
    const { role, state: { term } } = this.core;
    if (this.#proposals.size === 0 || (role === "leader" && term === this.#proposedIn)) return;
    for (const ticket of this.#proposals.values()) this.#outcomes.push({ kind: "unknown", ticket });
    this.#proposals.clear();
  }

  /** Restores the state from a newer snapshot, received from the leader or loaded at startup. */
  #catchUpWithSnapshot(): void {
    const { snapshot } = this.core;
    if (this.#halted || snapshot === null || snapshot.index <= this.#applied) return;
    this.#building = null;
    this.#halted = !this.#state.restore(snapshotBody(snapshot));
    if (this.#halted) return;
    this.#applied = snapshot.index;
    this.#appliedBytes = 0;
  }

  #apply(): void {
    if (this.#halted || !this.#proceedWithSnapshot()) return;
    const until = Math.min(this.core.applicable, this.#applied + TURN_ENTRIES);
    while (this.#applied < until) {
      const entry = this.core.entry(this.#applied + 1);
      if (entry.kind === EntryKind.command && !this.#applyCommand(entry)) return;
      this.#applied = entry.index;
      this.#appliedBytes += ENTRY_BYTES + entry.data.length;
      if (!this.#snapshotIsDue()) continue;
      const configuration = this.core.configurationAt(entry.index);
      this.#building = new SnapshotBuilder(entry, configuration, this.#state.save());
      if (!this.#proceedWithSnapshot()) return;
    }
    this.#raiseLevel();
  }

  /** Applies a command; halts and returns `false` if it needs a newer build. */
  #applyCommand({ index, data }: Entry): boolean {
    const result = this.#state.apply(data, index);
    this.#halted = result === null;
    if (result === null) return false;
    const ticket = this.#proposals.get(index);
    if (ticket !== undefined) this.#outcomes.push({ kind: "applied", ticket, index, result });
    this.#proposals.delete(index);
    return true;
  }

  /**
   * Whether to take a snapshot now. The entry count triggers one only once the log has grown by the
   * last snapshot's size.
   */
  #snapshotIsDue(): boolean {
    if (this.#taken !== null) return false;
    const { everyEntries, everyBytes } = this.#policy;
    const { index = 0, bytes = NOTHING } = this.core.snapshot ?? {};
    const worth = Math.min(bytes.length, everyBytes);
    return this.#appliedBytes >= everyBytes ||
      (this.#applied - index >= everyEntries && this.#appliedBytes >= worth);
  }

  /** Continues the snapshot in progress, if any; returns `false` while it is incomplete. */
  #proceedWithSnapshot(): boolean {
    const snapshot = this.#building?.proceed();
    if (snapshot === undefined) return true;
    if (snapshot === null) return false;
    this.#building = null;
    this.#appliedBytes = 0;
    this.#taken = snapshot;
    return true;
  }

  #answerReads(): void {
    if (this.#reads.length === 0) return;
    this.#reads = this.#reads.filter(({ ticket, index }) => {
      if (index > this.#applied) return true;
      this.#outcomes.push({ kind: "readable", ticket });
      return false;
    });
  }

  /** On the leader, raises the group's level as far as all members and the state allow. */
  #raiseLevel(): void {
    const { core } = this;
    if (core.role !== "leader" || core.commonLevel <= this.#state.level) return;
    // A state that is still being replayed could allow a level that the current one does not.
    if (this.#applied !== core.state.log.last) return;
    const level = Math.min(core.commonLevel, this.#state.maxLevel);
    if (level <= this.#state.level) return;
    const client = { member: 0, start: 0, born: 0 };
    const command = new Uint8Array(0);
    core.propose(
      sealEnvelope({ kind: "raise_level", level, client, sequence: 0, done: 0, nowMs: 0, command }),
    );
  }
}
