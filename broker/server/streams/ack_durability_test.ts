// The durability of acks, by settings and replicas (spec/wire.md §4.3).

import { assertEquals } from "@std/assert";
import { load } from "../../config/testing/config_fixture.ts";
import { ackDurability } from "./ack_durability.ts";
import type { ClusterView, ReplicaAssignment } from "../cluster_view.ts";

const STREAM = {
  tenant: "t1",
  namespace: "ns",
  stream: "orders",
  shards: 2,
  routing: "modulo",
  durable: true,
} as const;

const clusterOf = (...sets: ReplicaAssignment[]): ClusterView => ({
  serves: () => true,
  brokers: () => [],
  ownerOf: () => ({ generation: 1n }),
  replicasOf: ({ shard }) => ({ set: sets[shard]! }),
});

/** The fields `ack_at`, `copies` and `fsync` under these settings, joined by spaces. */
function promised(
  env: Record<string, string> = {},
  cluster: ClusterView | null = null,
  durable = true,
): string {
  const { settings } = load({ env });
  const { ack_at, copies, fsync } = ackDurability({ settings, cluster }, { ...STREAM, durable });
  return `${ack_at} ${copies} ${fsync}`;
}

Deno.test("the durability reported for acks reflects the broker's settings", () => {
  assertEquals(promised(), "write leader on_commit");
  assertEquals(promised({ FELIX_ACK_ON_COMMIT: "false" }), "enqueue leader on_commit");
  assertEquals(promised({}, null, false), "write leader undefined");
});

Deno.test("acks are quorum acks only if every shard is replicated with quorum consistency", () => {
  const counted = { isQuorum: true, followers: ["b", "c"] };
  const late = { FELIX_ACK_ON_COMMIT: "false" };
  assertEquals(promised(late, clusterOf(counted, counted)), "write quorum on_commit");
  assertEquals(promised({}, clusterOf(counted, counted), false), "write leader undefined");
  for (const weak of [{ ...counted, isQuorum: false }, { ...counted, followers: [] }]) {
    assertEquals(promised(late, clusterOf(counted, weak)), "enqueue leader on_commit");
  }
});
