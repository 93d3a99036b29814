// Moves that do not complete (spec/replication.md §12.3), and a replica that a spare broker has to
// replace: the shard is served again, with everything that was acknowledged.

import { assertEquals } from "@std/assert";
import { poll } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import { connectRaw, fill, isLedByAnother, type Scene, underLoad } from "./scene.ts";
import { asSteps } from "./steps.ts";

const assignmentOf = ({ cluster, stream }: Scene) => cluster.assignment(stream);

function hangDisk({ volume }: SimulatedBroker): void {
  volume.isHung = true;
}

function cancelMove({ cluster, stream }: Scene): Promise<{ step: string }> {
  return cluster.plane.ask("DELETE", `/v1/shard-moves/t1/ns/${stream}/0`);
}

/** Waits until the leader has reported a durable offset for `count` replicas. */
async function areReached(scene: Scene, count: number): Promise<void> {
  await scene.cluster.plane.ask("POST", "/v1/placement/pause");
  await poll(async () => {
    const { copies = [] } = await assignmentOf(scene);
    return copies.filter((copy) => "durable_offset" in copy).length === count;
  }, { what: `a report of ${count} replicas` });
}

/**
 * Starts a move to a follower, and stalls that follower after the control plane has marked the
 * shard as draining but before the leader learns of the move.
 */
async function fenceForStalledMove(scene: Scene, stall: (broker: SimulatedBroker) => unknown) {
  const { cluster, stream, leader, followers: [destination] } = scene;
  await areReached(scene, 3);
  const dropsAnswers = (from: string, to: string) => from === "controlplane" && to === leader.id;
  cluster.scheduler.partitions.add(dropsAnswers);
  await cluster.beginMove(stream, destination);
  await poll(async () => (await assignmentOf(scene)).state === "draining", { what: "the fence" });
  await stall(destination);
  cluster.scheduler.partitions.delete(dropsAnswers);
  const isStopped = async () => await leader.metric("felix_broker_shard_phase", "draining") > 0;
  await poll(isStopped, { everyMs: 5, what: "a leader that has stopped" });
}

/** Starts a move to the spare broker, whose hung disk stalls the move. */
async function beginStalledMove(scene: Scene): Promise<SimulatedBroker> {
  const { cluster, stream, leader, followers, load } = scene;
  const spare = cluster.brokers.find((broker) => broker !== leader && !followers.includes(broker))!;
  hangDisk(spare);
  await cluster.beginMove(stream, spare);
  await load.flows();
  assertEquals((await assignmentOf(scene)).successor, spare.id);
  return spare;
}

const TO_A_FOLLOWER = underLoad({
  "F42 cancelling a stalled move lets the old leader accept acks again [MO10]": async (scene) => {
    const { cluster, stream, leader, load } = scene;
    const ask = await connectRaw(cluster, leader);
    const ack = () => ask("group_ack", { stream, shard: 0, group: "load", offset: 0 });
    await poll(async () => await ack() === "cache_ok", { what: "a job that is done" });
    await fenceForStalledMove(scene, hangDisk);
    assertEquals(await ack(), "error shard_unavailable moving");
    assertEquals((await cancelMove(scene)).step, "retake");
    await load.flows();
    assertEquals(await ack(), "cache_ok");
  },
  "F41 a move's destination is killed after the old leader stops serving [MO8]": async (scene) => {
    await fenceForStalledMove(scene, hangDisk);
    scene.followers[0].kill();
    await scene.load.flows();
  },
  "F20 a move's destination has a full disk when the old leader stops serving": async (scene) => {
    await fenceForStalledMove(scene, fill);
    await scene.load.flows();
  },
  "MO11 a shard move that times out is abandoned, and the leader stays": async (scene) => {
    const { cluster, stream, followers: [destination], load } = scene;
    await areReached(scene, 3);
    hangDisk(destination);
    await areReached(scene, 2);
    const { leader, generation } = await assignmentOf(scene);
    await cluster.beginMove(stream, destination);
    await poll(async () => (await assignmentOf(scene)).successor === undefined);
    await load.flows();
    const after = await assignmentOf(scene);
    assertEquals([after.leader, after.generation], [leader, generation + 2]);
    assertEquals(load.failedSince(0), []);
  },
}, {
  settings: {
    controlPlane: {
      FELIX_SHARD_MOVE_TIMEOUT_MS: "3000",
      FELIX_NODE_EXPIRY_TIMEOUT_MS: "8000",
      FELIX_NODE_REGRANT_MARGIN_MS: "2000",
    },
    brokers: { FELIX_SHARD_MOVE_HOLD_MS: "500" },
  },
});

const WITH_A_SPARE = underLoad({
  "F42 a move whose destination is stalled is cancelled [MO7 MO10]": async (scene) => {
    await beginStalledMove(scene);
    await cancelMove(scene);
    assertEquals((await assignmentOf(scene)).successor, undefined);
  },
  "F41 the destination of a move is killed [MO8]": async (scene) => {
    const spare = await beginStalledMove(scene);
    spare.kill();
    const isOver = async () => (await assignmentOf(scene)).successor !== spare.id;
    await poll(isOver, { everyMs: 200, what: "the end of the move" });
    await scene.load.flows();
  },
  "F40 the source of a move is killed [MO9]": async (scene) => {
    await beginStalledMove(scene);
    scene.leader.kill();
    await isLedByAnother(scene);
  },
  "F47 a lost follower is replaced, and then the leader is killed": async (scene) => {
    const { cluster, stream, followers: [lost] } = scene;
    lost.kill();
    await poll(async () => {
      const { replicas, joining } = await assignmentOf(scene);
      return replicas.length === 2 && !replicas.includes(lost.id) && joining === undefined;
    }, { everyMs: 200, what: "a replica in its place" });
    const leader = await cluster.leaderOf(stream);
    leader.kill();
    await isLedByAnother(scene, leader);
  },
}, { profile: { brokers: 4 } });

export const SCENARIOS = { ...TO_A_FOLLOWER, ...WITH_A_SPARE };

Deno.test("a shard is served again after a failed move", asSteps(import.meta.url, SCENARIOS));
