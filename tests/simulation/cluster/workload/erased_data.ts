// Stores marked values in a cache, its counters, a stream and a queue, and removes most of them in
// every way that Felix has. Rules: what was kept can be read, also from a backup that runs
// meanwhile; once the cluster has been healthy for the erasure deadline, no disk has another mark.

import type { FelixClient } from "@felix/client";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { backUpShard } from "../../../support/shard_backup.ts";
import { NAMESPACE, type SimulatedCluster } from "../cluster.ts";
import { TENANT } from "../control_plane.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

export const ERASED = { cache: "erased-keys", stream: "erased-records", queue: "erased-jobs" };
const CALL = { timeoutMs: CALL_MS };
const DAY_MS = 86_400_000;
/** How long finished jobs and their results are retained. */
const JOB_MS = 1000;
/** What a short deadline has no room for: the shared fsync file, and the timers of one second. */
const FIXED_DELAYS_MS = 10_000;
const MARKS = /MARK-[a-z]+-\d+;/g;

/** Creates the cache and the streams. */
export async function createErased(cluster: SimulatedCluster): Promise<void> {
  await cluster.createCache(ERASED.cache);
  await cluster.createStream(ERASED.stream);
  await cluster.createStream(ERASED.queue);
}

export class ErasedData {
  /** Acknowledged writes and removals that did not last. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #client: FelixClient;
  /** The marks of cache entries and counters that were stored, and are never removed. */
  readonly #kept = new Set<string>();
  readonly #removed = new Set<string>();
  readonly #keys: string[] = [];
  readonly #counters: string[] = [];
  #delayedJobs = 0;
  /** The mark of the stream's last record, if its publish was acknowledged. */
  #lastRecord: string | null = null;
  #worker: { stop(): Promise<unknown> } | null = null;
  #backups: FelixClient | null = null;
  #marks = 0;

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#client = client;
  }

  async start(): Promise<void> {
    const queue = this.#client.queue<string>(ERASED.queue);
    const settings = { retentionMs: JOB_MS, resultTtlMs: JOB_MS };
    await eventually("no queue", () => queue.configure(settings).then(() => null));
    this.#worker = queue.work(() => this.#mark("result"), { onError() {} });
    this.#backups = await this.#cluster.connect({ token: this.#cluster.plane.clientToken });
  }

  /** Each of them stores something, and most remove it. */
  readonly ways: readonly (() => Promise<unknown>)[] = [
    async () => {
      const key = this.#newKey("deleted");
      await this.#cache.put(key, this.#mark("deleted"), CALL);
      await this.#cache.delete(key, CALL);
      this.#removed.add(key);
    },
    async () => {
      const key = this.#newKey("kept");
      const old = this.#mark("overwritten");
      await this.#cache.put(key, old, CALL);
      this.#kept.add(key);
      await this.#cache.put(key, "new", CALL);
      this.#removed.add(old);
    },
    () => this.#cache.put(this.#newKey("expired"), "brief", { ...CALL, ttlMs: 500 }),
    async () => {
      const counters = this.#client.counters(ERASED.cache);
      const kept = this.#mark("counter");
      const deleted = this.#mark("counter");
      this.#counters.push(kept, deleted);
      await counters.add(deleted, 1, CALL);
      await counters.add(kept, 1, CALL);
      this.#kept.add(kept);
      await counters.delete(deleted, CALL);
      this.#removed.add(deleted);
    },
    async () => {
      const stream = this.#client.stream(ERASED.stream);
      const marks = [this.#mark("record"), this.#mark("record")];
      this.#lastRecord = null;
      const first = (await stream.publishBatch(marks, CALL)).offset!;
      this.#lastRecord = marks[1]!;
      await stream.trim(first + 1n, { ...CALL, expectedOffset: first + 2n });
      this.#removed.add(marks[0]!);
    },
    async () => {
      const queue = this.#client.queue<string>(ERASED.queue);
      await queue.add(this.#mark("job"), CALL);
      await queue.add(this.#mark("job"), { ...CALL, delayMs: 200 });
      await queue.add("for tomorrow", { ...CALL, delayMs: DAY_MS });
      this.#delayedJobs++;
    },
  ];

  async step(): Promise<void> {
    await this.#cluster.scheduler.random.pick(this.ways)().catch(ignoreFailedCall);
  }

  /** Backs up one of the shards slowly, beside erasure; resolves to whether that succeeded. */
  async backUp(): Promise<boolean> {
    const { random } = this.#cluster.scheduler;
    const stream = random.pick([ERASED.cache, ...Object.values(ERASED)]);
    const kind = stream === ERASED.cache ? "cache" : "stream";
    const kept = stream === ERASED.cache ? [...this.#kept] : [];
    const path = `/v1/tenants/${TENANT}/namespaces/${NAMESPACE}/${kind}s/${stream}`;
    const { incarnation } = await this.#cluster.plane.ask<{ incarnation: number }>("GET", path);
    const names = { kind, tenant_id: TENANT, namespace: NAMESPACE, name: stream } as const;
    const shard = { ...names, shard: 0, incarnation: BigInt(incarnation) };
    const pause = () => sleep(random.pick([0, 100, 2000]));
    const text = await backUpShard(this.#backups!, shard, pause).catch(ignoreFailedCall);
    if (text === null) return false;
    const missing = kept.find((mark) => !text.includes(mark));
    if (missing !== undefined) this.problems.push(`a backup lacks ${missing}`);
    return true;
  }

  /** Lets the jobs finish, and waits until they and the entries with a TTL have expired. */
  async finish(): Promise<void> {
    const queue = this.#client.queue(ERASED.queue);
    await sleep(1000);
    await eventually("the marked jobs do not finish", async () => {
      const { waiting, active, delayed } = await queue.counts();
      if (waiting + active > 0) return `${waiting} wait, and ${active} are active`;
      if (delayed < this.#delayedJobs) this.problems.push(`only ${delayed} jobs are delayed`);
      return null;
    });
    await this.#worker!.stop();
    await sleep(2 * JOB_MS);
  }

  /**
   * Waits for the deadline, in which the cluster must be healthy. Returns what is then wrong with
   * the disks or the gauges; `null` if nothing is.
   */
  async search(deadlineMs: number): Promise<string | null> {
    await sleep(deadlineMs + FIXED_DELAYS_MS);
    const found = new Map<string, string>();
    for (const { id, volume: { disk } } of this.#cluster.brokers) {
      for (const path of disk.paths().filter((path) => !path.includes("/set-aside/"))) {
        const text = new TextDecoder("latin1").decode(disk.bytes(path));
        for (const mark of text.match(MARKS) ?? []) found.set(mark, `${id} has ${mark} in ${path}`);
      }
    }
    let live = new Set<string>();
    await eventually("the kept marks cannot be read", async () => {
      live = await this.#readLive();
      return null;
    });
    for (const mark of this.#kept) if (!live.has(mark)) this.problems.push(`${mark} is lost`);
    for (const mark of this.#removed) if (live.has(mark)) this.problems.push(`${mark} is back`);
    if (this.#lastRecord !== null && !live.has(this.#lastRecord)) {
      this.problems.push(`${this.#lastRecord} is lost`);
    }
    for (const [mark, where] of found) {
      // A job that ended while a clock was ahead is retained for that much longer.
      const mayBeRetained = this.#cluster.scheduler.hasClockJumped && /job|result/.test(mark);
      if (!live.has(mark) && !mayBeRetained) return `removed data stays: ${where}`;
    }
    for (const broker of this.#cluster.brokers) {
      const seconds = await broker.metric("felix_storage_erase_overdue_seconds");
      if (seconds > 0) return `${broker.id} reports an erasure as ${seconds} s overdue`;
    }
    return null;
  }

  /** The marks that a client can read. */
  async #readLive(): Promise<Set<string>> {
    const counters = this.#client.counters(ERASED.cache);
    const texts = await Promise.all([
      ...this.#keys.map(async (key) => {
        const value = await this.#cache.getText(key, CALL);
        return value === null ? "" : key + value;
      }),
      ...this.#counters.map(async (key) => await counters.get(key, CALL) ? key : ""),
    ]);
    const { records } = await this.#client.stream(ERASED.stream).read({ ...CALL, last: Infinity });
    texts.push(...records.map((record) => record.text()));
    return new Set(texts.join("").match(MARKS));
  }

  get #cache() {
    return this.#client.cache(ERASED.cache);
  }

  #newKey(kind: string): string {
    const key = this.#mark(kind);
    this.#keys.push(key);
    return key;
  }

  #mark(kind: string): string {
    return `MARK-${kind}-${this.#marks++};`;
  }
}
