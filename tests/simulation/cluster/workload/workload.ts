// The clients of a simulated cluster. They keep running through all faults, record what they see,
// and must each make progress once the cluster has healed.

import { CursorError, SubscriptionLostError } from "@felix/client/errors";
import { AssertionError } from "node:assert";
import * as cache from "../../../cluster/campaign/cache_calls.ts";
import { CACHE, CALL_MS, GROUP, LISTS, QUEUE, recorded } from "../../../cluster/campaign/ground.ts";
import type { Caller } from "../../../cluster/campaign/ground.ts";
import { append, Follower, Producers, read } from "../../../cluster/campaign/list_calls.ts";
import * as queue from "../../../cluster/campaign/queue_calls.ts";
import { classify, noteFinalLog } from "../../../cluster/replication/noted_calls.ts";
import { Recorder } from "../../../history/recorder.ts";
import { poll, sleep, within } from "../../../support/poll.ts";
import * as calls from "./calls.ts";
import { SCRATCH, SHARDED, SHARDS, type SimulatedCluster, STREAMS } from "../cluster.ts";
import { KafkaWorkload } from "../kafka/kafka_workload.ts";
import { CheckedWrites } from "./checked_writes.ts";
import { ContestedJobs } from "./contested_jobs.ts";
import { DebouncedJobs } from "./debounced_jobs.ts";
import { EndedJobs } from "./ended_jobs.ts";
import { ErasedData } from "./erased_data.ts";
import { FilteredReaders } from "./filtered_readers.ts";
import { FlowJobs } from "./flow_jobs.ts";
import { GroupViews } from "./group_views.ts";
import type { JobWorkers } from "./job_workers.ts";
import { LimitedJobs } from "./limited_jobs.ts";
import { eventually, ignoreFailedCall, LIVENESS_MS } from "./liveness.ts";
import { PostponedJobs } from "./postponed_jobs.ts";
import { RetainedRecords } from "./retained_records.ts";
import { ROUTINES } from "./routines.ts";
import { TimedJobs } from "./timed_jobs.ts";
import { WorkedJobs } from "./worked_jobs.ts";

const WRITERS = 3;
const timeoutMs = CALL_MS;

export class Workload {
  readonly recorder = new Recorder(() => this.#cluster.scheduler.events.now);
  /**
   * Observed anomalies; they are violations unless the run's faults may lose acknowledged writes.
   */
  readonly signsOfLoss: string[] = [];
  /** `null` if the profile has no Kafka listeners. */
  readonly kafka: KafkaWorkload | null;
  readonly #cluster: SimulatedCluster;
  readonly #writers: Caller[] = [];
  readonly #consumers: Caller[] = [];
  readonly #followers = new Set(
    LISTS.map((list) => new Follower(list, () => this.#ends.get(list) ?? 0)),
  );
  readonly #loops: Promise<void>[] = [];
  /** By stream, the offset after the latest acknowledged record. */
  readonly #ends = new Map<string, number>();
  readonly #replacedVersions = new Set<bigint | string>();
  /** The cache as its watcher has seen it; `null` once the watch has ended. */
  #watched: Map<string, string | null> | null = new Map();
  #jobs: readonly { readonly problems: readonly string[]; finish(): Promise<void> }[] = [];
  #checked!: CheckedWrites;
  #filtered!: FilteredReaders;
  #views!: GroupViews;
  /** `null` if the profile has no erasure deadline. */
  #erased: ErasedData | null = null;
  #workers: JobWorkers | null = null;
  #values = 0;
  #isRunning = true;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
    this.kafka = cluster.profile.kafka === "on" ? new KafkaWorkload(cluster) : null;
  }

  /** Connects all clients and starts their loops. */
  async start(): Promise<void> {
    const observer = await this.#connect("observer");
    const group = observer.client.stream(QUEUE).group(GROUP);
    await eventually("no group", () => group.seek("earliest", { ifNew: true }).then(() => null));
    await this.probe("no progress at the start");
    this.#repeat(800, async () => {
      await queue.describe(observer);
      await queue.listDeadLetters(observer);
    });
    const scratch = observer.client.stream(SCRATCH);
    this.#repeat(800, () => scratch.publish("x", { timeoutMs }).catch(ignoreFailedCall));
    for (const follower of this.#followers) {
      follower.run(observer.client, this.recorder, new AbortController().signal).catch((error) => {
        this.#followers.delete(follower);
        this.#readerEnded(`the subscription to ${follower.list}`, error);
      });
    }
    void this.#keepWatching(observer);
    this.#filtered = new FilteredReaders(this.#cluster, observer.client);
    await this.#filtered.start();
    this.#repeat(800, () => this.#filtered.step());
    this.#views = new GroupViews(this.#cluster, observer.client);
    await this.#views.start();
    this.#repeat(800, () => this.#views.publish());
    this.#repeat(4000, () => sleep(3000).then(() => this.#views.replaceMember()));
    this.#repeat(10_000, () => sleep(5000).then(() => this.#views.stallMember()));
    for (let index = 0; index < WRITERS; index++) {
      const writer = await this.#connect(`writer${index}`);
      const producers = new Producers(writer);
      this.#writers.push(writer);
      this.#repeat(150, () => this.#useList(writer, producers));
      this.#repeat(300, () => this.#useCache(writer));
      this.#repeat(600, () => append(writer, QUEUE, this.#value()));
    }
    for (const name of ["consumer0", "consumer1"]) {
      const consumer = await this.#connect(name);
      this.#consumers.push(consumer);
      const work = () =>
        consumer.random.chance(0.1) ? calls.postpone(consumer) : queue.work(consumer, false);
      this.#repeat(200, work);
    }
    this.#checked = new CheckedWrites(this.#cluster, this.#consumers.map(({ client }) => client));
    this.#repeat(700, () => this.#checked.relay());
    this.#repeat(700, () => this.#checked.compete());
    const { client } = await this.#connect("routines");
    const { scheduler } = this.#cluster;
    for (const routine of ROUTINES) {
      this.#repeat(200, async () => {
        const id = `${routine.name}-${this.#value()}`;
        await routine(client, id, { scheduler }).catch((error) => {
          if (!(error instanceof AssertionError)) return ignoreFailedCall(error);
          this.signsOfLoss.push(scheduler.trace(id, error.message).trim());
        });
      });
    }
    await this.#startJobs();
    await this.kafka?.start();
    if (this.#cluster.profile.eraseSeconds === 0) return;
    const erased = this.#erased = new ErasedData(this.#cluster, client);
    await erased.start();
    this.#repeat(400, () => erased.step());
    this.#repeat(3000, () => erased.backUp());
  }

  /** Waits until a new client is served by every stream, the group and the cache. */
  async probe(what: string): Promise<void> {
    const caller = await this.#connect("probe");
    await this.#progress(caller, what);
    await caller.client.close({ drainMs: 0 });
  }

  /** Publishes back to back for `durationMs`, so that followers lag when a fault hits. */
  burst(list: string, durationMs: number): void {
    const endMs = performance.now() + durationMs;
    const loop = async () => {
      while (performance.now() < endMs) {
        await Promise.all([this.#append(this.#writers[0]!, list), sleep(4)]);
      }
    };
    this.#loops.push(loop());
  }

  /** Stops the load, checks that every client makes progress, and records the final logs. */
  async finish(): Promise<void> {
    this.#isRunning = false;
    await within(Promise.all(this.#loops), "the last client calls", LIVENESS_MS);
    for (const writer of this.#writers) {
      await this.#progress(writer, "a long-lived client is stuck");
      await writer.client.close({ drainMs: 0 });
    }
    const last = await this.#connect("last");
    await this.#progress(last, "no progress at the end");
    for (const [object, end] of this.#ends) {
      await noteFinalLog(last.client, this.recorder, { object, shard: 0 }, end - 1);
    }
    await eventually("the queue does not drain", () => this.#drain(last));
    await Promise.all(this.#jobs.map((jobs) => jobs.finish()));
    this.#workers?.close();
    await this.kafka?.finish();
    await this.#checked.finish();
    await this.#filtered.finish();
    await this.#views.finish();
    await this.#erased?.finish();
    const parts = [...this.#jobs, this.#checked, this.#filtered, this.#views];
    this.signsOfLoss.push(...parts.flatMap(({ problems }) => problems.slice(0, 3)));
  }

  /** Checks that stream subscribers and the cache watch have caught up; call it after `finish`. */
  async checkReaders(): Promise<void> {
    await eventually("a subscriber is stuck", () => {
      const stuck = [...this.#followers].find(({ list, next }) => next < this.#ends.get(list)!);
      return stuck === undefined ? null : `${stuck.list} at ${stuck.next}`;
    });
    const handle = this.#consumers[0]!.client.cache(CACHE);
    await eventually("the cache watch is stuck", async () => {
      const value = await handle.getText("probe");
      const seen = this.#watched?.get("probe");
      return this.#watched === null || seen === value ? null : `it saw ${seen}, not ${value}`;
    });
    for (const [key, seen] of this.#watched ?? []) {
      // Skip expiring keys, because the watch need not have seen their expiry yet.
      if (key.startsWith("expireKey")) continue;
      const value = await handle.getText(key);
      if (value !== seen) this.signsOfLoss.push(`the watch has ${key} as ${seen}, not ${value}`);
    }
  }

  /** Checks that removed data leaves the disks, and kept data stays; call it after `finish`. */
  async checkErasure(): Promise<void> {
    if (this.#erased === null) return;
    await this.#cluster.settled();
    const problem = await this.#erased.search(1000 * this.#cluster.profile.eraseSeconds);
    if (problem !== null) this.#cluster.scheduler.violated(problem);
    this.signsOfLoss.push(...this.#erased.problems.slice(0, 3));
  }

  async #startJobs(): Promise<void> {
    const { client } = await this.#connect("jobs", { times: true });
    const timed = new TimedJobs(this.#cluster, client);
    const limited = new LimitedJobs(this.#cluster, client);
    const worked = new WorkedJobs(this.#cluster, client);
    const flows = new FlowJobs(this.#cluster, client);
    const contested = new ContestedJobs(this.#cluster, [client, this.#consumers[1]!.client]);
    const postponed = new PostponedJobs(this.#cluster, client);
    this.#workers = worked.workers;
    const debounced = new DebouncedJobs(this.#cluster, client);
    const retained = new RetainedRecords(this.#cluster, client);
    const ended = new EndedJobs(this.#cluster, client);
    worked.workers.otherQueues.push(flows, debounced, ended.handlers);
    this.#jobs = [timed, limited, worked, flows, contested, postponed, debounced, retained, ended];
    const started = timed.start(this.#consumers[0]!.client);
    await Promise.all([
      started,
      ...[limited, worked, flows, contested, postponed, retained, ended].map((jobs) =>
        jobs.start()
      ),
    ]);
    this.#repeat(100, () => retained.step());
    this.#repeat(500, () => contested.step());
    this.#repeat(3000, () => postponed.add());
    this.#repeat(300, () => debounced.step());
    this.#repeat(1500, () => flows.step());
    this.#repeat(1000, () => ended.step());
    this.#repeat(2000, () => ended.holdFinalRuns());
    this.#repeat(400, () => timed.step());
    this.#repeat(400, () => timed.step());
    this.#repeat(250, () => limited.add());
    for (const { client } of this.#consumers) this.#repeat(100, () => limited.work(client));
    this.#repeat(300, () => worked.step());
    this.#repeat(2000, () => worked.workers.disturb().then(() => sleep(2000)));
    this.#repeat(2000, () => worked.pause().then(() => sleep(6000)));
  }

  async #connect(name: string, options: { times?: boolean } = {}): Promise<Caller> {
    const { scheduler } = this.#cluster;
    const lostPolls = { count: 0 };
    const onRetry = ({ operation }: { readonly operation: string }) => {
      if (operation === "group.poll") lostPolls.count++;
    };
    let client!: Caller["client"];
    await eventually("a client cannot connect", async () => {
      client = await this.#cluster.connect({ ...options, hooks: { onRetry } });
      return null;
    });
    return { name, client, recorder: this.recorder, random: scheduler.random, lostPolls };
  }

  #value(): string {
    return `v${this.#values++}`;
  }

  #repeat(meanPauseMs: number, step: () => Promise<unknown>): void {
    const loop = async () => {
      while (this.#isRunning) {
        await step();
        // A pause after the last step would count as a slow call.
        if (!this.#isRunning) break;
        // Favour short pauses, so that calls come in bursts.
        await sleep(3 * meanPauseMs * Math.random() ** 2);
      }
    };
    this.#loops.push(loop());
  }

  #useList(caller: Caller, producers: Producers): Promise<unknown> {
    const [list, value] = [caller.random.pick(LISTS), this.#value()];
    const end = this.#ends.get(list) ?? 0;
    if (caller.random.chance(0.03)) return read(caller, list, end);
    return caller.random.pick<() => Promise<unknown>>([
      () => this.#append(caller, list),
      () => this.#append(caller, list),
      () => producers.append(list),
      () => producers.append(list),
      () => calls.appendBatch(caller, list, value),
      () => calls.appendIf(caller, list, value, end),
      () => calls.commit(caller, list, value),
      () => calls.readState(caller, list),
    ])();
  }

  async #useCache(caller: Caller): Promise<void> {
    const dice = caller.random.next();
    if (dice < 0.5) return await cache.useKey(caller, this.#value());
    if (dice < 0.8) return await cache.useCounter(caller);
    const version = await calls.compareAndSet(caller, this.#value());
    if (version === null) return;
    if (this.#replacedVersions.has(version)) {
      this.signsOfLoss.push(`two conditional puts replaced version ${version}`);
    }
    this.#replacedVersions.add(version);
  }

  /** Publishes one record; returns why that failed, or `null`. */
  async #append({ name, client }: Caller, object: string): Promise<string | null> {
    const value = this.#value();
    const call = { kind: "append", client: name, object, shard: 0, value } as const;
    const sent = client.stream(object).publish(value, { timeoutMs });
    await recorded(this.recorder, call, () => sent, ({ offset }) => {
      this.#ends.set(object, Number(offset) + 1);
      return { offset: Number(offset) };
    }, classify);
    return await sent.then(() => null, (error) => `publish to ${object}: ${error.message}`);
  }

  async #progress(caller: Caller, what: string): Promise<void> {
    const { client } = caller;
    await Promise.all([
      ...STREAMS.map((stream) => eventually(what, () => this.#append(caller, stream))),
      ...Array.from(
        { length: SHARDS },
        (_, shard) =>
          eventually(
            what,
            () => client.stream(SHARDED).publish("", { shard, timeoutMs }).then(() => null),
          ),
      ),
      eventually(what, async () => await queue.work(caller, true) === null ? "polls fail" : null),
      eventually(what, async () => {
        await client.cache(CACHE).put("probe", this.#value(), { timeoutMs });
        await client.counters(CACHE).add("probe", 1, { timeoutMs });
        return await cache.readAll(caller) ? null : "cache reads fail";
      }),
    ]);
  }

  async #drain(caller: Caller): Promise<string | null> {
    const end = this.#ends.get(QUEUE)!;
    for (const consumer of this.#consumers) {
      for (let polls = 0; polls < end; polls++) {
        const jobs = await queue.work(consumer, true);
        if (jobs === null) return `polls of ${consumer.name} fail`;
        if (jobs === 0) break;
      }
    }
    const { shards } = await caller.client.stream(QUEUE).group(GROUP).describe();
    const cursor = Number(shards[0]?.committed ?? 0);
    if (cursor < end) return `the cursor is at ${cursor} of ${end}`;
    return await queue.listDeadLetters(caller) ? null : "dead letters cannot be listed";
  }

  /**
   * Watches the cache and, as an application would, reopens the watch when an outage outlasts its
   * resume deadline.
   */
  async #keepWatching(caller: Caller): Promise<void> {
    for (;;) {
      const error = await this.#watch(caller).catch((error) => error);
      if (!(error instanceof SubscriptionLostError)) {
        this.#watched = null;
        return this.#readerEnded("the cache watch", error);
      }
      this.#cluster.scheduler.trace("clients", `${error}`);
      this.#watched = new Map();
    }
  }

  /** Watches the cache and copies its contents to `#watched`; returns why the watch ended. */
  async #watch({ client }: Caller): Promise<unknown> {
    const open = () => client.cache(CACHE).watch({ prefix: "", retained: true });
    const watch = await poll(open, { what: "a watch", everyMs: 1000, deadlineMs: Infinity });
    try {
      for await (const item of watch) {
        if (item.type === "change") this.#watched!.set(item.key, item.text());
        if (item.type === "resnapshot") this.#watched!.clear();
      }
    } catch (error) {
      return error;
    }
    return "without an error";
  }

  #readerEnded(reader: string, error: unknown): void {
    const what = `${reader} ended: ${error}`;
    if (error instanceof CursorError) this.signsOfLoss.push(what);
    else this.#cluster.scheduler.violated(what);
  }
}
