// No call silently covers one shard of several (spec/client.md §7.5): an implied shard 0 is
// refused, a batch stays in one shard, and a `Date` is a position in every shard.

import type { FelixEvent, StreamHandle } from "@felix/client";
import { InvalidArgumentError } from "@felix/client/errors";
import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const SHARDS = [0, 1, 2];
const EPOCH = new Date(0);

function start(): Promise<DevBroker> {
  const streams = [1, 3].map((shards) => ({ name: `s${shards}`, shards, durable: true }));
  const caches = [{ name: "c3", shards: 3 }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };
  return DevBroker.start({ durable: true, catalog });
}

type Use = (stream: StreamHandle) => Promise<unknown>;

async function trim(stream: StreamHandle, choice: { shard?: number }): Promise<unknown> {
  const { next } = await stream.read({ shard: 0 });
  return await stream.trim(0n, { expectedOffset: next, ...choice });
}

const REFUSED: readonly (readonly [Use, RegExp])[] = [
  [(stream) => stream.read(), /a page belongs to one: .*last/],
  [(stream) => stream.offsetAt(EPOCH), /own offsets: .*Date/],
  [(stream) => stream.subscribe({ start: 1n }), /an offset belongs to one: .*checkpoint/],
  [(stream) => stream.subscribe({ end: 1n }), /an offset belongs to one/],
  [(stream) => stream.state("a"), /own state: .*key/],
  [(stream) => trim(stream, {}), /an offset belongs to one: pass shard/],
  [(stream) => stream.group("g").seek(1n), /an offset for each shard.*Date/],
  [(stream) => stream.group("o", { ordered: true }).seek(0n), /an offset for each shard/],
];

const ACCEPTED: readonly Use[] = [
  (stream) => stream.read({ shard: 0 }),
  (stream) => stream.read({ last: 1 }),
  (stream) => stream.read({ subjects: ["a"] }),
  (stream) => stream.offsetAt(EPOCH, { shard: 0 }),
  (stream) => stream.subscribe({ start: 1n, shard: 0 }),
  (stream) => stream.subscribe({ start: EPOCH }),
  (stream) => stream.state("a", { key: "k" }),
  (stream) => trim(stream, { shard: 0 }),
  (stream) => stream.group("g").seek({ 0: 1n, 1: 1n }),
  (stream) => stream.group("g", { shards: 1 }).seek(1n),
];

async function publishToAll(stream: StreamHandle, text: string): Promise<void> {
  for (const shard of SHARDS) await stream.publish(text, { shard });
}

Deno.test("a call that only implies a shard is refused, and names the right call", async () => {
  await using broker = await start();
  await using client = await connectTo(broker);
  await client.stream("s1").publish("a");
  await publishToAll(client.stream("s3"), "a");
  for (const [use, pattern] of REFUSED) {
    await using fresh = await connectTo(broker);
    for (const caller of [fresh, client]) {
      const { message } = await assertRejects(() => use(caller.stream("s3")), InvalidArgumentError);
      assertMatch(message, /^default\/s3 has 3 shards, and /);
      assertMatch(message, pattern);
      await use(caller.stream("s1"));
    }
  }
  const wide = client.stream("s3");
  await assertRejects(() => wide.trim(1n, { expectedOffset: 1n }), InvalidArgumentError);
  assertEquals([(await wide.read({ last: 9 })).records.length, await wide.groups()], [3, []]);
  for (const use of ACCEPTED) await use(wide);
});

Deno.test("a watch of several shards refuses one offset for all", async () => {
  await using broker = await start();
  await using client = await connectTo(broker);
  const cache = client.cache("c3");
  await assertRejects(
    () => cache.watch({ prefix: "", from: 0n }),
    InvalidArgumentError,
    "3 shards",
  );
  await using _shard = await cache.watch({ prefix: "", from: 0n, shard: 1 });
  await using _key = await cache.watch({ key: "k", from: 0n });
});

const NAMES = [..."abcdefgh"];
const BY_SUBJECT = NAMES.map((subject) => ({ payload: subject, subject }));
const BY_KEY = NAMES.map((key) => ({ payload: key, key }));

Deno.test("a batch whose records select several shards is refused unsent", async () => {
  await using broker = await start();
  await using client = await connectTo(broker);
  const batches: Use[] = [
    (stream) => stream.publishBatch(BY_SUBJECT, { id: "1", dedupeMs: 1000 }),
    (stream) => stream.publishBatch(BY_SUBJECT),
    (stream) => stream.publishBatch(["plain", ...BY_KEY]),
    (stream) => stream.publishBatch(BY_SUBJECT, { delayMs: 1 }),
    async (stream) => (await stream.producer()).publishBatch(BY_SUBJECT),
    async (stream) => (await stream.producer()).publishBatches([["plain"], BY_SUBJECT]),
  ];
  const conditional: Use = (stream) => stream.publishBatch(BY_SUBJECT, { expectedOffset: 0n });
  for (const use of [conditional, ...batches]) {
    await using fresh = await connectTo(broker);
    for (const caller of [fresh, client]) {
      await assertRejects(() => use(caller.stream("s3")), InvalidArgumentError, "use publishMany");
    }
    await use(fresh.stream("s1"));
  }
  const wide = client.stream("s3");
  assertEquals((await wide.read({ last: 9 })).records, []);
  for (const choice of [{ key: "k" }, { shard: 2 }]) await wide.publishBatch(BY_SUBJECT, choice);
});

Deno.test("a batch and a batcher route by a record's own key", async () => {
  await using broker = await start();
  await using client = await connectTo(broker);
  const wide = client.stream("s3");
  await using batcher = wide.batcher();
  for (const record of BY_KEY) {
    const { shard } = await wide.publish("", { key: record.key });
    assertEquals((await wide.publishBatch(["plain", record])).shard, shard);
    assertEquals((await batcher.add(record)).shard, shard);
  }
});

/** Gives each shard another offset for the returned time. Shard 2 has no record after it. */
async function fillAroundTime(stream: StreamHandle): Promise<Date> {
  for (const shard of SHARDS) await stream.publishBatch(Array(shard + 1).fill("old"), { shard });
  await sleep(20);
  const time = new Date();
  await sleep(20);
  for (const shard of [0, 1]) await stream.publish("new", { shard });
  return time;
}

/** The records up to `end` in each shard, as `shard:text`. */
async function untilEnds(events: AsyncIterable<FelixEvent>): Promise<string[]> {
  const seen: string[] = [];
  let open = SHARDS.length;
  for await (const event of events) {
    if (event.text() !== "end") seen.push(`${event.shard}:${event.text()}`);
    else if (--open === 0) break;
  }
  return seen.sort();
}

Deno.test("a subscription starts at a Date in every shard", async () => {
  await using broker = await start();
  await using client = await connectTo(broker);
  const stream = client.stream("s3");
  const time = await fillAroundTime(stream);
  const plain = await stream.subscribe({ start: time });
  const resume = { v: 1, stream: "s3", next: { 2: "2" } } as const;
  const resumed = await stream.subscribe({ start: time, resume });
  assertEquals(plain.checkpoint().next, { 0: "1", 1: "2", 2: "3" });
  await publishToAll(stream, "end");
  assertEquals(await untilEnds(plain), ["0:new", "1:new"]);
  assertEquals(await untilEnds(resumed), ["0:new", "1:new", "2:old"]);
  await assertRejects(() => stream.subscribe({ start: new Date(NaN) }), InvalidArgumentError);
  await assertRejects(() => stream.subscribe({ start: time, last: 1 }), InvalidArgumentError);
});

Deno.test("a group seeks to a Date in every shard, also in one that a trim emptied", async () => {
  await using broker = await start();
  await using client = await connectTo(broker);
  const stream = client.stream("s3");
  const time = await fillAroundTime(stream);
  const group = stream.group("g");
  assertEquals((await group.seek(time)).map(({ offset }) => offset), [1n, 2n, 3n]);
  await stream.trim(3n, { shard: 2, expectedOffset: 3n });
  await stream.trim(4n, { shard: 2, expectedOffset: 4n });
  const last = stream.group("h", { shards: 2 });
  assertEquals(await last.seek(time), [{ shard: 2, offset: 4n, moved: true }]);
  await assertRejects(() => group.seek(new Date(NaN)), InvalidArgumentError);
});

testInMemory("a record that arrives while a Date is looked up is not skipped", async () => {
  await using broker = await start();
  await using near = await connectTo(broker);
  await using far = await connectTo(broker, { transport: broker.transportOver(new Path(200)) });
  for (let delayMs = 0; delayMs <= 1200; delayMs += 100) {
    await sleep(10);
    const time = new Date();
    const [subscription, [position], { offset }] = await Promise.all([
      far.stream("s1").subscribe({ start: time }),
      far.group("s1", "g").seek(time),
      sleep(delayMs).then(() => near.stream("s1").publish("a")),
    ]);
    assertEquals([subscription.startOffset, position!.offset], [offset, offset], `${delayMs} ms`);
    await subscription.close();
  }
});
