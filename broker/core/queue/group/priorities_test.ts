// Priorities outside 0 to 7, and counts and lists by priority (spec/jobs.md §2, §4).

import { assert, assertEquals, assertLess } from "@std/assert";
import fc from "fast-check";
import { MAX_PRIORITY } from "../journal/job_priority.ts";
import { Version, VERSION_KEY } from "../journal/journal_format.ts";
import { CHARGES } from "../shared/job_memory.ts";
import { GroupWorld, PLAIN_POLL } from "../testing/group_fixture.ts";
import { add, addNumbered, job, listed } from "../testing/job_fixture.ts";
import type { PriorityRange } from "./priority_index.ts";

const ALL = { min: -MAX_PRIORITY, max: MAX_PRIORITY };
const PRIORITIES = [-MAX_PRIORITY, -101, -100, -1, 0, 7, 8, 255, MAX_PRIORITY];

async function count(world: GroupWorld, range: PriorityRange): Promise<number> {
  return (await world.group().refreshJobs().countByPriority([range]))[0]!;
}

/** Lists the waiting jobs, continuing in turn with a job's cursor and with a page's. */
async function ranked(world: GroupWorld, priorities: PriorityRange, isDescending: boolean) {
  const offsets: number[] = [];
  let after: string | undefined;
  do {
    const { items, next } = await world.groups.queries
      .list(world.group(), "waiting", after, isDescending, 0, { priorities, limit: 2 });
    offsets.push(...items.map(({ offset }) => offset!));
    after = offsets.length % 4 === 0 ? next ?? undefined : items.at(-1)?.next;
  } while (after !== undefined);
  return offsets;
}

Deno.test("a wide priority raises the journal's version, and survives a crash", async () => {
  for (const way of ["add", "delay", "schedule"]) {
    const world = await GroupWorld.open();
    const version = async () =>
      (await world.journal.cache.valuesOf([VERSION_KEY])).get(VERSION_KEY)![0];
    await addNumbered(world, 1, { priority: 7 });
    assertEquals(await version(), Version.records);
    const wide = job("1", { priority: -9000 });
    if (way === "add") await add(world, wide);
    else if (way === "delay") await add(world, { ...wide, id: "a", dueMs: world.wallMs + 500 });
    else await world.groups.jobs.putSchedule("s", { every_ms: 1000 }, wide, "workers");
    await world.flush();
    await world.crash();
    await world.time.pass(3000);
    assertEquals(await version(), Version.widePriorities);
    assertEquals((await world.groups.queries.get(world.group(), 1))?.priority, -9000, way);
    await world.close();
  }
});

Deno.test("deliveries, counts and lists follow the priorities of the waiting jobs", async () => {
  const action = fc.constantFrom(
    ...["add", "add", "add", "ack", "nack", "bury", "redrive", "cancel", "wait", "restart"],
  );
  const priority = fc.constantFrom(...PRIORITIES);
  const steps = fc.array(fc.tuple(action, priority, fc.nat(99)), { minLength: 30, maxLength: 40 });
  await fc.assert(
    fc.property(steps, async (steps) => {
      const world = await GroupWorld.open();
      const priorities: number[] = [];
      let waiting: number[] = [];
      for (const [action, priority, dice] of steps) {
        const [group, { actions }] = [world.group(), world.groups];
        if (action === "add") {
          priorities[(await addNumbered(world, 1, { priority }))[0]!.offset!] = priority;
        } else if (action === "wait") await world.time.pass(1000);
        else if (action === "restart") await world.restart();
        else if (action === "redrive") await actions.redriveMany(group, group.deadLetters());
        else if (waiting.length === 0) continue;
        else if (action === "cancel") await actions.cancel(group, waiting[dice % waiting.length]!);
        else {
          const { offset, attempts } = (await group.poll({ ...PLAIN_POLL, maxRecords: 1 }))[0]!;
          assertEquals(priorities[offset], priorities[waiting[0]!]);
          if (action === "ack") await group.ack({ offset, attempts });
          else if (action === "nack") await group.nack({ offset, attempts }, 500);
          else await group.deadLetter({ offset, attempts }, "failed");
        }
        waiting = await listed(world, "waiting");
        waiting.sort((one, other) => priorities[other]! - priorities[one]!);
        for (const range of [ALL, { min: priority, max: 7 }, { min: -100, max: priority }]) {
          const expected = waiting
            .filter((at) => priorities[at]! >= range.min && priorities[at]! <= range.max);
          assertEquals(await count(world, range), expected.length);
          assertEquals(await ranked(world, range, false), expected);
          assertEquals(await ranked(world, range, true), expected.toReversed());
        }
      }
      await world.close();
    }),
    { numRuns: 20 },
  );
});

Deno.test("a count or a page by priority does not read the backlog again", async () => {
  const world = await GroupWorld.open();
  const payload = new Uint8Array(2000);
  for (const priority of [-5, 0, -9]) await addNumbered(world, 1000, { priority, payload });
  await world.restart();
  let reads = 0;
  const read = world.log.read.bind(world.log);
  world.log.read = (...args) => (reads++, read(...args));
  assertEquals(await count(world, ALL), 3000);
  assertLess(50, reads);
  reads = 0;
  await addNumbered(world, 1, { priority: -2 });
  const priorities = { min: -9, max: -1 };
  assertEquals(await count(world, priorities), 2001);
  const { items } = await world.groups.queries
    .list(world.group(), "waiting", undefined, false, 1000, { priorities, limit: 2 });
  assertEquals(items.map(({ offset }) => offset), [999, 2000]);
  assertLess(reads, 4);
  await world.close();
});

Deno.test("the index by priority takes only job memory that is spare", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1000);
  assertEquals([await count(world, ALL), world.group().subqueueBytes], [1000, 0]);
  for (let at = 0; at < 9; at++) await addNumbered(world, 1000, { priority: -1 });
  Object.assign(world.jobEnvironment, { budgetBytes: 1_000_000 });
  const counted = await count(world, ALL);
  assert(counted > 4000 && counted < 8000, `${counted} jobs`);
  assertEquals(world.group().subqueueBytes, counted * CHARGES.jobByPriority);
  world.jobEnvironment.usedBytes += 800_000;
  world.groups.tidy();
  assertEquals(world.group().subqueueBytes, 0);
  await world.close();
});
