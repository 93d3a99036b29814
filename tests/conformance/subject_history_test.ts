// History and live delivery agree (spec/client.md §7.7): however records were written, reading
// the history and following from its end gives what a subscriber from the start gets.

import type { FelixEvent, StoredRecord, StreamHandle } from "@felix/client";
import { InvalidArgumentError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { connectTo } from "../support/dev_client.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { DevBroker } from "../support/servers.ts";

/** Matches every reader, and ends each shard's records in a comparison. */
const END = "end";
const SHARDS = [1, 2, 3, 4];
const RUNS = 24;

type Write = (stream: StreamHandle, subjects: string[], shard: number) => Promise<unknown>;
const each = (one: (stream: StreamHandle, subject: string, shard: number) => Promise<unknown>) =>
  ((stream, subjects, shard) => Promise.all(subjects.map((it) => one(stream, it, shard)))) as Write;
const recordsOf = (subjects: string[]) => subjects.map((subject) => ({ subject, payload: "x" }));

const WRITES: Readonly<Record<string, Write>> = {
  subject: each((stream, subject) => stream.publish("x", { subject })),
  key: each((stream, subject, shard) => stream.publish("x", { subject, key: `k${shard}` })),
  // A Kafka producer's record is like this one: it has a key, and its client chose the shard.
  shard: each((stream, recordKey, shard) => stream.publish("x", { recordKey, shard })),
  recordKey: each((stream, recordKey) => stream.publish("x", { recordKey })),
  spread: each((stream, recordKey) => stream.publish("x", { recordKey, spread: true })),
  plain: each((stream, key) => stream.publish("x", { key })),
  commit: (stream, _, shard) => stream.commit("x", { shard }),
  batch: (stream, subjects) => stream.publishBatch(recordsOf(subjects), { key: subjects[0]! }),
  many: (stream, subjects) => stream.publishMany(recordsOf(subjects)),
  noise: (stream, _, shard) => stream.publishBatch(recordsOf(Array(300).fill("z")), { shard }),
  async producer(stream, subjects) {
    await using producer = await stream.producer();
    for (const subject of subjects) await producer.publish("x", { subject });
  },
  async batcher(stream, subjects) {
    await using batcher = stream.batcher();
    await Promise.all(recordsOf(subjects).map((record) => batcher.add(record)));
  },
};

const words = fc.constantFrom("a", "b");
const dotted = (token: fc.Arbitrary<string>, last: fc.Arbitrary<string>) =>
  fc.tuple(fc.array(token, { maxLength: 1 }), last).map((tokens) => tokens.flat().join("."));
const writes = fc.array(
  fc.tuple(
    fc.constantFrom(...Object.keys(WRITES)),
    fc.array(dotted(words, words), { minLength: 1, maxLength: 5 }),
    fc.nat(),
  ),
  { minLength: 3, maxLength: 8 },
);
const star = fc.oneof(words, fc.constant("*"));
const programs = fc.record({
  shards: fc.constantFrom(...SHARDS),
  filters: fc.array(dotted(star, fc.oneof(star, fc.constant(">"))), { minLength: 1, maxLength: 2 }),
  last: fc.integer({ min: 1, max: 8 }),
  before: writes,
  during: writes,
});
type Program = typeof programs extends fc.Arbitrary<infer Value> ? Value : never;
type Seen = StoredRecord | FelixEvent;

/** Reads a history, and returns it with the events that follow it. */
type Reader = (
  stream: StreamHandle,
  subjects: string[],
) => Promise<readonly [readonly Seen[], AsyncIterable<Seen>]>;

const readThenFollow: Reader = async (stream, subjects) => {
  const { records, checkpoint } = await stream.read({ subjects, last: Infinity });
  return [records, await stream.subscribe({ subjects, resume: checkpoint })];
};

function placesOf(records: readonly Seen[]): string[] {
  return records.map(({ shard, offset, subject }) => `${shard}:${offset}:${subject}`);
}

/** The records in each shard, in order. */
function byShard(records: readonly Seen[]): string[] {
  return placesOf(records.toSorted((one, other) => one.shard! - other.shard!));
}

async function untilEnd(events: AsyncIterable<Seen>, shards: number): Promise<Seen[]> {
  const seen: Seen[] = [];
  for await (const event of events) {
    if (event.subject !== END) seen.push(event);
    else if (--shards === 0) break;
  }
  return seen;
}

async function compare(stream: StreamHandle, program: Program, reader: Reader): Promise<void> {
  const { shards, filters, last, before, during } = program;
  const write = async (steps: Program["before"]) => {
    for (const [way, keys, shard] of steps) await WRITES[way]!(stream, keys, shard % shards);
  };
  const subjects = [...filters, END];
  const live = untilEnd(await stream.subscribe({ subjects }), shards);
  await write(before);
  const all = (await stream.read({ subjects, last: Infinity })).records;
  const newest = (await stream.read({ subjects, last })).records;
  const fromNewest = untilEnd(await stream.subscribe({ subjects, last }), shards);
  const page = await stream.read({ subjects: filters }).catch((error) => error.code as string);
  const [[history, rest]] = await Promise.all([reader(stream, subjects), write(during)]);
  for (let shard = 0; shard < shards; shard++) await stream.publish("", { subject: END, shard });
  const [expected, followed, resumed] = await Promise.all([
    live,
    untilEnd(rest, shards),
    fromNewest,
  ]);

  assertEquals(placesOf(resumed.slice(0, newest.length)), placesOf(newest));
  assertEquals(byShard([...history, ...followed]), byShard(expected));
  assertEquals(byShard(newest), byShard(all.slice(-last)));
  assertEquals(byShard([...all.slice(0, -last), ...resumed]), byShard(expected));
  if (typeof page === "string") return assert(page === "invalid_argument" && shards > 1, page);
  assertEquals(byShard(page.records.map((it) => ({ ...it, shard: page.shard! }))), byShard(all));
}

/** Compares `reader` with a live subscriber on generated programs, each on a stream of its own. */
async function compareAll(reader: Reader, seed?: number): Promise<void> {
  const samples = await fc.sample(programs, { numRuns: RUNS, ...seed !== undefined && { seed } });
  await using broker = await start(samples.map(({ shards }) => shards));
  await using client = await connectTo(broker);
  for (const [at, program] of samples.entries()) {
    await compare(client.stream(`s${at}`), program, reader).catch((error) => {
      error.message += `\nin ${JSON.stringify(program)}`;
      throw error;
    });
  }
}

function start(shardCounts: readonly number[]): Promise<DevBroker> {
  const streams = shardCounts.map((shards, at) => ({ name: `s${at}`, shards, durable: true }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  return DevBroker.start({ durable: true, catalog });
}

Deno.test("history and what follows it are what a live subscriber gets", () =>
  compareAll(readThenFollow));

Deno.test("the comparison rejects a reader that looks only in the subject's shard", async () => {
  const wrong: Reader = async (stream, subjects) => {
    const [history, rest] = await readThenFollow(stream, subjects);
    const { shard } = await stream.publish("", { key: subjects[0]! });
    return [history.filter((record) => record.shard === shard), rest];
  };
  await assertRejects(() => compareAll(wrong, 1), Error, "Expected values to be");
});

const codeOf = (call: Promise<unknown>) => call.then(() => "accepted", (error) => error.code);

Deno.test("a call that would miss another shard's records is refused", async () => {
  await using broker = await start([4]);
  await using client = await connectTo(broker);
  const [stream, subjects] = [client.stream("s0"), ["a"]];
  const { shard } = await stream.publish("x", { subject: "a" });
  const { next } = await stream.read({ subjects });
  await stream.publish("x", { subject: "a", shard: (shard! + 1) % 4 });
  const calls = [
    () => stream.read({ subjects }),
    () => stream.read({ subjects, from: next }),
    () => stream.subscribe({ subjects, start: next }),
    () => stream.subscribe({ subjects, end: next }),
    ...[0, 1.5, NaN].map((last) => () => stream.read({ last })),
    () => stream.read({ last: 1, from: 0n }),
    () => stream.read({ last: 1, end: 1n }),
    () => stream.subscribe({ last: 1, start: "earliest" }),
  ];
  for (const call of calls) assertEquals(await codeOf(call()), "invalid_argument", `${call}`);
});

Deno.test("a refused read names the options that page through every match", async () => {
  await using broker = await start([3]);
  await using client = await connectTo(broker);
  const [stream, subjects] = [client.stream("s0"), ["a"]];
  for (let at = 0; at < 6; at++) await stream.publish(`${at}`, { subject: "a", shard: at % 3 });
  const advice = "each of the shards 0 to 2 with shard and from";
  await assertRejects(() => stream.read({ subjects }), Error, advice);
  let seen = "";
  for (const shard of [0, 1, 2]) {
    for (let from = 0n, isEnd = false; !isEnd;) {
      const page = await stream.read({ subjects, shard, from, maxRecords: 1 });
      seen += page.records.map((record) => record.text()).join();
      [from, isEnd] = [page.next, page.isEnd!];
    }
  }
  assertEquals(seen, "031425");
});

Deno.test("a history that exceeds the buffer comes in order, before new records", async () => {
  await using broker = await start([4]);
  await using client = await connectTo(broker);
  const stream = client.stream("s0");
  for (let at = 0; at < 20; at++) {
    await stream.publish(new Uint8Array(100_000), { subject: "a", shard: 3 - Math.floor(at / 5) });
  }
  const options = { subjects: ["a"], last: 18 };
  const { records } = await stream.read(options);
  const small = { ...options, buffer: { maxEvents: 1 } };
  await using reader = await stream.subscribe(small);
  const { offset } = await stream.publish("", { subject: "a", shard: 3 });
  const seen: Seen[] = [];
  for await (const event of reader) if (seen.push(event) > options.last) break;
  assertEquals(placesOf(seen), [...placesOf(records), `3:${offset}:a`]);
});

Deno.test("the newest records are found far back, within limits, and after a trim", async () => {
  await using broker = await start([1]);
  await using client = await connectTo(broker);
  const stream = client.stream("s0");
  const offsets = async (options: object) => {
    const { records, isEnd } = await stream.read({ subjects: ["a"], last: 3, ...options });
    return [...records.map(({ offset }) => Number(offset)), isEnd];
  };
  assertEquals(await offsets({}), [true]);
  for (let at = 0; at < 5; at++) await stream.publish(new Uint8Array(1.5e6), { subject: "a" });
  for (let at = 0; at < 12; at++) await stream.publishBatch(recordsOf(Array(1000).fill("z")));
  assertEquals(await offsets({}), [2, 3, 4, true]);
  assertEquals(await offsets({ subjects: ["*"], end: 6n }), [3, 4, 5, true]);
  assertEquals(await offsets({ maxBytes: 3.5e6 }), [3, 4, false]);
  assertEquals(await offsets({ subjects: undefined, last: 1 }), [12_004, true]);
  await stream.trim(4n, { expectedOffset: 12_005n });
  assertEquals(await offsets({}), [4, true]);
  await using reader = await stream.subscribe({ subjects: ["a"], last: 2 });
  assertEquals(reader.checkpoint().next, { 0: "4" });
  const { logId } = await stream.read({ last: 1 });
  assertEquals(await codeOf(stream.read({ last: 1, logId: `9${logId}` })), "not_found");
});

Deno.test("a page of the newest records says whether there may be older matches", async () => {
  await using broker = await start([2]);
  await using client = await connectTo(broker);
  const stream = client.stream("s0");
  const mayHaveOlder = async (options: object) =>
    (await stream.read({ subjects: ["a"], last: Infinity, ...options })).mayHaveOlder;
  assertEquals(await mayHaveOlder({}), undefined);
  await stream.publishBatch(recordsOf(["z", "a", "a", "a"]), { shard: 1 });
  for (const last of [Infinity, 4]) assertEquals(await mayHaveOlder({ last }), undefined);
  for (const options of [{ last: 2 }, { last: 2, shard: 1 }, { maxBytes: 1 }]) {
    assertEquals(await mayHaveOlder(options), true);
  }
  await stream.trim(1n, { shard: 1, expectedOffset: 4n });
  assertEquals([await mayHaveOlder({}), await mayHaveOlder({ shard: 0 })], [true, undefined]);
});

Deno.test("a condition refuses the checkpoint of a page that may lack some of all", async () => {
  await using broker = await start([1]);
  await using client = await connectTo(broker);
  const stream = client.stream("s0");
  const subjects = ["a"];
  const publishAfter = async (options: { last: number; maxBytes?: number }) => {
    const since = (await stream.read({ subjects, ...options })).checkpoint!;
    return await stream.publish("x", { subject: "a", ifUnchanged: { subjects, since } });
  };
  const isRefused = (options: { last: number; maxBytes?: number }) =>
    assertRejects(() => publishAfter(options), InvalidArgumentError, "a finite last");
  for (const _ of [1, 2]) await publishAfter({ last: Infinity });
  await isRefused({ last: Infinity, maxBytes: 1 });
  await stream.trim(1n, { expectedOffset: 2n });
  await isRefused({ last: Infinity });
  const { checkpoint } = await stream.read({ subjects, last: Infinity });
  const { offset } = await publishAfter({ last: 10 });
  await using resumed = await stream.subscribe({ resume: JSON.parse(JSON.stringify(checkpoint)) });
  assertEquals((await resumed[Symbol.asyncIterator]().next()).value?.offset, offset);
  assertEquals(resumed.checkpoint().isPartial, undefined);
});

testInMemory("only the call's own timeout ends a search that makes progress", async () => {
  await using broker = await start([1]);
  await using near = await connectTo(broker);
  for (let at = 0; at < 8; at++) {
    await near.stream("s0").publish(new Uint8Array(2.5e6), { subject: "a" });
  }
  const transport = broker.transportOver(new Path(200));
  await using client = await connectTo(broker, { transport, requestTimeoutMs: 1500 });
  const stream = client.stream("s0");
  const options = { subjects: ["a"], last: 8 };
  const startedMs = performance.now();
  assertEquals((await stream.read(options)).records.length, 8);
  assert(performance.now() - startedMs > 1500);
  await using subscription = await stream.subscribe(options);
  assertEquals(subscription.startOffset, 0n);
  assertEquals(await codeOf(stream.read({ ...options, timeoutMs: 1500 })), "timeout");
});
