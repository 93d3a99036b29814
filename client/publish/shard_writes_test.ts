// Targeted writes: named shards, mixed keys, declared shard counts, commits and trims
// (spec/client.md §5.7 to §5.9).

import { assertEquals, assertRejects } from "@std/assert";
import * as wire from "@felix/wire";
import * as errors from "../errors.ts";
import { connectTo } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import type { Script } from "../../tests/scripted/scripted_broker.ts";
import { refusingPublishes } from "../testing/scripts.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);

/** A scripted broker that replies to requests, except `stream_shards`, with `answers` in turn. */
function answering(answers: (object | "lost")[], featuresHigh = 0x19f, script: Script = {}) {
  const features = DEFAULT_FEATURES | wire.FEATURE_ATOMIC_COMMIT | wire.FEATURE_SHARD_OWNERS |
    wire.FEATURE_PUBLISH_CONDITIONAL | wire.FEATURE_IDEMPOTENT_PRODUCER;
  return ScriptedBroker.start({
    ...script,
    message(stream, message) {
      if (!("request_id" in message) || message.type === "stream_shards") return false;
      const answer = answers.shift() ?? "lost";
      if (answer === "lost") stream.abandon();
      else stream.send({ ...answer, request_id: message.request_id } as wire.Message);
      return true;
    },
  }, { features: features >>> 0, featuresHigh, memory: new MemoryBroker({ orders: 4, bills: 2 }) });
}

const PRODUCER = { type: "producer_init_ok", producer_id: 1n };
const WRITTEN = { type: "publish_ok", offset: 5n };
const MISMATCH = {
  type: "publish_refused",
  message: "",
  reason: { offset_mismatch: { tail: 9n } },
};

test("publishing to a shard number on a standalone broker needs no lookup", async () => {
  await using broker = await answering([PRODUCER, WRITTEN, WRITTEN, WRITTEN]);
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  for (const way of [orders, await orders.producer()]) {
    const { shard, offset } = await way.publish("p", { shard: 3 });
    assertEquals([shard, offset], [3, 5n]);
    await assertRejects(
      () => way.publish("p", { shard: 3, key: "k" }),
      errors.InvalidArgumentError,
    );
  }
  await orders.publish("p", { shard: 3, expectedOffset: 5n });
  for (const type of ["publish_batch", "publish_idempotent", "publish_if"] as const) {
    assertEquals(broker.of(type).map(({ shard }) => shard), [3]);
  }
  assertEquals(broker.of("shard_owners"), []);
});

test("a call with an option that the broker would ignore fails as unsupported", async () => {
  await using broker = await answering([], 0);
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const since = { v: 1, stream: "orders", next: { 0: "0" }, logIds: { 0: "1" } } as const;
  const calls = [
    () => orders.publish("p", { shard: 1 }),
    () => orders.publish("p", { id: "a", dedupeMs: 1000 }),
    () => orders.publish("p", { ifUnchanged: { subjects: ["a"], since } }),
    () => orders.commit("p", { shard: 1 }),
    () => orders.trim(1n, { expectedOffset: 1n, shard: 0 }),
    () => orders.subscribe({ end: 1n, shard: 0 }),
    () => orders.ackDurability(),
  ];
  for (const call of calls) await assertRejects(call, errors.UnsupportedError);
});

test("records with mixed keys reach their shards and fail independently", async () => {
  await using broker = await answering([]);
  await using client = await connectTo(broker);
  const keyed = [..."abacdb"].map((key, at) => ({ key, payload: `${key}${at}` }));
  const records = [...keyed, { payload: "p", headers: { a: "1" } }];
  const publish = () => client.stream("orders").publishMany(records);
  const results = [...(await assertRejects(publish, errors.PublishManyError)).outcomes];
  assertEquals(results.pop()!.status, "rejected");
  const found = results.map((result) => {
    if (result.status === "rejected") throw result.reason;
    const { shard, offset } = result.value;
    return [shard, broker.memory.texts("orders", shard!)[Number(offset)]];
  });
  assertEquals(
    found,
    keyed.map(({ key, payload }) => [wire.shardForKey(utf8(key), 4, "modulo"), payload]),
  );
});

test("a keyed publish to another stream first sends that stream's shard count", async () => {
  await using broker = await answering([]);
  const pools = { publish: { connections: 1, streamsPerConnection: 1, shardStreams: 0 } };
  await using client = await connectTo(broker, { pools });
  for (const name of ["orders", "orders", "bills", "orders"]) {
    await client.stream(name).publish("p", { key: "k" });
  }
  assertEquals(broker.of("publish_width").map(({ shards }) => shards), [4, 2, 4]);
});

test("a producer stops if the broker rejects its declared shard count as stale", async () => {
  const script = refusingPublishes("stale_width", "retry");
  await using broker = await answering([PRODUCER], wire.FEATURE_HI_PUBLISH_WIDTH, script);
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  await assertRejects(() => producer.publish("p", { key: "k" }), errors.ProducerError);
  assertEquals([producer.state, broker.of("publish_width").length], ["stopped", 1]);
});

test("a commit is never resent, and the state it wrote can be read", async () => {
  const value = { type: "state_value", value: utf8("1"), version: 5n, as_of: 6n };
  await using broker = await answering([
    { type: "commit_ok", offset: 5n },
    MISMATCH,
    "lost",
    "lost",
    value,
  ]);
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const commit = () =>
    orders.commit("e", { key: "k", changes: { a: "1", b: null }, expectedOffset: 5n });
  assertEquals(await commit(), { offset: 5n, shard: wire.shardForKey(utf8("k"), 4, "modulo") });
  const { changes, entity_key, shard, expected_offset } = broker.of("commit")[0]!;
  assertEquals([entity_key, shard, expected_offset], [utf8("k"), undefined, 5n]);
  assertEquals(changes, [{ op: "put", key: "a", value: utf8("1") }, { op: "delete", key: "b" }]);
  assertEquals((await assertRejects(commit, errors.OffsetMismatchError)).tail, 9n);
  await assertRejects(commit, errors.OutcomeUnknownError);
  const state = await orders.state("a", { shard: 2 });
  assertEquals([state.text(), state.version, state.asOf], ["1", 5n, 6n]);
  assertEquals(broker.of("state_get").map(({ shard }) => shard), [2, 2]);
});

test("a trim is never resent, and rejections keep their error codes", async () => {
  const refusal = {
    type: "publish_error",
    message: "",
    code: "stream_has_commits",
    retry: "fatal",
  };
  await using broker = await answering([{ type: "trim_ok", oldest: 3n }, MISMATCH, refusal]);
  await using client = await connectTo(broker);
  const trim = () =>
    client.stream("orders").trim(3n, { shard: 0, expectedOffset: 5n, headers: "note" });
  assertEquals(await trim(), { offset: null, oldest: 3n });
  await assertRejects(trim, errors.OffsetMismatchError);
  assertEquals((await assertRejects(trim, errors.FelixError)).code, "stream_has_commits");
  await assertRejects(trim, errors.OutcomeUnknownError);
  assertEquals(broker.of("trim_before").map(({ headers }) => headers), Array(4).fill(utf8("note")));
});
