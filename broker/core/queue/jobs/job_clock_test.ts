// How ticks of a schedule treat runs on demand and a wrong clock, in simulated time
// (spec/jobs.md §3).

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

const HOUR_MS = 3_600_000;

/** A shard at noon UTC with `count` schedules. `ticks` passes time, and counts the new jobs. */
async function scheduled(every_ms: number, count = 1) {
  const world = await GroupWorld.open();
  world.wallOffsetMs = Date.UTC(2027, 0, 1, 12) + 7;
  const put = (name: string, rule = { every_ms }) =>
    world.groups.jobs.putSchedule(name, rule, job("tick"), "workers");
  for (let at = 0; at < count; at++) await put(`s${at}`);
  const ticks = async (forMs: number) => {
    const before = world.log.tail;
    await world.time.pass(forMs);
    return world.log.tail - before;
  };
  return { world, put, ticks, [Symbol.asyncDispose]: () => world.close() };
}

for (const restarts of [false, true]) {
  Deno.test(`schedules continue after a clock that was ahead; restart: ${restarts}`, async () => {
    await using all = await scheduled(10_000, 70);
    all.world.wallOffsetMs += 3 * HOUR_MS;
    assertEquals(await all.ticks(5000), 70);
    all.world.wallOffsetMs -= 3 * HOUR_MS;
    if (restarts) await all.world.crash();
    assertEquals(await all.ticks(30_000), 140);
  });
}

Deno.test("a schedule that was stored while the clock was ahead is corrected", async () => {
  await using all = await scheduled(10_000, 0);
  all.world.wallOffsetMs += 3 * HOUR_MS;
  await all.put("s");
  await all.ticks(2000);
  all.world.wallOffsetMs -= 3 * HOUR_MS;
  assertEquals(await all.ticks(20_000), 2);
});

Deno.test("a changed rule counts from the corrected clock", async () => {
  await using all = await scheduled(10_000);
  all.world.wallOffsetMs += 3 * HOUR_MS;
  await all.ticks(15_000);
  all.world.wallOffsetMs -= 3 * HOUR_MS;
  await all.put("s0", { every_ms: 4000 });
  const [schedule] = all.world.journal.jobs.schedules.values();
  assertEquals(schedule!.nextMs, Date.UTC(2027, 0, 1, 12, 0, 16));
});

Deno.test("a tick that a wrong clock fired early is not repeated at its time", async () => {
  await using all = await scheduled(HOUR_MS / 6);
  all.world.wallOffsetMs += HOUR_MS / 6;
  assertEquals(await all.ticks(2000), 1);
  all.world.wallOffsetMs -= HOUR_MS / 6;
  assertEquals([await all.ticks(HOUR_MS / 4), await all.ticks(HOUR_MS / 6)], [0, 1]);
});

Deno.test("a clock that is far behind for a moment adds no job", async () => {
  await using all = await scheduled(HOUR_MS / 6);
  assertEquals(await all.ticks(HOUR_MS / 6 + 5000), 1);
  all.world.wallOffsetMs -= 1000 * HOUR_MS;
  assertEquals(await all.ticks(5000), 0);
  all.world.wallOffsetMs += 1000 * HOUR_MS;
  assertEquals([await all.ticks(5000), await all.ticks(HOUR_MS / 6)], [0, 1]);
});

Deno.test("a new leader does not undo the promotion of a tick", async () => {
  await using all = await scheduled(HOUR_MS / 6);
  const [key, { nextMs }] = all.world.journal.jobs.schedules.page("name", 1)[0]!;
  assertEquals(await all.world.groups.jobs.clock.fireEarly(key, nextMs), true);
  await all.world.crash();
  assertEquals([await all.ticks(HOUR_MS / 4), await all.ticks(HOUR_MS / 6)], [0, 1]);
});
