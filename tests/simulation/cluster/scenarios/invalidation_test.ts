// Generated loads and invalidations by several clients (spec/client.md §9). Rule: no call that
// begins after a `delete` or `clear` has returned gets a value that was loaded before it, whichever
// client made that invalidation.

import { assertEquals, assertGreater } from "@std/assert";
import { sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { create } from "./scene.ts";
import { asSteps } from "./steps.ts";

const KEYS = ["price:a", "price:b", "price:c"];
const logger = { debug() {}, info() {}, warn() {}, error() {} };

async function invalidate(cluster: SimulatedCluster, valueBytes: number): Promise<void> {
  await create(cluster, "cache", "prices", { max_bytes: 2000 });
  await using clients = new AsyncDisposableStack();
  const open = async () => clients.use(await cluster.connect({ logger })).cache("prices");
  const office = await open();
  const servers = [await open(), await open()];
  const pause = (maxMs: number) => sleep(Math.random() * maxMs);
  const stale: string[] = [];
  let database = 0;
  let invalidated = 0;
  let reads = 0;
  const load = async () => {
    const row = `${database}`;
    await pause(20);
    return row.padEnd(valueBytes);
  };
  const serve = async (cache: typeof office, key: string) => {
    for (; invalidated < 80; reads++) {
      const oldest = invalidated;
      const row = Number(new TextDecoder().decode(await cache.getOrSet(key, load)));
      if (row < oldest) stale.push(`${key} is ${row} after invalidation ${oldest}`);
      await pause(20);
    }
  };
  const change = async () => {
    while (invalidated < 80) {
      await pause(80);
      database++;
      // A server's own invalidation may follow one that it has not heard of.
      for (const cache of [office, ...servers].filter(() => Math.random() < 0.6)) {
        if (Math.random() < 0.5) await cache.clear({ prefix: "price:" });
        else await Promise.all(KEYS.map((key) => cache.delete(key)));
        invalidated = database;
      }
    }
  };
  const callers = [...servers, ...servers].flatMap((cache) => KEYS.map((key) => serve(cache, key)));
  await Promise.all([change(), ...callers]);
  assertEquals(stale.slice(0, 5), []);
  assertGreater(reads, 200);
}

export const SCENARIOS: Scenarios = {
  "no stale value follows an invalidation": { run: (cluster) => invalidate(cluster, 10) },
  "no stale value follows an invalidation while values are refused": {
    run: (cluster) => invalidate(cluster, 3000),
  },
};

Deno.test("invalidations hold in a cluster", asSteps(import.meta.url, SCENARIOS));
