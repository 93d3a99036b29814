// The budget for the keys of durable caches and counters (spec/storage.md §13.5).

import { FelixError } from "@felix/client/errors";
import { assertEquals, assertGreater, assertLess, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { captureWarnings } from "../support/warnings.ts";

const GAUGE = "felix_key_memory_bytes";
const keyOf = (at: number): string => `${at}`.padStart(10_000, "0");

async function assertRefused(write: () => Promise<unknown>): Promise<void> {
  const error = await assertRejects(write, FelixError, "FELIX_KEY_MEMORY_BYTES");
  assertEquals([error.brokerCode, error.detail?.reason], ["limit_exceeded", "key_memory"]);
}

function fill(write: (key: string) => Promise<unknown>): Promise<void> {
  return assertRefused(async () => {
    for (let at = 0; at < 200; at++) await write(keyOf(at));
  });
}

Deno.test("a full key memory refuses only new keys of large logs", async () => {
  const env = { FELIX_KEY_MEMORY_BYTES: "200000" };
  await using broker = await DevBroker.start({ durable: true, env });
  {
    await using client = await connectTo(broker);
    const cache = client.cache("sessions");
    using warnings = captureWarnings(/key_memory/);
    const load = () => fill((key) => cache.put(key, "v")).then(() => "loaded");
    assertEquals((await cache.getOrSet("late", load)).length, 6);
    assertEquals(warnings.texts.length, 1);
  }
  const usedBytes = await broker.metric(GAUGE);
  assertGreater(usedBytes, 170_000);
  assertLess(usedBytes, await broker.metric("felix_key_memory_limit_bytes"));

  env.FELIX_KEY_MEMORY_BYTES = "100000";
  await broker.restart();
  assertEquals(await broker.metric(GAUGE), usedBytes);
  await using client = await connectTo(broker);
  const cache = client.cache("sessions");
  await assertRefused(() => cache.putIf("new", "v", "absent"));
  assertEquals(await cache.putIf("new", "v", 1n), null);
  await cache.put(keyOf(0), "changed");
  assertEquals([await cache.getText(keyOf(0)), await cache.get("new")], ["changed", null]);
  assertEquals(await client.counters("sessions").add("small", 1), 1n);
  await client.counters("sessions").delete("small");

  await cache.delete(keyOf(0));
  for (const key of (await cache.keys()).keys) await cache.put(key, "v", { ttlMs: 1 });
  await poll(async () => await broker.metric(GAUGE) === 0);
  await cache.put("new", "v");
});

Deno.test("with a full key memory, existing counters still work", async () => {
  const env = { FELIX_KEY_MEMORY_BYTES: "100000" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker);
  const counters = client.counters("sessions");
  await fill((key) => counters.add(key, 1));
  assertEquals(await counters.add(keyOf(0), 1), 2n);
  await counters.delete(keyOf(0));
  for (let at = 0; at < 9; at++) await counters.add(keyOf(at), 1, { ttlMs: 1 });
  await poll(async () => await broker.metric(GAUGE) === 0);
});
