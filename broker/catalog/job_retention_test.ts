// Retention of a stream whose journal is on disk, but not open (spec/jobs.md §4).

import { assert, assertEquals } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import { guardJobs } from "./job_retention.ts";

const KEY = { tenant: "t1", namespace: "ns", name: "events", shard: 0 };

async function start() {
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: "test" });
  const [isReplicated, isCompact, groupsOf] = [() => true, () => false, () => undefined];
  guardJobs({ store, after: () => () => {}, isReplicated, isCompact, groupsOf });
  const stream = await store.openLog("streams", KEY);
  return {
    disk,
    store,
    /** How many of ten records retention may remove. */
    removable: () => store.guardOf!(KEY, stream)(10, false),
    [Symbol.asyncDispose]: () => store.close(),
  };
}

Deno.test("a journal that a full disk kept from being created does not stop retention", async () => {
  for (let roomBytes = 0;; roomBytes++) {
    await using scene = await start();
    const { disk, store } = scene;
    disk.capacityBytes = roomBytes + disk.paths().reduce((n, at) => n + disk.fileSize(at)!, 0);
    const journal = await store.openLog("groups", KEY).catch(() => null);
    assertEquals(await scene.removable(), 10, `with room for ${roomBytes} bytes`);
    if (journal !== null) return assert(roomBytes > 0);
  }
});

Deno.test("a closed journal with a record stops retention, since it may track jobs", async () => {
  await using scene = await start();
  const journal = await scene.store.openLog("groups", KEY);
  await journal.append([{ payload: new Uint8Array(0) }]);
  await scene.store.closeLog("groups", KEY);
  assertEquals(await scene.removable(), 0);
});
