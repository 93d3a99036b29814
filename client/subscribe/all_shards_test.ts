// One subscription over all shards of a stream (spec/client.md §7.5).

import { assertEquals, assertRejects } from "@std/assert";
import { FelixError } from "../errors/felix_error.ts";
import { connectTo } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { accepting, wide } from "../testing/shards.ts";
import { read } from "../testing/turns.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

test("a subscription reads all shards, in order within each", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: wide(3, 5) });
  await using client = await connectTo(broker);
  const stream = client.stream("wide");
  await using all = await stream.subscribe({ start: "earliest" });
  const { shard, startOffset, liveOffset } = all;
  assertEquals([shard, startOffset, liveOffset], [-1, null, null]);
  const seen = new Map<number, [bigint | null, string][]>();
  for (let n = 0; n < 15; n++) {
    const event = (await all.next())!;
    seen.set(event.shard, [...seen.get(event.shard) ?? [], [event.offset, event.text()]]);
  }
  await all.caughtUp;
  for (const [number, events] of seen) {
    assertEquals(events, events.map((_, n) => [BigInt(n), `${number}/${n}`]));
  }
  assertEquals([seen.size, all.position, all.stats.delivered], [3, null, 15n]);
  await stream.publish("live", { key: "b" });
  assertEquals(await read(all, 1), ["live"]);
});

test("a subscription with `shard` reads only one shard", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: wide(3, 4) });
  await using client = await connectTo(broker);
  const stream = client.stream("wide");
  await using second = await stream.subscribe({ start: "earliest", shard: 1 });
  assertEquals([second.shard, await read(second, 4)], [1, ["1/0", "1/1", "1/2", "1/3"]]);
  await using first = await stream.subscribe({ start: 2n, shard: 0 });
  assertEquals([first.shard, await read(first, 2), first.position], [0, ["0/2", "0/3"], 3n]);
  assertEquals(broker.of("subscribe").length, 2);
});

test("the shards of a subscription share one buffer limit", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: wide(4, 50) });
  await using client = await connectTo(broker);
  const buffer = { maxEvents: 8 };
  await using all = await client.stream("wide").subscribe({ start: "earliest", buffer });
  const texts = await read(all, 200);
  assertEquals(new Set(texts).size, 200);
});

test("a failed shard ends the subscription after the buffered events", async () => {
  const taken = Promise.withResolvers<void>();
  const script = accepting(async (events, { shard = 0 }) => {
    events.texts([`from ${shard}`], 0);
    if (shard !== 1) return;
    await taken.promise;
    events.texts(["the last"], 1);
    events.send({ type: "error", message: "gone", code: "forbidden", retry: "fatal" });
    events.finish();
  });
  await using broker = await ScriptedBroker.start(script, { memory: wide(3, 0) });
  await using client = await connectTo(broker);
  await using all = await client.stream("wide").subscribe();
  assertEquals((await read(all, 3)).toSorted(), ["from 0", "from 1", "from 2"]);
  taken.resolve();
  assertEquals(await read(all, 1), ["the last"]);
  const error = await assertRejects(() => all.next(), FelixError);
  assertEquals([error.code, all.closed, await all.next()], ["forbidden", true, null]);
});

test("a subscription ends when all its shards have ended", async () => {
  const script = accepting((events, { shard = 0 }) => {
    events.texts([`from ${shard}`], 0);
    events.finish();
  });
  await using broker = await ScriptedBroker.start(script, { memory: wide(2, 0) });
  await using client = await connectTo(broker);
  const texts: string[] = [];
  for await (const event of await client.stream("wide").subscribe()) texts.push(event.text());
  assertEquals(texts.toSorted(), ["from 0", "from 1"]);
});
