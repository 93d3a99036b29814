// The steps of a restore in the metadata (spec/backup.md §4).

import { assertEquals } from "@std/assert";
import { DEFAULT_PLACEMENT_POLICY } from "../../placement/input.ts";
import { plan } from "../../placement/plan.ts";
import { keyOf, shardOf, streamOf, TestMachine } from "../testing/machine_fixture.ts";

const { shard: _, ...key } = shardOf("orders");
const REPLICAS = [{ node_id: "n2", store_id: "disk 2" }, { node_id: "n1", store_id: "disk 1" }];

function restoring() {
  const machine = TestMachine.withBasics();
  for (const { node_id, store_id } of REPLICAS) machine.register(node_id, [], store_id);
  const begin = (incarnation: number) =>
    machine.run({
      op: "begin_restore",
      resource: streamOf("orders", { incarnation, restored_from: "b1", restoring: true }),
    });
  const finish = (incarnation: number, shards = [REPLICAS]) =>
    machine.run({ op: "finish_restore", key, incarnation, generation: 57, shards });
  begin(1);
  return { machine, begin, finish };
}

Deno.test("restored shards get the chosen replicas and a generation above the backup's", () => {
  const { machine: { state }, finish } = restoring();
  const input = {
    ...{ streams: [...state.streams.values()], nodes: [...state.nodes.values()] },
    ...{ caches: [], assignments: [], reports: [], paused: false, nowMillis: 1_000_000 },
  };
  assertEquals(plan({ ...input, policy: DEFAULT_PLACEMENT_POLICY }), []);
  assertEquals([finish(1), finish(1)], [null, null]);
  const { leader, replicas, generation, stores } = [...state.assignments.values()][0]!;
  assertEquals([leader, replicas, generation], ["n2", ["n1"], 58]);
  assertEquals(stores, { n1: "disk 1", n2: "disk 2" });
});

Deno.test("a restore may replace an unfinished restore, but never a live stream", () => {
  const { machine, begin, finish } = restoring();
  begin(2);
  assertEquals([finish(1), finish(2), begin(3)], ["conflict", null, "already_exists"]);
  const again = machine.create(streamOf("orders")) as { streams: { status: string }[] };
  assertEquals(again.streams[0]!.status, "unchanged", "applications find what they would create");
});

Deno.test("a restore cannot finish if a shard has no replica, or one on a replaced disk", () => {
  const { machine, finish } = restoring();
  const before = machine.text();
  const doubled = [[REPLICAS[0]!, REPLICAS[0]!]];
  assertEquals([finish(1, []), finish(1, [[]]), finish(1, doubled)], Array(3).fill("invalid"));
  assertEquals(finish(1, [[{ node_id: "n1", store_id: "an older disk" }]]), "conflict");
  assertEquals(machine.text(), before);
});

Deno.test("restoring metadata adds missing entries and overwrites no existing one", () => {
  const machine = TestMachine.withBasics();
  const tenant = { type: "tenant", display_name: "", bootstrapped: true } as const;
  const policy = { subject: "role:app", object: "stream:t2/ns/*", action: "stream.publish" };
  machine.run({
    op: "restore_entries",
    entries: [
      { ...tenant, tenant_id: "t1", signing_key: keyOf("other") },
      { ...tenant, tenant_id: "t2", signing_key: keyOf("k2") },
      { type: "namespace", tenant_id: "t1", namespace: "ns", display_name: "other" },
      { type: "policy", tenant_id: "t2", policy },
      { type: "policy", tenant_id: "deleted", policy },
    ],
  });
  const { auth, namespaces, policies } = machine.state;
  assertEquals([...auth.values()].map(({ current }) => current.kid), ["k1", "k2"]);
  assertEquals([...namespaces.values()].map(({ display_name }) => display_name), [""]);
  assertEquals([...policies.values()], [policy]);
});
