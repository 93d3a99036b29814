// Every shard maps to the same worker from every worker's view, and shards are spread over all
// workers.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import type { NamedShard } from "../../server/cluster_view.ts";
import { WorkerMap } from "./worker_map.ts";

function shardsOf(name: string, shards: number): NamedShard[] {
  return (["stream", "cache"] as const).flatMap((kind) =>
    Array.from({ length: shards }, (_, shard) => ({
      kind,
      tenant: "t1",
      namespace: "default",
      name,
      shard,
    }))
  );
}

Deno.test("every shard has exactly one worker, and all workers agree on it", async () => {
  const names = fc.stringMatching(/^[a-z]{1,12}$/);
  await fc.assert(fc.property(names, fc.integer({ min: 1, max: 64 }), (name, workers) => {
    const addresses = Array.from({ length: workers }, (_, at) => `broker:${5000 + at}`);
    const maps = addresses.map((_, self) => new WorkerMap(self, workers));
    for (const map of maps) map.setAddresses(addresses);
    for (const shard of shardsOf(name, 70)) {
      const serving = maps.filter((map) => map.serves(shard));
      assertEquals(serving.length, 1);
      const { self } = serving[0]!;
      const owner = { node_id: `worker-${self + 1}`, addr: addresses[self]!, generation: 0n };
      for (const map of maps) assertEquals(map.ownerOf(shard), owner);
    }
  }));
});

Deno.test("shards are spread over all workers, within and across streams", () => {
  const maps = [0, 1, 2, 3].map((self) => new WorkerMap(self, 4));
  const count = (shards: NamedShard[]) =>
    maps.map((map) => shards.filter((shard) => map.serves(shard)).length);
  assertEquals(count(shardsOf("wide", 8)), [4, 4, 4, 4]);
  const single = Array.from({ length: 400 }, (_, at) => shardsOf(`stream${at}`, 1)).flat();
  for (const served of count(single)) assert(served > 150 && served < 250, String(served));
});

Deno.test("clients are not directed to workers before they have addresses", () => {
  const map = new WorkerMap(0, 2);
  assertEquals(map.brokers(), []);
  const [shard] = shardsOf("events", 1);
  assertEquals(map.ownerOf(shard!), { generation: 0n, unavailable: "owner_unavailable" });
});
