// While a majority is healthy, every `Quorum` shard serves again within a bound, and its leader
// then stays. A fault that all machines share moves nothing. All settings have their defaults.

import { assert, assertEquals, assertLess } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { freezeRepeatedly } from "../faults.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { create, generations } from "./scene.ts";
import { asSteps } from "./steps.ts";

const SHARDS = 6;
const BOUND_MS = 60_000;

/** Creates a stream, and publishes to each of its shards until disposal. */
async function startWrites(cluster: SimulatedCluster) {
  await create(cluster, "stream", "orders", { shards: SHARDS });
  const stream = (await cluster.connect()).stream("orders");
  const writes = { slowestMs: 0, failed: 0, isOver: false };
  const writers = Array.from({ length: SHARDS }, async (_, shard) => {
    for (; !writes.isOver; await sleep(300)) {
      const startMs = performance.now();
      await stream.publish("x", { shard }).catch(() => writes.failed++);
      writes.slowestMs = Math.max(writes.slowestMs, performance.now() - startMs);
    }
  });
  await sleep(10_000);
  return Object.assign(writes, {
    async [Symbol.asyncDispose]() {
      writes.isOver = true;
      await Promise.all(writers);
    },
  });
}

async function replicaSets(cluster: SimulatedCluster): Promise<string[][]> {
  return (await cluster.assignments()).map(({ leader, replicas }) => [leader, ...replicas].sort());
}

async function leads(cluster: SimulatedCluster, { id }: SimulatedBroker): Promise<boolean> {
  return (await cluster.assignments()).some(({ leader }) => leader === id);
}

async function findings({ plane }: SimulatedCluster): Promise<string[]> {
  const { items } = await plane.ask<{ items: { code: string }[] }>("GET", "/v1/fleet/findings");
  return items.map(({ code }) => code);
}

/** `begin` makes a broker sick, and returns the function that heals it. */
function oneSick(
  brokers: number,
  finding: string,
  begin: (broker: SimulatedBroker) => () => unknown,
): Scenario {
  return {
    profile: { brokers },
    pausesMs: 600_000,
    async run(cluster) {
      await using writes = await startWrites(cluster);
      const sick = await cluster.leaderOf("orders");
      const sets = await replicaSets(cluster);
      const heal = begin(sick);
      await sleep(BOUND_MS);
      const settled = await generations(cluster);
      writes.slowestMs = writes.failed = 0;
      await sleep(40_000);
      assertLess(writes.slowestMs, 500);
      assertEquals(writes.failed, 0);
      assertEquals(await generations(cluster), settled);
      assertEquals(await replicaSets(cluster), sets);
      assert(!await leads(cluster, sick));
      assert((await findings(cluster)).includes(finding));
      writes.isOver = true;
      await heal();
      // Among more machines, none leads more than its share without the sick one.
      if (brokers > 3) return;
      await poll(() => leads(cluster, sick), { deadlineMs: 400_000, everyMs: 2000 });
    },
  };
}

function slowDisk(slowMs: number): (broker: SimulatedBroker) => () => void {
  return ({ volume }) => {
    volume.slowMs = slowMs;
    return () => volume.slowMs = 0;
  };
}

function allSlow(brokers: number): Scenario {
  return {
    profile: { brokers, replicas: brokers },
    pausesMs: 200_000,
    async run(cluster) {
      await using writes = await startWrites(cluster);
      const before = await generations(cluster);
      const heals = cluster.brokers.map(slowDisk(800));
      await sleep(BOUND_MS);
      assert((await findings(cluster)).includes("disk_slow"));
      for (const heal of heals) heal();
      await sleep(40_000);
      assertEquals(await generations(cluster), before);
      assertEquals(writes.failed, 0);
    },
  };
}

function hang({ volume }: SimulatedBroker): () => void {
  volume.isHung = true;
  return () => volume.isHung = false;
}

const flap = ({ process }: SimulatedBroker) => freezeRepeatedly(process, 6000, 12_000);

/** Makes fsyncs take 1.5 s, while reads stay fast. */
function slowFsyncs({ volume: { disk } }: SimulatedBroker): void {
  const { beforeSync } = disk;
  disk.beforeSync = async (...args) => {
    await sleep(1500);
    await beforeSync?.(...args);
  };
}

/** With periodic fsync, a stream that gets a record of `bytes` each second leaves a sick leader. */
function leavesSlowDisk(bytes: number, sicken: (leader: SimulatedBroker) => unknown): Scenario {
  return {
    profile: { fsync: "periodic", consistency: "Leader" },
    pausesMs: 200_000,
    async run(cluster) {
      const [leader] = await create(cluster, "stream", "clicks");
      const stream = (await cluster.connect()).stream("clicks");
      sicken(leader);
      await poll(async () => {
        await stream.publish(new Uint8Array(bytes)).catch(() => {});
        return await cluster.leaderOf("clicks") !== leader;
      }, { deadlineMs: 120_000, everyMs: 1000 });
    },
  };
}

export const SCENARIOS: Scenarios = {
  "one sick machine: fsyncs take a second": oneSick(3, "disk_slow", slowDisk(1000)),
  "one sick machine: fsyncs take three seconds": oneSick(3, "disk_slow", slowDisk(3000)),
  "one sick machine: a slow disk among five": oneSick(5, "disk_slow", slowDisk(1000)),
  "one sick machine: fsyncs hang": oneSick(3, "disk_slow", hang),
  "one sick machine: periodic fsyncs hang": {
    ...oneSick(3, "disk_slow", hang),
    profile: { fsync: "periodic", consistency: "Leader" },
  },
  "one sick machine: periodic fsyncs are slow, and Quorum shards leave": {
    ...oneSick(3, "disk_slow", slowDisk(1500)),
    profile: { fsync: "periodic" },
  },
  "one sick machine: periodic fsyncs are slow, and Leader shards stay": {
    profile: { fsync: "periodic", consistency: "Leader" },
    pausesMs: 200_000,
    async run(cluster) {
      await using writes = await startWrites(cluster);
      const before = await generations(cluster);
      slowFsyncs(await cluster.leaderOf("orders"));
      await sleep(BOUND_MS);
      assert((await findings(cluster)).includes("disk_slow"));
      assertEquals(await generations(cluster), before);
      assertEquals(writes.failed, 0);
      assertLess(writes.slowestMs, 500);
    },
  },
  "one sick machine: periodic fsyncs are slow, and a Leader shard that rolls leaves":
    leavesSlowDisk(20_000, slowFsyncs),
  "one sick machine: periodic fsyncs and reads are slow, and a Leader shard leaves": leavesSlowDisk(
    1,
    slowDisk(1500),
  ),
  "one sick machine: periodic fsyncs are slow, and a Leader queue leaves the streams behind": {
    profile: { fsync: "periodic", consistency: "Leader" },
    pausesMs: 200_000,
    async run(cluster) {
      await using writes = await startWrites(cluster);
      const [leader] = await create(cluster, "stream", "mail");
      const queue = (await cluster.connect()).queue("mail");
      await queue.add("x");
      slowFsyncs(leader);
      const staysPut = async () => await cluster.leaderOf("mail") === leader;
      for (let second = 0; second < 90 && await staysPut(); second++) {
        await queue.add("x", { id: `job-${second}` }).catch(() => {});
        await sleep(1000);
      }
      assert(!await staysPut());
      assert(await leads(cluster, leader));
      assertEquals(writes.failed, 0);
      assertLess(writes.slowestMs, 500);
    },
  },
  "one sick machine: it freezes again and again": oneSick(3, "broker_unsteady", flap),
  "one sick machine: a new machine still takes shards that have one replica": {
    profile: { replicas: 1 },
    pausesMs: 200_000,
    async run(cluster) {
      await using _writes = await startWrites(cluster);
      await create(cluster, "stream", "idle", { shards: SHARDS });
      slowDisk(1000)(await cluster.leaderOf("orders"));
      await sleep(BOUND_MS);
      const added = cluster.addMachine();
      await poll(() => leads(cluster, added), { deadlineMs: 120_000, everyMs: 2000 });
    },
  },
  "no sick machine: a busy shard slows whichever disk leads it": {
    pausesMs: 200_000,
    async run(cluster) {
      await using _writes = await startWrites(cluster);
      for (let second = 0; second < 120; second++) {
        const busy = await cluster.leaderOf("orders");
        for (const broker of cluster.brokers) broker.volume.slowMs = broker === busy ? 800 : 0;
        await sleep(1000);
      }
      assert((await findings(cluster)).includes("disk_overloaded"));
      for (const broker of cluster.brokers) assert(await leads(cluster, broker));
    },
  },
  "no sick machine: all disks are slow": allSlow(3),
  "no sick machine: the only disk is slow": allSlow(1),

  "no sick machine: graceful restarts and outages of the whole cluster": {
    pausesMs: 300_000,
    async run(cluster) {
      const [broker] = await create(cluster, "stream", "orders");
      for (const awayMs of [0, 1500, 5000]) {
        await broker.stop();
        await sleep(awayMs);
        broker.start();
        await sleep(15_000);
        for (const each of cluster.brokers) {
          cluster.cut(each, ...cluster.brokers.slice(each.machine));
        }
        await sleep(6000);
        cluster.heal();
        await sleep(15_000);
        assert(!(await findings(cluster)).includes("broker_unsteady"));
      }
    },
  },
};

Deno.test("one sick machine never stops the cluster", asSteps(import.meta.url, SCENARIOS));
