// A shard's replica set after brokers die, drain or halt (spec/replication.md §9.5, §13).

import { assert, assertEquals } from "@std/assert";
import type { Stream } from "../model/records.ts";
import { trackJoins } from "./join_progress.ts";
import { abandonShard } from "./operator_moves.ts";
import { Cluster, streamOf } from "./testing/placement_fixture.ts";
import { plan } from "./plan.ts";
import { keyText } from "./shard.ts";

const KEY = { tenant_id: "t1", namespace: "ns", stream: "s", shard: 0, kind: "stream" } as const;
const setOf = (cluster: Cluster) => [cluster.at("s").leader, ...cluster.at("s").replicas].sort();

/** Creates a cluster with one stream, led by `a`; `d` and `e` are spare brokers. */
function start(changes: Partial<Stream> = {}, replicas = ["b", "c"]): Cluster {
  const cluster = new Cluster(["a", ...replicas, "d", "e"]);
  cluster.streams.push(streamOf("s", { consistency: "Quorum", replication_factor: 3, ...changes }));
  const set = { leader: "a", replicas, generation: 1, state: "active" } as const;
  cluster.assignments.set("t1/ns/s/0/stream", { ...KEY, ...set });
  cluster.report("s");
  return cluster;
}

/** Stores the leader's report, runs a placement pass, and returns its action for the shard. */
function step(cluster: Cluster, report: Parameters<Cluster["report"]>[1] = {}) {
  cluster.report("s", report);
  return cluster.pass()["s/0"];
}

Deno.test("a failover promotes only a replica, never another broker [FO6 FO7 FO14]", () => {
  for (const consistency of ["Quorum", "Leader"] as const) {
    const cluster = start({ consistency });
    cluster.kill("a", "b", "c");
    assertEquals([step(cluster), cluster.at("s").leader], [
      "unplaceable: no caught-up replica",
      "a",
    ]);
    cluster.join("c");
    assertEquals([step(cluster), cluster.at("s").leader], ["place", "c"]);
    if (consistency === "Leader") continue;
    cluster.wait(1e9);
    cluster.pass();
    assertEquals(setOf(cluster), ["a", "b", "c"], "it has not opened");
  }
});

Deno.test("a shard waits for its only replica until it is abandoned [FO8]", () => {
  const cluster = start({ replication_factor: 1 }, []);
  cluster.kill("a", "e");
  cluster.wait(1e9);
  assertEquals(step(cluster), "unplaceable: owner unavailable");
  cluster.apply([abandonShard(cluster.input(), KEY)]);
  assertEquals(setOf(cluster), ["d"]);
});

Deno.test("a draining replica stays until the others have the newest records [ME1 ME2]", () => {
  const cluster = start();
  cluster.kill("e");
  cluster.set("draining", ["c"]);
  assertEquals([step(cluster), step(cluster)], ["reseat", "admit"]);
  // If `d` replaced `c` now, `b` and `d` would form a majority that lacks the last acked record.
  const early = { caught_up: ["c"], offsets: { b: 4999, c: 5000, d: 4999 } };
  assertEquals(step(cluster, early), "waiting: destination catching up");
  assertEquals(setOf(cluster), ["a", "b", "c", "d"]);
  assertEquals([step(cluster), setOf(cluster)], ["seat", ["a", "b", "d"]]);
});

Deno.test("a lost replica is replaced even if its first replacement dies [ME3]", () => {
  for (const steps of [["restore"], ["restore", "admit"]]) {
    const cluster = start();
    cluster.kill("c");
    cluster.wait(300_000);
    assertEquals(steps.map(() => step(cluster)), steps);
    const first = cluster.at("s").joining!;
    cluster.kill(first);
    cluster.settle();
    assertEquals(setOf(cluster), ["a", "b", first === "d" ? "e" : "d"]);
  }
});

Deno.test("a third replica that is being added is kept, with or without a failover [ME4]", () => {
  for (const last of ["seat", "place"]) {
    const cluster = start({}, ["b"]);
    cluster.kill("e");
    assertEquals(step(cluster), "restore");
    // Up to 0.4.0, a control plane let it vote one step before it was seated.
    const { joining_is_learner: _, ...voting } = cluster.at("s");
    cluster.assignments.set(keyText(voting), voting);
    if (last === "place") cluster.kill("a");
    assertEquals([step(cluster), setOf(cluster)], [last, ["a", "b", "d"]]);
  }
});

Deno.test("a shard is not moved to a halted replica, which is later replaced [ME5]", () => {
  const cluster = start({ replication_factor: 2 }, ["b"]);
  const halt = {
    reason: "needs_bootstrap",
    generation: 1,
    since_millis: cluster.nowMillis,
  } as const;
  const halted = { caught_up: [], offsets: {}, halted: { b: halt } };
  cluster.kill("d", "e");
  cluster.set("draining", ["a"]);
  assert(step(cluster, halted)?.startsWith("waiting"));
  cluster.set("live", ["a", "d"]);
  cluster.wait(299_999);
  assertEquals(step(cluster, halted), undefined);
  cluster.wait(1);
  const steps = [step(cluster, halted)];
  while (steps.length < 3) steps.push(step(cluster, { ...halted, offsets: { d: 5000 } }));
  assertEquals([steps, setOf(cluster)], [["restore", "admit", "seat"], ["a", "d"]]);
});

Deno.test("a damaged replica is replaced within seconds", () => {
  const cluster = start({ replication_factor: 2 }, ["b"]);
  const halt = { reason: "diverged", generation: 1, since_millis: cluster.nowMillis } as const;
  const halted = { caught_up: [], offsets: {}, halted: { b: halt } };
  cluster.report("s");
  cluster.wait(4999);
  assertEquals(step(cluster, halted), undefined);
  cluster.wait(1);
  assertEquals(step(cluster, halted), "restore");
});

Deno.test("a replica whose copying stalls frees its move slot for another shard [ME6]", () => {
  const cluster = start({}, ["b"]);
  cluster.streams.push({ ...cluster.streams[0]!, stream: "t" });
  const other = { ...cluster.at("s"), stream: "t", leader: "d" };
  cluster.assignments.set("t1/ns/t/0/stream", other);
  const report = () => {
    for (const name of ["s", "t"]) cluster.report(name, { caught_up: ["b"], offsets: { b: 5000 } });
  };
  const copying = () => ["s", "t"].filter((name) => cluster.at(name).joining !== undefined);
  report();
  cluster.pass();
  assertEquals(copying(), ["s"]);
  report();
  const joinPositions = trackJoins(new Map(), cluster.input());
  cluster.wait(120_001);
  report();
  cluster.apply(plan({ ...cluster.input(), joinPositions }));
  report();
  cluster.pass();
  assertEquals(copying(), ["t"]);
});
