// Tables of dependencies, in simulated time and with power losses (spec/jobs.md §12).

import { assert, assertEquals, assertNotEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { poll } from "../../../../tests/support/poll.ts";
import { DEPENDENCY_STATES, tableKey } from "../journal/stored_dependencies.ts";
import { GroupWorld, resultOf } from "../testing/group_fixture.ts";
import { add, addNumbered, claim, job } from "../testing/job_fixture.ts";
import type { DependencyChange, TableWrite } from "./job_dependencies.ts";

const FAR_MS = 30_000_000_000_000;

function pending(id: string, source = "rows"): DependencyChange {
  return { source, id, tag: 1, state: "pending", from: ["absent"] };
}

function ended(id: string, fields: Partial<DependencyChange> = {}): DependencyChange {
  return { ...pending(id), state: "completed", from: ["pending"], ...fields };
}

function write(world: GroupWorld, request: Partial<TableWrite>) {
  return world.groups.dependencies.write("workers", { table: "t", changes: [], ...request });
}

const tableOf = (world: GroupWorld, name = "t") => world.groups.dependencies.find("workers", name);
const ready = (world: GroupWorld) => world.groups.dependencies.ready("workers");

/** A delayed job that waits for `ids`. */
async function waiting(...ids: string[]) {
  const world = await GroupWorld.open();
  await add(world, job("parent", { id: "parent", dueMs: FAR_MS }));
  await write(world, { job: "parent", changes: ids.map((id) => pending(id)), action: "wait" });
  return world;
}

Deno.test("a table equals its changes in order, through races and crashes", async () => {
  const change = fc.record({
    source: fc.constantFrom("a", "b\x1fü"),
    id: fc.constantFrom("1", "2", "3"),
    tag: fc.constantFrom(1, 2 ** 32 - 1),
    state: fc.constantFrom(...DEPENDENCY_STATES),
    from: fc.subarray([...DEPENDENCY_STATES, "absent" as const], { minLength: 4 }),
    value: fc.uint8Array({ maxLength: 3 }),
  });
  const round = fc.tuple(fc.array(fc.array(change, { maxLength: 4 })), fc.boolean());
  const property = fc.property(fc.array(round, { maxLength: 4 }), async (rounds) => {
    const world = await waiting();
    const model = new Map<string, DependencyChange>();
    const shown = ({ source, id, tag, state, value }: Omit<DependencyChange, "from">) =>
      `${[source, id, tag, state, value]}`;
    for (const [requests, crashes] of rounds) {
      await Promise.all(requests.map((changes) => write(world, { changes })));
      for (const each of requests.flat()) {
        const before = model.get(each.source + each.id);
        const applies = each.from.includes(before?.tag === each.tag ? before.state : "absent");
        if (applies) model.set(each.source + each.id, each);
      }
      if (crashes) await world.crash();
      const { dependencies } = world.groups;
      const found = [];
      for (let start: number | undefined = 0; start !== undefined;) {
        const page = await dependencies.read(tableOf(world)!, {
          start,
          limit: 2,
          with_values: true,
        });
        found.push(...page.items);
        start = page.next;
      }
      assertEquals(found.map(shown).sort(), [...model.values()].map(shown).sort());
      const open = found.filter(({ state }) => state === "pending");
      const scanned = dependencies.sources("workers", 0).items
        .flatMap(({ source }) => dependencies.pending("workers", source, 0).items);
      assertEquals(scanned.map(({ index }) => index).sort(), open.map(({ index }) => index));
      const isReady = open.length === 0 || found.some(({ state }) => state === "failed");
      assertEquals(ready(world), isReady ? ["t"] : []);
    }
  });
  await fc.assert(property, { numRuns: 40 });
});

Deno.test("a delayed job's table is ready until it is released, and waits only once", async () => {
  const world = await waiting("a", "b");
  await write(world, { action: "release" });
  await write(world, { changes: [ended("a", { state: "ignored", ends_wait: true })] });
  await world.crash();
  assertEquals(ready(world), ["t"]);
  await write(world, { action: "release" });
  await write(world, { job: "parent", changes: [ended("b")], action: "wait" });
  assertEquals(ready(world), []);
});

Deno.test("a release resumes a parked job, and is not used up before the job parks", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1);
  for (const id of ["a", "b"]) {
    const { got, token } = await claim(world, 1);
    assertEquals(got, "0#1");
    const delivery = { offset: 0, attempts: 1, token };
    await world.groups.jobs.saveSteps(world.group(), delivery, { steps: [Uint8Array.of(1)] });
    await write(world, { job: 0, changes: [pending(id)], action: "wait" });
    await write(world, { changes: [ended(id)], action: "release" });
    await world.group().park(delivery, { delayMs: FAR_MS, wakes: 0 });
    await world.crash();
    assertEquals([ready(world), (await claim(world, 1)).got], [["t"], ""]);
    await write(world, { action: "release" });
  }
  assertEquals([ready(world), (await claim(world, 1)).got], [[], "0#1"]);
});

Deno.test("an outcome costs the same in any table, and a wait costs nothing", async () => {
  const costs = [];
  for (const length of [2, 3000]) {
    const world = await waiting(...Array.from({ length }, (_, at) => `${at}`));
    await world.time.pass(5000);
    const { dependencies } = world.groups;
    const { revision } = dependencies;
    await world.time.pass(60_000);
    assertEquals(dependencies.revision, revision);
    const before = world.journal.cache.sizes.logBytes;
    await write(world, { changes: [ended("1")] });
    costs.push(world.journal.cache.sizes.logBytes - before);
    let scanned = 0;
    for (let after: number | undefined = 0; after !== undefined;) {
      const page = dependencies.pending("workers", "rows", after);
      scanned += page.items.length;
      after = page.next;
    }
    assertEquals(scanned, length - 1);
  }
  assertEquals(costs[0], costs[1]);
});

Deno.test("a table goes after its job, although another job takes the id", async () => {
  const world = await waiting("a");
  await world.groups.jobs.configure("workers", { result_ttl_ms: 20_000 });
  await write(world, { changes: [ended("a")] });
  await world.groups.actions.promote(world.group(), { id: "parent" });
  await world.time.pass(60_000);
  const { revision } = world.groups.dependencies;
  await world.group().ack({ offset: 0, attempts: 1, token: (await claim(world, 1)).token });
  assertNotEquals(world.groups.dependencies.revision, revision);
  await add(world, job("next", { id: "parent", dueMs: FAR_MS }));
  await write(world, { table: "next", job: "parent", changes: [pending("a")], action: "wait" });
  await world.time.pass(5000);
  assert(tableOf(world));
  await world.time.pass(40_000);
  assertEquals([!!tableOf(world), !!tableOf(world, "next")], [false, true]);
  await world.groups.actions.cancel(world.group(), { id: "parent" });
  await world.time.pass(3000);
  await write(world, { changes: [pending("late")] });
  const { tables, sources, rowCount, nameBytes } = world.journal.jobs.dependencies;
  assertEquals([tables.size, sources.size, rowCount, nameBytes], [0, 0, 0, 0]);
});

Deno.test("rows whose head a crash has outlived are deleted", async () => {
  const world = await waiting("a");
  await world.journal.write(tableKey("workers", "t"), null);
  await world.time.pass(3000);
  assertEquals(world.journal.jobs.dependencies.tables.size, 0);
});

Deno.test("finished jobs retain their tables, within a share of the job memory", async () => {
  const world = await GroupWorld.open();
  for (let next = 0; next < 1200; next += 600) {
    await addNumbered(world, 600);
    const { token } = await claim(world, 600);
    const offsets = Array.from({ length: 600 }, (_, at) => next + at);
    await Promise.all(offsets.map((job) => write(world, { table: `${job}`, job })));
    await Promise.all(offsets.map((offset) => world.group().ack({ offset, attempts: 1, token })));
  }
  await world.time.pass(10_000);
  const { tables } = world.journal.jobs.dependencies;
  assertEquals(tables.size, 1200);
  world.jobEnvironment.budgetBytes = 4 * 1100 * 1000;
  await poll(() => world.time.pass(1000).then(() => tables.size <= 1100));
  assertEquals([tables.size, tableOf(world, "0")], [1100, undefined]);
  await write(world, { table: "1199", changes: [pending("late")] });
  await poll(() => world.time.pass(1000).then(() => tableOf(world, "1199") === undefined));
  assertEquals(tables.size, 1099);
});

Deno.test("full job memory refuses new dependencies, but no outcome", async () => {
  const world = await waiting("a");
  world.jobEnvironment.usedBytes += world.jobEnvironment.budgetBytes;
  const refusal = await resultOf(() => write(world, { changes: [ended("a"), pending("b")] }));
  assertEquals([refusal, ready(world)], ["limit_exceeded fatal", []]);
  await write(world, { changes: [ended("a")] });
  assertEquals(ready(world), ["t"]);
});

Deno.test("an entry of a later version is not understood", async () => {
  const { journal: { jobs } } = await GroupWorld.open();
  const head = new TextEncoder().encode('{"version":2}');
  assertEquals(jobs.replay(tableKey("workers", "t"), head, 0), false);
  assertEquals(jobs.replay(tableKey("workers", "t", 0), Uint8Array.of(2, 0), 0), false);
});

Deno.test("a full disk takes the end of a dependency, but no new one or large value", async () => {
  const world = await waiting("a");
  world.log.checkSpace = () => {
    throw new Error("full");
  };
  for (const change of [pending("b"), ended("a", { value: new Uint8Array(65_537) })]) {
    await assertRejects(() => write(world, { changes: [change] }), Error, "full");
  }
  await write(world, { changes: [ended("a", { value: new Uint8Array(65_536) })] });
  assertEquals(ready(world), ["t"]);
  await world.close();
});
