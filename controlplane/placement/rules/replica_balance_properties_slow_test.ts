// Properties of balancing, over generated fleets with unequal shards and disks that gain machines.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import type { ShardAssignment } from "../../model/records.ts";
import { members } from "../evidence.ts";
import { plan } from "../plan.ts";
import { SizedCluster } from "../testing/sized_fixture.ts";

const RUNS = { numRuns: 100 };

const machine = fc.record({
  disk: fc.constantFrom(300, 1000, 1000, 2000),
  zone: fc.constantFrom("x", "y", "z"),
  region: fc.constantFrom("east", "east", "east", "west"),
});

const stream = fc.record({
  size: fc.oneof(fc.integer({ min: 1, max: 10 }), fc.integer({ min: 1, max: 100 })),
  replication_factor: fc.constantFrom(2, 3, 3),
  isBound: fc.constantFrom(false, false, false, true),
});

const growth = fc.record({
  old: fc.array(machine, { minLength: 3, maxLength: 5 }),
  added: fc.array(machine, { minLength: 1, maxLength: 3 }),
  streams: fc.array(stream, { minLength: 3, maxLength: 30, size: "max" }),
  hasZones: fc.boolean(),
  maxConcurrentMoves: fc.integer({ min: 1, max: 3 }),
});
type Growth = typeof growth extends fc.Arbitrary<infer T> ? T : never;

/** A cluster that has placed its streams, and whose new machines have just joined. */
function grown({ old, added, streams, hasZones, maxConcurrentMoves }: Growth): SizedCluster {
  const cluster = new SizedCluster();
  cluster.policy = { ...cluster.policy, maxConcurrentMoves };
  const add = ({ disk, zone, region }: Growth["old"][0]) =>
    cluster.addMachine(`m${cluster.nodes.size}`, disk, { region, ...hasZones && { zone } });
  old.forEach(add);
  for (const { size, replication_factor, isBound } of streams) {
    cluster.addStream(size, { replication_factor, ...isBound && { region: "east" } });
  }
  cluster.settle();
  // A stream that no machine could take has no records yet.
  const placed = new Set(cluster.assignments.values().map(({ stream }) => stream));
  for (const name of cluster.sizes.keys()) if (!placed.has(name)) cluster.sizes.set(name, 0);
  added.forEach(add);
  return cluster;
}

/** Plans until the cluster is at rest, and shows every change of an assignment to `observe`. */
function run(
  cluster: SizedCluster,
  observe: (before: ShardAssignment, after: ShardAssignment, newcomer?: string) => void,
): void {
  for (let passes = 0; passes < 1000; passes++) {
    const input = cluster.input();
    const steps = plan(input);
    const reversed = { nodes: input.nodes.toReversed(), streams: input.streams.toReversed() };
    assertEquals(plan({ ...input, ...reversed }), steps);
    if (steps.every(({ assignment }) => assignment === undefined)) return;
    for (const { assignment: after, expected_generation } of steps) {
      if (after === undefined || expected_generation === null) continue;
      const before = cluster.at(after.stream);
      const had = [before.leader, ...before.replicas];
      observe(before, after, after.replicas.find((id) => !had.includes(id)));
    }
    cluster.apply(steps);
    cluster.reportAll();
  }
  throw new Error("the planner does not come to rest");
}

function zonesOf({ nodes }: SizedCluster, ids: readonly string[]): number {
  return new Set(ids.map((id) => nodes.get(id)!.spec.zone ?? id)).size;
}

function isAllowed({ streams, nodes }: SizedCluster, name: string, id: string): boolean {
  const { region } = streams.find(({ stream }) => stream === name)!;
  return region === undefined || region === nodes.get(id)!.spec.region;
}

function hasRoom(cluster: SizedCluster, name: string, id: string): boolean {
  return cluster.held(id) + cluster.sizes.get(name)! <= 0.9 * cluster.disks.get(id)!;
}

Deno.test("balancing settles, and keeps redundancy, zones, regions and free space", async () => {
  const property = fc.property(growth, (given) => {
    const cluster = grown(given);
    run(cluster, (before, after, newcomer) => {
      const old = members(before).filter((id) => id !== before.joining);
      assert(members(after).length >= old.length);
      assert(zonesOf(cluster, members(after)) >= zonesOf(cluster, old));
      if (newcomer === undefined) return;
      assert(isAllowed(cluster, after.stream, newcomer));
      assert(after.move_reason !== "balance" || hasRoom(cluster, after.stream, newcomer));
    });
  });
  await fc.assert(property, RUNS);
});

Deno.test("at rest, no move brings the fullest and the emptiest machine much closer", async () => {
  const property = fc.property(growth, (given) => {
    const cluster = grown(given);
    cluster.settle();
    const fill = (id: string, more = 0) => (cluster.held(id) + more) / cluster.disks.get(id)!;
    const ids = [...cluster.nodes.keys()].sort((a, b) => fill(a) - fill(b));
    const emptiest = ids[0]!;
    const fullest = ids.at(-1)!;
    const gap = fill(fullest) - fill(emptiest);
    const density = (id: string, more: number) =>
      (cluster.roles()[id]! + more) / cluster.disks.get(id)!;
    const evensCounts = density(emptiest, 0.5) < density(fullest, -0.5);
    if (gap <= fill(fullest) / 6 || (gap < 0.101 && !evensCounts)) return;
    for (const { stream, leader, replicas } of cluster.assignments.values()) {
      const set = [leader, ...replicas];
      const next = set.map((id) => id === fullest ? emptiest : id);
      const isPossible = replicas.includes(fullest) && !set.includes(emptiest) &&
        isAllowed(cluster, stream, emptiest) && hasRoom(cluster, stream, emptiest) &&
        zonesOf(cluster, next) >= zonesOf(cluster, set);
      if (!isPossible) continue;
      const size = cluster.sizes.get(stream)!;
      const left = fill(fullest, -size) - fill(emptiest, size);
      assert(left > 0.8 * gap || left < -0.49 * gap, `${stream} would leave ${left} of ${gap}`);
    }
  });
  await fc.assert(property, RUNS);
});

/** The GiB that balancing copies, that its new replicas hold, and that the machines gain by it. */
function costOf(given: Growth): { copied: number; kept: number; gained: number } {
  const cluster = grown(given);
  const held = new Map([...cluster.nodes.keys()].map((id) => [id, cluster.held(id)]));
  const before = new Map([...cluster.assignments.values()].map((each) => [each.stream, each]));
  const cost = { copied: 0, kept: 0, gained: 0 };
  run(cluster, (_, { stream, move_reason }, newcomer) => {
    if (newcomer === undefined) return;
    // A copy that gives a shard another zone or replica may have to be offset by other shards.
    cost[move_reason === "balance" ? "copied" : "gained"] += cluster.sizes.get(stream)!;
  });
  cost.kept = cost.gained;
  for (const [id, bytes] of held) cost.gained += Math.max(0, cluster.held(id) - bytes);
  for (const [stream, old] of before) {
    const added = members(cluster.at(stream)).filter((id) => !members(old).includes(id));
    cost.kept += added.length * cluster.sizes.get(stream)!;
  }
  return cost;
}

// Shards cannot be split, so a single fleet may have to trade a large one for several small ones.
// That copies much and gains little, so the gain is judged over all fleets.
Deno.test("balancing copies at most twice the bytes that its result needs", async () => {
  const total = { copied: 0, gained: 0 };
  const property = fc.property(growth, (given) => {
    const { copied, kept, gained } = costOf(given);
    assert(copied <= 2 * kept, `${copied} GiB were copied for new replicas of ${kept}`);
    total.copied += copied;
    total.gained += gained;
  });
  await fc.assert(property, RUNS);
  assert(total.copied <= total.gained, `${total.copied} GiB shifted ${total.gained}`);
});

Deno.test("each fleet of a fixed sample copies at most twice what its machines gain", async () => {
  for (const given of await fc.sample(growth, { ...RUNS, seed: 1 })) {
    const { copied, gained } = costOf(given);
    assert(copied <= 2 * gained, `${copied} GiB were copied to shift ${gained}`);
  }
});

Deno.test("balancing rests while retention swings the sizes on nearly empty disks", async () => {
  const periods = fc.array(fc.integer({ min: 3, max: 12 }), { minLength: 6, maxLength: 16 });
  const property = fc.property(fc.integer({ min: 4, max: 6 }), periods, (machines, periods) => {
    const cluster = new SizedCluster();
    for (let at = 0; at < machines; at++) cluster.addMachine(`m${at}`, 500);
    for (const _ of periods) cluster.addStream(0.25);
    let copies = 0;
    for (let hour = 0; hour < 48; hour++) {
      cluster.settle();
      cluster.wait(3_600_000);
      periods.forEach((period, at) => cluster.sizes.set(`s${at}`, (1 + hour / period % 1) / 4));
      cluster.reportAll();
      run(cluster, (_before, _after, newcomer) => hour >= 24 && newcomer && copies++);
    }
    assert(copies <= 2, `${copies} copies on the second day`);
  });
  await fc.assert(property, { numRuns: 10 });
});

Deno.test("growing streams fill no small disk while large ones have space", async () => {
  const property = fc.property(
    fc.integer({ min: 1, max: 3 }),
    fc.integer({ min: 21, max: 30 }),
    (small, streams) => {
      const cluster = new SizedCluster();
      for (let at = 0; at < small + 3; at++) cluster.addMachine(`m${at}`, at < small ? 100 : 1000);
      for (let at = 0; at < streams; at++) cluster.addStream(1);
      for (let size = 2; size * streams < 550; size += 2) {
        cluster.settle();
        for (const name of cluster.sizes.keys()) cluster.sizes.set(name, size);
        cluster.reportAll();
      }
      cluster.settle();
      for (const [id, disk] of cluster.disks) assert(cluster.held(id) < 0.8 * disk, id);
    },
  );
  await fc.assert(property, { numRuns: 10 });
});
