// Plain publishes keep their call order while a shard changes its leader (spec/wire.md §4.4).

import type { FelixClient } from "@felix/client";
import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { currentProcess } from "../scheduler.ts";
import { create, moveTo, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const STREAM = "orders";
/** A port on the clients' own machine. */
const NOWHERE = "192.0.2.200:1";

/** A client that reaches the cluster only at `door`, which forwards its publishes. */
function behind(cluster: SimulatedCluster, door: SimulatedBroker): Promise<FelixClient> {
  return cluster.connect({
    addresses: [door.address],
    mapAddress: ({ host, port }) => `${host}:${port}` === door.address ? door.address : NOWHERE,
  });
}

/** Publishes every `everyMs` while `change` runs, and checks the order of what was stored. */
async function assertOrdered(client: FelixClient, everyMs: number, change: () => Promise<unknown>) {
  const stream = client.stream(STREAM);
  await stream.publish("first");
  const calls: Promise<bigint | null>[] = [];
  const timer = setInterval(() => {
    calls.push(
      stream.publish("x").then(({ offset }) => offset, (error) => {
        if (!error.outcomeUnknown) throw error;
        return null;
      }),
    );
  }, everyMs);
  await sleep(100);
  await change();
  await sleep(2000);
  clearInterval(timer);
  const offsets = (await Promise.all(calls)).filter((offset) => offset !== null);
  assertEquals(offsets.filter((offset, at) => offset < (offsets[at - 1] ?? 0n)), []);
  return calls.length - offsets.length;
}

async function outOfReach(cluster: SimulatedCluster): Promise<void> {
  const [, door] = await create(cluster, "stream", STREAM);
  const stream = (await behind(cluster, door)).stream(STREAM);
  await stream.publish("first");
  const once = stream.publish("once", { id: 1, dedupeMs: 600_000 });
  const failed = assertRejects(() => once, Error, "mapAddress");
  const startMs = performance.now();
  for (let count = 0; count < 10; count++) await stream.publish("plain");
  assertLess(performance.now() - startMs, 3000);
  await failed;
}

export const SCENARIOS: Scenarios = {
  "publishes keep their order through moves, and none fails": {
    async run(cluster) {
      const [leader, ...followers] = await create(cluster, "stream", STREAM);
      const unknown = await assertOrdered(await cluster.connect(), 2, async () => {
        for (const next of [...followers, leader]) await moveTo(cluster, STREAM, next);
      });
      assertEquals(unknown, 0);
    },
  },

  "forwarded publishes keep their order through a failover": {
    async run(cluster) {
      const [leader, door] = await create(cluster, "stream", STREAM);
      await assertOrdered(await behind(cluster, door), 10, async () => {
        leader.kill();
        await nextLeader(cluster, STREAM, leader);
        await sleep(5000);
      });
    },
  },

  "forwarded publishes keep their order while their leader is cut off": {
    profile: { brokers: 4 },
    async run(cluster) {
      const [leader, ...followers] = await create(cluster, "stream", STREAM);
      const door = cluster.brokers.find((each) => each !== leader && !followers.includes(each))!;
      await assertOrdered(await behind(cluster, door), 10, async () => {
        const heal = cluster.cut(door, leader, ...followers);
        await sleep(12_000);
        heal();
      });
    },
  },

  "a publish with an id fails if its leader does not answer, and stops no other": {
    run: outOfReach,
  },

  "a publish with an id fails if a proxy refuses its leader's address, and stops no other": {
    async run(cluster) {
      const transport = cluster.scheduler.network.transport(currentProcess()!);
      const proxy = await transport.listen({ hostname: "", port: 1, cert: "", key: "", alpn: [] });
      void (async () => {
        for (let dial = await proxy.accept(); dial; dial = await proxy.accept()) dial.refuse();
      })();
      await outOfReach(cluster);
    },
  },
};

Deno.test("publishes keep their order in a cluster", asSteps(import.meta.url, SCENARIOS));
