// How commands change the catalog, brokers and assignments (spec/controlplane.md §3, §4, §6 to §9),
// and that the same commands always produce the same state.

import type { ShardAssignment } from "../model/records.ts";
import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import type { Command } from "./command.ts";
import { keyOf, shardOf, streamOf, TestMachine } from "./testing/machine_fixture.ts";
import { MetadataMachine } from "./metadata_machine.ts";

Deno.test("deleting a tenant cascades in name order", () => {
  const machine = TestMachine.withBasics();
  machine.create(streamOf("b", { shards: 2 }), streamOf("a"));
  for (const key of [shardOf("b", 1), shardOf("b"), shardOf("a")]) machine.assign(key, "n1");
  const { streamFeed, assignmentFeed } = machine.state;
  const [streams, assignments] = [streamFeed.nextSeq, assignmentFeed.nextSeq];
  assertEquals(machine.run({ op: "delete_tenant", tenant_id: "t1" }), null);
  const gone = streamFeed.since(streams, 10).items.map(({ op, key }) => `${op} ${key.stream}`);
  assertEquals(gone, ["deleted a", "deleted b"]);
  const freed = assignmentFeed.since(assignments, 10).items.map(({ key }) =>
    `${key.stream}/${key.shard}`
  );
  assertEquals(freed, ["a/0", "b/0", "b/1"]);
  const { tenants, namespaces, auth } = machine.state;
  assertEquals([tenants.size, namespaces.size, auth.size], [0, 0, 0]);
  assertEquals(machine.run({ op: "delete_tenant", tenant_id: "t1" }), "not_found");
});

Deno.test("resource creation is atomic and idempotent", () => {
  const machine = TestMachine.withBasics();
  const statuses = (answer: unknown): string[] =>
    (answer as { streams: { status: string }[] }).streams.map(({ status }) => status);
  assertEquals(statuses(machine.create(streamOf("a"))), ["created"]);
  assertEquals(statuses(machine.create(streamOf("a"), streamOf("b"))), ["unchanged", "created"]);
  const events = machine.state.streamFeed.nextSeq;
  assertEquals(machine.create(streamOf("c"), streamOf("a", { shards: 2 })), "conflict");
  assertEquals(machine.create(streamOf("d", { namespace: "none" })), "not_found");
  assertEquals([machine.state.streams.size, machine.state.streamFeed.nextSeq], [2, events]);
});

Deno.test("a recreated stream gets a new incarnation id once all brokers support that", () => {
  const machine = TestMachine.withBasics();
  const make = (stream: string, incarnation: number): number | undefined => {
    machine.run({ op: "create_resources", streams: [streamOf(stream)], caches: [], incarnation });
    return machine.state.streams.get(`t1\u0000ns\u0000${stream}`)?.incarnation;
  };
  assertEquals(make("a", 1), undefined, "brokers of an earlier release may come back");
  for (const node of ["n1", "n2", "n3"]) machine.register(node, ["resource_incarnations"]);
  machine.level = 1;
  assertEquals(make("b", 2), undefined, "a member of an earlier release would keep none");
  machine.level = 2;
  assertEquals([make("c", 3), make("c", 4)], [3, 3], "the same settings are the same stream");
  machine.run({ op: "delete_stream", key: { tenant_id: "t1", namespace: "ns", stream: "c" } });
  assertEquals(make("c", 5), 5);
});

Deno.test("jump hash routing needs every broker's support, then becomes the default", () => {
  const machine = TestMachine.withBasics();
  const finalize: Command = { op: "finalize_fleet_feature", feature: "jump_hash_routing" };
  const routingOf = (name: string) => machine.state.streams.get(`t1\0ns\0${name}`)?.routing;
  assertEquals(machine.create(streamOf("a", { routing: "jump_hash" })), "not_finalized");
  machine.create(streamOf("old"));
  assertEquals(machine.run(finalize), "conflict");
  for (const node of ["n1", "n2", "n3"]) machine.register(node, ["jump_hash_routing"]);
  assertEquals(machine.run(finalize), null);
  machine.create(streamOf("new"), streamOf("plain", { routing: "modulo" }), streamOf("old"));
  assertEquals(["new", "plain", "old"].map(routingOf), ["jump_hash", undefined, undefined]);
  assertEquals(machine.register("n4"), "conflict", "it lacks what the fleet uses");
});

Deno.test("a broker's lifecycle follows only the allowed transitions", () => {
  const machine = TestMachine.withBasics();
  const lifecycle = (to: "live" | "draining" | "left") => {
    const answer = machine.run({ op: "set_node_lifecycle", node_id: "n1", lifecycle: to });
    return typeof answer === "string" ? answer : machine.state.nodes.get("n1")!.status.lifecycle;
  };
  const expire = (incarnation: number) =>
    machine.run({ op: "expire_nodes", nodes: [{ node_id: "n1", incarnation }] });
  assertEquals([lifecycle("draining"), lifecycle("live")], ["draining", "live"]);
  assertEquals([expire(7), expire(1), expire(1)], [[], ["n1"], []]);
  assertEquals(lifecycle("live"), "conflict", "only a registration brings it back");
  machine.nowMs += 500;
  machine.register("n1");
  const { status } = machine.state.nodes.get("n1")!;
  assertEquals([status.lifecycle, status.incarnation], ["live", 2]);
  assertEquals(status.last_heartbeat_at_millis - status.registered_at_millis, 500);
  assertEquals(machine.run({ op: "delete_node", node_id: "n1" }), "conflict", "it serves");
  machine.create(streamOf("a"));
  machine.assign(shardOf("a"), "n1");
  lifecycle("left");
  assertEquals(machine.run({ op: "delete_node", node_id: "n1" }), "conflict", "it has a shard");
  machine.run({ op: "delete_stream", key: { tenant_id: "t1", namespace: "ns", stream: "a" } });
  assertEquals(machine.run({ op: "delete_node", node_id: "n1" }), null);
});

Deno.test("shard generations are never reused; a stale fencing token cannot assign shards", () => {
  const machine = TestMachine.withBasics();
  const generation = () => machine.state.assignments.values().next().value?.generation;
  machine.create(streamOf("a"));
  machine.assign(shardOf("a"), "n1");
  machine.assign(shardOf("a"), "n2");
  assertEquals(generation(), 2);
  const key = { tenant_id: "t1", namespace: "ns", stream: "a" };
  machine.run({ op: "delete_stream", key });
  assertEquals(machine.assign(shardOf("a"), "n1"), "not_found");
  machine.create(streamOf("a"));
  machine.assign(shardOf("a"), "n1");
  assertEquals(generation(), 3);
  const assignment = { ...shardOf("a"), leader: "n3", replicas: [], state: "assigning" } as const;
  const put = (fence: number, expected_generation: number) => {
    const writes = [{ assignment, expected_generation }];
    const outcome = machine.run({ op: "put_shard_assignments", writes, fence });
    return typeof outcome === "string" ? outcome : (outcome as [{ code: string }])[0].code;
  };
  const { token } = machine.state.placement;
  assertEquals([put(token - 1, 3), put(token, 2)], ["fenced", "stale_assignment"]);
  const lease = machine.run({ op: "take_placement_lease", holder: "2" });
  assertEquals([lease, put(token + 1, 3)], [{ token: token + 2 }, "fenced"]);
});

Deno.test("a replica report is accepted only if it matches the current assignment", () => {
  const machine = TestMachine.withBasics();
  machine.create(streamOf("a"));
  const report = (node_id: string, generation: number, leader_offset: number) =>
    machine.run({
      op: "record_replica_reports",
      node_id,
      reports: [{
        key: shardOf("a"),
        generation,
        caught_up: [],
        offsets: {},
        leader_offset,
        drained: false,
        halted: {},
      }],
    });
  assertEquals(report("n1", 1, 0), ["unassigned"]);
  machine.assign(shardOf("a"), "n1");
  assertEquals(report("n2", 1, 0), ["not_leader"]);
  assertEquals(report("n1", 2, 0), ["future_generation"]);
  assertEquals([report("n1", 1, 10), report("n1", 1, 9), report("n1", 1, 11)].flat(), [
    "accepted",
    "stale",
    "accepted",
  ]);
  machine.assign(shardOf("a"), "n1");
  assertEquals(report("n1", 1, 99), ["stale"]);
});

Deno.test("a malformed command gets an error and changes nothing", () => {
  const machine = TestMachine.withBasics();
  const before = machine.text();
  const context = { index: 9, nowMs: 0, level: 1 };
  const malformed = ["", "{", "null", '{"op":"toString"}', '{"op":"create_tenant"}'];
  for (const text of malformed) {
    const answer = machine.machine.apply(new TextEncoder().encode(text), context);
    assert(new TextDecoder().decode(answer).includes('"code":"invalid"'), text);
  }
  assertEquals(machine.text(), before);
});

const name = fc.constantFrom("a", "b", "c");
const node = fc.constantFrom("n1", "n2", "n3", "n4");
const command: fc.Arbitrary<(machine: TestMachine) => void> = fc.oneof(
  fc.tuple(name, fc.integer({ min: 1, max: 3 })).map(([stream, shards]) => (machine: TestMachine) =>
    void machine.create(streamOf(stream, { shards }))
  ),
  name.map((stream) => (machine: TestMachine) =>
    void machine.run({ op: "delete_stream", key: { tenant_id: "t1", namespace: "ns", stream } })
  ),
  node.map((node_id) => (machine: TestMachine) => void machine.register(node_id)),
  fc.tuple(name, fc.nat(2), node).map(([stream, shard, leader]) => (machine: TestMachine) =>
    void machine.assign(shardOf(stream, shard), leader)
  ),
  fc.constant((machine: TestMachine) => {
    const tenant = { tenant_id: "t2", display_name: "" };
    machine.run({ op: "create_tenant", tenant, signing_key: keyOf("k2") });
  }),
  fc.constant((machine: TestMachine) => void machine.run({ op: "delete_tenant", tenant_id: "t2" })),
);

Deno.test("the same commands produce the same state, also across a snapshot", async () => {
  await fc.assert(
    fc.property(fc.array(command, { maxLength: 60, size: "max" }), fc.nat(60), (run, cut) => {
      const [one, other] = [TestMachine.withBasics(), TestMachine.withBasics()];
      run.forEach((apply, at) => {
        apply(one);
        apply(other);
        if (at !== cut) return;
        other.machine.restore(new TextEncoder().encode(other.text()));
      });
      assertEquals(other.text(), one.text());
      const restored = new MetadataMachine();
      restored.restore(new TextEncoder().encode(one.text()));
      assertEquals(restored.state.assignments.size, one.state.assignments.size);
    }),
  );
});

Deno.test("a broker that returns without its data directory is detected", () => {
  const machine = TestMachine.withBasics();
  const register = (store_id: string) => machine.register("n1", [], store_id);
  const leave = () => machine.run({ op: "set_node_lifecycle", node_id: "n1", lifecycle: "left" });
  const held = () => [...machine.state.assignments.values()][0]!;
  const halted = () => Object.keys([...machine.state.reports.values()][0]?.halted ?? {});
  register("disk 1");
  machine.create(streamOf("a"));
  machine.assign(shardOf("a"), "n1");
  assertEquals(held().stores, { n1: "disk 1" });

  assertEquals(register("disk 2"), "still_serving", "another machine does not end the one there");
  leave();
  register("disk 2");
  assertEquals([held().stores, halted()], [{ n1: "disk 1" }, ["n1"]]);
  machine.assign(shardOf("a"), "n1");
  assertEquals(held().stores, { n1: "disk 1" }, "whatever else is written");
  leave();
  register("disk 1");
  assertEquals(halted(), [], "the directory is back");

  leave();
  register("disk 2");
  const { generation, ...wanted } = held();
  machine.run({
    op: "put_shard_assignments",
    writes: [{ assignment: wanted, expected_generation: generation, is_anew: true }],
    fence: machine.state.placement.token,
  });
  assertEquals(held().stores, { n1: "disk 2" }, "somebody gave the records up");
});

Deno.test("a rebuilt replica is recorded under its broker's current data directory id", () => {
  const machine = TestMachine.withBasics();
  const held = () => [...machine.state.assignments.values()][0]!;
  const put = (changes: object) => {
    const { generation, ...before }: Partial<ShardAssignment> = held() ?? {};
    const expected_generation = generation ?? null;
    const assignment = { ...shardOf("a"), state: "assigning", ...before, ...changes } as never;
    const writes = [{ assignment, expected_generation }];
    const { token: fence } = machine.state.placement;
    return machine.run({ op: "put_shard_assignments", writes, fence });
  };
  machine.register("n1", [], "disk 1");
  machine.register("n2", [], "disk 2");
  machine.create(streamOf("a"));
  put({ leader: "n1", replicas: ["n2"] });
  machine.run({ op: "set_node_lifecycle", node_id: "n2", lifecycle: "left" });
  machine.register("n2", [], "disk 3");
  put({});
  assertEquals(held().stores, { n1: "disk 1", n2: "disk 2" });
  put({ joining: "n2", joining_is_learner: true });
  assertEquals(held().stores, { n1: "disk 1", n2: "disk 3" });
  machine.run({ op: "set_node_lifecycle", node_id: "n2", lifecycle: "left" });
  machine.register("n2", [], "disk 4");
  put({ joining_is_learner: false });
  assertEquals(held().stores, { n1: "disk 1", n2: "disk 3" }, "what counts was copied before");
  const refused = put({ joining: undefined, joining_is_learner: true }) as [{ code: string }];
  assertEquals(refused[0].code, "invalid");
});
