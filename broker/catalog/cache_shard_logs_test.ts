// How the logs of a cache shard behave while this broker becomes its leader.

import { assertEquals } from "@std/assert";
import { localCommitter, LogStore, SimulatedDisk, Throttle, ValueMemory } from "@felix/storage";
import { simulatedStore } from "../../tests/support/simulated_store.ts";
import { CacheShardLogs } from "./cache_shard_logs.ts";

Deno.test("a cache is not served until a new generation's start record is applied", async () => {
  const store = await simulatedStore();
  const key = { tenant: "t", namespace: "n", name: "c", shard: 0 };
  const throttle = new Throttle(0, () => 0, () => Promise.resolve());
  const logs = {
    values: new ValueMemory(0),
    nowMs: () => 0,
    pace: throttle,
    onCompactionFailed() {},
  };
  const shard = new CacheShardLogs({ store, logs, isReplicated: () => true }, key);
  const lead = { isStalled: false, within: <T>(work: T) => work, confirm: () => Promise.resolve() };
  const led = async (kind: "caches" | "counters") => {
    const log = await store.openLog(kind, key);
    return { log, committer: localCommitter(log), lead };
  };
  const [cache, counters] = [await led("caches"), await led("counters")];

  const leading = shard.lead({ cache, counters, isLed: () => true });
  await null;
  const resume = shard.pause("cache");
  await cache.log.beginGeneration(2);
  for (let turn = 0; turn < 100; turn++) await null;
  assertEquals(shard.served, null);
  resume();
  await leading;
  // `leave` waits until the whole log has been applied, including the generation-start record.
  await shard.leave(false);
});

Deno.test("a shard returns its key memory when its logs are replaced or it is left", async () => {
  const store = await simulatedStore();
  const key = { tenant: "t", namespace: "n", name: "c", shard: 0 };
  const keys = { budgetBytes: 1, usedBytes: 0 };
  const pace = new Throttle(0, () => 0, () => Promise.resolve());
  const logs = { values: new ValueMemory(0), keys, nowMs: () => 0, pace, onCompactionFailed() {} };
  const shard = new CacheShardLogs({ store, logs, isReplicated: () => false }, key);
  await shard.take();
  await shard.served!.put("k", new Uint8Array(1), null, 0);
  await (await shard.counters()).add("k", 1n);
  const { usedBytes } = keys;
  await store.closeLog("caches", key);
  await shard.take();
  assertEquals(keys.usedBytes, usedBytes);
  await shard.leave(true);
  assertEquals(keys.usedBytes, 0);

  await shard.take();
  await Promise.all([shard.counters(), shard.leave(true)]);
  assertEquals(keys.usedBytes, 0);
});

Deno.test("with an erasure deadline, a shard opens its counters without a request", async () => {
  const key = { tenant: "t", namespace: "n", name: "c", shard: 0 };
  const pace = new Throttle(0, () => 0, () => Promise.resolve());
  const logs = { values: new ValueMemory(0), nowMs: () => 0, pace, onCompactionFailed() {} };
  const isOpened = async (settings: { eraseWithinMicros?: number }): Promise<boolean> => {
    const disk = new SimulatedDisk();
    const store = await LogStore.open({
      disk,
      root: "/d",
      settings,
      nowMicros: () => 1,
      owner: "",
    });
    await store.openLog("counters", key);
    await store.closeLog("counters", key);
    await new CacheShardLogs({ store, logs, isReplicated: () => false }, key).take();
    return store.find("counters", key) !== null;
  };
  assertEquals([await isOpened({}), await isOpened({ eraseWithinMicros: 1 })], [false, true]);
});
