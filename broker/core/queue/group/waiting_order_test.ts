// A job that is due again waits from that moment on (spec/jobs.md §4).

import { assertEquals } from "@std/assert";
import { ACTIONS, sceneOf } from "../testing/action_table.ts";
import { GroupWorld } from "../testing/group_fixture.ts";
import { addNumbered, claim, keyed } from "../testing/job_fixture.ts";

Deno.test("the oldest wait counts from when a job became due, also after a crash", async () => {
  for (
    const [state, action] of [["parked", "coming due"], ["retrying", "coming due"], [
      "dead",
      "retry",
    ]] as const
  ) {
    const scene = await sceneOf(state, []);
    const { world } = scene;
    await ACTIONS[action]!.run(world, scene);
    await world.time.pass(3000);
    assertEquals(world.groups.oldestWaitingMs, 3000, state);
    await world.crash();
    await world.time.pass(2000);
    assertEquals(world.groups.oldestWaitingMs, 5000, state);
  }
});

const ORDERS = [
  { where: "a queue", fields: {}, order: [1, 2, 0, 3] },
  { where: "a priority", fields: { priority: 3 }, order: [1, 2, 0, 3] },
  { where: "a key", fields: { block: keyed("", "a").block }, order: [0, 1, 2, 3] },
  { where: "a plain consumer group", fields: {}, order: [0, 1, 2, 3], isPlain: true },
];

for (const { where, fields, order, isPlain } of ORDERS) {
  Deno.test(`in ${where}, the end of job 0's back-off gives the order ${order}`, async () => {
    const world = await GroupWorld.open();
    if (fields.block) await world.groups.configure("workers", { key_concurrency: 9 });
    const next = async () => parseInt(isPlain ? await world.poll(1) : (await claim(world, 1)).got);
    await addNumbered(world, 3, fields);
    await world.group().nack({ offset: await next(), attempts: 1 }, 500);
    await world.time.pass(2000);
    await addNumbered(world, 1, fields);
    assertEquals([await next(), await next(), await next(), await next()], order);
  });
}
