// A disk that fails or fills up under an open log: which operations fail and which continue, and
// group commit (spec/storage.md §7.2, §8, §16, §20 I13-I15).

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { LogStore, type SegmentLog, SimulatedDisk, StorageError } from "@felix/storage";
import type { LogSettings } from "@felix/storage";
import { readAll } from "./history.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const record = (text: string) => ({ payload: new TextEncoder().encode(text) });
const texts = async (log: SegmentLog) =>
  (await readAll(log)).map(({ payload }) => new TextDecoder().decode(payload));

async function open(disk: SimulatedDisk, settings: Partial<LogSettings> = {}) {
  const options = { disk, root: "/data", settings, nowMicros: () => 7, owner: "test" };
  const store = await LogStore.open(options);
  return { store, log: await store.openLog("streams", KEY) };
}

Deno.test("a failed fsync stops appends, and unsynced records cannot be read [CD4]", async () => {
  const disk = new SimulatedDisk();
  const { store, log } = await open(disk);
  await log.append([record("kept")]);
  disk.fail({ operation: "sync", code: "io" });
  const first = log.append([record("failed")]);
  const second = log.append([record("failed too")]);
  const error = await assertRejects(() => first, StorageError);
  assertEquals(error.code, "sync_failed");
  await assertRejects(() => second, StorageError);
  await assertRejects(() => log.append([record("later")]), StorageError);
  await assertRejects(() => log.flush(), StorageError);
  assertEquals(log.durable, 1);
  assertEquals(await texts(log), ["kept"]);
  await assertRejects(() => log.read(1, { until: 3 }), StorageError);
  assertEquals(store.counters.syncFailures, 1);
  const restarted = await open(disk.afterKill());
  assertEquals((await restarted.log.append([record("after")])).first, 3);
});

Deno.test("a full disk rejects appends until space is freed; reads work [CD2]", async () => {
  const disk = new SimulatedDisk();
  const { log } = await open(disk);
  await log.append([record("kept")]);
  disk.capacityBytes = disk.paths().reduce((sum, path) => sum + disk.bytes(path).length, 0) + 40;
  for (let attempt = 0; attempt < 3; attempt++) {
    const error = await assertRejects(() => log.append([record("x".repeat(100))]), StorageError);
    assertEquals(error.code, "full");
    assertEquals(await texts(log), ["kept"]);
  }
  disk.capacityBytes = Infinity;
  assertEquals((await log.append([record("room")])).first, 1);
  assertEquals(await texts(log), ["kept", "room"]);
  const restarted = await open(disk.afterCrash({ names: "lost", data: "lost" }));
  assertEquals(await texts(restarted.log), ["kept", "room"]);
});

Deno.test("a segment roll on a full disk refuses the append and is retried later", async () => {
  for (const operation of ["create", "syncDirectory", "write"] as const) {
    const disk = new SimulatedDisk();
    const { log } = await open(disk, { segmentBytes: 100 });
    await log.append([record("x".repeat(60))]);
    // Fail two writes: a segment roll first stores how far the segment is fsynced, and tolerates a
    // failure of that write.
    if (operation === "write") disk.fail({ operation, code: "full" });
    disk.fail({ operation, code: "full" });
    const error = await assertRejects(() => log.append([record("y".repeat(60))]), StorageError);
    assertEquals(error.code, "full");
    await log.append([record("small")]);
    await log.append([record("z".repeat(60))]);
    assertEquals(await texts(log), ["x".repeat(60), "small", "z".repeat(60)]);
    const restarted = await open(disk.afterCrash({ names: "lost", data: "lost" }));
    assertEquals(restarted.log.tail, 3);
  }
});

Deno.test("a write that fails halfway leaves the log as it was, at every byte", async () => {
  for (let afterBytes = 0; afterBytes < 60; afterBytes++) {
    const disk = new SimulatedDisk();
    const { log } = await open(disk);
    await log.append([record("kept")]);
    disk.fail({ operation: "write", code: "io", afterBytes });
    const error = assertThrows(() => log.stage([record("half"), record("more")]), StorageError);
    assertEquals(error.code, "io");
    assertEquals((await log.append([record("next")])).first, 1);
    assertEquals(await texts(log), ["kept", "next"]);
  }
});

Deno.test("a write that cannot be rolled back fails the log permanently", async () => {
  const disk = new SimulatedDisk();
  const { log } = await open(disk);
  await log.append([record("kept")]);
  disk.fail({ operation: "write", code: "io", afterBytes: 5 });
  disk.fail({ operation: "truncate", code: "io" });
  assertThrows(() => log.stage([record("half")]), StorageError, "rolled back");
  await assertRejects(async () => await log.append([record("later")]), StorageError);
  assertEquals(await texts(log), ["kept"]);
});

Deno.test("an append completes even if the disk writes only a few bytes at a time", async () => {
  const disk = new SimulatedDisk();
  disk.maxWriteBytes = 7;
  const { log } = await open(disk);
  await log.append([record("a record longer than a write")]);
  assertEquals(await texts(log), ["a record longer than a write"]);
});

Deno.test("appends during a slow flush share the next flush; flushes never overlap", async () => {
  const disk = new SimulatedDisk();
  const { store, log } = await open(disk);
  const { syncs } = store.counters;
  let running = 0;
  let release: () => void = () => {};
  disk.beforeSync = async () => {
    assertEquals(++running, 1);
    await new Promise<void>((resolve) => release = resolve);
    running--;
  };
  const acknowledged: number[] = [];
  const appends = Array.from({ length: 64 }, async (_, at) => {
    await log.append([record(`${at}`)]);
    acknowledged.push(at);
  });
  for (let turn = 0; turn < 10; turn++) await null;
  assertEquals(acknowledged, [], "nothing is acknowledged before its flush");
  const late = log.append([record("late")]);
  for (let flushes = 0; flushes < 2; flushes++) {
    release();
    for (let turn = 0; turn < 20; turn++) await null;
  }
  await Promise.all([...appends, late]);
  assertEquals(acknowledged, Array.from({ length: 64 }, (_, at) => at));
  assert(store.counters.syncs - syncs <= 2, `${store.counters.syncs - syncs} flushes`);
});

Deno.test("fsync `periodic` and `none` ack before syncing; an idle log is not synced", async () => {
  for (const fsync of ["periodic", "none"] as const) {
    const disk = new SimulatedDisk();
    const { store, log } = await open(disk, { fsync });
    await log.append([record("a")]);
    assertEquals([log.durable, store.counters.syncs], [0, 0]);
    await store.flush();
    assertEquals([log.durable, store.counters.syncs], [1, 1]);
    const { operations } = disk;
    await store.flush();
    await log.flush();
    assertEquals([store.counters.syncs, disk.operations], [1, operations]);
  }
});

Deno.test("only one process can lock a data directory; the error names the holder", async () => {
  const disk = new SimulatedDisk();
  const { store } = await open(disk);
  const error = await assertRejects(() => open(disk), StorageError, "test");
  assertEquals(error.code, "locked");
  await store.close();
  await (await open(disk)).store.close();
});

Deno.test("closing a second store on a data directory keeps the first store's lock", async () => {
  const disk = new SimulatedDisk();
  const { store, log } = await open(disk);
  await log.append([record("a")]);
  const options = { disk, root: "/data", nowMicros: () => 1, owner: null };
  const second = await LogStore.open(options);
  const other = await second.openLog("streams", { ...KEY, shard: 1 });
  await other.append([record("b")]);
  await second.close();
  await assertRejects(() => open(disk), StorageError, "in use");
  await store.close();
  const again = await open(disk);
  const found = await again.store.openLog("streams", { ...KEY, shard: 1 });
  assertEquals([again.log.tail, found.tail], [1, 1]);
  await again.store.close();
});

Deno.test("concurrent opens share one log; a closed log can be reopened", async () => {
  const { store, log } = await open(new SimulatedDisk());
  const again = await Promise.all([store.openLog("streams", KEY), store.openLog("streams", KEY)]);
  assert(again[0] === log && again[1] === log);
  await log.append([record("a")]);
  await store.closeLog("streams", KEY);
  assertEquals((await store.openLog("streams", KEY)).tail, 1);
  await store.close();
  await assertRejects(() => store.openLog("streams", KEY), StorageError, "closed");
});

Deno.test("a log store enforces the retention limit that is set for a single log", async () => {
  const { store, log } = await open(new SimulatedDisk(), { segmentBytes: 100 });
  for (let at = 0; at < 6; at++) await log.append([record("x".repeat(50))]);
  await store.retain();
  assertEquals(log.base, 0);
  store.setRetention("streams", KEY, { maxBytes: 250 });
  await store.retain();
  assertEquals([log.base, log.segments], [4, 2]);
});

Deno.test("opening a cleanly closed log does not change the disk", async () => {
  const disk = new SimulatedDisk();
  const { store, log } = await open(disk);
  await log.append([record("kept")]);
  await store.close();
  const { operations } = disk;
  const again = await open(disk);
  assertEquals([await texts(again.log), disk.operations], [["kept"], operations]);
  await again.store.close();
  assertEquals(disk.operations, operations);
});

Deno.test("a log opens without the records of a failed fsync that left the cache", async () => {
  const disk = new SimulatedDisk();
  const { store, log } = await open(disk);
  await log.append([record("kept")]);
  disk.fail({ operation: "sync", code: "io" });
  await assertRejects(() => log.append([record("failed")]), StorageError);
  await store.closeLog("streams", KEY);
  // The scan still sees the record.
  await store.verify();
  disk.dropCache();
  await (await store.openLog("streams", KEY)).append([record("after")]);
  const restarted = await open(disk.afterCrash({ names: "lost", data: "lost" }));
  assertEquals(await texts(restarted.log), ["kept", "after"]);
});

Deno.test("megabytes of a failed fsync are durable once the log is open again", async () => {
  const disk = new SimulatedDisk();
  const { store, log } = await open(disk);
  await log.append([record("kept")]);
  disk.fail({ operation: "sync", code: "io" });
  const records = [300_000, 900_000, 10, 1_500_000, 70_000].map((size) => record("x".repeat(size)));
  await assertRejects(() => log.append(records), StorageError);
  await store.closeLog("streams", KEY);
  assertEquals((await store.openLog("streams", KEY)).durable, 6);
  const restarted = await open(disk.afterCrash({ names: "lost", data: "lost" }));
  assertEquals(restarted.log.tail, 6);
});
