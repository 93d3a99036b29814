// Publishing against a scripted broker (spec/client.md §5, §13; conformance ids in §22 in
// brackets). Scripts inject the faults.

import { assert, assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import {
  AuthError,
  InvalidArgumentError,
  NotFoundError,
  OutcomeUnknownError,
  OverloadedError,
  TimeoutError,
} from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { type Advertised, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { onPublish, refusingPublishes } from "../testing/scripts.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

/** Starts a broker that holds every publish in `held` until the test answers it. */
async function holding(options: Partial<Advertised> = {}) {
  const held: { stream: BrokerStream; requestId: bigint; ack: number }[] = [];
  const script = onPublish((stream, { requestId, ack }) => held.push({ stream, requestId, ack }));
  const answer = (index: number, offset?: bigint): void => {
    const { stream, requestId } = held[index]!;
    stream.ack({ requestId, ...(offset === undefined ? {} : { offset }) });
  };
  return Object.assign(await ScriptedBroker.start(script, options), { held, answer });
}

test(
  "a publish result has the offset, count, shard and broker [ack.carries_the_offset]",
  async () => {
    await using broker = await ScriptedBroker.start();
    await using client = await connectTo(broker);
    const orders = client.stream("orders");
    assertEquals(await orders.publish("a"), {
      offset: 0n,
      count: 1,
      shard: 0,
      broker: broker.address,
      forwarded: false,
      attempts: 1,
      mayBeDuplicated: false,
    });
    const batch = await orders.publishBatch([new Uint8Array([1]), "b", new ArrayBuffer(2)]);
    assertEquals([batch.offset, batch.count], [1n, 3]);
    assertEquals(broker.memory.shard("orders").records.map((record) => record.length), [
      1,
      1,
      1,
      2,
    ]);
    const { publish } = client.metrics();
    assertEquals([publish.requests, publish.records, publish.acked], [2n, 4n, 2n]);
    assertEquals(publish.inflightBytes, 0);
  },
);

test("a stream without a log gives no offsets", async () => {
  await using broker = await ScriptedBroker.start();
  broker.memory.durable = false;
  await using client = await connectTo(broker);
  assertEquals((await client.stream("orders").publish("a")).offset, null);
});

test("ack none does not wait for the broker [ack.none_does_not_wait]", async () => {
  await using broker = await holding();
  await using client = await connectTo(broker);
  const result = await client.stream("orders").publish("a", { ack: "none" });
  assertEquals(result.offset, null);
  await client.flush();
  await until(() => broker.held.length === 1);
  assertEquals(broker.held[0]!.ack, 0);
  assertEquals(client.metrics().publish.inflightBytes, 0);
});

test("a publish resolves only once it is acked [ack.per_message_means_accepted]", async () => {
  await using broker = await holding();
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  let settled = 0;
  const sent = [orders.publish("a"), orders.publishBatch(["b"])];
  for (const one of sent) void one.then(() => settled++);
  await until(() => broker.held.length === 2);
  assertEquals(broker.held.map(({ ack }) => ack), [1, 2]);
  assertEquals(settled, 0);
  broker.answer(0, 5n);
  await sent[0];
  assertEquals(settled, 1);
  broker.answer(1, 6n);
  assertEquals((await sent[1]!).offset, 6n);
});

test("publishes are sent in order, and acks may arrive in any order", async () => {
  await using broker = await holding();
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const sent = Array.from({ length: 50 }, (_, n) => orders.publish(String(n)));
  await until(() => broker.held.length === 50);
  for (let index = 49; index >= 0; index--) broker.answer(index, BigInt(index));
  const offsets = (await Promise.all(sent)).map(({ offset }) => offset);
  assertEquals(offsets, Array.from({ length: 50 }, (_, n) => BigInt(n)));
  assertEquals(new Set(broker.held.map(({ stream }) => stream)).size, 1);
});

test("unacknowledged publishes never exceed the window that the broker grants", async () => {
  await using broker = await holding({ publishWindow: 3 });
  await using client = await connectTo(broker);
  const sent = Array.from({ length: 10 }, (_, n) => client.stream("orders").publish(String(n)));
  for (let answered = 0; answered < 10; answered++) {
    await until(() => broker.held.length === Math.min(10, answered + 3));
    broker.answer(answered, BigInt(answered));
    await sent[answered];
  }
});

test("with no window from the broker, `publishQueueDepth` limits publishes", async () => {
  await using broker = await holding({ publishWindow: 0, features: 0x800 });
  await using client = await connectTo(broker, { limits: { publishQueueDepth: 4 } });
  const sent = Array.from({ length: 6 }, (_, n) => client.stream("orders").publish(String(n)));
  await until(() => broker.held.length === 4);
  for (let index = 0; index < 6; index++) {
    await until(() => broker.held.length > index);
    broker.answer(index);
  }
  await Promise.all(sent);
});

test("in-flight bytes are bounded; an oversized frame is sent alone", async () => {
  await using broker = await holding();
  await using client = await connectTo(broker, { limits: { publishInflightBytes: 1000 } });
  const orders = client.stream("orders");
  const first = orders.publish(new Uint8Array(600));
  const huge = orders.publish(new Uint8Array(5000));
  const last = orders.publish(new Uint8Array(10));
  await until(() => broker.held.length === 1);
  broker.answer(0);
  await first;
  await until(() => broker.held.length === 2);
  assert(client.metrics().publish.inflightBytes > 5000);
  broker.answer(1);
  await huge;
  await until(() => broker.held.length === 3);
  broker.answer(2);
  await last;
  assertEquals(client.metrics().publish.inflightBytes, 0);
});

test("keys select shards, and each shard has its own stream", async () => {
  const memory = new MemoryBroker({ wide: 8 });
  memory.mapping = "jump_hash";
  const streams = new Map<string, Set<BrokerStream>>();
  await using broker = await ScriptedBroker.start({
    publish(stream, frame) {
      const key = new TextDecoder().decode(frame.key!);
      streams.set(key, (streams.get(key) ?? new Set()).add(stream));
      return false;
    },
  }, { memory });
  await using client = await connectTo(broker);
  const wide = client.stream("wide");
  const keys = ["customer-0", "customer-1", "customer-2", "customer-4", "customer-6"];
  const shards = await Promise.all(
    keys.map(async (key) => (await wide.publish("x", { key })).shard),
  );
  assertEquals(shards, [3, 0, 5, 2, 7]);
  for (const key of keys) assertEquals(streams.get(key)!.size, 1);
  assertEquals(new Set([...streams.values()].map((set) => [...set][0])).size, 5);
  assertEquals(broker.of("stream_shards").length, 1, "asked once");
  assertEquals(await wide.routing(), { shards: 8, mapping: "jumpHash" });
});

test("a keyed publish reports shard null if the broker gives no shard counts", async () => {
  await using broker = await ScriptedBroker.start({}, { features: 0x800 });
  await using client = await connectTo(broker);
  assertEquals((await client.stream("orders").publish("x", { key: "" })).shard, null);
  assertEquals(broker.of("stream_shards").length, 0);
});

test("an unknown stream gives NotFoundError [error.unknown_stream_is_typed]", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { reconnect: { attempts: 2, backoffMs: 1 } });
  const error = await assertRejects(() => client.stream("nothing").publish("x"), NotFoundError);
  assertEquals([error.code, error.retryable, error.attempts], ["not_found", true, 2]);
  assertEquals(error.resource, "default/nothing/0");
  assertEquals(broker.connections.length, 1);
});

test(
  "a fatally refused publish is sent once [retry.terminal_failures_are_not_retried]",
  async () => {
    const script = refusingPublishes("forbidden", "fatal");
    await using broker = await ScriptedBroker.start(script);
    await using client = await connectTo(broker);
    const error = await assertRejects(() => client.stream("orders").publish("x"), AuthError);
    assertEquals([error.code, script.seen], ["forbidden", 1]);
    assertEquals(client.metrics().publish.failed, 1n);
  },
);

test("an unapplied publish is retried, unless retrySafe is false", async () => {
  let frames = 0;
  await using broker = await ScriptedBroker.start({
    publish(stream, frame) {
      if (++frames % 3 === 0) return false;
      const detail = { reason: "publish_queue_full", retryAfterMs: 1n };
      stream.refusePublish(frame.requestId, "overloaded", "retry_after", detail);
      return true;
    },
  });
  const retries: number[] = [];
  const hooks = { onRetry: ({ attempt }: { attempt: number }) => retries.push(attempt) };
  await using client = await connectTo(broker, { hooks });
  const result = await client.stream("orders").publish("x");
  assertEquals([result.attempts, result.mayBeDuplicated], [3, false]);
  assertEquals(retries, [1, 2]);
  assertEquals(client.metrics().retries, { overloaded: 2n });
  const error = await assertRejects(
    () => client.stream("orders").publish("y", { retrySafe: false }),
    OverloadedError,
  );
  assertEquals([error.reason, error.retryAfterMs, error.attempts], ["publish_queue_full", 1, 1]);
});

test("an unknown outcome is never sent again [retry.ambiguous_outcomes]", async () => {
  const script = refusingPublishes("quorum_timeout", "outcome_unknown");
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const error = await assertRejects(
    () => client.stream("orders").publish("x"),
    OutcomeUnknownError,
  );
  assertEquals([error.brokerCode, error.retryable, script.seen], ["quorum_timeout", false, 1]);
  assertEquals(client.metrics().publish.outcomeUnknown, 1n);
});

test("atLeastOnce resends and flags duplicates [ack.at_least_once]", async () => {
  let frames = 0;
  await using broker = await ScriptedBroker.start({
    publish(stream, frame) {
      if (++frames > 2) return false;
      if (frames === 1) stream.refusePublish(frame.requestId, "internal", "outcome_unknown");
      else stream.connection.close();
      return true;
    },
  });
  await using client = await connectTo(broker);
  const result = await client.stream("orders").publish("x", { delivery: "atLeastOnce", key: "k" });
  assertEquals([result.mayBeDuplicated, result.attempts, frames], [true, 3, 3]);
});

test(
  "a connection lost before the ack fails only that publish as unknown",
  async () => {
    const script = onPublish((stream) => stream.connection.close(), 1);
    await using broker = await ScriptedBroker.start(script);
    await using client = await connectTo(broker);
    const orders = client.stream("orders");
    const error = await assertRejects(() => orders.publish("a"), OutcomeUnknownError);
    assertInstanceOf(error.cause, FelixError);
    assertEquals((await orders.publish("b")).attempts, 1);
    assertEquals([script.seen, broker.connections.length], [2, 2]);
  },
);

test("an ack with an unknown request id gives the publish an unknown outcome", async () => {
  const script = onPublish((stream) => stream.ack({ requestId: 4711n }), 1);
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const error = await assertRejects(() => orders.publish("a"), OutcomeUnknownError);
  assertEquals((error.cause as FelixError).code, "protocol");
  assertEquals((await orders.publish("b")).offset, 0n);
});

test("a publish error without a code is not retried and retires the connection", async () => {
  const script = refusingPublishes(undefined, undefined, 1);
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const error = await assertRejects(() => orders.publish("a"), FelixError);
  assertEquals([error.code, error.brokerCode], ["broker_error", undefined]);
  await orders.publish("b");
  assertEquals(broker.connections.length, 2);
});

test("a timeout gives an unknown outcome, and a late ack is harmless", async () => {
  await using broker = await holding();
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const error = await assertRejects(
    () => orders.publish("a", { timeoutMs: 50 }),
    OutcomeUnknownError,
  );
  assertInstanceOf(error.cause, TimeoutError);
  assertEquals(client.metrics().publish.inflightBytes, 0);
  const next = orders.publish("b");
  await until(() => broker.held.length === 2);
  broker.answer(0, 0n);
  broker.answer(1, 1n);
  assertEquals((await next).offset, 1n);
  assertEquals(broker.connections.length, 1);
});

test("a publish without its own timeout ends at the client's `requestTimeoutMs`", async () => {
  await using broker = await holding();
  await using client = await connectTo(broker, { requestTimeoutMs: 100 });
  const error = await assertRejects(
    () => client.stream("orders").publish("a"),
    OutcomeUnknownError,
  );
  assertInstanceOf(error.cause, TimeoutError);
});

test("arguments are checked before anything is sent", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { maxFrameBytes: 2048 });
  const orders = client.stream("orders");
  const wrong = [
    () => orders.publish("x", { ack: "none", delivery: "atLeastOnce" }),
    () => orders.publish("x", { ack: "always" as "none" }),
    () => orders.publish("x", { timeoutMs: 0 }),
    () => orders.publish(new Uint8Array(2048)),
    () => orders.publish("x", { key: new Uint8Array(70_000) }),
    () => orders.publish(5 as unknown as string),
    () => orders.publishBatch([]),
  ];
  for (const call of wrong) await assertRejects(call, InvalidArgumentError);
  assertEquals(broker.memory.shard("orders").records.length, 0);
});
