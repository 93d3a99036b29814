// A worker whose connection is reset while records are on their way to it (spec/jobs.md §4).

import { assertEquals } from "@std/assert";
import { delayRelay } from "../support/delay_relay.ts";
import { connectTo } from "../support/dev_client.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

Deno.test("a member whose response is lost does not wait for that claim to expire", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using direct = await connectTo(broker);
  await using relay = await delayRelay(broker.port, 2);
  const address = `127.0.0.1:${relay.port}`;
  const route = { transport: "tcp", addresses: address, mapAddress: () => address } as const;
  await using client = await connectTo(broker, route);
  const stream = direct.stream("events");
  const attempts: number[] = [];
  await using _member = client.group("events", "view", { ordered: true })
    .consume((claim) => attempts.push(claim.attempts), { waitMs: 20_000, visibilityMs: 300_000 });
  await poll(async () => (await stream.groups())[0]?.waiting === 1);
  relay.limit(8);
  await stream.publishBatch(["first", "second"]);
  await poll(async () => (await stream.groups())[0]?.inFlight === 1);
  await sleep(100);
  relay.limit(Infinity);
  relay.reset();
  await poll(() => attempts.length === 2);
  assertEquals(attempts, [1, 1]);
});
