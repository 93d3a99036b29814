// The idempotent producer against a scripted broker (spec/client.md §6): sequence numbers, resends,
// fatal errors and cancelled batches.

import { assert, assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import {
  FEATURE_IDEMPOTENT_PRODUCER,
  FEATURE_PUBLISH_PIPELINE,
  FEATURE_STREAM_SHARDS,
  FLAG_BINARY_PUBLISH_IDEMPOTENT,
  KNOWN_FLAGS,
  shardForKey,
} from "@felix/wire";
import type { Message, PublishFrame, RefusedReason } from "@felix/wire";
import {
  AuthError,
  ClosedError,
  InvalidArgumentError,
  OutcomeUnknownError,
  ProducerError,
  UnsupportedError,
} from "../errors/classes.ts";
import type { IdempotentProducer } from "./producer_types.ts";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import {
  DEFAULT_FEATURES,
  type Script,
  ScriptedBroker,
} from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const FEATURES = (DEFAULT_FEATURES | FEATURE_IDEMPOTENT_PRODUCER) >>> 0;

/** A fault to inject for a batch. */
type Interference = "lose_answer" | "drop" | "hold" | RefusedReason | { error: string };

/** A broker that supports producers; `next` lists the faults for the next batches. */
class World implements Script {
  readonly memory: MemoryBroker;
  /** `producer/shard/sequence` of every batch received. */
  readonly came: string[] = [];
  readonly next: (Interference | null)[] = [];
  readonly held: (() => void)[] = [];
  readonly #known = new Map<string, bigint[]>();
  #lastId = 100n;

  constructor(shards = 1) {
    this.memory = new MemoryBroker({ orders: shards });
  }

  start(options: Parameters<typeof ScriptedBroker.start>[1] = {}): Promise<ScriptedBroker> {
    return ScriptedBroker.start(this, { features: FEATURES, memory: this.memory, ...options });
  }

  message(stream: BrokerStream, message: Message): boolean {
    if (message.type !== "producer_init") return false;
    const { request_id } = message;
    stream.send({ type: "producer_init_ok", request_id, producer_id: ++this.#lastId });
    return true;
  }

  publish(stream: BrokerStream, frame: PublishFrame): boolean {
    const { producerId, sequence, requestId: request_id } = frame;
    if (producerId === undefined || sequence === undefined) return false;
    const shards = this.memory.streams.get(frame.stream)!;
    const shard = shardForKey(frame.key, shards.length, "modulo");
    this.came.push(`${producerId}/${shard}/${sequence}`);
    const refuse = (reason: RefusedReason) =>
      stream.send({ type: "publish_refused", request_id, reason, message: "refused" });
    const interference = this.next.shift() ?? null;
    if (interference === "drop") stream.connection.close(0, "dropped");
    else if (typeof interference === "object" && interference !== null && "error" in interference) {
      const { error: code } = interference;
      stream.send({ type: "publish_error", request_id, message: code, code });
    } else if (
      interference !== null && interference !== "lose_answer" && interference !== "hold"
    ) refuse(interference);
    else {
      const offsets = this.#offsetsOf(`${producerId}/${shard}`);
      const number = Number(sequence);
      if (number > offsets.length) refuse({ sequence_gap: { expected: BigInt(offsets.length) } });
      else {
        offsets[number] ??= BigInt(this.memory.append(frame, shards[shard]!));
        const offset = offsets[number];
        const answer = () => stream.send({ type: "publish_ok", request_id, offset });
        if (interference === null) answer();
        else if (interference === "hold") this.held.push(answer);
        else stream.connection.close(0, "answer lost");
      }
    }
    return true;
  }

  #offsetsOf(producer: string): bigint[] {
    let offsets = this.#known.get(producer);
    if (offsets === undefined) this.#known.set(producer, offsets = []);
    return offsets;
  }
}

test("batches are numbered per shard and answered with offsets", async () => {
  const world = new World(4);
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  assertEquals([producer.id, producer.state], [101n, "ready"]);
  const first = await producer.publishBatch(["a", "b"]);
  assertEquals(first, {
    offset: 0n,
    count: 2,
    shard: 0,
    broker: broker.address,
    forwarded: false,
    attempts: 1,
    mayBeDuplicated: false,
  });
  assertEquals((await producer.publish("c")).offset, 2n);
  const keyed = await producer.publish("d", { key: "customer-1" });
  assert(keyed.shard !== 0);
  assertEquals(world.came, ["101/0/0", "101/0/1", `101/${keyed.shard}/0`]);
  assertEquals(client.metrics().publish.inflightBytes, 0);
});

test("a producer pipelines its batches, up to its window of unacknowledged ones", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer({ window: 3 });
  for (let at = 0; at < 3; at++) world.next.push("hold");
  const results = producer.publishBatches(Array.from({ length: 10 }, (_, at) => [`${at}`]));
  await until(() => world.held.length === 3);
  assertEquals(world.came.length, 3);
  for (const answer of world.held) answer();
  const offsets = (await results).map(({ offset }) => offset);
  assertEquals(offsets, Array.from({ length: 10 }, (_, at) => BigInt(at)));
  assertEquals(broker.memory.texts("orders"), Array.from({ length: 10 }, (_, at) => `${at}`));
});

/** Keeps a window of 64 full for `ms`, with the calls of `backlog` behind it. */
async function behindWindow<Result>(
  world: World,
  producer: IdempotentProducer,
  ms: number,
  backlog: () => Promise<Result>,
): Promise<Result> {
  world.next.unshift(...Array<Interference>(64).fill("hold"));
  const first = producer.publishBatches(Array.from({ length: 64 }, () => ["first"]));
  const results = backlog();
  await until(() => world.held.length === 64);
  await new Promise((resolve) => setTimeout(resolve, ms));
  for (const answer of world.held.splice(0)) answer();
  await first;
  return await results;
}

test("calls that wait for a full window share a batch, also when it is resent", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  world.next.push("lose_answer");
  const batches = Array.from({ length: 4 }, (_, at) => [`${at}a`, `${at}b`]);
  const results = await behindWindow(world, producer, 1000, () => producer.publishBatches(batches));
  assertEquals(new Set(world.came).size, 65);
  assertEquals(
    results.map(({ offset, count, attempts }) => [offset, count, attempts]),
    batches.map((_, at) => [BigInt(64 + 2 * at), 2, 2]),
  );
  assertEquals(broker.memory.texts("orders").slice(64), batches.flat());
  assertEquals(client.metrics().publish.inflightBytes, 0);
});

test("no batch is shared within a second, or with another key, many bytes or records", async () => {
  const calls = [
    [500, ["x"], {}],
    [1000, ["x"], { key: "k" }],
    [1000, ["x".repeat(17_000)], {}],
    [1000, Array(8).fill("x"), {}],
  ] as const;
  for (const [ms, payloads, options] of calls) {
    const world = new World();
    await using broker = await world.start();
    await using client = await connectTo(broker);
    await using producer = await client.stream("orders").producer();
    const two = () =>
      Promise.all([producer.publish("a"), producer.publishBatch(payloads, options)]);
    await behindWindow(world, producer, ms, two);
    assertEquals(world.came.length, 66);
  }
});

test("refused calls that shared a batch are never written", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  world.next.push({ error: "forbidden" });
  const three = () => Promise.allSettled(["a", "b", "c"].map((text) => producer.publish(text)));
  for (const outcome of await behindWindow(world, producer, 1000, three)) {
    assert(outcome.status === "rejected" && outcome.reason instanceof AuthError);
  }
  assertEquals((await producer.publish("next")).offset, 64n);
  assertEquals([producer.state, client.metrics().publish.inflightBytes], ["ready", 0]);
});

test("a producer has one batch in flight if the broker grants no publish window", async () => {
  const world = new World();
  const features = FEATURES & ~FEATURE_PUBLISH_PIPELINE;
  await using broker = await world.start({ features: features >>> 0 });
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  world.next.push("hold");
  const results = producer.publishBatches([["a"], ["b"]]);
  await until(() => world.held.length === 1);
  assertEquals(world.came.length, 1);
  world.held[0]!();
  assertEquals((await results).map(({ offset }) => offset), [0n, 1n]);
});

test("a batch whose ack is lost is resent and written once", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  await producer.publish("a");
  world.next.push("lose_answer");
  const results = await producer.publishBatches([["b"], ["c"], ["d"]]);
  assertEquals(results.map(({ offset }) => offset), [1n, 2n, 3n]);
  assert(results[0]!.attempts >= 2);
  world.next.push(null, "drop");
  assertEquals((await producer.publishBatches([["e"], ["f"]])).length, 2);
  assertEquals(broker.memory.texts("orders"), ["a", "b", "c", "d", "e", "f"]);
  assertEquals(producer.state, "ready");
});

test("a batch is retried when the broker confirms that nothing was applied", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  world.next.push({ error: "quorum_timeout" }, { error: "storage" });
  assertEquals((await producer.publishBatches([["a"], ["b"]])).length, 2);
  assertEquals(broker.memory.texts("orders"), ["a", "b"]);
});

test("a producer's batch that was reported as refused is never written later", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  world.next.push({ error: "forbidden" });
  const { outcomeUnknown } = await assertRejects(() => producer.publish("a"), AuthError);
  assertEquals([outcomeUnknown, producer.state], [false, "ready"]);
  assertEquals(client.metrics().publish.inflightBytes, 0);
  assertEquals((await producer.publish("a")).offset, 0n);
  await producer.resolve();
  assertEquals(broker.memory.texts("orders"), ["a"]);
  world.next.push({ error: "forbidden" });
  const together = ["b", "c", "d"].map((text) => producer.publish(text));
  for (const each of together) {
    assertEquals((await assertRejects(() => each, AuthError)).outcomeUnknown, false);
  }
  assertEquals((await producer.publish("c")).offset, 1n);
  assertEquals([broker.memory.texts("orders"), producer.state], [["a", "c"], "ready"]);
});

test("a producer's batch with an unknown outcome is resent before later batches", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker, { reconnect: { attempts: 2, backoffMs: 5 } });
  await using producer = await client.stream("orders").producer();
  world.next.push({ error: "quorum_timeout" }, { error: "forbidden" });
  await assertRejects(() => producer.publish("a"), OutcomeUnknownError);
  assertEquals(producer.state, "inDoubt");
  assert(client.metrics().publish.inflightBytes > 0, "its bytes are kept");
  assertEquals((await producer.publish("b")).offset, 1n);
  world.next.push("lose_answer", { error: "forbidden" });
  await assertRejects(() => producer.publish("c"), OutcomeUnknownError);
  await producer.resolve();
  assertEquals([broker.memory.texts("orders"), producer.state], [["a", "b", "c"], "ready"]);
});

test("a batch cancelled after sending is completed in the background", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer({ window: 1 });
  world.next.push("hold");
  const abort = new AbortController();
  const sent = producer.publish("a", { signal: abort.signal });
  const waiting = producer.publish("never", { signal: abort.signal });
  await until(() => world.held.length === 1);
  abort.abort(new RangeError("enough"));
  assertInstanceOf((await assertRejects(() => sent, OutcomeUnknownError)).cause, RangeError);
  await assertRejects(() => waiting, RangeError, "enough");
  assertEquals(producer.state, "inDoubt");
  world.held[0]!();
  assertEquals((await producer.publish("b")).offset, 1n);
  assertEquals(broker.memory.texts("orders"), ["a", "b"]);
});

for (
  const [reason, code] of [
    [{ sequence_gap: { expected: 5n } }, "sequence_gap"],
    ["sequence_expired", "sequence_expired"],
    ["sequence_reused", "sequence_reused"],
    ["unknown_producer", "unknown_producer"],
  ] as const
) {
  test(`a permanent refusal, ${code}, stops the producer`, async () => {
    const world = new World();
    await using broker = await world.start();
    await using client = await connectTo(broker);
    await using producer = await client.stream("orders").producer({ onUnknownProducer: "throw" });
    await producer.publish("a");
    world.next.push(reason);
    const results = await Promise.allSettled([producer.publish("b"), producer.publish("c")]);
    assert(results[0]!.status === "rejected");
    const { reason: error } = results[0];
    assertInstanceOf(error, ProducerError);
    assertEquals([error.code, producer.state], [code, "stopped"]);
    const stopped = await assertRejects(() => producer.publish("d"), ProducerError);
    assertEquals(stopped.code, "producer_stopped");
    assertEquals(client.metrics().publish.inflightBytes, 0);
  });
}

test("a producer that the shard no longer knows gets a new id", async () => {
  const world = new World();
  await using broker = await world.start();
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  await producer.publish("a");
  world.next.push("unknown_producer", "unknown_producer");
  assertEquals((await producer.publishBatches([["b"], ["c"]])).length, 2);
  assertEquals(producer.id, 102n);
  assertEquals(broker.memory.texts("orders"), ["a", "b", "c"]);
  world.next.push("lose_answer", "unknown_producer");
  const error = await assertRejects(() => producer.publish("d"), OutcomeUnknownError);
  assertInstanceOf(error.cause, ProducerError);
  assertEquals(producer.state, "stopped");
});

test("a producer follows a redirect to the leader", async () => {
  const world = new World();
  await using leader = await world.start();
  await using entry = await world.start();
  await using client = await connectTo([entry, leader]);
  await using producer = await client.stream("orders").producer();
  world.next.push({ not_leader: { node_id: "n2", addr: leader.address } });
  const results = await producer.publishBatches([["a"], ["b"]]);
  assertEquals(results.at(-1)!.broker, leader.address);
  assertEquals(world.memory.texts("orders"), ["a", "b"]);
});

test("a producer sends JSON to a broker without binary idempotent publishes", async () => {
  const world = new World();
  const got: string[] = [];
  world.message = (stream, message) => {
    if (message.type === "publish_idempotent") {
      const { request_id, sequence } = message;
      got.push(`${sequence}: ${new TextDecoder().decode(message.payloads[0])}`);
      stream.send({ type: "publish_ok", request_id, offset: sequence });
      return true;
    }
    return World.prototype.message.call(world, stream, message);
  };
  const flags = KNOWN_FLAGS & ~FLAG_BINARY_PUBLISH_IDEMPOTENT;
  await using broker = await world.start({ flags });
  await using client = await connectTo(broker);
  await using producer = await client.stream("orders").producer();
  assertEquals((await producer.publishBatches([["a"], ["b"]])).map(({ offset }) => offset), [
    0n,
    1n,
  ]);
  assertEquals(got, ["0: a", "1: b"]);
});

test("creating a producer fails, sending no batch, if the broker lacks support", async () => {
  for (const features of [DEFAULT_FEATURES, FEATURES & ~FEATURE_STREAM_SHARDS]) {
    const world = new World();
    await using broker = await world.start({ features: features >>> 0 });
    await using client = await connectTo(broker);
    await assertRejects(() => client.stream("orders").producer(), UnsupportedError);
    assertEquals(world.came, []);
  }
  await using broker = await new World().start();
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  await assertRejects(() => orders.producer({ window: 0 }), InvalidArgumentError);
  await using producer = await orders.producer();
  await assertRejects(() => producer.publishBatch([]), InvalidArgumentError);
});

test("close waits for in-flight batches, then rejects new ones", async () => {
  const world = new World();
  await using broker = await world.start();
  const client = await connectTo(broker);
  const producer = await client.stream("orders").producer();
  world.next.push("hold");
  const result = producer.publish("a");
  await until(() => world.held.length === 1);
  const closing = producer.close();
  await assertRejects(() => producer.publish("b"), ClosedError);
  world.held[0]!();
  await closing;
  assertEquals((await result).offset, 0n);
  const other = await client.stream("orders").producer();
  world.next.push("hold");
  const lost = assertRejects(() => other.publish("c"), OutcomeUnknownError);
  await until(() => world.held.length === 2);
  await client.close({ drainMs: 20 });
  await lost;
});

test("the error for an unreachable leader explains how to fix it", async () => {
  const world = new World();
  await using entry = await world.start();
  const gone = await world.start();
  await gone.stop();
  const reconnect = { attempts: 3, backoffMs: 1 };
  await using client = await connectTo(entry, { dialTimeoutMs: 300, reconnect });
  await using producer = await client.stream("orders").producer();
  world.next.push(...Array(3).fill({ not_leader: { node_id: "n2", addr: gone.address } }));
  await assertRejects(() => producer.publish("a"), Error, "mapAddress");
});
