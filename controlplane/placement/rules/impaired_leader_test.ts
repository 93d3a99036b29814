// A slow or unsteady broker leads only what no other can, and no data moves because of it.

import { assert, assertEquals } from "@std/assert";
import { placed, QUORUM, replicasOf, streamOf } from "../testing/placement_fixture.ts";

for (const sickness of ["slow", "unsteady"] as const) {
  Deno.test(`${sickness} broker: it hands its leaders over, and no replica moves`, () => {
    const cluster = placed(["a", "b", "c", "d", "e", "f"], { ...QUORUM, shards: 30 });
    cluster.report("s");
    cluster.settle();
    const roles = cluster.roles();
    cluster.impaired.set("a", sickness);
    cluster.settle();
    assertEquals([cluster.leads()["a"], cluster.roles()], [0, roles]);
  });

  Deno.test(`${sickness} broker: a failover passes it over, although it is ahead`, () => {
    const cluster = placed(["a", "b", "c"], { ...QUORUM, consistency: "Leader" });
    const [leader, sick, well] = replicasOf(cluster) as [string, string, string];
    cluster.report("s", { offsets: { [sick]: 5000, [well]: 4999 } });
    cluster.impaired.set(sick, sickness);
    cluster.kill(leader);
    cluster.pass();
    assertEquals(cluster.at("s").leader, well);
  });

  Deno.test(`${sickness} broker: it takes a shard that no other can`, () => {
    const cluster = placed(["a"]);
    cluster.join("b");
    cluster.impaired.set("b", sickness);
    cluster.set("draining", ["a"]);
    cluster.report("s");
    cluster.settle();
    assertEquals(cluster.at("s").leader, "b");
  });
}

Deno.test("a slow broker that fsyncs in the background hands over only Quorum shards", () => {
  const cluster = placed(["a", "b", "c"], { ...QUORUM, consistency: "Leader", shards: 6 });
  cluster.streams.push(streamOf("quorum", { ...QUORUM, shards: 6 }));
  cluster.settle();
  const led = (name: string) =>
    [...cluster.assignments.values()].filter((each) => each.stream === name && each.leader === "a");
  const before = led("s");
  assert(before.length > 0 && led("quorum").length > 0);
  cluster.backgroundFsync.set("a", new Set());
  cluster.impaired.set("a", "slow");
  cluster.settle();
  assertEquals([led("s"), led("quorum")], [before, []]);
  cluster.impaired.set("a", "unsteady");
  cluster.settle();
  assertEquals(led("s"), []);
});

Deno.test("balancing takes no shard from a slow disk for which the shard does not wait", () => {
  const cluster = placed(["a", "b", "c"], { ...QUORUM, consistency: "Leader", shards: 6 });
  cluster.report("s");
  cluster.impaired.set("b", "unsteady").set("c", "unsteady");
  cluster.settle();
  cluster.impaired.clear();
  cluster.backgroundFsync.set("a", new Set());
  cluster.impaired.set("a", "slow");
  cluster.settle();
  assertEquals(cluster.leads()["a"], 6);
});
