// The counters and the clock of a store.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { SimulatedDisk } from "./disk/simulated_disk.ts";
import { StorageError } from "./storage_error.ts";
import { LogStore } from "./store.ts";

Deno.test("writes rejected by a full disk are counted, also when creating a segment", async () => {
  const disk = new SimulatedDisk();
  const settings = { segmentBytes: 100 };
  const store = await LogStore.open({
    disk,
    root: "/data",
    settings,
    nowMicros: () => 1,
    owner: "test",
  });
  const log = await store.openLog("streams", {
    tenant: "t1",
    namespace: "ns",
    name: "events",
    shard: 0,
  });
  const append = () => log.append([{ payload: new Uint8Array(50) }]);
  disk.fail({ operation: "write", code: "io" });
  await assertRejects(append, StorageError);
  assertEquals(store.counters.fullWrites, 0);
  for (let refused = 1; refused <= 2; refused++) {
    disk.capacityBytes = 0;
    await assertRejects(append, StorageError);
    assertEquals([store.counters.fullWrites, log.failure], [refused, null]);
    disk.capacityBytes = Infinity;
    await append();
  }
  assertEquals([log.tail, log.segments], [2, 2]);
  await store.close();
});

Deno.test("a store is steady since a record got an earlier time than one of any log", async () => {
  let micros = 5;
  const options = { disk: new SimulatedDisk(), root: "/data", owner: "test" };
  const store = await LogStore.open({ ...options, nowMicros: () => micros });
  const key = { tenant: "t1", namespace: "ns", name: "mail", shard: 0 };
  const records = await store.openLog("streams", key);
  const journal = await store.openLog("groups", key);
  const wasSteady = async (log: typeof records, at: number) => {
    const startedMs = performance.now();
    await new Promise((done) => setTimeout(done, 2));
    micros = at;
    await log.append([{ payload: new Uint8Array(1) }]);
    const elapsedMs = performance.now() - startedMs;
    return store.steadyMs >= elapsedMs;
  };
  assert(await wasSteady(records, 9));
  assert(await wasSteady(journal, 9));
  assert(await wasSteady(records, 10));
  assert(!await wasSteady(journal, 9));
  assert(await wasSteady(journal, 9));
  await store.close();
});
