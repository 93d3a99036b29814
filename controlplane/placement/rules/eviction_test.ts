// Evicting a broker's replicas, and the advice shown when a shard needs an operator.

import { assert, assertEquals } from "@std/assert";
import { planEviction } from "./eviction.ts";
import { listReplication } from "../listings.ts";
import { keepReplica } from "../operator_moves.ts";
import { Cluster, streamOf } from "../testing/placement_fixture.ts";

function start(brokers: readonly string[], replication_factor = 3, shards = 1): Cluster {
  const cluster = new Cluster(brokers);
  cluster.streams = [streamOf("s", { replication_factor, shards, consistency: "Quorum" })];
  cluster.settle();
  return cluster;
}

Deno.test("eviction removes a draining or dead broker's replicas, even with no replacement", () => {
  for (const brokers of [["a", "b", "c"], ["a", "b", "c", "d"]]) {
    for (const isDead of [false, true]) {
      const cluster = start(brokers, 3, 4);
      assertEquals(planEviction(cluster.input(), "c").steps, []);
      if (isDead) cluster.kill("c");
      else cluster.set("draining", ["c"]);
      cluster.settle();
      const { steps } = planEviction(cluster.input(), "c");
      assertEquals(steps.length > 0, isDead || brokers.length === 3);
      cluster.apply(steps);
      cluster.report("s");
      cluster.settle();
      assertEquals(planEviction(cluster.input(), "c").shards, []);
      for (const { replicas } of cluster.assignments.values()) {
        assertEquals(replicas.length, brokers.length - 2);
      }
    }
  }
});

Deno.test("evicting a follower waits until the other follower has caught up", () => {
  const cluster = start(["a", "b", "c"]);
  const leaving = cluster.at("s").replicas[0]!;
  cluster.set("draining", [leaving]);
  cluster.report("s", { caught_up: [leaving] });
  const { steps, shards } = planEviction(cluster.input(), leaving);
  assertEquals([steps, shards[0]!.reason], [[], "followers catching up"]);
});

Deno.test("a shard whose only replica is gone suggests a recovery command", () => {
  const cluster = start(["a", "b"], 1);
  const { leader } = cluster.at("s");
  assertEquals(listReplication(cluster.input()).items[0]!.remedy, undefined);
  cluster.kill(leader);
  assertEquals(
    planEviction(cluster.input(), leader).shards[0]!.remedy,
    `start ${leader}, or lose its records: felix shard abandon t1/ns/s/0`,
  );
});

Deno.test("the suggested `abandon --keep` is accepted for a restored shard with no leader", () => {
  const cluster = start(["a", "b", "c"]);
  const lost = cluster.at("s").replicas[0]!;
  cluster.kill(lost);
  // Each replica restored from a backup gives up leadership once, because it may lack records.
  for (let resigned = 0; resigned < 2; resigned++) {
    const { leader, generation } = cluster.at("s");
    const halted = {
      [leader]: { reason: "needs_bootstrap", generation, since_millis: 0 },
    } as const;
    cluster.report("s", { caught_up: [], offsets: {}, halted });
    cluster.pass();
  }
  const { leader } = cluster.at("s");
  const { remedy } = listReplication(cluster.input()).items[0]!;
  assert(remedy?.endsWith(`felix shard abandon t1/ns/s/0 --keep ${leader}`), remedy);
  assertEquals(keepReplica(cluster.input(), cluster.at("s"), leader).assignment.replicas, []);
});

Deno.test("a shard whose election waits for a lost replica is listed with a remedy", () => {
  const cluster = start(["a", "b", "c"]);
  const { leader, replicas: [lost] } = cluster.at("s");
  const remedy = () => listReplication(cluster.input()).items[0]!.remedy;
  cluster.kill(lost!);
  assertEquals(remedy(), undefined);
  cluster.wait(40_000);
  assert(remedy()?.includes("felix shard abandon t1/ns/s/0 --keep"));
  assertEquals(keepReplica(cluster.input(), cluster.at("s"), leader).assignment.replicas, []);
  cluster.report("s");
  assertEquals(remedy(), undefined);
});
