// No call silently covers one shard of several (spec/client.md §7.5): an implied shard 0 is warned
// of, and a `Date` is a position in every shard.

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
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  return DevBroker.start({ durable: true, catalog });
}

type Use = (stream: StreamHandle) => Promise<unknown>;

/** The warnings of a new client that makes a call `times` times, and closes at once. */
async function warningsOf(broker: DevBroker, name: string, use: Use, times = 3): Promise<string[]> {
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, warn: (text: string) => warnings.push(text), error() {} };
  await using client = await connectTo(broker, { logger });
  for (let call = 0; call < times; call++) await use(client.stream(name));
  return warnings;
}

async function trim(stream: StreamHandle, choice: { shard?: number }): Promise<unknown> {
  const { next } = await stream.read({ shard: 0 });
  return await stream.trim(0n, { expectedOffset: next, ...choice });
}

const WARNED: readonly (readonly [Use, RegExp])[] = [
  [(stream) => stream.read(), /read returns records of shard 0 only: .*last/],
  [(stream) => stream.offsetAt(EPOCH), /offsetAt searches shard 0 only: .*Date/],
  [(stream) => stream.subscribe({ start: 1n }), /follows shard 0 only: .*checkpoint/],
  [(stream) => stream.subscribe({ end: 1n }), /follows shard 0 only/],
  [(stream) => stream.state("a"), /state looks in shard 0 only: .*key/],
  [(stream) => trim(stream, {}), /trim removes records of shard 0 only/],
  [(stream) => stream.group("g").seek(1n), /seek applies one offset .*Date/],
];

const QUIET: readonly Use[] = [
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

Deno.test("a call that only implies a shard warns once, and names the right call", async () => {
  await using broker = await start();
  await using client = await connectTo(broker);
  await client.stream("s1").publish("a");
  await publishToAll(client.stream("s3"), "a");
  for (const [use, pattern] of WARNED) {
    const warnings = await warningsOf(broker, "s3", use);
    assertEquals(warnings.length, 1, `${use}`);
    assertMatch(warnings[0]!, /^default\/s3 has 3 shards, and /);
    assertMatch(warnings[0]!, pattern);
    assertEquals(await warningsOf(broker, "s3", use, 1), warnings, `${use}`);
    assertEquals(await warningsOf(broker, "s1", use), [], `${use}`);
  }
  for (const use of QUIET) assertEquals(await warningsOf(broker, "s3", use), [], `${use}`);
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
