// Closing, cancellation, disposal, hooks and logs (spec/client.md §15, §16; `client.*` of §22).
// Leak sanitizers fail a test if a closed client leaves anything behind.

import { assert, assertEquals, assertInstanceOf, assertLess, assertRejects } from "@std/assert";
import { FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY } from "@felix/wire";
import type { CacheHandle } from "./cache/cache_handle.ts";
import { Client } from "./client.ts";
import {
  ClosedError,
  ConnectionError,
  OutcomeUnknownError,
  TimeoutError,
} from "./errors/classes.ts";
import { parseAdvertisedAddress } from "./internal/address.ts";
import { connectTo, until } from "./testing/fixture.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../tests/scripted/scripted_broker.ts";
import { on, onPublish, reportingOwner } from "./testing/scripts.ts";
import { sleep, test } from "../tests/scripted/virtual_time.ts";

test("close refuses new calls and is idempotent [client.close_is_idempotent]", async () => {
  await using broker = await ScriptedBroker.start();
  const client = await connectTo(broker);
  const orders = client.stream("orders");
  const sessions = client.cache("sessions");
  const subscription = await orders.subscribe();
  const reading = subscription.next();
  await Promise.all([client.close(), client.close()]);
  await client.close();
  assert(client.closed);
  assertEquals(await reading, null, "a read in flight is not waited for");
  assert(subscription.closed, "subscriptions do not outlive their client");
  const refused = [
    () => orders.publish("x"),
    () => orders.subscribe(),
    () => sessions.get("k"),
    () => sessions.put("k", "v"),
    () => sessions.shards(),
    () => client.refreshTopology(),
  ];
  for (const call of refused) await assertRejects(call, ClosedError);
  await until(() => broker.open.length === 0);
  const info = await Promise.all(broker.connections.map(({ connection }) => connection.closed));
  for (const { applicationCode, reason } of info) {
    assertEquals([applicationCode, reason], [0, "client closed"]);
  }
  assertEquals(client.metrics().connections.open, 0);
});

test("close waits for in-flight calls", async () => {
  const held: (() => void)[] = [];
  await using broker = await ScriptedBroker.start(onPublish((stream, frame) => {
    const { requestId } = frame;
    held.push(() => stream.ack({ requestId, offset: 3n }));
  }));
  const client = await connectTo(broker);
  const publishing = client.stream("orders").publish("x");
  await until(() => held.length === 1);
  const closing = client.close();
  held[0]!();
  assertEquals((await publishing).offset, 3n);
  await closing;
});

test("close waits for calls that still need their connection", async () => {
  await using broker = await ScriptedBroker.start();
  const client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const calls = Promise.all([
    sessions.put("k", "v"),
    sessions.getText("k"),
    client.counters("sessions").add("visits", 1),
  ]);
  const [[, text, count]] = await Promise.all([calls, client.close()]);
  assertEquals([text, count, client.metrics().connections.open], ["v", 1n, 0]);
});

test("close waits for a publish that needs a connection to its leader", async () => {
  const features = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;
  await using leader = await ScriptedBroker.start();
  await using entry = await ScriptedBroker.start(reportingOwner(() => leader.address), {
    features,
  });
  const client = await connectTo(entry);
  const [{ broker }] = await Promise.all([client.stream("orders").publish("x"), client.close()]);
  assertEquals([broker, client.metrics().connections.open], [leader.address, 0]);
});

test("close waits for calls that need another broker, because theirs has stopped", async () => {
  await using first = await ScriptedBroker.start();
  await using second = await ScriptedBroker.start();
  const client = await connectTo([first, second]);
  await first.stop();
  await until(() => client.connections().length === 0);
  const calls = [client.cache("sessions").put("k", "v"), client.stream("orders").publish("x")];
  await Promise.all([...calls, client.close()]);
  assertEquals([second.memory.texts("orders"), client.metrics().connections.open], [["x"], 0]);
});

test("close ends a dial at its deadline, and no dial starts afterwards", async () => {
  await using broker = await ScriptedBroker.start();
  await using other = await ScriptedBroker.start();
  const client = await connectTo(broker, { dialTimeoutMs: 60_000 });
  await broker.stop();
  await until(() => client.connections().length === 0);
  const put = assertRejects(() => client.cache("sessions").put("k", "v"), ClosedError);
  const startMs = performance.now();
  await client.close({ drainMs: 100 });
  assertLess(performance.now() - startMs, 1000);
  await put;
  const { dialed } = client.metrics().connections;
  const brokers = Client.brokersOf(client);
  for (const each of [brokers.entry, brokers.broker(parseAdvertisedAddress(other.address)!)]) {
    await assertRejects(() => each.anyLink(), ClosedError);
  }
  const { connections } = client.metrics();
  assertEquals([connections.dialed, connections.open, other.connections.length], [dialed, 0, 0]);
});

test("close waits for a creation only if a write does, and until its deadline", async () => {
  await using broker = await ScriptedBroker.start({
    message: (_stream, { type }) => type === "cache_shards",
  });
  const tookMs = async (call: (cache: CacheHandle) => Promise<unknown>) => {
    const client = await connectTo(broker);
    const failed = assertRejects(() => call(client.cache("new", { create: true })), ClosedError);
    const startMs = performance.now();
    await Promise.all([failed, client.close({ drainMs: 1000 })]);
    return Math.round((performance.now() - startMs) / 1000);
  };
  assertEquals(await tookMs((cache) => cache.get("k")), 0);
  assertEquals(await tookMs((cache) => cache.put("k", "v")), 1);
});

test("a call's timeout includes the wait for its handle's creation", async () => {
  await using broker = await ScriptedBroker.start({
    async message(_stream, { type }) {
      if (type === "cache_shards") await sleep(1500);
      return type === "cache_get";
    },
  });
  await using client = await connectTo(broker);
  const startMs = performance.now();
  const cache = client.cache("sessions", { create: true });
  await assertRejects(() => cache.get("k", { timeoutMs: 2000 }), TimeoutError, "2000 ms");
  assertEquals(Math.round((performance.now() - startMs) / 100), 20);
});

test("if `close` times out, pending reads fail and writes' outcomes are unknown", async () => {
  let seen = 0;
  await using broker = await ScriptedBroker.start({
    publish: () => ++seen > 0,
    message: (_stream, { type }) => type.startsWith("cache_") && ++seen > 0,
  });
  const client = await connectTo(broker);
  const publish = assertRejects(() => client.stream("orders").publish("x"), OutcomeUnknownError);
  const put = assertRejects(() => client.cache("sessions").put("k", "v"), OutcomeUnknownError);
  const get = assertRejects(() => client.cache("sessions").get("other"));
  await until(() => seen === 3);
  await client.close({ drainMs: 30 });
  assertInstanceOf((await publish).cause, ClosedError);
  assertInstanceOf((await put).cause, ClosedError);
  await get;
});

test("unacked publishes are sent before close resolves", async () => {
  await using broker = await ScriptedBroker.start();
  const client = await connectTo(broker);
  const orders = client.stream("orders");
  for (let n = 0; n < 200; n++) void orders.publish(`record ${n}`, { ack: "none" });
  await client.close();
  await until(() => broker.memory.shard("orders").records.length === 200);
});

test("a publish aborted before sending sends nothing and frees its byte budget", async () => {
  const script = onPublish(() => undefined);
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker, { limits: { publishInflightBytes: 100 } });
  const orders = client.stream("orders");
  const reason = new Error("enough");
  const early = orders.publish("x", { signal: AbortSignal.abort(reason) });
  assertEquals(await assertRejects(() => early), reason);
  const first = orders.publish(new Uint8Array(90), { timeoutMs: 300 });
  const abort = new AbortController();
  const waiting = orders.publish(new Uint8Array(90), { signal: abort.signal });
  await until(() => script.seen === 1);
  abort.abort(reason);
  assertEquals(await assertRejects(() => waiting), reason);
  await assertRejects(() => first, OutcomeUnknownError);
  assertEquals([script.seen, client.metrics().publish.inflightBytes], [1, 0]);
});

test("an abort after sending leaves a publish's outcome unknown", async () => {
  let seen = 0;
  await using broker = await ScriptedBroker.start({ publish: () => ++seen > 0 });
  await using client = await connectTo(broker);
  const abort = new AbortController();
  const reason = new Error("enough");
  const publishing = client.stream("orders").publish("x", { signal: abort.signal });
  await until(() => seen === 1);
  abort.abort(reason);
  const error = await assertRejects(() => publishing, OutcomeUnknownError);
  assertEquals([error.cause, error.attempts, error.outcomeUnknown], [reason, 1, true]);
  await client.close({ drainMs: 10 });
});

test("closing the client during a reconnect rejects the calls that wait for it", async () => {
  const broker = await ScriptedBroker.start();
  const client = await connectTo(broker, { dialTimeoutMs: 2000 });
  await client.cache("sessions").put("k", "v");
  await broker.stop();
  await until(() => client.connections().length === 0);
  const get = assertRejects(() => client.cache("sessions").get("k"));
  const publish = assertRejects(() => client.stream("orders").publish("x"));
  await client.close({ drainMs: 20 });
  await Promise.all([get, publish]);
});

test("calls of all kinds can run concurrently [client.concurrent_calls]", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const sessions = client.cache("sessions");
  await using subscription = await orders.subscribe();
  await Promise.all(Array.from({ length: 100 }, async (_, n) => {
    await sessions.put(`k${n}`, String(n));
    const { offset } = await orders.publish(String(n));
    assert(offset !== null);
    assertEquals(await sessions.getText(`k${n}`), String(n));
  }));
  const seen = new Set<string>();
  while (seen.size < 100) {
    for (const event of await subscription.readBatch(50)) seen.add(event.text());
  }
  assertEquals(broker.connections.length, 3);
});

test("hooks and logs report events; a hook that throws is harmless", async () => {
  await using broker = await ScriptedBroker.start();
  const heard: string[] = [];
  const lines: string[] = [];
  const note = (message: string) => void lines.push(message);
  const logger = { debug: note, info: note, warn: note, error: note };
  const client = await connectTo(broker, {
    logger,
    hooks: {
      onConnect({ role, features }) {
        heard.push(`connect ${role}`);
        assert(features.includes("errorCodes"));
        throw new Error("from a hook");
      },
      onDisconnect({ role, error, reason }) {
        heard.push(`disconnect ${role} ${error?.code} ${reason}`);
      },
    },
  });
  await client.cache("sessions").put("k", "v");
  broker.drop();
  await until(() => heard.length === 4);
  assertEquals(heard.toSorted(), [
    "connect cache",
    "connect publish",
    "disconnect cache connection broker shutting down",
    "disconnect publish connection broker shutting down",
  ]);
  assertEquals(lines.filter((line) => line.includes("onConnect threw")).length, 1);
  assert(lines.every((line) => !line.includes("a-token")));
  await client.close();
  const { connections } = client.metrics();
  assertEquals([connections.dialed, connections.closed, connections.open], [2n, 2n, 0]);
});

test("a stream that ends without a response fails the call", async () => {
  await using broker = await ScriptedBroker.start(on("stream_shards", (stream) => stream.finish()));
  await using client = await connectTo(broker, { reconnect: { attempts: 2, backoffMs: 1 } });
  const error = await assertRejects(() => client.stream("orders").routing(), ConnectionError);
  assertEquals([error.phase, error.retryable], ["request", true]);
  assertEquals(broker.of("stream_shards").length, 2);
});
