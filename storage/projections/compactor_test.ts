// Disk use follows the live data (spec/storage.md §14), on a simulated volume of limited size.

import { assert, assertEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { poll } from "../../tests/support/poll.ts";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import type { SegmentLog } from "../log/segment_log.ts";
import { StorageError } from "../storage_error.ts";
import { type LogKind, LogStore } from "../store.ts";
import { type CacheEnvironment, CacheLog } from "./cache/cache_log.ts";
import { ValueMemory } from "./cache/value_memory.ts";
import { allowedGarbageBytes } from "./compaction_policy.ts";
import { CounterLog } from "./counter_log.ts";
import { localCommitter, type LogCommitter } from "./ordered_writes.ts";
import { Throttle } from "./throttle.ts";

const KIB = 1024;
const MIB = 1024 * KIB;
const KEY = { tenant: "t", namespace: "n", name: "c", shard: 0 };
const VALUE = new Uint8Array(4000);
/** The volume of most tests has a reserve of 512 KiB, and therefore segments of 64 KiB. */
const VOLUME_BYTES = 4 * MIB;
const SEGMENT_BYTES = 64 * KIB;

/** A store with a cache on a volume that has the default reserve. */
class Volume implements AsyncDisposable {
  readonly disk = new SimulatedDisk();
  readonly failures: unknown[] = [];
  /** Space that other programs use. */
  otherBytes = 0;
  /** The least free space at any pause of compaction. */
  minFreeBytes = Infinity;
  /** Makes compaction's wait for a majority fail. */
  isCutOff = false;
  store!: LogStore;
  log!: SegmentLog;
  cache!: CacheLog;
  readonly environment: CacheEnvironment = {
    values: new ValueMemory(0),
    pace: new Throttle(1, () => 0, () => {
      this.minFreeBytes = Math.min(this.minFreeBytes, this.freeBytes);
      return Promise.resolve();
    }),
    nowMs: () => 1,
    onCompactionFailed: (_label, error) => this.failures.push(error),
    compactionFloorBytes: 16 * KIB,
    snapshotFloorRecords: Infinity,
  };

  static async open(
    { kind = "caches" as LogKind, bytes = VOLUME_BYTES, snapshotFloorRecords = Infinity } = {},
  ): Promise<Volume> {
    const volume = new Volume();
    Object.assign(volume.environment, { snapshotFloorRecords });
    volume.disk.capacityBytes = bytes;
    volume.store = await LogStore.open({
      disk: Object.assign(volume.disk, { space: () => ({ bytes, freeBytes: volume.freeBytes }) }),
      root: "/data",
      nowMicros: () => 1,
      owner: "test",
      reserve: { bytes: null, writers: 1 },
    });
    volume.log = await volume.store.openLog(kind, KEY);
    await volume.start();
    return volume;
  }

  get freeBytes(): number {
    return this.disk.roomBytes() - this.otherBytes;
  }

  async start(): Promise<void> {
    const local = localCommitter(this.log);
    const committer: LogCommitter = {
      ...local,
      secure: (next) =>
        this.isCutOff ? Promise.reject(new StorageError("busy", "no quorum")) : local.secure(next),
    };
    this.cache = await CacheLog.open(this.log, this.environment, undefined, committer);
  }

  /** Puts `count` values under the keys that `keyAt` names, and waits for compaction after each. */
  async put(count: number, keyAt = (at: number): number | string => at): Promise<void> {
    for (let at = 0; at < count; at++) {
      await this.cache.put(`${keyAt(at)}`, VALUE, null, 1);
      await this.cache.compacted();
    }
  }

  /** Lets other programs take all but `freeBytes`. */
  leave(freeBytes: number): void {
    this.otherBytes = this.disk.roomBytes() - freeBytes;
  }

  /** Runs the store's maintenance of one second. */
  async tick(): Promise<void> {
    this.store.reserve.measure();
    this.store.retryCompactions();
    await this.cache.compacted();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cache.close();
    await this.store.close();
  }
}

Deno.test("a refreshed cache of up to 65 % of its volume leaves space for other logs", async () => {
  for (const keys of [280, 680]) {
    await using volume = await Volume.open();
    const stream = await volume.store.openLog("streams", KEY);
    for (let at = 0; at < 2500; at++) {
      await volume.put(1, () => at % keys);
      stream.checkSpace(100);
    }
    assertEquals([volume.failures, volume.store.counters.fullWrites], [[], 0]);
    const writtenBytes = 2500 * VALUE.length;
    assert(volume.store.counters.appendedBytes < 1.05 * writtenBytes, "nothing is copied");
  }
});

Deno.test("a log stays below twice its live size, and copies less than was written", async () => {
  const workload = fc.record({
    coldKeys: fc.integer({ min: 0, max: 150 }),
    picks: fc.array(fc.integer({ min: -20, max: 60 }), { minLength: 400, maxLength: 500 }),
  });
  const property = fc.property(workload, async ({ coldKeys, picks }) => {
    await using volume = await Volume.open();
    const { cache, log, store } = volume;
    await volume.put(coldKeys, (at) => `cold${at}`);
    const hot = new Set<number>();
    for (const pick of picks) {
      if (pick < 0) await cache.erase(`${-pick}`);
      else await cache.put(`${pick}`, VALUE, null, 1);
      if (pick < 0) hot.delete(-pick);
      else hot.add(pick);
      await cache.compacted();
      assert(log.bytes <= Math.max(20 * KIB, 2 * 4100 * cache.size), `${log.bytes} bytes`);
    }
    assert(store.counters.appendedBytes <= 2 * 4100 * (coldKeys + picks.length));
    await cache.close();
    await volume.start();
    assertEquals([volume.cache.size, volume.failures], [coldKeys + hot.size, []]);
  });
  await fc.assert(property, { numRuns: 5 });
});

Deno.test("deleting keys on a full disk frees it, with one segment of free space", async () => {
  await using volume = await Volume.open();
  const { cache } = volume;
  await assertRejects(() => volume.put(2000), StorageError, "full");
  const { size } = cache;
  const { freeBytes } = volume;
  // The newest keys, so that all older segments are copied before anything is gained.
  await cache.clear(Array.from({ length: 60 }, (_, at) => `${size - 1 - at}`), "");
  await cache.compacted();
  await cache.put("new", VALUE, null, 1);
  assert(volume.minFreeBytes > freeBytes - 1.5 * SEGMENT_BYTES, `${volume.minFreeBytes} free`);
  assertEquals([cache.size, volume.failures], [size - 59, []]);
});

Deno.test("counters and journals are compacted when the disk fills, without a write", async () => {
  await using volume = await Volume.open({ kind: "groups" });
  const log = await volume.store.openLog("counters", KEY);
  const counters = await CounterLog.open(log, volume.environment);
  await volume.put(120, (at) => at % 100);
  const keys = Array.from({ length: 4000 }, (_, at) => `${at}`);
  for (const key of [...keys, ...keys.slice(0, 800)]) await counters.add(key, 1n);
  await volume.tick();
  assertEquals([volume.cache.compactions, counters.compactions], [0, 0]);
  const before = [volume.log.bytes, log.bytes] as const;
  volume.leave(400 * KIB);
  await volume.tick();
  await counters.compacted();
  assert(volume.log.bytes < 0.9 * before[0] && log.bytes < 0.9 * before[1]);
  await counters.close();
  const reopened = await CounterLog.open(log, volume.environment);
  assertEquals(keys.map((key) => reopened.get(key)), keys.map((_, at) => at < 800 ? 2n : 1n));
  await reopened.close();
});

Deno.test("a step that lacks space copies nothing, and is retried without a write", async () => {
  await using volume = await Volume.open();
  await volume.put(120, (at) => Math.min(at, 99));
  const { tail } = volume.log;
  volume.leave(SEGMENT_BYTES);
  await volume.tick();
  await volume.tick();
  assertEquals([volume.log.tail, volume.log.base, volume.failures.length], [tail, 0, 1]);
  volume.leave(3 * SEGMENT_BYTES);
  await volume.tick();
  assert(volume.log.bytes < 104 * 4100);
});

Deno.test("a segment without live records is removed however little space is free", async () => {
  await using volume = await Volume.open();
  await volume.put(140, (at) => at % 100);
  volume.leave(0);
  await volume.tick();
  assert(volume.freeBytes >= SEGMENT_BYTES);
});

Deno.test("nothing is trimmed without a majority, and a retry copies nothing again", async () => {
  await using volume = await Volume.open();
  volume.isCutOff = true;
  await volume.put(100, (at) => Math.min(at, 30));
  const { tail, base } = volume.log;
  await volume.tick();
  assertEquals([base, volume.log.base, volume.log.tail, volume.failures.length], [0, 0, tail, 1]);
  volume.isCutOff = false;
  await volume.tick();
  assert(volume.log.bytes <= 2 * 31 * 4100);
});

Deno.test("while a backup holds the oldest segment, no other segment is copied", async () => {
  await using volume = await Volume.open();
  await volume.put(60);
  const backup = volume.log.snapshot();
  await volume.put(100, () => "hot");
  assert(volume.log.tail <= 160 + SEGMENT_BYTES / VALUE.length);
  backup.release();
  await volume.tick();
  assert(volume.log.bytes <= 2 * 61 * 4100);
});

Deno.test("a follower's log has small segments, and its store starts no step", async () => {
  await using volume = await Volume.open();
  await volume.put(140, (at) => at % 100);
  assert(volume.log.oldestSegment.bytes <= SEGMENT_BYTES);
  volume.log.isFollowing = true;
  volume.leave(0);
  await volume.tick();
  assertEquals([volume.log.base, volume.failures], [0, []]);
});

Deno.test("an index snapshot outlasts the steps after it, which do not each save one", async () => {
  await using volume = await Volume.open({ bytes: 8 * MIB, snapshotFloorRecords: 400 });
  const { snapshotFile } = volume.log;
  const save = snapshotFile.save.bind(snapshotFile);
  const bases: number[] = [];
  snapshotFile.save = (...given) => {
    bases.push(volume.log.base);
    return save(...given);
  };
  await volume.put(1500, (at) => at < 100 ? `cold${at}` : at % 300);
  assert(bases.length < volume.cache.compactions / 2, `${bases.length} snapshots`);
  while (bases.at(-1) === volume.log.base) await volume.put(1);
  const entries = () => [...volume.cache.entries()].sort((one, other) => one.offset - other.offset);
  const before = [entries(), volume.cache.sizes];
  await volume.cache.close();
  await volume.start();
  assert(volume.cache.snapshots!.restoredKeys > 300);
  assertEquals([entries(), volume.cache.sizes], before);
});

Deno.test("a watch resumes from a recent offset across steps, and sees no copies", async () => {
  await using volume = await Volume.open();
  await volume.put(200, (at) => Math.min(at, 100));
  const { frontier: offset, compactions } = volume.cache;
  await volume.put(10, () => "hot");
  assert(volume.cache.compactions > compactions);
  const result = volume.cache.watch({ prefix: "" }, { kind: "from", offset, nowMs: 1 }, MIB);
  assert(result.kind === "watching" && !result.watch.resnapshot);
  const { changes } = await volume.cache.changes(offset, volume.cache.frontier);
  assertEquals(new Set(changes.map(({ key }) => key)), new Set(["hot"]));
});

Deno.test("compaction keeps a key that is not well-formed text", async () => {
  await using volume = await Volume.open();
  await volume.put(30, (at) => at === 0 ? "a\uD800" : "hot");
  assert(volume.log.base > 0);
  assert([...volume.cache.entries()].every(({ offset }) => offset >= volume.log.base));
  await volume.cache.close();
  await volume.start();
  assertEquals(volume.cache.size, 2);
});

Deno.test("less free space never allows more garbage, and some is always allowed", async () => {
  const bytes = fc.integer({ min: 1, max: 2 ** 30 });
  await fc.assert(fc.property(bytes, bytes, bytes, bytes, (liveBytes, reserveBytes, free, more) => {
    const allowed = (freeBytes: number) =>
      allowedGarbageBytes(liveBytes, {
        bytes: 2 ** 32,
        freeBytes,
        reserveBytes,
        isLow: freeBytes < reserveBytes,
      });
    assert(liveBytes / 32 <= allowed(free) && allowed(free) <= allowed(free + more));
    assert(allowed(free + more) <= allowedGarbageBytes(liveBytes, null));
  }));
});

Deno.test("only a cache with a limit gives way on a full disk, if that helps", async () => {
  for (
    const [hasLimit, keys, isFreed] of [[true, 400, true], [false, 400, false], [
      true,
      40,
      false,
    ]] as const
  ) {
    await using volume = await Volume.open();
    if (hasLimit) volume.cache.setLimit({ maxBytes: VOLUME_BYTES, isPinned: () => false });
    await volume.put(keys);
    volume.leave(400 * KIB);
    for (let second = 0; second < 5; second++) {
      await volume.tick();
      volume.cache.sweep(1, 100);
      await volume.cache.projection.writes.settled();
    }
    assertEquals([!volume.store.reserve.status!.isLow, volume.cache.size < keys], [
      isFreed,
      isFreed,
    ]);
    assert(volume.cache.size > keys / 2);
  }
});

Deno.test("compaction waits for a watch's first values, unless the disk is short", async () => {
  for (const isShort of [false, true]) {
    await using volume = await Volume.open();
    await volume.put(100);
    const started = volume.cache.watch({ prefix: "" }, { kind: "retained", nowMs: 1 }, KIB);
    assert(started.kind === "watching");
    const { watch } = started;
    await volume.put(300, (at) => at % 100);
    if (isShort) volume.leave(600 * KIB);
    await volume.tick();
    const offsets: number[] = [];
    while (watch.behind) {
      await watch.fetch();
      assert(watch.queued < 70, "the values come in pages");
      for (let change = watch.take(); change; change = watch.take()) offsets.push(change.offset);
    }
    // The queue of live changes had space for one.
    const length = isShort ? 0 : 101;
    assertEquals([offsets, watch.missed], [Array.from({ length }, (_, at) => at), length]);
    await volume.tick();
    assert(volume.log.base > 100);
  }
});

Deno.test("a watch reads neighbouring values from the log together", async () => {
  await using volume = await Volume.open();
  await volume.put(100);
  const read = volume.log.read.bind(volume.log);
  let reads = 0;
  volume.log.read = (...args) => {
    reads++;
    return read(...args);
  };
  const pages = volume.cache.firstState({ prefix: "" }, 1);
  while (!pages.isDone) await pages.next();
  assert(reads < 15, `${reads} reads`);
});

Deno.test("the copies of a segment do not wait for each other's commits", async () => {
  await using volume = await Volume.open({ bytes: 1024 * MIB });
  await volume.put(800);
  const { promise, resolve } = Promise.withResolvers<void>();
  volume.cache.projection.writes.begin({ commit: () => promise, secure: () => promise });
  const copied = volume.cache.copyBelow(800, () => Promise.resolve());
  await poll(() => volume.log.tail === 1600).finally(resolve);
  await copied;
});

Deno.test("a throttle that follows the writers lets compaction keep up with them", async () => {
  const sleeps: number[] = [];
  const throttle = new Throttle(1000, () => 0, (ms) => Promise.resolve(void sleeps.push(ms)));
  const { signal } = new AbortController();
  throttle.follow(1e6);
  for (const bytes of [900, 900]) await throttle.spend(bytes, signal);
  assertEquals(sleeps, [0, 900]);
});
