// A Raft group in simulated time, with its network and clients. Faults stop shortly before the end,
// and the group must then recover. Deterministic for a seed.

import { encodeConfiguration, EntryKind } from "@felix/raft";
import type { JournalRecord, Member, MemberId, Message, Outcome } from "@felix/raft";
import { Client } from "./client.ts";
import { EventQueue } from "../event_queue.ts";
import { Network } from "./network.ts";
import type { Profile } from "./profile.ts";
import { PROFILES } from "./profile.ts";
import { Random } from "../random.ts";
import type { Report } from "../report.ts";
import { memberOf, SimulatedMember } from "./simulated_member.ts";
import type { Surroundings } from "./simulated_member.ts";
import { Violation, Witness } from "./witness.ts";

const CLIENTS = 6;

/** Length of the fault-free period at the end of a run, in which the group must recover. */
export const CALM_END_MS = 15_000;

export class World implements Surroundings {
  readonly queue = new EventQueue();
  readonly random: Random;
  readonly profile: Profile;
  readonly members = new Map<MemberId, SimulatedMember>();
  readonly witness = new Witness(this.members);
  readonly network: Network;
  readonly #clients: Client[];
  /** Called for every record that a member has persisted and acknowledged. */
  onPersisted: (member: SimulatedMember, record: JournalRecord) => void = () => {};
  #number = 0;
  #hash = 0x811C_9DC5;

  constructor(readonly seed: number, profile?: Profile) {
    this.random = new Random(seed);
    this.profile = profile ?? PROFILES[seed % PROFILES.length]!;
    this.network = new Network(
      this.queue,
      this.random,
      this.profile,
      (message) => this.members.get(message.to)!.receive(message),
      (from, to) => this.members.get(from)!.feed((replica) => replica.unreachable(to)),
    );
    const size = this.random.chance(0.5) ? 3 : 5;
    const voters = Array.from({ length: size }, (_, at) => memberOf(at + 1));
    const membership = encodeConfiguration({ voters, learners: [] });
    for (const { id } of voters) this.#found(id, voters, membership);
    const nextNumber = () => ++this.#number;
    this.#clients = Array.from(
      { length: CLIENTS },
      (_, at) => new Client(100 + at, this, this.members, nextNumber),
    );
  }

  /**
   * Runs for `seconds` of simulated time, 20 or more, the last 15 without faults; throws at the
   * first violation.
   */
  async run(seconds: number): Promise<Report> {
    for (const member of this.members.values()) await member.start();
    for (const client of this.#clients) client.pause();
    await this.queue.runUntil(seconds * 1000 - CALM_END_MS);
    await this.#mend();
    await this.queue.runUntil(seconds * 1000 - 3000);
    for (const client of this.#clients) client.stopped = true;
    await this.queue.runUntil(seconds * 1000);
    this.#checkEnd();
    const { witness: { acknowledged, elections }, queue, seed, profile } = this;
    const hash = (this.#hash >>> 0).toString(16).padStart(8, "0");
    return { seed, profile: profile.name, events: queue.count, acknowledged, elections, hash };
  }

  /** Runs until a leader is elected; returns the milliseconds that took. */
  async untilLeader(): Promise<number> {
    for (const member of this.members.values()) await member.start();
    while (![...this.members.values()].some(({ replica }) => replica!.core.role === "leader")) {
      await this.queue.runUntil(this.queue.now + 50);
    }
    return this.queue.now;
  }

  /** Creates a member with an empty volume, not yet in the group. It lists all earlier members. */
  newcomer(id: MemberId): SimulatedMember {
    const listed = [...this.members.keys(), id].map(memberOf);
    const records: JournalRecord[] = [{ kind: "vote_withheld", withheld: true }];
    const member = new SimulatedMember(id, records, listed, this);
    this.members.set(id, member);
    return member;
  }

  get healed(): boolean {
    return this.network.healed;
  }

  persisted(member: SimulatedMember, record: JournalRecord): void {
    this.onPersisted(member, record);
  }

  send(message: Message): void {
    this.#trace(message.from, message.to, message.term, message.kind.length);
    this.network.send(message);
  }

  resolve(member: SimulatedMember, outcome: Outcome): void {
    this.#trace(member.id, outcome.ticket, outcome.kind.length, 0);
    this.#clients.some((client) => client.answered(member, outcome));
  }

  /** Creates a founding member. All founding members start with the same first entry. */
  #found(id: MemberId, voters: readonly Member[], data: Uint8Array): void {
    const entry = { index: 1, term: 1, kind: EntryKind.configuration, data };
    const records: JournalRecord[] = [
      { kind: "hard_state", term: 1, vote: 0 },
      { kind: "entry", entry },
      { kind: "commit_hint", index: 1 },
    ];
    this.members.set(id, new SimulatedMember(id, records, voters, this));
  }

  async #mend(): Promise<void> {
    this.network.heal();
    this.network.healed = true;
    for (const member of this.members.values()) {
      member.fastestSyncMs = 0.05;
      member.slowestSyncMs = 5;
      if (!member.running) await member.start();
    }
  }

  #checkEnd(): void {
    const running = [...this.members.values()];
    const leader = running.findLast(({ replica }) => replica!.core.role === "leader")?.replica;
    if (leader === undefined) throw new Violation("there is no leader at the end");
    if (this.#clients.some(({ busy }) => busy)) throw new Violation("an operation has no answer");
    const { log } = leader!.core.state;
    for (const { id } of [...log.configuration.voters, ...log.configuration.learners]) {
      const { replica, volume } = this.members.get(id)!;
      if (replica!.applied !== log.last) {
        throw new Violation(
          `member ${id} has applied ${replica!.applied} of ${log.last} at the end`,
        );
      }
      if (volume.voteWithheld) throw new Violation(`member ${id} may not vote at the end`);
    }
  }

  #trace(...values: number[]): void {
    let hash = this.#hash ^ Math.floor(this.queue.now * 1000);
    for (const value of values) hash = Math.imul(hash ^ value, 0x0100_0193);
    this.#hash = hash;
  }
}
