// A data directory keeps its id, even across a crash right after the id was reported.

import { assertEquals, assertMatch, assertNotEquals } from "@std/assert";
import { CRASH_SHAPES, SimulatedDisk } from "@felix/storage";
import { storeIdOf } from "./store_id.ts";

Deno.test("each data directory has a unique id that never changes", async () => {
  const disk = new SimulatedDisk();
  const id = await storeIdOf(disk, "/data");
  assertMatch(id, /^[0-9a-f]{32}$/);
  assertEquals(await storeIdOf(disk, "/data"), id);
  assertNotEquals(await storeIdOf(disk, "/other"), id);
  for (const shape of CRASH_SHAPES) {
    assertEquals(await storeIdOf(disk.afterCrash(shape), "/data"), id);
  }
});
