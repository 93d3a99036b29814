// Read leases of caches (spec/replication.md §9.6): reads need no quorum round trip, a replaced
// leader serves no read, and a planned handover does not wait for the lease.

import { assert, assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { connectRaw, create } from "./scene.ts";
import { asSteps } from "./steps.ts";

const READS = "felix_broker_cache_quorum_reads_total";
const KEY = { cache: "cache", key: "key" };
const PUT = { ...KEY, value: btoa("new"), ttl_ms: null };

/**
 * Settings that make an election much shorter than a cache's read lease, so that only the lease
 * delays a failover.
 */
const QUICK = {
  profile: { latencyMs: 0.2, syncMs: 0.5 },
  settings: {
    brokers: { FELIX_LEADER_SUSPECT_AFTER_MS: "60", FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS: "200" },
  },
};

async function createCache(cluster: SimulatedCluster) {
  await cluster.plane.ask("POST", "/v1/placement/pause");
  return await create(cluster, "cache", "cache");
}

/** Reads from one broker in a loop. Stopping returns the send time of the last successful read. */
async function startReading(cluster: SimulatedCluster, broker: SimulatedBroker) {
  const ask = await connectRaw(cluster, broker);
  let [lastMs, isStopped] = [-Infinity, false];
  void (async () => {
    for (; !isStopped; await sleep(2)) {
      const sentMs = performance.now();
      if (await ask("cache_get", KEY).catch(String) === "cache_value") lastMs = sentMs;
    }
  })();
  await poll(() => lastMs > 0, { everyMs: 1, what: "a read" });
  return function stop(): number {
    isStopped = true;
    return lastMs;
  };
}

/** Writes to the leader that replaces `former`; returns when it was assigned and when it acked. */
async function writeToSuccessor(cluster: SimulatedCluster, former: SimulatedBroker) {
  const successor = await poll(async () => {
    const leader = await cluster.leaderOf("cache");
    return leader !== former && leader;
  }, { everyMs: 2, what: "a new leader" });
  const namedMs = performance.now();
  const ask = await connectRaw(cluster, successor);
  const isActive = async () => await successor.metric("felix_broker_shard_phase", "active") > 0;
  await poll(isActive, { everyMs: 2, what: "an election" });
  await poll(async () => await ask("cache_put", PUT) === "cache_ok", { everyMs: 2 });
  return { namedMs, ackedMs: performance.now() };
}

/** What else happens to the follower that granted the read lease while the leader is cut off. */
type Twist = "nothing else" | "it restarts" | "its grant is delayed";

/**
 * A scenario in which only follower number `index` grants the leader a read lease. The leader is
 * then partitioned, but readers still reach it. Depending on `index`, that follower becomes the new
 * leader or votes for it.
 */
function cutOffLeader(index: number, twist: Twist): Scenario {
  return {
    ...QUICK,
    async run(cluster) {
      const [leader, ...followers] = await createCache(cluster);
      const [granter, other] = [followers[index]!, followers[1 - index]!];
      // Drift the monotonic clocks as far as allowed; the leader's wall clock is set back below.
      leader.process.setClockRate(0.9);
      for (const { process } of followers) process.setClockRate(1.1);
      cluster.cut(leader, other);
      await sleep(1000);
      if (twist === "its grant is delayed") granter.process.delaysMs.set(leader.id, 250);
      const reading = startReading(cluster, leader);
      if (twist === "its grant is delayed") {
        const requests = () => granter.metric("felix_broker_replicated_total", "fence_taken");
        const before = await requests();
        await poll(async () => await requests() > before, { everyMs: 1, what: "a grant" });
      } else await reading;
      cluster.cut(leader, granter, cluster.plane);
      leader.process.wallOffsetMs = -60_000;
      if (twist === "it restarts") {
        granter.kill();
        granter.start();
      }
      const cutMs = performance.now();
      const { namedMs, ackedMs } = await writeToSuccessor(cluster, leader);
      await sleep(1000);
      const readMs = (await reading)();
      assert(readMs < ackedMs, `a read sent ${readMs - ackedMs} ms after a write missed it`);
      assert(namedMs < readMs, "the lease had ended before the election, which proves nothing");
      assert(ackedMs - cutMs < 700, `the failover took ${ackedMs - cutMs} ms`);
    },
  };
}

/**
 * A scenario: after `handOver`, the new leader serves well before a read lease would have expired.
 */
function handOverAtOnce(
  handOver: (cluster: SimulatedCluster, from: SimulatedBroker, to: SimulatedBroker) => unknown,
  isRead = true,
): Scenario {
  return {
    ...QUICK,
    async run(cluster) {
      const [leader, follower] = await createCache(cluster);
      await sleep(1000);
      const stop = isRead ? await startReading(cluster, leader) : () => 0;
      void handOver(cluster, leader, follower);
      const { namedMs, ackedMs } = await writeToSuccessor(cluster, leader);
      assert(stop() < ackedMs);
      assert(ackedMs - namedMs < 100, `the election took ${ackedMs - namedMs} ms`);
    },
  };
}

/**
 * Reads a cache 100 times in 5 seconds; returns how many reads used the lease and how many a quorum
 * round trip. Also checks that an unused lease is not renewed.
 */
async function countReads(cluster: SimulatedCluster): Promise<number[]> {
  const [leader, follower] = await createCache(cluster);
  const ask = await connectRaw(cluster, leader);
  const count = () => Promise.all(["lease", "round"].map((path) => leader.metric(READS, path)));
  const fencesInIdleTime = async (): Promise<number> => {
    const fences = () => follower.metric("felix_broker_replicated_total", "fence_taken");
    const before = await fences();
    await sleep(5000);
    return await fences() - before;
  };
  await sleep(1000);
  const probes = await fencesInIdleTime();
  const before = await count();
  for (let reads = 0; reads < 100; reads++, await sleep(50)) {
    assertEquals(
      await ask(reads % 2 === 0 ? "cache_get" : "counter_get", KEY).then(isError),
      false,
    );
  }
  assert(await fencesInIdleTime() <= probes + 1, "an unused lease is renewed");
  return (await count()).map((reads, at) => reads - before[at]!);
}

const isError = (answer: string): boolean => answer.includes("error");

export const SCENARIOS: Scenarios = {
  "under steady reads, only the first waits for a quorum round trip": {
    run: async (cluster) => assertEquals(await countReads(cluster), [99, 1]),
  },
  "FELIX_CACHE_READ_MODE=round confirms leadership on every read": {
    settings: { brokers: { FELIX_CACHE_READ_MODE: "round" } },
    run: async (cluster) => assertEquals(await countReads(cluster), [0, 100]),
  },
  "a pair of replicas confirms leadership on every read": {
    profile: { replicas: 2 },
    run: async (cluster) => assertEquals(await countReads(cluster), [0, 100]),
  },
  ...Object.fromEntries(
    (["nothing else", "it restarts", "its grant is delayed"] as const).flatMap((twist) =>
      [0, 1].map((index) => [
        `no stale read under a lease from follower ${index}: ${twist}`,
        cutOffLeader(index, twist),
      ])
    ),
  ),
  "a move does not wait for the read lease": handOverAtOnce((cluster, _, to) =>
    cluster.beginMove("cache", to)
  ),
  "a shutdown does not wait for the read lease": handOverAtOnce((_, leader) => leader.stop()),
  "a cache without reads has no lease to wait for": handOverAtOnce(
    (_, leader) => leader.kill(),
    false,
  ),
};

Deno.test("cache reads under a lease are never stale", asSteps(import.meta.url, SCENARIOS));
