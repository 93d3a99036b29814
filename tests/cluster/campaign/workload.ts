// The clients of a campaign (spec/cluster-tests.md §4.1), each with its own connections: six for
// the append-only streams (lists) and the cache, one subscriber per list, and the queue's publisher
// and consumers. An unexpected client error ends the campaign.

import type { Recorder } from "../../history/recorder.ts";
import { Random } from "../../simulation/random.ts";
import { poll, sleep, within } from "../../support/poll.ts";
import { noteFinalLog } from "../replication/noted_calls.ts";
import type { ReplicatedCluster } from "../replication/replicated_cluster.ts";
import * as cache from "./cache_calls.ts";
import { Elections } from "./elections.ts";
import { CACHE, type Caller, GROUP, LISTS, QUEUE, think } from "./ground.ts";
import { append, Follower, Producers, read } from "./list_calls.ts";
import * as queue from "./queue_calls.ts";

const WRITERS = 3;
const CONSUMERS = 2;
/** Interval between `describe` calls on the group. Every fifth call lists dead letters instead. */
const DESCRIBE_MS = 400;
/** Deadline for a healed cluster to serve everything again. */
const LIVENESS_MS = 60_000;

export class Workload implements AsyncDisposable {
  readonly #cluster: ReplicatedCluster;
  readonly #recorder: Recorder;
  readonly #elections: Elections;
  readonly #random: Random;
  readonly #clients = new AsyncDisposableStack();
  /**
   * The clients that write. Until they are closed, a publish with an unknown outcome may still
   * land.
   */
  readonly #writers = new AsyncDisposableStack();
  readonly #followers = LISTS.map((list) => new Follower(list, () => this.#ends.get(list) ?? 0));
  readonly #writing: Promise<void>[] = [];
  readonly #working: Promise<void>[] = [];
  readonly #watching: Promise<void>[] = [];
  readonly #stop = new AbortController();
  /** By stream, the offset after the last acknowledged record. */
  readonly #ends = new Map<string, number>();
  #isWriting = true;
  /** When a poll last returned records or had an unknown outcome. */
  #workedMs = 0;
  #failure: { readonly error: unknown } | null = null;

  private constructor(cluster: ReplicatedCluster, recorder: Recorder, seed: number) {
    this.#cluster = cluster;
    this.#recorder = recorder;
    this.#elections = new Elections(cluster, recorder);
    this.#random = new Random(seed);
  }

  /** Creates the streams and the cache, and starts the clients. */
  static async start(cluster: ReplicatedCluster, recorder: Recorder, seed: number) {
    for (const stream of [...LISTS, QUEUE]) await cluster.createStream(stream, 1, 3);
    await cluster.createCache(CACHE, 3);
    const workload = new Workload(cluster, recorder, seed);
    try {
      await workload.#start();
      return workload;
    } catch (error) {
      await workload[Symbol.asyncDispose]();
      throw error;
    }
  }

  get failure(): { readonly error: unknown } | null {
    return this.#failure;
  }

  /** Waits until every stream, the group and the cache respond to a new client. */
  async probe(): Promise<void> {
    const caller = await this.#connect("probe");
    const options = { deadlineMs: LIVENESS_MS, everyMs: 100 };
    await Promise.all(
      [...LISTS, QUEUE].map((stream) =>
        poll(() => this.#append(caller, stream), { ...options, what: `a record in ${stream}` })
      ),
    );
    const isPolled = async () => await queue.work(caller, true) !== null;
    await poll(isPolled, { ...options, what: `a poll of ${QUEUE}` });
    await poll(() => cache.readAll(caller), { ...options, what: `an answer of ${CACHE}` });
    await caller.client.close({ drainMs: 0 });
  }

  /** Stops all clients once the queue is empty, and records the final state. */
  async finish(): Promise<void> {
    this.#isWriting = false;
    await within(Promise.all(this.#writing), "the last calls", LIVENESS_MS);
    await this.#writers.disposeAsync();
    const last = await this.#connect("last");
    for (const stream of [...LISTS, QUEUE]) {
      await poll(() => this.#append(last, stream), { what: `the last record of ${stream}` });
    }
    await poll(() => cache.readAll(last), { what: `the last answer of ${CACHE}` });
    this.#workedMs = performance.now();
    await within(Promise.all(this.#working), `an empty ${QUEUE}`, LIVENESS_MS);
    await poll(() => queue.describe(last), { what: "the end of the group" });
    await poll(() => queue.listDeadLetters(last), { what: "the last dead letters" });
    this.#elections.end();
    for (const [object, end] of this.#ends) {
      await noteFinalLog(last.client, this.#recorder, { object, shard: 0 }, end - 1);
    }
    const { VISIBILITY_MS: visibilityMs, MAX_ATTEMPTS: maxAttempts } = queue;
    const group = { object: QUEUE, shard: 0, group: GROUP, start: 0, drained: true } as const;
    this.#recorder.note({ kind: "group", ...group, visibilityMs, maxAttempts });
    for (const follower of this.#followers) {
      const { list } = follower;
      const isThere = () => this.#failure !== null || follower.next >= this.#ends.get(list)!;
      await poll(isThere, { what: `the subscriber at the end of ${list}` });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isWriting = false;
    this.#stop.abort();
    await this.#writers.disposeAsync();
    await this.#clients.disposeAsync();
    await Promise.all([...this.#writing, ...this.#working, ...this.#watching]);
  }

  async #start(): Promise<void> {
    const { signal } = this.#stop;
    const first = await this.#connect("first");
    await first.client.stream(QUEUE).group(GROUP).seek("earliest", { ifNew: true });
    this.#watching.push(this.#noted(this.#elections.run(signal)));
    for (const follower of this.#followers) {
      const { client } = await this.#connect("subscriber");
      this.#watching.push(this.#noted(follower.run(client, this.#recorder, signal)));
    }
    for (let at = 0; at < CONSUMERS; at++) {
      const caller = await this.#connect(`consumer ${at}`);
      this.#working.push(this.#noted(this.#consume(caller)));
    }
    for (let at = 0; at < WRITERS; at++) {
      const plain = await this.#connect(`plain ${at}`, this.#writers);
      const appendPlain = (list: string, value: string) => this.#append(plain, list, value);
      this.#writing.push(this.#noted(this.#use(plain, appendPlain)));
      const producing = await this.#connect(`producer ${at}`, this.#writers);
      const producers = new Producers(producing);
      this.#writing.push(this.#noted(this.#use(producing, (list) => producers.append(list))));
    }
    const publisher = await this.#connect("publisher", this.#writers);
    this.#writing.push(this.#noted(this.#fillQueue(publisher)));
    this.#writing.push(this.#noted(this.#observe(first)));
  }

  async #connect(name: string, clients = this.#clients): Promise<Caller> {
    const lostPolls = { count: 0 };
    const onRetry = ({ operation }: { readonly operation: string }) => {
      if (operation === "group.poll") lostPolls.count++;
    };
    const client = clients.use(await this.#cluster.connect({ hooks: { onRetry } }));
    const random = new Random(Math.floor(this.#random.next() * 2 ** 32));
    return { name, client, recorder: this.#recorder, random, lostPolls };
  }

  /** Awaits a client's loop and, unless the workload is stopping, stores the first client error. */
  async #noted(running: Promise<void>): Promise<void> {
    try {
      await running;
    } catch (error) {
      if (!this.#stop.signal.aborted) this.#failure ??= { error };
    }
  }

  /** Runs a client: half its calls append, the rest read a stream or use a cache key or counter. */
  async #use(caller: Caller, appendTo: (list: string, value: string) => Promise<unknown>) {
    const { name, random } = caller;
    for (let count = 0; this.#isWriting; count++) {
      const [dice, list, value] = [random.next(), random.pick(LISTS), `${name}-${count}`];
      if (dice < 0.5) await appendTo(list, value);
      else if (dice < 0.7) await read(caller, list, this.#ends.get(list) ?? 0);
      else if (dice < 0.9) await cache.useKey(caller, value);
      else await cache.useCounter(caller);
      await think(random);
    }
  }

  /** Publishes one record and returns whether it was acknowledged. */
  async #append(caller: Caller, stream: string, value = `${caller.name}-${this.#random.next()}`) {
    const invokedMs = performance.now();
    const ack = await append(caller, stream, value);
    if (ack === null) return false;
    this.#ends.set(stream, Math.max(this.#ends.get(stream) ?? 0, ack.offset + 1));
    if (stream === QUEUE) this.#elections.acknowledged(ack.broker, invokedMs);
    return true;
  }

  async #fillQueue(caller: Caller): Promise<void> {
    for (let count = 0; this.#isWriting; count++) {
      await this.#append(caller, QUEUE, `${caller.name}-${count}`);
      await think(caller.random);
    }
  }

  async #consume(caller: Caller): Promise<void> {
    const isEmpty = () => performance.now() - this.#workedMs > 2 * queue.VISIBILITY_MS;
    // Stop once publishing has ended and polls have stayed empty. `#workedMs` is 0 until the last
    // record has been published.
    const isOver = () => !this.#isWriting && this.#workedMs > 0 && isEmpty();
    while (!isOver() && !this.#stop.signal.aborted) {
      const count = await queue.work(caller, !this.#isWriting);
      if (count !== 0 && this.#workedMs > 0) this.#workedMs = performance.now();
      await think(caller.random);
    }
  }

  async #observe(caller: Caller): Promise<void> {
    for (let round = 1; this.#isWriting; round++) {
      if (round % 5 === 0) await queue.listDeadLetters(caller);
      else await queue.describe(caller);
      await sleep(DESCRIBE_MS);
    }
  }
}
