// What lasts in a cache: TTLs, locks, loads and watches.

import { rateLimitStore } from "@felix/client/express-rate-limit";
import { sleep } from "../../../support/poll.ts";
import { END_MS, follow, keepWriting, LASTS_MS, orderOf, type Row, rowsOf } from "./row.ts";
import type { Scene } from "./row.ts";

const TTL = { ttlMs: LASTS_MS };

/** What the cache holds after a slow load, during which another client has called `invalidate`. */
async function loadBeside({ cache }: Scene, invalidate: () => Promise<unknown>) {
  await cache.getOrSet("k", async () => {
    await invalidate();
    await sleep(LASTS_MS);
    return "stale";
  });
  return await cache.get("k");
}

export const CACHE_ROWS: readonly Row[] = rowsOf("cache", {
  async "ttlMs, of a put"({ cache, when }) {
    await cache.put("k", "v", TTL);
    return await when(async () => await cache.get("k") === null);
  },
  async "ttlMs, of a touch"({ cache, when }) {
    await cache.put("k", "v");
    await cache.touch("k", TTL);
    return await when(async () => await cache.get("k") === null);
  },
  async "ttlMs, in a watch"({ cache, now, at }) {
    await cache.put("k", "v", TTL);
    const seen: unknown[] = [];
    follow(await cache.watch({ key: "k" }), (item) => {
      if (item.type === "change") seen.push([item.expired, { ...now(), dueMs: LASTS_MS }]);
    });
    await at(END_MS);
    return seen;
  },
  async "ttlMs, of a counter"({ client, name, when }) {
    await client.counters(name).add("k", 1, TTL);
    return await when(async () => await client.counters(name).get("k") === null);
  },
  async "RateLimitStore.init, its window"({ client, name, when }) {
    const store = rateLimitStore(client.counters(name));
    store.init({ windowMs: LASTS_MS });
    await store.increment("ada");
    return await when(async () => await client.counters(name).get(`${store.prefix}ada`) === null);
  },
  async "leaseMs, of a held lock with a waiter"({ cache, other, name, now }) {
    const holder = cache.withLock("l", () => sleep(LASTS_MS).then(() => "held"));
    const waiter = sleep(500).then(() => other.cache(name).withLock("l", now));
    return await Promise.all([holder, waiter]);
  },
  async "lockMs, of a slow getOrSet with a waiter"({ cache, other, name }) {
    let loads = 0;
    const load = () => sleep(LASTS_MS / 2).then(() => `load ${++loads}`);
    await Promise.all([cache.getOrSet("k", load), other.cache(name).getOrSet("k", load)]);
    return [loads, await cache.get("k")];
  },
  "CacheHandle.getOrSet, beside a delete"(scene) {
    return loadBeside(scene, () => scene.other.cache(scene.name).delete("k"));
  },
  "CacheHandle.getOrSet, beside a clear"(scene) {
    return loadBeside(scene, () => scene.other.cache(scene.name).clear());
  },
  async "CacheHandle.watch and CacheHandle.mirror"(scene) {
    const { cache, other, name } = scene;
    const seen: unknown[] = [];
    const mirror = await cache.mirror({ prefix: "" });
    const state = follow(await cache.watch({ prefix: "" }), (item) => {
      if (item.type !== "shardMoved") seen.push(item.type === "change" ? item.text() : item.type);
    });
    const count = await keepWriting(scene, 400, (text) => other.cache(name).put(text, text));
    return [orderOf(seen, count), state(), mirror.size];
  },
  async "CacheHandle.watch, of a quiet key"({ cache, other, name, at }) {
    const seen: string[] = [];
    const state = follow(await cache.watch({ key: "k" }), ({ type }) => {
      if (type !== "shardMoved") seen.push(type);
    });
    await at(LASTS_MS);
    await other.cache(name).put("k", "v", { idempotentRetry: true });
    await at(END_MS);
    return [seen, state()];
  },
});
