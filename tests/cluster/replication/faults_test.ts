// Smoke tests of replication on real processes, sockets and files; the rest of
// spec/cluster-tests.md §3 runs in tests/simulation/cluster/scenarios. `kills.ts` kills at random.

import { assert, assertEquals } from "@std/assert";
import { done, felixIn } from "../../support/felix_command.ts";
import { poll } from "../../support/poll.ts";
import { isLedByAnother, strikeAll } from "./strike.ts";
import type { Fault } from "./strike.ts";

const killLeader: Fault = async (scene) => {
  const leader = await scene.cluster.leaderOf(scene.stream);
  await leader.kill();
  await isLedByAnother(scene, leader.id);
};

const FAULTS: Readonly<Record<string, Fault>> = {
  "F1 the leader is killed [FO1]": killLeader,
  "F18 all connections between brokers are reset, then left half-open": async (scene) => {
    const links = scene.cluster.brokers.map(({ inboundLink }) => inboundLink);
    for (const link of links) link.reset();
    await scene.load.flows();
    for (const closed of ["caller", "target"] as const) {
      for (const link of links) link.halfOpen(closed);
      await scene.load.flows();
    }
    assert(links.some(({ disturbed }) => disturbed > 0), "no broker connects over TCP");
  },
};

const OVER_QUIC: Readonly<Record<string, Fault>> = {
  "F1 the leader is killed [FO1]": killLeader,
  "F18 all links between brokers lose datagrams": async ({ cluster: { brokers }, load }) => {
    const lost = () => brokers.reduce((sum, broker) => sum + broker.disturbances, 0);
    for (const share of [0.01, 0.1, 0.3]) {
      const before = lost();
      for (const broker of brokers) broker.lose(share);
      await poll(() => lost() > before + 300 * share, { deadlineMs: 60_000, what: "losses" });
      if (share < 0.3) await load.flows();
    }
    for (const broker of brokers) broker.lose(0);
  },
};

const UNNOTICED: Readonly<Record<string, Fault>> = {
  "F31 all brokers are restarted in order [SD1]": async ({ cluster, load }) => {
    const sinceMs = performance.now();
    for (const broker of cluster.brokers) {
      assertEquals(await broker.terminate(), 0);
      broker.start();
      await cluster.settled();
    }
    assertEquals(load.failedSince(sinceMs), []);
  },
  "MO1 a shard moves": async (scene) => {
    const { cluster, stream, load } = scene;
    await cluster.ask("POST", "/v1/placement/pause");
    await cluster.settled();
    const leader = await cluster.leaderOf(stream);
    const [destination] = await cluster.followersOf(stream);
    const sinceMs = performance.now();
    await cluster.move(stream, destination!.id);
    await isLedByAnother(scene, leader.id);
    assertEquals((await cluster.leaderOf(stream)).id, destination!.id);
    assertEquals(load.failedSince(sinceMs), []);
  },
  "F42 `felix shard cancel` cancels a stalled shard move [MO10]": async ({ cluster }) => {
    await cluster.createStream("single", 1, 1);
    await using client = await cluster.connect();
    await client.stream("single").publish("record");
    const [destination] = await cluster.followersOf("single");
    await (await cluster.leaderOf("single")).cutOffFrom(destination!.id);
    const move = { tenant_id: "t1", namespace: "ns", stream: "single", shard: 0 };
    await poll(() =>
      cluster.ask("POST", "/v1/shard-moves", { ...move, destination: destination!.id })
    );
    assertEquals((await cluster.assignments("single"))[0]!.successor, destination!.id);
    await done(felixIn(cluster.directory), "shard cancel single/0 -n ns");
    assertEquals((await cluster.assignments("single"))[0]!.successor, undefined);
  },
};

Deno.test("a replicated stream survives a lost leader and broken links", async (context) => {
  await strikeAll(context, FAULTS, { canBeSlow: true, hasShortTimeouts: true });
});

Deno.test("over QUIC, a stream survives a lost leader and lossy links", async (context) => {
  const settings = { brokers: { FELIX_INTERNAL_TRANSPORT: "quic" } };
  await strikeAll(context, OVER_QUIC, { canBeSlow: true, hasShortTimeouts: true, settings });
});

Deno.test("a replicated stream stays available through restarts and moves", async (context) => {
  await strikeAll(context, UNNOTICED);
});
