// Kafka producers and a consumer group that keep running through faults, and their checks.

import { ErrorCode } from "@felix/kafka";
import { batchOf, bytes, type KafkaClient, text } from "../../../kafka/client.ts";
import { sleep, within } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { eventually, LIVENESS_MS } from "../workload/liveness.ts";
import { check, GROUP, PARTITIONS, Route, TOPIC } from "./routes.ts";

const MEMBERS = 2;
const MAX_IN_FLIGHT = 4;
const SESSION_MS = 6000;
/** Error codes after which a member rejoins the group. */
const REJOIN: readonly number[] = [
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.MEMBER_ID_REQUIRED,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.UNKNOWN_MEMBER_ID,
];

/** The clients' observations of one partition. */
class Known {
  /** Record values in the order in which they were first sent. */
  readonly sent: string[] = [];
  /** The value that was acknowledged or fetched at each offset. */
  readonly values = new Map<number, string>();
  /** The highest committed offset that the coordinator acknowledged. */
  committed = 0;
}

/** A member's assignment in one generation. */
interface Membership {
  readonly memberId: string;
  readonly generation: number;
  /** The next offset to fetch, by assigned partition. */
  readonly positions: Map<number, number>;
}

export class KafkaWorkload {
  /** Violations found; ignored if the run's faults may lose majority-acknowledged writes. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #known = Array.from({ length: PARTITIONS }, () => new Known());
  /** The member that owns each `generation/partition`. */
  readonly #owners = new Map<string, string>();
  #producers: Promise<void>[] = [];
  #members: Promise<void>[] = [];
  #phase: "running" | "draining" | "over" = "running";

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
  }

  /** Creates the topic, starts the clients, and waits until the group has committed. */
  async start(): Promise<void> {
    await this.#cluster.createStream(TOPIC, { shards: PARTITIONS });
    this.#producers = this.#known.map((_, partition) => this.#produce(partition));
    this.#members = Array.from({ length: MEMBERS }, () => this.#consume());
    await this.progress();
  }

  /** Waits until the group has committed a new record in every partition. */
  async progress(): Promise<void> {
    const ends = this.#known.map(({ values }) => Math.max(0, ...values.keys()));
    const isStuck = () => this.#known.some(({ committed }, at) => committed <= ends[at]! + 1);
    await eventually("Kafka clients are stuck", () => isStuck() ? "no new commit" : null);
  }

  /** Stops the producers, and checks the final logs and that the group reaches their ends. */
  async finish(): Promise<void> {
    this.#phase = "draining";
    await within(Promise.all(this.#producers), "the last Kafka batches", LIVENESS_MS);
    for (const [partition, known] of this.#known.entries()) {
      const route = new Route(this.#cluster, partition);
      let stored = { values: [] as string[], end: 0 };
      await eventually("the topic cannot be read", async () => {
        const read = await route.attempt((client) => this.#readAll(client, partition));
        stored = read ?? stored;
        return read === null ? route.lastError : null;
      });
      route.close();
      if (stored.values.join() !== known.sent.join()) {
        this.#report(
          `${partition} has ${stored.values.length} records of ${known.sent.length}, or others`,
        );
      }
      const lag = () =>
        known.committed < stored.end ? `at ${known.committed} of ${stored.end}` : null;
      await eventually("the Kafka group does not reach the end", lag);
    }
    this.#phase = "over";
    await within(Promise.all(this.#members), "the last Kafka fetches", LIVENESS_MS);
  }

  #report(problem: string): void {
    this.problems.push(this.#cluster.scheduler.trace("KAFKA", problem).trim());
  }

  #saw(partition: number, offset: number, value: string): void {
    const { values } = this.#known[partition]!;
    const before = values.get(offset) ?? value;
    if (before !== value) this.#report(`${partition}@${offset} was ${before}, and is ${value}`);
    values.set(offset, value);
  }

  /** Sends every unacknowledged batch again after an error, as an idempotent producer does. */
  async #produce(partition: number): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const { sent } = this.#known[partition]!;
    const route = new Route(this.#cluster, partition);
    const pending: string[][] = [];
    const producer = { producerId: 1 + partition, producerEpoch: 0, baseSequence: 0 };
    while (this.#phase === "running" || pending.length > 0) {
      while (this.#phase === "running" && pending.length < 1 + random.below(MAX_IN_FLIGHT)) {
        const values = Array.from(
          { length: 1 + random.below(3) },
          (_, at) => `k${sent.length + at}`,
        );
        pending.push(values);
        sent.push(...values);
      }
      await route.attempt(async (client) => {
        let next = producer.baseSequence;
        const responses = await Promise.all(pending.map((values) => {
          const baseSequence = (next += values.length) - values.length;
          return client.produce(
            TOPIC,
            batchOf(values, { ...producer, baseSequence }),
            partition,
            3000,
          );
        }));
        for (const { errorCode, baseOffset } of responses) {
          if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
            this.#report(
              `the producer of ${partition} lacks a batch before ${producer.baseSequence}`,
            );
            return Object.assign(producer, {
              producerEpoch: producer.producerEpoch + 1,
              baseSequence: 0,
            });
          }
          check(errorCode, "Produce");
          const values = pending.shift()!;
          values.forEach((value, at) => this.#saw(partition, baseOffset + at, value));
          producer.baseSequence += values.length;
        }
      });
      await sleep(900 * Math.random() ** 2);
    }
    route.close();
  }

  async #readAll(client: KafkaClient, partition: number) {
    const { errorCode, offset: end } = await client.offsetAt(TOPIC, -1, partition);
    check(errorCode, "ListOffsets");
    const values: string[] = [];
    // Fetch up to the reported end offset, as Kafka clients do. If the broker reports an end beyond
    // the last record, this loop hangs and fails the run.
    for (let next = 0; next < end;) {
      const { errorCode, records } = await client.fetch(TOPIC, next, { partition, maxWaitMs: 500 });
      check(errorCode, "Fetch");
      for (const { offset, value } of records) {
        this.#saw(partition, offset, text(value)!);
        values.push(text(value)!);
        next = offset + 1;
      }
    }
    return { values, end };
  }

  async #consume(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const coordinator = new Route(this.#cluster, "coordinator");
    const leaders = this.#known.map((_, partition) => new Route(this.#cluster, partition));
    const own = { memberId: "" };
    while (this.#phase !== "over") {
      const membership = await coordinator.attempt((client) => this.#join(client, own));
      for (let isMember = membership !== null; isMember && !this.#isOver;) {
        await Promise.all(
          [...membership!.positions.keys()].map((at) => this.#fetch(leaders[at]!, at, membership!)),
        );
        isMember = await coordinator.attempt((client) => this.#commit(client, membership!)) ?? true;
        await sleep(400 * Math.random());
        if (this.#phase !== "running" || !random.chance(0.02)) continue;
        // Take the member out of the group: it either sends LeaveGroup or vanishes, as in a crash.
        const members = [{ ...own }];
        if (random.chance(0.7)) {
          await coordinator.attempt((client) =>
            client.ask("LeaveGroup", { groupId: GROUP, members })
          );
        }
        [own.memberId, isMember] = ["", false];
      }
    }
    for (const route of [coordinator, ...leaders]) route.close();
  }

  get #isOver(): boolean {
    return this.#phase === "over";
  }

  /** Joins the group and syncs; resolves to `null` if the member must rejoin. */
  async #join(client: KafkaClient, own: { memberId: string }): Promise<Membership | null> {
    const joined = await client.ask("JoinGroup", {
      groupId: GROUP,
      memberId: own.memberId,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: SESSION_MS,
      protocolType: "consumer",
      protocols: [{ name: "turns" }],
    });
    const { memberId, generationId: generation, members } = joined;
    own.memberId = joined.errorCode === ErrorCode.UNKNOWN_MEMBER_ID ? "" : memberId;
    if (REJOIN.includes(joined.errorCode)) return null;
    check(joined.errorCode, "JoinGroup");
    const assignments = members.map(({ memberId }, rank) => {
      const owned = [...this.#known.keys()].filter((at) =>
        (at + generation) % members.length === rank
      );
      return { memberId, assignment: bytes(JSON.stringify(owned)) };
    });
    const synced = await client.ask("SyncGroup", {
      groupId: GROUP,
      memberId,
      generationId: generation,
      assignments,
    });
    if (REJOIN.includes(synced.errorCode)) return null;
    check(synced.errorCode, "SyncGroup");
    const positions = new Map<number, number>();
    for (const partition of JSON.parse(text(synced.assignment) || "[]")) {
      const owner = this.#owners.get(`${generation}/${partition}`) ?? memberId;
      if (owner !== memberId) {
        this.#report(`partition ${partition} has two owners in generation ${generation}`);
      }
      this.#owners.set(`${generation}/${partition}`, memberId);
      positions.set(partition, await this.#position(client, partition));
    }
    return { memberId, generation, positions };
  }

  async #position(client: KafkaClient, partition: number): Promise<number> {
    const { committed } = this.#known[partition]!;
    const { errorCode, offset } = await client.committed(GROUP, TOPIC, partition);
    check(errorCode, "OffsetFetch");
    const position = Math.max(0, offset!);
    if (position < committed) {
      this.#report(`the commit of ${partition}@${committed} became ${offset}`);
    }
    return position;
  }

  async #fetch(route: Route, partition: number, { positions }: Membership): Promise<void> {
    await route.attempt(async (client) => {
      const from = positions.get(partition)!;
      const { errorCode, records } = await client.fetch(TOPIC, from, { partition, maxWaitMs: 300 });
      if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
        this.#report(`${partition}@${from} is out of range`);
        return positions.set(partition, 0);
      }
      check(errorCode, "Fetch");
      for (const { offset, value } of records) {
        this.#saw(partition, offset, text(value)!);
        positions.set(partition, offset + 1);
      }
    });
  }

  /** Commits the member's offsets and heartbeats; resolves to whether it is still a member. */
  async #commit(
    client: KafkaClient,
    { memberId, generation, positions }: Membership,
  ): Promise<boolean> {
    for (const [partitionIndex, offset] of positions) {
      const errorCode = await client.commit(GROUP, TOPIC, offset, {
        partitionIndex,
        memberId,
        generation,
      });
      if (REJOIN.includes(errorCode)) return false;
      check(errorCode, "OffsetCommit");
      const known = this.#known[partitionIndex]!;
      known.committed = Math.max(known.committed, offset);
    }
    const { errorCode } = await client.ask("Heartbeat", {
      groupId: GROUP,
      memberId,
      generationId: generation,
    });
    if (!REJOIN.includes(errorCode)) check(errorCode, "Heartbeat");
    return errorCode === ErrorCode.NONE;
  }
}
