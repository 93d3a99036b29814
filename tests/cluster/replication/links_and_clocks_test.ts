// The faults of spec/cluster-tests.md §3 in which every process runs, and is misled: by links that
// lose datagrams or split the cluster, and by its clocks.

import { assertEquals } from "@std/assert";
import { poll, sleep } from "../../support/poll.ts";
import { PATIENT } from "./default_timing.ts";
import { connectNewest } from "./newest_client.ts";
import { isLedByAnother, isMissed, strikeAll } from "./strike.ts";
import type { Fault } from "./strike.ts";

/** In this the control plane looks for silent brokers and plans, several times. */
const PASSES_MS = 1500;

const LINKS: Readonly<Record<string, Fault>> = {
  // First: no other shard is led yet.
  "FE1 a leader whose lease never ends is cut off, and finds the others again": async (scene) => {
    const { cluster, stream } = scene;
    const leader = await cluster.leaderOf(stream);
    await leader.setClock("rate=0.01");
    leader.cutOffFromControlPlane();
    await leader.cutOffFrom(...(await cluster.followersOf(stream)).map(({ id }) => id));
    await isLedByAnother(scene, leader.id);
    await leader.cutOffFrom();
    const isDeposed = async () => await leader.metric("felix_broker_shard_phase", "active") === 0;
    await poll(isDeposed, { what: "followers that obey another leader" });
    await scene.load.flows();
    await leader.setClock("rate=1");
  },
  "F18 all links between brokers lose datagrams": async ({ cluster: { brokers }, load }) => {
    const lost = () => brokers.reduce((sum, broker) => sum + broker.disturbedDatagrams, 0);
    for (const share of [0.01, 0.1, 0.3]) {
      const before = lost();
      for (const broker of brokers) broker.lose(share);
      await poll(() => lost() > before + 300 * share, { deadlineMs: 60_000, what: "losses" });
      if (share < 0.3) await load.flows();
    }
    for (const broker of brokers) broker.lose(0);
  },
  "F12 the control plane is with one follower, and apart from the rest [FO15]": async (scene) => {
    const { cluster, stream } = scene;
    const leader = await cluster.leaderOf(stream);
    const [follower, alone] = await cluster.followersOf(stream);
    for (const broker of [leader, follower!]) broker.cutOffFromControlPlane();
    await alone!.cutOffFrom(leader.id, follower!.id);
    for (const { id } of [leader, follower!]) await isMissed(scene, id);
    await sleep(PASSES_MS);
    await scene.load.flows();
    await using client = await connectNewest(cluster, alone!, stream);
    assertEquals((await client.publish(["of the minority", ""])).ok, false);
  },
};

const CLOCKS: Readonly<Record<string, Fault>> = {
  "F29 the leader's clocks race, crawl and step": async ({ cluster, stream, load }) => {
    const leader = await cluster.leaderOf(stream);
    for (const clock of ["rate=20", "rate=0.5", "offset_ms=15000", "offset_ms=0"]) {
      await leader.setClock(clock);
      await load.flows(200);
    }
  },
  "F30 the control plane's clock steps forward, then back [CD1]": async (scene) => {
    const { cluster, stream } = scene;
    const lives = async () => {
      const { items } = await cluster.ask("GET", "/v1/nodes");
      const [{ generation } = {}] = await cluster.assignments(stream);
      return JSON.stringify([items, generation], ["node", "status", "lifecycle", "incarnation"]);
    };
    const before = await lives();
    await cluster.controlPlane.setClock("offset_ms=120000");
    await sleep(PASSES_MS);
    assertEquals(await lives(), before);
    await cluster.controlPlane.setClock("offset_ms=0");
    const leader = await cluster.leaderOf(stream);
    await leader.kill();
    await isMissed(scene, leader.id);
    await isLedByAnother(scene, leader.id);
  },
};

Deno.test("a replicated stream stands lossy links and a split cluster", async (context) => {
  await strikeAll(context, LINKS, { canBeSlow: true });
});

Deno.test("a replicated stream stands clocks that are wrong", async (context) => {
  await strikeAll(context, CLOCKS, { settings: PATIENT });
});
