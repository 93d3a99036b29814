// The faults of spec/cluster-tests.md §3 around the brokers: full disks, a control plane that is
// away, moves that do not come to their end, and a copy that a spare broker has to replace.

import { assertEquals } from "@std/assert";
import { done, felixIn } from "../../support/felix_command.ts";
import { poll, sleep } from "../../support/poll.ts";
import type { ClusterBroker } from "./cluster_broker.ts";
import { fill, isLedByAnother, isWithoutMajority, strikeAll } from "./strike.ts";
import type { Fault, Scene } from "./strike.ts";

/** Three times as long as the control plane waits for a heartbeat. */
const AWAY_MS = 6000;

/** Begins a move to the broker without a copy, which cannot be sent one. */
async function beginStalledMove({ cluster, stream, load }: Scene): Promise<ClusterBroker> {
  const { leader, replicas } = (await cluster.assignments(stream))[0]!;
  const spare = cluster.brokers.find(({ id }) => id !== leader && !replicas.includes(id))!;
  await spare.failOnDisk("write=enospc");
  await cluster.move(stream, spare.id);
  await load.flows();
  assertEquals((await cluster.assignments(stream))[0]!.successor, spare.id);
  return spare;
}

const FAULTS: Readonly<Record<string, Fault>> = {
  "F19 the leader's disk is full": async ({ cluster, stream }) => {
    await fill(await cluster.leaderOf(stream));
  },
  "F21 the disk of one follower is full, then that of the other": async (scene) => {
    const [one, other] = await scene.cluster.followersOf(scene.stream);
    await fill(one!);
    await scene.load.flows();
    await fill(other!);
    await isWithoutMajority(scene, performance.now());
  },
  "F34 the control plane is away, and then the leader is killed [CP1]": async (scene) => {
    const { cluster, stream, load } = scene;
    await cluster.ask("POST", "/v1/placement/pause");
    await cluster.createCache("kept");
    await cluster.createStream("other", 3);
    const leader = await cluster.leaderOf(stream);
    const other = (await cluster.assignments("other")).find((each) => each.leader !== leader.id)!;
    // Every broker has heard of both, and that leader has seen a token.
    await using early = await cluster.connect();
    await poll(async () => {
      await early.stream("other").publish("first", { shard: other.shard });
      const { copies } = (await cluster.assignments("other"))[other.shard]!;
      return copies?.every(({ durable_offset }) => durable_offset > 0);
    }, { everyMs: 200, what: "three copies" });
    await early.cache("kept").put("key", "first");
    await cluster.controlPlane.suspend();
    await sleep(AWAY_MS);
    await load.flows();
    await using client = await cluster.connect({ addresses: [leader.address] });
    await client.cache("kept").put("key", "value");
    assertEquals(await client.cache("kept").getText("key"), "value");
    const [claim] = await client.stream(stream).group("late").poll({ maxRecords: 1 });
    await claim!.ack();
    await leader.kill();
    const { address } = cluster.brokers.find(({ id }) => id === other.leader)!;
    await using unharmed = await cluster.connect({ addresses: [address] });
    await poll(() => unharmed.stream("other").publish("goes on", { shard: other.shard }));
    cluster.controlPlane.resume();
    await isLedByAnother(scene, leader.id);
    assertEquals((await cluster.leaderOf("other", other.shard)).id, other.leader);
  },
};

const WITH_A_SPARE: Readonly<Record<string, Fault>> = {
  "F42 a move whose destination is stalled is cancelled [MO7 MO10]": async (scene) => {
    const { cluster, stream } = scene;
    await beginStalledMove(scene);
    await done(felixIn(cluster.directory), `shard cancel ${stream}/0 -n ns`);
    assertEquals((await cluster.assignments(stream))[0]!.successor, undefined);
  },
  "F41 the destination of a move is killed [MO8]": async (scene) => {
    const spare = await beginStalledMove(scene);
    await spare.kill();
    const isOver = async () =>
      (await scene.cluster.assignments(scene.stream))[0]!.successor !== spare.id;
    await poll(isOver, { deadlineMs: 60_000, what: "the end of the move" });
    await scene.load.flows();
  },
  "F40 the source of a move is killed [MO9]": async (scene) => {
    await beginStalledMove(scene);
    const leader = await scene.cluster.leaderOf(scene.stream);
    await leader.kill();
    await isLedByAnother(scene, leader.id);
  },
  "F47 a lost follower is replaced, and then the leader is killed": async (scene) => {
    const { cluster, stream } = scene;
    const [lost] = (await cluster.assignments(stream))[0]!.replicas;
    await cluster.brokers.find(({ id }) => id === lost)!.kill();
    await poll(async () => {
      const { replicas, joining } = (await cluster.assignments(stream))[0]!;
      return replicas.length === 2 && !replicas.includes(lost!) && joining === undefined;
    }, { deadlineMs: 120_000, everyMs: 200, what: "a copy in its place" });
    const leader = await cluster.leaderOf(stream);
    await leader.kill();
    await isLedByAnother(scene, leader.id);
  },
};

Deno.test("a replicated stream stands full disks and a silent control plane", async (context) => {
  await strikeAll(context, FAULTS);
});

Deno.test("a replicated stream stands moves that fail and lost copies", async (context) => {
  await strikeAll(context, WITH_A_SPARE, { ids: ["b0", "b1", "b2", "b3"] });
});
