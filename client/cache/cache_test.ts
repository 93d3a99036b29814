// Caches against a scripted broker (spec/client.md §9; conformance ids of §22 in brackets). Scripts
// inject the faults.

import { assert, assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import type { Message } from "@felix/wire";
import {
  AuthError,
  InvalidArgumentError,
  NotFoundError,
  OutcomeUnknownError,
  ProtocolError,
  TimeoutError,
  UnsupportedError,
} from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { on } from "../testing/scripts.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

type CacheMessage = Extract<Message, { type: "cache_get" | "cache_put" | "cache_delete" }>;

/** Runs `act` for the first `times` cache requests instead of serving them. */
function first(times: number, act: (stream: BrokerStream, message: CacheMessage) => void) {
  return on(["cache_get", "cache_put", "cache_delete"], act, times);
}

test("basic cache calls work [cache.put_get, miss_is_absent, delete_returns]", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const bytes = crypto.getRandomValues(new Uint8Array(1000));
  await sessions.put("k", bytes);
  assertEquals(await sessions.get("k"), bytes);
  await sessions.put("empty", "");
  assertEquals(await sessions.get("empty"), new Uint8Array(0));
  assertEquals(await sessions.delete("k"), bytes);
  assertEquals(await sessions.delete("k"), null);
  assertEquals(await sessions.get("k"), null);
  assertEquals(await sessions.getText("k"), null);
  await sessions.put('ключ "1"\n', "значение");
  assertEquals(await sessions.getText('ключ "1"\n'), "значение");
  assertEquals(await sessions.shards(), 1);
  const { cache } = client.metrics();
  assertEquals([cache.hits, cache.misses, cache.failed, cache.inflight], [3n, 2n, 0n, 0]);
});

test("a TTL is sent in whole milliseconds", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  await sessions.put("k", "v");
  await sessions.put("k", "v", { ttlMs: 1500.4 });
  await sessions.put("k", "v", { ttlMs: 0.2 });
  assertEquals(broker.of("cache_put").map(({ ttl_ms }) => ttl_ms), [null, 1500n, 1n]);
  for (const ttlMs of [0, -1, NaN, Infinity]) {
    await assertRejects(() => sessions.put("k", "v", { ttlMs }), InvalidArgumentError);
  }
  await assertRejects(() => sessions.put("", "v"), InvalidArgumentError);
  await assertRejects(() => sessions.get("k", { timeoutMs: -1 }), InvalidArgumentError);
  assertEquals(broker.of("cache_put").length, 3);
});

test("getMany reads keys concurrently and omits misses", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  await Promise.all(["a", "b", "c"].map((key) => sessions.put(key, key.toUpperCase())));
  const found = await sessions.getMany(["a", "x", "c", "a"]);
  const decoder = new TextDecoder();
  assertEquals([...found].map(([key, value]) => [key, decoder.decode(value)]), [
    ["a", "A"],
    ["c", "C"],
  ]);
});

test("concurrent requests share streams; responses arrive in any order", async () => {
  const waiting: { stream: BrokerStream; message: CacheMessage }[] = [];
  const script = first(200, (stream, message) => waiting.push({ stream, message }));
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const asked = Array.from({ length: 60 }, (_, n) => sessions.getText(`k${n}`));
  await until(() => waiting.length === 60);
  assertEquals(new Set(waiting.map(({ stream }) => stream)).size, 1);
  const more = Array.from({ length: 140 }, (_, n) => sessions.getText(`k${n + 60}`));
  await until(() => waiting.length === 200);
  const encoder = new TextEncoder();
  for (const { stream, message } of waiting.reverse()) {
    const { tenant_id, namespace, cache, key, request_id } = message;
    stream.send({
      type: "cache_value",
      tenant_id,
      namespace,
      cache,
      key,
      value: encoder.encode(`v-${key}`),
      request_id: request_id!,
    });
  }
  const values = await Promise.all([...asked, ...more]);
  assertEquals(values, Array.from({ length: 200 }, (_, n) => `v-k${n}`));
  assert(new Set(waiting.map(({ stream }) => stream)).size <= 4);
});

test("cache requests in flight never exceed `limits.cacheInflight`", async () => {
  const waiting: { stream: BrokerStream; id: bigint }[] = [];
  const script = first(6, (stream, { request_id }) => waiting.push({ stream, id: request_id! }));
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker, { limits: { cacheInflight: 2 } });
  const sessions = client.cache("sessions");
  const puts = Array.from({ length: 6 }, (_, n) => sessions.put(`k${n}`, "v"));
  for (let answered = 0; answered < 6; answered++) {
    await until(() => waiting.length === Math.min(6, answered + 2));
    assertEquals(client.metrics().cache.inflight, 2 - Math.max(0, answered - 4));
    waiting[answered]!.stream.send({ type: "cache_ok", request_id: waiting[answered]!.id });
    await puts[answered];
  }
});

test("a refused get fails with the broker's code, and the next get succeeds", async () => {
  await using broker = await ScriptedBroker.start(
    first(1, (stream) => stream.refuse("forbidden", "fatal")),
  );
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const error = await assertRejects(() => sessions.get("k"), AuthError);
  assertEquals([error.code, error.operation, error.resource], [
    "forbidden",
    "cache.get",
    "default/sessions",
  ]);
  assertEquals(await sessions.get("k"), null);
  assertEquals(broker.connections.length, 2, "publish and cache");
});

test("an error without a request id fails only the oldest pending request", async () => {
  const waiting: { stream: BrokerStream; id: bigint }[] = [];
  const script = first(2, (stream, { request_id }) => waiting.push({ stream, id: request_id! }));
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const puts = [sessions.put("a", "1"), sessions.put("b", "2")];
  await until(() => waiting.length === 2);
  waiting[0]!.stream.refuse("limit_exceeded", "fatal");
  waiting[0]!.stream.send({ type: "cache_ok", request_id: waiting[1]!.id });
  await assertRejects(() => puts[0]!, FelixError);
  await puts[1];
});

test("a put is resent if an earlier, forbidden put ended their transport stream", async () => {
  await using broker = await ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "cache_put" || message.key !== "bad") return false;
      stream.refuse("forbidden", "fatal");
      stream.abandon();
      return true;
    },
  });
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  await sessions.put("warm", "up");
  const bad = sessions.put("bad", "1");
  const good = sessions.put("good", "2");
  await assertRejects(() => bad, AuthError);
  await good;
  assertEquals(await sessions.getText("good"), "2");
});

test("on a lost connection a get is retried, a put only with `idempotentRetry`", async () => {
  const script = first(2, (stream) => stream.connection.close());
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  assertEquals(await sessions.get("k"), null);
  const error = await assertRejects(async () => {
    script.seen = 1;
    await sessions.put("k", "v");
  }, OutcomeUnknownError);
  assertEquals([error.code, error.retryable, error.operation], [
    "outcome_unknown",
    false,
    "cache.put",
  ]);
  assertEquals(await sessions.get("k"), null);
  script.seen = 1;
  await sessions.put("k", "v", { idempotentRetry: true });
  assertEquals(await sessions.getText("k"), "v");
});

test("an unknown outcome is reported for a write and retried for a read", async () => {
  const script = first(1, (stream) => stream.refuse("internal", "outcome_unknown"));
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const error = await assertRejects(() => sessions.put("k", "v"), OutcomeUnknownError);
  assertEquals(error.brokerCode, "internal");
  script.seen = 0;
  assertEquals(await sessions.get("k"), null);
  assertEquals(script.seen, 2);
});

test("a cache response with an unknown request id is a protocol error", async () => {
  const script = first(2, (stream) => stream.send({ type: "cache_ok", request_id: 9999n }));
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const put = await assertRejects(() => sessions.put("k", "v"), OutcomeUnknownError);
  assertInstanceOf(put.cause, ProtocolError);
  const get = await assertRejects(() => sessions.get("k"), ProtocolError);
  assertEquals(get.code, "protocol");
  assertEquals(await sessions.get("k"), null);
});

test("a response of the wrong type fails the stream", async () => {
  const script = first(1, (stream, { request_id }) => {
    stream.send({ type: "cache_ok", request_id: request_id! });
  });
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  await assertRejects(() => client.cache("sessions").get("k"), ProtocolError);
});

test("an unknown cache fails with a typed error", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { reconnect: { attempts: 1 } });
  await assertRejects(() => client.cache("none").get("k"), NotFoundError);
  await assertRejects(() => client.cache("none").shards(), NotFoundError);
});

test("a get retries after an error without a code, unless it says `Forbidden`", async () => {
  const script = first(1, (stream) => stream.refuse(undefined, undefined, "Forbidden"));
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  await assertRejects(() => sessions.get("k"), AuthError);
  script.seen = 0;
  script.message = first(1, (stream) => stream.refuse(undefined, undefined, "oops")).message;
  assertEquals(await sessions.get("k"), null);
});

test("delete is not sent to a broker that does not support it", async () => {
  await using broker = await ScriptedBroker.start({}, { features: 0x800 });
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const error = await assertRejects(() => sessions.delete("k"), UnsupportedError);
  assertEquals([error.code, error.feature], ["unsupported", "cacheDelete"]);
  await assertRejects(() => sessions.shards(), UnsupportedError);
  assertEquals(broker.messages.length, 0);
});

test("a request can be aborted before and after it is sent", async () => {
  const script = first(2, () => undefined);
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const sessions = client.cache("sessions");
  const reason = new Error("enough");
  const early = AbortSignal.abort(reason);
  assertEquals(await assertRejects(() => sessions.put("k", "v", { signal: early })), reason);
  assertEquals(script.seen, 0);
  const abort = new AbortController();
  const get = sessions.get("k", { signal: abort.signal });
  const put = sessions.put("other", "v", { signal: abort.signal });
  await until(() => script.seen === 2);
  abort.abort(reason);
  assertEquals(await assertRejects(() => get), reason);
  const unknown = await assertRejects(() => put, OutcomeUnknownError);
  assertEquals(unknown.cause, reason);
  assertEquals(await sessions.get("k"), null, "the stream goes on");
  assertEquals(broker.connections.length, 2);
});

test("after a timeout, a read fails and a write has an unknown outcome", async () => {
  const script = first(3, () => undefined);
  await using broker = await ScriptedBroker.start(script);
  // Open the cache connection first: a put that times out during the dial was never sent.
  await using client = await connectTo(broker, { requestTimeoutMs: 100, pools: { eager: true } });
  const sessions = client.cache("sessions");
  const read = await assertRejects(() => sessions.get("k", { timeoutMs: 40 }), TimeoutError);
  assertEquals([read.code, read.retryable, read.timeoutMs], ["timeout", true, 40]);
  const swept = await assertRejects(() => sessions.get("k"), TimeoutError);
  assertEquals(swept.timeoutMs, 100);
  const write = await assertRejects(() => sessions.put("k", "v"), OutcomeUnknownError);
  assertInstanceOf(write.cause, TimeoutError);
  // The scripted broker leaves its first three cache requests unanswered. Set its count to three,
  // so that it answers the next get even if the get that timed out was never sent.
  await until(() => broker.of("cache_put").length === 1);
  script.seen = 3;
  assertEquals(await sessions.get("k", { timeoutMs: 20_000 }), null);
});
