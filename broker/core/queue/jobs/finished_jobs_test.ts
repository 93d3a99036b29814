// Finished jobs are counted, selected and removed by the time of their end, and a progress entry
// can be replaced without a claim (spec/jobs.md §10).

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { CHILD_ID_PREFIX } from "../journal/stored_steps.ts";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, addNumbered, claim, job } from "../testing/job_fixture.ts";
import type { Selection } from "./finished_jobs.ts";

const HOUR_MS = 3_600_000;
const ALL = { state: "completed", limit: 10_000 } as const;

/** A queue whose jobs are all claimed. */
async function claimed(jobs: number): Promise<GroupWorld> {
  const world = await GroupWorld.open(0, { maxInFlight: 10_000, visibilityMs: HOUR_MS / 2 });
  for (let added = 0; added < jobs; added += 500) {
    await addNumbered(world, Math.min(500, jobs - added));
    await claim(world, 500);
  }
  return world;
}

const ack = (world: GroupWorld, ...offsets: number[]) =>
  Promise.all(offsets.map((offset) => world.group().ack({ offset }, Uint8Array.of(offset))));
const select = (world: GroupWorld, selection: Partial<Selection> = {}) =>
  world.groups.finished.select("workers", world.group(), { ...ALL, ...selection });
const prune = (world: GroupWorld, selection: Partial<Selection>) =>
  world.groups.actions.prune(world.group(), { ...ALL, ...selection });
const remove = (world: GroupWorld, ...offsets: number[]) =>
  world.groups.actions.remove(world.group(), offsets);
const statusOf = (world: GroupWorld, offset: number) =>
  world.group().refreshJobs().statusOf(offset);

Deno.test("any selection of completed jobs is a slice of them by their end", async () => {
  const world = await claimed(2500);
  // Jobs end in an order that spans the pages of the history.
  const order = Array.from({ length: 2500 }, (_, at) => at * 1009 % 2500);
  let ended: number[] = [];
  while (order.length > 0) {
    const batch = order.splice(0, 100).sort((one, other) => one - other);
    await ack(world, ...batch);
    await world.time.pass(10);
    ended.push(...batch);
  }
  const selections = fc.record({
    limit: fc.nat(300),
    skip: fc.nat(2600),
    isDescending: fc.boolean(),
    prunes: fc.nat(30),
  });
  await fc.assert(
    fc.property(selections, async ({ prunes, ...selection }) => {
      const { limit, skip, isDescending } = selection;
      const offsets = (isDescending ? ended.toReversed() : ended).slice(skip, skip + limit);
      assertEquals(await select(world, selection), { count: ended.length, offsets });
      assertEquals((await prune(world, { limit: prunes })).offsets, ended.slice(0, prunes));
      ended = ended.slice(prunes);
    }),
    { numRuns: 25, endOnFailure: true },
  );
});

Deno.test("two prunes at once leave as many jobs as each was to keep", async () => {
  const world = await claimed(10);
  await ack(world, 0, 1, 2, 3, 4, 5, 6, 7);
  await Promise.all([prune(world, { keep: 3 }), prune(world, { keep: 3 })]);
  assertEquals(await select(world), { count: 3, offsets: [5, 6, 7] });
});

Deno.test("a prune as of a job spares the later ones, besides those that it keeps", async () => {
  for (const state of ["completed", "dead"] as const) {
    const world = await claimed(2500);
    for (const offset of [2400, 1, 1200, 2, 1201, 0, 2401]) {
      await (state === "dead" ? world.group().deadLetter({ offset }) : ack(world, offset));
      await world.time.pass(10);
    }
    assertEquals((await prune(world, { state, keep: 1, asOf: 3 })).offsets, [], "it is active");
    assertEquals((await prune(world, { state, keep: 2, asOf: 2 })).offsets, [2400, 1]);
    assertEquals((await select(world, { state })).offsets, [1200, 2, 1201, 0, 2401]);
  }
});

Deno.test("an age spares the jobs that ended later, and expired ones do not count", async () => {
  const world = await claimed(4);
  await ack(world, 1);
  await world.group().deadLetter({ offset: 3 });
  await world.time.pass(1000);
  await ack(world, 0);
  await world.group().deadLetter({ offset: 2 });
  assertEquals((await select(world, { minAgeMs: 500 })).offsets, [1]);
  assertEquals(await prune(world, { state: "dead", minAgeMs: 500 }), { count: 2, offsets: [3] });
  assertEquals(await select(world, { state: "dead" }), { count: 1, offsets: [2] });
  await world.time.pass(HOUR_MS - 500);
  assertEquals(await select(world), { count: 1, offsets: [0] });
});

Deno.test("a removed job stays removed after a power loss, and still has its result", async () => {
  const world = await claimed(3);
  await ack(world, 1);
  assertEquals(await remove(world, 0, 1, 1, 99), [1], "only a finished job is removed");
  await world.time.pass(15_000);
  await world.crash();
  const { state, removed, result } = await statusOf(world, 1);
  assertEquals([state, removed, result], ["cancelled", true, Uint8Array.of(1)]);
  assertEquals([(await select(world)).count, (await statusOf(world, 0)).state], [0, "active"]);
});

Deno.test("a child is not removed, since its parent may still need its result", async () => {
  const world = await GroupWorld.open();
  await add(world, job("child", { id: `${CHILD_ID_PREFIX}a.0`, dedupeMs: HOUR_MS }));
  await claim(world, 1);
  await ack(world, 0);
  await world.time.pass(1000);
  assertEquals([await remove(world, 0), (await statusOf(world, 0)).state], [[], "completed"]);
});

Deno.test("a report replaces only the entry that it names, and may be repeated", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1);
  const report = (byte: number, version: number) =>
    world.groups.jobs.report(world.group(), 0, Uint8Array.of(byte), version);
  const { stored, version } = await report(1, 0);
  assertEquals([stored, await report(1, 0)], [true, { stored, version }]);
  assertEquals(await report(2, 0), { stored: false, version, progress: Uint8Array.of(1) });
  await world.crash();
  assertEquals((await report(2, version)).stored, true);
});
