// Stream registration: an equal definition returns the same stream, a different one is refused, and
// shard handles are consecutive.

import { assert, assertEquals, assertStrictEquals, assertThrows } from "@std/assert";
import { batchOf, drain, streamIn, subscribed } from "../testing/core_fixture.ts";
import { CoreError } from "../core_error.ts";
import { StreamRegistry } from "./stream_registry.ts";
import type { StreamDefinition } from "./stream_definition.ts";
import type { StreamShard } from "./stream_shard.ts";

const definition: StreamDefinition = {
  tenant: "acme",
  namespace: "main",
  stream: "events",
  shards: 2,
  routing: "modulo",
  durable: false,
};

function refusal(registry: StreamRegistry, change: Partial<StreamDefinition>): string {
  const wanted = { ...definition, ...change };
  return assertThrows(() => registry.register(wanted), CoreError).code;
}

Deno.test("registering the same definition twice returns the same stream", () => {
  const registry = new StreamRegistry();
  const stream = registry.register(definition);
  assertStrictEquals(registry.register({ ...definition }), stream);
  const other = registry.register({ ...definition, tenant: "acmem", namespace: "ain" });
  assert(other !== stream);
  assertStrictEquals(registry.find("acme", "main", "events"), stream);
  assertStrictEquals(registry.find("acmem", "ain", "events"), other);
  assertEquals(registry.find("acme", "main", "event"), undefined);
  assertEquals(registry.list(), [stream, other]);
});

Deno.test("a changed shard count, routing or durability is refused, as is a bad definition", () => {
  const registry = new StreamRegistry();
  registry.register(definition);
  assertEquals(refusal(registry, { shards: 3 }), "definition_changed");
  assertEquals(refusal(registry, { routing: "jump_hash" }), "definition_changed");
  assertEquals(refusal(registry, { durable: true }), "definition_changed");
  assertEquals(refusal(registry, { stream: "new", durable: true }), "durable_not_available");
  assertEquals(refusal(registry, { stream: "" }), "invalid_definition");
  for (const shards of [0, -1, 1.5, 1025, NaN]) {
    assertEquals(refusal(registry, { stream: "new", shards }), "invalid_definition");
  }
  assertEquals(registry.list().length, 1);
});

Deno.test("B7: a new shard reuses a removed shard's slot, with a higher reuse count", () => {
  const registry = new StreamRegistry();
  const first = registry.register(definition);
  const second = registry.register({ ...definition, stream: "second" });
  const handles = [...first.shards, ...second.shards].map((shard) => shard.handle);
  assertEquals(handles, [0, 1, 2, 3]);
  assertStrictEquals(registry.remove("acme", "main", "events"), first);
  const third = registry.register({ ...definition, stream: "third", shards: 3 });
  assertEquals(third.shards.map((shard) => shard.handle).sort(), [0, 1, 4]);
  const generations = third.shards.map((shard) => `${shard.handle}/${shard.generation}`);
  assertEquals(generations.sort(), ["0/2", "1/2", "4/1"]);
});

Deno.test("removing a stream notifies listeners once; subscribers keep queued events", () => {
  const registry = new StreamRegistry();
  const stream = streamIn(registry);
  const shard = stream.shards[0]!;
  const subscriber = subscribed(shard);
  shard.append([batchOf("a")]);
  const notified: string[] = [];
  shard.onGone.add(() => notified.push("first"));
  shard.onGone.add(() => notified.push("second"));
  registry.remove("acme", "main", "events");
  assertEquals(registry.remove("acme", "main", "events"), undefined);
  assertEquals(notified, ["first", "second"]);
  assertEquals([stream.active, shard.active], [false, false]);
  assertEquals(drain(subscriber), ["0:a"]);
  assertEquals(shard.ringBytes, 0);
});

Deno.test("an in-memory shard is inactive once it moves away, and empty when it returns", () => {
  const registry = new StreamRegistry();
  const stream = streamIn(registry, "events", { shards: 2 });
  const [left, stays] = stream.shards as [StreamShard, StreamShard];
  left.append([batchOf("a")]);
  let notified = 0;
  left.onGone.add(() => notified++);
  registry.leave(left);
  assertEquals([notified, left.active, stays.active, stream.active], [1, false, true, true]);
  const back = registry.take(left, null);
  assertEquals([back.active, back.tail, left.active, stream.shards[0] === back], [
    true,
    0,
    false,
    true,
  ]);
  assertEquals([back.handle, back.generation], [left.handle, left.generation + 1]);
});

Deno.test("registering a durable stream requires logs only for this broker's shards", () => {
  const registry = new StreamRegistry();
  const durable = { ...definition, durable: true };
  assertThrows(() => registry.register(durable, [], (shard) => shard === 1), CoreError);
  const { shards } = registry.register(durable, [], () => false);
  assertEquals(shards.map(({ served }) => served), [false, false]);
});
