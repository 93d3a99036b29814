// Tests how a client with default settings experiences failures and routine operations. All time is
// virtual.

import { assert, assertEquals, assertRejects } from "@std/assert";
import type { ConnectOptions, FelixClient } from "@felix/client";
import {
  AuthError,
  CursorError,
  NotFoundError,
  OffsetMismatchError,
  StaleClaimError,
} from "@felix/client/errors";
import { refreshingToken } from "@felix/client/tokens";
import type { SimulatedBroker } from "../broker.ts";
import { NAMESPACE, SCRATCH } from "../cluster.ts";
import type { SimulatedCluster as Cluster } from "../cluster.ts";
import { currentProcess, SimulatedProcess } from "../scheduler.ts";
import { poll, sleep } from "../../../support/poll.ts";
import { CACHE, QUEUE } from "../../../cluster/campaign/ground.ts";
import type { Scenarios } from "../scenario.ts";
import { asSteps } from "./steps.ts";

/** Moves the leadership of the test's queue and cache to the first broker. */
async function oneLeader(cluster: Cluster): Promise<SimulatedBroker> {
  const broker = cluster.brokers[0]!;
  await sleep(3000);
  await cluster.plane.ask("POST", "/v1/placement/pause", {});
  for (const { tenant_id, namespace, stream, shard, kind, leader } of await cluster.assignments()) {
    if (leader === broker.id || (stream !== QUEUE && stream !== CACHE)) continue;
    const move = { tenant_id, namespace, stream, shard, kind, destination: broker.id };
    await cluster.plane.ask("POST", "/v1/shard-moves", move);
    await settled(cluster);
  }
  await sleep(2000);
  return broker;
}

function settled(cluster: Cluster): Promise<unknown> {
  return poll(async () => await cluster.problem() === null, { what: "replicas", everyMs: 500 });
}

function isolate({ scheduler }: Cluster, name: string, except = ""): () => void {
  const drops = (...ends: string[]) => ends.includes(name) && !ends.includes(except);
  scheduler.partitions.add(drops);
  return () => scheduler.partitions.delete(drops);
}

/** A client on a host of its own, named `reader`. */
function remoteClient(
  cluster: Cluster,
  options: Partial<ConnectOptions> = {},
): Promise<FelixClient> {
  const host = new SimulatedProcess(cluster.scheduler, "reader", "192.0.2.201");
  return new Promise((resolve) => host.after(0, () => resolve(cluster.connect(options))));
}

/** A token that expires in 10 s: the control plane's clock is set back while it issues one. */
async function shortToken({ plane }: Cluster): Promise<string> {
  plane.process.wallOffsetMs = 10_000 - 86_400_000;
  const { felix_token } = await plane.ask<{ felix_token: string }>(
    "POST",
    "/internal/bootstrap/tenants/t1/dev-token",
    { principal: "operator", audience: "felix-broker" },
  );
  plane.process.wallOffsetMs = 0;
  return felix_token;
}

/** Client calls by name, one for each of the client's request paths. */
const CALLS: Record<string, (client: FelixClient) => Promise<unknown>> = {
  publish: (client) => client.stream(QUEUE).publish("x"),
  read: (client) => client.stream(QUEUE).read({ maxRecords: 1 }),
  put: (client) => client.cache(CACHE).put("k", "v"),
  get: (client) => client.cache(CACHE).get("k"),
  async poll(client) {
    const group = client.group(QUEUE, "calls");
    await group.ackAll(await group.poll({ waitMs: 0 }));
  },
  subscribe: async (client) => (await client.stream(QUEUE).subscribe()).close(),
};

async function failover(cluster: Cluster, fault: "kill" | "pause"): Promise<void> {
  const leader = await oneLeader(cluster);
  const runs: (() => Promise<void>)[] = [];
  for (const [name, call] of Object.entries(CALLS)) {
    for (const { address } of cluster.brokers.slice(0, 2)) {
      for (const isWarm of [true, false]) {
        const client = await cluster.connect({ addresses: address });
        if (isWarm) await call(client);
        runs.push(async () => {
          const startMs = performance.now();
          // Retry once here, because the client does not resend a write that it sent to the failed
          // leader.
          await call(client).catch((error) =>
            error.outcomeUnknown ? call(client) : Promise.reject(error)
          );
          const tookMs = performance.now() - startMs;
          assert(tookMs < 5000, `${name} via ${address}, warm ${isWarm}: ${tookMs} ms`);
        });
      }
    }
  }
  await sleep(100);
  leader.process[fault]();
  assertEquals((await Promise.all(runs.map((run) => run().catch(String)))).filter(Boolean), []);
}

/** The scenarios by name. They use `Quorum` unless the name says "Leader consistency". */
const SCRIPTS: Record<string, (cluster: Cluster) => Promise<void>> = {
  "calls reach the successor of a killed leader in 5 s": (cluster) => failover(cluster, "kill"),
  "calls reach the successor of a paused leader in 5 s": (cluster) => failover(cluster, "pause"),

  async "counters keep their expiry and stay deleted through a failover"(cluster) {
    const leader = await oneLeader(cluster);
    const counters = (await cluster.connect({ addresses: cluster.brokers[1]!.address })).counters(
      CACHE,
    );
    const window = { ttlMs: 60_000 };
    assertEquals(await counters.addWithExpiry("hits", 1, window), {
      value: 1n,
      remainingMs: 60_000,
    });
    await counters.add("short", 1, { ttlMs: 2000 });
    await counters.add("gone", 5);
    assertEquals(await counters.delete("gone"), 5n);
    // Set only the leader's clock an hour ahead; the counter must not expire early.
    leader.process.wallOffsetMs = 3_600_000;
    await sleep(10_000);
    assertEquals(await counters.add("hits", 1, window), 2n);
    leader.process.kill();
    await sleep(10_000);
    assertEquals([await counters.get("short"), await counters.get("gone")], [null, null]);
    const { value, remainingMs } = await counters.addWithExpiry("hits", 1, window);
    assert(
      value === 3n && remainingMs! > 30_000 && remainingMs! <= 40_000,
      `${value}, ${remainingMs} ms`,
    );
    await sleep(41_000);
    assertEquals(await counters.get("hits"), null);
    assertEquals(await counters.addWithExpiry("hits", 1, window), {
      value: 1n,
      remainingMs: 60_000,
    });
  },

  async "calls and readers move away from a partitioned leader"(cluster) {
    const leader = await oneLeader(cluster);
    const connect = () => cluster.connect({ addresses: leader.address });
    const subscription = await (await connect()).stream(QUEUE).subscribe();
    const mirror = await (await connect()).cache(CACHE).mirror({ prefix: "" });
    const worker = (await connect()).group(QUEUE, "g").consume(() => {});
    const calls = await Promise.all(
      Object.values(CALLS).map(async (call) => {
        const client = await connect();
        return () => call(client);
      }),
    );
    isolate(cluster, leader.id, "clients");
    await sleep(20_000);
    await Promise.all(calls.map((call) => call()));
    assertEquals((await subscription.next())?.text(), "x");
    await poll(() => mirror.has("k") && worker.stats().handled === 1n, { what: "the readers" });
  },

  async "readers notice records lost with Leader consistency"(cluster) {
    const leader = await oneLeader(cluster);
    const reader = await remoteClient(cluster);
    const stream = reader.stream(QUEUE);
    const strict = await stream.subscribe();
    const lenient = await stream.subscribe({ onCursorError: "nearest" });
    const mirror = await reader.cache(CACHE).mirror({ prefix: "" });
    const write = async (client: FelixClient, names: string[]) => {
      await client.stream(QUEUE).publishBatch(names);
      for (const name of names) await client.cache(CACHE).put(name, "v");
    };
    isolate(cluster, leader.id, "reader");
    await write(reader, ["x", "y"]);
    await sleep(100);
    const heal = isolate(cluster, "reader");
    leader.kill();
    await sleep(15_000);
    await write(await cluster.connect(), ["a", "b", "c"]);
    heal();
    for (const text of "xyabc") assertEquals((await lenient.next())?.text(), text);
    await assertRejects(() => Array.fromAsync(strict), CursorError, "lost in a failover");
    await poll(() => [...new Map(mirror.entries()).keys()].sort().join("") === "abc", {
      what: "the mirror",
    });
  },

  async "readers and claims notice a recreated stream after a long outage"(cluster) {
    const stream = (await remoteClient(cluster)).stream(QUEUE);
    await stream.publish("old");
    const subscription = await stream.subscribe({ resumeDeadlineMs: Infinity });
    const [claim] = await stream.group("g").poll();
    const heal = isolate(cluster, "reader");
    await cluster.deleteStream(QUEUE);
    await cluster.createStream(QUEUE);
    await sleep(45_000);
    await (await cluster.connect()).stream(QUEUE).publishBatch(["a", "b", "c"]);
    heal();
    await assertRejects(() => subscription.next(), NotFoundError, "recreated");
    await assertRejects(() => claim!.ack(), StaleClaimError, "recreated");
  },

  async "a leader change is not visible as a record"(cluster) {
    const leader = await oneLeader(cluster);
    const client = await cluster.connect();
    const stream = client.stream(QUEUE);
    await stream.publish("x");
    await CALLS.poll!(client);
    const later = new Date();
    await leader.stop();
    assertEquals((await stream.group("calls").describe()).shards[0]!.lag, 0n);
    assertEquals(await stream.offsetAt(later), null);
    assertEquals((await stream.publish("y")).offset, await stream.offsetAt(later));
  },

  async "any handler result acks, a prefetch uses no attempt, the broker sets deadlines"(
    cluster,
  ) {
    const stream = (await cluster.connect()).stream(QUEUE);
    await stream.publishBatch(["started", "prefetched"]);
    const group = stream.group("g", { assumedVisibilityMs: 5000 });
    const handler = () => sleep(4000).then(() => true as never);
    const worker = group.consume(handler, { concurrency: 1, prefetch: 1 });
    await poll(() => worker.stats().held === 2, { what: "both jobs" });
    await worker.stop();
    const [claim] = await group.poll();
    assertEquals([claim!.text(), claim!.attempts], ["prefetched", 1]);
    assert(Math.abs(claim!.deadline.getTime() - Date.now() - 30_000) < 200);
    await claim!.ack();
    assertEquals((await group.describe()).shards[0]!.lag, 0n);
  },

  async "an add times out at its own deadline, also behind an unanswered one"(cluster) {
    // By default, a dial that fails just before the deadline ends the call with its error.
    await using client = await remoteClient(cluster, { reconnect: { attempts: 1000 } });
    const queue = client.queue(QUEUE);
    await queue.add("before");
    const heal = isolate(cluster, "reader");
    const seconds = await Promise.all([0, 10_000].map(async (delayMs) => {
      await sleep(delayMs);
      const startMs = performance.now();
      await assertRejects(() => queue.add("during"), Error, "30000 ms");
      return (performance.now() - startMs) / 1000;
    }));
    heal();
    assert(seconds.every((each) => each >= 30 && each < 32), `${seconds}`);
  },
  async "calls succeed after the event loop was blocked"(cluster) {
    const client = await cluster.connect();
    const callAll = () => Promise.all(Object.values(CALLS).map((call) => call(client)));
    await callAll();
    const process = currentProcess()!;
    const woken = sleep(0);
    process.pause();
    cluster.scheduler.events.after(10_000, () => process.resume());
    await woken;
    await callAll();
  },

  async "a write in flight when its stream's first token expires succeeds"(cluster) {
    const client = await cluster.connect({ token: () => shortToken(cluster) });
    // Keep writing across the moment when the broker stops accepting the token, 60 s after it has
    // expired.
    for (const [pauseMs, busyMs] of [[0, 0], [67_000, 4500]] as const) {
      await sleep(pauseMs);
      await Promise.all([CALLS.publish!, CALLS.put!].map(async (call) => {
        const endMs = performance.now() + busyMs;
        do await call(client); while (performance.now() < endMs);
      }));
    }
  },

  async "a rolling restart with 10-second tokens fails no call"(cluster) {
    await cluster.plane.ask("POST", "/v1/tenants/t1/namespaces/ns/streams", {
      stream: "wide",
      kind: "Stream",
      delivery: "AtLeastOnce",
      durable: true,
      shards: 2,
      consistency: "Quorum",
      replication_factor: 3,
    });
    await sleep(3000);
    const client = await cluster.connect({ token: () => shortToken(cluster) });
    const wide = client.stream("wide");
    const producer = await wide.producer();
    const subscription = await client.stream(QUEUE).subscribe();
    const watch = await client.cache(CACHE).watch({ key: "k" });
    const worker = wide.group("g").consume(() => {});
    const calls: typeof CALLS = {
      ...CALLS,
      named: () => wide.publish("x", { shard: 1 }),
      produce: () => producer.publish("x"),
      add: () => client.counters(CACHE).add("n", 1),
      putIf: () => client.cache(CACHE).putIf("once", "v", "absent"),
      delete: () => client.cache(CACHE).delete("once"),
      commit: () => wide.commit("x", { shard: 0 }),
      state: () => wide.state("k", { shard: 0 }),
      async trim() {
        const stream = client.stream(SCRATCH);
        const next = (await stream.publish("x")).offset! + 1n;
        // Accept an offset mismatch: a new leader appends a marker record, which takes an offset.
        await stream.publish("y", { expectedOffset: next })
          .then(() => stream.trim(next, { expectedOffset: next + 1n }))
          .catch((error) => assert(error instanceof OffsetMismatchError, error));
      },
    };
    const failures: string[] = [];
    const note = (name: string) => (error: unknown) => failures.push(`${name}: ${error}`);
    Array.fromAsync(subscription).catch(note("subscription"));
    Array.fromAsync(watch).then(
      (items) => note("watch")(Deno.inspect(items.at(-1))),
      note("watch"),
    );
    worker.done.catch(note("worker"));
    let isRunning = true;
    const loops = Object.entries(calls).map(async ([name, call]) => {
      for (; isRunning; await sleep(200)) await call(client).catch(note(name));
    });
    await sleep(8000);
    for (const broker of cluster.brokers) {
      await broker.stop();
      broker.start();
      await settled(cluster);
    }
    isRunning = false;
    await Promise.all(loops);
    assertEquals(failures, []);
  },
  async "a worker survives a token that only the broker's clock sees as expired"(cluster) {
    currentProcess()!.wallOffsetMs = -3_600_000;
    let token = await cluster.plane.userToken(NAMESPACE, 5);
    await using client = await cluster.connect({ token: () => Promise.resolve(token) });
    const handled: string[] = [];
    const worker = client.group(QUEUE, "g").consume((job) => void handled.push(job.text()));
    let ended: unknown = null;
    worker.done.catch((error) => ended = error);
    await sleep(90_000);
    assertEquals(client.status.error?.detail?.reason, "token_unavailable");
    token = cluster.plane.clientToken;
    await poll(() => client.stream(QUEUE).publish("after"), { what: "a publish", everyMs: 500 });
    await poll(() => ended ?? handled.includes("after"), { what: "the job", everyMs: 500 });
    assertEquals(ended, null);
  },
  async "a token source that hangs fails no call while the token is valid"(cluster) {
    let isHung = false;
    const token = refreshingToken({
      fetch: () => isHung ? new Promise(() => {}) : cluster.plane.userToken(NAMESPACE, 90),
    });
    await token.token();
    isHung = true;
    await sleep(65_000);
    await using client = await cluster.connect({ token });
    await client.stream(QUEUE).publish("x", { timeoutMs: 5000 });
    // Check that the client abandons a hung token fetch once the token source works again, even if
    // overlapping callers keep waiting for it.
    await sleep(30_000);
    const error = await assertRejects(() => cluster.connect({ token }), AuthError);
    assertEquals([error.retryable, error.detail?.reason], [true, "token_unavailable"]);
    const calls: Promise<boolean>[] = [];
    for (let second = 0; second < 60; second += 10) {
      calls.push(token.token({ signal: AbortSignal.timeout(30_000) }).then(Boolean, () => false));
      isHung = false;
      await sleep(10_000);
    }
    assertEquals(await calls.at(-1), true);
  },
};

export const SCENARIOS: Scenarios = Object.fromEntries(
  Object.entries(SCRIPTS).map(([name, script]) => [name, {
    profile: { consistency: name.includes("Leader consistency") ? "Leader" : "Quorum" },
    async run(cluster) {
      await cluster.createResources();
      await script(cluster);
    },
  }]),
);

Deno.test("a client on defaults survives cluster failures", asSteps(import.meta.url, SCENARIOS));
