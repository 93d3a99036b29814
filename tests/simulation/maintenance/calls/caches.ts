// The rows of caches, counters and locks.

import type { CacheHandle as Cache, CounterHandle, FelixClient } from "@felix/client";
import { after, call, count, first, HOUR_MS, KEYS, type Row, rowsOn } from "./row.ts";

const cacheOf = (client: FelixClient, name: string): Cache => client.cache(name);
const put = (cache: Cache, key: string) => cache.put(key, "v", { ttlMs: HOUR_MS });
const create = (cache: Cache, key: string) => cache.putIf(key, "v", "absent");
const add = (counters: CounterHandle, key: string) => counters.add(key, 2);

const KEYED = rowsOn("cache", cacheOf, {
  "CacheHandle.put": call((cache, key) => cache.put(key, "v")),
  "CacheHandle.get": after(put, (cache, key) => cache.get(key)),
  "CacheHandle.getText": after(put, (cache, key) => cache.getText(key)),
  "CacheHandle.entry": after(put, async (cache, key) => (await cache.entry(key))?.text()),
  "CacheHandle.delete": after(put, (cache, key) => cache.delete(key)),
  "CacheHandle.touch": after(put, (cache, key) => cache.touch(key, { ttlMs: 60_000 })),
  "CacheHandle.putIf": call(async (cache, key) => await create(cache, key) !== null),
  "CacheHandle.putIf, with a logId": after(
    (cache, key) => put(cache, key).then(() => cache.entry(key)),
    async (cache, key, entry) =>
      await cache.putIf(key, "w", entry!.version, { logId: entry!.logId }) !== null,
  ),
  "CacheHandle.deleteIf": after(create, (cache, key, version) => cache.deleteIf(key, version!)),
  "CacheHandle.getOrSet": call((cache, key) => cache.getOrSet(key, () => "v")),
  "CacheHandle.clear": after(
    (cache, id) => Promise.all(KEYS.slice(4).map((key) => put(cache, `${id}/${key}`))),
    (cache, id) => cache.clear({ prefix: `${id}/` }),
  ),
  "CacheHandle.withLock": call((cache, name) => cache.withLock(name, () => 1)),
  "CacheHandle.tryLock": call(async (cache, name) => {
    await using lock = await cache.tryLock(name);
    return lock !== null;
  }),
  "HeldLock.release": after((cache, name) => cache.tryLock(name), async (cache, name, held) => {
    await held!.release();
    await using next = await cache.tryLock(name);
    return next !== null;
  }),
  "CacheHandle.watch, CacheWatch.next and CacheWatch.close": call(async (cache, key) => {
    await using watch = await cache.watch({ key });
    await cache.put(key, "v");
    let item = await watch.next();
    while (item?.type === "shardMoved") item = await watch.next();
    return item?.type;
  }),
  "CacheMirror.changes": call(async (cache, prefix) => {
    await using mirror = await cache.mirror({ prefix: `${prefix}/` });
    await mirror.ready;
    const changes = first(mirror.changes(), 1);
    await cache.put(`${prefix}/k`, "v");
    return (await changes).map(({ value }) => value);
  }),
});

const COUNTERS = rowsOn("cache", (client, name) => client.counters(name), {
  "CounterHandle.add": call(add),
  "CounterHandle.addWithExpiry": call(async (counters, key) =>
    (await counters.addWithExpiry(key, 2, { ttlMs: HOUR_MS })).value
  ),
  "CounterHandle.get": after(add, (counters, key) => counters.get(key)),
  "CounterHandle.delete": after(add, (counters, key) => counters.delete(key)),
});

const WHOLE = rowsOn("table", cacheOf, {
  "CacheHandle.getMany": call(async (table) => (await table.getMany(KEYS)).size),
  "CacheHandle.keys": call(async (table) => (await table.keys()).keys),
  "CacheHandle.shards": call((table) => table.shards()),
  "CacheHandle.entries": call((table) => count(table.entries())),
  "CacheHandle.stats": call(async (table) => (await table.stats()).entries),
  "CacheHandle.watch, of the retained values": call(async (table) => {
    await using watch = await table.watch({ prefix: "", retained: true });
    const keys = new Set<string>();
    for await (const item of watch) {
      if (item.type === "change") keys.add(item.key);
      if (item.type === "stateComplete") return keys.size;
    }
  }),
  "CacheHandle.mirror and CacheMirror.close": call(async (table) => {
    await using mirror = await table.mirror({ prefix: "" });
    await mirror.ready;
    return mirror.size;
  }),
});

export const CACHE_ROWS: readonly Row[] = [...KEYED, ...COUNTERS, ...WHOLE];
