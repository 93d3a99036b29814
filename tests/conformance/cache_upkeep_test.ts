// Clearing, TTLs, eviction and figures of caches, with and without a data directory
// (spec/semantics.md §6.1, §6.2).

import type { CacheHandle, FelixClient } from "@felix/client";
import { AuthError, FelixError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const HOUR_MS = 3_600_000;
const MAX_BYTES = 40_000;
const VALUE = new Uint8Array(1000);

const caches = [
  { name: "plain", shards: 4 },
  { name: "limited", shards: 2, max_bytes: MAX_BYTES },
  { name: "roomy", shards: 1, max_bytes: 1e9 },
];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", caches }] }] };

function cacheOf(client: FelixClient, name: string): CacheHandle {
  return client.cache(name) as CacheHandle;
}

function times<Result>(length: number, call: (at: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length }, (_, at) => call(at)));
}

function withinLimit(cache: CacheHandle): Promise<unknown> {
  return poll(async () => (await cache.stats()).bytes <= MAX_BYTES, { what: "the evictions" });
}

for (const durable of [true, false]) {
  Deno.test(`upkeep of ${durable ? "a durable" : "an in-memory"} cache`, async (test) => {
    await using broker = await DevBroker.start({ durable, catalog });
    await using client = await connectTo(broker);
    const [plain, limited] = [cacheOf(client, "plain"), cacheOf(client, "limited")];

    await test.step("clear deletes a prefix in all shards, and takes its turn", async () => {
      const puts = times(30, (at) => plain.put(`${at % 2 ? "a" : "b"}:${at}`, "old"));
      const cleared = plain.clear({ prefix: "a:" });
      await Promise.all([puts, plain.put("a:1", "new")]);
      assertEquals([await cleared, await plain.getText("a:1")], [15, "new"]);
      assertEquals([await plain.clear(), await plain.clear()], [16, 0]);
    });

    await test.step("a token limited to a prefix clears and touches only that", async () => {
      await Promise.all([plain.put("mine:1", "v"), plain.put("theirs:1", "v")]);
      const token = await broker.mintToken(["cache.write:cache:t1/default/plain/mine:*"]);
      await using narrow = await connectTo(broker, { token });
      const cache = cacheOf(narrow, "plain");
      await assertRejects(() => cache.clear(), AuthError);
      await assertRejects(() => cache.clear({ prefix: "min" }), AuthError);
      await assertRejects(() => cache.touch("theirs:1", { ttlMs: 1 }), AuthError);
      await assertRejects(() => cache.stats(), AuthError);
      assertEquals(await cache.clear({ prefix: "mine:" }), 1);
      assertEquals((await plain.keys()).keys, ["theirs:1"]);
    });

    await test.step("touch sets and removes a TTL, and creates no entry", async () => {
      assertEquals([await plain.touch("t", { ttlMs: 5 }), await plain.get("t")], [false, null]);
      await plain.put("t", "kept");
      assert(await plain.touch("t", { ttlMs: HOUR_MS }));
      if (durable) {
        const left = (await plain.entry("t"))!.remainingMs!;
        assert(left > HOUR_MS / 2 && left <= HOUR_MS, `${left} ms`);
        await plain.touch("t", { ttlMs: null });
        assertEquals((await plain.entry("t"))!.remainingMs, null);
      }
      assertEquals(await plain.getText("t"), "kept");
      await plain.touch("t", { ttlMs: 1 });
      await poll(async () => await plain.get("t") === null, { what: "the expiry" });
    });

    await test.step("a scan evicts its own entries, and not those in use", async () => {
      await times(5, (at) => limited.put(`hot:${at}`, VALUE));
      for (let round = 0; round < 15; round++) {
        const hot = await times(5, (at) => limited.get(`hot:${at}`));
        assertEquals(hot.filter((value) => value === null), [], `round ${round}`);
        await times(8, (at) => limited.put(`scan:${round}:${at}`, VALUE));
      }
      await withinLimit(limited);
      await limited.get("absent");
      const { entries, bytes, evictions, ...rest } = await limited.stats();
      assertEquals(rest, { maxBytes: MAX_BYTES, hits: 75, misses: 1 });
      assert(bytes > MAX_BYTES * 0.8, `${bytes} bytes`);
      assertEquals(entries + evictions, 125);
      assertEquals(await broker.metric("felix_cache_evictions_total", "limited"), evictions);
      assertEquals(await broker.metric("felix_cache_size_bytes", "limited"), bytes);
      assertEquals((await plain.stats()).evictions, 0);
    });

    await test.step("an entry above its shard's limit is refused, and evicts nothing", async () => {
      const before = await limited.stats();
      const put = () => limited.put("huge", new Uint8Array(MAX_BYTES / 2));
      const error = await assertRejects(put, FelixError, "maxBytes");
      assertEquals([error.brokerCode, await limited.stats()], ["limit_exceeded", before]);
    });

    await test.step("a put does not evict its own entry, though all others are used", async () => {
      for (let at = 0; at < 12; at++) {
        await limited.getMany((await limited.keys()).keys);
        await limited.put(`large:${at}`, new Uint8Array(6000));
        await withinLimit(limited);
        assert(await limited.get(`large:${at}`) !== null, `put ${at}`);
      }
    });

    if (!durable) return;

    await test.step("a getOrSet counts as one miss or one hit, and a lock as neither", async () => {
      const roomy = cacheOf(client, "roomy");
      for (const key of ["a", "b", "a"]) await roomy.getOrSet(key, () => key);
      await roomy.withLock("job", () => {});
      const { hits, misses } = await roomy.stats();
      assertEquals([hits, misses], [1, 2]);
    });

    await test.step("locks, loads and counters survive eviction and clear", async () => {
      await using lock = await limited.tryLock("job");
      await client.counters("limited").add("visits", 7);
      const loaded = await limited.getOrSet("page", async () => {
        await times(200, (at) => limited.put(`flood:${at}`, VALUE));
        await withinLimit(limited);
        await limited.clear();
        const pages = ["", "job\u001f", "page\u001f"].map((prefix) => limited.keys({ prefix }));
        const keys = (await Promise.all(pages)).flatMap(({ keys }) => keys);
        assertEquals(keys, ["job\u001fmutex", "page\u001flock"]);
        return "stale";
      });
      assertEquals(new TextDecoder().decode(loaded), "stale");
      assertEquals(await limited.get("page"), null, "loaded before the clear");
      assertEquals([lock?.signal.aborted, await limited.tryLock("job")], [false, null]);
      assertEquals(await client.counters("limited").get("visits"), 7n);
    });
  });
}

Deno.test("a mirror follows evictions, and a restart keeps the limit", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog, port: await freeUdpPort() });
  await using client = await connectTo(broker);
  const cache = cacheOf(client, "limited");
  await using mirror = await cache.mirror({ prefix: "" });
  await mirror.ready;
  for (const round of ["first", "second"]) {
    await times(100, (at) => cache.put(`${round}:${at}`, VALUE));
    await withinLimit(cache);
    const { keys } = await cache.keys();
    const mirrored = () => [...mirror.entries()].map(([key]) => key).sort();
    await poll(() => `${mirrored()}` === `${keys}`, { what: "the mirror" });
    await broker.restart();
    assertEquals((await cache.keys()).keys, keys);
  }
});

Deno.test("a cache with a limit evicts when key memory is short, and another refuses", async () => {
  const env = { FELIX_KEY_MEMORY_BYTES: "200000" };
  await using broker = await DevBroker.start({ durable: true, catalog, env });
  await using client = await connectTo(broker);
  const fill = async (cache: CacheHandle) => {
    for (let at = 0; at < 60; at++) await cache.put(`${at}`.padStart(10_000, "0"), "v");
  };
  const roomy = cacheOf(client, "roomy");
  await fill(roomy);
  await poll(async () => (await roomy.stats()).entries <= 25, { what: "the evictions" });
  const error = await assertRejects(() => fill(cacheOf(client, "plain")), FelixError);
  assertEquals(error.detail?.reason, "key_memory");
});
