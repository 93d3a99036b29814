// For `cache_memory_test.ts`: fills a durable cache with keys that expire, and prints the bytes of
// heap and buffers used per entry, excluding the key and value themselves.

import { CacheLog, LogStore, RealDisk, Throttle, ValueMemory } from "@felix/storage";
import { collectGarbage } from "../support/collect_garbage.ts";
import { print } from "../support/print.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const KEYS = 100_000;
const BATCH = 1000;
const KEY_BYTES = 16;
const VALUE = new Uint8Array(64);

function usedBytes(): number {
  collectGarbage();
  const { heapUsed, external } = Deno.memoryUsage();
  return heapUsed + external;
}

async function measure(cache: CacheLog): Promise<void> {
  const before = usedBytes();
  for (let first = 0; first < KEYS; first += BATCH) {
    const put = (_: unknown, at: number) =>
      cache.put(String(first + at).padStart(KEY_BYTES, "k"), VALUE, 3_600_000, Date.now());
    await Promise.all(Array.from({ length: BATCH }, put));
  }
  await cache.compacted();
  print(`${(usedBytes() - before) / cache.size - KEY_BYTES - VALUE.length}`);
}

await using folder = await temporaryFolder("felix-fill-");
const nowMicros = (): number => Date.now() * 1000;
const disk = new RealDisk();
const store = await LogStore.open({ disk, root: folder.path, nowMicros, owner: "fill" });
const shard = { tenant: "t1", namespace: "default", name: "sessions", shard: 0 };
const cache = await CacheLog.open(await store.openLog("caches", shard), {
  values: new ValueMemory(2 ** 30),
  pace: new Throttle(0, () => 0, () => Promise.resolve()),
  nowMs: Date.now,
  onCompactionFailed: (label, error) => print(`${label}: ${error}`),
});
await measure(cache);
await cache.close();
await store.close();
