// Readers of a broker whose send memory is used up (spec/operations.md §3.15).

import { assert, assertEquals, assertLess } from "@std/assert";
import { collectGarbage } from "../support/collect_garbage.ts";
import { connectTo } from "../support/dev_client.ts";
import { IN_MEMORY, testInMemory } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { concat, json } from "./frames.ts";
import { RawConnection, type RawStream } from "./raw_client.ts";

const MIB = 2 ** 20;
/** Leaves less than 3 MiB for sending. */
const SMALL = { FELIX_MEMORY_BYTES: `${128 * MIB}` };
const FROM_DISK = { ...SMALL, FELIX_STREAM_RING_RECORDS: "1" };
const SCOPE = { tenant_id: "t1", namespace: "default" };
const READ = { type: "stream_read", ...SCOPE, stream: "events", shard: 0, from: 0, request_id: 1 };
const GET = { type: "cache_get", ...SCOPE, cache: "sessions", request_id: 1 };
const USED = "felix_send_memory_bytes";
const MEASURES = "felix_send_memory_measures_total";

/** Sets the resident memory that in-memory brokers measure. */
function resident(mib: number): Disposable {
  const { memoryUsage } = Deno;
  Deno.memoryUsage = () => ({ ...memoryUsage(), rss: mib * MIB });
  return { [Symbol.dispose]: () => void (Deno.memoryUsage = memoryUsage) };
}

for (const policy of ["drop_new", "block"]) {
  Deno.test(`stalled ${policy} subscribers share their batches, and miss nothing`, async () => {
    const env = { ...SMALL, FELIX_SUB_QUEUE_POLICY: policy };
    await using broker = await DevBroker.start({ durable: true, env });
    await using client = await connectTo(broker);
    await using raw = await RawConnection.connect(broker);
    const stalled = [await raw.subscribe(), await raw.subscribe(), await raw.subscribe()];
    const numbers = Array.from({ length: 56 }, (_, at) => at);
    for (const at of numbers) {
      await client.stream("events").publish(new Uint8Array(MIB / 4).fill(at));
    }
    assertLess(await broker.metric(USED), 16 * MIB);
    if (policy === "block") assertEquals(await broker.metric(MEASURES), 0);
    else await poll(async () => await broker.metric(MEASURES) > 0);
    for (const { events } of stalled) {
      assertEquals((await events.events(numbers.length)).map(([first]) => first), numbers);
    }
    await poll(async () => await broker.metric(USED) === 0);
  });
}

for (const durable of [false, true]) {
  const kind = durable ? "a durable" : "an in-memory";
  Deno.test(`a large get of ${kind} cache waits, and no later write overtakes it`, async () => {
    using _memory = resident(100);
    await using broker = await DevBroker.start({ durable, env: SMALL });
    await using client = await connectTo(broker);
    await client.cache("sessions").put("large", new Uint8Array(6_000_000));
    const names = { tenant_id: "t1", namespace: "default", cache: "sessions", key: "large" };
    const get = { type: "cache_get", ...names, request_id: 1 };
    const put = { type: "cache_put", ...names, value: "", request_id: 2, ttl_ms: null };
    await using raw = await RawConnection.connect(broker);
    const stalled = await raw.stream();
    const reader = await raw.stream();
    await stalled.send(json(get));
    await poll(async () => await broker.metric(USED) > 6 * MIB);
    await reader.ask({ ...get, key: "small" });
    assertEquals(await broker.metric(MEASURES), 0);

    await reader.send(concat(json(get), json(put)));
    assertEquals(`${(await reader.message())["value"]}`.length, 8_000_000);
    assertEquals((await reader.message())["type"], "cache_ok");
    // On a real clock, the first reader may have counted as stalled before the second asked.
    assert(!IN_MEMORY || await broker.metric(MEASURES) === 1);
    stalled.cancel();
    await poll(async () => await broker.metric(USED) === 0);
  });
}

Deno.test("a mirror holds no page once it is complete", async () => {
  await using broker = await DevBroker.start({ durable: true, env: SMALL });
  await using client = await connectTo(broker);
  const cache = client.cache("sessions");
  for (const key of "abcd") await cache.put(key, new Uint8Array(MIB / 2));
  await Promise.all([1, 2, 3, 4].map(async () => (await cache.mirror({ prefix: "" })).ready));
  await poll(async () => await broker.metric(USED) === 0);
});

/** Uses up the send memory with an answer that the returned stream leaves unread. */
async function stallLargeGet(broker: DevBroker, raw: RawConnection): Promise<RawStream> {
  await using client = await connectTo(broker);
  await client.cache("sessions").put("large", new Uint8Array(6_000_000));
  const stalled = await raw.stream();
  await stalled.send(json({ ...GET, key: "large" }));
  await poll(async () => await broker.metric(USED) > 6 * MIB);
  return stalled;
}

testInMemory("filtered replays and filtered reads do not lock each other out", async () => {
  using _memory = resident(100);
  await using broker = await DevBroker.start({ durable: true, env: FROM_DISK });
  await using client = await connectTo(broker);
  await using raw = await RawConnection.connect(broker);
  const subjects = ["rooms.1"];
  for (const mib of [1, 0, 0]) {
    await client.stream("events").publish(new Uint8Array(mib * MIB), { subject: "rooms.1" });
  }
  const stalled = await stallLargeGet(broker, raw);
  const reader = await raw.stream();
  await reader.send(json({ ...READ, subjects }));
  const replays = [];
  while (replays.length < 8) replays.push(await raw.subscribe({ subjects, start: "earliest" }));

  const startMs = performance.now();
  stalled.cancel();
  await Promise.all([reader.frame(), ...replays.map(({ events }) => events.frame())]);
  assertLess(performance.now() - startMs, 500);
});

testInMemory("a large get does not wait while the process has room", async () => {
  using _memory = resident(10);
  await using broker = await DevBroker.start({ durable: true, env: SMALL });
  await using client = await connectTo(broker);
  await using raw = await RawConnection.connect(broker);
  await stallLargeGet(broker, raw);
  assertEquals((await client.cache("sessions").get("large"))?.length, 6_000_000);
  assertEquals(await broker.metric(MEASURES, 'measure="wait"'), 0);
});

testInMemory("without room, small reads of every kind pass a large answer", async () => {
  using _memory = resident(100);
  await using broker = await DevBroker.start({ durable: true, env: FROM_DISK });
  await using client = await connectTo(broker);
  await using raw = await RawConnection.connect(broker);
  const stream = client.stream("events");
  const cache = client.cache("sessions");
  for (const bytes of [1, MIB, 1]) await stream.publish(new Uint8Array(bytes), { subject: "a" });
  await cache.put("page", new Uint8Array(100_000));
  await stallLargeGet(broker, raw);

  const startMs = performance.now();
  assertEquals((await cache.get("page"))?.length, 100_000);
  for (const filter of [{}, { subjects: ["a"] }]) {
    const { records } = await stream.read({ from: 0n, maxRecords: 1, ...filter });
    assertEquals(records.length, 1);
  }
  await using replay = await stream.subscribe({ start: 0n });
  await replay.next();
  await using mirror = await cache.mirror({ prefix: "page" });
  await mirror.ready;
  assertLess(performance.now() - startMs, 500);
});

testInMemory("a read that turns out to be large waits, and is not shortened", async () => {
  using _memory = resident(100);
  await using broker = await DevBroker.start({ durable: true, env: FROM_DISK });
  await using client = await connectTo(broker);
  await using raw = await RawConnection.connect(broker);
  const stream = client.stream("events");
  const sizes = [MIB, 300_000, 300_000, 300_000, 1];
  for (const bytes of sizes) await stream.publish(new Uint8Array(bytes));
  await stallLargeGet(broker, raw);

  const startMs = performance.now();
  const waited = async <Result>(read: Promise<Result>): Promise<Result> => {
    const result = await read;
    assertLess(500, performance.now() - startMs);
    return result;
  };
  const { events } = await raw.subscribe({ start: "earliest" });
  await using mirror = await client.cache("sessions").mirror({ prefix: "large" });
  const [payloads, page, first] = await Promise.all([
    waited(events.events(1)),
    waited(stream.read({ from: 1n })),
    waited((await raw.stream()).ask({ ...READ, max_bytes: 100_000 })),
    waited(mirror.ready),
  ]);
  payloads.push(...await events.events(sizes.length - payloads.length));
  assertEquals(payloads.map(({ length }) => length), sizes);
  assertEquals(page.records.length, 4);
  assertEquals(first["next_offset"], 1);
  assertEquals(mirror.size, 1);
});

testInMemory("a client that is disconnected for unread answers is logged once", async () => {
  using _memory = resident(120);
  await using broker = await DevBroker.start({ durable: true, env: SMALL });
  await using raw = await RawConnection.connect(broker);
  await stallLargeGet(broker, raw);
  for (const _ of "abc") await (await raw.stream()).send(json({ ...GET, key: "large" }));
  await raw.connection.closed;
  assertEquals(broker.stdout.match(/responses were left unread/g)?.length, 1);
});

testInMemory("an idle stream keeps no buffer of its last large frame", async () => {
  await using broker = await DevBroker.start({ durable: false });
  await using clients = new AsyncDisposableStack();
  const exchange = async (): Promise<void> => {
    const client = clients.use(await connectTo(broker));
    await client.cache("sessions").put("large", new Uint8Array(3 * MIB));
    await client.cache("sessions").get("large");
  };
  const heldBytes = (): number => {
    collectGarbage();
    return Deno.memoryUsage().external;
  };
  await exchange();
  const before = heldBytes();
  for (let count = 0; count < 8; count++) await exchange();
  assertLess(heldBytes() - before, 8 * MIB);
});

testInMemory("without room, a backup continues with smaller pages", async () => {
  using _memory = resident(100);
  await using broker = await DevBroker.start({ durable: true, env: SMALL });
  await using client = await connectTo(broker);
  await using raw = await RawConnection.connect(broker);
  await client.stream("events").publishBatch(Array(20).fill(new Uint8Array(100_000)));
  const token = await broker.mintToken(["rbac.policy.manage:cluster:*"]);
  const { stream } = await raw.authenticated(undefined, token);
  const shard = { kind: "stream", ...SCOPE, name: "events", shard: 0 };
  await stream.ask({ type: "deno.backup_open", shard, held: [] });
  await stallLargeGet(broker, raw);

  const startMs = performance.now();
  for (let page = 0; page < 3; page++) {
    await stream.send(json({ type: "deno.backup_read" }));
    const { length } = (await stream.frame()).payload;
    assert(length > 0.4 * MIB && length < 0.6 * MIB, `a page of ${length} bytes`);
  }
  assertLess(performance.now() - startMs, 500);
});
