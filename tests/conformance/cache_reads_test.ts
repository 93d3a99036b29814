// A get does not wait for the writes of other keys, and the calls on one key keep their order
// (spec/client.md §9, spec/wire.md §4.6). The broker's disk is slow, and time is virtual.

import { FelixError } from "@felix/client/errors";
import type { ByteStream, Connection, Transport } from "@felix/transport";
import { DENO_FEATURE_ANSWERS_BY_KEY } from "@felix/wire/internal";
import { assertEquals, assertGreater, assertLess, assertRejects } from "@std/assert";
import fc from "fast-check";
import { connectTo } from "../support/dev_client.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const SYNC_MS = 100;
const MEGABIT = 1_000_000;
const LARGE = new Uint8Array(1_000_000);
const MINUTE = { ttlMs: 60_000 };
const FEATURES = /(?<="deno_features":)\d+/;

/** The streams of one client. */
class Tap {
  /** Holds back each put and all that follows it, so that another stream could overtake it. */
  holdMs = 0;
  readonly #connections: Connection[] = [];

  /** Without `isByKey`, the client's offer of answers by key does not reach the broker. */
  constructor(readonly isByKey: boolean) {}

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
    const write = stream.write.bind(stream);
    stream.write = async (bytes) => {
      const text = new TextDecoder("latin1").decode(bytes);
      const offer = this.isByKey ? null : FEATURES.exec(text);
      if (offer !== null) {
        const fewer = `${Number(offer[0]) & ~DENO_FEATURE_ANSWERS_BY_KEY}`.padEnd(offer[0].length);
        bytes.set(new TextEncoder().encode(fewer), offer.index);
      }
      if (this.holdMs > 0 && text.includes('"type":"cache_put"')) await sleep(this.holdMs);
      return write(bytes);
    };
    return stream;
  }
}

async function start(
  { path = new Path(2), requestTimeoutMs = 30_000, isByKey = true, syncMs = SYNC_MS } = {},
) {
  await using stack = new AsyncDisposableStack();
  const env = { FELIX_DURABLE_FSYNC_MODE: "on_commit" };
  const broker = stack.use(await DevBroker.start({ durable: true, env }));
  const tap = new Tap(isByKey);
  const transport = tap.wrap(broker.transportOver(path));
  const client = stack.use(await connectTo(broker, { transport, requestTimeoutMs }));
  const cache = client.cache("sessions");
  await cache.put("k", "old");
  await client.cache("wide").put("other", "old");
  broker.disk.beforeSync = () => sleep(syncMs);
  const owned = stack.move();
  return {
    client,
    cache,
    tap,
    /** Stores a large value through another client, so that this one opens no detour. */
    async storeLarge(): Promise<void> {
      await using near = await connectTo(broker);
      await near.cache("sessions").put("large", LARGE);
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

type Cache = Awaited<ReturnType<typeof start>>["cache"];

async function timeOf(call: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await call;
  return performance.now() - startMs;
}

const WRITES: Record<string, (cache: Cache) => Promise<unknown>> = {
  put: (cache) => cache.put("other", "v"),
  touch: (cache) => cache.touch("other", MINUTE),
  delete: (cache) => cache.delete("other"),
  "get and put": (cache) => Promise.all([cache.get("other"), cache.put("other", "v")]),
};

for (const [name, write] of Object.entries(WRITES)) {
  testInMemory(`gets do not wait for the ${name} of another key`, async () => {
    await using scene = await start();
    const { cache } = scene;
    await cache.put("other", "old");
    const writeMs = timeOf(write(cache));
    const reads = [cache.get("k"), cache.get("k"), cache.get("absent")];
    assertLess(await timeOf(Promise.all(reads)), SYNC_MS / 2);
    assertGreater(await writeMs, SYNC_MS);
  });
}

testInMemory("entries do not wait for the conditional write of another key", async () => {
  await using scene = await start();
  const { cache } = scene;
  await cache.entry("k");
  const write = cache.putIf("other", "v", "absent");
  assertLess(await timeOf(Promise.all([cache.entry("k"), cache.entry("k")])), SYNC_MS / 2);
  await write;
});

testInMemory("a get does not wait for the write of its key in another cache", async () => {
  await using scene = await start();
  const put = scene.cache.put("other", "v");
  assertLess(await timeOf(scene.client.cache("wide").get("other")), SYNC_MS / 2);
  await put;
});

testInMemory("a get does not wait for the abandoned write of another key", async () => {
  await using scene = await start();
  const { cache } = scene;
  await assertRejects(() => cache.put("other", "v", { timeoutMs: 10 }));
  assertLess(await timeOf(cache.get("k")), SYNC_MS / 2);
  await sleep(SYNC_MS);
});

testInMemory("a distant get does not wait for the write of another key", async () => {
  const roundTripMs = 200;
  await using scene = await start({ path: new Path(roundTripMs), syncMs: 1000 });
  const put = scene.cache.put("other", "v");
  assertLess(await timeOf(scene.cache.get("k")), 1.5 * roundTripMs);
  await put;
});

testInMemory("a client that has not asked for answers by key gets them in order", async () => {
  await using scene = await start({ isByKey: false });
  const { cache } = scene;
  const put = cache.put("other", "v");
  assertGreater(await timeOf(cache.get("k")), SYNC_MS);
  await put;
});

testInMemory("an error that is known before an earlier response goes to its own call", async () => {
  await using scene = await start();
  const { cache, client } = scene;
  const counters = client.counters("wide");
  await counters.add("n", 2n ** 63n - 1n);
  const calls = [
    cache.put("other", "v"),
    counters.add("n", 1),
    cache.getText("k"),
    cache.put("x".repeat(70_000), "v"),
    cache.getText("other"),
  ];
  const outcomes = await Promise.all(calls.map((call) => call.catch(() => "refused")));
  assertEquals(outcomes, [undefined, "refused", "old", "refused", "v"]);
});

testInMemory("the calls on one key that are called together take one round trip", async () => {
  const roundTripMs = 8;
  await using scene = await start({ path: new Path(roundTripMs), syncMs: 0 });
  const { cache } = scene;
  const calls = Promise.all([
    cache.put("other", "v"),
    cache.getText("k"),
    cache.touch("k", MINUTE),
    cache.put("k", "new"),
  ]);
  assertLess(await timeOf(calls), 1.5 * roundTripMs);
  assertEquals(await calls, [undefined, "old", true, undefined]);
  assertEquals((await cache.entry("k"))?.remainingMs, null);
});

testInMemory("a get does not overtake an earlier get of its key", async () => {
  await using scene = await start();
  const { cache } = scene;
  const settled: string[] = [];
  const own = cache.put("k", "new");
  await sleep(SYNC_MS / 2);
  // This get follows the put of its key, and so waits for the other put too.
  const calls = [cache.put("other", "v"), cache.get("k").then(() => settled.push("first"))];
  await own;
  await Promise.all([...calls, cache.get("k").then(() => settled.push("second"))]);
  assertEquals(settled, ["first", "second"]);
});

const ABANDONED: Record<string, (cache: Cache) => Promise<unknown>> = {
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
    const read = cache.get("k");
    await sleep(15);
    await Promise.all([read, assertRejects(() => abandon(cache))]);
    tap.holdMs = 0;
    const upload = cache.put("large", LARGE);
    await cache.put("third", "on the detour");
    const calls = [cache.getText("k"), cache.put("k", "later")];
    assertEquals(await Promise.all(calls), ["abandoned", undefined]);
    await Promise.all([upload, sleep(2000)]);
    assertEquals(await cache.getText("k"), "later");
  });
}

const OVERWRITES: Record<string, (cache: Cache) => Promise<unknown>> = {
  put: (cache) => cache.put("k", "new"),
  "put behind an entry": (cache) => Promise.all([cache.entry("k"), cache.put("k", "new")]),
  "delete and putIf": (cache) =>
    Promise.all([cache.delete("k"), cache.putIf("k", "new", "absent")]),
};

for (const [name, overwrite] of Object.entries(OVERWRITES)) {
  testInMemory(
    `a ${name} stays behind abandoned touches that the broker has not read`,
    async () => {
      await using scene = await start();
      const { cache } = scene;
      await cache.entry("k");
      const touch = () => cache.touch("k", { ...MINUTE, timeoutMs: 20 });
      await Promise.allSettled(Array.from({ length: 900 }, touch));
      // The only stream is busy, so this call makes the client open another.
      const other = cache.get("other");
      await sleep(20);
      await Promise.all([other, overwrite(cache)]);
      await sleep(10 * SYNC_MS);
      const entry = await cache.entry("k");
      assertEquals([entry?.text(), entry?.remainingMs], ["new", null]);
    },
  );
}

testInMemory("a get of a lock's key stays behind the put before it", async () => {
  await using scene = await start();
  const { cache } = scene;
  const key = "k\u001fmutex";
  assertEquals(await Promise.all([cache.put(key, "v"), cache.getText(key)]), [undefined, "v"]);
});

testInMemory(
  "a lost get is repeated, although it had passed the write of another key",
  async () => {
    await using scene = await start({ path: new Path(20) });
    const { cache, tap } = scene;
    const other = assertRejects(() => cache.put("other", "v"));
    const read = cache.getText("k");
    await sleep(15);
    tap.cut();
    assertEquals(await read, "old");
    await other;
    await sleep(SYNC_MS);
  },
);

testInMemory("a download does not delay later gets", async () => {
  await using scene = await start({ path: new Path(2, 4 * MEGABIT) });
  const { cache } = scene;
  await scene.storeLarge();
  const moving = Promise.all([cache.put("other", "v"), cache.get("large")]);
  await sleep(500);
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

testInMemory("close() waits for a get beside a write, and for the put behind it", async () => {
  await using scene = await start();
  const { cache, client } = scene;
  const earlier = [cache.put("other", "v"), cache.getText("k")];
  await sleep(0);
  const calls = Promise.all([...earlier, cache.put("k", "new")]);
  await client.close();
  assertEquals(await calls, [undefined, "old", undefined]);
});

testInMemory("a download beside a write has the default timeout", async () => {
  await using scene = await start({ path: new Path(2, 4 * MEGABIT), requestTimeoutMs: 500 });
  const { cache } = scene;
  await scene.storeLarge();
  const put = cache.put("other", "v").catch(() => undefined);
  const read = assertRejects(() => cache.get("large"));
  assertLess(await timeOf(read), 1000);
  await put;
});

const STEP = fc.record({
  kind: fc.constantFrom("get", "get", "put", "delete", "touch"),
  key: fc.constantFrom("a", "b", "c"),
  pauseMs: fc.constantFrom(0, 0, 1, 5, 30),
  timeoutMs: fc.constantFrom(1, 10, 10_000, 10_000),
});

for (const isByKey of [true, false]) {
  const name = "with any timeouts, a call sees the latest earlier write that was sent";
  testInMemory(`${name}, with answers ${isByKey ? "by key" : "in order"}`, async () => {
    await using scene = await start({ isByKey, syncMs: 20 });
    const { cache } = scene;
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
        else if (kind === "touch") call = cache.touch(prefix + key, { ...MINUTE, timeoutMs });
        else if (value === null) call = cache.delete(prefix + key, { timeoutMs });
        else call = cache.put(prefix + key, value, { timeoutMs });
        calls.push({ kind, key, value, outcome: call.catch((error) => error) });
      }
      const values = new Map<string, string | null>();
      const expiring = new Set<string>();
      for (const { kind, key, value, outcome } of calls) {
        const result = await outcome;
        const hasFailed = result instanceof FelixError;
        if (hasFailed && !result.outcomeUnknown) continue;
        const known = values.get(key) ?? null;
        if (kind === "get") assertEquals(result, known);
        else if (kind === "touch") {
          if (!hasFailed) assertEquals(result, known !== null);
          if (known !== null) expiring.add(key);
        } else {
          values.set(key, value);
          expiring.delete(key);
        }
      }
      await sleep(SYNC_MS);
      for (const [key, value] of values) {
        const entry = await cache.entry(prefix + key);
        assertEquals(entry?.text() ?? null, value);
        assertEquals(typeof entry?.remainingMs === "number", expiring.has(key));
      }
    });
    await fc.assert(property, { numRuns: 100 });
  });
}
