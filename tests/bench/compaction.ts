// `deno task bench compaction [MIB]`: the disk use of a cache log of constant live size, and the
// bytes that compaction writes again, beside the bounds of spec/storage.md §14.3. Each workload
// writes ten times the live size to a real disk, at the default compaction throttle.

import { CacheLog, LogStore, RealDisk, Throttle, ValueMemory } from "@felix/storage";
import { print } from "../support/print.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const MIB = 1024 * 1024;
const VALUE = new Uint8Array(4000);
const KEYS = Math.ceil(Number(Deno.args[0] ?? 20) * MIB / VALUE.length);
const ROUNDS = 10;
const WRITERS = 16;

type Write = (cache: CacheLog, at: number) => Promise<unknown>;

const put: Write = (cache, key) => cache.put(`${key}`, VALUE, null, 0);

const WORKLOADS: Readonly<Record<string, Write>> = {
  "refreshed in turn": (cache, at) => put(cache, at % KEYS),
  "refreshed at random": (cache) => put(cache, Math.floor(Math.random() * KEYS)),
  "one hot key": (cache) => put(cache, 0),
  "oldest key evicted": (cache, at) => Promise.all([put(cache, KEYS + at), cache.erase(`${at}`)]),
};

async function repeat(cache: CacheLog, count: number, write: Write): Promise<void> {
  let next = 0;
  await Promise.all(Array.from({ length: WRITERS }, async () => {
    while (next < count) await write(cache, next++);
  }));
}

/** Runs a workload and returns its figures. With `isLow`, the volume seems to be low on space. */
async function measure(write: Write, isLow: boolean): Promise<string[]> {
  await using folder = await temporaryFolder("felix-compaction-");
  const freeBytes = isLow ? 1536 * MIB : 2 ** 40;
  const store = await LogStore.open({
    disk: Object.assign(new RealDisk(), { space: () => ({ bytes: 2 ** 40, freeBytes }) }),
    root: folder.path,
    nowMicros: () => Date.now() * 1000,
    owner: "bench",
    reserve: { bytes: null, writers: 1 },
  });
  const log = await store.openLog("caches", { tenant: "t", namespace: "n", name: "c", shard: 0 });
  const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
  const cache = await CacheLog.open(log, {
    values: new ValueMemory(0),
    pace: new Throttle(64 * MIB, () => performance.now(), sleep),
    nowMs: () => 0,
    onCompactionFailed: (label, error) => print(`${label}: ${error}`),
  });
  await repeat(cache, KEYS, put);
  const liveBytes = log.bytes;
  const startMs = performance.now();
  let peakBytes = 0;
  await repeat(cache, ROUNDS * KEYS, async (cache, at) => {
    await write(cache, at);
    peakBytes = Math.max(peakBytes, log.bytes);
  });
  const endMs = performance.now();
  await cache.compacted();
  const writtenBytes = ROUNDS * liveBytes;
  const figures = [
    writtenBytes / MIB / (endMs - startMs) * 1000,
    peakBytes / liveBytes,
    (performance.now() - endMs) / 1000,
    log.bytes / liveBytes,
    Math.max(0, store.counters.appendedBytes - liveBytes - writtenBytes) / writtenBytes,
  ];
  await cache.close();
  await store.close();
  return figures.map((figure) => figure.toFixed(2));
}

print("Bounds with ample space: 2 times the live size at rest, 1 byte copied per byte written.");
print("Bounds on a low disk: 1.25 times the live size at rest, 4 bytes copied per byte written.\n");
print(
  "| Workload | Disk | MiB/s | Peak / live | Seconds to rest | At rest / live | Copied / written |",
);
print("| --- | --- | ---: | ---: | ---: | ---: | ---: |");
for (const isLow of [false, true]) {
  for (const [name, write] of Object.entries(WORKLOADS)) {
    print(`| ${[name, isLow ? "low" : "ample", ...await measure(write, isLow)].join(" | ")} |`);
  }
}
