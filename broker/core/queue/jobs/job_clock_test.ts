// Tests how a schedule's ticks treat its runs on demand, in simulated time (spec/jobs.md §3).

import { assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { job } from "../testing/job_fixture.ts";

for (const checkpointMs of [0, 1500]) {
  Deno.test(`ticks wait for runs on demand, after a crash ${checkpointMs} ms later`, async () => {
    const world = await GroupWorld.open();
    const rule = { every_ms: 10_000, skip_overlap: true, count: 2 };
    await world.groups.jobs.putSchedule("s", rule, job("tick"), "workers");
    const run = async (sequence: number) => {
      const jobs = [job("run", { schedule: "s" })];
      const request = () => ({ producer: "p", sequence, jobs, source: world.source });
      const added = await world.groups.jobs.add(request(), "workers");
      await world.time.pass(checkpointMs);
      await world.crash();
      assertEquals(await world.groups.jobs.add(request(), "workers"), added, "a retry");
    };
    const tailAfterTicks = async () => (await world.time.pass(20_000), world.log.tail);
    const finish = async (offset: number) => {
      await world.groups.actions.cancel(world.group(), offset);
      return await tailAfterTicks();
    };
    await run(1);
    assertEquals([await tailAfterTicks(), await finish(0)], [1, 2]);
    // The tick's job at 1 outlasts the run at 2. Runs do not use up the count.
    await run(2);
    assertEquals([await finish(2), await finish(1), await finish(3)], [3, 4, 4]);
    await world.close();
  });
}

Deno.test("an idle queue is maintained a tenth as often, until the next write", async () => {
  const world = await GroupWorld.open();
  const { jobs } = world.groups;
  const add = (sequence: number) =>
    jobs.add({ producer: "p", sequence, jobs: [job("one")], source: world.source }, "workers");
  const checkpoint = jobs.ledger.checkpoint.bind(jobs.ledger);
  let upkeeps = 0;
  jobs.ledger.checkpoint = () => (upkeeps++, checkpoint());
  const upkeepsIn = async (ms: number) => (upkeeps = 0, await world.time.pass(ms), upkeeps);
  await add(1);
  await world.time.pass(30_000);
  assertEquals(await upkeepsIn(30_000), 3);
  await add(2);
  assertEquals(await upkeepsIn(5000), 5);
  await world.close();
});
