// A shard that opens before the cluster has confirmed the wall clock (spec/controlplane.md §7.8).

import { assertEquals } from "@std/assert";
import { groupTest } from "./testing/group_fixture.ts";
import { add, claim, keyed } from "./testing/job_fixture.ts";

for (const wait of ["back-off", "sleep"]) {
  groupTest(`a ${wait} ends when it is due, although the clock was ahead`, 0, async (world) => {
    await add(world, keyed("0", "a"), keyed("1", "b"));
    for (const [offset, delayMs] of [10_000, 60_000].entries()) {
      const delivery = { offset, attempts: 1, token: (await claim(world, 1)).token };
      if (wait === "sleep") {
        await world.groups.jobs.steps.save(world.group(), delivery, { steps: [Uint8Array.of(1)] });
        await world.group().park(delivery, { delayMs, wakes: 0 });
      } else await world.group().nack(delivery, delayMs);
    }
    await world.time.pass(8000);
    world.isClockTrusted = false;
    world.wallOffsetMs += 86_400_000;
    await world.restart();
    const polled = world.poll(2, { waitMs: 3000 });
    await world.time.pass(1000);
    world.wallOffsetMs -= 86_400_000;
    world.isClockTrusted = true;
    await world.time.pass(2000);
    assertEquals(await polled, wait === "sleep" ? "0#1" : "0#2");
  });
}
