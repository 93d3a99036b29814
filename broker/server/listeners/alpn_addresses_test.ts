// The addresses that clients of the ALPN listener receive.

import { assertEquals } from "@std/assert";
import { atDistance } from "./alpn_addresses.ts";
import type { BrokerContext } from "../context.ts";

const SHARD = { kind: "stream", tenant: "t", namespace: "n", name: "s", shard: 0 } as const;

function contextOf(cluster: Partial<BrokerContext["cluster"]>): BrokerContext {
  return { advertisedAddress: "b1:5000", cluster } as BrokerContext;
}

Deno.test("on the ALPN port, all advertised broker ports are shifted by the same offset", () => {
  const context = atDistance(
    contextOf({
      serves: () => true,
      brokers: () => [{ node_id: "b2", addr: "[::1]:5000" }],
      ownerOf: () => ({ node_id: "b2", addr: "b2:6000", generation: 3n }),
    }),
    10,
  );
  assertEquals(context.advertisedAddress, "b1:5010");
  assertEquals(context.cluster!.brokers(), [{ node_id: "b2", addr: "[::1]:5010" }]);
  const owner = { node_id: "b2", addr: "b2:6010", generation: 3n };
  assertEquals(context.cluster!.ownerOf(SHARD), owner);
  assertEquals(context.cluster!.serves(SHARD), true);
  assertEquals(context.cluster!.replicasOf!(SHARD), null);
});

Deno.test("the ALPN listener's address rewriting skips a shard that has no leader address", () => {
  const owner = { generation: 0n, unavailable: "not_assigned" };
  const context = atDistance(contextOf({ ownerOf: () => owner }), 1);
  assertEquals(context.cluster!.ownerOf(SHARD), owner);
});

Deno.test("fleet features apply on the ALPN port, including those enabled later", () => {
  const cluster = { features: new Set<string>() };
  const context = atDistance(contextOf(cluster), 1);
  cluster.features = new Set(["publisher_principal"]);
  assertEquals(context.cluster!.features, cluster.features);
});

Deno.test("token revocations also apply to clients of the ALPN port", () => {
  const context = atDistance(contextOf({ isRevoked: (id) => id === "a" }), 1);
  assertEquals(context.cluster!.isRevoked!("a"), true);
});

Deno.test("the ALPN listener's view of the cluster follows changes of its `isStale` flag", () => {
  const cluster = { isStale: true };
  const context = atDistance(contextOf(cluster), 1);
  assertEquals(context.cluster!.isStale, true);
  cluster.isStale = false;
  assertEquals(context.cluster!.isStale, false);
});
