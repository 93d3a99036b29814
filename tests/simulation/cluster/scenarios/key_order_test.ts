// A client's calls on a busy key keep their order through handovers, forwarding and full disks
// (spec/client.md §9).

import { assertEquals } from "@std/assert";
import { checkCallOrder } from "../../../support/key_calls.ts";
import { poll } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { create, limitVolumes, moveTo } from "./scene.ts";
import { asSteps } from "./steps.ts";

async function throughHandovers(cluster: SimulatedCluster, isForwarded: boolean): Promise<void> {
  const [leader, second, third] = await create(cluster, "cache", "busy");
  const { address } = second;
  const route = isForwarded ? { addresses: address, mapAddress: () => address } : {};
  await using client = await cluster.connect(route);
  let isOver = false;
  const move = async () => {
    for (const next of [second, third, leader]) await moveTo(cluster, "busy", next);
    isOver = true;
  };
  const call = async () => {
    while (!isOver) await checkCallOrder(client, "busy", 3);
  };
  await Promise.all([move(), call()]);
}

export const SCENARIOS: Scenarios = {
  "through handovers": { run: (cluster) => throughHandovers(cluster, false) },
  "through handovers, when forwarded": { run: (cluster) => throughHandovers(cluster, true) },
  "a delete waits for the retries of a put that a full disk refuses": {
    async run(cluster) {
      await limitVolumes(cluster);
      await create(cluster, "cache", "full");
      await using client = await cluster.connect();
      const cache = client.cache("full");
      await cache.put("key", "old");
      const fill = () => cache.put(crypto.randomUUID(), new Uint8Array(500_000));
      await poll(() => fill().then(() => false, (error) => error.detail?.reason === "disk_full"));
      const put = cache.put("key", "new").catch((error) => error.attempts >= 5);
      const calls = [put, cache.delete("key").then((value) => value?.length), cache.get("key")];
      assertEquals(await Promise.all(calls), [true, 3, null]);
    },
  },
};

Deno.test("calls on a key keep their order in a cluster", asSteps(import.meta.url, SCENARIOS));
