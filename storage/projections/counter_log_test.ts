// The guarantees of a counter log (spec/semantics.md §7, spec/storage.md §13.2, §14).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { StorageError } from "../storage_error.ts";
import { LogStore } from "../store.ts";
import { CacheLog } from "./cache/cache_log.ts";
import { ValueMemory } from "./cache/value_memory.ts";
import { CounterLog } from "./counter_log.ts";
import { Throttle } from "./throttle.ts";

const KEY = { tenant: "t1", namespace: "default", name: "hits", shard: 0 };

/** Opens the counter log on `disk`; `close` also closes its store. */
async function open(disk = new SimulatedDisk()) {
  const store = await LogStore.open({
    disk,
    root: "/data",
    settings: { segmentBytes: 4096 },
    nowMicros: () => 1,
    owner: "test",
  });
  const throttle = new Throttle(0, () => 0, () => Promise.resolve());
  const log = await store.openLog("counters", KEY);
  const onCompactionFailed = (_label: string, error: unknown): never => {
    throw error;
  };
  const environment = { pace: throttle, compactionFloorBytes: 2000, onCompactionFailed };
  const counters = await CounterLog.open(log, environment);
  const close = async () => {
    await counters.close();
    await store.close();
  };
  return { counters, close };
}

Deno.test("CA29: an add returns the new sum; an untouched key has none", async () => {
  const { counters, close } = await open();
  assertEquals(await counters.add("k", 5n), 5n);
  assertEquals(await counters.add("k", -2n), 3n);
  assertEquals(counters.get("k"), 3n);
  assertEquals(counters.get("other"), null);
  const many = await Promise.all([
    counters.add("k", 1n),
    counters.add("j", 1n),
    counters.add("k", 1n),
  ]);
  assertEquals(many, [4n, 1n, 5n]);
  await close();
});

Deno.test("CA30: sums are exact over compactions and restarts", async () => {
  const disk = new SimulatedDisk();
  let { counters, close } = await open(disk);
  const expected = new Map<string, bigint>();
  let compactions = 0;
  for (let round = 0; round < 100; round++) {
    const adds: Promise<bigint | null>[] = [];
    for (let at = 0; at < 100; at++) {
      const key = `k${at % 7}`;
      const delta = BigInt(((round * 100 + at) % 11) - 4);
      expected.set(key, (expected.get(key) ?? 0n) + delta);
      adds.push(counters.add(key, delta));
    }
    await Promise.all(adds);
    if (round % 25 !== 24) continue;
    await counters.compacted();
    compactions += counters.compactions;
    await close();
    ({ counters, close } = await open(disk));
    for (const [key, sum] of expected) assertEquals(counters.get(key), sum, key);
  }
  assert(compactions > 5, `${compactions} compactions`);
  await close();
});

Deno.test("an add that overflows 64 bits is rejected and writes nothing", async () => {
  const disk = new SimulatedDisk();
  const { counters, close } = await open(disk);
  const top = 2n ** 63n - 1n;
  assertEquals(await counters.add("k", top), top);
  const adds = [counters.add("k", 1n), counters.add("k", -1n), counters.add("k", 1n)];
  assertEquals(await Promise.all(adds), [null, top - 1n, top]);
  assertEquals(await counters.add("low", -(2n ** 63n)), -(2n ** 63n));
  assertEquals(await counters.add("low", -1n), null);
  await close();
  const again = await open(disk);
  assertEquals(again.counters.get("k"), top);
  await again.close();
});

Deno.test("an add that the disk refuses leaves the sums as they were", async () => {
  const disk = new SimulatedDisk();
  const { counters, close } = await open(disk);
  await counters.add("k", 1n);
  disk.capacityBytes = 1;
  for (const add of [counters.add("k", 5n), counters.add("k", 5n)]) {
    assertEquals((await assertRejects(() => add, StorageError)).code, "full");
  }
  disk.capacityBytes = Infinity;
  assertEquals(await counters.add("k", 1n), 2n);
  await close();
});

Deno.test("an ordered get sees earlier adds and no later ones", async () => {
  const { counters, close } = await open();
  const work = [
    counters.getInOrder("k"),
    counters.add("k", 1n),
    counters.getInOrder("k"),
    counters.add("k", 1n),
    counters.getInOrder("k"),
  ];
  assertEquals(await Promise.all(work), [null, 1n, 1n, 2n, 2n]);
  await close();
});

Deno.test("the first TTL fixes the expiry, and an expired counter starts from 0", async () => {
  const disk = new SimulatedDisk();
  let { counters, close } = await open(disk);
  const adds = [[null, 0], [100, 10], [100, 109], [null, 109], [100, 110], [null, 210]] as const;
  const states = await Promise.all(adds.map(([ttl, now]) => counters.addAt("k", 1n, ttl, now)));
  assertEquals(
    states.map((state) => `${state?.sum} until ${state?.expiresAtMs}`),
    ["1 until 0", "2 until 110", "3 until 110", "4 until 110", "1 until 210", "1 until 0"],
  );
  await counters.addAt("window", 7n, 100, 0);
  await counters.add("gone", 3n);
  const work = [counters.delete("gone", 0), counters.delete("gone", 0), counters.add("gone", 1n)];
  assertEquals(await Promise.all([...work, counters.delete("gone", 0)]), [3n, null, 1n, 1n]);
  await close();
  ({ counters, close } = await open(disk));
  assertEquals([counters.get("k", 1e9), counters.get("gone")], [1n, null]);
  assertEquals([counters.get("window", 99), await counters.getInOrder("window", 100)], [7n, null]);
  await close();
});

Deno.test("expired and deleted counters free memory and disk; others keep their TTL", async () => {
  const disk = new SimulatedDisk();
  let { counters, close } = await open(disk);
  await counters.addAt("kept", 5n, 1000, 0);
  for (let at = 0; at < 300; at++) await counters.addAt(`k${at}`, 1n, at % 2 ? 10 : null, 0);
  for (let at = 0; at < 300; at += 2) await counters.delete(`k${at}`, 0);
  // The sweep finds this counter expired, but must not delete it, since an add has restarted it.
  const restarted = counters.addAt("k1", 2n, 1000, 10);
  counters.sweep(10, 1000);
  await restarted;
  await counters.projection.writes.settled();
  await counters.compacted();
  assertEquals(counters.size, 2);
  assert(counters.compactions > 0 && counters.projection.compactor.logBytes < 2000);
  await close();
  ({ counters, close } = await open(disk));
  assertEquals([counters.size, counters.get("k1", 999), counters.get("kept", 999)], [2, 2n, 5n]);
  assertEquals(counters.get("kept", 1000), null);
  await close();
});

Deno.test("a counter or cache record of a later version is not reported as damage", async () => {
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: "test" });
  const log = await store.openLog("counters", KEY);
  await log.append([{ payload: new Uint8Array(32).fill(9) }]);
  const pace = new Throttle(0, () => 0, () => Promise.resolve());
  const environment = { pace, onCompactionFailed() {}, nowMs: () => 1, values: new ValueMemory(0) };
  for (const type of [CounterLog, CacheLog]) {
    const error = await assertRejects(() => type.open(log, environment), StorageError);
    assertEquals(error.code, "newer_release");
  }
  await store.close();
});

Deno.test("an ordered get waits for an add, but not for a copy or an expiry", async () => {
  const { counters, close } = await open();
  await counters.add("copied", 1n);
  await counters.add("changed", 2n);
  await counters.addAt("expired", 4n, 10, 0);
  const { promise, resolve } = Promise.withResolvers<void>();
  counters.projection.writes.begin({ commit: () => promise, secure: () => promise });
  const add = counters.add("changed", 1n);
  const copying = counters.copyBelow(3, () => Promise.resolve());
  counters.sweep(10, 1);
  const answers: (bigint | null)[] = [];
  const reads = ["changed", "copied", "expired"].map(async (key) => {
    answers.push(await counters.getInOrder(key, 10));
  });
  await poll(() => answers.length >= 2).finally(resolve);
  await Promise.all([copying, add, ...reads]);
  assertEquals(answers, [1n, null, 3n]);
  await close();
});
