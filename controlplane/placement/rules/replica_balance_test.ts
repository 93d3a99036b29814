// When balancing moves a follower, what goes before it, and how an operator overrides it.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { shardFindings } from "../../status/shard_findings.ts";
import { countBehind, describeBalance, listReplication } from "../listings.ts";
import { cancelMove, requestMove, requestReplacement } from "../operator_moves.ts";
import { plan } from "../plan.ts";
import { PlacementRefusal } from "../refusal.ts";
import { placed, QUORUM } from "../testing/placement_fixture.ts";
import { GIB, SizedCluster } from "../testing/sized_fixture.ts";

/** Three machines with shards of 100 GiB, and two new ones. */
function grown(shards = 5): SizedCluster {
  const cluster = new SizedCluster();
  for (const id of ["a", "b", "c"]) cluster.addMachine(id);
  for (let at = 0; at < shards; at++) cluster.addStream(100);
  cluster.settle();
  for (const id of ["d", "e"]) cluster.addMachine(id);
  return cluster;
}

/** Starts a copy for balance; returns its assignment. */
function beginCopy(cluster: SizedCluster) {
  cluster.pass();
  return [...cluster.assignments.values()].find(({ joining }) => joining !== undefined)!;
}

Deno.test("balance: new machines get their share of bytes, and the listing shows progress", () => {
  const cluster = grown();
  const progress = () => {
    const { state, remaining_bytes } = describeBalance(cluster.input());
    return [state, remaining_bytes / GIB];
  };
  cluster.paused = true;
  assertEquals([cluster.settle(), progress()], [0, ["paused", 600]]);
  cluster.paused = false;
  const { joining } = beginCopy(cluster);
  assertEquals(progress(), ["moving", 600]);
  assert(listReplication(cluster.input()).items.every(({ restoring }) => restoring === undefined));
  assertEquals(countBehind(cluster.input(), joining!), 0);
  cluster.reportAll();
  cluster.settle();
  assertEquals([Object.values(cluster.roles()), progress()], [[3, 3, 3, 3, 3], ["resting", 0]]);
});

Deno.test("balance: no follower moves while a disk is unknown", () => {
  const steps = plan({ ...grown().input(), disks: new Map() });
  assert(steps.every(({ action }) => action !== "reseat"));
});

Deno.test("balance: a handover that is stuck holds no other shard back", () => {
  const cluster = grown();
  const stuck = cluster.at("s0");
  const key = [...cluster.assignments].find(([, each]) => each === stuck)![0];
  cluster.assignments.set(key, {
    ...stuck,
    generation: stuck.generation + 1,
    state: "draining",
    successor: stuck.replicas[0]!,
    move_reason: "drain",
    move_started_at_millis: cluster.nowMillis,
  });
  for (let pass = 0; pass < 40; pass++) {
    cluster.pass();
    cluster.reportAll();
    cluster.report("s0", { drained: false });
  }
  assertEquals(cluster.at("s0").state, "draining");
  assertEquals([cluster.held("d"), cluster.held("e")], [300, 300]);
});

Deno.test("balance: a new machine takes large shards too from nearly empty disks", () => {
  const cluster = new SizedCluster();
  for (const id of "abc") cluster.addMachine(id);
  for (const size of [30, 30, 30, ...Array(40).fill(0.01)]) cluster.addStream(size);
  cluster.settle();
  cluster.addMachine("d");
  cluster.settle();
  assertEquals([..."abcd"].map((id) => Math.round(cluster.held(id))).sort(), [30, 60, 90, 90]);
});

for (const [steady, backlog] of [[2, 20], [1, 20], [0.5, 20], [2, 40]] as const) {
  Deno.test(`balance: backlogs of ${backlog} beside streams of ${steady} move nothing`, () => {
    const cluster = new SizedCluster();
    for (const id of "abcde") cluster.addMachine(id, 500);
    for (let at = 0; at < 12; at++) cluster.addStream(steady);
    const day = () =>
      ["s10", "s11"].flatMap((name) =>
        [backlog, 0.01].map((size) => {
          cluster.wait(6 * 3_600_000);
          cluster.sizes.set(name, size);
          cluster.reportAll();
          return cluster.settle();
        })
      );
    cluster.settle();
    day();
    assertEquals(day(), [0, 0, 0, 0]);
  });
}

Deno.test("balance: a follower goes to the disk that is the emptiest with it", () => {
  const cluster = grown(2);
  cluster.disks.set("d", 800).set("e", 2000);
  assertEquals(beginCopy(cluster).joining, "e");
});

Deno.test("balance: new shards avoid a nearly full disk while others have room", () => {
  const cluster = grown();
  cluster.paused = true;
  cluster.disks.set("a", 520);
  for (let at = 0; at < 20; at++) cluster.addStream(0);
  cluster.settle();
  assertEquals(cluster.roles()["a"], 5);
});

Deno.test("balance: its copy holds up neither a repair nor an operator", () => {
  const cluster = grown();
  const { stream, replacing } = beginCopy(cluster);
  const other = cluster.at(stream === "s0" ? "s1" : "s0");
  assertEquals(requestMove(cluster.input(), other, "e").action, "stage");
  cluster.set("down", [replacing!], 400_000);
  const steps = cluster.pass();
  assertEquals(steps[`${stream}/0`], "abandon");
  assert(Object.values(steps).includes("restore"));
});

Deno.test("balance: a restarted broker gets its leaders back 32 at a time", () => {
  const cluster = placed(["a", "b", "c"], { ...QUORUM, shards: 150 });
  cluster.kill("a");
  cluster.settle();
  cluster.join("a");
  cluster.report("s");
  assertEquals(Object.values(cluster.pass()).filter((step) => step === "fence").length, 32);
});

Deno.test("balance: a follower that an operator moved stays until its pin is removed", () => {
  const cluster = grown(1);
  cluster.disks.set("d", 200);
  cluster.apply([
    requestReplacement(cluster.input(), cluster.at("s0"), "d", cluster.at("s0").replicas[0]!),
  ]);
  cluster.reportAll();
  cluster.settle();
  assertEquals([cluster.held("d"), cluster.at("s0").replicas.length], [100, 2]);
  cluster.apply([cancelMove(cluster.input(), cluster.at("s0"))]);
  cluster.reportAll();
  cluster.settle();
  assertEquals(cluster.held("d"), 0);
});

Deno.test("balance: an operator's replacement must keep the shard's machines and zones", () => {
  const cluster = grown(1);
  const shard = cluster.at("s0");
  const [one, other] = shard.replicas as [string, string];
  for (const id of [other, "d"]) cluster.join(id, { zone: "x" });
  const refusal = (to: string, from: string) =>
    assertThrows(() => requestReplacement(cluster.input(), shard, to, from), PlacementRefusal).code;
  assertEquals(refusal("e", shard.leader), "not_follower");
  assertEquals(refusal(other, one), "already_replica");
  assertEquals(refusal("d", one), "fewer_zones");
});

Deno.test("balance: a pin outlasts a cancelled move, and follows a finished move", () => {
  const cluster = grown(1);
  const replace = (from: string, to: string) =>
    cluster.apply([requestReplacement(cluster.input(), cluster.at("s0"), to, from)]);
  const settledPin = () => {
    cluster.reportAll();
    cluster.settle();
    return cluster.at("s0").pinned;
  };
  replace(cluster.at("s0").replicas[0]!, "d");
  assertEquals(settledPin(), "d");
  for (const follower of cluster.at("s0").replicas) {
    replace(follower, "e");
    cluster.apply([cancelMove(cluster.input(), cluster.at("s0"))]);
    assertEquals(settledPin(), "d");
  }
  replace("d", "e");
  assertEquals(settledPin(), "e");
});

Deno.test("a repair that would fill its disk waits, and the status asks for a machine", () => {
  const cluster = new SizedCluster();
  for (const id of ["a", "b", "c", "d"]) cluster.addMachine(id, 100);
  for (let at = 0; at < 20; at++) cluster.addStream(5);
  cluster.settle();
  cluster.kill("d");
  const adviceAfter = (ms: number) => {
    cluster.wait(ms);
    cluster.reportAll();
    cluster.settle();
    const findings = shardFindings(cluster.input(), listReplication(cluster.input()).items);
    return findings.find(({ code }) => code === "replicas_missing")?.advice;
  };
  assertEquals(adviceAfter(1000)?.includes("add a machine"), false);
  assertEquals(adviceAfter(900_000)?.includes("add a machine"), true);
  assertEquals(["a", "b", "c"].map((id) => cluster.held(id)), [95, 95, 95]);
  cluster.addMachine("e", 100);
  assertEquals(adviceAfter(1000), undefined);
});
