// A drain holds back a copy that would fill its destination, and shows it
// (spec/controlplane.md §9.12).

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { shardFindings } from "../status/shard_findings.ts";
import { listReplication } from "./listings.ts";
import { GIB, SizedCluster } from "./testing/sized_fixture.ts";

const DRAINS: Record<string, (cluster: SizedCluster, id: string) => void> = {
  "draining broker": (cluster, id) => cluster.set("draining", [id]),
  "last resort": (cluster, id) => cluster.drained.add(id),
};

/** A shard of 50 GiB on all of `ids`, and a further machine whose disk the shard would fill. */
function tight(ids: readonly string[]): SizedCluster {
  const cluster = new SizedCluster();
  for (const id of ids) cluster.addMachine(id, 100);
  cluster.addStream(50, { replication_factor: ids.length });
  cluster.settle();
  cluster.addMachine("small", 52);
  return cluster;
}

function problemOf(cluster: SizedCluster): string | undefined {
  const findings = shardFindings(cluster.input(), listReplication(cluster.input()).items);
  return findings.find(({ code }) => code === "space_missing")?.problem;
}

for (const [name, drain] of Object.entries(DRAINS)) {
  for (const ids of [["a"], ["a", "b", "c"]]) {
    Deno.test(`a ${name} keeps one of ${ids.length} replicas until a disk has space`, () => {
      const cluster = tight(ids);
      const { leader } = cluster.at("s0");
      drain(cluster, leader);
      cluster.settle();
      assertEquals([cluster.held(leader), cluster.held("small")], [50, 0]);
      assertEquals(cluster.at("s0").leader === leader, ids.length === 1);
      const { under_replicated, items } = listReplication(cluster.input(), true);
      assertEquals(under_replicated, 0);
      assertEquals(items.map(({ awaited_bytes }) => awaited_bytes), [50 * GIB]);
      assertStringIncludes(problemOf(cluster) ?? "", "50 GiB");
      cluster.disks.set("small", 60);
      cluster.settle();
      assertEquals([cluster.held(leader), cluster.held("small")], [0, 50]);
      assertEquals(listReplication(cluster.input(), true).items, []);
      assertEquals(problemOf(cluster), undefined);
    });
  }

  Deno.test(`one ${name} after another fills no other disk`, () => {
    const cluster = new SizedCluster();
    for (const id of "abcde") cluster.addMachine(id, 100);
    for (let at = 0; at < 15; at++) cluster.addStream(7);
    for (const id of "ab") {
      cluster.settle();
      drain(cluster, id);
    }
    cluster.settle();
    assertEquals([..."cde"].map((id) => cluster.held(id)), [91, 91, 91]);
    assertStringIncludes(problemOf(cluster) ?? "", "42 GiB");
  });
}

Deno.test("a drain does not wait for space if its shard has no majority", () => {
  const cluster = tight(["a", "b", "c"]);
  const { leader, replicas } = cluster.at("s0");
  cluster.set("draining", [leader]);
  cluster.kill(...replicas);
  cluster.pass();
  assertEquals(cluster.at("s0").successor, "small");
});

Deno.test("a drain that waits for space does not delay the rebuild of a damaged replica", () => {
  const cluster = tight(["a", "b", "c"]);
  const [drained, damaged] = cluster.at("s0").replicas as [string, string];
  cluster.set("draining", [drained]);
  const { generation } = cluster.at("s0");
  const halt = { reason: "diverged", generation, since_millis: cluster.nowMillis } as const;
  for (const ms of [0, 10_000]) {
    cluster.wait(ms);
    cluster.reportAll({ caught_up: [drained], halted: { [damaged]: halt } });
  }
  cluster.pass();
  assertEquals(cluster.at("s0").joining, damaged);
});

Deno.test("a drained worker does not fill its own machine's disk with a second copy", () => {
  const cluster = tight(["node-1", "node-2", "node-3"]);
  const follower = cluster.at("s0").replicas[0]!;
  cluster.join(`${follower}.worker-2`);
  cluster.set("draining", [follower]);
  assertEquals(cluster.pass(), { "s0/0": "waiting: no disk has space" });
  assert(problemOf(cluster) !== undefined);
});

for (const [name, drain] of Object.entries(DRAINS)) {
  for (const [disk, isTight] of [[100, true], [1000, false]] as const) {
    for (const [replication_factor, shards] of [[3, 18], [1, 54]] as const) {
      const title = `${name}, ${replication_factor} replicas, disks of ${disk} GiB`;
      Deno.test(`${title}: the listing shows throughout whether space is missing`, () => {
        const cluster = new SizedCluster();
        for (const id of "abcde") cluster.addMachine(id, disk);
        for (let at = 0; at < shards; at++) cluster.addStream(7.5, { replication_factor });
        cluster.settle();
        drain(cluster, "a");
        for (let pass = 0; pass < 60; pass++) {
          cluster.pass();
          cluster.reportAll();
          const { items } = listReplication(cluster.input(), true);
          if (cluster.leads()["a"] === 0 || replication_factor === 1) {
            assertEquals(items.length > 0, isTight, `pass ${pass}`);
          }
        }
        assertEquals(cluster.held("a") > 0, isTight);
      });
    }
  }
}
