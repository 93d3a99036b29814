// A shard that opens before the cluster has confirmed the wall clock (spec/controlplane.md §7.8).

import { assertEquals } from "@std/assert";
import { groupTest } from "./testing/group_fixture.ts";

groupTest("a back-off ends when it is due, although the clock was ahead", 2, async (world) => {
  assertEquals(await world.poll(2), "0#1 1#1");
  await world.group().nack({ offset: 0, attempts: 1 }, 10_000);
  await world.group().nack({ offset: 1, attempts: 1 }, 60_000);
  await world.time.pass(8000);
  world.isClockTrusted = false;
  world.wallOffsetMs += 86_400_000;
  await world.restart();
  const polled = world.poll(2, { waitMs: 3000 });
  await world.time.pass(1000);
  world.wallOffsetMs -= 86_400_000;
  world.isClockTrusted = true;
  await world.time.pass(2000);
  assertEquals(await polled, "0#2");
});
