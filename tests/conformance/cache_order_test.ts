// One client's calls on a key keep their order without waiting for each other, also through
// refusals and beside a `clear` (spec/client.md §9).

import { assertEquals, assertGreater, assertLess } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { checkCallOrder } from "../support/key_calls.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { DevBroker } from "../support/servers.ts";

const ROUND_TRIP_MS = 200;

testInMemory("mixed calls on one key take one round trip together", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const transport = broker.transportOver(new Path(ROUND_TRIP_MS));
  await using client = await connectTo(broker, { transport });
  await checkCallOrder(client, "sessions", 1);
  const startMs = performance.now();
  await checkCallOrder(client, "sessions", 20);
  assertLess(performance.now() - startMs, 2 * ROUND_TRIP_MS);
});

testInMemory("a write that a quota refuses is not overtaken by the calls behind it", async () => {
  const env = { FELIX_PRINCIPAL_PUBLISH_MSGS_PER_SEC: "10" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker);
  await checkCallOrder(client, "sessions", 15);
  assertGreater(await broker.metric("felix_quota_refusals_total"), 0);
});

for (const name of ["sessions", "wide"]) {
  testInMemory(`reads and writes go on during the client's own clear (${name})`, async () => {
    await using broker = await DevBroker.start();
    await using near = await connectTo(broker);
    const transport = broker.transportOver(new Path(ROUND_TRIP_MS));
    await using far = await connectTo(broker, { transport });
    const cache = far.cache(name);
    const length = 11_000 * await cache.shards();
    const filled = near.cache(name);
    await Promise.all(Array.from({ length }, (_, n) => filled.put(`${n}`, "old")));
    await cache.get("0");

    const cleared = cache.clear();
    const calls = [cache.get("9998"), cache.put("9999", "new"), cache.getText("9999")];
    assertEquals(await Promise.race([Promise.all(calls), cleared]), [null, undefined, "new"]);
    assertEquals(await filled.get("9998"), null);
    assertEquals(await cleared, length);
    assertEquals((await filled.keys()).keys, ["9999"]);
  });
}
