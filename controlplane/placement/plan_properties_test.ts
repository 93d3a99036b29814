// Property tests: after every random change to a random cluster, placement converges within its
// limits.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import type { Cache, Stream } from "../model/records.ts";
import type { PlacementInput, PlannedStep } from "./input.ts";
import { cacheOf, Cluster, streamOf } from "./testing/placement_fixture.ts";
import { plan } from "./plan.ts";
import { keyText } from "./shard.ts";

const REGIONS = ["east", "west"];
const IDS = Array.from({ length: 9 }, (_, index) => `broker-${index}`);

const broker = fc.record({
  zone: fc.constantFrom("x", "y", "z"),
  region: fc.constantFrom(...REGIONS),
  weight: fc.constantFrom(0, 1, 1, 1),
  maxShards: fc.constantFrom(3, 10, 1000),
});

const settings = fc.record({
  shards: fc.integer({ min: 1, max: 5 }),
  replication_factor: fc.integer({ min: 1, max: 4 }),
  consistency: fc.constantFrom("Leader" as const, "Quorum" as const),
});

const stream = fc.tuple(
  settings,
  fc.boolean(),
  fc.option(fc.constantFrom(...REGIONS), { nil: undefined }),
).map(([rest, durable, region]): Partial<Stream> => ({
  ...rest,
  durable,
  ...(region === undefined ? {} : { region }),
}));

const change = fc.record({
  what: fc.constantFrom("join", "drain", "restart drained", "kill", "leave", "wait", "create"),
  index: fc.nat(IDS.length - 1),
  broker,
  stream,
  /** Placement passes to run before the next cluster change; a few leave a move unfinished. */
  passes: fc.constantFrom(1, 2, 3, 4, 600),
});

const history = fc.record({
  brokers: fc.array(broker, { minLength: 1, maxLength: 6 }),
  streams: fc.array(stream, { minLength: 1, maxLength: 6 }),
  caches: fc.array(settings as fc.Arbitrary<Partial<Cache>>, { maxLength: 3 }),
  changes: fc.array(change, { maxLength: 8 }),
  hasBridge: fc.boolean(),
  maxConcurrentMoves: fc.integer({ min: 1, max: 5 }),
});
type History = typeof history extends fc.Arbitrary<infer T> ? T : never;

function open(given: History): Cluster {
  const cluster = new Cluster();
  given.brokers.forEach((options, index) => cluster.join(IDS[index]!, options));
  cluster.streams = given.streams.map((changes, index) => streamOf(`s${index}`, changes));
  cluster.caches = given.caches.map((changes, index) => cacheOf(`c${index}`, changes));
  const bridges = given.hasBridge ? [{ source: "east", destination: "west" }] : [];
  const { maxConcurrentMoves } = given;
  cluster.policy = { ...cluster.policy, bridges, maxConcurrentMoves };
  return cluster;
}

function happen(cluster: Cluster, { what, index, broker, stream }: History["changes"][0]): void {
  const id = IDS[index]!;
  const lifecycle = cluster.nodes.get(id)?.status.lifecycle;
  if (what === "restart drained") cluster.drained.add(id);
  if (what === "join" || what === "restart drained") return cluster.join(id, broker);
  if (what === "wait") return cluster.wait(400_000);
  if (what === "create") {
    cluster.streams = [...cluster.streams, streamOf(`s${cluster.streams.length}`, stream)];
  } else if (lifecycle === "live" || lifecycle === "draining") {
    if (what === "drain") cluster.set("draining", [id]);
    if (what === "kill") cluster.kill(id);
    if (what === "leave") cluster.set("left", [id]);
  }
}

/** The input with its lists reordered, which must not change the plan. */
function shuffled(input: PlacementInput): PlacementInput {
  const turn = <T>(list: readonly T[]): T[] => {
    const middle = list.length >> 1;
    return [...list.slice(middle).reverse(), ...list.slice(0, middle)];
  };
  return {
    ...input,
    streams: turn(input.streams),
    caches: turn(input.caches),
    nodes: turn(input.nodes),
    assignments: turn(input.assignments),
    reports: turn(input.reports),
  };
}

/**
 * Checks that a durable shard's leader has its records, and that one write adds and removes at most
 * one member of a quorum set.
 */
function checkWrites(cluster: Cluster, steps: readonly PlannedStep[]): void {
  for (const { key, assignment } of steps) {
    const before = cluster.assignments.get(keyText(key));
    const owner = cluster.streams.find(({ stream }) => stream === key.stream) ??
      cluster.caches.find(({ cache }) => cache === key.stream)!;
    if (assignment === undefined || before === undefined) continue;
    if ("durable" in owner && !owner.durable) continue;
    const old = [before.leader, ...before.replicas];
    const now = [assignment.leader, ...assignment.replicas];
    const about = JSON.stringify({ before, assignment });
    assert(old.includes(assignment.leader), about);
    if (owner.consistency === "Leader") continue;
    assert(now.filter((id) => !old.includes(id)).length <= 1, about);
    assert(old.filter((id) => !now.includes(id)).length <= 1, about);
  }
}

/** Checks that a shard bound to a region is placed only on brokers that it may use. */
function checkRegions(cluster: Cluster, steps: readonly PlannedStep[]): void {
  for (const { key, assignment } of steps) {
    const before = cluster.assignments.get(keyText(key));
    const region = cluster.streams.find(({ stream }) => stream === key.stream)?.region;
    const old = before === undefined ? [] : [before.leader, ...before.replicas];
    for (const id of assignment === undefined ? [] : [assignment.leader, ...assignment.replicas]) {
      const from = cluster.nodes.get(id)!.spec.region;
      const isBridged = cluster.policy.bridges.some(({ source, destination }) =>
        source === region && destination === from
      );
      assert(region === undefined || old.includes(id) || from === region || isBridged);
    }
  }
}

/** Runs and checks up to `max` passes; returns whether placement converged. */
function advance(cluster: Cluster, max: number): boolean {
  for (let passes = 0; passes < max; passes++) {
    const steps = plan(cluster.input());
    assertEquals(plan(shuffled(cluster.input())), steps);
    checkWrites(cluster, steps);
    checkRegions(cluster, steps);
    const before = cluster.roles();
    cluster.apply(steps);
    for (const [id, count] of Object.entries(cluster.roles())) {
      const max = cluster.nodes.get(id)!.spec.capacity.max_shards ?? Infinity;
      assert(count <= Math.max(max, before[id]!), `${id} has ${count} of ${max}`);
    }
    if (steps.every(({ assignment }) => assignment === undefined)) return true;
    cluster.wait(1000);
    for (const { stream } of cluster.streams) cluster.report(stream);
    for (const { cache } of cluster.caches) cluster.report(cache);
  }
  return false;
}

function settle(cluster: Cluster): void {
  assert(advance(cluster, 600), `no rest: ${JSON.stringify(plan(cluster.input()))}`);
}

Deno.test("plan: placement converges after any sequence of cluster changes", async () => {
  await fc.assert(
    fc.property(history, (given) => {
      const cluster = open(given);
      settle(cluster);
      for (const change of given.changes) {
        happen(cluster, change);
        advance(cluster, change.passes);
      }
      settle(cluster);
    }),
    { numRuns: 200 },
  );
});

const plain = fc.record({
  brokers: fc.integer({ min: 2, max: 6 }),
  streams: fc.array(settings, { minLength: 1, maxLength: 12 }),
  factor: fc.constantFrom(undefined, 1),
});

function openPlain(
  { brokers, streams, factor }: typeof plain extends fc.Arbitrary<infer T> ? T : never,
) {
  const cluster = new Cluster(IDS.slice(0, brokers));
  cluster.policy = { ...cluster.policy, maxConcurrentMoves: 3 };
  cluster.streams = streams.map((changes, index) =>
    streamOf(
      `s${index}`,
      factor === undefined ? changes : { ...changes, replication_factor: factor },
    )
  );
  settle(cluster);
  return cluster;
}

const leaders = (cluster: Cluster) =>
  new Map([...cluster.assignments].map(([text, { leader }]) => [text, leader]));

Deno.test("plan: leaders are even; a join or leave moves only that broker's share", async () => {
  await fc.assert(
    fc.property(plain, (given) => {
      const cluster = openPlain(given);
      const total = cluster.assignments.size;
      const checkBalance = (brokers: number) => {
        const share = Math.ceil(total / brokers);
        assert(Object.values(cluster.leads()).every((count) => count <= share));
        return share;
      };
      checkBalance(given.brokers);

      const before = leaders(cluster);
      const counts = Object.values(cluster.leads());
      cluster.join("new");
      settle(cluster);
      const share = checkBalance(given.brokers + 1);
      const moved = [...leaders(cluster)].filter(([text, leader]) => leader !== before.get(text));
      const excess = counts.reduce((sum, count) => sum + Math.max(0, count - share), 0);
      assertEquals(moved.length, excess);

      const joined = leaders(cluster);
      cluster.set("draining", ["new"]);
      settle(cluster);
      checkBalance(given.brokers);
      for (const [text, leader] of leaders(cluster)) {
        assert(leader !== "new" && [leader, "new"].includes(joined.get(text)!));
      }
    }),
    { numRuns: 100 },
  );
});
