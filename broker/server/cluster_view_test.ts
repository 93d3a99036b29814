// How a cluster view describes a shard's replicas.

import { assertEquals } from "@std/assert";
import { type ClusterView, replicasIn } from "./cluster_view.ts";

Deno.test("a cluster view may describe replicas by the method's earlier name", () => {
  const replicas = { set: { isQuorum: true, followers: ["b"] } };
  const shard = { kind: "stream", tenant: "t1", namespace: "n", name: "s", shard: 0 } as const;
  const of = (view: Partial<ClusterView>) => replicasIn(view as ClusterView, shard);
  assertEquals(of({ copiesOf: () => replicas }), replicas);
  assertEquals([of({}), of({ replicasOf: () => null, copiesOf: () => replicas })], [null, null]);
});
