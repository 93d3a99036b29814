// An ack and the poll behind it share one append to the journal (spec/jobs.md §6).

import { assertEquals } from "@std/assert";
import { GroupWorld, settled } from "./testing/group_fixture.ts";
import { addNumbered, claim } from "./testing/job_fixture.ts";

Deno.test("a worker's ack and its next claim cost the disk no more than the claim", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 4);
  const operationsOf = async (work: () => Promise<unknown>): Promise<number> => {
    const before = world.disk.operations;
    await work();
    await settled();
    return world.disk.operations - before;
  };
  const { token } = await claim(world, 1);
  const alone = await operationsOf(() => claim(world, 1));
  const both = await operationsOf(() =>
    Promise.all([world.group().ack({ offset: 0, attempts: 1, token }), claim(world, 1)])
  );
  assertEquals(both, alone);
});
