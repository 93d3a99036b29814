// Subscriptions that resume from a checkpoint at a real broker (spec/client.md §8).

import { InvalidArgumentError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

/** What release 0.11.0 returned after it had read one record in each of the shards 0 to 4. */
const SAVED = '{"v":1,"stream":"wide",' +
  '"next":{"0":"1","1":"1","2":"1","3":"1","4":"1","5":"0","6":"0","7":"0"},' +
  '"logIds":{"0":"0","1":"0","2":"0","3":"0","4":"0","5":"0","6":"0","7":"0"}}';

Deno.test("a checkpoint that release 0.11.0 saved stays valid", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = client.stream("wide");
  for (let shard = 0; shard < 8; shard++) {
    await stream.publishBatch([`${shard}a`, `${shard}b`], { shard });
  }
  const resume = JSON.parse(SAVED);
  await using reader = await stream.subscribe({ start: "earliest", resume });
  assertEquals(JSON.stringify(reader.checkpoint()), SAVED);
  const texts: string[] = [];
  for await (const event of reader) if (texts.push(event.text()) === 11) break;
  assertEquals(texts.sort().join(" "), "0b 1b 2b 3b 4b 5a 5b 6a 6b 7a 7b");
  const bounded = await stream.subscribe({ resume, shard: 4, end: 2n });
  assertEquals(await Array.fromAsync(bounded, (event) => event.text()), ["4b"]);
});

Deno.test("a checkpoint does not pass events that the buffer has dropped", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = client.stream("events");
  await using reader = await stream.subscribe({ buffer: { maxEvents: 1, overflow: "dropOld" } });
  await poll(async () => await stream.publish("x") && reader.stats.dropped > 0n);
  assertEquals(reader.checkpoint().next, { 0: "0" });
});

Deno.test("an in-memory stream has an empty checkpoint, and no position is guessed", async () => {
  await using broker = await DevBroker.start();
  await using client = await connectTo(broker);
  const stream = client.stream("wide");
  await using first = await stream.subscribe();
  await stream.publish("old");
  await first.next();
  const resume = first.checkpoint();
  assertEquals(resume, { v: 1, stream: "wide", next: {} });
  await assertRejects(() => stream.subscribe({ resume }), InvalidArgumentError, "in-memory");

  const withOffset = () => stream.subscribe({ resume: { ...resume, next: { 0: "0" } }, shard: 0 });
  await assertRejects(withOffset, InvalidArgumentError, "wide is an in-memory stream");
  assertEquals(client.metrics().subscribe.active, 8, "the refused subscription is closed");

  await using second = await stream.subscribe({ resume, start: "latest" });
  await stream.publish("new");
  assertEquals((await second.next())?.text(), "new");
});
