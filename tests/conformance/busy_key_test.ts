// Calls that overlap on one cache key, at a distance and through lost connections (spec/client.md
// §9). Time is virtual.

import { assertEquals, assertLessOrEqual } from "@std/assert";
import type { Connection, Transport } from "@felix/transport";
import { connectTo } from "../support/dev_client.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const ROUND_TRIP_MS = 200;
const MINUTE = { ttlMs: 60_000 };

/** A distant client whose cache streams are open, and a function that ends its connections. */
async function startFar({ durable = true } = {}) {
  await using stack = new AsyncDisposableStack();
  const broker = stack.use(await DevBroker.start({ durable }));
  const path: Transport = broker.transportOver(new Path(ROUND_TRIP_MS));
  const connections: Connection[] = [];
  const transport: Transport = Object.assign(Object.create(path), {
    async connect(...args: Parameters<Transport["connect"]>) {
      const connection = await path.connect(...args);
      connections.push(connection);
      return connection;
    },
  });
  const client = stack.use(await connectTo(broker, { transport }));
  const cache = client.cache("wide");
  await cache.put("k", "old");
  const owned = stack.move();
  return {
    client,
    cache,
    /** Loses the responses to the latest requests, after the broker has served them. */
    async lose(): Promise<void> {
      await sleep(0.75 * ROUND_TRIP_MS);
      for (const connection of connections.splice(0)) connection.close();
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

function outcomes(calls: readonly Promise<unknown>[]): Promise<string[]> {
  const failure = (error: { outcomeUnknown: boolean }) =>
    error.outcomeUnknown ? "unknown" : "failed";
  return Promise.all(calls.map((call) => call.then(() => "ok", failure)));
}

testInMemory("a lost read is repeated if the write behind it has an unknown outcome", async () => {
  await using far = await startFar();
  const counters = far.client.counters("wide");
  const reads = [far.cache.get("k"), counters.get("n")];
  await sleep(1);
  const ended = outcomes([...reads, far.cache.put("k", "new"), counters.add("n", 1)]);
  await far.lose();
  assertEquals(await ended, ["ok", "ok", "unknown", "unknown"]);
});

testInMemory("a lost read fails if it was called together with a lost write", async () => {
  await using far = await startFar();
  const ended = outcomes([far.cache.get("k"), far.cache.delete("k"), far.cache.get("k")]);
  await far.lose();
  assertEquals(await ended, ["failed", "unknown", "ok"]);
});

testInMemory("a lost read fails if the write behind it is sent again", async () => {
  await using far = await startFar();
  const read = far.cache.get("k");
  await sleep(1);
  const ended = outcomes([read, far.cache.put("k", "new", { idempotentRetry: true })]);
  await far.lose();
  assertEquals(await ended, ["failed", "ok"]);
});

testInMemory("a lost touch fails no get, and is sent again", async () => {
  await using far = await startFar();
  const ended = outcomes([far.cache.get("k"), far.cache.touch("k", MINUTE), far.cache.get("k")]);
  await far.lose();
  assertEquals(await ended, ["ok", "ok", "ok"]);
});

testInMemory("on a busy key too, lost touches and reads are repeated", async () => {
  await using far = await startFar();
  const { cache } = far;
  const request = () => [cache.touch("k", MINUTE), cache.get("k")];
  const ended = outcomes([...request(), ...request(), ...request()]);
  await far.lose();
  assertEquals(await ended, Array(6).fill("ok"));
});

testInMemory("a lost touch is not repeated after a write", async () => {
  await using far = await startFar();
  const ended = outcomes([far.cache.touch("k", MINUTE), far.cache.put("k", "new")]);
  await far.lose();
  assertEquals(await ended, ["unknown", "unknown"]);
  const entry = await far.cache.entry("k");
  assertEquals([entry?.text(), entry?.remainingMs], ["new", null]);
});

for (const durable of [true, false]) {
  const where = durable ? "on a log" : "in memory";
  testInMemory(`touches travel with the reads of their key, ${where}`, async () => {
    await using far = await startFar({ durable });
    const { cache } = far;
    const request = () => [cache.touch("k", MINUTE), cache.getText("k")];
    const first = cache.get("k");
    const early = Promise.all([...request(), ...request()]);
    const late = Promise.all([
      cache.delete("k").then((value) => value?.length),
      ...request(),
      cache.put("k", "new"),
      ...request(),
    ]);
    await first;
    const startMs = performance.now();
    assertEquals(await early, [true, "old", true, "old"]);
    assertLessOrEqual(performance.now() - startMs, 1.5 * ROUND_TRIP_MS);
    assertEquals(await late, [3, false, null, undefined, true, "new"]);
  });
}

testInMemory("the calls behind an abandoned touch travel together", async () => {
  await using far = await startFar();
  const { cache } = far;
  await outcomes([cache.touch("k", { ...MINUTE, timeoutMs: ROUND_TRIP_MS / 10 })]);
  const startMs = performance.now();
  const request = () => [cache.put("k", "new"), cache.get("k")];
  await Promise.all([...request(), ...request(), ...request()]);
  assertLessOrEqual(performance.now() - startMs, 1.5 * ROUND_TRIP_MS);
});

testInMemory("no put overtakes a touch that has timed out", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const path = broker.transportOver(new Path(ROUND_TRIP_MS));
  let upload = Promise.resolve();
  // As in TCP's one queue, an upload delays all writes of the connections that are open.
  let isOpen = true;
  const connect: Transport["connect"] = async (to) => {
    const connection = await path.connect(to);
    if (!isOpen) return connection;
    const open = connection.openBidirectional.bind(connection);
    connection.openBidirectional = async () => {
      const stream = await open();
      const write = stream.write.bind(stream);
      stream.write = async (bytes) => {
        await upload;
        return write(bytes);
      };
      return stream;
    };
    return connection;
  };
  await using client = await connectTo(broker, { transport: { ...path, connect } });
  const cache = client.cache("wide");
  await cache.put("k", "old");
  await cache.touch("other", MINUTE);
  isOpen = false;
  upload = sleep(2000);
  assertEquals(await outcomes([cache.touch("k", { ...MINUTE, timeoutMs: 700 })]), ["unknown"]);
  await cache.put("k", "new");
  await sleep(3000);
  assertEquals((await cache.entry("k"))?.remainingMs, null);
});

testInMemory("close() waits for a touch", async () => {
  await using far = await startFar();
  const touch = far.cache.touch("k", MINUTE);
  await far.client.close();
  assertEquals(await touch, true);
});

testInMemory("once a download is noticed, it holds up no touch of another key", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using near = await connectTo(broker);
  await near.cache("wide").put("k", new Uint8Array(4_000_000));
  const transport = broker.transportOver(new Path(ROUND_TRIP_MS / 2, 10_000_000));
  await using client = await connectTo(broker, { transport });
  const cache = client.cache("wide");
  await Promise.all([cache.touch("k", MINUTE), cache.get("other")]);
  const request = () => Promise.all([cache.touch("k", MINUTE), cache.get("k")]);
  const downloads = Promise.all([request(), request()]);
  await sleep(800);
  const startMs = performance.now();
  await cache.touch("other", MINUTE);
  assertLessOrEqual(performance.now() - startMs, 1000);
  assertEquals((await downloads)[1][1]?.length, 4_000_000);
});

testInMemory("getOrSet hits take about one round trip, with at most eight reads", async () => {
  await using far = await startFar();
  const calls: Promise<number>[] = [];
  let maxReads = 0;
  for (let call = 0; call < 400; call++) {
    const startMs = performance.now();
    calls.push(far.cache.getOrSet("k", () => "loaded").then(() => performance.now() - startMs));
    await sleep(5);
    maxReads = Math.max(maxReads, far.client.metrics().cache.inflight);
  }
  assertEquals(maxReads, 8);
  // The reads are spread once the first has shown how long they take.
  const settled = (await Promise.all(calls)).slice(ROUND_TRIP_MS / 5);
  assertLessOrEqual(Math.max(...settled), 1.2 * ROUND_TRIP_MS);
});

testInMemory("getOrSet downloads a large value once at a time", async () => {
  await using far = await startFar();
  await far.cache.put("k", new Uint8Array(20_000));
  const calls: Promise<unknown>[] = [];
  const reads: number[] = [];
  for (let call = 0; call < 400; call++) {
    calls.push(far.cache.getOrSet("k", () => "loaded"));
    await sleep(5);
    reads.push(far.client.metrics().cache.inflight);
  }
  await Promise.all(calls);
  assertEquals(Math.max(...reads), 1);
});

testInMemory("getOrSet shares no read that precedes the client's own delete or clear", async () => {
  await using far = await startFar();
  const { cache } = far;
  const read = async () => new TextDecoder().decode(await cache.getOrSet("k", () => "new"));
  for (const invalidate of [() => cache.delete("k"), () => cache.clear()]) {
    await cache.put("k", "old");
    const [before, , after] = await Promise.all([read(), invalidate(), read()]);
    assertEquals([before, after], ["old", "new"]);
  }
});
