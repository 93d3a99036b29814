// Record keys, headers and trace context, end to end and with brokers that cannot store them
// (spec/client.md §5.5, §5.6).

import { assert, assertEquals, assertRejects } from "@std/assert";
import * as wire from "@felix/wire";
import { fromUtf8 } from "../internal/bytes.ts";
import { InvalidArgumentError, UnsupportedError } from "../errors/classes.ts";
import { EventQueue } from "../subscribe/event_queue.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { open, scripted } from "../testing/turns.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);

/** A broker that records the key and headers of each record it accepts, as `key name=value …`. */
function noting(seen: string[], headers: "kept" | "unknown" | "refused" = "kept") {
  return ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "producer_init") return false;
      stream.send({ type: "producer_init_ok", request_id: message.request_id, producer_id: 1n });
      return true;
    },
    publish(stream, { blocks, count, requestId }) {
      if (blocks !== null && headers === "refused") {
        seen.push("refused");
        stream.refusePublish(requestId, "feature_not_enabled", "fatal", {
          reason: "record_headers",
        });
        return true;
      }
      for (const bytes of wire.recordViews(blocks ?? new Uint8Array(4 * count), count)) {
        const { key, headers } = wire.decodeRecordBlock(bytes);
        const pairs = headers.map(({ name, value }) => `${name}=${fromUtf8(value)}`);
        seen.push([...key === undefined ? [] : [fromUtf8(key)], ...pairs].join(" "));
      }
      return false;
    },
  }, {
    flags: wire.KNOWN_FLAGS | (headers === "unknown" ? 0 : wire.FLAG_EXTENDED),
    features: (DEFAULT_FEATURES | wire.FEATURE_IDEMPOTENT_PRODUCER) >>> 0,
  });
}

/** A fake OpenTelemetry registration whose contexts are strings. */
function telemetry(span: string) {
  const name = Symbol.for("opentelemetry.js.api.1");
  const before = Reflect.get(globalThis, name);
  type Access = Record<"get" | "set", (...args: unknown[]) => unknown>;
  const context = {
    active: () => span,
    with(other: string, run: () => unknown) {
      span = other;
      return run();
    },
  };
  const propagation = {
    inject(active: string, carrier: unknown, setter: Access) {
      for (const header of ["traceparent", "baggage"]) setter.set(carrier, header, active);
    },
    extract: (_: string, carrier: unknown, getter: Access) => getter.get(carrier, "traceparent"),
  };
  Reflect.set(globalThis, name, { context, propagation });
  return { ...context, [Symbol.dispose]: () => Reflect.set(globalThis, name, before) };
}

test("every way to publish carries keys and headers", async () => {
  const seen: string[] = [];
  await using broker = await noting(seen);
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  await using producer = await orders.producer();
  const own = { payload: "p", recordKey: "own", headers: { a: "2" } };
  for (const way of [orders, producer]) {
    await way.publishBatch(["p", own], { recordKey: "k", headers: [["a", "1"]] });
    assertEquals(seen.splice(0), ["k a=1", "own a=1 a=2"]);
  }
  await ReadableStream.from(["p", own]).pipeTo(orders.writable());
  assertEquals(seen, ["", "own a=2"]);
});

test("headers that cannot be sent fail their call and no other", async () => {
  await using broker = await noting([], "unknown");
  await using client = await connectTo(broker, { maxFrameBytes: 65_536 });
  const orders = client.stream("orders");
  await using producer = await orders.producer();
  const headers = { a: "1" };
  for (const way of [orders, producer]) {
    const before = way.publish("before");
    const error = await assertRejects(() => way.publish("p", { headers }), UnsupportedError);
    assertEquals(error.feature, "recordHeaders");
    await Promise.all([before, way.publish("after")]);
    for (const headers of [{ "": "" }, { "felix.a": "" }, { a: "x".repeat(65_536) }, ["ab"]]) {
      await assertRejects(() => way.publish("p", { headers } as object), InvalidArgumentError);
    }
    await assertRejects(() => way.publish("p", { headers, shard: 1 }), UnsupportedError);
  }
  await assertRejects(
    () => orders.publish("p", { headers, expectedOffset: 0n }),
    UnsupportedError,
  );
  assertEquals(broker.memory.texts("orders"), ["before", "after", "before", "after"]);
});

test("a publish carries the active trace span, unless overridden or disabled", async () => {
  using _telemetry = telemetry("span");
  const seen: string[] = [];
  await using broker = await noting(seen);
  await using client = await connectTo(broker);
  await using silent = await connectTo(broker, { tracing: false });
  await client.stream("orders").publishBatch(["p", {
    payload: "p",
    headers: { traceparent: "own" },
  }]);
  await silent.stream("orders").publish("p");
  await client.stream("orders").publish("p", { ack: "none" });
  await until(() => seen.length === 4);
  assertEquals(seen, ["traceparent=span", "traceparent=own", "", ""]);
});

test("an automatic trace context header never makes a publish fail", async () => {
  using _telemetry = telemetry("span");
  for (const headers of ["unknown", "refused"] as const) {
    for (const isIdempotent of [false, true]) {
      const seen: string[] = [];
      await using broker = await noting(seen, headers);
      await using client = await connectTo(broker);
      const orders = client.stream("orders");
      const way = isIdempotent ? await orders.producer() : orders;
      for (const text of ["a", "b"]) await way.publish(text);
      assertEquals(seen, headers === "refused" ? ["refused", "", ""] : ["", ""]);
    }
  }
});

test("an event carries its key, its headers and its publisher's span", async () => {
  using spans = telemetry("reader");
  const headers = ["first", "last"].map((text) => ({ name: "traceparent", value: utf8(text) }));
  const blocks = [utf8(""), wire.encodeRecordBlock({ key: utf8("k"), headers })];
  const payloads = ["a", "b"].map(utf8);
  await using broker = await scripted((events) => events.batch({ payloads, blocks }));
  await using client = await connectTo(broker);
  await using subscription = await open(client);
  const [plain, event] = [(await subscription.next())!, (await subscription.next())!];
  assertEquals([plain.recordKey, plain.headers, plain.header("a")], [undefined, [], undefined]);
  assertEquals([event.text(), event.recordKey], ["b", utf8("k")]);
  assertEquals(event.headers, headers.map(({ name, value }) => [name, value] as const));
  assertEquals(event.traced(spans.active), "last");
  assertEquals(broker.auths[0]!.client_flags_ext, 1);
});

test("headers count toward the byte limit of a subscription's buffer", () => {
  const queue = new EventQueue({ tenant: "t", namespace: "n", stream: "s", shard: 0 }, 9, 100);
  const run = { records: new Uint8Array(4), prefixBytes: 4, count: 1 };
  const head = { base: null, skippedBefore: 0n, droppedBefore: 0n, publisher: undefined };
  queue.push({ ...head, run: { ...run, eventBlocks: [new Uint8Array(100)] }, next: 0, at: 0 });
  assert(queue.full);
  queue.take();
  assertEquals(queue.bytes, 0);
});

test("each write to a stream's `writable()` carries its own caller's trace span", async () => {
  const seen: string[] = [];
  await using broker = await noting(seen);
  await using client = await connectTo(broker);
  using context = telemetry("none");
  const writer = client.stream("orders").writable().getWriter();
  await Promise.all(["a", "b"].map((span) => context.with(span, () => writer.write("p"))));
  await writer.close();
  assertEquals(seen.map((line) => line.trim()), ["traceparent=a", "traceparent=b"]);
});
