// Lost or missing replicas are rebuilt while the shard serves (spec/controlplane.md §9.6,
// spec/replication.md §13).

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { JoinPosition, PlacementPolicy } from "./input.ts";
import { trackJoins } from "./join_progress.ts";
import { placed, QUORUM, replicasOf, streamOf } from "./testing/placement_fixture.ts";
import { openPass } from "./pass.ts";
import { plan } from "./plan.ts";
import { remedyFor } from "./remedy.ts";
import { keyText } from "./shard.ts";

const SETTLING = { "s/0": "waiting: followers catching up" };
const WAITS = { "s/0": "waiting: destination catching up" };

Deno.test("restore: a new replica joins as a learner, and votes once it catches up", () => {
  const cluster = placed(["a", "b"], QUORUM);
  cluster.report("s");
  const [, old] = replicasOf(cluster) as [string, string];
  cluster.join("new");
  const report = (offsets: Record<string, number>) =>
    cluster.report("s", { caught_up: [], offsets, leader_offset: 5000 });
  assertEquals(cluster.pass(), { "s/0": "restore" });
  const { joining, joining_is_learner, replicas } = cluster.at("s");
  assertEquals([joining, joining_is_learner, replicas], ["new", true, [old, "new"]]);
  report({ [old]: 5000, new: 3999 });
  assertEquals(cluster.pass(), WAITS, "it lacks too much");
  report({ [old]: 5000, new: 4000 });
  assertEquals(cluster.pass(), { "s/0": "seat" });
  const seated = cluster.at("s");
  assertEquals([seated.joining, seated.joining_is_learner], [undefined, undefined]);
  assertEquals(cluster.pass(), {});
  cluster.join("fourth");
  cluster.streams = [streamOf("s", { ...QUORUM, replication_factor: 4 })];
  report({ [old]: 4999, new: 4999 });
  assertEquals(cluster.pass(), SETTLING, "the leader alone has what it began with");
  report({ [old]: 4999, new: 5000 });
  assertEquals(cluster.pass(), { "s/0": "restore" });
});

Deno.test("restore: a single-replica shard gains replicas while it is written to", () => {
  const cluster = placed(["a", "b"], { ...QUORUM, replication_factor: 1 });
  cluster.streams = [streamOf("s", { ...QUORUM, replication_factor: 2 })];
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "restore" });
  const [joining] = cluster.at("s").replicas as [string];
  // Every report shows the joining replica three records behind the leader.
  const report = (leader_offset: number) =>
    cluster.report("s", {
      caught_up: [],
      offsets: { [joining]: leader_offset - 3 },
      leader_offset,
    });
  report(5000);
  assertEquals(cluster.pass(), { "s/0": "seat" });
  assertEquals([cluster.at("s").joining, cluster.at("s").replicas], [undefined, [joining]]);
});

Deno.test("restore: a joining replica that makes no progress for two minutes is dropped", () => {
  const cluster = placed(["a", "b", "c", "d"], QUORUM);
  const lost = cluster.at("s").replicas[0]!;
  cluster.kill(lost);
  cluster.wait(300_000);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "restore" });
  const { joining } = cluster.at("s");
  let joinPositions: Map<string, JoinPosition> = new Map();
  const look = () => {
    cluster.report("s", { caught_up: [], offsets: { [joining!]: 7 } });
    joinPositions = trackJoins(joinPositions, cluster.input());
    return plan({ ...cluster.input(), joinPositions }).map(({ action }) => action);
  };
  assertEquals(look(), ["waiting"]);
  cluster.wait(120_000);
  assertEquals(look(), ["waiting"]);
  cluster.wait(1);
  assertEquals(look(), ["stalled"]);
});

Deno.test("restore: a wiped replica is rebuilt on its own broker if no other is available", () => {
  const cluster = placed(["a", "b", "c"], QUORUM);
  const empty = cluster.at("s").replicas[0]!;
  const halt = {
    reason: "needs_bootstrap",
    generation: 1,
    since_millis: cluster.nowMillis,
  } as const;
  const report = () => cluster.report("s", { halted: { [empty]: halt } });
  report();
  assertEquals(cluster.pass(), {}, "its old directory may come back");
  cluster.wait(300_000);
  report();
  assertEquals(cluster.pass(), { "s/0": "restore" });
  const { joining, joining_is_learner, replacing, replicas } = cluster.at("s");
  assertEquals([joining, joining_is_learner, replacing], [empty, true, undefined]);
  assertEquals(replicas.length, 2);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "seat" });
  cluster.report("s");
  assertEquals([cluster.pass(), replicasOf(cluster).length], [{}, 3]);
});

Deno.test("restore: a joining replica that dies is kept if it may hold committed records", () => {
  const cluster = placed(["a", "b"], { ...QUORUM, replication_factor: 2 });
  cluster.report("s");
  const [, lost] = replicasOf(cluster) as [string, string];
  cluster.kill(lost);
  cluster.join("c");
  cluster.join("d");
  cluster.wait(300_000);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "restore" });
  const joining = cluster.at("s").joining!;
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "admit" });
  cluster.report("s");
  // The dead joining replica is not dropped: some records may exist only on it and the leader.
  cluster.kill(joining);
  assertEquals(cluster.pass(), WAITS);
  cluster.join(joining);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "seat" });
  assert(!replicasOf(cluster).includes(lost));
});

Deno.test("restore: an election that waits for a replaced data directory gets a remedy", () => {
  const cluster = placed(["a", "b", "c"], QUORUM);
  const assignment = cluster.at("s");
  const wiped = assignment.replicas[0]!;
  cluster.assignments.set(keyText(assignment), { ...assignment, stores: { [wiped]: "old" } });
  const since_millis = cluster.nowMillis;
  const halted = { [wiped]: { reason: "needs_bootstrap", generation: 1, since_millis } } as const;
  const remedy = () => {
    const pass = openPass(cluster.input());
    return remedyFor(pass, pass.shards[0]!);
  };
  cluster.report("s", { halted });
  assertEquals(remedy(), undefined);
  cluster.wait(60_000);
  assertMatch(remedy()!, new RegExp(`^put back the data directory of ${wiped}, .* --keep `));
  cluster.report("s", { halted });
  assertEquals(remedy(), undefined, "the leader has won its election");
});

const MIB = 1024 * 1024;

/** 100 shards that lack a replica. Returns a function that runs a pass and counts the changes. */
function shortOfReplicas(report: { leader_bytes?: number }, policy: Partial<PlacementPolicy> = {}) {
  const cluster = placed(["a", "b"], { ...QUORUM, shards: 100 });
  cluster.policy = { ...cluster.policy, ...policy };
  cluster.join("new");
  return (isBehind = false) => {
    const behind = { caught_up: [], offsets: {} };
    cluster.report("s", { ...report, ...isBehind && behind });
    cluster.pass();
    const all = [...cluster.assignments.values()];
    const count = (reason: string) => all.filter((each) => each.move_reason === reason).length;
    return { restores: count("restore"), moves: count("balance") };
  };
}

Deno.test("restore: replicas are rebuilt together within a byte budget, and in a slot", () => {
  for (const [leader_bytes, restores] of [[0, 65], [MIB, 65], [10 * MIB, 7], [65 * MIB, 1]]) {
    const pass = shortOfReplicas({ leader_bytes: leader_bytes! });
    assertEquals(pass(), { restores, moves: 0 }, `${leader_bytes} bytes`);
    assertEquals(pass(true), { restores, moves: 0 }, "running restores still count");
  }
});

Deno.test("restore: a shard beyond the budget, or of unknown size, needs a move slot", () => {
  const started = (...given: Parameters<typeof shortOfReplicas>) => {
    const { restores, moves } = shortOfReplicas(...given)();
    return restores + moves;
  };
  assertEquals(started({}), 1);
  assertEquals(started({ leader_bytes: 65 * MIB }, { maxConcurrentMoves: 3 }), 3);
  assertEquals(started({ leader_bytes: MIB }, { restoreBudgetBytes: 0 }), 1);
  assertEquals(started({ leader_bytes: MIB }, { maxConcurrentMoves: 0 }), 0);
});

Deno.test("lowering the replication factor drops replicas one at a time, keeping a quorum", () => {
  const cluster = placed(["a", "b", "c"], QUORUM);
  const [leader, inSync, behind] = replicasOf(cluster) as [string, string, string];
  cluster.streams = [streamOf("s", { ...QUORUM, replication_factor: 1 })];
  assertEquals(cluster.pass(), {}, "the leader has not reported");
  const offsets = { [inSync]: 5000, [behind]: 5000 };
  cluster.report("s", { caught_up: [], offsets });
  assertEquals(cluster.pass(), { "s/0": "waiting: followers catching up" });
  cluster.report("s", { caught_up: [inSync], offsets });
  assertEquals(cluster.pass(), { "s/0": "seat" });
  assertEquals(replicasOf(cluster), [leader, inSync]);
  assertEquals(cluster.pass(), {});
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "seat" });
  assertEquals([replicasOf(cluster), cluster.pass()], [[leader], {}]);
});

Deno.test("restore: the survivor of two replicas continues if it has every record", () => {
  for (const isSettled of [true, false]) {
    const cluster = placed(["a", "b"], { ...QUORUM, replication_factor: 2 });
    const [lost, left] = replicasOf(cluster) as [string, string];
    cluster.report("s", { caught_up: [], offsets: { [left]: isSettled ? 5000 : 4999 } });
    cluster.kill(lost);
    assertEquals(cluster.pass(), { "s/0": "place" });
    assertEquals(replicasOf(cluster), [left, lost]);
    // The leader cannot open the shard without its dead follower. After the replacement delay, that
    // follower is dropped only if a majority had the records from before that generation.
    cluster.wait(279_999);
    assertEquals(cluster.pass(), {});
    cluster.wait(1);
    assertEquals(cluster.pass(), isSettled ? { "s/0": "halted" } : {});
    assertEquals(replicasOf(cluster), isSettled ? [left] : [left, lost]);
  }
});
