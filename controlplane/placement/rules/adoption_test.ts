// Adopting a data directory under a new broker id: what is renamed, skipped or refused.

import { assertEquals, assertThrows } from "@std/assert";
import type { ShardAssignment, ShardKey } from "../../model/records.ts";
import { planAdoption } from "./adoption.ts";
import { Cluster, streamOf } from "../testing/placement_fixture.ts";
import { PlacementRefusal } from "../refusal.ts";
import { keyText } from "../shard.ts";

const KEY: ShardKey = { tenant_id: "t1", namespace: "ns", stream: "s", shard: 0, kind: "stream" };
const PLACED = { ...KEY, leader: "a", replicas: ["old"], generation: 4, state: "active" } as const;
const REQUEST = { node: "new", from: "old" };

/** Builds a cluster in which broker `old` is dead and broker `new` has its data directory. */
function start(changes: Partial<ShardAssignment> = {}): Cluster {
  const cluster = new Cluster(["a", "b", "old"]);
  cluster.nodes.set("new", { ...cluster.nodes.get("old")!, node_id: "new" });
  cluster.kill("old");
  cluster.streams = [streamOf("s", { replication_factor: 2 })];
  cluster.assignments.set(keyText(KEY), { ...PLACED, ...changes });
  return cluster;
}

Deno.test("a broker that takes over a data directory gets the old broker's shard roles", () => {
  const parts: ((id: string) => Partial<ShardAssignment>)[] = [
    (id) => ({ leader: id, replicas: [] }),
    (id) => ({ replicas: ["b", id] }),
    (id) => ({ replicas: [id], successor: id, successor_is_learner: true }),
    (id) => ({ replicas: [id], joining: id, joining_is_learner: true }),
    (id) => ({ replicas: [id, "b"], joining: "b", replacing: id }),
  ];
  for (const part of parts) {
    const cluster = start(part("old"));
    cluster.apply(planAdoption(cluster.input(), REQUEST).steps);
    assertEquals(cluster.at("s"), { ...PLACED, ...part("new"), generation: 5 });
    assertEquals(planAdoption(cluster.input(), REQUEST), { steps: [], skipped: [] });
  }
});

Deno.test("a data directory takeover skips failed, relocated and already held replicas", () => {
  const halted = start();
  halted.report("s", { halted: { old: { reason: "diverged", generation: 4, since_millis: 0 } } });
  const elsewhere = start({ stores: { old: "an earlier disk" } });
  for (const cluster of [halted, elsewhere, start({ replicas: ["old", "new"] })]) {
    assertEquals(planAdoption(cluster.input(), REQUEST), { steps: [], skipped: [KEY] });
  }
});

Deno.test("only the broker that now has a dead broker's data directory may take it over", () => {
  const cases: [string, (cluster: Cluster) => unknown][] = [
    ["unknown_node", (cluster) => cluster.nodes.delete("new")],
    ["unknown_node", (cluster) => cluster.nodes.delete("old")],
    ["destination_not_live", (cluster) => cluster.kill("new")],
    ["other_store", (cluster) => cluster.join("new")],
    ["other_store", (cluster) => cluster.join("new", { hasStorage: false })],
    ["source_not_gone", (cluster) => cluster.set("live", ["old"])],
    ["source_not_gone", (cluster) => cluster.set("left", ["old"])],
  ];
  for (const [code, change] of cases) {
    const cluster = start();
    change(cluster);
    const refusal = assertThrows(() => planAdoption(cluster.input(), REQUEST), PlacementRefusal);
    assertEquals(refusal.code, code);
  }
});
