// Publishes with ids and with `ifUnchanged`, through the client (spec/semantics.md §5.4, §5.5,
// spec/client.md §5.10).

import type { PublishOptions, PublishResult, StreamHandle } from "@felix/client";
import { InvalidArgumentError } from "@felix/client/errors";
import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { DevBroker } from "../support/servers.ts";

const dedupeMs = 600_000;
const placeOf = ({ offset, duplicate }: PublishResult) => `${offset}${duplicate ? " again" : ""}`;
const outcomeOf = (call: Promise<PublishResult>) => call.then(placeOf, (error) => error.code);
const placesOf = (results: PromiseSettledResult<PublishResult>[]) =>
  results.map((each) => each.status === "fulfilled" ? placeOf(each.value) : each.reason.code);

async function unchanged(stream: StreamHandle, ...subjects: string[]) {
  return { subjects, since: (await stream.read({ subjects, last: 1 })).checkpoint };
}

testsOnOneBroker("checked publishes", { durable: true }, {
  "ids belong to a subject, and keep call order": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const events = client.stream("events");
    const calls = [
      events.publish("", { id: 1, dedupeMs, subject: "a", headers: { h: "v" } }),
      events.publish(""),
      events.publish("", { id: "1", dedupeMs, subject: "a" }),
      events.publish("", { id: 1n, dedupeMs, subject: "b" }),
      events.publishBatch(["", ""], { id: "1", dedupeMs }),
      events.publishBatch(["", "", ""], { id: "1", dedupeMs }),
      events.publish(""),
    ];
    assertEquals(`${await Promise.all(calls.map(outcomeOf))}`, "0,1,0 again,2,3,3 again,5");
    assertEquals((await events.read()).records[0]!.headers.map(([name]) => name), ["h"]);
    assertEquals(await events.groups(), []);
  },

  "publishes with new ids share appends, also around duplicates": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const events = client.stream("events");
    await events.publish("", { id: "first", dedupeMs });
    const appends = () => broker.metric("felix_broker_publish_claim_jobs_count");
    const before = await appends();
    const ids = Array.from({ length: 200 }, (_, at) => at === 77 ? 75 : at === 99 ? "first" : at);
    const results = await Promise.all(ids.map((id) => events.publish(`${id}`, { id, dedupeMs })));
    const { records } = await events.read({ from: 1n });
    assertEquals(
      records.map((each) => each.text()),
      [...new Set(ids.toSpliced(99, 1))].map(String),
    );
    const offsetOf = (id: unknown) => records.find((each) => each.text() === `${id}`)?.offset ?? 0n;
    assertEquals(
      results.map(placeOf),
      ids.map((id, at) => `${offsetOf(id)}${at === 77 || at === 99 ? " again" : ""}`),
    );
    assertLess(await appends() - before, 100);
  },

  "a condition in a record is refused": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const events = client.stream("events");
    const record = { payload: "", ifUnchanged: await unchanged(events, "a") };
    await assertRejects(() => events.publishMany(["a", record]), InvalidArgumentError, "an option");
    assertEquals((await events.read()).records, []);
  },

  "an id deduplicates by itself": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const events = client.stream("events");
    for (const expected of ["0", "0 again"]) {
      assertEquals(await outcomeOf(events.publish("a", { id: 17 })), expected);
    }
    const spread = () => events.publish("a", { id: 18, spread: true });
    await assertRejects(spread, InvalidArgumentError, "id cannot be combined with spread");
  },

  "an id is no job's id": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const queue = client.queue("events");
    await client.stream("events").publish("0", { id: "a", dedupeMs });
    await queue.add(1, { id: "a" });
    await queue.add(2, { id: "b" });
    assertEquals(await outcomeOf(client.stream("events").publish("3", { id: "b", dedupeMs })), "3");
    const first = Promise.withResolvers<unknown[]>();
    await using _ = queue.work((job) => first.resolve([job.id.slice(0, 3), job.schedule]));
    assertEquals(await first.promise, ["0@0", undefined]);
  },

  "publishMany skips each duplicate, and needs dedupeMs for ids": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const events = client.stream("events");
    const send = async (ids: number[], options = {}) =>
      placesOf(await events.publishMany(ids.map((id) => ({ id, payload: "" })), options));
    await assertRejects(() => send([1, 1]), InvalidArgumentError, "pass dedupeMs");
    await events.publishBatch(["", ""]);
    assertEquals(await send([1, 2], { dedupeMs }), ["2", "3"]);
    assertEquals(await send([2, 3, 3, 4], { dedupeMs }), ["3 again", "4", "4 again", "5"]);
    assertEquals(await send([1], { dedupeMs }), ["2 again"]);
    assertEquals((await send([...Array(10_001).keys()], { dedupeMs })).at(-1), "10002");
    const schema = {
      "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value }) },
    } as const;
    const typed = client.stream("events", { schema });
    assertEquals(placesOf(await typed.publishMany([{ id: 4, data: 0 }], { dedupeMs })), [
      "5 again",
    ]);
    assertEquals(await outcomeOf(typed.publish(0, { id: 4, dedupeMs })), "5 again");
  },

  "a check that cannot be made refuses the publish": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const events = client.stream("events");
    const ifUnchanged = await unchanged(events, "a");
    const since = (change: object) => ({
      ifUnchanged: { subjects: ["a"], since: { ...ifUnchanged.since!, ...change } },
    });
    await events.publishBatch(["", ""]);
    await events.trim(1n, { expectedOffset: 2n });
    const refused: Record<string, PublishOptions[]> = {
      invalid_argument: [
        ...[undefined, "", 1.5, {}, "x".repeat(129)].map((id) => ({ id, dedupeMs })),
        ...[0, NaN, Infinity, 1e18].map((dedupeMs) => ({ id: "a", dedupeMs })),
        ...[{ spread: true }, { delayMs: 1 }, { expectedOffset: 3n }, { ack: "none" as const }]
          .flatMap((other) => [{ id: "a", dedupeMs, ...other }, { ifUnchanged, ...other }]),
        { ifUnchanged: { subjects: ["a"], since: undefined } },
        { ifUnchanged: { ...ifUnchanged, subjects: [] } },
        since({ stream: "other" }),
      ],
      invalid_request: [since({ logIds: {} }), since({ next: {} })],
      not_found: [since({ logIds: { 0: "7" } })],
      offset_mismatch: [{ ifUnchanged }, since({ next: { 0: "9" } })],
    };
    for (const [code, all] of Object.entries(refused)) {
      for (const options of all) {
        assertEquals(await outcomeOf(events.publish("", options)), code, Deno.inspect(options));
      }
    }
    const many = events.publishMany([""], { ifUnchanged } as object);
    assertEquals(await many.catch((error) => error.code), "invalid_argument");
    const inMemory = client.stream("passing").publish("", { id: "a", dedupeMs });
    assertEquals(await outcomeOf(inMemory), "invalid_request");
    assertEquals(await outcomeOf(events.publish("", since({ next: { 0: "1" } }))), "3");
  },

  "an id needs no permission, and a condition that of reading": async (broker, namespace) => {
    const object = `stream:t1/${namespace}/events`;
    const token = await broker.mintToken([`stream.append:${object}/a`, `stream.read:${object}/b`]);
    await using client = await connectTo(broker, { namespace, token });
    const events = client.stream("events");
    const ifUnchanged = await unchanged(events, "b");
    const calls = [
      { subject: "a", id: 1, dedupeMs },
      { subject: "b", id: 1, dedupeMs },
      { subject: "a", ifUnchanged: { ...ifUnchanged, subjects: ["b", "a"] } },
      { subject: "a", ifUnchanged },
    ].map((options) => outcomeOf(events.publish("", options)));
    assertEquals(await Promise.all(calls), ["0", "forbidden", "forbidden", "1"]);
  },
});

Deno.test("ids and conditions hold on several shards, and after a restart", async () => {
  const streams = [{ name: "wide", shards: 4, durable: true }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using before = await connectTo(broker);
  let wide = before.stream("wide");
  const entity = { subject: "a.paid", ifUnchanged: await unchanged(wide, "a.>") };
  const own = { subject: "b", ifUnchanged: await unchanged(wide, "b") };
  assertEquals(await outcomeOf(wide.publish("", entity)), "invalid_request");
  const append = (id: number) => wide.publishBatch(["", ""], { ...entity, key: "a", id, dedupeMs });
  const { shard } = await append(1);
  assertEquals(shard, (await wide.publish("", { key: "a" })).shard);
  for (const id of "abcdef") assertEquals((await wide.publish("", { id, dedupeMs })).shard, 0);
  await before.close();
  await broker.kill();
  await broker.restart();

  await using after = await connectTo(broker);
  wide = after.stream("wide");
  const calls = [append(1), append(2), wide.publish("", { ...entity, shard: shard! })];
  assertEquals(
    `${await Promise.all(calls.map(outcomeOf))}`,
    "0 again,offset_mismatch,offset_mismatch",
  );
  await Promise.all([wide.publish("", own), wide.publish("", { subject: "b" })]);
  assertEquals(await outcomeOf(wide.publish("", own)), "offset_mismatch");
});
