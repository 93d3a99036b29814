// What a new leader assumes about a rate window of a minute (spec/jobs.md §4).

import { assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, claim, keyed } from "../testing/job_fixture.ts";

const LIMITS = {
  "a rate": { rate_max: 1, rate_per_ms: 60_000 },
  "a rate per key": { key_rate_max: 1, key_rate_per_ms: 60_000 },
};

interface Course {
  /** Runs before the delivery that uses up the limit. */
  before?(world: GroupWorld): void;
  /** Runs between that delivery and the restart. */
  between(world: GroupWorld): unknown;
}

for (const [name, settings] of Object.entries(LIMITS)) {
  /** For how many seconds the next job waits after a restart. */
  const waitSeconds = async (course: Course): Promise<number> => {
    const world = await GroupWorld.open();
    await add(world, keyed("0", "k"), keyed("1", "k"));
    await world.groups.configure("workers", settings);
    course.before?.(world);
    const { got, token } = await claim(world, 2);
    assertEquals(got, "0#1");
    await world.group().ack({ offset: 0, attempts: 1, token });
    await course.between(world);
    await world.restart();
    let seconds = 0;
    for (; seconds < 100 && (await claim(world, 2)).got === ""; seconds++) {
      await world.time.pass(1000);
    }
    await world.close();
    return seconds;
  };

  Deno.test(`${name} continues after a restart, and allows for another clock`, async () => {
    const waits = [];
    for (const idleMs of [5000, 40_000, 900_000]) {
      waits.push(await waitSeconds({ between: (world) => world.wallOffsetMs += idleMs }));
    }
    assertEquals(waits, [60, 30, 0]);
  });

  Deno.test(`${name} begins again while the clock is not trusted`, async () => {
    const between = (world: GroupWorld) => {
      world.wallOffsetMs += 65_000;
      world.isClockTrusted = false;
    };
    assertEquals(await waitSeconds({ between }), 60);
  });

  Deno.test(`${name} holds although the old leader's clock had stepped back`, async () => {
    const before = (world: GroupWorld) => void (world.wallOffsetMs -= 50_000);
    const between = (world: GroupWorld) => world.wallOffsetMs += 50_000;
    assertEquals(await waitSeconds({ before, between }), 60);
  });
}
