// A broker that has restarted since its drain gets only what no other can take
// (spec/controlplane.md §7.4).

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { Cluster, QUORUM, streamOf } from "./testing/placement_fixture.ts";

const IDS = ["a", "b", "c", "d", "e"];

const streams = fc.array(
  fc.record({
    shards: fc.integer({ min: 1, max: 4 }),
    replication_factor: fc.integer({ min: 1, max: 3 }),
    durable: fc.boolean(),
  }),
  { minLength: 1, maxLength: 3 },
);

/** Checks that the shards of `name` are whole, and use as few drained brokers as they can. */
function assertAvoided(cluster: Cluster, name: string): void {
  const { shards, replication_factor } = cluster.streams.find(({ stream }) => stream === name)!;
  const others = cluster.nodes.size - cluster.drained.size;
  for (let shard = 0; shard < shards; shard++) {
    const { leader, replicas } = cluster.at(name, shard);
    const used = [leader, ...replicas].filter((id) => cluster.drained.has(id));
    assertEquals(replicas.length + 1, replication_factor);
    assertEquals(cluster.drained.has(leader), others === 0);
    assertEquals(used.length, Math.max(0, replication_factor - others));
  }
}

Deno.test("shards stay whole while every broker is drained and restarted in turn", async () => {
  const sizes = fc.integer({ min: 3, max: IDS.length });
  await fc.assert(fc.property(sizes, streams, fc.boolean(), (size, settings, awaitsDrain) => {
    const ids = IDS.slice(0, size);
    const cluster = new Cluster(ids);
    cluster.streams = settings.map((each, at) => streamOf(`s${at}`, { ...QUORUM, ...each }));
    cluster.settle();
    for (const id of ids) {
      cluster.drained.add(id);
      if (awaitsDrain) {
        cluster.set("draining", [id]);
        cluster.settle();
        assertEquals(cluster.leads()[id], 0);
      }
      cluster.join(id);
      cluster.streams.push(streamOf(id, QUORUM));
      cluster.pass();
      assertAvoided(cluster, id);
      for (const { stream } of cluster.streams) cluster.report(stream);
      cluster.settle();
      for (const { stream } of cluster.streams) assertAvoided(cluster, stream);
    }
  }));
});

Deno.test("a failover prefers other brokers, and leaders spread once all are last resorts", () => {
  const cluster = new Cluster(["a", "b", "c"]);
  cluster.streams = [streamOf("orders", { ...QUORUM, shards: 12 })];
  cluster.drained.add("a");
  cluster.settle();
  cluster.kill("b");
  cluster.pass();
  assertEquals(cluster.leads(), { a: 0, b: 0, c: 12 });
  cluster.join("b");
  cluster.drained.add("b").add("c");
  cluster.report("orders");
  cluster.settle();
  assertEquals(cluster.leads(), { a: 4, b: 4, c: 4 });
});

Deno.test("a surplus worker of a last resort hands its replicas to another worker", () => {
  const surplus = "node-3.worker-2";
  const cluster = new Cluster(["node-1", "node-2", "node-3", surplus]);
  cluster.streams = [streamOf("orders", { ...QUORUM, shards: 8 })];
  cluster.settle();
  cluster.drained.add("node-3").add(surplus);
  cluster.set("draining", [surplus]);
  cluster.settle();
  assertEquals(cluster.roles(), { "node-1": 8, "node-2": 8, "node-3": 8, [surplus]: 0 });
  assertEquals(cluster.leads()["node-3"], 0);
});
