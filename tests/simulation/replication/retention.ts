// Retention under changing limits, floors and clocks. A broker learns the limit with its
// assignment, and the floor from its journal, so those of a broker that is away are out of date.
// Rule: a replica that may lead has every record that its leader still wants.

import { type RetentionPolicy, StorageError } from "@felix/storage";
import { NotLeadingError } from "@felix/broker/replication";
import type { Profile } from "./profile.ts";
import { floorIn, plainRecord } from "./records.ts";
import type { SimulatedBroker } from "./simulated_broker.ts";
import type { Surroundings } from "./surroundings.ts";
import { Violation, type Witness } from "./witness.ts";

/** The parts of the simulation that retention acts on. */
interface World extends Surroundings {
  readonly profile: Profile;
  readonly brokers: ReadonlyMap<string, SimulatedBroker>;
  readonly witness: Witness;
  readonly ignoreCrash: (error: unknown) => void;
}

const MAX_AGE_MICROS = 1_500_000;

export class Retention {
  /** The stream's limit, as the control plane has it. */
  policy: RetentionPolicy;
  readonly #world: World;
  /** The offset and stamp of each acknowledged record that no leader has removed. */
  #stamps: { readonly offset: number; readonly micros: number }[] = [];
  /** The highest base that a serving leader has shown to its readers. */
  #removedBelow = 0;
  /** What the leader wanted at the last checks. The microtasks of a pass can outlast its event. */
  #wanted: number[] = [];

  constructor(world: World) {
    this.#world = world;
    this.policy = { maxBytes: world.profile.retentionBytes };
  }

  /** Changes the limit, the floor or a broker's clock now and then, until `untilMs`. */
  disturb(untilMs: number): void {
    const { random, after, brokers, profile } = this.#world;
    after(random.between(100, 1500), () => {
      if (this.#world.nowMs >= untilMs) return;
      this.disturb(untilMs);
      const dice = random.next();
      if (dice < 0.4) {
        const limits = [{}, { maxBytes: profile.retentionBytes }, { maxAgeMicros: MAX_AGE_MICROS }];
        this.policy = random.pick(limits);
      } else if (dice < 0.8) this.#moveFloor();
      else {
        const broker = random.pick([...brokers.values()]);
        broker.clockOffsetMs = -10_000;
        after(random.between(10, 600), () => broker.clockOffsetMs = 0);
      }
    });
  }

  /** Notes an acknowledged record, and its stamp. */
  acked(offset: number, micros: number): void {
    this.#stamps.push({ offset, micros });
  }

  /** Throws if a voter, or the leader itself, has removed a record that the leader wants. */
  async check(): Promise<void> {
    const { brokers, witness } = this.#world;
    const serving = [...brokers.values()].find(({ serves }) => serves === witness.newest);
    if (serving === undefined) return;
    const { log, leader } = serving;
    const { set } = leader!;
    const shownBase = log!.leader?.base ?? log!.base;
    const wantedFrom = Math.min(this.#firstUnexpired(serving), await floorIn(serving.journal));
    // The only voter also removes records while no `Leader` serves it, which is not simulated.
    if (!log!.isReplica) this.#removedBelow = Math.max(this.#removedBelow, shownBase);
    this.#wanted = [...this.#wanted.slice(-2), wantedFrom];
    const allowedBelow = Math.max(this.#removedBelow, ...this.#wanted);
    for (const id of [set.leader, ...set.followers].filter((id) => !set.learners.includes(id))) {
      const base = id === set.leader ? shownBase : brokers.get(id)!.log?.base ?? 0;
      if (base <= allowedBelow) continue;
      throw new Violation(`${id} begins at ${base}, but ${set.leader} wants ${allowedBelow} on`);
    }
    this.#removedBelow = Math.max(this.#removedBelow, shownBase);
    this.#stamps = this.#stamps.filter(({ offset }) => offset >= shownBase);
  }

  /** By a broker's limit, the first acknowledged record that must stay. Sizes are not judged. */
  #firstUnexpired({ policy }: SimulatedBroker): number {
    if (policy.maxBytes !== undefined) return Infinity;
    const horizonMicros = 1000 * this.#world.wallMs - (policy.maxAgeMicros ?? Infinity);
    const young = this.#stamps.filter(({ micros }) => micros > horizonMicros);
    return Math.min(...young.map(({ offset }) => offset));
  }

  /** Keeps the records from some offset on, as `keep` or a seek does, or lets all of them go. */
  #moveFloor(): void {
    const { brokers, random, ignoreCrash } = this.#world;
    const broker = [...brokers.values()].find(({ serves }) => serves !== null);
    if (broker === undefined) return;
    const floor = random.chance(0.4) ? Infinity : random.below(broker.log!.tail + 1);
    broker.run(() =>
      broker.write([plainRecord(`${floor}`)], "group_cursors").catch((error) => {
        const isRefused = error instanceof NotLeadingError || error instanceof StorageError;
        if (!isRefused) ignoreCrash(error);
      })
    );
  }
}
