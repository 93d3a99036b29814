// The reserve rejects new data before the disk is full, but allows all other writes.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { SimulatedDisk } from "./disk/simulated_disk.ts";
import { DiskReserve } from "./disk_reserve.ts";
import { StorageCounters } from "./log/storage_counters.ts";
import { CacheLog } from "./projections/cache/cache_log.ts";
import { CounterLog } from "./projections/counter_log.ts";
import { Throttle } from "./projections/throttle.ts";
import { ValueMemory } from "./projections/cache/value_memory.ts";
import { StorageError } from "./storage_error.ts";
import { LogStore } from "./store.ts";

const MIB = 1024 * 1024;

function volume(bytes: number, reserveBytes: number | null = null) {
  const counters = new StorageCounters();
  const disk = { measurements: 0, otherBytes: 0 };
  const freeBytes = () => bytes - counters.appendedBytes - disk.otherBytes;
  const reserve = new DiskReserve(
    () => (disk.measurements++, { bytes, freeBytes: freeBytes() }),
    { bytes: reserveBytes, writers: 1 },
    counters,
  );
  /** Writes until a write is refused, and returns the remaining free space in MiB. */
  const fill = (isFollower = false): number => {
    const error = assertThrows(() => {
      for (; freeBytes() > 0; counters.appendedBytes += 1024) reserve.check(1024, isFollower);
    }, StorageError);
    assertEquals(error.code, "full");
    return Math.round(freeBytes() / MIB);
  };
  return { reserve, disk, counters, fill };
}

Deno.test("the default disk reserve is an eighth of the volume, at most 1 GiB", () => {
  const reserveOf = (mib: number) => volume(mib * MIB).reserve.status!.reserveBytes / MIB;
  assertEquals([64, 4096, MIB].map(reserveOf), [8, 512, 1024]);
});

Deno.test("leaders stop writing at the disk reserve, and followers at half of it", () => {
  const { disk, counters, fill } = volume(64 * MIB);
  assertEquals(fill(), 8);
  assert(disk.measurements < 20, `${disk.measurements} measurements for 57,000 writes`);
  const { measurements } = disk;
  fill();
  assertEquals([disk.measurements, counters.fullWrites], [measurements, 2]);
  assertEquals(fill(true), 4);
});

Deno.test("a write large enough to use up the reserved disk space is refused", () => {
  const { reserve } = volume(64 * MIB);
  assertThrows(() => reserve.check(61 * MIB), StorageError);
  reserve.check(MIB);
});

Deno.test("writes resume once free space is 25% above the reserve", () => {
  const { reserve, disk, fill } = volume(64 * MIB);
  fill();
  disk.otherBytes = -MIB;
  assertEquals(reserve.measure()!.isLow, true);
  disk.otherBytes = -3 * MIB;
  assertEquals(reserve.measure()!.isLow, false);
  reserve.check(1024);
});

Deno.test("nothing is refused without a reserve, or where free space is unknown", () => {
  volume(MIB, 0).reserve.check(2 * MIB);
  new DiskReserve(() => undefined, { bytes: MIB, writers: 1 }, new StorageCounters()).check(MIB);
});

Deno.test("a full disk rejects cache puts and counter adds, but allows deletes", async () => {
  const space = { bytes: 64 * MIB, freeBytes: 32 * MIB };
  const store = await LogStore.open({
    disk: Object.assign(new SimulatedDisk(), { space: () => ({ ...space }) }),
    root: "/data",
    nowMicros: () => 1,
    owner: "test",
    reserve: { bytes: null, writers: 1 },
  });
  const key = { tenant: "t", namespace: "n", name: "c", shard: 0 };
  const environment = {
    values: new ValueMemory(MIB),
    pace: new Throttle(0, () => 0, () => Promise.resolve()),
    nowMs: () => 1,
    onCompactionFailed: () => {},
  };
  const cache = await CacheLog.open(await store.openLog("caches", key), environment);
  const journal = await CacheLog.open(await store.openLog("groups", key), environment);
  const counters = await CounterLog.open(await store.openLog("counters", key), environment);
  const value = Uint8Array.of(1);
  await cache.put("k", value, null, 1);
  space.freeBytes = 7 * MIB;
  store.reserve.measure();
  await assertRejects(() => cache.put("l", value, null, 1), StorageError, "full");
  await assertRejects(() => counters.add("n", 1n), StorageError, "full");
  assertEquals(await cache.delete("k", 1), value);
  await journal.put("group", value, null, 1);
  await Promise.all([cache, journal, counters].map((each) => each.close()));
  await store.close();
});

Deno.test("compaction borrows at most half of the reserve, and starts no refusal", () => {
  const { reserve, disk } = volume(64 * MIB);
  disk.otherBytes = 55 * MIB;
  assertEquals([6, 4, 2].map((mebibytes) => reserve.borrow(mebibytes * MIB)), [false, true, false]);
  disk.otherBytes += 2 * MIB;
  assertEquals(reserve.measure()!.isLow, false);
  reserve.repay(4 * MIB);
  assertEquals(reserve.status!.isLow, true);
});

Deno.test("writes beside a segment's copy leave half of the reserve free", async () => {
  const { reserve, disk, fill } = volume(64 * MIB);
  await reserve.lend(30 * MIB, () => {
    disk.otherBytes = 30 * MIB;
    reserve.measure();
    assertEquals(fill(), 4);
    return Promise.resolve();
  });
  assertEquals(reserve.status!.isLow, true);
});
