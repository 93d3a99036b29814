// Property tests of placement on machines with several workers (spec/controlplane.md §9.11).

import { machineOf, workerId, workerOf } from "@felix/service";
import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { members } from "./evidence.ts";
import { requestMove } from "./operator_moves.ts";
import { plan } from "./plan.ts";
import { PlacementRefusal } from "./refusal.ts";
import { planAdoption } from "./rules/adoption.ts";
import { planEviction } from "./rules/eviction.ts";
import { Cluster, streamOf } from "./testing/placement_fixture.ts";

const workers = fc.integer({ min: 1, max: 4 });
const stream = fc.record({
  shards: fc.integer({ min: 1, max: 12 }),
  replication_factor: fc.integer({ min: 1, max: 4 }),
  consistency: fc.constantFrom("Leader" as const, "Quorum" as const),
});
const layout = fc.record({
  machines: fc.array(workers, { minLength: 1, maxLength: 4 }),
  streams: fc.array(stream, { minLength: 1, maxLength: 3 }),
  hasZones: fc.boolean(),
  maxConcurrentMoves: fc.integer({ min: 1, max: 5 }),
});
type Layout = typeof layout extends fc.Arbitrary<infer T> ? T : never;

function workersOf(cluster: Cluster, machine: string): string[] {
  return [...cluster.nodes.keys()].filter((id) => machineOf(id) === machine);
}

/** Restarts machine `at` with `count` workers; its other workers drain. */
function resize(cluster: Cluster, { hasZones }: Layout, at: number, count: number): void {
  const machine = `node-${at + 1}`;
  cluster.set("draining", workersOf(cluster, machine));
  for (let worker = 1; worker <= count; worker++) {
    cluster.join(workerId(machine, worker), hasZones ? { zone: `zone-${at % 2}` } : {});
  }
}

/** A cluster with the layout `given`, after placement has converged. */
function settled(given: Layout): Cluster {
  const cluster = new Cluster();
  cluster.policy = { ...cluster.policy, maxConcurrentMoves: given.maxConcurrentMoves };
  given.machines.forEach((count, at) => resize(cluster, given, at, count));
  cluster.streams = given.streams.map((changes, at) => streamOf(`s${at}`, changes));
  settle(cluster);
  return cluster;
}

/** Runs up to `max` passes, and checks every write; returns whether placement converged. */
function advance(cluster: Cluster, max: number): boolean {
  for (let passes = 0; passes < max; passes++) {
    const steps = plan(cluster.input());
    cluster.apply(steps);
    for (const assignment of cluster.assignments.values()) {
      const machines = members(assignment).map(machineOf);
      assertEquals(new Set(machines).size, machines.length, JSON.stringify(assignment));
    }
    cluster.wait(1000);
    for (const { stream } of cluster.streams) cluster.report(stream);
    if (passes > 0 && steps.every(({ assignment }) => assignment === undefined)) return true;
  }
  return false;
}

function settle(cluster: Cluster): void {
  assert(advance(cluster, 2000), `no rest: ${JSON.stringify(plan(cluster.input()))}`);
}

Deno.test("workers: no sequence of changes puts two voters of a shard on one machine", async () => {
  const change = fc.record({
    what: fc.constantFrom("resize", "kill", "kill one", "drain", "wait", "move", "create"),
    at: fc.nat(4),
    count: workers,
    stream: fc.tuple(stream, fc.boolean()).map(([rest, durable]) => ({ ...rest, durable })),
    passes: fc.constantFrom(1, 2, 3, 5, 40),
  });
  const property = fc.property(layout, fc.array(change, { maxLength: 8 }), (given, changes) => {
    const cluster = settled(given);
    for (const { what, at, count, stream, passes } of changes) {
      const ids = workersOf(cluster, `node-${at + 1}`);
      const one = ids[count % ids.length];
      if (what === "resize") resize(cluster, given, at, count);
      if (what === "kill") cluster.kill(...ids);
      if (what === "kill one" && one !== undefined) cluster.kill(one);
      if (what === "drain") cluster.set("draining", ids);
      if (what === "wait") cluster.wait(400_000);
      if (what === "create") cluster.streams.push(streamOf(`s${cluster.streams.length}`, stream));
      try {
        if (what === "move") {
          cluster.apply([requestMove(cluster.input(), cluster.at("s0"), `${one}`)]);
        }
      } catch (error) {
        if (!(error instanceof PlacementRefusal)) throw error;
      }
      advance(cluster, passes);
    }
    settle(cluster);
  });
  await fc.assert(property, { numRuns: 150 });
});

/** Checks that only the wanted workers have replicas, and that each stream is spread over them. */
function checkSpread(cluster: Cluster, given: Layout, counts: readonly number[]): void {
  const total = counts.reduce((sum, count) => sum + count);
  for (const { stream, shards, replication_factor } of cluster.streams) {
    const own = [...cluster.assignments.values()].filter((one) => one.stream === stream);
    for (const set of own.map(members)) {
      assertEquals(set.length, Math.min(replication_factor, counts.length));
      for (const id of set) assertEquals(cluster.nodes.get(id)!.status.lifecycle, "live");
      const zones = new Set(set.map((id) => cluster.nodes.get(id)!.spec.zone));
      if (given.hasZones) assertEquals(zones.size, Math.min(2, set.length));
    }
    if (total === counts.length) continue;
    const leaders = own.map(({ leader }) => leader);
    for (const led of Map.groupBy(leaders, (id) => id).values()) {
      assert(led.length <= Math.ceil(shards / total), `${leaders}`);
    }
    counts.forEach((count, at) => {
      const led = leaders.filter((id) => machineOf(id) === `node-${at + 1}`);
      assert(led.length <= Math.ceil(shards * count / total), `${leaders}`);
    });
  }
}

Deno.test("workers: each stream's leaders stay spread when worker counts change", async () => {
  const after = fc.array(workers, { minLength: 4, maxLength: 4 });
  const property = fc.property(layout, after, (given, after) => {
    const cluster = settled(given);
    checkSpread(cluster, given, given.machines);
    const counts = after.slice(0, given.machines.length);
    counts.forEach((count, at) => resize(cluster, given, at, count));
    settle(cluster);
    checkSpread(cluster, given, counts);
  });
  await fc.assert(property, { numRuns: 150 });
});

const THREE: Layout = {
  machines: [1, 1, 1],
  streams: [{ shards: 12, replication_factor: 3, consistency: "Quorum" }],
  hasZones: false,
  maxConcurrentMoves: 1,
};

Deno.test("workers: leaders and followers are spread evenly, also over added workers", () => {
  const raised = settled(THREE);
  for (const at of [0, 1, 2]) resize(raised, THREE, at, 4);
  settle(raised);
  const fresh = settled({ ...THREE, machines: [4, 4, 4] });
  for (const cluster of [raised, fresh]) {
    assertEquals(Object.values(cluster.leads()), Array(12).fill(1));
    assertEquals(Object.values(cluster.roles()), Array(12).fill(3));
  }
  assert([...fresh.assignments.values()].every(({ generation }) => generation === 1));
});

Deno.test("with one worker each, a rolling restart leaves every stream's leaders spread", () => {
  const cluster = settled({ ...THREE, streams: Array(4).fill({ ...THREE.streams[0], shards: 6 }) });
  for (const at of [0, 1, 2]) {
    cluster.set("draining", [`node-${at + 1}`]);
    advance(cluster, 200);
    resize(cluster, THREE, at, 1);
    settle(cluster);
  }
  assertEquals(Object.values(cluster.leads()), [8, 8, 8]);
  const led = Map.groupBy(cluster.assignments.values(), (one) => `${one.stream} ${one.leader}`);
  for (const [name, { length }] of led) assert(length <= 3, `${name} leads ${length} of 6`);
});

Deno.test("balancing never leaves a broker leading most of a stream's shards", () => {
  const cluster = settled({ ...THREE, streams: Array(4).fill({ ...THREE.streams[0], shards: 6 }) });
  // `node-3` leads nothing, as after its restart, and each other broker leads all of one stream.
  for (const [key, assignment] of cluster.assignments) {
    const { stream, shard } = assignment;
    const leader = `node-${stream === "s2" ? 1 : stream === "s3" ? 2 : 1 + shard % 2}`;
    const replicas = members(assignment).filter((id) => id !== leader);
    cluster.assignments.set(key, { ...assignment, leader, replicas });
  }
  settle(cluster);
  const led = Map.groupBy(cluster.assignments.values(), (one) => `${one.stream} ${one.leader}`);
  for (const [name, { length }] of led) assert(length <= 3, `${name} leads ${length} of 6`);
});

Deno.test("workers: a machine can be evicted even if no other can take its replicas", () => {
  const cluster = settled({ ...THREE, machines: [2, 2, 2] });
  const leaving = workersOf(cluster, "node-3");
  cluster.set("draining", leaving);
  for (const id of leaving) {
    settle(cluster);
    cluster.apply(planEviction(cluster.input(), id).steps);
    assertEquals(cluster.roles()[id], 0);
  }
});

Deno.test("workers: taking over a data directory never gives a machine two replicas", () => {
  const cluster = settled({ ...THREE, streams: [{ ...THREE.streams[0]!, shards: 1 }] });
  cluster.kill("node-3");
  const node = workerId("node-1", 2);
  cluster.join(node);
  const joined = cluster.nodes.get(node)!;
  cluster.nodes.set(node, { ...joined, status: { ...joined.status, store_id: "node-3" } });
  assertEquals(planAdoption(cluster.input(), { node, from: "node-3" }).steps, []);
});

Deno.test("workers: only an id like node-2.worker-16 names a machine's additional worker", () => {
  assertEquals([machineOf("node-2.worker-16"), workerOf("node-2.worker-16")], ["node-2", 16]);
  for (const id of ["node-2", "eu.worker-2", "node-2.worker-1"]) {
    assertEquals([machineOf(id), workerOf(id)], [id, 1]);
  }
});
