// Unencodable arguments fail only their own call, not the other calls that share its stream.

import { assertEquals } from "@std/assert";
import type { FelixClient } from "./client_types.ts";
import { FelixError } from "./errors/felix_error.ts";
import { connectTo } from "./testing/fixture.ts";
import { ScriptedBroker } from "../tests/scripted/scripted_broker.ts";
import { test } from "../tests/scripted/virtual_time.ts";

/** Text that was cut in the middle of an emoji. */
const CUT = "Zoë 👩".slice(0, -1);
const HUGE = "k".repeat(9000);
const record = { shard: 0, offset: 0n };

/** Calls with an invalid argument. */
const CALLS: Record<string, (client: FelixClient) => unknown> = {
  "get half": (client) => client.cache("sessions").get(CUT),
  "get huge": (client) => client.cache("sessions").get(HUGE),
  "get, huge once escaped": (client) => client.cache("sessions").get("\u0001".repeat(900)),
  "put half": (client) => client.cache("sessions").put(CUT, "v"),
  "put huge": (client) => client.cache("sessions").put(HUGE, "v"),
  "put ttlMs": (client) => client.cache("sessions").put("k", "v", { ttlMs: 2 ** 64 }),
  "delete half": (client) => client.cache("sessions").delete(CUT),
  "getMany half": (client) => client.cache("sessions").getMany(["a", CUT]),
  "watch half": (client) => client.cache("sessions").watch({ key: CUT }),
  "watch huge": (client) => client.cache("sessions").watch({ key: HUGE }),
  "mirror half": (client) => client.cache("sessions").mirror({ prefix: CUT }),
  "add half": (client) => client.counters("sessions").add(CUT, 1),
  "add huge": (client) => client.counters("sessions").add(HUGE, 1),
  "counter half": (client) => client.counters("sessions").get(CUT),
  "cache name": (client) => client.cache(CUT),
  "stream name": (client) => client.stream(CUT),
  "long stream name": (client) => client.stream("a".repeat(70_000)),
  "namespace": (client) => client.namespace(CUT),
  "group name": (client) => client.group("orders", CUT),
  "consumer": (client) => client.group("orders", "g", { consumer: CUT }),
  "publish key": (client) => client.stream("orders").publish("x", { key: CUT }),
  "batch key": (client) => client.stream("orders").publishBatch(["x"], { key: CUT }),
  "batcher key": (client) => client.stream("orders").batcher().add("x", CUT),
  "subscribe start": (client) => client.stream("orders").subscribe({ start: 2n ** 64n }),
  "subscribe shard": (client) => client.stream("orders").subscribe({ shard: 2 ** 32 }),
  "seek": (client) => client.group("orders", "g").seek(-1n),
  "seek shard": (client) => client.group("orders", "g").seek({ 1.5: "latest" }),
  "redrive": (client) => client.group("orders", "g").redrive({ shard: 0, offset: -1n }),
  "discard": (client) => client.group("orders", "g").discard({ shard: 0.5, offset: 0n }),
  "ack": (client) => client.group("orders", "g").claimed({ shard: -1, offset: 0n }).ack(),
  "extend": (client) => client.group("orders", "g").claimed(record).extend(2 ** 64),
  "nack": (client) => client.group("orders", "g").claimed(record).nack({ delayMs: 2 ** 64 }),
};

test("an unencodable argument fails only its own call, without a retry", async () => {
  await using broker = await ScriptedBroker.start();
  const retried: string[] = [];
  await using client = await connectTo(broker, {
    maxFrameBytes: 8192,
    hooks: { onRetry: ({ operation }) => void retried.push(operation) },
  });
  const cache = client.cache("sessions");
  await cache.put("k", "v");
  const outcomes: Record<string, string> = {};
  const wanted: Record<string, string> = {};
  for (const [name, call] of Object.entries(CALLS)) {
    const bad = (async () => await call(client))().then(() => "done", (error) => error);
    const [before, refused, after] = await Promise.all([cache.getText("k"), bad, cache.get("no")]);
    const code = refused instanceof FelixError ? refused.code : String(refused);
    outcomes[name] = `${before} ${code} ${after}`;
    wanted[name] = "v invalid_argument null";
  }
  assertEquals(outcomes, wanted);
  assertEquals(retried, []);
});
