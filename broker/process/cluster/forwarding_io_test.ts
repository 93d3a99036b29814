// Request forwarding: clients connect to broker `a`, and `b` leads the shards.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { TransportError } from "@felix/transport";
import { ByteWriter, encodeRecordBlock, FEATURE_REDIRECT } from "@felix/wire";
import { json, publish, readAck, utf8 } from "../../../tests/conformance/frames.ts";
import { NO_OFFER, offerWithout } from "../../../tests/conformance/raw_client.ts";
import type { RawStream } from "../../../tests/conformance/raw_client.ts";
import { poll } from "../../../tests/support/poll.ts";
import { drain, subscribed } from "../../core/testing/core_fixture.ts";
import { encodeFrame, Kind } from "../../peers/protocol/mod.ts";
import { ALPN } from "../../peers/setup.ts";
import { clientOf, ledByB, LinkedBrokers, ORDERS } from "./testing/forwarding_fixture.ts";
import type { LinkedBroker } from "./testing/forwarding_fixture.ts";

const SCOPE = { tenant_id: "t1", namespace: "ns" };
const KEY = { ...SCOPE, cache: "kv", key: "k" };
const RECORD = { namespace: "ns", stream: "orders" };

const shardOf = ({ catalog }: LinkedBroker) =>
  catalog.streams.find("t1", "ns", "orders")!.shards[0]!;
const valueOf = (text: string) => new TextEncoder().encode(text).toBase64();

async function ackOf(stream: RawStream) {
  return readAck(await stream.frame());
}

Deno.test("forwarding: records keep their order and get their offsets", async () => {
  await using all = await ledByB();
  const { a, b } = all;
  const reader = subscribed(shardOf(b), "latest", { capacityEnvelopes: 10_000 });
  await using client = await clientOf(a);
  const stream = await client.stream();
  const count = 500;
  for (let requestId = 0; requestId < count; requestId++) {
    await stream.send(publish({ ...RECORD, requestId, payloads: [`${requestId}`, "+"] }));
  }
  for (let requestId = 0; requestId < count; requestId++) {
    const ack = await ackOf(stream);
    assertEquals([ack.ok, ack.requestId, ack.offset], [true, requestId, 2 * requestId]);
    assertEquals(ack.owner, `b at 127.0.0.1:${b.link.port}, 1`);
  }
  const wanted = Array.from({ length: 2 * count }, (_, at) => `${at}:${at % 2 ? "+" : at / 2}`);
  assertEquals(drain(reader), wanted);
  assertEquals(a.link.counters.forwards.refused, 0);
});

Deno.test("forwarding: cache requests behave as they do on the leader", async () => {
  await using all = await ledByB();
  const { a, b } = all;
  const requests = [
    { type: "cache_get" },
    { type: "cache_put", value: valueOf("1"), ttl_ms: null },
    { type: "cache_get" },
    { type: "cache_put_if", value: valueOf("2"), condition: "absent" },
    { type: "cache_put_if", value: valueOf("2"), condition: { version: 99 } },
    { type: "cache_delete_if", version: 99 },
    { type: "cache_delete" },
    { type: "cache_put", value: valueOf("3"), ttl_ms: 60_000 },
    { type: "cache_get" },
    { type: "counter_get" },
    { type: "counter_add", delta: 5 },
    { type: "counter_add", delta: -7 },
    { type: "counter_get" },
    { type: "deno.counter_delete" },
    { type: "deno.counter_delete" },
    { type: "deno.counter_add_expiring", delta: -2, ttl_ms: 60_000 },
    { type: "counter_add", delta: "-9223372036854775807" },
  ];
  const answers: string[][] = [];
  for (const broker of [a, b]) {
    await using client = await clientOf(broker);
    const stream = await client.stream();
    const key = { ...KEY, key: broker.node };
    // The requests are sent concurrently, but still take effect in order.
    const heard: string[] = [];
    for (const [request_id, request] of requests.entries()) {
      const text = JSON.stringify({ ...request, ...key, request_id }).replace(/"(-\d+)"/, "$1");
      await stream.send(json(text));
    }
    for (const _ of requests) heard.push((await stream.text()).replaceAll(`"${broker.node}"`, ""));
    answers.push(heard.map((text) => text.replace(/"version":\d+/, "version")));
  }
  assertEquals(answers[0], answers[1]);
  assertEquals(a.link.counters.forwards.ok, requests.length - 1);
  await using client = await clientOf(a);
  const stream = await client.stream();
  await stream.ask({ type: "cache_put", ...KEY, value: "", ttl_ms: null, request_id: 1 });
  const { version } = await stream.ask({ type: "cache_get", ...KEY, request_id: 2 });
  const removed = await stream.ask({ type: "cache_delete_if", ...KEY, version, request_id: 3 });
  assertEquals(removed["applied"], true);
  for (const isDeleted of [true, false]) {
    const miss = await stream.ask({ type: "cache_get", ...KEY, request_id: 4, version_miss: true });
    if (isDeleted) await stream.ask({ type: "cache_delete", ...KEY, request_id: 5 });
    const put = { type: "cache_put_if", ...KEY, value: "", request_id: 6 };
    const answer = await stream.ask({ ...put, condition: { version: miss["version"] } });
    assertEquals(answer["applied"], !isDeleted);
  }
});

Deno.test("forwarding: brokers without storage serve each other's caches, too", async () => {
  await using all = await ledByB({ memory: true });
  await using client = await clientOf(all.a);
  const stream = await client.stream(NO_OFFER);
  const put = { type: "cache_put", ...KEY, value: valueOf("1"), ttl_ms: null, request_id: 1 };
  assertEquals(await stream.ask(put), { type: "cache_ok", request_id: 1 });
  const found = await stream.ask({ type: "cache_get", ...KEY, request_id: 2 });
  assertEquals(found["value"], valueOf("1"));
  await stream.send(publish({ ...RECORD, requestId: 3, payloads: ["x"] }));
  const { ok, offset } = await ackOf(stream);
  assertEquals([ok, offset], [true, undefined]);
});

Deno.test("forwarding: the leader authorizes the client's token [RO6]", async () => {
  await using all = await ledByB();
  const { a, b } = all;
  for (const token of ["cache.read", "late"]) {
    await using client = await clientOf(a, token);
    const stream = await client.stream();
    await stream.send(publish({ ...RECORD, requestId: 1, payloads: ["x"] }));
    const ack = await ackOf(stream);
    assertStringIncludes(ack.message, token === "late" ? "is served by b" : "forbidden");
    const put = { type: "cache_put", ...KEY, value: valueOf("1"), ttl_ms: null, request_id: 1 };
    assertEquals((await stream.ask(put))["code"], token === "late" ? "not_leader" : "forbidden");
    const get = await stream.ask({ type: "cache_get", ...KEY, request_id: 2 });
    assertEquals(get["type"], token === "late" ? "error" : "cache_value");
  }
  assertEquals([shardOf(b).tail, a.link.counters.forwards.refused], [0, 5]);
});

Deno.test("forwarding: the leader checks the subject of each record", async () => {
  await using all = await ledByB();
  all.a.map.features = new Set(["record_headers"]);
  await using client = await clientOf(all.a, "keys");
  const publishTo = async (...subjects: string[]) => {
    const blocks = subjects.map((key) => encodeRecordBlock({ key: utf8(key), headers: [] }));
    const records = { payloads: subjects.map(valueOf), blocks: blocks.map((it) => it.toBase64()) };
    const request = { type: "publish_batch", ...SCOPE, ...RECORD, ack: "per_batch", request_id: 1 };
    const answer = await (await client.stream()).ask({ ...request, ...records });
    return answer["code"] ?? answer["type"];
  };
  assertEquals(await publishTo("own.1", "other.1"), "forbidden");
  assertEquals(await publishTo("own.1", "own.2"), "publish_ok");
  assertEquals(shardOf(all.b).tail, 2);
});

Deno.test("forwarding: the leader enforces key-scoped permissions", async () => {
  await using all = await ledByB();
  await using client = await clientOf(all.a, "keys");
  const stream = await client.stream();
  const value = valueOf("1");
  for (const [key, expected] of [["own:1", value], ["own:2", null], ["other", "forbidden"]]) {
    await stream.ask({ type: "cache_put", ...KEY, key, value, ttl_ms: null, request_id: 1 });
    const answer = await stream.ask({ type: "cache_delete", ...KEY, key, request_id: 2 });
    assertEquals(answer["code"] ?? answer["value"], expected);
  }
});

Deno.test("forwarding: an unanswered write is reported as outcome unknown [RO5]", async () => {
  // Shorten the quorum timeout, because a forwarded request times out somewhat after it.
  const env = { FELIX_PUBLISH_QUORUM_TIMEOUT_MS: "1" };
  await using all = await ledByB({ env });
  const { a, b } = all;
  b.link.forwarding.serveWith(async (...request) => {
    await b.serve(...request);
    // The write is applied, but the forwarding broker gets no response.
    return await new Promise(() => {});
  });
  await using client = await clientOf(a);
  const stream = await client.stream();
  await stream.send(publish({ ...RECORD, requestId: 1, payloads: ["x"] }));
  const ack = await ackOf(stream);
  assertEquals([ack.ok, ack.code !== undefined, ack.retry], [false, true, 4]);
  await poll(() => shardOf(b).tail === 1, { what: "the record, once" });
  const { forwards, forwardRetries } = a.link.counters;
  assertEquals([forwards.indeterminate, forwardRetries], [1, 0]);
});

Deno.test("forwarding: brokers that disagree about the leader do not loop [RO4]", async () => {
  await using all = await LinkedBrokers.start(["a", "b", "c"]);
  await all.assignLeaders({ a: "b", b: "c", c: "b" });
  await using client = await clientOf(all.a);
  const stream = await client.stream();
  const get = { type: "cache_get", ...KEY, request_id: 1 };
  assertEquals((await stream.ask(get))["code"], "shard_unavailable");
  const { forwards, forwardRetries } = all.a.link.counters;
  assertEquals([forwards.refused, forwardRetries], [1, 1]);
  // `c` leads at generation 2, and `b` redirects `a`, whose assignment is stale, to it.
  await all.assignLeaders({ a: "b", b: "c 2", c: "c 2" });
  assertEquals((await stream.ask(get))["type"], "cache_value");
  await all.assignLeaders({ a: "c 3", b: "c 2", c: "c 2" });
  const waiting = stream.ask(get);
  await all.assignLeaders({ a: "c 3", b: "c 2", c: "c 3" });
  assertEquals((await waiting)["type"], "cache_value");
});

Deno.test("forwarding: the leader refuses a write with another generation [RO3]", async () => {
  const env = { FELIX_SHARD_MOVE_HOLD_MS: "1" };
  await using all = await LinkedBrokers.start(["a", "b"], { env });
  await all.assignLeaders({ a: "b 2", b: "b 2" });
  const bodies = [Uint8Array.of(0, 0, 0, 1, 7)];
  const request = { kind: "publish", isAcked: true, count: 1, bodies } as const;
  const ask = (generation: number) =>
    all.a.link.forwarding.ask({ node: "b", generation }, ORDERS, "all", request, 30_000);
  assertEquals(await ask(1), { kind: "not_leader", leader: { node: "b", generation: 2 } });
  const detail = "this broker does not have the assignment yet";
  assertEquals(await ask(3), { kind: "refused", code: "stale_route", detail });
  assertEquals(await ask(2), { kind: "published", first: 0 });
});

Deno.test("forwarding: readers are redirected in a form that they support [RO9 RO10]", async () => {
  await using all = await ledByB();
  const { a, b } = all;
  await using client = await clientOf(a);
  const owner = { node_id: "b", addr: `127.0.0.1:${b.link.port}`, generation: 1 };
  const subscribe = { type: "subscribe", ...SCOPE, stream: "orders", start: { offset: 7 } };
  for (const request of [subscribe, { type: "cache_watch", ...KEY, from_offset: 7 }]) {
    assertEquals(await (await client.stream()).ask(request), { type: "not_leader", ...owner });
    const plain = await client.stream(offerWithout(FEATURE_REDIRECT));
    const { type, code, retry } = await plain.ask(request);
    assertEquals([type, code, retry], ["error", "not_leader", "redirect"]);
  }
});

for (const isRequired of [false, true]) {
  Deno.test(`a client port refuses peers, with ALPN required: ${isRequired} [PT1]`, async () => {
    const env = { FELIX_TLS_REQUIRE_ALPN: `${isRequired}` };
    await using all = await LinkedBrokers.start(["a"], { env });
    await assertRejects(() => clientOf(all.a, "all", ALPN), TransportError);
    await using client = await clientOf(all.a, "all", isRequired ? ["felix/1"] : []);
    const stream = await client.open();
    const out = new ByteWriter();
    encodeFrame(out, 1, { kind: Kind.hello, node: "b" });
    await stream.send(out.take());
    assertEquals(await stream.rest(), [], "the stream ends without an answer");
  });
}

Deno.test("forwarding: a request enters another region only if that region allows it", async () => {
  await using all = await ledByB();
  await using client = await clientOf(all.a);
  const stream = await client.stream();
  const [own, leader] = all.a.map.save().brokers;
  const answerWith = async (toOwn: string[], toLeader: string[]): Promise<string> => {
    all.a.map.setBrokers([
      { ...own!, region: "us", bridged_from: toOwn },
      { ...leader!, region: "eu", bridged_from: toLeader },
    ]);
    await stream.send(
      json(JSON.stringify({ type: "counter_add", delta: 1, ...KEY, request_id: 1 })),
    );
    return await stream.text();
  };
  assertStringIncludes(await answerWith([], []), "region_not_routable");
  assertStringIncludes(await answerWith(["eu"], []), "region_not_routable");
  assertStringIncludes(await answerWith([], ["us"]), '"value":1');
});
