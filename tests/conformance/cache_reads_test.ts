// A get does not wait for the writes of other keys, and the calls on one key keep their order
// (spec/client.md §9). A stream holds back each write and all that follows it, so a call that takes
// another stream too early overtakes the write. Time is virtual.

import type { CacheHandle } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import type { ByteStream, Connection, Transport } from "@felix/transport";
import { assert, assertEquals, assertGreater, assertLess, assertRejects } from "@std/assert";
import fc from "fast-check";
import { connectTo } from "../support/dev_client.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const HOLD_MS = 100;
const MEGABIT = 1_000_000;
const LARGE = new Uint8Array(1_000_000);
const REQUEST = /"type":"cache_(get|put|delete)"/g;

/** The streams of one client. */
class Tap {
  holdMs = HOLD_MS;
  /** Delays each `auth`, as a process does that has just started. */
  authMs = 0;
  /** The kinds of the requests that each stream has carried. */
  readonly #streams: string[][] = [];
  readonly #connections: Connection[] = [];

  /** The streams that have carried a cache request. */
  get used(): string[][] {
    return this.#streams.filter((kinds) => kinds.length > 0);
  }

  get opened(): number {
    return this.#streams.length;
  }

  cut(): void {
    for (const connection of this.#connections.splice(0)) connection.close();
  }

  wrap(inner: Transport): Transport {
    const connect: Transport["connect"] = async (to) => {
      const connection = await inner.connect(to);
      this.#connections.push(connection);
      const open = connection.openBidirectional.bind(connection);
      connection.openBidirectional = async () => this.#watch(await open());
      return connection;
    };
    return { ...inner, connect };
  }

  #watch(stream: ByteStream): ByteStream {
    const carried: string[] = [];
    this.#streams.push(carried);
    const write = stream.write.bind(stream);
    stream.write = async (bytes) => {
      const text = new TextDecoder().decode(bytes);
      if (this.authMs > 0 && text.includes('"type":"auth"')) await sleep(this.authMs);
      const kinds = Array.from(text.matchAll(REQUEST), ([, kind = ""]) => kind);
      carried.push(...kinds);
      if (kinds.some((kind) => kind !== "get")) await sleep(this.holdMs);
      return write(bytes);
    };
    return stream;
  }
}

/** A client that has read beside a write once, and so has opened its stream for reads. */
async function start(
  { path = new Path(2), durable = true, requestTimeoutMs = 30_000, authMs = 0 } = {},
) {
  await using stack = new AsyncDisposableStack();
  const broker = stack.use(await DevBroker.start({ durable }));
  const tap = new Tap();
  tap.authMs = authMs;
  const transport = tap.wrap(broker.transportOver(path));
  const client = stack.use(await connectTo(broker, { transport, requestTimeoutMs }));
  const cache = client.cache("sessions");
  await cache.put("k", "old");
  const opened = tap.opened;
  const put = cache.put("other", "v");
  await sleep(HOLD_MS / 2);
  await Promise.all([put, cache.get("k")]);
  await sleep(1000);
  const owned = stack.move();
  return {
    client,
    cache,
    tap,
    hasStreamForReads: tap.opened > opened,
    /** Stores a large value through another client, so that this one opens no detour. */
    async storeLarge(): Promise<void> {
      await using near = await connectTo(broker);
      await near.cache("sessions").put("large", LARGE);
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

async function timeOf(call: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await call;
  return performance.now() - startMs;
}

/** Puts `k` while a get that has just been called is in flight. */
async function putSoon(cache: CacheHandle): Promise<void> {
  await sleep(0);
  await cache.put("k", "new");
}

testInMemory("a get does not wait for the write of another key", async () => {
  await using scene = await start();
  const { cache } = scene;
  const put = cache.put("other", "v");
  assertLess(await timeOf(cache.get("k")), HOLD_MS / 2);
  await put;
});

testInMemory("a get does not wait for a write that followed a call on its key", async () => {
  await using scene = await start();
  const { cache } = scene;
  const calls = Promise.all([cache.get("other"), cache.put("other", "v")]);
  assertLess(await timeOf(cache.get("k")), HOLD_MS / 2);
  await calls;
});

testInMemory("a get does not wait for the abandoned write of another key", async () => {
  await using scene = await start();
  const { cache } = scene;
  await assertRejects(() => cache.put("other", "v", { timeoutMs: 10 }));
  assertLess(await timeOf(cache.get("k")), HOLD_MS / 2);
  await sleep(HOLD_MS);
});

testInMemory("no write follows a get onto the stream for reads", async () => {
  await using scene = await start();
  const { cache } = scene;
  const calls = Promise.all([cache.put("other", "v"), cache.getText("k"), putSoon(cache)]);
  await sleep(10);
  assertLess(await timeOf(cache.get("third")), HOLD_MS / 2);
  assertEquals(await calls, [undefined, "old", undefined]);
  assertEquals(scene.tap.used[1], ["get", "get"]);
});

testInMemory(
  "a get and a put of one key that are called together take one round trip",
  async () => {
    const roundTripMs = 8;
    await using scene = await start({ path: new Path(roundTripMs) });
    const { cache, tap } = scene;
    tap.holdMs = 0;
    const calls = Promise.all([cache.put("other", "v"), cache.getText("k"), cache.put("k", "new")]);
    assertLess(await timeOf(calls), 1.5 * roundTripMs);
    assertEquals(await calls, [undefined, "old", undefined]);
  },
);

testInMemory("a get does not overtake an earlier get of its key", async () => {
  await using scene = await start();
  const { cache } = scene;
  const settled: string[] = [];
  const own = cache.put("k", "new");
  await sleep(HOLD_MS / 2);
  // This get follows the put of its key, and so waits for the other put too.
  const calls = [cache.put("other", "v"), cache.get("k").then(() => settled.push("first"))];
  await own;
  await Promise.all([...calls, cache.get("k").then(() => settled.push("second"))]);
  assertEquals(settled, ["first", "second"]);
});

testInMemory("a stream for reads that cannot be opened is tried again after a pause", async () => {
  await using broker = await DevBroker.start({ durable: true });
  let failures: number | null = null;
  const get = (): Promise<string> => {
    if (failures === null) return Promise.resolve(broker.token);
    return Promise.reject(new Error(`failure ${++failures}`));
  };
  const tap = new Tap();
  const transport = tap.wrap(broker.transportOver(new Path(2)));
  await using client = await connectTo(broker, { transport, token: { token: get } });
  const cache = client.cache("sessions");
  const readBesideWrite = () => Promise.all([cache.put("other", "v"), cache.get("k")]);
  await cache.put("k", "old");
  failures = 0;
  for (let round = 0; round < 30; round++) await readBesideWrite();
  assertEquals(failures, 1);
  failures = null;
  for (let round = 0; round < 60; round++) await readBesideWrite();
  assertEquals([tap.used.length, client.status.state], [2, "connected"]);
});

const ABANDONED: Record<string, (cache: CacheHandle) => Promise<unknown>> = {
  "has timed out": (cache) => cache.put("k", "abandoned", { timeoutMs: 20 }),
  "was aborted": (cache) => {
    const abort = new AbortController();
    setTimeout(() => abort.abort(), 20);
    return cache.put("k", "abandoned", { signal: abort.signal });
  },
};

for (const [name, abandon] of Object.entries(ABANDONED)) {
  testInMemory(`no get overtakes a put of its key that ${name}`, async () => {
    await using scene = await start();
    const { cache } = scene;
    await assertRejects(() => abandon(cache));
    assertEquals(await cache.getText("k"), "abandoned");
  });

  testInMemory(`no call on the detour overtakes a put behind a get that ${name}`, async () => {
    await using scene = await start({ path: new Path(20, 8 * MEGABIT) });
    const { cache, tap } = scene;
    tap.holdMs = 1000;
    const other = cache.put("other", "v");
    await sleep(50);
    const read = cache.get("k");
    // The put is sent once the get is answered, and has to be abandoned after that.
    await sleep(15);
    await Promise.all([read, assertRejects(() => abandon(cache))]);
    tap.holdMs = 0;
    const upload = cache.put("large", LARGE);
    await cache.put("third", "on the detour");
    const calls = [cache.getText("k"), cache.put("k", "later")];
    assertEquals(await Promise.all(calls), ["abandoned", undefined]);
    await Promise.all([other, upload, sleep(2000)]);
    assertEquals(await cache.getText("k"), "later");
  });
}

testInMemory("a get of a lock's key stays behind the put before it", async () => {
  await using scene = await start();
  const { cache } = scene;
  const key = "k\u001fmutex";
  assertEquals(await Promise.all([cache.put(key, "v"), cache.getText(key)]), [undefined, "v"]);
});

testInMemory("a get that is lost on the stream for reads is repeated before a put", async () => {
  await using scene = await start();
  const { cache, tap } = scene;
  const other = assertRejects(() => cache.put("other", "v"));
  const first = cache.getText("k");
  await sleep(0);
  const calls = Promise.all([first, cache.put("k", "new"), cache.getText("k")]);
  await sleep(1);
  tap.cut();
  assertEquals(await calls, ["old", undefined, "new"]);
  await other;
  await sleep(HOLD_MS);
});

testInMemory("a download on the stream for reads does not delay later gets", async () => {
  await using scene = await start({ path: new Path(2, 4 * MEGABIT) });
  const { cache, tap } = scene;
  await scene.storeLarge();
  const moving = Promise.all([cache.put("other", "v"), cache.get("large")]);
  await sleep(500);
  assertEquals(tap.used[1], ["get"]);
  const put = cache.put("other", "v");
  assertLess(await timeOf(cache.get("k")), 1000);
  await Promise.all([moving, put]);
});

testInMemory("a key's gets do not follow one that a download delays", async () => {
  await using scene = await start({ path: new Path(2, 2 * MEGABIT) });
  const { cache } = scene;
  await scene.storeLarge();
  const moving = Promise.all([cache.put("other", "v"), cache.get("large"), cache.get("k")]);
  await sleep(1000);
  assertLess(await timeOf(cache.get("k")), 1000);
  await moving;
});

testInMemory("a distant get leaves the stream of the writes only if they are slow", async () => {
  const roundTripMs = 200;
  await using scene = await start({ path: new Path(roundTripMs) });
  const { cache, tap } = scene;
  tap.holdMs = 1000;
  const slow = cache.put("other", "v");
  await sleep(2.5 * roundTripMs);
  await Promise.all([slow, cache.get("k")]);
  const slowAgain = cache.put("other", "v");
  await sleep(2.5 * roundTripMs);
  assertLess(await timeOf(cache.get("k")), 1.5 * roundTripMs);
  await slowAgain;
  tap.holdMs = 0;
  const calls = Promise.all([cache.put("other", "v"), cache.get("k"), cache.put("k", "new")]);
  assertLess(await timeOf(calls), 1.5 * roundTripMs);
});

testInMemory("a slow auth does not keep a near broker's gets among the writes", async () => {
  await using scene = await start({ authMs: 20 });
  const { cache } = scene;
  await cache.get("k");
  const put = cache.put("other", "v");
  assertLess(await timeOf(cache.get("k")), HOLD_MS / 2);
  await put;
});

testInMemory("a broker without a disk gets no stream for reads", async () => {
  await using scene = await start({ durable: false });
  assertEquals(scene.hasStreamForReads, false);
});

testInMemory("close() waits for a get on the stream for reads and the put behind it", async () => {
  await using scene = await start();
  const { cache, client } = scene;
  const earlier = [cache.put("other", "v"), cache.getText("k")];
  await sleep(0);
  const calls = Promise.all([...earlier, cache.put("k", "new")]);
  await client.close();
  assertEquals(await calls, [undefined, "old", undefined]);
});

testInMemory("a get on the stream for reads has the default timeout", async () => {
  await using scene = await start({ path: new Path(2, 4 * MEGABIT), requestTimeoutMs: 500 });
  const { cache } = scene;
  await scene.storeLarge();
  const put = cache.put("other", "v");
  const read = assertRejects(() => cache.get("large"));
  assertLess(await timeOf(read), 1000);
  await put;
});

const STEP = fc.record({
  kind: fc.constantFrom("get", "get", "put", "delete"),
  key: fc.constantFrom("a", "b", "c"),
  pauseMs: fc.constantFrom(0, 0, 1, 5, 30),
  timeoutMs: fc.constantFrom(1, 10, 10_000, 10_000),
});

testInMemory("with any timeouts, a get sees the latest earlier write that was sent", async () => {
  await using scene = await start();
  const { cache, tap } = scene;
  tap.holdMs = 20;
  let runs = 0;
  const steps = fc.array(STEP, { minLength: 10, maxLength: 30 });
  const property = fc.property(steps, async (steps) => {
    const prefix = `${runs++}/`;
    const calls = [];
    for (const [at, { kind, key, pauseMs, timeoutMs }] of steps.entries()) {
      if (pauseMs > 0) await sleep(pauseMs);
      const value = kind === "put" ? `${at}` : null;
      let call: Promise<unknown>;
      if (kind === "get") call = cache.getText(prefix + key, { timeoutMs });
      else if (value === null) call = cache.delete(prefix + key, { timeoutMs });
      else call = cache.put(prefix + key, value, { timeoutMs });
      calls.push({ kind, key, value, outcome: call.catch((error) => error) });
    }
    const values = new Map<string, string | null>();
    for (const { kind, key, value, outcome } of calls) {
      const result = await outcome;
      if (result instanceof FelixError && !result.outcomeUnknown) continue;
      if (kind === "get") assertEquals(result, values.get(key) ?? null);
      else values.set(key, value);
    }
    await sleep(HOLD_MS);
    for (const [key, value] of values) assertEquals(await cache.getText(prefix + key), value);
  });
  await fc.assert(property, { numRuns: 100 });
  const [, reads = [], ...others] = tap.used;
  assertEquals(others, []);
  assertGreater(reads.length, 0);
  assert(reads.every((kind) => kind === "get"), "a write was sent on the stream for reads");
});
