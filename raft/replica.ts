// One member whole: consensus, the state machine that it feeds, the snapshots that it takes. Still
// without clock or I/O. Rules: every entry is applied once and in order; who proposed learns the
// answer, or that nobody knows it yet (spec/raft.md §2, §8).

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
import { RaftError } from "./raft_error.ts";
import type { Snapshot } from "./core/journal_record.ts";
import { snapshotBody } from "./snapshot/format.ts";
import { SnapshotBuilder } from "./snapshot/snapshot_builder.ts";
import type { SnapshotPolicy } from "./snapshot/snapshot_builder.ts";

/** What a replica is made of. */
export interface ReplicaOptions extends Omit<CoreOptions, "level"> {
  readonly machine: StateMachine;
  readonly snapshots: SnapshotPolicy;
}

/** What became of a request; `ticket` is the number that it was made with. */
export type Outcome =
  /** The command is applied. */
  | { readonly kind: "applied"; readonly ticket: number; readonly index: number } & {
    readonly result: Remembered;
  }
  /** This member no longer leads: the command may be applied yet, or never. Ask the next leader. */
  | { readonly kind: "unknown"; readonly ticket: number }
  /** This member's state holds every write that was acknowledged before the question. */
  | { readonly kind: "readable"; readonly ticket: number }
  /** No leader could say so. Ask again. */
  | { readonly kind: "unreadable"; readonly ticket: number };

/** What follows from the inputs so far. */
export interface ReplicaOutput {
  readonly write: Write | null;
  readonly messages: readonly Message[];
  readonly outcomes: readonly Outcome[];
  /** Was taken, and has to be on the device before `snapshotStored`; `null` when there is none. */
  readonly snapshot: Snapshot | null;
  /** There is more to apply: call again soon. */
  readonly more: boolean;
}

/** Entries that one turn applies. */
const TURN_ENTRIES = 512;

/** What an entry takes in the journal besides its data. */
const ENTRY_BYTES = 50;
const NOTHING = new Uint8Array(0);

/** One member of the group. */
export class Replica {
  /** Consensus, to look at. */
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

  /** `unsupported` when this build is older than the state that it finds. */
  constructor(options: ReplicaOptions) {
    this.core = new RaftCore({ ...options, level: options.machine.level });
    this.#state = new ReplicatedState(options.machine);
    this.#policy = options.snapshots;
    this.#catchUpWithSnapshot();
    if (this.#halted) {
      throw new RaftError("unsupported", "the state needs a newer build than this one");
    }
  }

  /** Index of the last entry in the state. */
  get applied(): number {
    return this.#applied;
  }

  /** Whether a command or a snapshot came that this build does not know: it has to be upgraded. */
  get halted(): boolean {
    return this.#halted;
  }

  /** The level that commands may have. */
  get level(): number {
    return this.#state.level;
  }

  /** Commands that came again and were not applied again. */
  get repeated(): number {
    return this.#state.repeated;
  }

  /** Time passes. */
  tick(nowMs: number): void {
    this.core.tick(nowMs);
  }

  /** A message came in. */
  receive(message: Message, nowMs: number): void {
    this.core.receive(message, nowMs);
  }

  /** The write `sequence` is on the device. */
  persisted(sequence: number, nowMs: number): void {
    this.core.persisted(sequence, nowMs);
  }

  /** The snapshot that `take` handed over is on the device, or there was no room for it. */
  snapshotStored(stored: boolean): void {
    const snapshot = this.#taken!;
    this.#taken = null;
    this.#handedOver = false;
    if (!stored) return;
    const { everyBytes, keptEntries } = this.#policy;
    const roomy = this.core.state.log.bytes <= everyBytes;
    this.core.snapshotTaken(snapshot, roomy ? snapshot.index - keptEntries : snapshot.index);
  }

  /** A message to `id` could not be delivered. */
  unreachable(id: MemberId): void {
    this.core.unreachable(id);
  }

  /**
   * Puts a sealed command into the log, with the wall clock `wallMs`; the outcome has the same
   * `ticket`. Says why when it does not; throws `corrupt` when it is no sealed command.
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

  /** Asks for a state that holds every acknowledged write; `ticket` is 1 or more. */
  read(ticket: number): void {
    this.core.read(ticket);
  }

  /** Begins a change of who belongs to the group; the index of its entry, or why not. */
  changeMembership(change: MembershipChange, force = false): number | ChangeRefusal {
    return this.core.changeMembership(change, force);
  }

  /** Hands the lead to `to`, or to whoever has most of the log; says to whom, or why not. */
  transfer(to?: MemberId): MemberId | TransferRefusal {
    return this.core.transfer(to);
  }

  /** The whole state as of the last entry in it, as a snapshot file. */
  export(): Uint8Array {
    const { log } = this.core.state;
    const position = { index: this.#applied, term: log.termAt(this.#applied) ?? 0 };
    const configuration = this.core.configurationAt(this.#applied);
    const builder = new SnapshotBuilder(position, configuration, this.#state.save());
    let snapshot = builder.proceed();
    while (snapshot === null) snapshot = builder.proceed();
    return snapshot.bytes;
  }

  /** Stops leading, if it does. */
  resign(): void {
    this.core.resign();
  }

  /** Draws the conclusions from everything that came in, and hands over what follows from it. */
  take(): ReplicaOutput {
    // A leader that cannot apply answers nobody.
    if (this.#halted && this.core.state.leadership?.transfer === null) this.core.transfer();
    const { write, messages, reads } = this.core.take();
    this.#forgetOldProposals();
    for (const { context, index } of reads) {
      if (index === null) this.#outcomes.push({ kind: "unreadable", ticket: context });
      else this.#reads.push({ ticket: context, index });
    }
    this.#catchUpWithSnapshot();
    this.#apply();
    this.#answerReads();
    const outcomes = this.#outcomes;
    if (outcomes.length > 0) this.#outcomes = [];
    const more = this.#building !== null || (!this.#halted && this.#applied < this.core.applicable);
    const snapshot = this.#handedOver ? null : this.#taken;
    this.#handedOver = this.#taken !== null;
    return { write, messages, outcomes, snapshot, more };
  }

  /** Who lost the lead cannot tell what becomes of what it proposed. */
  #forgetOldProposals(): void {
    const { role, state: { term } } = this.core;
    if (this.#proposals.size === 0 || (role === "leader" && term === this.#proposedIn)) return;
    for (const ticket of this.#proposals.values()) this.#outcomes.push({ kind: "unknown", ticket });
    this.#proposals.clear();
  }

  /** A snapshot from the leader, or from the last start, replaces the state. */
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

  /** `false` when the command is not known here: nothing was done, and nothing more will be. */
  #applyCommand({ index, data }: Entry): boolean {
    const result = this.#state.apply(data, index);
    this.#halted = result === null;
    if (result === null) return false;
    const ticket = this.#proposals.get(index);
    if (ticket !== undefined) this.#outcomes.push({ kind: "applied", ticket, index, result });
    this.#proposals.delete(index);
    return true;
  }

  /** Not before the log has grown by as much as a snapshot costs, however large the state is. */
  #snapshotIsDue(): boolean {
    if (this.#taken !== null) return false;
    const { everyEntries, everyBytes } = this.#policy;
    const { index = 0, bytes = NOTHING } = this.core.snapshot ?? {};
    const worth = Math.min(bytes.length, everyBytes);
    return this.#appliedBytes >= everyBytes ||
      (this.#applied - index >= everyEntries && this.#appliedBytes >= worth);
  }

  /** Works on a snapshot that is being taken; `false` while there is more to do. */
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

  /** A leader makes the newest level that everyone knows the group's own. */
  #raiseLevel(): void {
    const { core } = this;
    if (core.role !== "leader" || core.commonLevel <= this.#state.level) return;
    if (core.applicable !== core.state.log.last) return;
    const client = { member: 0, start: 0, born: 0 };
    const level = core.commonLevel;
    const command = new Uint8Array(0);
    core.propose(
      sealEnvelope({ kind: "raise_level", level, client, sequence: 0, done: 0, nowMs: 0, command }),
    );
  }
}
