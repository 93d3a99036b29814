// A slow or unsteady broker leads only what no other can, and no data moves because of it.

import { assertEquals } from "@std/assert";
import { placed, QUORUM, replicasOf } from "../testing/placement_fixture.ts";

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
