// A data directory keeps its id, even across a crash right after the id was reported.

import { assertEquals, assertMatch, assertNotEquals } from "@std/assert";
import { CRASH_SHAPES, SimulatedDisk } from "@felix/storage";
import { storeIdOf } from "./store_id.ts";

Deno.test("a data directory has an id of its own, and keeps it", async () => {
  const disk = new SimulatedDisk();
  const id = await storeIdOf(disk, "/data");
  assertMatch(id, /^[0-9a-f]{32}$/);
  assertEquals(await storeIdOf(disk, "/data"), id);
  assertNotEquals(await storeIdOf(disk, "/other"), id);
  for (const shape of CRASH_SHAPES) {
    assertEquals(await storeIdOf(disk.afterCrash(shape), "/data"), id);
  }
});
