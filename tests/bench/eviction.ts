// `deno task bench eviction [ROW...] [--smoke]`: the hit ratio of a cache that is filled on each
// miss, beside Redis with `allkeys-lru` and room for as many entries. Redis samples its keys and
// times them to the second, so an exact LRU is computed too, as the best that it could do.

import type { CacheHandle } from "@felix/client";
import { Redis } from "ioredis";
import { Random } from "../simulation/random.ts";
import { connectTo } from "../support/dev_client.ts";
import { print } from "../support/print.ts";
import { DevBroker } from "../support/servers.ts";
import { startRedis } from "./load/peer_servers.ts";
import { readCommandLine, runBenchmark, table } from "./runner.ts";

interface Store {
  has(key: string): Promise<boolean>;
  put(key: string): Promise<unknown>;
  size(): Promise<number>;
}

interface Row {
  readonly name: string;
  /** The share of requests that are part of a scan of keys that are never read again. */
  readonly scans: number;
  /** How many times other keys become the popular ones. */
  readonly shifts: number;
}

const ROWS: readonly Row[] = [
  { name: "zipf", scans: 0, shifts: 0 },
  { name: "zipf-scans", scans: 0.2, shifts: 0 },
  { name: "zipf-shifting", scans: 0.2, shifts: 5 },
];
const VALUE = "v".repeat(1000);
const AT_ONCE = 50;
const SKEW = 0.99;

const keyOf = (number: number): string => `${number}`.padStart(12, "0");

/** Requests for 20 times as many keys as there is room for. Each scan would fill that room. */
function traceOf({ scans, shifts }: Row, room: number): string[] {
  const [keys, length, random] = [20 * room, 60 * room, new Random(1)];
  let sum = 0;
  const weights = Array.from({ length: keys }, (_, rank) => sum += (rank + 1) ** -SKEW);
  return Array.from({ length }, (_, at) => {
    if (scans > 0 && at % Math.round(room / scans) < room) return keyOf(1e9 + at);
    const drawn = random.next() * sum;
    let low = 0;
    for (let high = keys - 1; low < high;) {
      const middle = (low + high) >>> 1;
      if (weights[middle]! < drawn) low = middle + 1;
      else high = middle;
    }
    return keyOf(low + keys * Math.floor(at * (shifts + 1) / length));
  });
}

async function replay(store: Store, trace: readonly string[]) {
  let hits = 0;
  for (let at = 0; at < trace.length; at += AT_ONCE) {
    const keys = trace.slice(at, at + AT_ONCE);
    const found = await Promise.all(keys.map((key) => store.has(key)));
    hits += found.filter(Boolean).length;
    await Promise.all(keys.filter((_, index) => !found[index]).map((key) => store.put(key)));
  }
  return { ratio: hits / trace.length, entries: await store.size() };
}

function exactLru(room: number): Store {
  const keys = new Set<string>();
  return {
    has: (key) => Promise.resolve(keys.delete(key) && keys.add(key).has(key)),
    put(key) {
      if (keys.add(key).size > room) keys.delete(keys.values().next().value!);
      return Promise.resolve();
    },
    size: () => Promise.resolve(keys.size),
  };
}

async function onRedis(trace: readonly string[], room: number) {
  await using server = await startRedis(null);
  if (server === null) return null;
  using resources = new DisposableStack();
  const redis = resources.adopt(new Redis({ port: server.port }), (open) => open.disconnect());
  for (let at = 0; at < room; at++) await redis.set(keyOf(at), VALUE);
  const [, usedBytes] = /used_memory:(\d+)/.exec(await redis.info("memory"))!;
  await redis.flushall();
  await redis.config("SET", "maxmemory", usedBytes!, "maxmemory-policy", "allkeys-lru");
  await redis.config("SET", "maxmemory-samples", "10");
  return await replay({
    has: async (key) => await redis.get(key) !== null,
    put: (key) => redis.set(key, VALUE),
    size: () => redis.dbsize(),
  }, trace);
}

async function onFelix(trace: readonly string[], room: number, transport: "quic" | "tcp") {
  const catalogOf = (caches: object[]) => ({
    tenants: [{ id: "t1", namespaces: [{ name: "default", caches }] }],
  });
  await using probe = await DevBroker.start({ durable: true });
  await using probing = await connectTo(probe, { transport });
  const sample = probing.cache("sessions") as CacheHandle;
  await sample.put(keyOf(0), VALUE);
  const catalog = catalogOf([{ name: "pages", max_bytes: room * (await sample.stats()).bytes }]);
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker, { transport });
  const cache = client.cache("pages") as CacheHandle;
  return await replay({
    has: async (key) => await cache.get(key) !== null,
    put: (key) => cache.put(key, VALUE),
    size: async () => (await cache.stats()).entries,
  }, trace);
}

await runBenchmark(async (stop) => {
  const { rows, smoke, transport } = readCommandLine(Deno.args, {
    usage: "deno task bench eviction [ROW...] [--transport quic|tcp] [--smoke]",
    rows: () => ROWS,
    trials: ["rounds", 1],
    transport: "tcp",
  });
  const columns = [["row", 14], ["system", 10], ["entries", 8], ["hits", 7], ["ratio", 6]] as const;
  const { head, line } = table(columns);
  print(head);
  for (const row of rows) {
    if (stop.aborted) break;
    const wanted = smoke ? 200 : 5000;
    const trace = traceOf(row, wanted);
    const redis = await onRedis(trace, wanted);
    const room = redis?.entries ?? wanted;
    const felix = await onFelix(trace, room, transport);
    const results = {
      Felix: felix,
      Redis: redis,
      "exact LRU": await replay(exactLru(room), trace),
    };
    for (const [system, result] of Object.entries(results)) {
      if (result === null) continue;
      const hits = `${(100 * result.ratio).toFixed(1)} %`;
      const ratio = result === felix ? "" : (felix.ratio / result.ratio).toFixed(2);
      print(line([row.name, system, `${result.entries}`, hits, ratio]));
    }
  }
  return true;
});
