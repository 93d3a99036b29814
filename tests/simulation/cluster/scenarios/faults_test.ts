// The faults of spec/cluster-tests.md §3 that hit brokers, their disks, links and clocks.

import { SimulatedDisk, StorageError } from "@felix/storage";
import { assert, assertEquals, assertMatch } from "@std/assert";
import type { Load } from "../../../cluster/replication/load.ts";
import { poll, sleep } from "../../../support/poll.ts";
import {
  connectRaw,
  create,
  fill,
  isLedByAnother,
  isMissed,
  isWithoutMajority,
  nextLeader,
  underLoad,
} from "./scene.ts";
import { asSteps } from "./steps.ts";

/** Extra latency of a slow link. */
const SLOW_MS = 250;
/** Long enough for several failure detection and placement passes of the control plane. */
const PASSES_MS = 1500;
/** Length of an outage: three times as long as the control plane waits for a heartbeat. */
const AWAY_MS = 6000;

/** The median latency of the records that are published from now on. */
async function medianAckMs(load: Load): Promise<number> {
  const sinceMs = performance.now();
  await load.flows(100);
  const acks = load.acks.filter(({ invokedMs }) => invokedMs >= sinceMs);
  const took = acks.map(({ invokedMs, atMs }) => atMs - invokedMs).sort((a, b) => a - b);
  return took[took.length >> 1]!;
}

export const SCENARIOS = underLoad({
  "F1 the leader is killed [FO1]": async (scene) => {
    scene.leader.kill();
    await isLedByAnother(scene);
  },
  "F2 a follower is killed": async ({ followers, load }) => {
    followers[0].kill();
    await load.flows(200);
    assertEquals(load.failedSince(0), []);
  },
  "F3 both followers are killed": async (scene) => {
    for (const follower of scene.followers) follower.kill();
    await isWithoutMajority(scene);
  },
  "F4 all brokers are killed": ({ cluster }) => {
    for (const broker of cluster.brokers) broker.kill();
  },
  "F5 the leader pauses for a moment": async ({ cluster, stream, leader, load }) => {
    const { generation } = await cluster.assignment(stream);
    leader.process.pause();
    await sleep(500);
    leader.process.resume();
    await load.flows();
    assertEquals((await cluster.assignment(stream)).generation, generation);
  },
  "F6 the leader pauses for longer than its lease [FO9]": async (scene) => {
    scene.leader.process.pause();
    await isMissed(scene.cluster, scene.leader);
    await isLedByAnother(scene);
  },
  "F7 a follower pauses [FO2]": async ({ followers, load }) => {
    followers[0].process.pause();
    await load.flows(200);
    assertEquals(load.failedSince(0), []);
  },
  "F8 both followers pause [FO3]": async (scene) => {
    for (const { process } of scene.followers) process.pause();
    await isWithoutMajority(scene);
  },
  "F9 the leader is cut off from both followers": async (scene) => {
    scene.cluster.cut(scene.leader, ...scene.followers);
    await isLedByAnother(scene);
  },
  "F10 the leader is cut off from the control plane": async (scene) => {
    const { cluster, leader, load } = scene;
    cluster.cut(leader, cluster.plane);
    await load.flows();
    await isMissed(cluster, leader);
    await isLedByAnother(scene);
  },
  "F12 a partition leaves the control plane with only one follower [FO15]": async (scene) => {
    const { cluster, stream, leader, followers: [follower, alone] } = scene;
    for (const broker of [leader, follower]) cluster.cut(broker, cluster.plane, alone);
    for (const broker of [leader, follower]) await isMissed(cluster, broker);
    await sleep(PASSES_MS);
    await scene.load.flows();
    const ask = await connectRaw(cluster, alone);
    const answer = await ask("publish", { stream, payload: btoa("minority"), ack: "per_message" });
    assertMatch(answer, /error (shard_unavailable|not_leader)/);
  },
  "F16 the link to one follower is slow, then to both": async ({ leader, followers, load }) => {
    const usualMs = await medianAckMs(load);
    leader.process.delaysMs.set(followers[0].id, SLOW_MS);
    const oneMs = await medianAckMs(load);
    assert(oneMs < 1.5 * usualMs, `${oneMs} ms with one slow link, ${usualMs} ms without`);
    leader.process.delaysMs.set(followers[1].id, SLOW_MS);
    const bothMs = await medianAckMs(load);
    assert(bothMs >= SLOW_MS, `${bothMs} ms, and no follower can have answered`);
    // Allow two slow round trips: a record may have to wait for the batch already in flight.
    assert(bothMs < 2 * (SLOW_MS + usualMs), `${bothMs} ms with two slow links`);
    assertEquals(load.failedSince(0), []);
  },
  "F19 the leader's disk is full": async (scene) => {
    await fill(scene.leader);
    await isLedByAnother(scene);
  },
  "F21 the disk of one follower is full, then that of the other": async (scene) => {
    await fill(scene.followers[0]);
    await scene.load.flows();
    await fill(scene.followers[1]);
    await isWithoutMajority(scene);
  },
  "F22 the leader's disk fails to sync once": async ({ cluster, stream, leader, load }) => {
    const { disk } = leader.volume;
    const { beforeSync } = disk;
    const hasEffect = async () => {
      // A leader change also shows that the fault hit, since the producer then resends to the new
      // leader and reports no failure.
      if (load.failedSince(0).length > 0 || await cluster.leaderOf(stream) !== leader) return true;
      disk.beforeSync = () => {
        disk.beforeSync = beforeSync;
        return Promise.reject(new StorageError("io", "simulated EIO"));
      };
      return false;
    };
    await poll(hasEffect, { everyMs: 1000, what: "a write that fails" });
    await load.flows();
  },
  "F26 a follower loses its volume": async ({ followers: [follower], load }) => {
    follower.kill();
    follower.volume.disk = new SimulatedDisk();
    follower.start();
    await load.flows();
  },
  "F27 the leader loses its volume": async (scene) => {
    scene.leader.kill();
    scene.leader.volume.disk = new SimulatedDisk();
    scene.leader.start();
    await isLedByAnother(scene);
  },
  "F28 a follower loses its volume, and the leader dies before it is rebuilt": async (scene) => {
    const { cluster, leader, followers: [follower, other] } = scene;
    follower.kill();
    follower.volume.disk = new SimulatedDisk();
    const reconnect = cluster.cut(follower, leader, other);
    follower.start();
    await sleep(500);
    leader.kill();
    reconnect();
    await isWithoutMajority(scene);
  },
  "F29 the leader's clocks run fast, run slow and jump": async ({ leader: { process }, load }) => {
    for (const [rate, offsetMs] of [[20, 0], [0.5, 0], [1, 15_000], [1, 0]] as const) {
      process.setClockRate(rate);
      process.wallOffsetMs = offsetMs;
      await load.flows(200);
    }
  },
  "F30 the control plane's clock steps forward, then back [CD1]": async (scene) => {
    const { cluster, cluster: { plane }, stream, leader } = scene;
    const lives = async () => {
      const { items } = await plane.ask<{ items: unknown }>("GET", "/v1/nodes");
      const { generation } = await cluster.assignment(stream);
      return JSON.stringify([items, generation], ["node", "status", "lifecycle", "incarnation"]);
    };
    const before = await lives();
    plane.process.wallOffsetMs = 120_000;
    await sleep(PASSES_MS);
    assertEquals(await lives(), before);
    plane.process.wallOffsetMs = 0;
    leader.kill();
    await isMissed(cluster, leader);
    await isLedByAnother(scene);
  },
  "F31 all brokers are restarted in order [SD1]": async ({ cluster, load }) => {
    for (const broker of cluster.brokers) {
      assertEquals(await broker.stop(), 0);
      broker.start();
      await cluster.settled();
    }
    assertEquals(load.failedSince(0), []);
  },
  "F34 the control plane is down, and then the leader is killed [CP1]": async (scene) => {
    const { cluster, stream, leader, load } = scene;
    await cluster.plane.ask("POST", "/v1/placement/pause");
    await create(cluster, "cache", "cache");
    await create(cluster, "stream", "other", { shards: 3 });
    const { shard, leader: otherLeader } = (await cluster.assignments())
      .find((each) => each.stream === "other" && each.leader !== leader.id)!;
    // Use the stream and the cache before the control plane pauses, so that every broker knows both
    // and the other leader has seen a token.
    const early = await cluster.connect();
    await poll(async () => {
      await early.stream("other").publish("first", { shard });
      const { copies } = await cluster.assignment("other", shard);
      return copies?.every(({ durable_offset }) => durable_offset > 0);
    }, { everyMs: 200, what: "three replicas" });
    await early.cache("cache").put("key", "first");
    cluster.plane.process.pause();
    await sleep(AWAY_MS);
    await load.flows();
    const token = cluster.plane.clientToken;
    const client = await cluster.connect({ token, addresses: [leader.address] });
    await client.cache("cache").put("key", "value");
    assertEquals(await client.cache("cache").getText("key"), "value");
    const [claim] = await client.stream(stream).group("late").poll({ maxRecords: 1 });
    await claim!.ack();
    leader.kill();
    const unharmed = await cluster.connect({
      token,
      addresses: [cluster.broker(otherLeader).address],
    });
    await poll(() => unharmed.stream("other").publish("continues", { shard }));
    cluster.plane.process.resume();
    await isLedByAnother(scene);
    assertEquals((await cluster.assignment("other", shard)).leader, otherLeader);
  },
  "F39 the next leader is killed as soon as it is assigned [FO4]": async (scene) => {
    scene.leader.kill();
    (await nextLeader(scene.cluster, scene.stream, scene.leader)).kill();
  },
  "FE1 a partitioned leader whose slow clock keeps its lease is still deposed": async (scene) => {
    const { cluster, leader, followers, load } = scene;
    leader.process.setClockRate(0.01);
    cluster.cut(leader, cluster.plane);
    const reconnect = cluster.cut(leader, ...followers);
    await isLedByAnother(scene);
    reconnect();
    const isDeposed = async () => await leader.metric("felix_broker_shard_phase", "active") === 0;
    await poll(isDeposed, { everyMs: 200, what: "followers of another leader" });
    await load.flows();
    leader.process.setClockRate(1);
  },
});

Deno.test("a replicated stream tolerates faults", asSteps(import.meta.url, SCENARIOS));
