// One Raft member as a simulated process. It starts from its volume, writes with a delay, can crash
// during a write, and can freeze and then receive its backlog at once. It reaches only the peers
// whose address it knows.

import { Replica } from "@felix/raft";
import type { JournalRecord, Member, MemberId, Message } from "@felix/raft";
import type { Outcome, Snapshot, Write } from "@felix/raft";
import { AddressBook } from "@felix/raft/internal";
import type { EventQueue } from "../event_queue.ts";
import { JournalOnDisk } from "./journal_on_disk.ts";
import type { Profile } from "./profile.ts";
import type { Random } from "../random.ts";
import { RegisterMachine } from "./register_machine.ts";
import { Volume } from "./volume.ts";
import type { Witness } from "./witness.ts";

const TICK_MS = 25;
/** Message size limits, small so that a snapshot needs several messages. */
const LIMITS = { bytes: 1000, pieceBytes: 100 };

/** A member with the address at which it listens. */
export function memberOf(id: MemberId): Member {
  return { id, address: `m${id}` };
}

/** The simulation services that a member uses. */
export interface Surroundings {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly profile: Profile;
  readonly witness: Witness;
  /** Whether fault injection has ended. */
  readonly healed: boolean;
  send(message: Message): void;
  /** Called once a member has persisted and acknowledged `record`. */
  persisted(member: SimulatedMember, record: JournalRecord): void;
  resolve(member: SimulatedMember, outcome: Outcome): void;
}

export class SimulatedMember {
  replica: Replica | null = null;
  volume: Volume;
  machine: RegisterMachine;
  /** Minimum duration of an fsync in milliseconds. */
  fastestSyncMs = 0.05;
  /** Maximum duration of an fsync in milliseconds. */
  slowestSyncMs = 5;
  /** No write completes before this time. */
  hungUntilMs = 0;
  #writing: Write | null = null;
  /** Events queued while the process is frozen; `null` when it is not. */
  #backlog: (() => void)[] | null = null;
  /** Speed of the member's clock relative to true time. */
  readonly #clockRate: number;
  /** Offset of the member's wall clock from true time. */
  readonly #wallSkewMs: number;
  #replaced = 0;
  #addresses = new AddressBook([]);
  /** The peers to which this process has a link, which outlasts their membership. */
  readonly #links = new Set<MemberId>();
  /** The real journal, in profiles that run it. */
  readonly #journal: JournalOnDisk | null;
  /** Initial records of a new journal; `null` once the journal has been created. */
  #founding: readonly JournalRecord[] | null;

  constructor(
    readonly id: MemberId,
    /** Initial contents of the member's volume. */
    records: readonly JournalRecord[],
    /** The members in its settings, which never change. */
    readonly listed: readonly Member[],
    readonly world: Surroundings,
  ) {
    this.#founding = records;
    this.volume = new Volume(`${id}.0`, records);
    this.#journal = world.profile.journals ? new JournalOnDisk(id, world.random) : null;
    this.#clockRate = world.random.between(0.9, 1.1);
    this.#wallSkewMs = world.random.between(0, 7_200_000);
    this.machine = this.#newMachine();
  }

  /** The member's wall clock time, including skew. */
  get wallMs(): number {
    return Math.floor(this.world.queue.now + this.#wallSkewMs);
  }

  get running(): boolean {
    return this.replica !== null;
  }

  get #nowMs(): number {
    return this.world.queue.now * this.#clockRate;
  }

  /** Starts the process from the state on its volume. */
  async start(): Promise<void> {
    if (this.#founding !== null) {
      await this.#journal?.begin(this.volume.journalId, this.#founding);
      this.#founding = null;
    }
    const { random, profile } = this.world;
    this.machine = this.#newMachine();
    this.#addresses = new AddressBook(this.listed);
    this.#links.clear();
    this.replica = new Replica({
      id: this.id,
      timing: profile.timing,
      random: () => random.next(),
      restored: this.volume.restored(),
      nowMs: this.#nowMs,
      limits: { entries: profile.batch, ...LIMITS },
      machine: this.machine,
      snapshots: {
        everyEntries: profile.snapshotEvery,
        everyBytes: 2 ** 20,
        keptEntries: profile.snapshotKept,
      },
    });
    this.#tickLater(this.replica);
  }

  /** Simulates a power loss; the first records of the write in flight may survive. */
  async crash(): Promise<void> {
    const { random } = this.world;
    const records = this.#writing?.records ?? [];
    this.#writing = null;
    this.#backlog = null;
    this.replica = null;
    if (this.#journal === null) this.#persist(records.slice(0, random.below(records.length + 1)));
    else await this.#journal.crash(records, (record) => this.#persist([record]), this.volume);
  }

  /** Crashes the member and replaces its volume with an empty one. */
  async wipe(): Promise<void> {
    await this.crash();
    this.#replaced++;
    this.#founding = [{ kind: "vote_withheld", withheld: true }];
    this.volume = new Volume(`${this.id}.${this.#replaced}`, this.#founding);
  }

  /** Freezes the process for `forMs`; it then handles its backlog in random order. */
  freeze(forMs: number): void {
    if (this.#backlog !== null || this.replica === null) return;
    const backlog: (() => void)[] = [];
    this.#backlog = backlog;
    this.world.queue.after(forMs, () => {
      if (this.#backlog !== backlog) return;
      this.#backlog = null;
      while (backlog.length > 0) {
        const at = this.world.random.below(backlog.length);
        backlog.splice(at, 1)[0]!();
      }
    });
  }

  /**
   * Passes an input to the replica and handles its output. Deferred while frozen, dropped while
   * down.
   */
  feed(input: (replica: Replica, nowMs: number) => void): void {
    const { replica } = this;
    if (replica === null) return;
    const step = () => {
      if (this.replica !== replica) return;
      input(replica, this.#nowMs);
      this.#take(replica);
    };
    if (this.#backlog === null) step();
    else this.#backlog.push(step);
  }

  /** Handles a message, whose connection names the sender's address. */
  receive(message: Message): void {
    this.feed((replica, nowMs) => {
      this.#addresses.learn(message, memberOf(message.from).address);
      replica.receive(message, nowMs);
    });
  }

  #send(replica: Replica, message: Message): void {
    const { configuration } = replica.core.state.log;
    if (this.#addresses.addressOf(message.to, configuration) !== null) this.#links.add(message.to);
    if (this.#links.has(message.to)) this.world.send(message);
  }

  #take(replica: Replica): void {
    const { queue, random, witness } = this.world;
    const { write, messages, outcomes, snapshot, more } = replica.take();
    witness.observe(this);
    if (write !== null) this.#write(write);
    for (const message of messages) this.#send(replica, message);
    for (const outcome of outcomes) this.world.resolve(this, outcome);
    if (snapshot !== null) this.#store(snapshot);
    if (more) queue.after(random.between(0, 1), () => this.feed(() => {}));
  }

  #store(snapshot: Snapshot): void {
    const { queue, random, healed } = this.world;
    const { replica } = this;
    queue.after(random.between(this.fastestSyncMs, this.slowestSyncMs), async () => {
      if (this.replica !== replica) return;
      const stored = healed || !random.chance(0.05);
      if (stored) await this.#journal?.store(snapshot);
      this.feed((running) => running.snapshotStored(stored));
    });
  }

  #write(write: Write): void {
    const { queue, random } = this.world;
    this.#writing = write;
    const hungMs = Math.max(0, this.hungUntilMs - queue.now);
    queue.after(hungMs + random.between(this.fastestSyncMs, this.slowestSyncMs), async () => {
      if (this.#writing !== write) return;
      this.#writing = null;
      if (this.#journal !== null) await this.#journal.write(write.records);
      this.#persist(write.records);
      this.feed((replica, nowMs) => replica.persisted(write.sequence, nowMs));
      for (const record of write.records) this.world.persisted(this, record);
    });
  }

  #persist(records: Write["records"]): void {
    for (const record of records) {
      this.world.witness.persisting(this.id, this.volume, record);
      this.volume.add(record);
    }
  }

  #tickLater(replica: Replica): void {
    this.world.queue.after(TICK_MS, () => {
      if (this.replica !== replica) return;
      if (this.#backlog === null) this.feed((_, nowMs) => replica.tick(nowMs));
      this.#tickLater(replica);
    });
  }

  #newMachine(): RegisterMachine {
    return new RegisterMachine((write) => this.world.witness.applied(write));
  }
}
