// What the description of an ordered group lists as blocking.

import { assertEquals } from "@std/assert";
import { groupTest } from "../../core/queue/testing/group_fixture.ts";
import { describeSettings } from "./group_settings.ts";

groupTest("a record that a member has held for long is listed as blocking", 2, async (world) => {
  await world.groups.configs.join(world.group(), { ordered: true }, false);
  await world.poll(1, { visibilityMs: 60_000 });
  await world.time.pass(30_000);
  const { blocked, blocking } = await describeSettings(world.group());
  assertEquals([blocked, blocking], [1, [{ offset: 0n, attempts: 1, held_ms: 30_000n }]]);
});
