// What single actions do to a job's id, and drains of several batches (spec/jobs.md §4).

import { assertEquals } from "@std/assert";
import { ACTIONS, NAMED, sceneOf } from "../testing/action_table.ts";
import { GroupWorld, settled } from "../testing/group_fixture.ts";
import { add, claim, job } from "../testing/job_fixture.ts";

Deno.test("every way to cancel a dead job frees its id, except a removal", async () => {
  const isTaken = { "cancel": false, "discard": false, "dead retention": false, "remove": true };
  for (const [name, expected] of Object.entries(isTaken)) {
    const scene = await sceneOf("dead", [name]);
    const { world } = scene;
    await ACTIONS[name]!.run(world, scene);
    await world.crash();
    const { state } = await world.group().refreshJobs().statusOf(0);
    const [again] = await add(world, job("again", NAMED));
    assertEquals([name, state, again!.isDuplicate], [name, "cancelled", expected]);
  }
});

Deno.test("a drain cancels the timers that fire between its batches", async () => {
  const world = await GroupWorld.open();
  const [length, dueMs] = [1500, world.wallMs + 500];
  await add(world, ...Array.from({ length }, (_, at) => job("", { id: `${at}`, dueMs })));
  let total = 0;
  let before: number | undefined;
  do {
    const { count, next } = await world.groups.actions.drain(world.group(), before, true);
    [total, before] = [total + count, next];
    await world.time.pass(500);
  } while (before !== undefined);
  assertEquals([total, await world.poll(1)], [length, ""]);
});

Deno.test("a conditional replacement adds nothing once its timer has changed", async () => {
  for (const name of ["send", "cancel", "promote", "replace", "coming due"]) {
    const scene = await sceneOf("timer", [name]);
    const { world, world: { groups: { jobs, queries }, source } } = scene;
    const { revision, dueMs } = (await queries.get(world.group(), NAMED))!;
    await ACTIONS[name]!.run(world, scene);
    const edit = job("edited", { ...NAMED, replace: true, dueMs: dueMs!, ifRevision: revision });
    // A value does not change the revision, because a replacement takes the values over.
    const isAdded = name === "send";
    for (const attempt of ["first", "repeated"]) {
      const added = await jobs.add(
        { producer: "q", sequence: 1, jobs: [edit, edit], source },
        null,
      );
      assertEquals(added.map((each) => each.isDuplicate), [!isAdded, true], `${name}, ${attempt}`);
    }
    const { payload } = (await queries.get(world.group(), NAMED))!;
    assertEquals(new TextDecoder().decode(payload) === "edited", isAdded, name);
  }
});

Deno.test("a cancel waits for a job that was prefetched while its lock was taken", async () => {
  const { world, delivery } = await sceneOf("waiting", []);
  const other = Promise.withResolvers<void>();
  void world.groups.jobs.locks.run([0], () => other.promise);
  const cancelled = world.groups.actions.cancel(world.group(), NAMED);
  await settled();
  const { token } = await claim(world, 1, { free: 0 });
  other.resolve();
  await settled();
  await world.group().refund({ ...delivery, token });
  assertEquals([await cancelled, await world.poll(1)], [true, ""]);
});
