// Moves that do not come to their end (spec/replication.md §12.3), most of them once the shard has
// been stopped: it is served again, with all that was acknowledged.

import { assertEquals } from "@std/assert";
import { poll } from "../../support/poll.ts";
import type { ClusterBroker } from "./cluster_broker.ts";
import { PATIENT } from "./default_timing.ts";
import { connectNewest } from "./newest_client.ts";
import { fill, strikeAll } from "./strike.ts";
import type { Fault, Scene } from "./strike.ts";

const assignmentOf = async ({ cluster, stream }: Scene) => (await cluster.assignments(stream))[0]!;

/** Waits until the leader has reported that `count` copies store what it sends. */
async function areReached(scene: Scene, count: number): Promise<void> {
  // No move but the test's own.
  await scene.cluster.ask("POST", "/v1/placement/pause");
  await poll(async () => {
    const { copies = [] } = await assignmentOf(scene);
    return copies.filter((copy) => "durable_offset" in copy).length === count;
  }, { what: `a report of ${count} copies` });
}

/** Stops the shard for a follower whose disk fills before the leader hears of the move. */
async function stopInVain(scene: Scene): Promise<ClusterBroker> {
  const { cluster, stream } = scene;
  const leader = await cluster.leaderOf(stream);
  const [destination] = await cluster.followersOf(stream);
  await areReached(scene, 3);
  leader.cutOffFromControlPlane("answers");
  await cluster.move(stream, destination!.id);
  await poll(async () => (await assignmentOf(scene)).state === "draining", { what: "the fence" });
  await fill(destination!);
  leader.reachControlPlane();
  const isStopped = async () => await leader.metric("felix_broker_shard_phase", "draining") > 0;
  await poll(isStopped, { what: "a leader that has stopped" });
  return destination!;
}

const FAULTS: Readonly<Record<string, Fault>> = {
  "F42 a stopped shard answers no worker, until its move is cancelled [MO10]": async (scene) => {
    const { cluster, stream, load } = scene;
    await using worker = await connectNewest(cluster, await cluster.leaderOf(stream), stream);
    const ack = () => worker.refusal("group_ack", { group: "load", offset: 0 });
    await poll(async () => await ack() === "cache_ok", { what: "a job that is done" });
    await stopInVain(scene);
    assertEquals(await ack(), "error shard_unavailable moving");
    assertEquals((await cluster.ask("DELETE", `/v1/shard-moves/t1/ns/${stream}/0`)).step, "retake");
    await load.flows();
    assertEquals(await ack(), "cache_ok");
  },
  "F41 the destination of a stopped shard is killed [MO8]": async (scene) => {
    await (await stopInVain(scene)).kill();
    await scene.load.flows();
  },
  "F20 the destination of a stopped shard stores nothing": async (scene) => {
    await stopInVain(scene);
    await scene.load.flows();
  },
  "MO11 a move takes too long": async (scene) => {
    const { cluster, stream, load } = scene;
    const [destination] = await cluster.followersOf(stream);
    await fill(destination!);
    await areReached(scene, 2);
    const { tenant_id, namespace, leader, generation } = await assignmentOf(scene);
    const sinceMs = performance.now();
    const move = { tenant_id, namespace, stream, shard: 0, destination: destination!.id };
    await cluster.ask("POST", "/v1/shard-moves", move);
    await poll(async () => (await assignmentOf(scene)).successor === undefined);
    await load.flows();
    const after = await assignmentOf(scene);
    assertEquals([after.leader, after.generation], [leader, generation + 2]);
    assertEquals(load.failedSince(sinceMs), []);
  },
};

Deno.test("a shard is served again after a move that cannot end", async (context) => {
  const settings = {
    controlPlane: { ...PATIENT.controlPlane, FELIX_SHARD_MOVE_TIMEOUT_MS: "3000" },
    brokers: { ...PATIENT.brokers, FELIX_SHARD_MOVE_HOLD_MS: "500" },
  };
  await strikeAll(context, FAULTS, { settings });
});
