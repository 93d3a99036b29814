// Streams and caches with a schema or a codec (spec/client.md §21).

import { assertEquals, assertLess, assertMatch, assertRejects, assertThrows } from "@std/assert";
import {
  FelixError,
  InvalidArgumentError,
  OffsetMismatchError,
  TimeoutError,
} from "@felix/client/errors";
import type { FelixClient, JobSchema } from "@felix/client";
import { z } from "zod";
import { connectTo } from "../support/dev_client.ts";
import { testInMemory } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

const schema = z.object({ n: z.number() });
/** Takes `n` milliseconds, and refuses 13. */
const slowSchema = schema.refine(({ n }) => sleep(n).then(() => n !== 13));
const INVALID = '{"n":"one"}';

Deno.test("every way to publish stores plain JSON, and every way to read decodes it", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = client.stream("events", { schema });
  await stream.publish({ n: 0 });
  await stream.publishBatch([{ n: 1 }]);
  await stream.publishMany([{ data: { n: 2 }, key: "k" }]);
  {
    await using producer = await stream.producer();
    await producer.publish({ n: 3 });
    await producer.publishBatches([[{ n: 4 }], [{ n: 5 }]]);
    await using batcher = stream.batcher();
    await batcher.add({ n: 6 });
  }
  await ReadableStream.from([{ n: 7 }]).pipeTo(stream.writable());
  await assertRejects(
    () => stream.publishBatch([{ n: 8 }, { n: "9" } as never]),
    InvalidArgumentError,
    "n",
  );

  const all = Array.from({ length: 8 }, (_, n) => ({ n }));
  const dataOf = ({ data }: { data: { n: number } }) => data;
  const { records } = await stream.read();
  assertEquals(records.map((each) => each.text()), all.map((each) => JSON.stringify(each)));
  assertEquals(records.map(dataOf), all);
  const range = { start: "earliest", end: 8n } as const;
  assertEquals(await Array.fromAsync(await stream.subscribe(range), dataOf), all);
  assertEquals(await Array.fromAsync((await stream.subscribe(range)).readable(), dataOf), all);
  assertEquals((await stream.group("g").poll({ maxRecords: 8 })).map(dataOf), all);
  await using first = await stream.subscribe({ start: "earliest" });
  await first.next();
  await using resumed = await stream.subscribe({ resume: first.checkpoint() });
  const reader = resumed.readable().getReader();
  assertEquals((await reader.read()).value?.data, all[1]);
  await stream.routing();
  assertEquals(resumed.checkpoint().next, { 0: "2" }, "a web stream does not read ahead");
});

Deno.test("an invalid record is delivered, and only its data throws", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  await client.stream("events").publishBatch(["no JSON", INVALID, '{"n":1}']);
  const stream = client.stream("events", { schema });
  const [first, second, third] = await Array.fromAsync(
    await stream.subscribe({ start: "earliest", end: 3n }),
  );
  assertEquals(assertThrows(() => first!.data, FelixError).code, "invalid_data");
  assertMatch(assertThrows(() => second!.data, FelixError).message, /offset 1 .*events.* data.n: /);
  assertEquals([second!.text(), third!.data], [INVALID, { n: 1 }]);
});

Deno.test("calls keep their order under an asynchronous schema", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = () => client.stream("events", { schema: slowSchema });
  await Promise.allSettled([40, 13, 20, 0].map((n) => stream().publish({ n })));
  assertEquals((await stream().read()).records.map(({ data }) => data.n), [40, 20, 0]);
  const cache = client.cache("sessions", { schema: slowSchema });
  const [, seen] = await Promise.all([
    cache.put("k", { n: 30 }),
    cache.get("k"),
    cache.delete("k"),
  ]);
  assertEquals([seen, await cache.get("k")], [{ n: 30 }, null]);
});

Deno.test("flush and close wait for a publish that is being validated", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = client.stream("events", { schema: slowSchema });
  const first = stream.publish({ n: 100 });
  await client.flush();
  assertEquals(client.metrics().publish.records, 1n);
  await Promise.all([first, stream.publish({ n: 100 }), client.close()]);
});

Deno.test("a typed cache names an invalid value, and getOrSet replaces it", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const cache = client.cache("sessions", { schema });
  await client.cache("sessions").put("k", INVALID);
  assertMatch((await assertRejects(() => cache.get("k"), FelixError)).message, /"k".* data.n: /);
  assertEquals(await cache.getOrSet("k", () => ({ n: 1 })), { n: 1 });
  const { data, version } = (await cache.entry("k"))!;
  await cache.putIf("k", { n: data.n + 1 }, version);
  assertEquals(await cache.getMany(["k", "none"]), new Map([["k", { n: 2 }]]));
  assertEquals(await cache.delete("k"), { n: 2 });
});

Deno.test("a typed cache hides the entries of locks", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const cache = client.cache("sessions", { schema: slowSchema });
  await using watch = await cache.watch({ prefix: "" });
  await using mirror = await cache.mirror({ prefix: "" });
  await using _lock = await cache.tryLock("a");
  await cache.getOrSet("k", () => ({ n: 1 }));
  const change = await watch.next();
  assertEquals(change?.type === "change" && [change.key, change.data], ["k", { n: 1 }]);
  await poll(() => mirror.has("k"));
  assertEquals([...mirror.entries()], [["k", { n: 1 }]]);
  assertEquals(await Array.fromAsync(cache.entries()), [["k", { n: 1 }]]);
  assertEquals((await cache.keys()).keys, ["k"]);
});

Deno.test("entries goes past the first page of keys, and a codec needs no schema", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const codec = {
    encode: String,
    decode: (bytes: Uint8Array) => BigInt(new TextDecoder().decode(bytes)),
  };
  const cache = client.cache<bigint>("wide", { codec });
  const all = Array.from({ length: 1100 }, (_, n): [string, bigint] => [`k${1000 + n}`, BigInt(n)]);
  await Promise.all([...all, ["other", 0n] as const].map(([key, n]) => cache.put(key, n)));
  assertEquals(await Array.fromAsync(cache.entries({ prefix: "k" })), all);
});

Deno.test("read starts wherever a subscription can, and a wrong key is named", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = client.stream("events");
  await stream.publish("old");
  await sleep(20);
  await stream.publish("new");
  const { records } = await stream.read({ from: "earliest" });
  assertEquals((await stream.read({ from: records[1]!.time! })).records[0]!.text(), "new");
  for (const from of ["latest", new Date(Date.now() + 60_000)] as const) {
    const page = await stream.read({ from });
    assertEquals([page.records, page.next], [[], 2n]);
  }
  const error = await assertRejects(() => stream.publish("x", { key: 7 as never }), FelixError);
  assertMatch(error.message, /key .*\(7\)/);
});

Deno.test("a codec whose decode returns a promise is refused", async () => {
  using _warnings = captureWarnings(DEAD);
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const refusal = "must not return a promise";
  const declared = { encode: String, decode: async () => await Promise.resolve(1) };
  assertThrows(() => client.queue("events", { codec: declared }), InvalidArgumentError, refusal);
  const codec = { encode: String, decode: () => Promise.reject(new Error("unawaited")) };
  const stream = client.stream("events", { codec });
  await assertRejects(() => stream.publish("abc"), InvalidArgumentError, refusal);
  const job = await client.queue("events").add("abc");
  const { records } = await stream.read();
  assertEquals(records.length, 1);
  assertThrows(() => records[0]!.data, FelixError, refusal);
  await using _worker = client.queue("events", { codec }).work(() => {});
  await assertRejects(() => job.result(), FelixError, refusal);
});

Deno.test("what JSON would empty is refused wherever a value is written", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("events");
  const cache = client.cache("sessions", { schema: z.unknown() });
  const data = { to: [new Set(["ada"])] };
  const refused = (write: () => Promise<unknown>) =>
    assertRejects(async () => await write(), InvalidArgumentError, ".to.0 is a Set");
  await refused(() => queue.addMany([{ data: 1 }, { data }]));
  await refused(() => queue.request(data));
  await refused(() => queue.schedule("s", { everyMs: 1000 }, data));
  await refused(() => client.stream("events", { schema: z.unknown() }).publishBatch([1, data]));
  await refused(() => cache.put("k", data));
  await refused(() => cache.getOrSet("k", () => data));
  assertEquals([(await client.stream("events").read()).records, await cache.get("k")], [[], null]);
  await using _worker = queue.work(async (job) => {
    await refused(() => job.children("c", queue, [data]));
    await refused(() => job.restart(data));
  });
  await (await queue.add({ empty: {}, none: null, at: new Date() }, { attempts: 1 })).result();
});

Deno.test("a job whose result JSON would empty completes, and only its result fails", async () => {
  using warnings = captureWarnings();
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("events");
  const claimed = await queue.add(0);
  await (await queue.claim())[0]!.complete({ tags: new Set() });
  await using _worker = queue.work(({ data }) => data ? { offset: 7n } : { tags: new Set() });
  for (const job of [claimed, await queue.add(0)]) {
    await assertRejects(() => job.result(), FelixError, "result.tags is a Set");
    assertEquals((await job.info())!.state, "completed");
  }
  assertEquals([await (await queue.add(1)).result(), warnings.texts], [{ offset: "7" }, []]);
});

Deno.test("schedules, children and restarts store the schema's output", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("events", { schema });
  const wide = (n: number) => ({ n, secret: "s" });
  const stored = new Set<string>();
  await using _worker = queue.work(async (job) => {
    stored.add(JSON.stringify((await queue.job(job.ref).info())!.data));
    if (job.data.n === 0) await job.children("c", queue, [wide(1)]);
    if (job.data.n === 0) await job.restart(wide(2));
  });
  await (await queue.add(wide(0))).result();
  await queue.schedule("s", { everyMs: 1000 }, wide(3));
  await poll(() => stored.size === 4);
  assertEquals([...stored], [0, 1, 2, 3].map((n) => JSON.stringify({ n })));
});

Deno.test("a slow validation delays no other key, and no call beyond its timeout", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const cache = client.cache("sessions", { schema: schema.refine(() => promise) });
  const put = cache.put("slow", { n: 1 });
  assertEquals(await cache.get("other"), null);
  assertEquals(
    (await assertRejects(() => cache.get("slow", { timeoutMs: 20 }), FelixError)).code,
    "timeout",
  );
  const later = [cache.clear(), cache.get("slow")];
  resolve(true);
  assertEquals((await Promise.all([put, ...later]))[2], null);
});

Deno.test("a step keeps what typed calls return", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const cache = client.cache("sessions", { schema });
  await cache.put("k", { n: 1 });
  await client.stream("wide").publishBatch([INVALID, '{"n":2}']);
  const stream = client.stream("wide", { schema });
  const queue = client.queue("events");
  await using _worker = queue.work(async (job) => {
    const found = await job.step("many", () => cache.getMany(["k"]));
    const { records } = await job.step("page", () => stream.read({ shard: 0 }));
    return [
      found.get("k"),
      assertThrows(() => records[0]!.data, FelixError).code,
      records[1]!.data,
    ];
  });
  assertEquals(await (await queue.add({}, { attempts: 1 })).result(), [{ n: 1 }, "invalid_data", {
    n: 2,
  }]);
});

type Write = (client: FelixClient, schema: JobSchema<unknown>, value: unknown) => Promise<unknown>;

const WRITES: Record<string, Write> = {
  stream: (client, schema, value) => client.stream("events", { schema }).publish(value),
  cache: (client, schema, value) => client.cache("sessions", { schema }).put("k", value),
  queue: (client, schema, value) => client.queue("wide", { schema }).add(value),
};

for (const [kind, write] of Object.entries(WRITES)) {
  const storedBy = async (client: FelixClient): Promise<string[]> => {
    if (kind === "cache") return [await client.cache("sessions").getText("k") ?? []].flat();
    const stream = client.stream(kind === "queue" ? "wide" : "events");
    return (await stream.read({ last: 1 })).records.map((record) => record.text());
  };

  Deno.test(`a ${kind} stores its schema's output for the value as it was passed`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    await using client = await connectTo(broker);
    let ids = 0;
    const row = z.object({ name: z.string().trim(), id: z.number().default(() => ++ids) });
    for (const schema of [row, row.refine(() => sleep(1).then(() => true))]) {
      const value = { name: " ada ", passwordHash: "secret" };
      const writing = write(client, schema, value);
      value.name = "bob";
      await writing;
      assertEquals(await storedBy(client), [`{"name":"ada","id":${ids}}`]);
    }
  });

  Deno.test(`a ${kind} refuses an output that does not validate to itself`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    await using client = await connectTo(broker);
    const traps: [JobSchema<unknown>, unknown, string][] = [
      [z.number().transform((euros) => euros * 100), 5, "changes its own output"],
      [z.number().transform((n) => Promise.resolve(n + 1)), 5, "changes its own output"],
      [z.string().transform((text) => text.split(",")), "a,b", "refuses its own output"],
      [z.array(z.number()).transform((all) => new Set(all)), [1], "data is a Set"],
      [z.coerce.bigint(), "12", "the schema's output cannot be encoded"],
      [z.object({ at: z.coerce.date() }), { at: new Date(NaN) }, "data.at is an invalid Date"],
    ];
    for (const [schema, value, expected] of traps) {
      await assertRejects(() => write(client, schema, value), InvalidArgumentError, expected);
    }
    assertEquals(await storedBy(client), []);
  });

  Deno.test(`a ${kind} parses a value only once if its schema changes nothing`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    await using client = await connectTo(broker);
    let parses = 0;
    const dated = z.object({ at: z.coerce.date() }).refine(() => ++parses);
    await write(client, dated, { at: new Date(0) });
    assertEquals(parses, 1);
  });

  Deno.test(`an error of a ${kind} has only the start of the first issues`, async () => {
    await using broker = await DevBroker.start({ durable: true });
    await using client = await connectTo(broker);
    const list = z.array(z.number("long".repeat(1000)));
    const error = await assertRejects(() => write(client, list, Array(500).fill("")), FelixError);
    assertMatch(error.message, /data\.0: long.*data\.9: long.*; and 490 more/);
    assertLess(error.message.length, 4096);
  });
}

testInMemory("adds that share a key keep their order, and others do not wait", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const schema = z.number().refine(async (n) => n === 1 ? await promise : n !== 13);
  const queue = client.queue("events", { schema });
  const key = "7";
  const first = queue.addMany([{ data: 1, key: 7 }, { data: 2, key: "b" }]);
  await assertRejects(() => queue.add(13, { key }), InvalidArgumentError);
  await assertRejects(() => queue.add(0, { key, signal: AbortSignal.timeout(20) }));
  const later = [queue.add(3, { key }), client.queue("events").add(4, { key })];
  await queue.add(5);
  await queue.add(6, { key: "c" });
  resolve(true);
  await Promise.all([first, ...later]);
  const { records } = await client.stream("events").read();
  assertEquals(records.map((record) => record.json()), [5, 6, 1, 2, 3, 4]);
});

Deno.test("an endless validation times out, and no job of its key overtakes it", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const queue = client.queue("events", {
    schema: z.number().refine(async (n) => n > 0 || await promise),
  });
  const slow = assertRejects(() => queue.add(0, { key: "k", timeoutMs: 3000 }), TimeoutError);
  await assertRejects(() => queue.add(9, { key: "k", signal: AbortSignal.abort() }));
  const later = [queue.add(2, { key: "k" }), queue.add(3, { key: "k" })];
  await assertRejects(() => queue.add(8, { key: "k", timeoutMs: 2500 }), TimeoutError);
  await queue.add(1, { key: "other" });
  await Promise.all([slow, ...later]);
  resolve(true);
  await queue.add(4, { key: "k" });
  const { records } = await client.stream("events").read();
  assertEquals(records.map((record) => record.json()), [1, 2, 3, 4]);
});

Deno.test("a slow validation keeps the order of the calls on one id or schedule", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("events", { schema: slowSchema });
  const [same, rule] = [{ id: "a", replace: true }, { everyMs: 3_600_000 }];
  const calls = [200, 0].flatMap((n) => [queue.add({ n }, same), queue.schedule("s", rule, { n })]);
  await Promise.all([...calls, queue.schedule("t", rule, { n: 200 }), queue.unschedule("t")]);
  assertEquals((await queue.job("a").info())?.data, { n: 0 });
  assertEquals((await queue.schedules()).map(({ name, data }) => [name, data]), [["s", { n: 0 }]]);
});

Deno.test("progress that cannot be stored is logged, and its job runs once", async () => {
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (text: string) => warnings.push(text) };
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { logger });
  const queue = client.queue("events");
  await using _worker = queue.work(async (job) => {
    for (const value of [0.5, NaN, new Set(), "x".repeat(5000)]) await job.progress(value);
    return job.attempts;
  });
  const job = await queue.add(0, { attempts: 1 });
  assertEquals([await job.result(), (await job.info())?.progress], [1, 0.5]);
  assertMatch(warnings.join(), /progress was not stored/);
});

Deno.test("workers start no job while close waits for a validation", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("events", { schema: slowSchema });
  await queue.addMany(Array.from({ length: 100 }, () => ({ data: { n: 0 } })));
  let started = 0;
  queue.work(() => (started++, sleep(20)), { concurrency: 1 });
  await poll(() => started > 0);
  const before = started;
  await Promise.all([queue.add({ n: 500 }), client.close()]);
  assertEquals(started, before);
});

Deno.test("close waits for the adds that are being validated", async () => {
  await using broker = await DevBroker.start({ durable: true });
  for (const options of [{}, { key: "k" }]) {
    await using client = await connectTo(broker);
    const queue = client.queue("events", { schema: slowSchema });
    // A closing client opens no connection.
    await queue.counts();
    const adds = [100, 0].map((n) => queue.add({ n }, options));
    await Promise.all([...adds, client.close()]);
  }
});

Deno.test("a typed batch has a subject for each value, under one condition", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = client.stream("events", { schema });
  const values = [{ n: 0 }, { n: 1 }];
  const subjects = ["a.opened", "a.paid"];
  const ifUnchanged = { subjects: ["a.>"], since: (await stream.read({ last: 1 })).checkpoint! };
  await stream.publishBatch(values, { subjects, ifUnchanged });
  await assertRejects(
    () => stream.publishBatch(values, { subjects, ifUnchanged }),
    OffsetMismatchError,
  );
  for (const wrong of [["a.opened"], "ab", ["a.opened", undefined]]) {
    const publish = () => stream.publishBatch(values, { subjects: wrong as string[] });
    await assertRejects(publish, InvalidArgumentError, "one subject for each value");
  }
  await using producer = await stream.producer();
  await producer.publishBatch(values, { subjects });
  const { records } = await stream.read();
  assertEquals(records.map(({ subject }) => subject), [...subjects, ...subjects]);
  assertEquals(records.map(({ data }) => data), [...values, ...values]);
});
