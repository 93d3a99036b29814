// The broker and replica lists that the cluster map provides to the Kafka listener.

import { assertEquals } from "@std/assert";
import { ClusterMap } from "./cluster_map.ts";

Deno.test("Kafka brokers are listed by id, and replicas with their leader first", () => {
  const map = new ClusterMap({ node_id: "a", addr: "a:1" });
  map.setBrokers([
    { node_id: "a", addr: "a:1", isRoutable: false, kafka: { id: 2, addr: "[::1]:9", zone: "z" } },
    { node_id: "b", addr: "b:1", isRoutable: false, kafka: { id: 1, addr: "b:9092", zone: null } },
    { node_id: "c", addr: "c:1", isRoutable: true },
  ]);
  assertEquals(map.kafkaBrokers(), [
    { nodeId: "b", id: 1, host: "b", port: 9092, rack: null, isLive: false },
    { nodeId: "a", id: 2, host: "::1", port: 9, rack: "z", isLive: true },
  ]);
  const key = { kind: "stream", namespace: "ns", shard: 0 } as const;
  const placed = { leader: "b", replicas: ["a"], generation: 1, state: "active" } as const;
  map.assignments.restore([{ ...key, tenant_id: "t", stream: "s", ...placed }]);
  assertEquals(map.replicaNodesOf({ ...key, tenant: "t", name: "s" }), ["b", "a"]);
  assertEquals(map.replicaNodesOf({ ...key, tenant: "t", name: "other" }), []);
});
