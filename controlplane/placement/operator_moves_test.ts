// Operators' requests for moves: which are refused, with which code, and what is listed.

import { assertEquals, assertThrows } from "@std/assert";
import type { ShardKey } from "../model/records.ts";
import type { PlacementInput } from "./input.ts";
import { listMoves, listReplication } from "./listings.ts";
import { abandonShard, cancelMove, keepReplica, requestMove } from "./operator_moves.ts";
import { Cluster, streamOf } from "./testing/placement_fixture.ts";
import { PlacementRefusal, type RefusalCode } from "./refusal.ts";

const KEY: ShardKey = { tenant_id: "t1", namespace: "ns", stream: "s", shard: 0, kind: "stream" };

function assertRefused(code: RefusalCode, request: () => unknown): void {
  assertEquals(assertThrows(request, PlacementRefusal).code, code);
}

/** Assigns the shard to the leader `a` and the followers `replicas`. */
function assign(cluster: Cluster, replicas: string[], generation: number): void {
  const assignment = { ...KEY, leader: "a", replicas, generation, state: "assigning" } as const;
  cluster.assignments.set("t1/ns/s/0/stream", assignment);
}

/** Creates a shard with replicas on `a` (its leader) and `b`; brokers `c` and `d` have none. */
function start(): Cluster {
  const cluster = new Cluster(["a", "b", "c", "d"]);
  cluster.streams = [streamOf("s", { replication_factor: 2 })];
  assign(cluster, ["b"], 1);
  cluster.report("s");
  return cluster;
}

Deno.test("operator: a move to an in-sync replica stops writes at once, with no copying", () => {
  const cluster = start();
  cluster.paused = true;
  const step = requestMove(cluster.input(), KEY, "b");
  assertEquals([step.action, step.expected_generation], ["fence", 1]);
  assertEquals([step.assignment.successor, step.assignment.move_reason], ["b", "operator"]);
  assertEquals(step.zones_before, undefined);
  cluster.apply([step]);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "cut_over" });
  assertEquals([cluster.at("s").leader, cluster.at("s").replicas], ["b", ["a"]]);
});

Deno.test("operator: a move to a broker with no replica copies first, and lists its lag", () => {
  const cluster = start();
  for (const id of ["a", "b", "c"]) cluster.join(id, { zone: id === "a" ? "x" : "y" });
  const step = requestMove(cluster.input(), KEY, "c");
  assertEquals([step.action, step.zones_before, step.zones_after], ["stage", 2, 2]);
  cluster.apply([step]);
  const item = {
    ...KEY,
    leader: "a",
    destination: "c",
    step: "staged" as const,
    reason: "operator" as const,
    started_at_millis: cluster.nowMillis,
    generation: 2,
    caught_up: false,
    drained: false,
  };
  assertEquals(listMoves(cluster.input()), [item]);
  cluster.report("s", { caught_up: [], offsets: { c: 3000 } });
  assertEquals(listMoves(cluster.input()), [{ ...item, lag_records: 2000 }]);
  assertRefused("already_moving", () => requestMove(cluster.input(), KEY, "d"));
});

Deno.test("operator: moving an in-memory shard takes a single assignment change", () => {
  const cluster = start();
  cluster.streams = [streamOf("s", { durable: false })];
  const step = requestMove(cluster.input(), KEY, "c");
  assertEquals([step.action, step.assignment.leader], ["cut_over", "c"]);
  cluster.apply([step]);
  assertEquals(cluster.pass(), {});
});

Deno.test("operator: an invalid move is refused with a specific code [MO12]", () => {
  const cluster = start();
  const refuse = (code: RefusalCode, destination: string, key = KEY) =>
    assertRefused(code, () => requestMove(cluster.input(), key, destination));
  refuse("unknown_shard", "b", { ...KEY, shard: 1 });
  refuse("unknown_node", "z");
  refuse("already_leader", "a");
  cluster.set("draining", ["c"]);
  refuse("destination_not_live", "c");
  cluster.join("full", { maxShards: 0 });
  refuse("at_capacity", "full");
  cluster.streams = [streamOf("s", { replication_factor: 2, region: "west" })];
  refuse("region_not_allowed", "d");
  cluster.streams = [streamOf("s", { replication_factor: 2 })];
  cluster.report("s", { halted: { b: { reason: "diverged", generation: 1, since_millis: 0 } } });
  refuse("destination_halted", "b");
  cluster.policy = { ...cluster.policy, maxConcurrentMoves: 0 };
  refuse("move_limit", "d");
  cluster.kill("a");
  refuse("leader_unavailable", "d");
  cluster.streams = [streamOf("s"), streamOf("new")];
  refuse("unknown_shard", "d", { ...KEY, stream: "new" });
});

Deno.test("operator: a move can be cancelled both before and after it stops writes", () => {
  const cluster = start();
  assertRefused("not_moving", () => cancelMove(cluster.input(), KEY));
  const started = cluster.nowMillis;
  cluster.apply([requestMove(cluster.input(), KEY, "c")]);
  cluster.wait(10);
  const cancel = cancelMove(cluster.input(), KEY);
  assertEquals([cancel.action, cancel.assignment.replicas], ["cancel", ["b"]]);
  assertEquals(cancel.assignment.move_started_at_millis, started);

  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "fence" });
  const retake = cancelMove(cluster.input(), KEY);
  const { leader, replicas, state, successor } = retake.assignment;
  assertEquals([retake.action, leader, replicas], ["retake", "a", ["b"]]);
  assertEquals([state, successor], ["assigning", undefined]);
  cluster.kill("a");
  assertRefused("leader_unavailable", () => cancelMove(cluster.input(), KEY));
});

Deno.test("operator: a shard can be abandoned only if none of its replicas can lead", () => {
  const cluster = start();
  assertRefused("not_stranded", () => abandonShard(cluster.input(), KEY));
  cluster.kill("a", "b");
  const step = abandonShard(cluster.input(), KEY);
  assertEquals([step.action, step.expected_generation], ["discard", 1]);
  assertEquals([step.assignment.leader, ...step.assignment.replicas].sort(), ["c", "d"]);
  cluster.kill("c", "d");
  assertRefused("unplaceable", () => abandonShard(cluster.input(), KEY));
  assertRefused("unknown_shard", () => abandonShard(cluster.input(), { ...KEY, stream: "no" }));
});

Deno.test("operator: replicas that wait for a fleet feature are listed with that reason", () => {
  const cluster = new Cluster(["a", "b"]);
  cluster.streams = [
    streamOf("kept", { replication_factor: 2 }),
    streamOf("memory", { replication_factor: 2, durable: false }),
    streamOf("single"),
  ];
  const listed = (replicationAwaits: PlacementInput["replicationAwaits"] = {}) =>
    listReplication({ ...cluster.input(), replicationAwaits }).items.map((item) => [
      item.stream,
      item.current_replicas,
      item.desired_replicas,
      item.awaits_feature,
    ]);
  cluster.pass();
  // In-memory streams are not replicated, whatever their replication factor.
  const others = [["memory", 1, 1, undefined], ["single", 1, 1, undefined]];
  assertEquals(listed(), [["kept", 2, 2, undefined], ...others]);
  assertEquals(listed({ stream: "copies" })[0]!.slice(2), [1, "copies"]);
  assertEquals(listed({ stream: "copies" }).slice(1), others);
});

Deno.test("operator: listed replica counts include only healthy, serving voters [SH4]", () => {
  const cluster = start();
  cluster.report("s");
  const list = () => listReplication(cluster.input());
  const item = {
    ...KEY,
    leader: "a",
    desired_replicas: 2,
    current_replicas: 2,
    under_replicated: false,
  };
  assertEquals(list(), { under_replicated: 0, items: [item] });
  assertEquals(listReplication(cluster.input(), true).items, []);
  cluster.apply([requestMove(cluster.input(), KEY, "c")]);
  assertEquals(list().items[0]!.out_of_sync, [{ node_id: "b", reason: "unreported" }]);
  cluster.report("s");
  assertEquals(list().items, [item]);
  const halt = { reason: "diverged", generation: 2, since_millis: 5 } as const;
  cluster.report("s", { halted: { b: halt } });
  const short = { ...item, current_replicas: 1, under_replicated: true };
  assertEquals(list().items, [{ ...short, halted: [{ node_id: "b", ...halt }] }]);
  cluster.kill("a");
  assertEquals([list().items[0]!.current_replicas, list().items[0]!.unavailable], [0, true]);
  cluster.assignments.clear();
  assertEquals(list(), {
    under_replicated: 1,
    items: [{ ...short, leader: null, current_replicas: 0, unavailable: true }],
  });
});

Deno.test("operator: after losing a majority, a shard can be forced onto its last replica", () => {
  const cluster = new Cluster(["a", "b", "c", "d"]);
  cluster.streams = [streamOf("s", { replication_factor: 3, consistency: "Quorum" })];
  assign(cluster, ["b", "c"], 4);
  cluster.report("s");
  const keep = (id: string) => keepReplica(cluster.input(), KEY, id);
  assertRefused("not_stranded", () => keep("c"));
  cluster.kill("a");
  assertRefused("not_stranded", () => keep("c"));
  cluster.kill("b");
  assertRefused("unknown_node", () => keep("d"));
  assertRefused("destination_not_live", () => keep("a"));
  const step = keep("c");
  assertEquals([step.assignment.leader, step.assignment.replicas], ["c", []]);
  assertEquals([step.action, typeof step.kept_below], ["keep", "number"]);
  cluster.apply([step]);
  cluster.report("s");
  cluster.wait(1_000_000);
  assertEquals(cluster.pass(), { "s/0": "restore" });
  assertEquals(cluster.at("s").joining_is_learner, true, "newcomers copy before they count");
});
