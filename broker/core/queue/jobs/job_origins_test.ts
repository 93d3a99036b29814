// A job keeps the origin that it was added with (spec/jobs.md §1).

import { assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { addNumbered } from "../testing/job_fixture.ts";

Deno.test("only new jobs get the origin of an upgraded or restored stream", async () => {
  const world = await GroupWorld.open();
  for (const origin of [undefined, "a", "a", "b"]) {
    world.groups.jobs.ledger.origin = origin;
    await addNumbered(world, 1);
    await world.crash();
  }
  const origins = [0, 1, 2, 3].map((offset) => world.groups.jobs.ledger.originAt(offset));
  assertEquals(origins, [undefined, "a", "a", "b"]);
});
