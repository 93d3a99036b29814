// A client leaves a silent leader as soon as that is replaced, whatever its idle timeout, and never
// leaves one that is only slow.

import type { FelixClient } from "@felix/client";
import { assertEquals, assertLess } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { ignoreFailedCall } from "../workload/liveness.ts";
import { connectRaw, create, moveTo } from "./scene.ts";
import { asSteps } from "./steps.ts";

type Call = () => Promise<unknown>;

/** The brokers need up to 2.5 s to suspect the leader. */
const PAUSE_MS = 3300;

function follows(
  kind: "stream" | "cache",
  prepare: (client: FelixClient) => Call | Promise<Call>,
): Scenario {
  return {
    async run(cluster) {
      const [leader] = await create(cluster, kind, "name");
      await using client = await cluster.connect({ idleTimeoutMs: 30_000 });
      const call = await prepare(client);
      await call();
      await sleep(5000);
      await call();
      leader.process.pause();
      const startMs = performance.now();
      await poll(() => call().then(() => true));
      assertLess(performance.now() - startMs, PAUSE_MS);
    },
  };
}

function cutClientsFrom({ scheduler }: SimulatedCluster, { id }: SimulatedBroker): void {
  scheduler.partitions.add((...ends) => ends.includes("clients") && ends.includes(id));
}

export const SCENARIOS: Scenarios = {
  "silent leader: a publisher and its subscription follow": follows("stream", async (client) => {
    const stream = client.stream("name");
    const events = (await stream.subscribe())[Symbol.asyncIterator]();
    return async () => {
      await stream.publish("x");
      assertEquals((await events.next()).value?.text(), "x");
    };
  }),
  "silent leader: a producer follows": follows("stream", async (client) => {
    const producer = await client.stream("name").producer();
    return () => producer.publish("x");
  }),
  "silent leader: job adds follow": follows(
    "stream",
    (client) => () => client.queue("name").add(1),
  ),
  "silent leader: puts follow": follows(
    "cache",
    (client) => () => client.cache("name").put("k", "v"),
  ),

  "silent leader: a slow one that hands its shard over loses no call": {
    async run(cluster) {
      const [leader, follower] = await create(cluster, "stream", "name");
      let disconnects = 0;
      await using client = await cluster.connect({
        hooks: { onDisconnect: () => void disconnects++ },
      });
      await client.stream("name").publish("x");
      leader.volume.isHung = true;
      const published = client.stream("name").publish("x");
      const moved = moveTo(cluster, "name", follower);
      await sleep(3000);
      leader.volume.isHung = false;
      await Promise.all([published, moved]);
      assertEquals(disconnects, 0);
    },
  },

  "silent leader: a broker that suspects it refuses writes, so that they can be retried": {
    async run(cluster) {
      const [leader, ...followers] = await create(cluster, "cache", "name");
      const ask = await connectRaw(cluster, followers[0]);
      await sleep(3000);
      cluster.cut(cluster.plane, ...followers);
      leader.process.pause();
      await sleep(2700);
      const answer = ask("cache_put", { cache: "name", key: "k", value: btoa("v"), ttl_ms: null });
      assertEquals(await answer, "error shard_unavailable owner_unavailable");
    },
  },

  "silent leader: a path that is down for two seconds loses no call": {
    async run(cluster) {
      const [leader] = await create(cluster, "stream", "name");
      await using client = await cluster.connect();
      await client.stream("name").publish("x");
      cutClientsFrom(cluster, leader);
      setTimeout(() => cluster.heal(), 2000);
      await client.stream("name").publish("x");
    },
  },

  "silent leader: a client that alone has lost its path goes through another broker": {
    async run(cluster) {
      const [leader] = await create(cluster, "stream", "name");
      await using client = await cluster.connect();
      const publish = () => client.stream("name").publish("x", { timeoutMs: 3000 });
      await publish();
      cutClientsFrom(cluster, leader);
      for (const endMs = performance.now() + 10_000; performance.now() < endMs; await sleep(300)) {
        await publish().catch(ignoreFailedCall);
      }
      for (let count = 0; count < 50; count++) {
        await publish();
        await sleep(300);
      }
      cluster.heal();
      await poll(async () => !(await publish()).forwarded, { everyMs: 300 });
    },
  },
};

Deno.test("no client waits for a silent leader", asSteps(import.meta.url, SCENARIOS));
