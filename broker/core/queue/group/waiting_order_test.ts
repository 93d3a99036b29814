// A job that is due again waits from that moment on (spec/jobs.md §4).

import { assertEquals } from "@std/assert";
import { ACTIONS, sceneOf } from "../testing/action_table.ts";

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
