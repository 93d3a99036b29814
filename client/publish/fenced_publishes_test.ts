// Publishes to a broker that refuses what was sent behind a refused one (spec/client.md §13.2).

import type { PublishFrame } from "@felix/wire";
import { DENO_FEATURE_PUBLISH_FENCES } from "@felix/wire/internal";
import { assert, assertEquals, assertLess } from "@std/assert";
import fc from "fast-check";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { connectTo } from "../testing/fixture.ts";

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const codeOf = (call: Promise<unknown>) => call.then(() => "ok", (error) => error.code);

type Fate = "store" | "refuse" | "drop";

/** A broker with fences, whose answers take `delayMs`. `fateOf` decides on unfenced publishes. */
async function fencing(fateOf: (frame: PublishFrame) => Fate, delayMs = 0, publishWindow = 8) {
  const fences = new WeakMap<object, Map<string, bigint>>();
  const stored: string[] = [];
  const broker = await ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "deno.publish_resume") return false;
      const raised = fences.get(stream) ?? new Map();
      for (const [name, id] of raised) if (id === message.refused_id) raised.delete(name);
      return true;
    },
    publish(stream, frame) {
      const { requestId, ack } = frame;
      const raised = fences.getOrInsert(stream, new Map());
      const later = (answer: () => void) => void sleep(delayMs).then(answer);
      const refuse = (detail: object) =>
        later(() => stream.refusePublish(requestId, "shard_unavailable", "retry", detail));
      const fate = ack === 0 ? "store" : raised.has(frame.stream) ? "fenced" : fateOf(frame);
      if (fate === "fenced") refuse({ reason: "out_of_turn" });
      else if (fate === "drop") broker.drop();
      else if (fate === "refuse") {
        raised.set(frame.stream, requestId);
        refuse({});
      } else {
        stored.push(new TextDecoder().decode(frame.records.subarray(4)));
        if (ack !== 0) later(() => stream.ack({ requestId, offset: 0n }));
      }
      return true;
    },
  }, { privateFeatures: DENO_FEATURE_PUBLISH_FENCES, publishWindow });
  return Object.assign(broker, { stored });
}

test("whatever is refused or lost, calls are stored at most once and in call order", async () => {
  const fates = fc.array(fc.constantFrom<Fate>("store", "store", "refuse", "refuse", "drop"));
  const call = fc.record({
    pauseMs: fc.constantFrom(0, 0, 0, 5, 100),
    timeoutMs: fc.constantFrom(15, 300, 30_000, 30_000),
    isAcked: fc.constantFrom(true, true, true, false),
  });
  const calls = fc.array(call, { maxLength: 40, size: "max" });
  await fc.assert(fc.property(fates, calls, async (fates, calls) => {
    let seen = 0;
    await using broker = await fencing(() => fates[seen++] ?? "store", 20);
    await using client = await connectTo(broker, { reconnect: {} });
    const pending = [];
    for (const [at, { pauseMs, timeoutMs, isAcked }] of calls.entries()) {
      const options = { timeoutMs, ...!isAcked && { ack: "none" as const } };
      pending.push(codeOf(client.stream("orders").publish(`${at}`, options)));
      if (pauseMs > 0) await sleep(pauseMs);
    }
    const outcomes = await Promise.all(pending);
    await sleep(100);
    const stored = broker.stored.map(Number);
    for (const isAcked of [true, false]) {
      const ofKind = stored.filter((at) => calls[at]!.isAcked === isAcked);
      assertEquals(ofKind, [...new Set(ofKind)].sort((one, other) => one - other));
    }
    for (const [at, outcome] of outcomes.entries()) {
      if (outcome === "outcome_unknown") continue;
      if (calls[at]!.isAcked) assertEquals(stored.includes(at), outcome === "ok");
      if (calls[at]!.timeoutMs === 30_000) assertEquals(outcome, "ok");
    }
    assertEquals(client.metrics().publish.inflightBytes, 0);
  }));
});

test("a fenced call is sent again without retries, and uses no attempt", async () => {
  let seen = 0;
  await using broker = await fencing(() => seen++ === 0 ? "refuse" : "store");
  const retries: unknown[] = [];
  const hooks = { onRetry: (info: unknown) => retries.push(info) };
  await using client = await connectTo(broker, { reconnect: { attempts: 1 }, hooks });
  const calls = [..."abc"].map((text) => client.stream("orders").publish(text));
  assertEquals(await codeOf(calls.shift()!), "shard_unavailable");
  assertEquals((await Promise.all(calls)).map(({ attempts }) => attempts), [1, 1]);
  assertEquals([broker.stored, retries], [["b", "c"], []]);
});

test("without retries, an outage fails many calls in two round trips", async () => {
  await using broker = await fencing(() => "refuse", 100);
  await using client = await connectTo(broker, { reconnect: { attempts: 1 } });
  const startMs = performance.now();
  const calls = Array.from({ length: 100 }, () => codeOf(client.stream("orders").publish("x")));
  assertEquals(new Set(await Promise.all(calls)), new Set(["shard_unavailable"]));
  assertLess(performance.now() - startMs, 290);
});

test("a shard that is down does not slow another on the same stream", async () => {
  await using broker = await fencing(({ stream }) => stream === "down" ? "refuse" : "store", 20);
  const publish = { shardStreams: 0, connections: 1, streamsPerConnection: 1 };
  await using client = await connectTo(broker, { reconnect: {}, pools: { publish } });
  await client.stream("up").publish("first");
  const streams = broker.auths.length;
  const down = codeOf(client.stream("down").publish("x", { timeoutMs: 3000 }));
  for (let at = 0; at < 100; at++) await client.stream("up").publish("x", { timeoutMs: 30 });
  assert(await down !== "ok");
  assertEquals(broker.auths.length, streams);
});

test("queues that share a full window take turns", async () => {
  await using broker = await fencing(() => "store", 20, 1);
  const publish = { shardStreams: 0, connections: 1, streamsPerConnection: 1 };
  await using client = await connectTo(broker, { pools: { publish } });
  const busy = Array.from({ length: 50 }, () => client.stream("busy").publish("busy"));
  await Promise.all([...busy, client.stream("quiet").publish("quiet")]);
  assertLess(broker.stored.indexOf("quiet"), 5);
});

test("after a lost connection, publishes do not wait for the first answer", async () => {
  let seen = 0;
  await using broker = await fencing(() => seen++ === 0 ? "drop" : "store", 1000);
  await using client = await connectTo(broker, { reconnect: {} });
  assertEquals(await codeOf(client.stream("orders").publish("x")), "outcome_unknown");
  const calls = [..."abc"].map((text) =>
    client.stream("orders").publish(text, { timeoutMs: 1900 })
  );
  await Promise.all(calls);
});
