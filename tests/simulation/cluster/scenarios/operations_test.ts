// Operator actions on a live cluster: moves, drains and restarts fail no call and lose or duplicate
// no record, and the last replica of a shard can continue alone.

import { StaleClaimError } from "@felix/client/errors";
import { SimulatedDisk } from "@felix/storage";
import { assert, assertEquals } from "@std/assert";
import { CacheLoad } from "../../../cluster/replication/cache_load.ts";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { create, isMissed, moveTo, startLoad } from "./scene.ts";
import { asSteps } from "./steps.ts";

const SINGLE = { replicas: 1, consistency: "Leader" } as const;

/** Moves a shard to each broker in turn. */
async function goRound(cluster: SimulatedCluster, name: string, calm: () => Promise<void>) {
  await cluster.plane.ask("POST", "/v1/placement/pause");
  const first = await cluster.leaderOf(name);
  for (const broker of [...cluster.brokers.filter((broker) => broker !== first), first]) {
    await moveTo(cluster, name, broker);
    await calm();
  }
}

async function moveStream(cluster: SimulatedCluster): Promise<void> {
  await create(cluster, "stream", "moved");
  const load = await startLoad(cluster, "moved");
  await goRound(cluster, "moved", () => load.flows());
  assertEquals(load.failedSince(0), []);
  assertEquals((await load.finish()).slice(0, 10), []);
}

/** One worker settles jobs while its shard moves; no settled job is redelivered. */
async function moveQueue(cluster: SimulatedCluster): Promise<void> {
  const name = "moved";
  await create(cluster, "stream", name);
  const stream = (await cluster.connect()).stream(name);
  const group = stream.group("workers");
  const [settled, dead]: [bigint[], bigint[]] = [[], []];
  let isOver = false;
  const work = async () => {
    while (!isOver) {
      const [claim] = await group.poll({ maxRecords: 1, visibilityMs: 60_000 });
      if (claim === undefined) await stream.publishBatch(Array.from({ length: 1000 }, () => "job"));
      else if (claim.offset % 50n === 0n) {
        await claim.deadLetter().then(() => dead.push(claim.offset), unlessStale);
      } else await claim.ack().then(() => settled.push(claim.offset), unlessStale);
    }
  };
  const calm = async () => {
    const wanted = settled.length + 50;
    await poll(() => settled.length > wanted, { deadlineMs: 60_000, what: "50 more jobs" });
  };
  await Promise.all([work(), goRound(cluster, name, calm).finally(() => isOver = true)]);
  assertEquals(settled.filter((offset, at) => offset <= (settled[at - 1] ?? -1n)), [], "again");
  assertEquals((await group.deadLetters()).map(({ offset }) => offset), dead);
}

/** Rethrows any error but `StaleClaimError`, which is expected for a previous leader's claim. */
function unlessStale(error: unknown): void {
  if (!(error instanceof StaleClaimError)) throw error;
}

async function moveCache(cluster: SimulatedCluster): Promise<void> {
  await create(cluster, "cache", "moved");
  const load = new CacheLoad(cluster, "moved");
  await load.flows();
  await goRound(cluster, "moved", () => load.flows());
  load.isOver = true;
  await load.done;
  assertEquals(load.failed, []);
}

async function createOnFullDisks(cluster: SimulatedCluster): Promise<void> {
  for (const broker of cluster.brokers) {
    broker.volume.disk.capacityBytes = 0;
    // Pause the broker, so that it learns of the resources and their assignments in one sync.
    broker.process.pause();
  }
  await cluster.createStream("late");
  await cluster.createCache("late");
  await sleep(1000);
  for (const broker of cluster.brokers) broker.process.resume();
  await sleep(5000);
  for (const { volume } of cluster.brokers) volume.disk.capacityBytes = Infinity;
  const client = await cluster.connect();
  await poll(() => client.stream("late").publish("x"), { what: "the stream" });
  await poll(() => client.cache("late").put("k", "v").then(() => true), { what: "the cache" });
}

async function drain(cluster: SimulatedCluster): Promise<void> {
  const names = ["one", "two", "three"];
  for (const name of names) await create(cluster, "stream", name);
  await create(cluster, "cache", "cache");
  const leader = await cluster.leaderOf("one");
  const load = await startLoad(cluster, "one");
  await cluster.plane.ask("POST", `/v1/nodes/${leader.id}/drain`);
  const isEmpty = async () =>
    (await cluster.assignments()).every((each) => each.leader !== leader.id);
  await poll(isEmpty, { deadlineMs: 60_000, what: `${leader.id} leads nothing` });
  await load.flows();
  assertEquals(await leader.stop(), 0);
  await load.flows();
  assertEquals(load.failedSince(0), []);
  assertEquals((await load.finish()).slice(0, 10), []);
}

async function restartCacheLeader(cluster: SimulatedCluster): Promise<void> {
  await create(cluster, "cache", "cache");
  const client = await cluster.connect();
  const [cache, sums] = [client.cache("cache"), client.counters("cache")];
  let isOver = false;
  const writing = (async () => {
    let count = 0;
    for (; !isOver; count++) {
      await cache.put("key", `${count}`);
      await sums.add("sum", 1);
    }
    return count;
  })();
  for (let time = 0; time < 2; time++) {
    const leader = await cluster.leaderOf("cache");
    assertEquals(await leader.stop(), 0);
    assert(await cluster.leaderOf("cache") !== leader);
    leader.start();
    await cluster.settled();
  }
  isOver = true;
  const count = await writing;
  assertEquals(await cache.getText("key"), `${count - 1}`);
  assertEquals(await sums.add("sum", 0), BigInt(count));
}

async function stopAheadOfFollowers(cluster: SimulatedCluster): Promise<void> {
  const [leader, ...followers] = await create(cluster, "stream", "stream");
  const load = await startLoad(cluster, "stream");
  for (const { id } of followers) leader.process.delaysMs.set(id, 150);
  await load.flows(200);
  assertEquals(await leader.stop(), 0);
  await load.flows();
  assertEquals(load.failedSince(0), []);
  assertEquals((await load.finish()).slice(0, 10), []);
}

async function keepLastReplica(cluster: SimulatedCluster): Promise<void> {
  const [leader, last, follower] = await create(cluster, "stream", "ledger");
  const before = await cluster.connect();
  for (let count = 0; count < 20; count++) await before.stream("ledger").publish(`${count}`);
  await poll(async () => {
    const { copies = [] } = await cluster.assignment("ledger");
    return copies.length === 3 && copies.every(({ durable_offset }) => durable_offset >= 20);
  }, { everyMs: 200, what: "a report of three complete replicas" });
  for (const broker of [leader, follower]) {
    broker.kill();
    broker.volume.disk = new SimulatedDisk();
  }
  for (const broker of [leader, follower]) await isMissed(cluster, broker);
  const path = `/v1/placement/abandon/t1/ns/ledger/0?keep=${last.id}`;
  const answer = await cluster.plane.ask<{ step: string; kept_below: number }>("POST", path);
  assertEquals(answer.step, "keep");
  assert(answer.kept_below >= 20, `${answer.kept_below} records are known to be there`);
  const ledger = (await cluster.connect()).stream("ledger");
  await ledger.publish("20", { timeoutMs: 20_000 });
  const texts: string[] = [];
  const subscription = await ledger.subscribe({ start: "earliest" });
  for await (const event of subscription) if (texts.push(event.text()) === 21) break;
  assertEquals(texts, Array.from({ length: 21 }, (_, count) => `${count}`));
  cluster.heal();
  await cluster.settled();
  assertEquals((await cluster.assignment("ledger")).replicas.length, 2, "followers");
}

/** Checks that a restarted follower is not ready until its replica has caught up. */
async function restartBehind(cluster: SimulatedCluster): Promise<void> {
  const [leader, follower] = await create(cluster, "stream", "ledger");
  await follower.stop();
  const ledger = (await cluster.connect()).stream("ledger");
  await ledger.publishBatch(Array.from({ length: 3000 }, () => "entry"));
  const reconnect = cluster.cut(follower, leader);
  follower.start();
  await poll(async () => (await cluster.members()).includes(follower.id));
  await sleep(10_000);
  assert(!follower.isReady, "ready although its replica is behind");
  reconnect();
  await poll(() => follower.isReady, { what: "readiness" });
}

export const SCENARIOS: Scenarios = {
  "a restarted broker is ready only when its replicas have caught up": {
    settings: { brokers: { FELIX_READINESS_CATCH_UP_MS: "600000" } },
    run: restartBehind,
  },
  "a stream with one replica moves [MO1-MO6]": { profile: SINGLE, run: moveStream },
  "a queue with one replica moves": { profile: SINGLE, run: moveQueue },
  "a cache with one replica moves": { profile: SINGLE, run: moveCache },
  "a stream with three replicas moves [MO1-MO6]": { run: moveStream },
  "a queue with three replicas moves": { run: moveQueue },
  "a cache with three replicas moves": { run: moveCache },
  "a drained broker leads nothing, and stops without affecting clients": {
    profile: SINGLE,
    run: drain,
  },
  "the leader of a cache shuts down, and no call fails": { run: restartCacheLeader },
  "a Leader stream with lagging followers loses nothing at a shutdown": {
    profile: { consistency: "Leader" },
    run: stopAheadOfFollowers,
  },
  "a stream and a cache created on a full disk are served once it has space": {
    profile: SINGLE,
    run: createOnFullDisks,
  },
  "two of three brokers are lost permanently, and the last continues": { run: keepLastReplica },
};

Deno.test("operator actions do not disturb clients", asSteps(import.meta.url, SCENARIOS));
