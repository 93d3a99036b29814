// A page of jobs is the right part of the whole list (spec/jobs.md §6, §10).

import { assert, assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, addNumbered, claim, job, listed } from "../testing/job_fixture.ts";

Deno.test("timers and retrying jobs are listed together by due time, in any pages", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 3);
  await world.poll(3);
  for (const offset of [0, 1, 2]) await world.group().nack({ offset }, 6000 - 2000 * offset);
  for (const ms of [3000, 4000]) {
    await add(world, job("", { id: `t${ms}`, dueMs: world.wallMs + ms }));
  }
  const all = [2, "t3000", "t4000", 1, 0];
  for (const isDescending of [false, true]) {
    for (const [limit, skip] of [[1, 0], [2, 1], [9, 3]] as const) {
      const found = [];
      let after: string | null | undefined;
      while (after !== null) {
        const how = [isDescending, after ? 0 : skip, { limit, withRetrying: true }] as const;
        const page = await world.groups.queries.list(world.group(), "delayed", after, ...how);
        assert(page.items.length <= limit);
        found.push(...page.items.map(({ offset, id }) => offset ?? id));
        after = page.next;
      }
      assertEquals(found, (isDescending ? all.toReversed() : all).slice(skip));
    }
  }
});

Deno.test("a deep page of completed jobs is that part of the whole list", async () => {
  const world = await GroupWorld.open();
  for (let from = 0; from < 4200; from += 700) {
    const added = await addNumbered(world, 700);
    await world.poll(700);
    await Promise.all(added.map(({ offset }) => world.group().ack({ offset: offset! })));
    await world.time.pass(10);
  }
  for (const isDescending of [false, true]) {
    for (const minAgeMs of [0, 25]) {
      const select = async (skip: number, limit: number) => {
        const selection = { state: "completed", skip, limit, isDescending, minAgeMs } as const;
        return (await world.groups.finished.select("workers", world.group(), selection)).offsets;
      };
      const all = await select(0, 5000);
      for (const skip of [1023, 1024, 2100, 2795, 3500, 4195, 200_000]) {
        assertEquals(await select(skip, 10), all.slice(skip, skip + 10));
      }
    }
  }
});

/** Restarts `count` jobs with delays, so that the last job is due first, after a second. */
async function restarted(count: number): Promise<GroupWorld> {
  const world = await GroupWorld.open();
  await addNumbered(world, count);
  const { token } = await claim(world, count);
  await Promise.all(Array.from({ length: count }, (_, offset) => {
    const restart = { data: Uint8Array.of(1), delayMs: 1000 * (count - offset), awaited: [] };
    return world.groups.jobs.steps.restart(world.group(), { offset, attempts: 1, token }, restart);
  }));
  return world;
}

Deno.test("the list and the count of delayed restarts follow every change", async () => {
  const world = await restarted(5);
  const expect = async (offsets: number[]) => {
    assertEquals(await listed(world, "delayed"), offsets);
    assertEquals(await listed(world, "delayed", true), offsets.toReversed());
    assertEquals(world.groups.delayedCount("workers"), offsets.length);
    assertEquals(world.group().refreshJobs().counts().parked, 0);
  };
  await expect([4, 3, 2, 1, 0]);
  await world.groups.actions.cancel(world.group(), 2, false);
  await expect([4, 3, 1, 0]);
  await world.groups.actions.promote(world.group(), 0);
  await expect([4, 3, 1]);
  await world.time.pass(1500);
  await expect([3, 1]);
  await world.restart();
  await expect([3, 1]);
});

Deno.test("counts and pages examine no more jobs in a larger queue", async () => {
  const examined = async (count: number) => {
    const world = await restarted(count);
    const group = world.group();
    await addNumbered(world, count);
    await claim(world, count);
    // Finished and retrying jobs alternate, between the restarts and two active and waiting jobs.
    await Promise.all(Array.from({ length: count }, (_, at) => {
      const offset = count + at;
      return at % 2 === 0 ? group.ack({ offset }) : group.nack({ offset }, 60_000);
    }));
    await addNumbered(world, 4);
    await claim(world, 2);
    const inspect = async () => {
      const counts = { waiting: 2, active: 2, retrying: count / 2, parked: 0, dead: 0 };
      assertEquals(group.refreshJobs().counts(), counts);
      for (const state of ["waiting", "active", "delayed"] as const) {
        for (const isDescending of [false, true]) {
          const how = [isDescending, 0, { limit: 2 }] as const;
          const page = await world.groups.queries.list(group, state, undefined, ...how);
          assertEquals(page.items.length, 2);
        }
      }
    };
    await inspect();
    let reads = 0;
    const { tracker, tracker: { timed: { retrying } } } = group.forActions.progress();
    for (const held of tracker.held.values()) {
      const { state } = held;
      Object.defineProperty(held, "state", { get: () => (reads++, state) });
    }
    const [has, runs] = [retrying.has.bind(retrying), tracker.unfinishedRuns.bind(tracker)];
    retrying.has = (offset) => (reads++, has(offset));
    tracker.unfinishedRuns = (...range) => (reads += runs(...range).length, runs(...range));
    await inspect();
    return reads;
  };
  assertEquals(await examined(200), await examined(20));
});
