// The effect of a recovery on each kind of replica set, and on lost brokers.

import { assertEquals } from "@std/assert";
import type { ShardAssignment } from "../model/records.ts";
import { Cluster, streamOf } from "../placement/testing/placement_fixture.ts";
import { addCredential } from "../state/commands/credential_commands.ts";
import { Metadata, shardKey } from "../state/metadata.ts";
import { removedMembers } from "../state/removed_members.ts";
import { GENERATION_GAP, recoverMetadata } from "./recover_metadata.ts";

const KEY = { tenant_id: "t1", namespace: "ns", stream: "s", shard: 0, kind: "stream" } as const;

/** Runs disaster recovery on broker `a` of a cluster of `a`, `b` and `c` with one shard. */
function recover(set: Partial<ShardAssignment>, kept: readonly string[] = []) {
  const state = new Metadata();
  for (const node of new Cluster(["a", "b", "c"]).nodes.values()) {
    state.putNode(node, "registered");
    const permissions = [`node.manage:node:${node.node_id}`, "node.view:cluster:*"];
    const secret = { secret_hash: "old", created_by: "test" };
    addCredential(state, { tenant_id: "t1", name: node.node_id, permissions, ...secret }, 0);
  }
  state.putStream(streamOf("s"), "created");
  const placed = { ...KEY, leader: "b", replicas: [], generation: 4, state: "active" } as const;
  state.assignments.set(shardKey(KEY), { ...placed, ...set });
  state.generations.set(shardKey(KEY), 4);
  const credential = { tenant_id: "t1", secret_hash: "new" };
  const survivors = { node: "a", storeId: "a", credential, kept, removedMembers: [3] };
  const { shards } = recoverMetadata(state, survivors, 0);
  return { state, outcome: shards[0]!.state, assignment: state.assignments.get(shardKey(KEY))! };
}

Deno.test("recovery assigns a shard to its surviving replicas, even during a move", () => {
  const moving = { state: "draining", successor: "c", successor_is_learner: true } as const;
  const rows: [Partial<ShardAssignment>, string[], string, string[]][] = [
    [{ leader: "a", replicas: ["b", "c"] }, [], "leader", ["a"]],
    [{ replicas: ["a", "c"] }, [], "follower", ["a"]],
    [{ replicas: ["a", "c"], ...moving }, ["b", "c"], "leader", ["b", "a"]],
    [{ replicas: ["a"], joining: "a", joining_is_learner: true }, [], "partial", ["a"]],
    [{ replicas: ["a"], stores: { a: "an earlier disk" } }, [], "unavailable", ["b", "a"]],
    [{}, [], "unavailable", ["b"]],
    [{}, ["b"], "leader", ["b"]],
  ];
  for (const [set, kept, expected, nodes] of rows) {
    const { outcome, assignment: { leader, replicas, generation, state } } = recover(set, kept);
    assertEquals(
      [outcome, [leader, ...replicas], generation, state],
      [expected, nodes, 4 + GENERATION_GAP, "assigning"],
    );
  }
});

Deno.test("recovery deletes lost brokers' credentials, and the brokers that no shard uses", () => {
  const { state } = recover({});
  assertEquals(
    [...state.nodes.values()].map(({ node_id, status }) => `${node_id} ${status.lifecycle}`),
    ["a down", "b left"],
  );
  assertEquals(
    [...state.credentials.values()].map(({ name, secret_hash }) => `${name} ${secret_hash}`),
    ["a new"],
  );
  assertEquals(removedMembers(state), [3]);
});

Deno.test("recovery keeps the workers of surviving machines and removes the others", () => {
  const state = new Metadata();
  const ids = ["node-3.worker-2", "node-1.worker-2", "node-2.worker-2"];
  for (const node of new Cluster(ids).nodes.values()) state.putNode(node, "registered");
  state.putStream(streamOf("s"), "created");
  const set = { leader: ids[0]!, replicas: ids.slice(1) };
  state.assignments.set(shardKey(KEY), { ...KEY, ...set, generation: 4, state: "active" });
  state.generations.set(shardKey(KEY), 4);
  const { removedBrokers } = recoverMetadata(state, {
    node: "node-1",
    storeId: "first",
    workerStores: new Map([["node-1.worker-2", "node-1.worker-2"]]),
    credential: { tenant_id: "t1", secret_hash: "new" },
    kept: ["node-2"],
    removedMembers: [3],
  }, 0);
  const { leader, replicas } = state.assignments.get(shardKey(KEY))!;
  assertEquals([...removedBrokers, leader, ...replicas], ids);
});
