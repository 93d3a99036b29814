// The client's parts fit each other: a step stores what any call returns (spec/jobs.md §8), and
// `create` fails no call that the token allows (spec/client.md §19).

import type { FelixClient, JobCodec, QueueHandle, StepContext } from "@felix/client";
import { assertEquals, assertGreater, assertRejects, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const DAY = 86_400_000;
const SOON = { timeoutMs: 60_000 };
const streams = ["events", "flows", "mail"].map((name) => ({ name, shards: 1, durable: true }));
const caches = [{ name: "sessions", shards: 1 }];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };

async function watched(broker: DevBroker, options = {}) {
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (text: string) => warnings.push(text) };
  return { client: await connectTo(broker, { logger, ...options }), warnings };
}

/** What a step's function returned, and what the step returned in the first run and in a replay. */
async function replayed<Value>(queue: QueueHandle, run: () => Value | Promise<Value>) {
  const returned: Value[] = [];
  const seen: Value[] = [];
  await using _ = queue.work(async (job) => {
    seen.push(await job.step("call", async () => returned[returned.length] = await run()));
    if (seen.length === 1) await job.retryAfter(0);
  });
  await (await queue.add(null)).result(SOON);
  assertEquals([returned.length, seen.length], [1, 2]);
  return { original: returned[0]!, seen };
}

/** `value` with the results of its reading methods in place of its functions. */
function readable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(readable);
  if (typeof value !== "object" || value === null || !("text" in value || "records" in value)) {
    return value;
  }
  const { text, header, json: _, ...members } = value as Record<string, unknown>;
  const texts = [text, header].map((method) => (method as (name: string) => string)?.("kind"));
  return [texts, Object.fromEntries(Object.entries(members).map(([n, v]) => [n, readable(v)]))];
}

Deno.test("a step returns what a call of the client has returned, also in a replay", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  const { client, warnings } = await watched(broker);
  await using _ = client;
  const events = client.stream("events");
  const cache = client.cache("sessions");
  await cache.put("page", Uint8Array.of(0, 255, 10));
  await cache.put("empty", "");
  const calls: Record<string, () => unknown> = {
    publish: () => events.publish("paid", { subject: "orders.7", headers: { kind: "order" } }),
    publishMany: () => events.publishMany([{ payload: "a", key: "k" }]),
    commit: () => events.commit("paid", { changes: { status: "paid" } }),
    state: () => events.state("status"),
    "no state": () => events.state("none"),
    read: () => events.read(),
    "the last records": () => events.read({ last: 2 }),
    describe: () => events.group("views").describe(),
    counter: () => client.counters("sessions").add("orders", 2n ** 60n),
    putIf: () => cache.putIf("first", "ada", "absent"),
    get: () => cache.get("page"),
    "get of an empty value": () => cache.get("empty"),
    entry: () => cache.entry("page"),
    getMany: () => cache.getMany(["page", "empty", "none"]),
    "getMany without a hit": () => cache.getMany(["none"]),
    "data that looks like a mark": () => ({ "felix:type": "bigint", marks: [1n, "1", [2n]] }),
    "a member named __proto__": () => Object.fromEntries([["__proto__", { offset: 1n }]]),
  };
  for (const [name, call] of Object.entries(calls)) {
    const { original, seen } = await replayed(client.queue("flows"), call);
    assertEquals(seen.map(readable), [original, original].map(readable), name);
  }

  await using subscription = await events.subscribe({ start: 0n });
  const event = await replayed(client.queue("flows"), () => subscription.next());
  const read = event.seen.map((each) => [each?.offset, each?.subject, each?.text()]);
  assertEquals(read, Array(2).fill([0n, "orders.7", "paid"]));

  const mail = client.queue("mail");
  await using _worker = mail.work((job) => `sent to ${job.data}`);
  for (const options of [{}, { id: "later", delayMs: 200 }]) {
    const { original, seen } = await replayed(
      client.queue("flows"),
      () => mail.add("ada", options),
    );
    assertEquals([seen[1]!.id, await seen[1]!.result(SOON)], [original.id, "sent to ada"]);
  }
  assertEquals(warnings, []);
});

const KEPT = {
  at: new Date(0),
  offset: 1n,
  file: Buffer.from("%PDF"),
  embedding: Float32Array.of(1, 3, 4).subarray(1),
  raw: Uint8Array.of(7).buffer,
  stock: new Map([[1, { tags: new Set([new Date(5), NaN, -Infinity]) }]]),
};

Deno.test("a step keeps dates, bytes and collections, also in a replay", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  const { client, warnings } = await watched(broker);
  await using _ = client;
  for (const value of [KEPT, ...Object.values(KEPT)]) {
    assertEquals((await replayed(client.queue("flows"), () => value)).seen, [value, value]);
  }
  assertEquals(warnings, []);
});

Deno.test("a sent value keeps dates, bytes and collections, or is refused", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const flows = client.queue("flows");
  const job = await flows.add(null);
  await assertRejects(() => job.send("a", [new Error()]), Error, "value.0 is an Error");
  await job.send("a", KEPT);
  await job.send("b", new Set([1]));
  const seen: unknown[] = [];
  await using _ = flows.work(async (job) => {
    seen.push(await job.waitFor("a"));
    if (seen.length === 1) await job.retryAfter(0);
    await job.waitFor("b");
  });
  await job.result(SOON);
  assertEquals(seen, [KEPT, KEPT]);
  const last = (await job.info({ steps: true }))!.calls!.find(({ name }) => name === "b");
  assertEquals(last?.kind === "wait" && last.value, [1], "it is listed as plain data");
});

Deno.test("a step whose value cannot be stored runs once, and only a read throws", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  const { client, warnings } = await watched(broker);
  await using _ = client;
  const flows = client.queue("flows");
  const { seen } = await replayed(flows, () => ({ id: 7, response: new Response() }));
  for (const { id, response } of seen) {
    assertEquals(id, 7);
    assertThrows(() => response.ok, Error, "value.response is a Response");
  }
  const circle: unknown[] = [];
  circle.push(circle);
  for (const [value, reason] of [[circle, "circular"], ["x".repeat(5e6), "bytes"]] as const) {
    for (const each of (await replayed(flows, () => value)).seen) {
      assertThrows(() => each.length, Error, reason);
    }
  }
  let runs = 0;
  await using _worker = flows.work(
    (job) => job.step("outer", () => job.step("call", () => new Response(`${runs++}`))),
  );
  const job = await flows.add(null);
  await assertRejects(() => job.result(SOON), Error, "value is a Response");
  assertEquals([(await job.info())!.state, runs], ["completed", 1]);
  assertEquals(warnings, ["job completed without its result"]);
});

Deno.test("a queue's own codec gets a step's result as it is, unless it refuses it", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const codec: JobCodec = {
    encode: (value) => value instanceof Uint8Array ? "bytes" : JSON.stringify(value) ?? "",
    decode: (bytes) => bytes.length === 5 ? "bytes" : JSON.parse(new TextDecoder().decode(bytes)),
  };
  const flows = client.queue("flows", { codec });
  assertEquals((await replayed<unknown>(flows, () => Uint8Array.of(1))).seen[1], "bytes");
  assertEquals((await replayed(flows, () => ({ offset: 1n }))).seen[1], { offset: 1n });
});

Deno.test("a step always gets its context, and by default its job's attempts", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const flows = client.queue("flows");
  await flows.configure({ backoff: { baseMs: 1, maxMs: 1 } });
  const ship = (...all: StepContext[]) => Promise.reject(new Error(`${all[0]!.attempt}`));
  await using _ = flows.work(async (job) => [
    await job.step("ship", ship).catch((error) => error.message),
    await job.step("own", ship, { attempts: 2 }).catch((error) => error.message),
    job.attempts,
  ]);
  const run = async (options = {}) => await (await flows.add(null, options)).result(SOON);
  assertEquals(await run(), ["5", "2", 1]);
  assertEquals(await run({ attempts: 1 }), ["1", "2", 1]);
  await flows.configure({ attempts: 7 });
  assertEquals(await run(), ["7", "2", 1]);

  const slow = await flows.add(null, { backoff: { baseMs: 49 * DAY, maxMs: 49 * DAY } });
  await poll(async () => (await slow.info())!.state === "parked");
  // The delay is random, anywhere up to the back-off.
  assertGreater((await slow.info())!.dueAt!.getTime(), Date.now() + 1000, "the job's back-off");
});

Deno.test("`create` fails no call that the token allows", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  const create = { retentionMs: DAY };
  const work = (client: FelixClient) =>
    new Promise((resolve, reject) =>
      client.queue("mail", { create }).work(resolve).done.catch(reject)
    );
  const add = (client: FelixClient) => client.queue("mail", { create }).add("ada");
  const cache = (client: FelixClient) => client.cache("sessions", { create: true });
  const roles: [permission: string, (client: FelixClient) => Promise<unknown>][] = [
    ["stream.publish:stream:t1/default/mail", add],
    ["stream.subscribe:stream:t1/default/mail", work],
    ["stream.publish:stream:t1/default/mail", add],
    ["group.consume:group:t1/default/mail/workers", work],
    ["cache.write:cache:t1/default/sessions", (client) => cache(client).put("a", "1")],
    ["cache.read:cache:t1/default/sessions/a*", (client) => cache(client).get("a")],
    [
      "stream.append:stream:t1/default/events",
      (client) => client.stream("events", { create: true }).publish("a"),
    ],
  ];
  for (const [permission, call] of roles) {
    const token = await broker.mintToken([permission]);
    const { client, warnings } = await watched(broker, { token });
    await using _ = client;
    await call(client);
    assertEquals(warnings, [], permission);
  }
});
