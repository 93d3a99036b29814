// Checkpoints of subscriptions, and resuming from them (spec/client.md §8; `sharded.*` of §22,
// trap 9 of §23). The scripted broker serves a stream with several shards.

import { assertEquals, assertRejects } from "@std/assert";
import { InvalidArgumentError, NotFoundError, SubscriptionLostError } from "../errors/classes.ts";
import { connectTo } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { accepting, wide } from "../testing/shards.ts";
import type { StreamCheckpoint } from "./checkpoint.ts";
import type { Subscription } from "./subscription.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

async function take(subscription: Subscription, count: number): Promise<string[]> {
  const texts: string[] = [];
  while (texts.length < count) texts.push((await subscription.next())!.text());
  return texts;
}

function at(next: Record<number, string>): StreamCheckpoint {
  return { v: 1, stream: "wide", next };
}

test("a subscription gets all shards' records, each in order [sharded.delivers]", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: wide(3, 5) });
  await using client = await connectTo(broker);
  await using all = await client.stream("wide").subscribe({ start: "earliest" });
  const seen = await take(all, 15);
  for (let shard = 0; shard < 3; shard++) {
    const own = seen.filter((text) => text.startsWith(`${shard}/`));
    assertEquals(own, Array.from({ length: 5 }, (_, n) => `${shard}/${n}`));
  }
  assertEquals(all.checkpoint(), at({ 0: "5", 1: "5", 2: "5" }));
});

test("a subscription to an unknown stream fails with NotFoundError", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { reconnect: { attempts: 1 } });
  await assertRejects(() => client.stream("none").subscribe(), NotFoundError);
  assertEquals(broker.of("subscribe").length, 0);
});

test("a checkpoint includes shards without events [sharded.resumes_per_shard]", async () => {
  const memory = wide(2, 2);
  await using broker = await ScriptedBroker.start({}, { memory });
  await using client = await connectTo(broker);
  const stream = client.stream("wide");
  const first = await stream.subscribe();
  memory.fill("wide", ["0/2"]);
  const checkpoint = first.checkpoint();
  assertEquals(checkpoint, at({ 0: "2", 1: "2" }));
  await first.close();
  await using second = await stream.subscribe({ resume: JSON.parse(JSON.stringify(checkpoint)) });
  assertEquals(await take(second, 1), ["0/2"]);
  assertEquals(second.checkpoint(), at({ 0: "3", 1: "2" }));
});

test("a reader that resumes after every event gets each record once", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: wide(3, 2) });
  await using client = await connectTo(broker);
  const seen: string[] = [];
  let resume: StreamCheckpoint | undefined;
  while (seen.length < 6) {
    const reader = await client.stream("wide").subscribe({ start: "earliest", resume });
    seen.push(...await take(reader, 1));
    await reader.close();
    resume = reader.checkpoint();
  }
  assertEquals(seen.toSorted(), ["0/0", "0/1", "1/0", "1/1", "2/0", "2/1"]);
});

test("start applies only to the shards that a checkpoint lacks", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: wide(2, 2) });
  await using client = await connectTo(broker);
  const stream = client.stream("wide");
  await using all = await stream.subscribe({ resume: at({ 1: "1" }), start: "earliest" });
  assertEquals((await take(all, 3)).toSorted(), ["0/0", "0/1", "1/1"]);
});

test("a subscription to one shard resumes from its part of a checkpoint", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: wide(3, 2) });
  await using client = await connectTo(broker);
  const resume = at({ 0: "0", 2: "1" });
  await using one = await client.stream("wide").subscribe({ resume, shard: 2 });
  assertEquals([await take(one, 1), one.checkpoint()], [["2/1"], at({ 2: "2" })]);
});

test("a checkpoint that does not fit, or conflicts with an option, is refused", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: wide(2, 2) });
  await using client = await connectTo(broker);
  const resume = at({ 0: "1", 1: "1" });
  const malformed = [
    null,
    JSON.stringify(resume),
    { 0: 1n, 1: 1n },
    new Map([[0, 1n]]),
    { ...resume, v: 2 },
    { ...resume, next: ["1", "1"] },
    { ...resume, next: { 0: "1", 1: "1", "01": "1" } },
    { ...resume, logIds: { 0: 7 } },
    ...["", "-1", "1.5", "0x1", 1, `${2n ** 64n}`].map((bad) => at({ 0: "1", 1: bad as string })),
  ];
  const refused: [object, string][] = [
    ...malformed.map((resume): [object, string] => [{ resume }, "must be a checkpoint"]),
    [{ resume: { ...resume, stream: "other" } }, "a checkpoint of other, not of wide"],
    [{ resume: at({ 0: "1", 1: "1", 2: "1" }) }, "the shards of wide are 0 to 1"],
    [{ resume: at({ 0: "1" }) }, "no position in shard 1"],
    [{ resume: at({ 0: "1" }), shard: 1 }, "no position in shard 1"],
    [{ resume, start: 0n }, "excludes an offset"],
    [{ resume, last: 1 }, "excludes last"],
    [{ resume, end: 2n }, "give shard"],
  ];
  for (const [options, message] of refused) {
    const call = () => client.stream("wide").subscribe(options);
    await assertRejects(call, InvalidArgumentError, message);
  }
  assertEquals(broker.of("subscribe").length, 0);
});

test("a lost shard is reported and resumable [sharded.a_lost_shard_is_surfaced]", async () => {
  let refuse = false;
  await using broker = await ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "subscribe" || message.shard !== 1 || !refuse) return false;
      stream.refuse("forbidden", "fatal");
      stream.finish();
      return true;
    },
  }, { memory: wide(2, 1) });
  await using client = await connectTo(broker);
  const stream = client.stream("wide");
  await using all = await stream.subscribe({ start: "earliest" });
  assertEquals((await take(all, 2)).toSorted(), ["0/0", "1/0"]);
  refuse = true;
  broker.drop();
  const lost = await assertRejects(() => all.next(), SubscriptionLostError);
  assertEquals(lost.resource?.endsWith("/wide/1"), true);
  refuse = false;
  await stream.publish("meanwhile");
  await using resumed = await stream.subscribe({ resume: all.checkpoint() });
  assertEquals(await take(resumed, 1), ["meanwhile"]);
});

test("a subscription counts a shard's move, and ends when all shards have ended", async () => {
  const script = accepting((events, { shard }, subscription_id) => {
    if (shard === 1 && subscription_id <= 2n) {
      events.send({ type: "shard_moved", subscription_id, generation: 9n });
    }
    events.finish();
  });
  await using broker = await ScriptedBroker.start(script, { memory: wide(2, 0) });
  await using client = await connectTo(broker);
  const all = await client.stream("wide").subscribe();
  assertEquals([await Array.fromAsync(all), all.stats.moves], [[], 1]);
});

test("a subscription resumes only in the log of its checkpoint", async () => {
  await using broker = await ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "subscribe" || message.log_id !== "7") return false;
      stream.refuse("not_found", "fatal");
      stream.finish();
      return true;
    },
  }, { memory: wide(2, 1) });
  await using client = await connectTo(broker);
  const resume = { ...at({ 0: "0", 1: "0" }), logIds: { 1: "7" } };
  await assertRejects(() => client.stream("wide").subscribe({ resume }), NotFoundError);
});
