// A page of jobs is the right part of the whole list (spec/jobs.md §6, §10).

import { assert, assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, addNumbered, job } from "../testing/job_fixture.ts";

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
