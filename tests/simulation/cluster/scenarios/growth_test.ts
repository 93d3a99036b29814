// New machines relieve full ones, and a copy ends only if it stalls (spec/controlplane.md §9.12).

import { assert, assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { create } from "./scene.ts";
import { asSteps } from "./steps.ts";

const MIB = 2 ** 20;
const WAIT = { deadlineMs: 120_000, everyMs: 500 };

async function itemsOf<Item>({ plane }: SimulatedCluster, path: string): Promise<Item[]> {
  return (await plane.ask<{ items: Item[] }>("GET", path)).items;
}

async function countFindings(cluster: SimulatedCluster, wanted: string): Promise<number> {
  const findings = await itemsOf<{ code: string }>(cluster, "/v1/fleet/findings");
  return findings.filter(({ code }) => code === wanted).length;
}

async function relieveFullDisks(cluster: SimulatedCluster): Promise<void> {
  const client = await cluster.connect();
  const names = ["a", "b", "c", "d", "e"];
  for (const name of names) {
    await create(cluster, "stream", name);
    await client.stream(name).publish(new Uint8Array(0.9 * MIB));
  }
  for (const { volume } of cluster.brokers) volume.sizeBytes = 5 * MIB;
  await poll(async () => await countFindings(cluster, "disk_full") === 3, WAIT);
  for (const { volume } of [cluster.addMachine(), cluster.addMachine()]) volume.sizeBytes = 5 * MIB;
  await poll(async () => await countFindings(cluster, "disk_full") === 0, WAIT);
  await cluster.settled();
  for (const name of names) await client.stream(name).publish("there is room again");
}

/** Starts to copy a cache whose counters, which have a log of their own, are all of its data. */
async function beginSlowCopy(cluster: SimulatedCluster) {
  await cluster.plane.ask("POST", "/v1/placement/pause");
  await create(cluster, "cache", "large");
  const counters = (await cluster.connect()).counters("large");
  for (let round = 0; round < 20; round++) {
    const keys = Array.from({ length: 200 }, (_, at) => `${round} ${at}`.padEnd(1000, "."));
    await Promise.all(keys.map((key) => counters.add(key, 1)));
  }
  const added = cluster.addMachine();
  await cluster.beginMove("large", added);
  return added;
}

async function finishSlowCopy(cluster: SimulatedCluster): Promise<void> {
  const added = await beginSlowCopy(cluster);
  const startMs = performance.now();
  await poll(async () => await cluster.leaderOf("large") === added, WAIT);
  assert(performance.now() - startMs > 20_000, "the copy outlasts the timeout");
  assertEquals(await countFindings(cluster, "move_dropped"), 0);
}

async function dropStalledCopy(cluster: SimulatedCluster): Promise<void> {
  (await beginSlowCopy(cluster)).volume.isHung = true;
  await poll(async () => await countFindings(cluster, "move_dropped") === 1, WAIT);
}

async function loseLeaderOfCopy(cluster: SimulatedCluster): Promise<void> {
  await beginSlowCopy(cluster);
  (await cluster.leaderOf("large")).kill();
  await poll(async () => await countFindings(cluster, "move_dropped") === 1, WAIT);
}

async function replaceFollower(cluster: SimulatedCluster): Promise<void> {
  await create(cluster, "stream", "pinned");
  const { leader, replicas: [replacing, staying], ...key } = await cluster.assignment("pinned");
  const move = { ...key, replacing, destination: cluster.addMachine().id };
  await poll(() => cluster.plane.ask("POST", "/v1/follower-moves", move), WAIT);
  await cluster.settled();
  const after = await cluster.assignment("pinned");
  assertEquals([after.leader, ...after.replicas], [leader, staying, move.destination]);
}

async function measureSingleReplica(cluster: SimulatedCluster): Promise<void> {
  await create(cluster, "stream", "hot");
  const stream = (await cluster.connect()).stream("hot");
  for (let tick = 0; tick < 100; tick++) {
    await Promise.all([stream.publishBatch(Array(20).fill(new Uint8Array(700))), sleep(200)]);
  }
  type Usage = { bytes: number; records_per_second: number };
  const [usage] = await itemsOf<Usage>(cluster, "/v1/placement/replication");
  assertEquals(usage?.bytes, 2 * MIB);
  assert(Math.abs(usage!.records_per_second - 100) <= 10, JSON.stringify(usage));
}

const SLOW = {
  controlPlane: { FELIX_SHARD_MOVE_TIMEOUT_MS: "12000" },
  brokers: { FELIX_SHARD_MOVE_BYTES_PER_SEC: "150000" },
};

export const SCENARIOS: Scenarios = {
  "growth: three full machines take writes again once two are added": { run: relieveFullDisks },
  "growth: a copy that makes progress finishes": { settings: SLOW, run: finishSlowCopy },
  "growth: a copy that stalls is dropped and reported": { settings: SLOW, run: dropStalledCopy },
  "growth: a move that a failover ends is reported": { settings: SLOW, run: loseLeaderOfCopy },
  "growth: an operator replaces a named follower": { run: replaceFollower },
  "growth: a shard with one replica has a size and a write rate": {
    profile: { replicas: 1, consistency: "Leader" },
    run: measureSingleReplica,
  },
};

Deno.test("a cluster grows", asSteps(import.meta.url, SCENARIOS));
