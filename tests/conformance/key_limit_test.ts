// One length limit for cache, counter and state keys (spec/semantics.md §6.1).

import { FelixError } from "@felix/client/errors";
import type { FelixClient } from "@felix/client";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";

const writesOf = (client: FelixClient): ((key: string) => Promise<unknown>)[] => [
  (key) => client.cache("sessions").put(key, "v"),
  (key) => client.cache("sessions").putIf(key, "v", "absent"),
  (key) => client.counters("sessions").add(key, 1),
  (key) => client.stream("events").commit("e", { changes: { [key]: "v" } }),
];

Deno.test("new keys have at most 65,535 bytes, and longer stored keys stay readable", async () => {
  const long = "é".repeat(32_768);
  const env = { FELIX_MAX_KEY_BYTES: "70000" };
  await using broker = await DevBroker.start({
    durable: true,
    env,
  });
  {
    await using client = await connectTo(broker);
    for (const write of writesOf(client)) await write(long);
  }
  env.FELIX_MAX_KEY_BYTES = "";
  await broker.restart();
  await using client = await connectTo(broker);
  for (const write of writesOf(client)) {
    assertEquals((await assertRejects(() => write(long), FelixError)).brokerCode, "limit_exceeded");
    await write("k".repeat(65_535));
  }
  assertEquals(await client.cache("sessions").getText(long), "v");
  assertEquals(await client.counters("sessions").get(long), 1n);
  assertEquals((await client.stream("events").state(long)).value?.length, 1);
  assertEquals((await client.cache("sessions").delete(long))?.length, 1);
});
