// Measures a broker's memory overhead per cache entry, excluding the key and any in-memory value:
// `deno task bench cache-memory [memory] [durable] [replicated] [--keys N] [--ttl]`.
// Every figure is the difference from the same broker with an almost empty cache.

import { parseArgs } from "node:util";
import type { FelixClient } from "@felix/client";
import { connectTo } from "../support/dev_client.ts";
import { probeMemory } from "../support/memory_usage.ts";
import { sleep } from "../support/poll.ts";
import { print } from "../support/print.ts";
import { DevBroker } from "../support/servers.ts";
import type { ClusterBroker } from "./replication/cluster_broker.ts";
import { DEFAULT_TIMING } from "./replication/timing.ts";
import { ReplicatedCluster } from "./replication/replicated_cluster.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { keys: { type: "string", default: "1000000" }, ttl: { type: "boolean" } },
});
const KEYS = Number(values.keys);
const CACHE = "sessions";
const VALUE = new Uint8Array(64);
const KEY_BYTES = 16;
const WARM_UP_KEYS = 1000;
/** Wait before measuring memory, so that followers catch up and an index snapshot finishes. */
const SETTLE_MS = 5000;

const env = { TEST_MEMORY_PROBE: "1", FELIX_CACHE_MEMORY_BYTES: String(2 ** 32) };

function usageOf(broker: DevBroker | ClusterBroker): Promise<Deno.MemoryUsage> {
  return probeMemory(broker.pid, () => broker instanceof DevBroker ? broker.stderr : broker.output);
}

async function forKeys(count: number, call: (key: string) => Promise<unknown>): Promise<void> {
  let next = 0;
  await Promise.all(Array.from({ length: 512 }, async () => {
    while (next < count) await call(`session:${String(next++).padStart(8, "0")}`);
  }));
  if (count === KEYS) await sleep(SETTLE_MS);
}

function write(client: FelixClient, count: number): Promise<void> {
  const cache = client.cache(CACHE);
  return forKeys(count, (key) => cache.put(key, VALUE, values.ttl ? { ttlMs: 3_600_000 } : {}));
}

async function report(
  name: string,
  broker: DevBroker | ClusterBroker,
  empty: Deno.MemoryUsage,
  holdsValues: boolean,
): Promise<void> {
  const { heapUsed, external, rss } = await usageOf(broker);
  const dataBytes = KEY_BYTES + (holdsValues ? VALUE.length : 0);
  const perKey = (bytes: number): number => Math.round(bytes / KEYS - dataBytes);
  const live = perKey(heapUsed + external - empty.heapUsed - empty.external);
  print(
    `${name}: ${live} bytes a key in heap and buffers, ${perKey(rss - empty.rss)} resident ` +
      `(${Math.round(rss / 2 ** 20)} MiB in all)`,
  );
}

async function single(durable: boolean): Promise<void> {
  await using broker = await DevBroker.start({ durable, env });
  await using writer = await connectTo(broker);
  await write(writer, WARM_UP_KEYS);
  const empty = await usageOf(broker);
  await write(writer, KEYS);
  await report(durable ? "durable, written" : "in memory", broker, empty, true);
  if (!durable) return;
  await writer.close();
  await broker.stop();
  await broker.restart();
  await using reader = await connectTo(broker);
  const cache = reader.cache(CACHE);
  await forKeys(WARM_UP_KEYS, (key) => cache.get(key));
  await report("durable, restarted", broker, empty, false);
}

async function replicated(): Promise<void> {
  const settings = { ...DEFAULT_TIMING, brokers: { ...DEFAULT_TIMING.brokers, ...env } };
  await using cluster = await ReplicatedCluster.start({ settings });
  await cluster.createCache(CACHE);
  await using client = await cluster.connect();
  await write(client, WARM_UP_KEYS);
  const empty = await Promise.all(cluster.brokers.map(usageOf));
  await write(client, KEYS);
  const leader = await cluster.leaderOf(CACHE);
  for (const [at, broker] of cluster.brokers.entries()) {
    const isLeader = broker === leader;
    await report(isLeader ? "leader" : "follower", broker, empty[at]!, isLeader);
  }
}

const isWanted = (name: string): boolean => positionals.length === 0 || positionals.includes(name);
if (isWanted("memory")) await single(false);
if (isWanted("durable")) await single(true);
if (isWanted("replicated")) await replicated();
