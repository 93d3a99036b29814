// Routing of publishes to streams: shard counts, windows, pooled writers and owner changes
// (spec/client.md §13.2, spec/wire.md §4.4).

import { assert, assertEquals } from "@std/assert";
import {
  FEATURE_HI_PUBLISH_WIDTH,
  FEATURE_SHARD_OWNERS,
  FEATURE_STREAM_PUBLISH_WINDOW,
  FEATURE_TOPOLOGY,
  recordViews,
} from "@felix/wire";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { on, onPublish, reportingOwner } from "../testing/scripts.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const WITH_OWNERS = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;

test(
  "the client sends its shard count once, and refetches it when the broker calls it stale",
  async () => {
    const memory = new MemoryBroker({ wide: 4 });
    let stale = 0;
    await using broker = await ScriptedBroker.start({
      publish(stream, frame) {
        if (frame.key === null || stale-- <= 0) return false;
        stream.refusePublish(frame.requestId, "stale_width", "retry");
        return true;
      },
    }, { memory, featuresHigh: FEATURE_HI_PUBLISH_WIDTH });
    await using client = await connectTo(broker);
    const wide = client.stream("wide");
    await wide.publish("plain");
    assertEquals(broker.of("publish_width").length, 0);
    await wide.publish("a", { key: "k" });
    await wide.publish("b", { key: "k" });
    assertEquals(broker.of("publish_width").map(({ shards }) => shards), [4]);
    memory.streams.set("wide", [...memory.streams.get("wide")!, ...memory.streams.get("wide")!]);
    stale = 1;
    const result = await wide.publish("c", { key: "k" });
    assertEquals(result.attempts, 2);
    assertEquals(broker.of("stream_shards").length, 2);
    assertEquals(broker.of("publish_width").at(-1)?.shards, 8);
  },
);

test("a keyed publish after an unkeyed one still fetches the shard count", async () => {
  const memory = new MemoryBroker({ wide: 4 });
  const script = on("shard_owners", (stream, message) => {
    stream.send({ type: "shard_owners_view", owners: [], request_id: message.request_id });
  });
  await using broker = await ScriptedBroker.start(script, { memory, features: WITH_OWNERS });
  await using client = await connectTo(broker);
  const wide = client.stream("wide");
  const results = await Promise.all([wide.publish("a"), wide.publish("b", { key: "k0" })]);
  assertEquals(results[0].shard, 0);
  assert(results[1].shard !== null);
  assertEquals(broker.of("stream_shards").length, 1);
});

test("shard leaders are looked up again after a publish gets `not_leader`", async () => {
  const memory = new MemoryBroker({ wide: 4 });
  let asked = 0;
  await using broker = await ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "shard_owners") return false;
      const owners = [0, 1, 2, 3].map((shard) => ({
        shard,
        generation: 1n,
        // The first query returns only the owner of shard 0.
        ...(shard === 0 || asked > 0 ? { node_id: "b", addr: broker.address } : {}),
      }));
      asked++;
      stream.send({ type: "shard_owners_view", owners, request_id: message.request_id });
      return true;
    },
    publish(stream, frame) {
      if (asked > 1) return false;
      stream.refusePublish(frame.requestId, "not_leader", "redirect");
      return true;
    },
  }, { memory, features: WITH_OWNERS });
  await using client = await connectTo(broker);
  const keys = Array.from({ length: 8 }, (_, n) => `k${n}`);
  const results = await Promise.all(
    keys.map((key) => client.stream("wide").publish("x", { key })),
  );
  assert(results.every(({ attempts }) => attempts <= 3));
  assertEquals(asked, 2);
});

test("after losing a leader, the client asks for the new one before redialling", async () => {
  const memory = new MemoryBroker();
  const lost = await ScriptedBroker.start({}, { memory });
  let owner = lost.address;
  const script = reportingOwner(() => owner);
  await using entry = await ScriptedBroker.start(script, { memory, features: WITH_OWNERS });
  await using client = await connectTo(entry, { dialTimeoutMs: 60_000 });
  const orders = client.stream("orders");
  while (lost.connections.length === 0) await orders.publish("x");
  owner = entry.address;
  await lost.stop();
  // Wait until the client has seen the close: a publish sent before that has an unknown outcome.
  await until(() => client.metrics().connections.closed >= lost.connections.length);
  assertEquals((await orders.publish("y", { timeoutMs: 20_000 })).attempts <= 2, true);
});

test("after a quota rejection, a publish is retried on the same shard leader", async () => {
  const memory = new MemoryBroker();
  let refusals = 0;
  await using owner = await ScriptedBroker.start({
    publish(stream, { requestId }) {
      if (refusals-- <= 0) return false;
      const detail = { reason: "tenant_quota", retryAfterMs: 1n };
      stream.refusePublish(requestId, "overloaded", "retry_after", detail);
      return true;
    },
  }, { memory });
  const script = reportingOwner(() => owner.address);
  await using entry = await ScriptedBroker.start(script, { memory, features: WITH_OWNERS });
  await using client = await connectTo(entry);
  const orders = client.stream("orders");
  while ((await orders.publish("x")).broker !== owner.address);
  const asked = entry.of("shard_owners").length;
  refusals = 1;
  assertEquals((await orders.publish("y")).broker, owner.address);
  assertEquals(entry.of("shard_owners").length, asked);
});

test("shards beyond the `shardStreams` limit share pooled transport streams", async () => {
  const memory = new MemoryBroker({ wide: 8 });
  const streams = new Map<string, Set<BrokerStream>>();
  await using broker = await ScriptedBroker.start({
    publish(stream, frame) {
      const key = new TextDecoder().decode(frame.key!);
      streams.set(key, (streams.get(key) ?? new Set()).add(stream));
      return false;
    },
  }, { memory });
  const publish = { shardStreams: 2, connections: 2, streamsPerConnection: 2 };
  await using client = await connectTo(broker, { pools: { publish } });
  const wide = client.stream("wide");
  const keys = Array.from({ length: 24 }, (_, n) => `customer-${n}`);
  for (let round = 0; round < 2; round++) {
    await Promise.all(keys.map((key) => wide.publish("x", { key })));
  }
  for (const key of keys) assertEquals(streams.get(key)!.size, 1, key);
  const used = new Set([...streams.values()].map((set) => [...set][0]!));
  assertEquals(used.size, 3, "two of their own and one for all others");
});

test("if a broker has no per-stream limit, unacked publishes share one limit", async () => {
  const memory = new MemoryBroker({ wide: 2 });
  const held: (() => void)[] = [];
  const script = onPublish((stream, { requestId }) => {
    held.push(() => stream.ack({ requestId }));
  });
  await using broker = await ScriptedBroker.start(script, {
    memory,
    publishWindow: 2,
    features: (DEFAULT_FEATURES & ~FEATURE_STREAM_PUBLISH_WINDOW) >>> 0,
  });
  await using client = await connectTo(broker);
  const wide = client.stream("wide");
  const keys = ["a", "b", "c", "d", "e", "f"];
  const sent = keys.map((key) => wide.publish("x", { key }));
  for (let answered = 0; answered < keys.length; answered++) {
    await until(() => held.length === Math.min(keys.length, answered + 2));
    held[answered]!();
    await until(() => client.metrics().publish.acked === BigInt(answered + 1));
  }
  await Promise.all(sent);
});

test("a shard's publishes switch to the leader only once earlier ones are acked", async () => {
  const memory = new MemoryBroker();
  const order: string[] = [];
  await using owner = await ScriptedBroker.start({
    publish(_stream, frame) {
      order.push(`owner ${new TextDecoder().decode(frame.records.subarray(4))}`);
      return false;
    },
  }, { memory });
  const held: (() => void)[] = [];
  const script = onPublish((stream, frame) => {
    const { requestId } = frame;
    order.push(`entry ${new TextDecoder().decode(frame.records.subarray(4))}`);
    const to = { nodeId: "n2", addr: owner.address, generation: 1n };
    held.push(() => stream.ack({ requestId, offset: 0n, owner: to }));
  });
  await using entry = await ScriptedBroker.start(script, { memory });
  await using client = await connectTo(entry);
  const orders = client.stream("orders");
  const [first, a, b] = [orders.publish("first"), orders.publish("a"), orders.publish("b")];
  await until(() => held.length === 3);
  held.shift()!();
  await first;
  order.shift();
  await until(() => client.metrics().connections.open === 2);
  held[0]!();
  await a;
  const c = orders.publish("c");
  await new Promise((resolve) => setTimeout(resolve, 30));
  assertEquals(order, ["entry a", "entry b"], "c waits for b");
  held[1]!();
  await Promise.all([b, c]);
  assertEquals(order, ["entry a", "entry b", "owner c"]);
});

test("publishes with ack none still unsent at a disconnect count as lost", async () => {
  await using broker = await ScriptedBroker.start({
    // The broker stops reading, so flow control blocks the client.
    publish: () => new Promise<boolean>(() => undefined),
  });
  const losses: { frames: number; bytes: number }[] = [];
  await using client = await connectTo(broker, {
    limits: { publishInflightBytes: 64 * 1024 * 1024 },
    hooks: { onUnackedLoss: (info) => losses.push(info) },
  });
  const orders = client.stream("orders");
  const payload = new Uint8Array(1024 * 1024);
  const sent = Array.from({ length: 30 }, () => orders.publish(payload, { ack: "none" }));
  const settled = Promise.allSettled(sent);
  await sent[0];
  await until(() => client.metrics().publish.inflightBytes > 0);
  await new Promise((resolve) => setTimeout(resolve, 100));
  broker.drop();
  await until(() => losses.length > 0);
  const { publish } = client.metrics();
  assertEquals(publish.unackedLost, BigInt(losses.reduce((sum, { frames }) => sum + frames, 0)));
  await client.close({ drainMs: 10 });
  // Publishes that were still waiting for a stream when the client closed are settled too.
  assertEquals((await settled).length, 30);
});

test("batched records with mixed keys all fail if the shard count has changed", async () => {
  const memory = new MemoryBroker({ wide: 2 });
  await using broker = await ScriptedBroker.start({
    publish(stream, frame) {
      const declared = broker.of("publish_width").at(-1)?.shards;
      if (declared === memory.streams.get("wide")!.length) return false;
      stream.refusePublish(frame.requestId, "stale_width", "retry");
      return true;
    },
  }, { memory, featuresHigh: FEATURE_HI_PUBLISH_WIDTH });
  await using client = await connectTo(broker);
  await client.stream("wide").publish("a", { key: "k" });
  memory.streams.set("wide", [...memory.streams.get("wide")!, ...memory.streams.get("wide")!]);
  await using batcher = client.stream("wide").batcher();
  const codes = [..."abcdefghijklmnopqrst"].map((key) =>
    batcher.add(key, key).then(() => "written", ({ code }) => code)
  );
  assertEquals(new Set(await Promise.all(codes)), new Set(["shard_unavailable"]));
  assertEquals((await batcher.add("a", "a")).attempts, 1);
});

for (const learns of ["from a refusal", "from a lookup", "before a lost stream"]) {
  test(`a key keeps its order if the client learns a new shard count ${learns}`, async () => {
    const memory = new MemoryBroker({ wide: 2 });
    const declared = new Map<BrokerStream, number>();
    const refusals: (() => void)[] = [];
    const stored: string[] = [];
    await using broker = await ScriptedBroker.start({
      message(stream, message) {
        if (message.type === "publish_width") declared.set(stream, message.shards);
        return false;
      },
      publish(stream, frame) {
        if (declared.get(stream) !== memory.streams.get("wide")!.length) {
          refusals.push(() => {
            if (learns === "before a lost stream") stream.abandon();
            else stream.refusePublish(frame.requestId, "stale_width", "retry");
          });
          return true;
        }
        stored.push(new TextDecoder().decode(recordViews(frame.records, 1)[0]));
        return false;
      },
    }, { memory, featuresHigh: FEATURE_HI_PUBLISH_WIDTH });
    await using client = await connectTo(broker);
    const wide = client.stream("wide");
    await wide.publish("0", { key: "k" });
    memory.streams.set("wide", [...memory.streams.get("wide")!, ...memory.streams.get("wide")!]);
    const calls = [..."1234"].map((text) =>
      wide.publish(text, { key: "k", delivery: "atLeastOnce" })
    );
    await until(() => refusals.length === 4);
    if (learns === "from a refusal") refusals.shift()!();
    await wide.routing();
    calls.push(wide.publish("5", { key: "k" }));
    await wide.routing();
    for (const refuse of refusals) refuse();
    await Promise.all(calls);
    assertEquals(stored, [..."012345"]);
  });
}

test("publishes that wait for a new stream keep their order, and fail together", async () => {
  const memory = new MemoryBroker({});
  await using broker = await ScriptedBroker.start({}, { memory });
  await using client = await connectTo(broker);
  const texts = Array.from({ length: 50 }, (_, at) => `${at}`);
  const publishAll = (name: string) => texts.map((text) => client.stream(name).publish(text));
  const calls = publishAll("late");
  await until(() => (client.metrics().retries["not_found"] ?? 0) >= texts.length);
  memory.streams.set("late", [{ records: [], oldest: 0, subscribers: new Set() }]);
  await Promise.all(calls);
  const { records } = memory.streams.get("late")![0]!;
  assertEquals(records.map((record) => new TextDecoder().decode(record)), texts);

  const startMs = performance.now();
  const codes = await Promise.all(
    publishAll("never").map((call) => call.catch(({ code }) => code)),
  );
  assertEquals(new Set(codes), new Set(["not_found"]));
  assert(performance.now() - startMs < 10_000, "the calls failed one after another");
});

test("after a pause, a batcher without acks reports a new shard count", async () => {
  const memory = new MemoryBroker({ wide: 1 });
  await using broker = await ScriptedBroker.start({}, { memory });
  await using client = await connectTo(broker);
  await client.stream("wide").routing();
  memory.streams.set("wide", Array(4).fill(memory.streams.get("wide")![0]));
  await new Promise((resolve) => setTimeout(resolve, 5000));
  await using batcher = client.stream("wide").batcher({ ack: "none" });
  const add = () =>
    Promise.all(
      [..."abcdefgh"].map((key) => batcher.add(key, key).then(() => "sent", (e) => e.code)),
    );
  assertEquals(new Set(await add()), new Set(["shard_unavailable"]));
  assertEquals(new Set(await add()), new Set(["sent"]));
});
