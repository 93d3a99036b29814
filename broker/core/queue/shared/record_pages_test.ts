// Tests how many log reads concurrent polls cause.

import { assert, assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, claim, job } from "../testing/job_fixture.ts";

Deno.test("concurrent polls share one read of the log", async () => {
  const world = await GroupWorld.open(100, { log: { maxRecordsPerRead: 40 } });
  await world.restart();
  const starts: number[] = [];
  const read = world.log.read.bind(world.log);
  world.log.read = (start, limits) => {
    starts.push(start);
    return read(start, limits);
  };
  const polled = await Promise.all(Array.from({ length: 64 }, () => world.poll(1)));
  assertEquals(polled, polled.map((_, at) => `${at}#1`));
  assertEquals(starts, [0, 40]);
  await world.close();
});

Deno.test("jobs that priorities scatter over the log are not read with their pages", async () => {
  const world = await GroupWorld.open(0, { log: { maxRecordsPerRead: 40 } });
  await add(
    world,
    ...Array.from({ length: 4000 }, (_, at) => job(`${at}`, { priority: Number(at % 100 === 0) })),
  );
  await world.restart();
  await claim(world, 1);
  let records = 0;
  const read = world.log.read.bind(world.log);
  world.log.read = async (start, limits) => {
    const page = await read(start, limits);
    records += page.records.length;
    return page;
  };
  await claim(world, 30);
  assert(records <= 30, `${records} records were read`);
  await world.close();
});
