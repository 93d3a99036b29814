// Publishes with ids while a shard changes its leader (spec/semantics.md §5.4, spec/wire.md §4.4).

import { assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { asSteps } from "./steps.ts";

const STREAM = "orders";
const dedupeMs = 600_000;

async function start(cluster: SimulatedCluster) {
  await cluster.createStream(STREAM);
  await sleep(3000);
  await cluster.plane.ask("POST", "/v1/placement/pause", {});
  const stream = (await cluster.connect()).stream(STREAM);
  await stream.publish("0", { id: 0, dedupeMs });
  const assertStored = async (count: number) => {
    const { records } = await stream.read({ last: Infinity });
    assertEquals(records.map((record) => Number(record.text())), [...Array(count).keys()]);
  };
  return { stream, leader: await cluster.leaderOf(STREAM), assertStored };
}

export const SCENARIOS: Scenarios = {
  "a forwarded publish does not overtake one with an id": {
    async run(cluster) {
      const { stream, leader, assertStored } = await start(cluster);
      await cluster.beginMove(STREAM, cluster.brokers.find((broker) => broker !== leader)!);
      await poll(async () => await cluster.leaderOf(STREAM) !== leader, { everyMs: 100 });
      await sleep(1000);
      await Promise.all(
        [1, 2, 3, 4, 5].map((id) => stream.publish(`${id}`, id % 2 ? {} : { id, dedupeMs })),
      );
      assertEquals((await stream.publish("0", { id: 0, dedupeMs })).duplicate, true);
      await assertStored(6);
    },
  },

  "publishes with ids all succeed in a failover, once and in order": {
    async run(cluster) {
      const { stream, leader, assertStored } = await start(cluster);
      const calls = [];
      for (let id = 1; id < 400; id++) {
        calls.push(stream.publish(`${id}`, { id, dedupeMs }));
        if (id === 100) leader.kill();
        await sleep(id < 100 ? 1 : 20);
      }
      await Promise.all(calls);
      await assertStored(400);
    },
  },
};

Deno.test("checked publishes", asSteps(import.meta.url, SCENARIOS));
