// Which of a broker's replicas count as not in sync with their leader.

import { assertEquals } from "@std/assert";
import { countBehind } from "./listings.ts";
import { Cluster, streamOf } from "./testing/placement_fixture.ts";

Deno.test("a replica counts as out of sync unless a fresh report shows it nearly caught up", () => {
  const cluster = new Cluster(["a", "b", "c"]);
  cluster.streams = [streamOf("orders", { shards: 1, replication_factor: 3 })];
  cluster.settle();
  const { leader, replicas } = [...cluster.assignments.values()][0]!;
  const follower = replicas[0]!;
  const behind = () => [leader, follower].map((node) => countBehind(cluster.input(), node));
  cluster.report("orders");
  assertEquals(behind(), [0, 0]);
  cluster.report("orders", { caught_up: [], offsets: { [follower]: 10 } });
  assertEquals(behind(), [0, 1]);
  cluster.report("orders", { caught_up: [], offsets: { [follower]: 4999 } });
  assertEquals(behind(), [0, 0]);
  cluster.kill(follower);
  assertEquals(behind(), [0, 1]);
  cluster.wait(600_000);
  assertEquals(behind(), [1, 1]);
  assertEquals(countBehind(cluster.input(), "new"), 0);
});
