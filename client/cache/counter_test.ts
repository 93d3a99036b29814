// Counters against a scripted broker (spec/client.md §10; conformance ids of §22 in brackets,
// scenarios of spec/semantics.md §12 by number).

import { assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import type { Message } from "@felix/wire";
import {
  ClosedError,
  InvalidArgumentError,
  OutcomeUnknownError,
  ProtocolError,
  UnsupportedError,
} from "../errors/classes.ts";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import type { Script } from "../../tests/scripted/scripted_broker.ts";
import { on } from "../testing/scripts.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

type CounterMessage = Extract<Message, { type: "counter_add" | "counter_get" }>;

/** A broker script that calls `act` for the first counter request instead of serving it. */
function first(act: (stream: BrokerStream, message: CounterMessage) => void): Script {
  return on(["counter_add", "counter_get"], act, 1);
}

test("add sums [counter.add_returns_sum, get_absent_is_none, CA29, CA31]", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const counters = client.counters("sessions");
  assertEquals(await counters.get("k"), null);
  assertEquals(await counters.add("k", 5), 5n);
  assertEquals(await counters.add("k", -2n), 3n);
  assertEquals(await counters.get("k"), 3n);
  assertEquals(await counters.get("other"), null);
  assertEquals(await client.namespace("n").counters("sessions").add("big", 2n ** 60n), 2n ** 60n);
  assertEquals(await client.cache("sessions").get("k"), null, "a value is something else");
  assertEquals(broker.of("counter_add").map(({ namespace, delta }) => [namespace, delta]), [
    ["default", 5n],
    ["default", -2n],
    ["n", 2n ** 60n],
  ]);
  assertEquals(client.metrics().cache.hits, 0n, "a counter is no hit");
});

test("signed 64-bit deltas are sent, others are rejected locally", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const counters = client.counters("sessions");
  for (const delta of [2n ** 63n, -(2n ** 63n) - 1n, 0.5, NaN, Infinity, 2 ** 53]) {
    await assertRejects(() => counters.add("k", delta), InvalidArgumentError);
  }
  await assertRejects(() => counters.add("", 1), InvalidArgumentError);
  await assertRejects(() => counters.get("k", { timeoutMs: 0 }), InvalidArgumentError);
  assertEquals(broker.messages.length, 0);
  assertEquals(await counters.add("most", 2n ** 63n - 1n), 2n ** 63n - 1n);
  assertEquals(await counters.add("least", -(2n ** 63n)), -(2n ** 63n));
  assertEquals(await counters.add("zero", -0), 0n);
});

test("after a lost connection a counter get is retried, but an add is not", async () => {
  const lost = (stream: BrokerStream): void => stream.connection.close();
  await using broker = await ScriptedBroker.start(first(lost));
  await using client = await connectTo(broker);
  const counters = client.counters("sessions");
  const error = await assertRejects(() => counters.add("k", 1), OutcomeUnknownError);
  assertEquals([error.operation, error.resource], ["counter.add", "default/sessions"]);
  assertEquals(broker.of("counter_add").length, 1);
  broker.script.message = first(lost).message!;
  assertEquals(await counters.get("k"), null);
  assertEquals(broker.of("counter_get").length, 2);
});

test("a counter add is retried if rejected, but not if its outcome is unknown", async () => {
  await using broker = await ScriptedBroker.start(
    first((stream) => stream.refuse("quorum_timeout", "outcome_unknown")),
  );
  await using client = await connectTo(broker);
  const counters = client.counters("sessions");
  await assertRejects(() => counters.add("k", 1), OutcomeUnknownError);
  broker.script.message = first((stream) => stream.refuse("shard_unavailable", "retry")).message!;
  assertEquals(await counters.add("k", 1), 1n);
});

test("an add that is cancelled after it was sent has an unknown outcome", async () => {
  await using broker = await ScriptedBroker.start(first(() => undefined));
  await using client = await connectTo(broker);
  const abort = new AbortController();
  const adding = client.counters("sessions").add("k", 1, { signal: abort.signal });
  await until(() => broker.of("counter_add").length === 1);
  abort.abort(new Error("enough"));
  assertEquals((await assertRejects(() => adding, OutcomeUnknownError)).cause, abort.signal.reason);
});

test("a counter response of the wrong type, or with no sum, is a protocol error", async () => {
  const wrong = (answer: Partial<Message>): Script =>
    first((stream, { request_id }) => stream.send({ ...answer, request_id } as Message));
  await using broker = await ScriptedBroker.start(wrong({ type: "cache_ok" }));
  await using client = await connectTo(broker);
  const counters = client.counters("sessions");
  await assertRejects(() => counters.get("k"), ProtocolError);
  broker.script.message = wrong({ type: "counter_value" }).message!;
  const error = await assertRejects(() => counters.add("k", 1), OutcomeUnknownError);
  assertInstanceOf(error.cause, ProtocolError);
  broker.script.message = on("cache_get", (stream, { request_id }) => {
    stream.send({ type: "counter_value", value: 1n, request_id: request_id! });
  }).message;
  await assertRejects(() => client.cache("sessions").get("k"), ProtocolError);
});

test("no counter request is sent to a broker that does not support counters", async () => {
  await using broker = await ScriptedBroker.start({}, { features: 0x800 });
  const client = await connectTo(broker);
  const counters = client.counters("sessions");
  for (const ask of [() => counters.add("k", 1), () => counters.get("k")]) {
    const error = await assertRejects(ask, UnsupportedError);
    assertEquals([error.code, error.feature], ["unsupported", "counters"]);
  }
  assertEquals([broker.messages.length, client.supports("counters")], [0, false]);
  await client.close();
  await assertRejects(() => counters.get("k"), ClosedError);
});

test("a counter's TTL must be positive", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const counters = client.counters("sessions");
  await assertRejects(() => counters.add("k", 1, { ttlMs: 0 }), InvalidArgumentError);
});
