// Generated bursts of cache calls on Felix and on one Redis connection. Rule: although no call of a
// burst is awaited before the next, both give the same answers, also after a restart of the broker
// and through handovers.

import type { CacheHandle } from "@felix/client";
import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { findProgram, startRedis } from "../bench/load/peer_servers.ts";
import { ReplicatedCluster } from "../cluster/replication/replicated_cluster.ts";
import { connectTo } from "../support/dev_client.ts";
import { freePortRange } from "../support/free_ports.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { ioredis, type Untyped } from "./bullmq/library.ts";

// ioredis leaves the timer of a forced disconnect running.
Deno.test.sanitizer({ ops: false, resources: false });

const HOUR_MS = 3_600_000;
/** An entry with this TTL has expired by the next burst. */
const BRIEF_MS = 1;
const BURSTS = 8;
const CLEAR = "local keys = redis.call('KEYS', ARGV[1]) " +
  "for _, key in ipairs(keys) do redis.call('DEL', key) end return #keys";
const TOUCH = "redis.call('PERSIST', KEYS[1]) if ARGV[1] ~= '' then " +
  "return redis.call('PEXPIRE', KEYS[1], ARGV[1]) end return redis.call('EXISTS', KEYS[1])";

const kinds = fc.oneof(
  { weight: 40, arbitrary: fc.constant("put") },
  { weight: 50, arbitrary: fc.constantFrom("get", "entry", "delete", "touch", "putIfAbsent") },
  { weight: 1, arbitrary: fc.constant("clear") },
);
const calls = fc.record({
  kind: kinds,
  key: fc.tuple(fc.constantFrom("a:", "a:b:", "c:"), fc.nat(30)).map((parts) => parts.join("")),
  ttlMs: fc.constantFrom(null, null, HOUR_MS, 2 * HOUR_MS),
  bytes: fc.constantFrom(10, 10, 2000, 20_000),
});
type Call = typeof calls extends fc.Arbitrary<infer Value> ? Value : never;

/** A burst whose last calls let some entries expire; an earlier one would race with the rest. */
async function burstOf(seed: number): Promise<Call[]> {
  const burst: { -readonly [Name in keyof Call]: unknown }[] = await fc.sample(calls, {
    seed,
    numRuns: 600,
  });
  const last = new Map(burst.slice(0, 12).map((call) => [call.key, call]));
  const brief = [...last.values()].map((call, at) => (
    { ...call, kind: at % 2 === 0 ? "put" : "touch", ttlMs: BRIEF_MS }
  ));
  return [...burst, ...brief] as Call[];
}

const prefixOf = ({ key, bytes }: Call) => bytes === 20_000 ? "" : key.replace(/\d+$/, "");
const labelOf = (value: string | null) => value?.trimEnd() ?? null;
const hoursOf = (ms: number | null | undefined) => ms === null ? null : Math.round(ms! / HOUR_MS);

async function onFelix(cache: CacheHandle, call: Call, value: string): Promise<unknown> {
  const { kind, key, ttlMs } = call;
  const expiry = ttlMs === null ? {} : { ttlMs };
  if (kind === "put") return await cache.put(key, value, expiry);
  if (kind === "get") return labelOf(await cache.getText(key));
  if (kind === "touch") return await cache.touch(key, { ttlMs });
  if (kind === "clear") return await cache.clear({ prefix: prefixOf(call) });
  if (kind === "putIfAbsent") return await cache.putIf(key, value, "absent", expiry) !== null;
  if (kind === "entry") {
    const entry = await cache.entry(key);
    return entry && [labelOf(entry.text()), hoursOf(entry.remainingMs)];
  }
  const removed = await cache.delete(key);
  return removed && labelOf(new TextDecoder().decode(removed));
}

async function onRedis(redis: Untyped, call: Call, value: string): Promise<unknown> {
  const { kind, key, ttlMs } = call;
  const expiry = ttlMs === null ? [] : ["PX", ttlMs];
  if (kind === "put") return void await redis.set(key, value, ...expiry);
  if (kind === "get") return labelOf(await redis.get(key));
  if (kind === "touch") return await redis.eval(TOUCH, 1, key, ttlMs ?? "") === 1;
  if (kind === "clear") return await redis.eval(CLEAR, 0, `${prefixOf(call)}*`);
  if (kind === "putIfAbsent") return await redis.set(key, value, ...expiry, "NX") !== null;
  if (kind === "entry") {
    const [found, leftMs] = await Promise.all([redis.get(key), redis.pttl(key)]);
    return found && [labelOf(found), hoursOf(leftMs < 0 ? null : leftMs)];
  }
  return labelOf(await redis.getdel(key));
}

const caches = [{ name: "wide", shards: 4 }];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", caches }] }] };
const first = Number(Deno.env.get("CACHE_SEED") ?? 1);
const seeds = Array.from(
  { length: Number(Deno.env.get("CACHE_SEEDS") ?? 2) },
  (_, at) => first + at,
);

type Compare = (cache: CacheHandle, burst: Call[], label: string) => Promise<void>;

function testWithRedis(name: string, run: (compare: Compare) => Promise<void>): void {
  Deno.test({
    name,
    // Only CI must have Redis.
    ignore: findProgram("redis-server") === null && Deno.env.get("CI") === undefined,
    async fn() {
      await using server = await startRedis(null);
      assert(server !== null, "redis-server is not on the PATH");
      await using resources = new AsyncDisposableStack();
      const connection = { host: "127.0.0.1", port: server.port };
      const redis = resources.adopt(new ioredis.Redis(connection), (redis) => redis.quit());
      await run(async (cache, burst, label) => {
        const answers = (make: (call: Call, value: string) => Promise<unknown>) =>
          Promise.all(burst.map(async (call, at) => {
            const answer = await make(call, `${label}.${at}`.padEnd(call.bytes));
            return `${at} ${call.kind} ${call.key}: ${JSON.stringify(answer)}`;
          }));
        const expected = await answers((call, value) => onRedis(redis, call, value));
        const actual = await answers((call, value) => onFelix(cache, call, value));
        assertEquals(actual, expected, label);
        await sleep(20 * BRIEF_MS);
      });
    },
  });
}

for (const durable of [true, false]) {
  const kind = durable ? "a durable" : "an in-memory";
  testWithRedis(`${kind} cache answers a burst of calls as Redis does`, async (compare) => {
    await using broker = await DevBroker.start({ durable, catalog, port: await freePortRange(1) });
    await using client = await connectTo(broker);
    for (const seed of seeds) {
      for (let round = 0; round < BURSTS; round++) {
        // An in-memory cache has no versions.
        const burst = (await burstOf(seed * BURSTS + round))
          .filter(({ kind }) => durable || !["entry", "putIfAbsent"].includes(kind));
        await compare(client.cache("wide"), burst, `CACHE_SEED=${seed}, burst ${round}`);
        if (!durable || round % 4 !== 1) continue;
        await (round === 1 ? broker.kill() : broker.stop());
        await poll(() => client.status.state === "disconnected", { what: "the outage" });
        await broker.restart();
      }
    }
  });
}

testWithRedis("a replicated cache answers as Redis does through handovers", async (compare) => {
  await using cluster = await ReplicatedCluster.start();
  await cluster.createCache("moving");
  await using client = await cluster.connect();
  let isOver = false;
  const handOver = async () => {
    for (let moves = 0; moves < 4; moves++) {
      await cluster.settled();
      const [next] = await cluster.followersOf("moving");
      await cluster.move("moving", next!.id);
      await poll(async () => await cluster.leaderOf("moving") === next, { what: "a handover" });
    }
  };
  const call = async () => {
    for (let round = 0; !isOver; round++) {
      // A clear that is repeated at the next leader may count too few entries.
      const burst = (await burstOf(first * BURSTS + round)).filter(({ kind }) => kind !== "clear");
      await compare(client.cache("moving"), burst, `CACHE_SEED=${first}, burst ${round}`);
    }
  };
  await Promise.all([handOver().finally(() => isOver = true), call()]);
});
