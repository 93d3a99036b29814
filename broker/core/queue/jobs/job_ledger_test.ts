// Journal entries that refer to records which the stream has lost (spec/jobs.md §2).

import { assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, addNumbered, job } from "../testing/job_fixture.ts";

Deno.test("a producer and an id that are ahead of stream and checkpoint start over", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1);
  const { ledger } = world.groups.jobs;
  await ledger.checkpoint();
  await add(world, job("1"), job("2"), job("3", { id: "a" }));
  // The broker stops between the entries and their checkpoint.
  ledger.writeCheckpoint = () => Promise.resolve();
  await ledger.checkpoint();
  await world.log.truncate(1);
  await world.kill();
  assertEquals(await add(world, job("1"), job("2", { id: "a" })), [
    { offset: 1, isDuplicate: false },
    { offset: 2, isDuplicate: false },
  ]);
});

Deno.test("a cancel holds and frees its id when the records before it are lost", async () => {
  const world = await GroupWorld.open();
  const jobs = [job("late", { id: "a", dueMs: Number.MAX_SAFE_INTEGER })];
  const addDelayed = () =>
    world.groups.jobs.add(
      { producer: "other", sequence: 1, jobs, source: world.source },
      "workers",
    );
  await addDelayed();
  await world.append(2);
  await world.groups.actions.cancel(world.group(), { id: "a" });
  await world.log.truncate(0);
  await world.kill();
  await addDelayed();
  assertEquals(world.groups.jobs.ledger.timerCount, 0, "a repeated request adds nothing");
  assertEquals(await add(world, job("0", { id: "a" })), [{ offset: 0, isDuplicate: false }]);
  assertEquals(await add(world, job("0", { id: "a" })), [{ offset: 0, isDuplicate: true }]);
});
