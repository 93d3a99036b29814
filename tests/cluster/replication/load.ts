// Clients that use one stream while its brokers fail, and record a history: a single-record
// publisher per shard, an idempotent batch producer, a subscriber from the earliest record, and a
// group worker.

import type { Claim, FelixClient, GroupWorker, PublishResult } from "@felix/client";
import { violationsOf } from "../../history/checker.ts";
import type { Outcome } from "../../history/entry.ts";
import { groupBy } from "../../history/real_time.ts";
import { Recorder } from "../../history/recorder.ts";
import type { Violation } from "../../history/violation.ts";
import { poll, sleep } from "../../support/poll.ts";
import { classify, noteFinalLog, seenIn } from "./noted_calls.ts";
import type { ReplicatedCluster } from "./replicated_cluster.ts";

/** Pause between publishes per shard: short enough to hit faults, without saturating the CPU. */
const THINK_MS = 10;
/** Timeout of a non-idempotent publish; longer than a failover on a busy machine. */
const CALL_MS = 30_000;
/** A timeout that outlasts any fault that a test injects. */
const TIMEOUT_MS = 180_000;
const BATCH = 3;
const GROUP = "load";
/**
 * The consumer group's settings as given to the history checker: it must expect every record to be
 * handled, and none to be dead-lettered.
 */
const WORKED = {
  group: GROUP,
  start: 0,
  visibilityMs: 0,
  maxAttempts: null,
  drained: true,
} as const;

/** A real or simulated cluster. */
export interface Connector extends Pick<ReplicatedCluster, "connect"> {
  /** A shorter timeout for non-idempotent publishes, where the clock is virtual. */
  readonly callMs?: number;
}

export interface Place {
  readonly shard: number;
  readonly offset: number;
}

export interface Ack {
  readonly client: string;
  /** The record's shard; `null` if the client does not report it. */
  readonly shard: number | null;
  readonly invokedMs: number;
  readonly atMs: number;
}

/** Publishes once; resolves to the position of the first record. */
export type Publish = (values: readonly string[], key: string) => Promise<Place | null>;

/** Classifies a failed publish as `fail` or `unknown`. */
export type Classifier = (error: unknown) => Exclude<Outcome, "ok">;

const placeOf = ({ shard, offset }: PublishResult): Place | null =>
  offset === null ? null : { shard: shard ?? 0, offset: Number(offset) };

/** Records already in the stream when the load starts. */
export type Stored = readonly (Place & { readonly value: string })[];

/** The running clients of one stream, and their recorded history. */
export class Load implements AsyncDisposable {
  readonly acks: Ack[] = [];
  readonly recorder = new Recorder(() => performance.now());
  readonly #cluster: Connector;
  readonly #stream: string;
  readonly #client: FelixClient;
  /** A key that routes to each shard. */
  readonly #keys = new Map<number, string>();
  readonly #plain: Publish;
  /** Publishes that were not acknowledged. */
  readonly #failed: { readonly invokedMs: number; readonly why: string }[] = [];
  readonly #acked: string[] = [];
  readonly #worked = new Set<string>();
  readonly #startMs = performance.now();
  #seen = 0;
  readonly #publishing: Promise<void>[] = [];
  readonly #reading: Promise<void>;
  readonly #worker: GroupWorker;
  readonly #stopReading = new AbortController();
  #isOver = false;
  #failure: unknown = null;

  private constructor(cluster: Connector, stream: string, client: FelixClient) {
    this.#cluster = cluster;
    this.#stream = stream;
    this.#client = client;
    const timeoutMs = cluster.callMs ?? CALL_MS;
    this.#plain = async ([value], key) =>
      placeOf(await client.stream(stream).publish(value!, { key, timeoutMs }));
    this.#reading = this.#noted(this.#read());
    this.#worker = client.stream(stream).group(GROUP).consume(
      (claim) => this.#work(claim),
      { concurrency: 4, retry: { baseMs: 50, maxMs: 200 } },
    );
    this.#worker.done.catch((error) => this.#failure ??= error);
  }

  /** Starts all clients and waits until records flow. */
  static async start(
    cluster: Connector,
    stream: string,
    stored: Stored = [],
  ): Promise<Load> {
    const client = await cluster.connect();
    const load = new Load(cluster, stream, client);
    const before = { client: "before", invokedMs: 0, completedMs: 0, outcome: "ok" } as const;
    for (const record of stored) {
      load.recorder.note({ kind: "append", ...before, object: stream, ...record });
      load.#acked.push(record.value);
    }
    try {
      await load.#findKeys();
      for (const [shard, key] of load.#keys) {
        load.add(`plain-${shard}`, 1, load.#plain, classify, key);
      }
      load.#publishing.push(load.#noted(load.#produce()));
      await load.flows();
      return load;
    } catch (error) {
      await load[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Adds a client that publishes `count` records per call, to all shards unless `key` is given. */
  add(name: string, count: number, publish: Publish, whatOf: Classifier, key?: string): void {
    this.#publishing.push(this.#noted(this.#publishAll(name, count, publish, whatOf, key)));
  }

  /** Waits until `more` records that were published from now on are acknowledged. */
  async flows(more = 30): Promise<void> {
    const sinceMs = performance.now();
    await poll(() => {
      if (this.#failure !== null) return true;
      return this.ackedSince(sinceMs) >= more;
    }, { deadlineMs: 60_000, what: `${more} more records in ${this.#stream}` });
    if (this.#failure !== null) throw this.#failure;
  }

  /** Number of acknowledged records that were published at or after `sinceMs`. */
  ackedSince(sinceMs: number): number {
    return this.acks.filter(({ invokedMs }) => invokedMs >= sinceMs).length;
  }

  /** The error of each unacknowledged publish since `sinceMs`. */
  failedSince(sinceMs: number): string[] {
    return this.#failed.filter(({ invokedMs }) => invokedMs >= sinceMs).map(({ why }) => why);
  }

  /** Time of the first acknowledgement of a record published to `shard` since `sinceMs`. */
  firstAckSince(sinceMs: number, shard: number): number | null {
    const ack = this.acks.find((each) => each.invokedMs >= sinceMs && each.shard === shard);
    return ack?.atMs ?? null;
  }

  /** Longest gap in milliseconds between a shard's acks, among the acks that match `isMeant`. */
  longestPauseMs(isMeant: (ack: Ack) => boolean): number {
    const last = new Map<number | null, number>();
    let longest = 0;
    for (const { shard, atMs } of this.acks.filter(isMeant)) {
      longest = Math.max(longest, atMs - (last.get(shard) ?? atMs));
      last.set(shard, atMs);
    }
    return longest;
  }

  /** Stops publishing, waits for the subscriber and the worker to catch up; returns violations. */
  async finish(): Promise<Violation[]> {
    this.#isOver = true;
    await Promise.all(this.#publishing);
    const records = await this.#readFinally();
    const isRead = () => this.#failure !== null || this.#seen >= records;
    const isWorked = () => this.#acked.every((value) => this.#worked.has(value));
    // Ignore a timeout here: the history check below reports which records are missing.
    await poll(() => isRead() && isWorked(), { deadlineMs: 20_000 }).catch(() => {});
    if (this.#failure !== null) throw this.#failure;
    return violationsOf(this.recorder.history());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    this.#stopReading.abort();
    await this.#worker.stop();
    await this.#client.close({ drainMs: 0 });
    await Promise.all([...this.#publishing, this.#reading]);
  }

  /** Awaits a client's loop; stores the first error of any client for other methods to throw. */
  async #noted(running: Promise<void>): Promise<void> {
    try {
      await running;
    } catch (error) {
      if (!this.#stopReading.signal.aborted) this.#failure ??= error;
    }
  }

  async #findKeys(): Promise<void> {
    const { shards } = await this.#client.stream(this.#stream).routing();
    for (let at = 0; this.#keys.size < shards; at++) {
      const key = `key ${at}`;
      const place = await this.#publishOnce("first", [`first/${at}`], this.#plain, classify, key);
      if (place !== null && !this.#keys.has(place.shard)) this.#keys.set(place.shard, key);
    }
  }

  async #produce(): Promise<void> {
    const producer = await this.#client.stream(this.#stream).producer();
    const publish: Publish = async (values, key) =>
      placeOf(await producer.publishBatch(values, { key, timeoutMs: TIMEOUT_MS }));
    // The producer retries until it gets a response, so any failure fails the test.
    const fail: Classifier = (error) => {
      throw error;
    };
    await this.#publishAll("producer", BATCH, publish, fail);
  }

  async #publishAll(
    name: string,
    count: number,
    publish: Publish,
    whatOf: Classifier,
    key?: string,
  ): Promise<void> {
    for (let next = 0; !this.#isOver; next += count) {
      const values = Array.from({ length: count }, (_, at) => `${name}/${next + at}`);
      await this.#publishOnce(name, values, publish, whatOf, key ?? values[0]!);
      await sleep(THINK_MS * this.#keys.size);
    }
  }

  /** Publishes and records the outcome; returns the first record's position, if reported. */
  async #publishOnce(
    client: string,
    values: readonly string[],
    publish: Publish,
    whatOf: Classifier,
    key: string,
  ): Promise<Place | null> {
    const object = this.#stream;
    const calls = values.map((value) =>
      this.recorder.begin({ kind: "append", client, object, value })
    );
    const invokedMs = performance.now();
    let outcome: Outcome = "unknown";
    let first: Place | null = null;
    let why = "";
    try {
      first = await publish(values, key);
      outcome = "ok";
    } catch (error) {
      if (!this.#stopReading.signal.aborted) outcome = whatOf(error);
      why = `${object}, ${client}, after ${Math.round(performance.now() - invokedMs)} ms: ${error}`;
    }
    const atMs = performance.now();
    calls.forEach((call, at) => {
      call.end(outcome, first === null ? {} : { ...first, offset: first.offset + at });
      if (outcome !== "ok") return void this.#failed.push({ invokedMs, why });
      this.#acked.push(values[at]!);
      this.acks.push({ client, shard: first?.shard ?? null, invokedMs, atMs });
    });
    return first;
  }

  /**
   * Records a delivery to the worker in the history. The poll's start is unknown, so the load's
   * start is used. The ack is sent only when the handler returns, so its outcome is recorded as
   * unknown.
   */
  #work(claim: Claim): void {
    const value = claim.text();
    const call = { client: "worker", object: this.#stream, shard: claim.shard, group: GROUP };
    const [offset, completedMs] = [Number(claim.offset), performance.now()];
    const polled = { invokedMs: this.#startMs, completedMs, outcome: "ok" } as const;
    this.recorder.note({ kind: "poll", ...call, ...polled, claims: [{ offset, value }] });
    this.recorder.begin({ kind: "settle", ...call, how: "ack", offset }).end("unknown");
    this.#worked.add(value);
  }

  async #read(): Promise<void> {
    const start = { start: "earliest", resumeDeadlineMs: TIMEOUT_MS } as const;
    await using subscription = await this.#client.stream(this.#stream).subscribe(start);
    const { signal } = this.#stopReading;
    /** Shards whose first record the subscriber has received. */
    const begun = new Set<number>();
    while (!signal.aborted) {
      const invokedMs = performance.now();
      const events = await subscription.readBatch(100, { signal, timeoutMs: TIMEOUT_MS });
      const call = {
        client: "subscriber",
        object: this.#stream,
        invokedMs,
        outcome: "ok",
      } as const;
      for (const [shard, ofShard] of groupBy(events, ({ shard }) => shard)) {
        const records = ofShard.map(seenIn);
        const from = begun.has(shard) ? {} : { from: 0 };
        const completedMs = performance.now();
        this.recorder.note({ kind: "handed", ...call, completedMs, shard, records, ...from });
        begun.add(shard);
      }
      this.#seen += events.length;
    }
  }

  /**
   * Publishes a final record to every shard and reads up to it with a new client; returns the total
   * number of records.
   */
  async #readFinally(): Promise<number> {
    await using client = await this.#cluster.connect();
    const ends = new Map<number, number>();
    for (const [shard, key] of this.#keys) {
      for (let at = 0; !ends.has(shard); at++) {
        const values = [`last/${shard}/${at}`];
        const place = await this.#publishOnce("last", values, this.#plain, classify, key);
        if (place !== null) ends.set(shard, place.offset);
      }
    }
    let records = 0;
    for (const [shard, end] of ends) {
      const place = { object: this.#stream, shard };
      this.recorder.note({ kind: "group", ...place, ...WORKED });
      records += await noteFinalLog(client, this.recorder, place, end);
    }
    return records;
  }
}
