// Unknown options warn once and name the nearest known one (spec/client.md §16).

import { assertEquals } from "@std/assert";
import { connectTo } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

test("an unknown option warns once, and the call succeeds", async () => {
  const memory = new MemoryBroker();
  memory.caches.set("c", new Map());
  memory.streams.set("s", [{ records: [], oldest: 0, subscribers: new Set() }]);
  await using broker = await ScriptedBroker.start({}, { memory });
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (text: string) => warnings.push(text) };
  await using client = await connectTo(broker, { logger, reconnect: { attemps: 1 } as object });
  for (const options of [{ ttl: 1 }, { ttl: 2 }, { ttlMs: 1 }]) {
    await client.cache("c").put("k", "v", options as object);
  }
  await client.stream("s").publish("x", { zzzzzz: 1 } as object);
  await using _subscription = await client.stream("s").subscribe({ start: "earliest" });
  assertEquals(warnings, [
    "connect ignores the unknown option reconnect.attemps; did you mean attempts?",
    "cache.put ignores the unknown option ttl; did you mean ttlMs?",
    "publish ignores the unknown option zzzzzz",
  ]);
});
