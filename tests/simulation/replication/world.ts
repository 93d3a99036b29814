// Brokers with real logs on simulated disks, the real placement planner, and writing clients.
// Faults stop shortly before the end, and the cluster must then recover. Deterministic for a seed.

import { StorageError } from "@felix/storage";
import { NotLeadingError } from "@felix/broker/replication";
import type { Leadership, LogAnswer } from "@felix/broker/replication";
import { EventQueue } from "../event_queue.ts";
import { Random } from "../random.ts";
import type { Report } from "../report.ts";
import { ControlPlane, SHARD } from "./control_plane.ts";
import { CONTROL_PLANE, Network } from "./network.ts";
import type { Profile } from "./profile.ts";
import { anyRecord, plainRecord, textOf } from "./records.ts";
import { Retention } from "./retention.ts";
import { isCrash, SimulatedBroker } from "./simulated_broker.ts";
import { textsOf, Violation, Witness } from "./witness.ts";
import type { ShardRequest, Surroundings } from "./surroundings.ts";

const CLIENTS = 3;
/** Length of the fault-free period at the end of a run. */
export const CALM_END_MS = 8000;
/** The wall clock at the start of a run. */
const START_MS = 1_000_000;
const NO_LIMITS = {};

export class World implements Surroundings {
  readonly queue = new EventQueue();
  readonly random: Random;
  readonly network: Network;
  readonly controlPlane: ControlPlane;
  readonly brokers = new Map<string, SimulatedBroker>();
  readonly witness = new Witness();
  /** `null` if the profile has no retention. */
  readonly #retention: Retention | null;
  readonly #serving = new Map<string, number | null>();
  #failure: unknown = null;
  #written = 0;
  #isOver = false;
  #hash = 0x811C_9DC5;

  constructor(readonly seed: number, readonly profile: Profile) {
    this.random = new Random(seed);
    this.network = new Network(this, profile);
    this.#retention = profile.retentionBytes > 0 ? new Retention(this) : null;
    this.controlPlane = new ControlPlane(
      () => this.queue.now,
      profile.firstCopies ?? profile.copies,
    );
    for (let at = 0; at < profile.brokers; at++) {
      const id = `broker-${at}`;
      this.brokers.set(id, new SimulatedBroker(id, this));
    }
  }

  /** Schedules `run`, and lets its microtasks finish before the next event. */
  readonly after = (delayMs: number, run: () => void): void => {
    this.queue.after(delayMs, async () => {
      run();
      for (let turn = 0; turn < TURNS; turn++) await null;
      await this.#observe();
      if (this.#failure !== null) throw this.#failure;
    });
  };

  get nowMs(): number {
    return this.queue.now;
  }

  get wallMs(): number {
    return START_MS + this.queue.now;
  }

  carry(
    from: string,
    to: string,
    sender: Leadership,
    request: ShardRequest,
    settle: (answer: LogAnswer) => void,
  ): void {
    const { network, brokers } = this;
    const broker = brokers.get(to)!;
    const back = (answer: LogAnswer) => network.send(to, from, () => settle(answer));
    network.send(
      from,
      to,
      () => broker.run(() => void broker.answer(sender, request).then(back, this.ignoreCrash)),
    );
  }

  /** Rejection handler for background promises: ignores errors caused by a crash. */
  readonly ignoreCrash = (error: unknown): void => {
    if (!isCrash(error)) this.#failure ??= error;
  };

  /** Runs for `seconds`, 20 or more; throws at the first violation. */
  async run(seconds: number): Promise<Report> {
    for (const broker of this.brokers.values()) this.start(broker);
    for (const broker of this.brokers.values()) this.#beat(broker);
    this.#place();
    if (this.profile.firstCopies !== undefined) {
      this.after(this.random.between(1000, 8000), () => this.#wantAll());
    }
    for (let client = 0; client < CLIENTS; client++) this.#write(client);
    this.#read();
    this.#retention?.disturb(seconds * 1000 - CALM_END_MS);
    await this.queue.runUntil(seconds * 1000 - CALM_END_MS);
    this.#mend();
    await this.queue.runUntil(seconds * 1000 - 2000);
    this.#isOver = true;
    await this.queue.runUntil(seconds * 1000);
    await this.#checkEnd();
    const { seed, profile, queue, witness } = this;
    const acknowledged = witness.acknowledged.size;
    const elections = this.controlPlane.assignment!.generation;
    const hash = (this.#hash >>> 0).toString(16).padStart(8, "0");
    return { seed, profile: profile.name, events: queue.count, acknowledged, elections, hash };
  }

  /** Starts a broker's process; it takes part once the control plane has registered it. */
  start(broker: SimulatedBroker): void {
    if (broker.isRunning) return;
    broker.start().catch((error) => {
      // A broker cannot start on a full disk; retry as a service manager would.
      if (!(error instanceof StorageError) || error.code !== "full") return this.ignoreCrash(error);
      broker.crash({ names: "kept", data: "kept" });
      this.after(500, () => this.start(broker));
    });
  }

  /** The broker's loop of heartbeats, reports and assignment updates. */
  #beat(broker: SimulatedBroker): void {
    const { id } = broker;
    this.after(this.random.between(50, 200), () => {
      this.#beat(broker);
      broker.run(() => {
        this.network.send(id, CONTROL_PLANE, () => this.#heard(broker));
        this.#retain(broker);
      });
    });
  }

  #retain(broker: SimulatedBroker): void {
    if (this.#retention === null && !this.profile.hasAllForms) return;
    if (this.random.chance(0.2)) broker.retain().catch(this.ignoreCrash);
  }

  #heard(broker: SimulatedBroker): void {
    const { controlPlane, network } = this;
    const { id, store } = broker;
    const isMember = !broker.mustRegister && controlPlane.heartbeat(id, store);
    if (!isMember && !controlPlane.register(id, store)) return;
    broker.mustRegister = false;
    this.#report(broker);
    const { assignment } = controlPlane;
    if (assignment === null) return;
    const delayMs = network.healed ? 0 : this.random.between(0, this.profile.newsMs);
    const policy = this.#retention?.policy ?? NO_LIMITS;
    const assign = () => broker.run(() => broker.assign(assignment, policy));
    this.after(delayMs, () => network.send(CONTROL_PLANE, id, assign));
  }

  #report({ id, report }: SimulatedBroker): void {
    if (report === null) return;
    const { generation, caughtUp, offsets, leaderOffset, isDrained, halted } = report;
    this.controlPlane.report(id, {
      key: SHARD,
      generation,
      caught_up: caughtUp,
      offsets,
      ...(leaderOffset === null ? {} : { leader_offset: leaderOffset }),
      drained: isDrained,
      halted: Object.fromEntries(
        halted.map(({ node, reason }) => [node, { reason, generation, since_millis: 0 }]),
      ),
    });
  }

  #place(): void {
    this.after(150, () => {
      this.#place();
      this.controlPlane.pass();
    });
  }

  /** A client writes one batch at a time to any broker that accepts writes. */
  #write(client: number): void {
    const { random, witness } = this;
    this.after(random.between(5, 300), () => {
      if (this.#isOver) return;
      const ready = [...this.brokers.values()].filter(({ serves }) => serves !== null);
      if (ready.length === 0) return this.#write(client);
      const broker = random.pick(ready);
      const texts = Array.from(
        { length: 1 + random.below(3) },
        () => `${client}.${this.#written++}`,
      );
      const records = texts.map((text) =>
        this.profile.hasAllForms ? anyRecord(text, broker.log!.tail, random) : plainRecord(text)
      );
      let isAnswered = false;
      const next = () => {
        if (!isAnswered) this.#write(client);
        isAnswered = true;
      };
      this.after(2000, next);
      const micros = broker.nowMicros;
      const stamped = this.#retention
        ? records.map((each) => ({ ...each, timestampMicros: micros }))
        : records;
      broker.run(() =>
        broker.write(stamped).then(({ first }) => {
          records.forEach((_, at) => this.#retention?.acked(first + at, micros));
          records.forEach((record, at) => witness.acked(first + at, textOf(record)));
          this.#hash = Math.imul(this.#hash ^ first ^ Math.floor(this.queue.now), 0x0100_0193);
          next();
        }).catch((error) => {
          const isRefused = error instanceof NotLeadingError || error instanceof StorageError;
          if (!isRefused) this.ignoreCrash(error);
          next();
        })
      );
    });
  }

  /** Periodically asks each broker that considers itself the leader to confirm its leadership. */
  #read(): void {
    this.after(this.random.between(5, 300), () => {
      this.#read();
      for (const broker of this.brokers.values()) {
        const generation = broker.leader?.set.generation ?? null;
        if (generation === null) continue;
        const { newest } = this.witness;
        broker.run(() =>
          broker.confirm().then(() => this.witness.confirmed(broker.id, generation, newest))
            .catch((error) => {
              if (!(error instanceof NotLeadingError)) this.ignoreCrash(error);
            })
        );
      }
    });
  }

  /** Passes each broker that has just begun to accept writes to the safety checker (`witness`). */
  async #observe(): Promise<void> {
    for (const [id, { serves, log }] of this.brokers) {
      if (this.#serving.get(id) === serves) continue;
      this.#serving.set(id, serves);
      if (serves !== null) await this.witness.opened(id, serves, log!);
    }
    await this.#retention?.check();
  }

  #wantAll(): void {
    this.controlPlane.setCopies(this.profile.copies);
  }

  #mend(): void {
    this.#wantAll();
    this.network.heal();
    this.network.healed = true;
    for (const broker of this.brokers.values()) {
      broker.slowestSyncMs = 3;
      broker.disk.capacityBytes = Infinity;
      broker.wake();
      this.start(broker);
    }
  }

  async #checkEnd(): Promise<void> {
    const { assignment } = this.controlPlane;
    const { leader, replicas, generation } = assignment!;
    const { serves, leader: lead, log } = this.brokers.get(leader)!;
    const isWhole = replicas.length === this.profile.copies - 1 &&
      assignment!.joining === undefined;
    // Accept an under-replicated shard if the run freezes brokers: one may have only just resumed.
    if (!isWhole && !this.profile.faults.includes("freeze")) {
      throw new Violation(`the shard is under-replicated at the end: ${replicas}`);
    }
    if (serves !== generation) {
      throw new Violation(`${leader} does not serve generation ${generation} at the end`);
    }
    if (lead!.state.mark !== log!.tail) {
      throw new Violation(
        `a majority holds ${lead!.state.mark} of ${log!.tail} records at the end`,
      );
    }
    await this.witness.holdsAll(leader, log!);
    const texts = await textsOf(log!);
    for (const id of replicas) {
      const copy = this.brokers.get(id)!.log!;
      if (copy.tail !== log!.tail) {
        throw new Violation(`${id} has ${copy.tail} of ${log!.tail} records at the end`);
      }
      for (const [offset, text] of await textsOf(copy)) {
        if (offset < log!.base || texts.get(offset) === text) continue;
        throw new Violation(`offset ${offset} of ${id} is ${text}, not ${texts.get(offset)}`);
      }
    }
    if (this.profile.hasAllForms) this.#checkLandmarks([leader, ...replicas]);
  }

  /** Checks that replicas have the leader's last trim and atomic commit, and all untrimmed data. */
  #checkLandmarks(ids: readonly string[]): void {
    const { trim, commit } = this.brokers.get(ids[0]!)!.log!.landmarks;
    const floor = trim?.before ?? 0;
    for (const id of ids) {
      const { landmarks, base } = this.brokers.get(id)!.log!;
      if (base > floor) {
        throw new Violation(`${id} begins at ${base}, after the trim offset ${floor}`);
      }
      if (
        landmarks.trim?.offset !== trim?.offset || commit >= floor && landmarks.commit !== commit
      ) {
        throw new Violation(`${id} disagrees with its leader on the latest trim or commit`);
      }
    }
  }
}

/**
 * Microtask turns to wait after each simulated event. A promise chain that needs more continues
 * during the next event.
 */
const TURNS = 30;
