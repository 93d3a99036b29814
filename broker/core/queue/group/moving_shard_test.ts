// A poll stores no claim once its shard is being handed over (spec/replication.md §12.4).

import { assertEquals, assertRejects } from "@std/assert";
import { GroupRefused } from "../shared/group_refused.ts";
import { GroupWorld, settled } from "../testing/group_fixture.ts";
import { add, claim, keyed } from "../testing/job_fixture.ts";

const HOLD_MS = 2000;
const RATE = { rate_max: 1, rate_per_ms: 60_000 };
const KEY_RATE = { key_rate_max: 1, key_rate_per_ms: 60_000 };

/** What follows the refused poll. */
const ENDS: Record<string, (world: GroupWorld) => unknown> = {
  "is cancelled": (world) => world.shard.log!.moveHoldMs = null,
  "completes": (world) => world.restart(),
};

for (const [name, end] of Object.entries(ENDS)) {
  Deno.test(`a waiting poll uses up no limit in a move that ${name}`, async () => {
    const world = await GroupWorld.open();
    await world.groups.configure("workers", { ...RATE, ...KEY_RATE });
    await add(world, keyed("0", "k"), keyed("1", "k"));
    const { token } = await claim(world, 1);
    await world.group().ack({ offset: 0, attempts: 1, token });
    await world.time.pass(59_000);
    const refused = assertRejects(() => claim(world, 1, { waitMs: 5000 }), GroupRefused, "moving");
    await settled();
    world.shard.log!.moveHoldMs = HOLD_MS;
    await world.time.pass(20_000);
    await refused;
    await end(world);
    assertEquals((await claim(world, 1)).got, "1#1");
    await world.close();
  });

  Deno.test(`a poll gives back the job that it is reading in a move that ${name}`, async () => {
    const world = await GroupWorld.open();
    await world.groups.configure("workers", RATE);
    await add(world, keyed("0", "k"));
    const refused = assertRejects(() => claim(world, 1), GroupRefused, "moving");
    assertEquals(world.group().inFlight, 1);
    world.shard.log!.moveHoldMs = HOLD_MS;
    await refused;
    await end(world);
    assertEquals((await claim(world, 1)).got, "0#1");
    await world.close();
  });
}
