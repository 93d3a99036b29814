// Moves and failovers step by step: what is written when, and what happens when a broker dies in
// each step (spec/controlplane.md §17 tests 6 and 7).

import { assert, assertEquals } from "@std/assert";
import type { ReplicaReport, Stream } from "../model/records.ts";
import { shardOf } from "../state/testing/machine_fixture.ts";
import { trackTails } from "./in_sync.ts";
import { trackJoins } from "./join_progress.ts";
import { listReplication } from "./listings.ts";
import { keepReplica, requestMove } from "./operator_moves.ts";
import {
  cacheOf,
  Cluster,
  placed,
  QUORUM,
  replicasOf,
  streamOf,
} from "./testing/placement_fixture.ts";
import { plan } from "./plan.ts";
import { keyText } from "./shard.ts";

const other = (cluster: Cluster) =>
  [...cluster.nodes.keys()].find((id) => !replicasOf(cluster).includes(id))!;

/** A cluster with one shard whose leader is draining; also returns that leader's id. */
function draining(brokers: number, changes: Partial<Stream> = {}): [Cluster, string] {
  const cluster = placed(["a", "b", "c", "d", "e"].slice(0, brokers), changes);
  cluster.report("s");
  const { leader } = cluster.at("s");
  cluster.set("draining", [leader]);
  return [cluster, leader];
}

Deno.test("moves: a single-replica shard is copied, stops writes, then changes leader", () => {
  for (const consistency of ["Leader", "Quorum"] as const) {
    const [cluster, old] = draining(2, { consistency });
    const destination = other(cluster);
    const { nowMillis } = cluster;
    assertEquals(cluster.pass(), { "s/0": "stage" });
    const { successor, successor_is_learner, move_started_at_millis, move_reason, state } = cluster
      .at("s");
    assertEquals([successor, successor_is_learner], [destination, true]);
    assertEquals([move_started_at_millis, move_reason, state], [nowMillis, "drain", "assigning"]);

    const catchingUp = { "s/0": "waiting: destination catching up" };
    assertEquals(cluster.pass(), catchingUp);
    cluster.report("s", { caught_up: [], offsets: { [destination]: 3999 } });
    assertEquals(cluster.pass(), catchingUp);
    cluster.report("s", { caught_up: [], offsets: { [destination]: 4000 } });
    assertEquals(cluster.pass(), { "s/0": "fence" });
    assertEquals([cluster.at("s").state, cluster.at("s").successor], ["draining", destination]);

    // Placement ignores the leader's last report: it predates the generation that stopped writes.
    assertEquals(cluster.pass(), { "s/0": "waiting: leader stopping" });
    cluster.report("s", { drained: false });
    assertEquals(cluster.pass(), { "s/0": "waiting: leader stopping" });
    cluster.report("s");
    cluster.set("left", [old]);
    assertEquals(cluster.pass(), { "s/0": "cut_over" });
    const { generation, ...after } = cluster.at("s");
    assertEquals(generation, 4);
    assertEquals(after, {
      tenant_id: "t1",
      namespace: "ns",
      stream: "s",
      shard: 0,
      kind: "stream",
      leader: destination,
      replicas: [],
      state: "assigning",
    });
    assertEquals(cluster.pass(), {});
  }
});

Deno.test("moves: a busy shard stops writes once the destination lags by at most a second", () => {
  const [cluster] = draining(2);
  const destination = other(cluster);
  assertEquals(cluster.pass(), { "s/0": "stage" });
  const report = (tail: number, lag: number) =>
    cluster.report("s", {
      caught_up: [],
      leader_offset: tail,
      offsets: { [destination]: tail - lag },
    });
  report(100_000, 3000);
  let recentTails = trackTails(cluster.input());
  const actionAt = (tail: number, lag: number) => {
    report(tail, lag);
    return plan({ ...cluster.input(), recentTails })[0]!.action;
  };
  cluster.nowMillis += 5000;
  assertEquals(actionAt(150_000, 3000), "waiting", "the write rate is not known yet");
  recentTails = trackTails({ ...cluster.input(), recentTails });
  assertEquals([actionAt(150_000, 10_001), actionAt(150_000, 10_000)], ["waiting", "fence"]);
  cluster.nowMillis += 31_000;
  assertEquals(actionAt(150_000, 3000), "waiting", "the samples are too old");
});

Deno.test("moves: an in-sync follower takes over, then the old leader leaves", () => {
  const [cluster, old] = draining(4, QUORUM);
  const fourth = other(cluster);
  assertEquals(cluster.pass(), { "s/0": "fence" });
  assertEquals(cluster.at("s").successor_is_learner, undefined);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "cut_over" });
  // The old leader stays in the replica set until its replacement has the records.
  assert(cluster.at("s").replicas.includes(old));
  assertEquals(cluster.pass(), { "s/0": "waiting: leader has not reported" });
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "reseat" });
  const { joining, replacing, replicas } = cluster.at("s");
  assertEquals([joining, replacing, replicas.length], [fourth, old, 3]);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "admit" });
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "seat" });
  assertEquals(replicasOf(cluster).length, 3);
  assert(!replicasOf(cluster).includes(old));
});

Deno.test("moves: moving a Quorum shard replaces its leader and keeps its followers", () => {
  const [cluster, old] = draining(5, QUORUM);
  const followers = cluster.at("s").replicas;
  // Give the followers their share of leaders, so that the move goes to a broker with no replica.
  cluster.report("s", { caught_up: [] });
  cluster.streams = [...cluster.streams, streamOf("x"), streamOf("y")];
  const place = (name: string, leader: string) => {
    cluster.assignments.set(`t1/ns/${name}/0/stream`, {
      ...shardOf(name),
      leader,
      replicas: [],
      generation: 1,
      state: "assigning",
    });
  };
  followers.forEach((id, index) => place(index === 0 ? "x" : "y", id));
  assertEquals(cluster.pass(), { "s/0": "stage" });
  const { successor } = cluster.at("s");
  assert(!followers.includes(successor!));
  cluster.report("s");
  cluster.pass();
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "cut_over" });
  assertEquals(replicasOf(cluster).sort(), [successor!, ...followers].sort());
  assert(!replicasOf(cluster).includes(old));
});

Deno.test("moves: a dead or failed destination is dropped, even once writes have stopped", () => {
  const [cluster, old] = draining(3);
  cluster.pass();
  const first = cluster.at("s").successor!;
  cluster.kill(first);
  assertEquals(cluster.pass(), { "s/0": "abandon" });
  assertEquals([cluster.at("s").replicas, cluster.at("s").move_started_at_millis], [[], undefined]);
  assertEquals(cluster.pass(), { "s/0": "stage" });
  const second = cluster.at("s").successor!;
  assert(second !== first);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "fence" });
  cluster.kill(second);
  assertEquals(cluster.pass(), { "s/0": "abandon" });
  assertEquals([cluster.at("s").state, cluster.at("s").replicas], ["draining", []]);
  assertEquals(cluster.pass(), { "s/0": "waiting: leader stopping" });
  // No other broker has the records, so the old leader takes the shard back.
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "cut_over" });
  assertEquals(cluster.at("s").leader, old);

  cluster.join(first);
  assertEquals(cluster.pass(), { "s/0": "stage" });
  const { generation } = cluster.at("s");
  const halt = { reason: "diverged", generation, since_millis: cluster.nowMillis } as const;
  cluster.report("s", { caught_up: [], halted: { [first]: halt } });
  assertEquals(cluster.pass(), { "s/0": "halted" });
  assertEquals(cluster.pass(), { "s/0": "waiting: no destination" });
  cluster.wait(300_000);
  assertEquals(cluster.pass(), { "s/0": "stage" });
  assertEquals(cluster.pass(), { "s/0": "waiting: destination catching up" });
});

Deno.test("moves: no acknowledged record is lost if the only replica dies at any step", () => {
  const [cluster, old] = draining(2);
  cluster.pass();
  const destination = cluster.at("s").successor!;
  const dieAndReturn = () => {
    cluster.kill(old);
    assertEquals(cluster.pass(), { "s/0": "unplaceable: owner unavailable" });
    cluster.set("draining", [old]);
  };
  dieAndReturn();
  // A report that the destination is in sync is not enough to fail over to it: the leader may have
  // acknowledged more records since.
  cluster.report("s");
  dieAndReturn();
  assertEquals(cluster.pass(), { "s/0": "fence" });
  cluster.report("s", { drained: false });
  dieAndReturn();
  cluster.report("s");
  cluster.kill(old);
  assertEquals([cluster.pass(), replicasOf(cluster)], [{ "s/0": "cut_over" }, [destination]]);
  const { state, successor, move_reason } = cluster.at("s");
  assertEquals([state, successor, move_reason], ["assigning", undefined, undefined]);
});

Deno.test("failover: at every step of a move, an unreachable leader is replaced", () => {
  for (const consistency of ["Quorum", "Leader"] as const) {
    for (const isFenced of [false, true]) {
      const [cluster] = draining(4, { ...QUORUM, consistency });
      const [old, first, second] = replicasOf(cluster) as [string, string, string];
      cluster.apply([requestMove(cluster.input(), cluster.at("s"), other(cluster))]);
      cluster.report("s");
      if (isFenced) assertEquals(cluster.pass(), { "s/0": "fence" });
      cluster.suspects = { [first]: [old], [second]: [old] };
      assertEquals(cluster.pass(), { "s/0": "place" });
      assert([first, second].includes(cluster.at("s").leader));
      assertEquals(replicasOf(cluster).sort(), [old, first, second].sort());
    }
  }
});

Deno.test("moves: no handover begins to a broker that its peers cannot reach", () => {
  const [cluster, leader] = draining(2, { replication_factor: 2 });
  const suspects = { [leader]: [...cluster.at("s").replicas] };
  cluster.suspects = suspects;
  assertEquals(cluster.pass(), { "s/0": "waiting: no destination" });
  cluster.suspects = {};
  assertEquals(cluster.pass(), { "s/0": "fence" });
  cluster.suspects = suspects;
  assertEquals([cluster.pass(), cluster.at("s").successor], [{ "s/0": "stalled" }, undefined]);
});

Deno.test("failover: a leader that merely restarted also leads the next generation", () => {
  for (const replication_factor of [2, 3]) {
    const [cluster, old] = draining(3, { replication_factor });
    cluster.set("live", [old]);
    const before = replicasOf(cluster);
    const [[key, { leader_offset: _, ...report }]] = [...cluster.reports] as [
      [string, ReplicaReport],
    ];
    const halted = {
      [old]: { reason: "needs_bootstrap", generation: 1, since_millis: 0 },
    } as const;
    cluster.reports.set(key, { ...report, caught_up: [], offsets: { [old]: 7 }, halted });
    assertEquals([cluster.pass(), cluster.pass()], [{ "s/0": "place" }, {}]);
    assertEquals([replicasOf(cluster), cluster.at("s").generation], [before, 2]);
  }
});

Deno.test("a shard forced onto one replica keeps `abandoned_generation` as replicas join", () => {
  const [cluster, kept] = draining(3, QUORUM);
  const { replicas } = cluster.at("s");
  cluster.kill(...replicas);
  cluster.apply([keepReplica(cluster.input(), cluster.at("s"), kept)]);
  cluster.set("live", [kept, ...replicas]);
  cluster.settle();
  assertEquals([replicasOf(cluster).length, cluster.at("s").abandoned_generation], [3, 1]);
});

Deno.test("first placement: a Quorum shard waits until a majority of its brokers is live", () => {
  const cluster = new Cluster(["a", "b", "c"]);
  cluster.streams = [streamOf("s", QUORUM)];
  cluster.kill("b");
  cluster.set("left", ["c"]);
  assertEquals(cluster.pass(), { "s/0": "unplaceable: too few live nodes for a quorum" });
  cluster.set("live", ["b"]);
  cluster.pass();
  assertEquals(replicasOf(cluster).sort(), ["a", "b", "c"]);

  const small = new Cluster(["a"]);
  small.streams = cluster.streams;
  small.pass();
  assertEquals([replicasOf(small), listReplication(small.input()).under_replicated], [["a"], 1]);
});

Deno.test("failover: a halted leader is replaced even if no follower is reported in sync", () => {
  const [cluster, old] = draining(3, QUORUM);
  cluster.policy = { ...cluster.policy, promoteRequireReport: true };
  const halt = { reason: "needs_bootstrap", generation: 1, since_millis: 0 } as const;
  cluster.report("s", { caught_up: [], halted: { [old]: halt } });
  assertEquals(cluster.pass(), { "s/0": "place" });
});

Deno.test("moves: a slow move times out, and other shards move before it is retried", () => {
  const [cluster] = draining(2);
  cluster.pass();
  const started = cluster.nowMillis;
  cluster.wait(1_800_000);
  assertEquals(cluster.pass(), { "s/0": "waiting: destination catching up" });
  cluster.wait(1);
  assertEquals(cluster.pass(), { "s/0": "timed_out" });
  const { replicas, successor, move_started_at_millis } = cluster.at("s");
  assertEquals([replicas, successor, move_started_at_millis], [[], undefined, started]);
  cluster.streams = [...cluster.streams, streamOf("z")];
  const key = { ...cluster.at("s"), stream: "z", generation: 1 };
  const { move_started_at_millis: _, ...placed } = key;
  cluster.assignments.set("t1/ns/z/0/stream", placed);
  assertEquals(cluster.pass(), { "s/0": "waiting: move slot", "z/0": "stage" });
});

Deno.test("moves: a move never times out once it has stopped writes", () => {
  const [cluster] = draining(2);
  cluster.pass();
  cluster.report("s");
  cluster.pass();
  cluster.wait(1e9);
  assertEquals(cluster.pass(), { "s/0": "waiting: leader stopping" });
});

Deno.test("moves: once the leader stops writes, a destination may stall for only 15 s", () => {
  const [cluster, old] = draining(2);
  cluster.pass();
  cluster.report("s");
  cluster.pass();
  let joinPositions = trackJoins(new Map(), cluster.input());
  const after = (waitMs: number, offset?: number) => {
    cluster.wait(waitMs);
    const offsets = { [cluster.at("s").successor!]: offset! };
    if (offset !== undefined) cluster.report("s", { drained: false, caught_up: [], offsets });
    joinPositions = trackJoins(joinPositions, cluster.input());
    const steps = plan({ ...cluster.input(), joinPositions });
    cluster.apply(steps);
    return steps[0]!.action;
  };
  assertEquals(after(20_000), "waiting", "the leader has not stopped");
  assertEquals([after(0, 7), after(20_000, 8), after(15_000, 8)], Array(3).fill("waiting"));
  assertEquals(after(1, 8), "stalled");
  cluster.report("s");
  assertEquals([cluster.pass(), cluster.at("s").leader], [{ "s/0": "cut_over" }, old]);
});

Deno.test("moves: limits and pauses block new moves, not running ones", () => {
  const start = () => {
    const cluster = new Cluster(["a"]);
    cluster.streams = ["s", "t", "u"].map((name) => streamOf(name));
    cluster.pass();
    cluster.join("b");
    cluster.join("c");
    cluster.set("draining", ["a"]);
    return cluster;
  };
  const slot = "waiting: move slot";
  assertEquals(start().pass(), { "s/0": "stage", "t/0": slot, "u/0": slot });
  const none = start();
  none.policy = { ...none.policy, maxConcurrentMoves: 0 };
  assertEquals(none.pass(), { "s/0": slot, "t/0": slot, "u/0": slot });
  const perNode = start();
  perNode.policy = { ...perNode.policy, maxConcurrentMoves: 9, maxMovesPerNode: 2 };
  assertEquals(perNode.pass(), { "s/0": "stage", "t/0": "stage", "u/0": `${slot} on node` });
  const paused = start();
  paused.pass();
  paused.paused = true;
  paused.report("s");
  const waits = "waiting: paused";
  assertEquals(paused.pass(), { "s/0": "fence", "t/0": waits, "u/0": waits });
});

Deno.test("failover: a Quorum shard changes its leader, not its set of replicas", () => {
  const cluster = placed(["a", "b", "c", "d"], QUORUM);
  const before = replicasOf(cluster);
  const [old, behind, ahead] = before as [string, string, string];
  cluster.report("s", { caught_up: [], offsets: { [behind]: 10, [ahead]: 11 } });
  cluster.wait(1e9);
  cluster.kill(old);
  cluster.policy = { ...cluster.policy, promoteRequireReport: true };
  assertEquals(cluster.pass(), { "s/0": "unplaceable: no caught-up replica" });
  cluster.policy = { ...cluster.policy, promoteRequireReport: false };
  assertEquals(cluster.pass(), { "s/0": "place" });
  assertEquals([cluster.at("s").leader, replicasOf(cluster).sort()], [ahead, before.sort()]);
  // The dead replica is replaced only after `restoreAfterMs`, and not at all if it returns.
  cluster.report("s");
  assertEquals(cluster.pass(), {});
  cluster.wait(300_000);
  cluster.report("s");
  assertEquals(cluster.pass(), { "s/0": "restore" });
  assertEquals(cluster.at("s").replacing, old);
  cluster.join(old);
  assertEquals(cluster.pass(), { "s/0": "abandon" });
  assertEquals(replicasOf(cluster).sort(), before);
});

Deno.test("failover: a learner never leads a Quorum shard", () => {
  const [cluster, old] = draining(2, { consistency: "Quorum" });
  cluster.pass();
  cluster.report("s");
  cluster.kill(old);
  assertEquals(cluster.pass(), { "s/0": "unplaceable: owner unavailable" });

  const growing = placed(["a", "b"], QUORUM);
  growing.report("s");
  const [leader, follower] = replicasOf(growing) as [string, string];
  growing.join("new");
  growing.pass();
  growing.report("s", { caught_up: ["new"], offsets: { new: 5000, [follower]: 1 } });
  growing.kill(leader);
  assertEquals(growing.pass(), { "s/0": "place" });
  assertEquals(replicasOf(growing), [follower, leader]);
});

Deno.test("failover: a replica being added is kept only if a quorum may have included it", () => {
  for (const [factor, stays] of [[3, true], [4, false]] as const) {
    const cluster = placed(["a", "b", "c", "d"].slice(0, factor - 1), {
      consistency: "Quorum",
      replication_factor: factor,
    });
    cluster.report("s");
    const [old] = replicasOf(cluster);
    cluster.join("new");
    assertEquals(cluster.pass(), { "s/0": "restore" });
    // Up to 0.4.0, a control plane let it vote one step before it was seated.
    const { joining_is_learner: _, ...voting } = cluster.at("s");
    cluster.assignments.set(keyText(voting), voting);
    cluster.report("s", { caught_up: [], offsets: { new: 9000 } });
    cluster.kill(old!);
    assertEquals(cluster.pass(), { "s/0": "place" });
    assertEquals(replicasOf(cluster).includes("new"), stays);
    assertEquals([cluster.at("s").leader === "new", cluster.at("s").joining], [stays, undefined]);
  }
});

Deno.test("failover: a Leader-consistency shard promotes the follower with most records", () => {
  const cluster = new Cluster(["a", "b", "c", "d"]);
  cluster.caches = [cacheOf("s", { replication_factor: 3 })];
  cluster.pass();
  const [old, behind, ahead] = replicasOf(cluster) as [string, string, string];
  cluster.report("s", { caught_up: [], offsets: { [behind]: 1, [ahead]: 2 } });
  cluster.kill(old);
  assertEquals(cluster.pass(), { "s/0": "place" });
  assertEquals(replicasOf(cluster), [ahead, old, behind]);
});

Deno.test("failover: at Leader consistency, a sole follower leads only if recently in sync", () => {
  const cluster = new Cluster(["a", "b"]);
  cluster.caches = [cacheOf("s", { replication_factor: 2 })];
  cluster.pass();
  const [old, follower] = replicasOf(cluster) as [string, string];
  cluster.report("s");
  cluster.set("left", [old]);
  assertEquals(cluster.pass(), { "s/0": "waiting: leader stopping" });
  cluster.kill(old);
  cluster.nowMillis += 35_001;
  assertEquals(cluster.pass(), { "s/0": "unplaceable: no caught-up replica" });
  cluster.nowMillis -= 1;
  assertEquals([cluster.pass(), replicasOf(cluster)], [{ "s/0": "place" }, [follower]]);
});

Deno.test("failover: a live leader is replaced if its followers cannot reach it", () => {
  const cluster = placed(["a", "b", "c"], QUORUM);
  cluster.report("s");
  const [old, first, second] = replicasOf(cluster) as [string, string, string];
  cluster.suspects = { [first]: [old] };
  assertEquals(cluster.pass(), {});
  cluster.suspects = { [first]: [old], [second]: [old] };
  assertEquals(cluster.pass(), { "s/0": "place" });
  assertEquals(replicasOf(cluster).sort(), ["a", "b", "c"]);
  assertEquals(cluster.pass(), {});
});

Deno.test("failover: a leader is replaced if cut off while a replica joins, or if diverged", () => {
  const cluster = placed(["a", "b", "c"], { ...QUORUM, replication_factor: 4 });
  cluster.report("s");
  const [old, first, second] = replicasOf(cluster) as [string, string, string];
  cluster.join("new");
  assertEquals(cluster.pass(), { "s/0": "restore" });
  cluster.suspects = { [first]: [old], [second]: [old] };
  assertEquals(cluster.pass(), { "s/0": "place" });
  assertEquals(replicasOf(cluster).sort(), ["a", "b", "c"]);

  cluster.suspects = {};
  const { leader, generation } = cluster.at("s");
  const halted = { [leader]: { reason: "diverged", generation, since_millis: 0 } } as const;
  cluster.report("s", { caught_up: [], offsets: {}, halted });
  assertEquals(cluster.pass(), { "s/0": "place" });
  assertEquals(cluster.at("s").leader === leader, false);
});

Deno.test("failover: a three-replica shard replaces a deregistered leader at once", () => {
  for (const consistency of ["Quorum", "Leader"] as const) {
    const cluster = placed(["a", "b", "c"], { ...QUORUM, consistency });
    cluster.report("s");
    const [old] = replicasOf(cluster) as [string];
    cluster.set("left", [old]);
    assertEquals(cluster.pass(), { "s/0": "place" });
    assertEquals([cluster.at("s").leader === old, replicasOf(cluster).length], [false, 3]);
  }
});

Deno.test("failover: the shards of a stopped broker change their leader only once", () => {
  const cluster = placed(["a", "b", "c"], { ...QUORUM, shards: 12 });
  cluster.report("s");
  cluster.settle();
  cluster.report("s", { offsets: { a: 5000, b: 5000, c: 4999 } });
  cluster.set("left", ["a"]);
  cluster.pass();
  assertEquals(cluster.leads(), { a: 0, b: 6, c: 6 });
});
