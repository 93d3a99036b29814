// What the description of an ordered group lists as blocking, for clients of each release.

import { DENO_FEATURE_SHARD_ORDER } from "@felix/wire/internal";
import { assertEquals } from "@std/assert";
import { groupTest } from "../../core/queue/testing/group_fixture.ts";
import { describeSettings } from "./group_settings.ts";

groupTest("a client before 0.8.0 sees only the records that have failed", 2, async (world) => {
  async function blockingFor(privateFeatures: number) {
    const { blocked, blocking } = await describeSettings(world.group(), { privateFeatures });
    return [blocked, blocking];
  }
  const older = DENO_FEATURE_SHARD_ORDER - 1;
  await world.groups.configs.join(world.group(), { ordered: true }, false);
  await world.poll(1, { visibilityMs: 60_000 });
  await world.time.pass(30_000);
  const slow = { offset: 0n, attempts: 1, held_ms: 30_000n };
  assertEquals(await blockingFor(DENO_FEATURE_SHARD_ORDER), [1, [slow]]);
  assertEquals(await blockingFor(older), [undefined, undefined]);

  await world.group().nack({ offset: 0, attempts: 1 }, 0);
  await world.poll(1, { visibilityMs: 60_000 });
  await world.time.pass(30_000);
  assertEquals(await blockingFor(older), [1, [{ offset: 0n, attempts: 2 }]]);
});
