// Subscriptions against a scripted broker: set-up, reading, buffers (spec/client.md §7.1, §7.4,
// §13.3; conformance ids of §22 in brackets).

import { assert, assertEquals, assertRejects } from "@std/assert";
import {
  CursorError,
  InvalidArgumentError,
  NotFoundError,
  TimeoutError,
  UnsupportedError,
} from "../errors/classes.ts";
import type { EventSender } from "../../tests/scripted/broker_stream.ts";
import { brokerWith, connectTo, until } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { on, refusingSubscribes } from "../testing/scripts.ts";
import type { FelixEvent } from "./event.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const encoder = new TextEncoder();

/** Starts a broker that accepts every `subscribe`; the test sends the events through `opened`. */
async function manual(offsets: { start_offset?: bigint; live_offset?: bigint } = {}) {
  const opened: EventSender[] = [];
  let id = 1n;
  const script = on("subscribe", async (stream) => {
    const subscription_id = id++;
    opened.push(await stream.connection.events(subscription_id));
    stream.send({ type: "subscribed", subscription_id, ...offsets });
    stream.finish();
  });
  return Object.assign(await ScriptedBroker.start(script), { opened });
}

const texts = (events: readonly FelixEvent[]): string[] => events.map((event) => event.text());

test("start earliest delivers history, then live events, in order [pubsub.*]", async () => {
  await using broker = await brokerWith(["a", "b", "c"]);
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  await using subscription = await orders.subscribe({ start: "earliest" });
  assertEquals([subscription.startOffset, subscription.liveOffset], [0n, 3n]);
  assertEquals([subscription.stream, subscription.shard], ["orders", 0]);
  await orders.publish("d");
  const events: FelixEvent[] = [];
  for await (const event of subscription) {
    events.push(event);
    if (events.length === 3) await subscription.caughtUp;
    if (events.length === 4) break;
  }
  assertEquals(texts(events), ["a", "b", "c", "d"]);
  assertEquals(events.map(({ offset }) => offset), [0n, 1n, 2n, 3n]);
  assertEquals(events.map(({ droppedBefore }) => droppedBefore), [0n, 0n, 0n, 0n]);
  const { tenant, namespace, stream, shard } = events[0]!;
  assertEquals([tenant, namespace, stream, shard], ["t1", "default", "orders", 0]);
  assertEquals(subscription.position, 3n);
  assert(subscription.closed, "leaving the loop closes it");
  assertEquals(subscription.stats.delivered, 4n);
});

test("a subscription starts at the given offset, or by default at the tail", async () => {
  await using broker = await brokerWith(["a", "b", "c"]);
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  await using fromTwo = await orders.subscribe({ start: 2n });
  await using latest = await orders.subscribe();
  assertEquals([latest.startOffset, latest.liveOffset], [3n, 3n]);
  await latest.caughtUp;
  await orders.publish("d");
  assertEquals((await fromTwo.next())?.text(), "c");
  assertEquals((await latest.next())?.text(), "d");
  const sent = broker.of("subscribe");
  assertEquals(sent.map(({ start }) => start), [{ offset: 2n }, "latest"]);
  assertEquals(sent.map(({ shard }) => shard), [undefined, undefined]);
});

test("subscriptions read every event frame format, and skip empty batches", async () => {
  await using broker = await manual();
  await using client = await connectTo(broker);
  await using subscription = await client.stream("orders").subscribe();
  const events = broker.opened[0]!;
  const scope = { tenant_id: "t1", namespace: "default", stream: "orders" };
  events.texts([]);
  events.send({ type: "event", ...scope, payload: encoder.encode('{"n":1}') });
  events.send({
    type: "event_batch",
    ...scope,
    payloads: [encoder.encode("b")],
    base_offset: 2n ** 60n,
  });
  events.batch({ payloads: [encoder.encode("c")], subscriptionId: 1n, baseOffset: 2n ** 60n + 1n });
  events.texts(["d"]);
  const first = await subscription.next();
  assertEquals(first?.json<{ n: number }>(), { n: 1 });
  assertEquals(first?.offset, null);
  assertEquals((await subscription.next())?.offset, 2n ** 60n, "above 2^53");
  assertEquals((await subscription.next())?.offset, 2n ** 60n + 1n);
  assertEquals((await subscription.next())?.text(), "d");
  events.finish();
  assertEquals(await subscription.next(), null, "ended by the broker");
  assertEquals(await subscription.readBatch(5), []);
  assert(subscription.closed);
});

test("events carry their publisher on request", async () => {
  await using broker = await manual();
  await using client = await connectTo(broker, { publishers: true });
  assertEquals(broker.auths[0]!.client_flags! & 0x2000, 0x2000);
  await using subscription = await client.stream("orders").subscribe();
  broker.opened[0]!.batch({ payloads: [encoder.encode("x")], publisher: "bob" });
  broker.opened[0]!.texts(["y"]);
  assertEquals((await subscription.next())?.publisher, "bob");
  assertEquals((await subscription.next())?.publisher, undefined);
});

test("delivered payloads are never overwritten", async () => {
  await using broker = await manual();
  await using client = await connectTo(broker);
  const buffer = { maxEvents: 10_000 };
  await using subscription = await client.stream("orders").subscribe({ buffer });
  const records = Array.from({ length: 2000 }, (_, n) => new Uint8Array(n % 997).fill(n % 251));
  for (let at = 0; at < records.length; at += 50) {
    await broker.opened[0]!.pushed({
      payloads: records.slice(at, at + 50),
      baseOffset: BigInt(at),
    });
  }
  const got: FelixEvent[] = [];
  while (got.length < records.length) got.push(...await subscription.readBatch(300));
  assertEquals(got.map(({ payload }) => payload.length), records.map(({ length }) => length));
  for (const [n, { payload }] of got.entries()) assert(payload.every((byte) => byte === n % 251));
});

test("cancelling a subscription's read loses no event", async () => {
  await using broker = await manual();
  await using client = await connectTo(broker);
  await using subscription = await client.stream("orders").subscribe();
  await assertRejects(() => subscription.next({ timeoutMs: 20 }), TimeoutError);
  const abort = new AbortController();
  const reason = new Error("enough");
  const reading = subscription.next({ signal: abort.signal });
  abort.abort(reason);
  assertEquals(await assertRejects(() => reading), reason);
  broker.opened[0]!.texts(["a", "b"], 0);
  assertEquals((await subscription.next())?.text(), "a");
  assertEquals((await subscription.next({ timeoutMs: 1000 }))?.text(), "b");
});

test("concurrent reads of a subscription are served in call order", async () => {
  await using broker = await manual();
  await using client = await connectTo(broker);
  await using subscription = await client.stream("orders").subscribe();
  const reads = [subscription.next(), subscription.readBatch(2), subscription.next()];
  broker.opened[0]!.texts(["a", "b", "c", "d"], 0);
  const [one, two, three] = await Promise.all(reads);
  assertEquals((one as FelixEvent).text(), "a");
  assertEquals(texts(two as FelixEvent[]), ["b", "c"]);
  assertEquals((three as FelixEvent).text(), "d");
});

test("a subscription can be read as a web stream", async () => {
  await using broker = await brokerWith(["a", "b"]);
  await using client = await connectTo(broker);
  const subscription = await client.stream("orders").subscribe({ start: "earliest" });
  const seen: string[] = [];
  for await (const event of subscription.readable()) {
    seen.push(event.text());
    if (seen.length === 2) break;
  }
  assertEquals(seen, ["a", "b"]);
  await until(() => subscription.closed);
});

test("with overflow `block`, a full buffer stops reading and loses nothing", async () => {
  await using broker = await manual();
  await using client = await connectTo(broker);
  await using subscription = await client.stream("orders").subscribe({ buffer: { maxEvents: 10 } });
  for (let n = 0; n < 100; n += 5) {
    broker.opened[0]!.texts(Array.from({ length: 5 }, (_, i) => String(n + i)), n);
  }
  await until(() => subscription.stats.buffered === 10);
  assertEquals(client.metrics().subscribe.buffered, 10);
  const got: string[] = [];
  while (got.length < 100) got.push(...texts(await subscription.readBatch(7)));
  assertEquals(got, Array.from({ length: 100 }, (_, n) => String(n)));
  assertEquals(subscription.stats.dropped, 0n);
});

test("the buffer is limited in bytes as well as in events", async () => {
  await using broker = await manual();
  await using client = await connectTo(broker);
  const buffer = { maxBytes: 100 };
  await using subscription = await client.stream("orders").subscribe({ buffer });
  for (let n = 0; n < 5; n++) {
    broker.opened[0]!.batch({ payloads: [new Uint8Array(60)], baseOffset: BigInt(n) });
  }
  await until(() => subscription.stats.buffered === 2);
  for (let n = 0; n < 5; n++) assertEquals((await subscription.next())?.offset, BigInt(n));
});

test("dropNew and dropOld drop live events and report how many", async () => {
  const expected = {
    dropNew: ["0", "1", "2", "last"],
    dropOld: ["6", "7", "8", "last"],
  };
  for (const overflow of ["dropNew", "dropOld"] as const) {
    await using broker = await manual({ start_offset: 0n, live_offset: 0n });
    const drops: bigint[] = [];
    await using client = await connectTo(broker, {
      hooks: { onDrop: ({ dropped }) => drops.push(dropped) },
    });
    const buffer = { maxEvents: 3, overflow };
    await using subscription = await client.stream("orders").subscribe({ buffer });
    for (let n = 0; n < 9; n++) broker.opened[0]!.texts([String(n)], n);
    await until(() => subscription.stats.dropped === 6n);
    const got = await subscription.readBatch(2);
    broker.opened[0]!.texts(["last"], 9);
    while (got.at(-1)?.text() !== "last") got.push((await subscription.next())!);
    assertEquals(texts(got), expected[overflow]);
    const told = got.reduce((sum, { droppedBefore }) => sum + droppedBefore, 0n);
    assertEquals([told, drops.reduce((sum, n) => sum + n, 0n)], [6n, 6n]);
  }
});

test("replayed history is never dropped, whatever the buffer's overflow policy", async () => {
  for (const overflow of ["dropNew", "dropOld"] as const) {
    await using broker = await manual({ start_offset: 0n, live_offset: 20n });
    await using client = await connectTo(broker);
    const buffer = { maxEvents: 3, overflow };
    await using subscription = await client.stream("orders").subscribe({
      start: "earliest",
      buffer,
    });
    for (let n = 0; n < 20; n++) broker.opened[0]!.texts([String(n)], n);
    await until(() => subscription.stats.buffered === 3);
    const got: string[] = [];
    while (got.length < 20) got.push(...texts(await subscription.readBatch(10)));
    assertEquals(got, Array.from({ length: 20 }, (_, n) => String(n)));
    assertEquals(subscription.stats.dropped, 0n);
    await subscription.caughtUp;
  }
});

test("150 subscriptions on one connection all deliver", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { pools: { event: { connections: 1 } } });
  const orders = client.stream("orders");
  const all = await Promise.all(Array.from({ length: 150 }, () => orders.subscribe()));
  await orders.publish("hello");
  const seen = await Promise.all(all.map((subscription) => subscription.next()));
  assert(seen.every((event) => event?.text() === "hello"));
  assertEquals(broker.connections.length, 2);
  assertEquals(client.metrics().subscribe.active, 150);
  await Promise.all(all.map((subscription) => subscription.close()));
  assertEquals(client.metrics().subscribe.active, 0);
});

test("the subscribe response may arrive before the event stream", async () => {
  await using broker = await ScriptedBroker.start(on("subscribe", async (stream) => {
    stream.send({ type: "subscribed", subscription_id: 9n });
    await new Promise((resolve) => setTimeout(resolve, 30));
    (await stream.connection.events(9n)).texts(["x"]);
  }));
  await using client = await connectTo(broker);
  await using subscription = await client.stream("orders").subscribe();
  assertEquals((await subscription.next())?.text(), "x");
});

test("subscribe times out if the broker never opens the event stream", async () => {
  await using broker = await ScriptedBroker.start(on("subscribe", (stream) => {
    stream.send({ type: "subscribed", subscription_id: 9n });
  }));
  await using client = await connectTo(broker);
  await assertRejects(() => client.stream("orders").subscribe({ timeoutMs: 60 }), TimeoutError);
  assertEquals(client.metrics().subscribe.active, 0);
});

test("a bad start offset gives CursorError [error.bad_offset_is_typed]", async () => {
  await using broker = await brokerWith(["a", "b", "c", "d"]);
  broker.memory.shard("orders").oldest = 2;
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const old = await assertRejects(() => orders.subscribe({ start: 0n }), CursorError);
  assertEquals([old.code, old.requested, old.available], ["cursor_too_old", 0n, 2n]);
  const future = await assertRejects(() => orders.subscribe({ start: 9n }), CursorError);
  assertEquals([future.code, future.available], ["cursor_in_future", 4n]);
  await using nearest = await orders.subscribe({ start: 0n, onCursorError: "nearest" });
  assertEquals((await nearest.next())?.text(), "c");
  assertEquals(nearest.stats.dropped, 2n);
  await using earliest = await orders.subscribe({ start: 9n, onCursorError: "earliest" });
  assertEquals((await earliest.next())?.text(), "c");
  await using latest = await orders.subscribe({ start: 0n, onCursorError: "latest" });
  assertEquals(latest.startOffset, 4n);
});

test("subscribe retries retryable refusals and throws typed errors otherwise", async () => {
  const script = refusingSubscribes(2);
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  await using _subscription = await client.stream("orders").subscribe();
  assertEquals(script.seen, 3);
  await assertRejects(
    () => client.stream("none").subscribe({ timeoutMs: 5000 }),
    NotFoundError,
  );
});

test("no start position is sent to a broker that does not support offsets", async () => {
  await using broker = await ScriptedBroker.start({}, { flags: 0x0007, features: 0x800 });
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  await assertRejects(() => orders.subscribe({ start: "earliest" }), UnsupportedError);
  await assertRejects(() => orders.routing(), UnsupportedError);
  await using _subscription = await orders.subscribe({ queueCapacity: 9 });
  assertEquals(broker.of("subscribe").map(({ start }) => start), [undefined]);
});

test("subscribe rejects invalid options", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const wrong = [
    { start: -1n },
    { start: "newest" as "latest" },
    { shard: 1.5 },
    { buffer: { maxEvents: 0 } },
    { buffer: { overflow: "spill" as "block" } },
    { onGap: "ignore" as "report" },
    { queueCapacity: 0 },
    { resumeDeadlineMs: -1 },
  ];
  for (const options of wrong) {
    await assertRejects(() => orders.subscribe(options), InvalidArgumentError);
  }
  assertEquals(broker.messages.length, 0);
});
