// Subjects through the client: publishing, filtered subscriptions and pages, positions, limits, and
// permissions by subject (spec/semantics.md §4.10, spec/auth.md §9.2).

import type { FelixClient, FelixEvent, StreamHandle, Subscription } from "@felix/client";
import { assert, assertEquals } from "@std/assert";
import { connectTo, withClient } from "../support/dev_client.ts";
import { type SharedTest, testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";

const codeOf = (call: Promise<unknown>) => call.then(() => "accepted", (error) => error.code);
const named = ({ offset, subject }: Pick<FelixEvent, "offset" | "subject">) =>
  `${offset}:${subject}`;

function publish(stream: StreamHandle, subjects: string[], payload = "x") {
  return stream.publishBatch(subjects.map((subject) => ({ payload, subject })));
}

/** Appends `count` records that no filter of these tests matches. */
async function fill(stream: StreamHandle, count: number): Promise<void> {
  for (let left = count; left > 0; left -= 1000) {
    await publish(stream, new Array(Math.min(left, 1000)).fill("other"));
  }
}

async function take(subscription: Subscription, count: number): Promise<FelixEvent[]> {
  const events: FelixEvent[] = [];
  while (events.length < count) events.push(...await subscription.readBatch(count - events.length));
  return events;
}

async function gaps(client: FelixClient): Promise<void> {
  const stream = client.stream("events");
  await publish(stream, ["a.1", "b", "a.2"]);
  await stream.publish("no subject", { key: "a.3" });
  await fill(stream, 2000);
  await using reader = await stream.subscribe({ subjects: ["a.*", "*.4"], start: "earliest" });
  const replayed = await take(reader, 2);
  await reader.caughtUp;
  assertEquals(reader.position, 2003n);
  await publish(stream, ["b", "a.4", "a.5", "b", "a.6"]);
  const events = [...replayed, ...await take(reader, 3)];
  assertEquals(events.map(named), ["0:a.1", "2:a.2", "2005:a.4", "2006:a.5", "2008:a.6"]);
  assertEquals(events.map((event) => event.skippedBefore), [0n, 1n, 2002n, 0n, 1n]);
  assertEquals([reader.stats.dropped, reader.stats.resumes], [0n, 0]);
}

async function bounded(client: FelixClient): Promise<void> {
  const stream = client.stream("events");
  await publish(stream, ["a", "b", "a", "a", "b", "b"]);
  const upTo = async (subject: string, end: bigint, meanwhile = () => {}) => {
    const reader = await stream.subscribe({ subjects: [subject], end });
    meanwhile();
    const events = await Array.fromAsync(reader, named);
    await reader.caughtUp;
    return events;
  };
  assertEquals(await upTo("a", 3n), ["0:a", "2:a"]);
  assertEquals(await upTo("a", 6n), ["0:a", "2:a", "3:a"]);
  assertEquals(await upTo("c", 6n), []);
  assertEquals(await upTo("c", 8n, () => void publish(stream, ["c", "b", "b"])), ["6:c"]);
}

async function quiet(client: FelixClient): Promise<void> {
  const stream = client.stream("events");
  await using reader = await stream.subscribe({ subjects: ["a"] });
  const unread = await stream.subscribe({ subjects: ["b"] });
  const witness = await stream.subscribe({ subjects: ["b"] });
  await publish(stream, ["b", "c", "c"]);
  await witness.next();
  await poll(() => reader.checkpoint().next["0"] === "3" && witness.position === 2n);
  assertEquals(unread.checkpoint().next, { 0: "0" }, "a position never passes a buffered event");
  await unread.close();
  assertEquals(unread.checkpoint().next, { 0: "0" }, "nor one that was discarded");

  await stream.trim(3n, { expectedOffset: 3n });
  await publish(stream, ["a"]);
  await using resumed = await stream.subscribe({
    subjects: ["a"],
    resume: reader.checkpoint(),
  });
  for await (const event of resumed) return assertEquals(named(event), "4:a");
}

async function overflow(client: FelixClient): Promise<void> {
  const stream = client.stream("events");
  const options = { subjects: ["a"], queueCapacity: 2, buffer: { maxEvents: 1 } };
  await using reader = await stream.subscribe(options);
  const large = "x".repeat(200_000);
  for (let at = 0; at < 150; at++) await publish(stream, ["a", "b"], large);
  const events = await take(reader, 150);
  assertEquals(events.map(named), events.map((_, at) => `${2 * at}:a`));
  assertEquals([reader.stats.resumes, reader.stats.dropped], [1, 0n]);
}

async function pages(client: FelixClient): Promise<void> {
  const stream = client.stream("events");
  await fill(stream, 25_000);
  await publish(stream, ["a", "b", "a", "a"]);
  await fill(stream, 12_000);
  const read = async (options: object) => {
    const { records, next, isEnd } = await stream.read({ subjects: ["a"], ...options });
    return [...records.map(named), next, isEnd];
  };
  assertEquals(await read({ maxRecords: 2 }), ["25000:a", "25002:a", 25_003n, false]);
  assertEquals(await read({ from: 25_000n, maxBytes: 1 }), ["25000:a", 25_002n, false]);
  assertEquals(await read({ end: 25_002n }), ["25000:a", 25_002n, true]);
  assertEquals(await read({ from: 25_004n }), [37_004n, true]);
}

const invalid: SharedTest = async (broker, namespace) => {
  await using client = await connectTo(broker, { namespace });
  await using connection = await RawConnection.connect(broker);
  const stream = client.stream("events");
  const many = (count: number, text: string) => new Array<string>(count).fill(text);
  const wrong = ["", "a..b", "a.", ">.a", many(17, "a").join("."), "é".repeat(129)];
  for (const subjects of [[], many(257, "a"), ...wrong.map((filter) => [filter])]) {
    assertEquals(await codeOf(stream.subscribe({ subjects })), "invalid_argument");
    assertEquals(await codeOf(stream.read({ subjects })), "invalid_argument");
    for (
      const request of [{ type: "subscribe" }, { type: "stream_read", from: 0, request_id: 1 }]
    ) {
      const names = { tenant_id: "t1", namespace, stream: "events", shard: 0 };
      const raw = await connection.stream(FULL_OFFER);
      assertEquals((await raw.ask({ ...request, ...names, subjects }))["code"], "invalid_request");
    }
  }
  assertEquals(await codeOf(stream.subscribe({ subjects: "a" as never })), "invalid_argument");
  for (const subject of ["", "a.*", ">", ".a", "\ud800", 7 as never]) {
    assertEquals(await codeOf(stream.publish("x", { subject })), "invalid_argument");
  }
  const both = { subject: "a", recordKey: "a" };
  assertEquals(await codeOf(stream.publish("x", both)), "invalid_argument");
  assertEquals((await stream.read()).records, []);
};

const permissions: SharedTest = async (broker, namespace) => {
  const object = `stream:t1/${namespace}/events`;
  const token = await broker.mintToken([
    ...["ada.*", "news", "rooms.7.>"].map((keys) => `stream.read:${object}/${keys}`),
    `stream.subscribe:${object}/wide.*`,
    `stream.append:${object}/ada.*`,
  ]);
  await using owner = await connectTo(broker, { namespace });
  await using user = await connectTo(broker, { namespace, token });
  const stream = user.stream("events");
  const expected = {
    accepted: ["ada.1", "ada.*.x", "ada.>", "news", "rooms.7.*", "wide.>"],
    forbidden: ["ada", "*.1", ">", "news.>", "newsy", "rooms.*.x", "rooms.70.x", "ada*"],
  };
  for (const [code, filters] of Object.entries(expected)) {
    for (const filter of filters) {
      const subjects = ["ada.1", filter];
      assertEquals(await codeOf(stream.read({ subjects })), code, filter);
      assertEquals(await codeOf(stream.subscribe({ subjects }).then((it) => it.close())), code);
    }
  }
  const unfiltered = [
    () => stream.subscribe(),
    () => stream.read(),
    () => stream.state("key"),
    () => stream.group("wide.x").poll(),
    () => user.queue("events").counts(),
    () => user.stream("passing").subscribe({ subjects: ["ada.1"], shard: 0 }),
    () => stream.publish("x"),
    () => stream.publish("x", { key: "ada.1", headers: { a: "b" } }),
    () => publish(stream, ["ada.1", "bob.1"]),
    () => stream.publishBatch([{ payload: "x", subject: "ada.1" }, "x"]),
    () => stream.publish("x", { recordKey: "\ufeffada.1" }),
    () => stream.publish("x", { subject: "ada.1", delayMs: 1 }),
  ];
  for (const call of unfiltered) assertEquals(await codeOf(call()), "forbidden", `${call}`);
  await stream.publish("x", { subject: "bob.1", ack: "none" });
  await publish(stream, ["ada.1", "ada.2.x"]);
  assertEquals((await owner.stream("events").read()).records.map(named), ["0:ada.1", "1:ada.2.x"]);

  await owner.stream("events").trim(1n, { expectedOffset: 2n, headers: "secret" });
  const trimmed = await stream.read({ subjects: ["ada.>"], from: 0n }).catch((error) => error);
  assertEquals([trimmed.code, trimmed.trimHeaders], ["cursor_too_old", undefined]);
};

const filterPermissions: SharedTest = async (broker, namespace) => {
  const object = `filter:t1/${namespace}/events`;
  const token = await broker.mintToken([
    ...["rooms.*", "users.*.inbox.>", "eu*", "bad.>.x"].map((it) => `stream.read:${object}/${it}`),
    `stream.publish:${object}/rooms.*`,
    `stream.read:filter:t1/${namespace}/*/>`,
  ]);
  await using user = await connectTo(broker, { namespace, token });
  const stream = user.stream("events");
  const expected = {
    accepted: ["rooms.7", "rooms.*", "users.*.inbox.>", "users.a.inbox.*.b", "eu*"],
    forbidden: ["rooms", "rooms.7.staff", "rooms.>", "*.7", "users.a.inbox", "users.>", "eu1"],
  };
  for (const [code, filters] of Object.entries(expected)) {
    for (const filter of filters) {
      const subjects = ["rooms.1", filter];
      assertEquals(await codeOf(stream.read({ subjects })), code, filter);
      assertEquals(
        await codeOf(stream.subscribe({ subjects, last: 1 }).then((it) => it.close())),
        code,
      );
    }
  }
  await stream.publish("x", { subject: "rooms.7" });
  const others = [
    () => stream.read({ last: 1 }),
    () => stream.read({ subjects: ["bad.a.x"] }),
    () => stream.publish("x"),
    () => user.queue("events").add(1),
    () => user.stream("passing").subscribe({ subjects: ["rooms.7"], shard: 0 }),
    ...["rooms.7.staff", "rooms.", "eu*"].map((recordKey) => () =>
      stream.publish("x", { recordKey })
    ),
  ];
  for (const call of others) assertEquals(await codeOf(call()), "forbidden", `${call}`);
};

testsOnOneBroker("subjects", { durable: true }, {
  "a filter skips other records without a gap, and catches up past them": withClient(gaps),
  "a filtered subscription ends at its end offset, even without a match": withClient(bounded),
  "the position of a quiet filter advances, so that it survives a trim": withClient(quiet),
  "a filtered subscriber that overflows resumes once and loses nothing": withClient(overflow),
  "a page is scanned until a record matches or the log ends": withClient(pages),
  "malformed filters and subjects are refused by the client and the broker": invalid,
  "a permission on subjects allows only filters and records within it": permissions,
  "the newest records are not complete if one alone exceeds maxBytes": async (
    broker,
    namespace,
  ) => {
    await using client = await connectTo(broker, { namespace });
    const stream = client.stream("events");
    for (const text of ["a", "b"]) await stream.publish(text.repeat(200), { subject: "s" });
    const { records, isEnd } = await stream.read({ subjects: ["s"], last: 5, maxBytes: 100 });
    assertEquals([records.map((each) => each.text()[0]), isEnd], [["b"], false]);
  },
  "a permission on a filter covers what the filter matches": filterPermissions,
});

Deno.test("a subject selects the shard, in every way to publish and in a read", async () => {
  const streams = [{ name: "wide", shards: 8, durable: true }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const stream = client.stream("wide");
  await using reader = await stream.subscribe({ subjects: ["orders.*"] });
  await using producer = await stream.producer();
  await using batcher = stream.batcher();
  const [subject, payload] = ["orders.7", "x"];
  const { shard } = await stream.publish(payload, { key: subject });
  assert(shard !== 0);
  await stream.publish(payload, { subject });
  await stream.publishBatch([{ payload, subject }]);
  await stream.publishMany([{ payload, subject: "other" }, { payload, subject }]);
  await stream.publishMany([payload], { subject });
  await producer.publish(payload, { subject });
  await batcher.add({ payload, subject });
  await stream.publish(payload, { subject, delayMs: 1 });
  assertEquals((await take(reader, 7)).map((event) => event.shard), new Array(7).fill(shard));
  const page = await stream.read({ subjects: [subject] });
  assertEquals([page.shard, page.records.length], [shard, 7]);
  for (const subjects of [["orders.*"], [subject, "orders.8", "orders.9"]]) {
    assertEquals(await codeOf(stream.read({ subjects })), "invalid_argument");
  }
  await stream.publish(payload, { subject, shard: 0 });
  assertEquals((await reader.next())!.shard, 0);
});

Deno.test("a subscription counts once for every 16 tokens of its filters", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_MAX_SUBSCRIPTIONS_PER_CONN: "3" } });
  await using client = await connectTo(broker, { pools: { event: { connections: 1 } } });
  const open = (tokens: number) =>
    client.stream("events").subscribe({ subjects: new Array(tokens).fill("a"), timeoutMs: 20_000 });
  assertEquals(await codeOf(open(49)), "limit_exceeded");
  const first = await open(32);
  assertEquals([await codeOf(open(17)), await codeOf(open(16))], ["limit_exceeded", "accepted"]);
  await first.close();
  await poll(() => open(17));
});

Deno.test("a permission on stream a/b is none on subject b of stream a", async () => {
  const streams = ["a", "a/b"].map((name) => ({ name, shards: 1, durable: false }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ catalog });
  const token = await broker.mintToken(["stream.append:stream:t1/default/a/b"]);
  await using client = await connectTo(broker, { token });
  await client.stream("a/b").publish("x");
  assertEquals(await codeOf(client.stream("a").publish("x", { subject: "b" })), "forbidden");
});
