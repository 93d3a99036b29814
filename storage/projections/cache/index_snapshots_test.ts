// An index restored from a snapshot always equals one built by replay (README S18).

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { SimulatedDisk } from "../../disk/simulated_disk.ts";
import { encodeCacheRecord } from "../../format/cache_record.ts";
import { writeFileSynced } from "../../log/segment.ts";
import type { SegmentLog } from "../../log/segment_log.ts";
import { SNAPSHOT_FILE } from "../../log/metadata/snapshot_file.ts";
import { StorageError } from "../../storage_error.ts";
import { LogStore } from "../../store.ts";
import type { Replayed } from "./cache_change.ts";
import { type CacheEnvironment, CacheLog } from "./cache_log.ts";
import type { LogCommitter } from "../ordered_writes.ts";
import { Throttle } from "../throttle.ts";
import { ValueMemory } from "./value_memory.ts";

const KEYS = ["", "a", "ab", "b", "\uFEFFa", "äö", "日本", "a😀", "long".repeat(20)];
const VALUE = new Uint8Array(8);

/** A cache shard whose log and files a test can change between two starts. */
class Shard {
  readonly disk = new SimulatedDisk();
  now = 1_000_000;
  store!: LogStore;
  log!: SegmentLog;
  cache!: CacheLog;
  readonly environment: CacheEnvironment = {
    values: new ValueMemory(0),
    pace: new Throttle(0, () => 0, () => Promise.resolve()),
    nowMs: () => this.now,
    onCompactionFailed: () => {},
    compactionFloorBytes: 600,
    snapshotFloorRecords: 4,
  };

  static async open(committer?: LogCommitter, replayed?: Replayed): Promise<Shard> {
    const shard = new Shard();
    shard.store = await LogStore.open({
      disk: shard.disk,
      root: "/data",
      settings: { segmentBytes: 1024 },
      nowMicros: () => shard.now * 1000,
      owner: "test",
    });
    const key = { tenant: "t", namespace: "n", name: "c", shard: 0 };
    shard.log = await shard.store.openLog("caches", key);
    shard.cache = await CacheLog.open(shard.log, shard.environment, replayed, committer);
    return shard;
  }

  get path(): string {
    return `/data/caches/${this.disk.list("/data/caches")![0]}/${SNAPSHOT_FILE}`;
  }

  get file(): Uint8Array | null {
    return this.disk.fileSize(this.path) === null ? null : this.disk.bytes(this.path).slice();
  }

  async fill(keys: readonly string[], ttlMs: number | null = null): Promise<void> {
    await Promise.allSettled(keys.map((key) => this.cache.put(key, VALUE, ttlMs, this.now)));
    await this.cache.compacted();
  }

  /**
   * Restarts after `change`, compares the index with a full replay, and returns the number of keys
   * restored from the snapshot.
   */
  async restart(change: () => Promise<unknown> = () => Promise.resolve()): Promise<number> {
    await this.cache.close();
    await change();
    const environment = { ...this.environment, compactionFloorBytes: Infinity };
    const replayed = await CacheLog.open(this.log, environment, () => {});
    const restored = CacheLog.follow(this.log, environment);
    await restored.projection.catchUp(this.log.tail);
    const summary = (cache: CacheLog) => [
      cache.size,
      cache.sizes.liveBytes,
      KEYS.slice(0, 6).map((key) => cache.entryOf(key)),
      [...cache.entries()].sort((one, other) => one.offset - other.offset),
    ];
    assertEquals(summary(restored), summary(replayed));
    this.cache = await CacheLog.open(this.log, this.environment);
    return restored.snapshots!.restoredKeys;
  }

  /** Appends records from a new leader. */
  async follow(keys: readonly string[]): Promise<void> {
    await this.log.beginGeneration(this.log.generations.accepted + 1);
    for (const key of keys) {
      const put = { op: "put", key, value: VALUE, expiresAtMs: 0, version: null } as const;
      await this.log.append([{ payload: encodeCacheRecord(put) }]);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cache.close();
    await this.store.close();
  }
}

Deno.test("S18: log truncation and bad index snapshots never corrupt a cache's index", async () => {
  const kinds = ["put", "expiring", "delete", "sweep", "truncate", "reset", "old", "flip", "tear"];
  const step = fc.record({
    kind: fc.constantFrom("put", "put", "put", "restart", ...kinds),
    keys: fc.array(fc.constantFrom(...KEYS), { minLength: 1, maxLength: 8 }),
    pick: fc.nat(),
  });
  let restored = 0;
  const property = fc.property(fc.array(step, { minLength: 25 }), async (steps) => {
    await using shard = await Shard.open();
    const { log, disk } = shard;
    const files: Uint8Array[] = [];
    for (const { kind, keys, pick } of steps) {
      const { file } = shard;
      if (file !== null) files.push(file);
      const old = files[pick % files.length]?.slice();
      if (kind === "put" || kind === "expiring") await shard.fill(keys, kind === "put" ? null : 50);
      else if (kind === "delete") await shard.cache.delete(keys[0]!, shard.now);
      else if (kind === "sweep") {
        shard.cache.sweep(shard.now += 60, 3);
        await shard.cache.projection.writes.settled();
      } else {
        restored += await shard.restart(async () => {
          if (kind === "truncate") await log.truncate(log.base + pick % (log.tail - log.base + 1));
          if (kind === "reset") await log.reset(pick % 2 === 0 ? log.base : log.tail);
          if (kind === "truncate" || kind === "reset") await shard.follow(keys);
          if (old === undefined || kind === "restart") return;
          // Write the old snapshot file back, even after a truncation: older releases leave it in
          // place.
          if (kind === "flip") old[pick % old.length]! ^= 1 << pick % 8;
          const bytes = kind === "tear" ? old.subarray(0, pick % old.length) : old;
          await writeFileSynced(disk, shard.path, bytes);
        });
      }
    }
  });
  await fc.assert(property, { numRuns: 60 });
  assert(restored > 0);
});

Deno.test("S18: an index snapshot is ignored if any record it covers was replaced", async () => {
  await using shard = await Shard.open();
  await shard.fill(["a", "b", "ab", "äö"]);
  const file = shard.file!;
  assertEquals(await shard.restart(), 4);
  const restored = await shard.restart(async () => {
    await shard.log.truncate(1);
    assertEquals(shard.file, null);
    await shard.follow(["", "äö"]);
    await writeFileSynced(shard.disk, shard.path, file);
  });
  assertEquals(restored, 0);
});

Deno.test("a compaction appends nothing after its cache has closed", async () => {
  for (let ticks = 0; ticks < 150; ticks++) {
    await using shard = await Shard.open();
    await shard.cache.close();
    await shard.follow([...KEYS, ...Array(60).fill("a")]);
    shard.cache = await CacheLog.open(shard.log, shard.environment);
    for (let tick = 0; tick < ticks; tick++) await null;
    await shard.cache.close();
    const { tail } = shard.log;
    await shard.cache.projection.writes.settled();
    assertEquals(shard.log.tail, tail);
  }
});

Deno.test("an index snapshot is written after a compaction", async () => {
  await using shard = await Shard.open();
  while (shard.cache.compactions === 0) await shard.fill(KEYS);
  assertEquals(await shard.restart(), KEYS.length);
});

Deno.test("keys loaded from an index snapshot expire even if they are never read", async () => {
  await using shard = await Shard.open();
  await shard.fill(KEYS, 50);
  assertEquals(await shard.restart(), KEYS.length);
  const sweeps = [49, 50, 50, 50].map((ms) => shard.cache.sweep(shard.now + ms, 5));
  assertEquals(sweeps, [0, 5, 4, 0]);
});

Deno.test("a follower's cache loads no index snapshot beyond the committed offset", async () => {
  await using shard = await Shard.open();
  await shard.fill(KEYS);
  const follower = CacheLog.follow(shard.log, shard.environment);
  await follower.projection.catchUp(3);
  assertEquals(follower.size, 3);
});

Deno.test("a cache with a per-record replay callback ignores index snapshots", async () => {
  await using journal = await Shard.open(undefined, () => {});
  await journal.fill(KEYS);
  assertEquals(journal.file, null);
  await using shard = await Shard.open();
  await shard.fill(KEYS);
  const logged: string[] = [];
  await CacheLog.open(shard.log, shard.environment, (key) => logged.push(key));
  assertEquals(logged, KEYS);
});

Deno.test("S18: no cache index snapshot is saved once a write has an unknown outcome", async () => {
  let commits = 0;
  await using shard = await Shard.open({
    commit: () =>
      commits++ === 0 ? Promise.reject(new StorageError("busy", "")) : Promise.resolve(),
    secure: () => Promise.resolve(),
  });
  await shard.fill(["lost"]);
  await shard.fill(KEYS);
  assertEquals(await shard.restart(), 0);
});

Deno.test("keys from an index snapshot are charged to the key memory, and listed", async () => {
  await using shard = await Shard.open();
  await shard.fill(["dd", "cc", "bb", "aa"]);
  await shard.cache.close();
  const keys = { budgetBytes: 1, usedBytes: 0 };
  const cache = shard.cache = await CacheLog.open(shard.log, { ...shard.environment, keys });
  assertEquals([cache.snapshots!.restoredKeys, keys.usedBytes], [4, 4 * 82]);
  await cache.delete("bb", 0);
  await cache.put("cc", VALUE, 5, 0);
  assertEquals([[...cache.sortedKeys({ prefix: "" }, 5)], keys.usedBytes], [["aa", "dd"], 3 * 82]);
});

Deno.test("no snapshot is saved while the key memory has no room for its copies", async () => {
  await using shard = await Shard.open();
  await shard.cache.close();
  const keys = { budgetBytes: 3 * 4 * 82 - 1, usedBytes: 0 };
  shard.cache = await CacheLog.open(shard.log, { ...shard.environment, keys });
  await shard.fill(["dd", "cc", "bb", "aa"]);
  assertEquals(shard.file, null);
  keys.budgetBytes++;
  await shard.fill(["aa"]);
  assertEquals(await shard.restart(), 4);
});
