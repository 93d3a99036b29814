// End-to-end smoke test: publish, subscribe, cache. Detailed tests are next to each module.

import { assert, assertEquals } from "@std/assert";
import { ScriptedBroker } from "../tests/scripted/scripted_broker.ts";
import { connectTo } from "./testing/fixture.ts";
import { test } from "../tests/scripted/virtual_time.ts";

test("a client publishes, subscribes and uses a cache", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  const first = await orders.publish("a");
  assertEquals(first.offset, 0n);
  await using subscription = await orders.subscribe({ start: "earliest" });
  await orders.publishBatch(["b", "c"]);
  const texts: string[] = [];
  for await (const event of subscription) {
    texts.push(event.text());
    if (texts.length === 3) break;
  }
  assertEquals(texts, ["a", "b", "c"]);
  const sessions = client.cache("sessions");
  await sessions.put("k", "v");
  assertEquals(await sessions.getText("k"), "v");
  assertEquals(await sessions.get("none"), null);
  assert(!client.closed);
});
