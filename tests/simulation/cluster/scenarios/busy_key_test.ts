// Calls arrive at a steady rate on one key, while its shard moves (spec/client.md §9, §12.3).
// Rule: none fails, adds keep their order, and calls soon are as fast as before. Over a
// quota or without a leader, each add is stored or refused.

import type { ReconnectPolicy } from "@felix/client";
import { shardForKey } from "@felix/wire";
import { assertEquals, assertLess } from "@std/assert";
import { sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { currentProcess } from "../scheduler.ts";
import { create, moveTo } from "./scene.ts";
import { asSteps } from "./steps.ts";

function moveAway(cluster: SimulatedCluster, roundTripMs: number) {
  for (const { process } of cluster.brokers) {
    currentProcess()!.delaysMs.set(process.name, roundTripMs / 2);
    process.delaysMs.set(currentProcess()!.name, roundTripMs / 2);
  }
}

async function moveUnderLoad(cluster: SimulatedCluster, everyMs: number, roundTripMs: number) {
  const [leader, second, third] = await create(cluster, "cache", "busy");
  moveAway(cluster, roundTripMs);
  await using client = await cluster.connect();
  const cache = client.cache("busy");
  const counters = client.counters("busy");
  await cache.put("session", "v");
  const sums: Promise<bigint>[] = [];
  const sessions: Promise<unknown>[] = [];
  let latestMs = 0;
  const timer = setInterval(() => {
    const startMs = performance.now();
    sums.push(counters.add("hits", 1).finally(() => latestMs = performance.now() - startMs));
    sessions.push(Promise.all([cache.getText("session"), cache.touch("session", { ttlMs: null })]));
  }, everyMs);
  await sleep(2000);
  const usualMs = latestMs;
  for (const next of [second, third, leader]) {
    await moveTo(cluster, "busy", next);
    await sleep(3000);
    assertLess(latestMs, 1.3 * usualMs + 15);
  }
  clearInterval(timer);
  assertEquals(await Promise.all(sums), sums.map((_, at) => BigInt(at + 1)));
  assertEquals(await Promise.all(sessions), sessions.map(() => ["v", true]));
}

async function burstOverQuota(cluster: SimulatedCluster, reconnect: ReconnectPolicy) {
  await create(cluster, "cache", "busy");
  await using client = await cluster.connect({ reconnect });
  const counters = client.counters("busy");
  const timeoutMs = reconnect.attempts === 1 ? 500 : 5000;
  const outcomes = await Promise.all(Array.from(
    { length: 300 },
    () => counters.add("hits", 1, { timeoutMs }).then(() => "ok", (error) => error.code),
  ));
  assertEquals(new Set(outcomes), new Set(["ok", "overloaded"]));
}

async function burstWithoutLeader(cluster: SimulatedCluster) {
  const [leader] = await create(cluster, "cache", "busy", { replication_factor: 1 });
  await leader.stop();
  await sleep(10_000);
  for (const reconnect of [{}, { attempts: 3 }]) {
    await using client = await cluster.connect({ reconnect });
    const counters = client.counters("busy");
    const add = () => counters.add("hits", 1, { timeoutMs: 2000 }).catch((error) => error.code);
    await add();
    const outcomes = await Promise.all(Array.from({ length: 100 }, add));
    assertEquals(new Set(outcomes), new Set(["shard_unavailable"]));
  }
}

const QUOTA = { brokers: { FELIX_TENANT_PUBLISH_MSGS_PER_SEC: "10" } };

const ALONE = { brokers: 1, replicas: 1 };

/** In each cache, 600 touches of one key time out while the disk hangs, and a put follows. */
async function putBehindLostTouches(
  cluster: SimulatedCluster,
  names: string[],
  timeoutOf: (touch: number) => number,
) {
  for (const name of names) await create(cluster, "cache", name);
  await using client = await cluster.connect();
  const caches = names.map((name) => client.cache(name));
  const { volume } = cluster.brokers[0]!;
  for (const cache of caches) {
    await cache.put("session", "old");
    await cache.touch("session", { ttlMs: null });
  }
  volume.isHung = true;
  const touches = caches.flatMap((cache) =>
    Array.from(
      { length: 600 },
      (_, index) => cache.touch("session", { ttlMs: 60_000, timeoutMs: timeoutOf(index) }),
    )
  );
  await Promise.allSettled(touches);
  const puts = caches.map((cache) => cache.put("session", "new"));
  await sleep(1000);
  volume.slowMs = 50;
  volume.isHung = false;
  await Promise.all(puts);
  await sleep(3000);
  for (const cache of caches) assertEquals((await cache.entry("session"))?.remainingMs, null);
}

export const SCENARIOS: Scenarios = {
  "touches that timed out in a backlog do not give a later put their TTL": {
    profile: ALONE,
    run: (cluster) => putBehindLostTouches(cluster, ["sessions"], () => 500),
  },
  "nor do they if another cache has a backlog on the same key": {
    profile: ALONE,
    run: (cluster) => putBehindLostTouches(cluster, ["sessions", "carts"], () => 500),
  },
  "nor do they if the first of them times out last": {
    profile: ALONE,
    run: (cluster) => putBehindLostTouches(cluster, ["sessions"], (touch) => touch ? 500 : 900),
  },
  "other keys are still read while touches wait for a hung disk": {
    profile: ALONE,
    async run(cluster) {
      await create(cluster, "cache", "sessions");
      await using client = await cluster.connect();
      const cache = client.cache("sessions");
      const { volume } = cluster.brokers[0]!;
      const limit = { timeoutMs: 500 };
      await Promise.all([cache.put("session", "v"), cache.put("other", "v")]);
      let failedReads = 0;
      const calls: Promise<unknown>[] = [];
      for (let call = 0; call < 300; call++) {
        volume.isHung = call >= 50;
        calls.push(cache.get("other", limit).catch(() => failedReads++));
        if (call % 10 === 0) {
          calls.push(cache.touch("session", { ttlMs: null, ...limit }).catch(() => {}));
        }
        await sleep(10);
      }
      await Promise.all(calls);
      volume.isHung = false;
      assertEquals(failedReads, 0);
    },
  },
  "a touch delays no read of another key": {
    profile: { syncMs: 200 },
    async run(cluster) {
      await create(cluster, "cache", "sessions");
      await using client = await cluster.connect();
      const cache = client.cache("sessions");
      await Promise.all([cache.put("session", "v"), cache.put("other", "v")]);
      await cache.touch("session", { ttlMs: null });
      await sleep(1000);
      await cache.get("other");
      const requests = Array.from(
        { length: 5 },
        () => Promise.all([cache.get("session"), cache.touch("session", { ttlMs: 60_000 })]),
      );
      for (let read = 0; read < 5; read++) {
        const startMs = performance.now();
        await cache.get("other");
        assertLess(performance.now() - startMs, 90);
      }
      await Promise.all(requests);
    },
  },
  "a shard without its quorum delays no touch of another": {
    profile: { brokers: 4, replicas: 2 },
    async run(cluster) {
      await create(cluster, "cache", "sessions", { consistency: "Quorum", shards: 12 });
      await using client = await cluster.connect();
      const cache = client.cache("sessions");
      const keys = Array.from({ length: 60 }, (_, key) => `session:${key}`);
      const touch = (key: string) => cache.touch(key, { ttlMs: 60_000, timeoutMs: 500 });
      await Promise.all(keys.map((key) => cache.put(key, "v")));
      await Promise.all(keys.map(touch));
      const hung = cluster.brokers[1]!;
      const shards = (await cluster.assignments()).filter(({ stream }) => stream === "sessions");
      const isHealthy = (key: string) => {
        const { leader, replicas } = shards.find(({ shard }) =>
          shard === shardForKey(new TextEncoder().encode(key), 12)
        )!;
        return ![leader, ...replicas].includes(hung.id);
      };
      hung.volume.isHung = true;
      const results = await Promise.allSettled(keys.map(touch));
      hung.volume.isHung = false;
      assertEquals(results.map(({ status }) => status === "fulfilled"), keys.map(isHealthy));
    },
  },
  "a burst of touches needs one connection beside the first": {
    profile: ALONE,
    async run(cluster) {
      await create(cluster, "cache", "sessions");
      moveAway(cluster, 100);
      await using client = await cluster.connect();
      const cache = client.cache("sessions");
      const touch = (_: unknown, key: number) => cache.touch(`session:${key}`, { ttlMs: null });
      await Promise.all(Array.from({ length: 100 }, touch));
      await sleep(1000);
      assertEquals(client.connections().map(({ role }) => role).sort(), ["cache", "publish"]);
    },
  },
  "a put travels with the touch before it": {
    profile: ALONE,
    async run(cluster) {
      await create(cluster, "cache", "sessions");
      moveAway(cluster, 100);
      await using client = await cluster.connect();
      const cache = client.cache("sessions");
      const calls = [cache.touch("session", { ttlMs: null }), cache.put("session", "v")];
      const ends = await Promise.all(calls.map((call) => call.then(() => performance.now())));
      assertLess(ends[1]! - ends[0]!, 50);
    },
  },
  "a busy key follows its shard": { run: (cluster) => moveUnderLoad(cluster, 4, 10) },
  "a distant client's adds keep their order in a move": {
    run: (cluster) => moveUnderLoad(cluster, 20, 150),
  },
  "each add to a shard without a leader gets its refusal": { run: burstWithoutLeader },
  "each add over a quota gets its refusal": {
    settings: QUOTA,
    run: (cluster) => burstOverQuota(cluster, {}),
  },
  "without retries, adds over a quota are refused together": {
    settings: QUOTA,
    run: (cluster) => burstOverQuota(cluster, { attempts: 1 }),
  },
};

Deno.test("a busy key keeps its order and speed", asSteps(import.meta.url, SCENARIOS));
