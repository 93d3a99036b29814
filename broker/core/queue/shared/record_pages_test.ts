// Tests how many log reads concurrent polls cause.

import { assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";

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
