// The search for a journal's checkpoint remembers its result, which must never be stale: retention
// would delete unfinished jobs.

import { LogStore, SimulatedDisk } from "@felix/storage";
import { encodeCacheRecord } from "@felix/storage/internal";
import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { CHECKPOINT_KEY, encodeJson } from "../journal/job_format.ts";
import { floorIn } from "./retention_floor.ts";

const KEY = { tenant: "acme", namespace: "main", name: "jobs", shard: 0 };

function put(key: string, floor: number) {
  const value = encodeJson({ floor });
  return {
    payload: encodeCacheRecord({ op: "put", key, value, expiresAtMs: 0, version: null }),
  };
}

Deno.test("the floor is the newest checkpoint's; an unchanged journal is not read", async () => {
  const step = fc.record({
    action: fc.constantFrom("checkpoint", "other", "roll", "trim", "truncate", "reset"),
    floor: fc.nat(1000),
    searches: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: "max" }), async (steps) => {
      const disk = new SimulatedDisk();
      const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: "test" });
      const journal = await store.openLog("groups", KEY);
      /** By offset, the floor of each checkpoint. */
      const floors: number[] = [];
      for (const { action, floor, searches } of steps) {
        if (action === "checkpoint") floors[journal.tail] = floor;
        if (action === "checkpoint") await journal.append([put(CHECKPOINT_KEY, floor)]);
        if (action === "other") await journal.append([put("other", floor)]);
        if (action === "roll") await journal.roll();
        if (action === "trim") await journal.trimBefore(journal.tail);
        if (action === "truncate") await journal.truncate(Math.max(journal.base, journal.tail - 1));
        if (action === "reset") await journal.reset(journal.tail);
        floors.length = journal.tail;
        if (!searches) continue;
        const expected = floors.slice(journal.base).findLast((at) => at !== undefined) ?? null;
        assertEquals(await floorIn(journal), expected);
        const { readRecords } = store.counters;
        assertEquals([await floorIn(journal), store.counters.readRecords], [expected, readRecords]);
      }
      await store.close();
    }),
  );
});
