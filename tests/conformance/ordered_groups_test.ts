// Ordered and filtered groups through the client: settings, permissions, and what a consumer
// reports of its failures (spec/semantics.md §8.13, spec/client.md §11.2, §11.3).

import { type FelixClient, FelixError, InvalidArgumentError } from "@felix/client";
import { CursorError } from "@felix/client/errors";
import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const ORDERED = { ordered: true };
const RETRY = { baseMs: 1 };
const SHARDS = 3;

function loggerInto(lines: string[]) {
  const warn = (message: string, fields: { reason?: unknown } = {}) =>
    void lines.push(fields.reason === undefined ? message : `${message}: ${fields.reason}`);
  return { debug() {}, info() {}, warn, error: warn };
}

function fail(): never {
  throw new Error("the database is down");
}

async function views(client: FelixClient): Promise<void> {
  const stream = client.stream("views");
  const stages = ["placed", "paid", "shipped"];
  const orders = Array.from({ length: 12 }, (_, at) => `orders.${at}`);
  for (const payload of stages) {
    await stream.publishMany([...orders, "other"].map((subject) => ({ payload, subject })));
  }
  const seen: string[][] = [];
  const settings = { ...ORDERED, subjects: ["orders.*"] };
  await stream.group("views", settings).seek("earliest", { ifNew: true });
  const members = [settings, {}].map((options) =>
    stream.group("views", options).consume((claim) => {
      if (claim.text() === "paid" && claim.attempts < 8) fail();
      seen.push([claim.subject!, claim.text()]);
    }, { retry: { baseMs: 1, maxMs: 2 } })
  );
  await poll(() => seen.length >= 36);
  await Promise.all(members.map((member) => member.stop()));
  for (const order of orders) {
    assertEquals(seen.filter(([subject]) => subject === order).map(([, stage]) => stage), stages);
  }
  await stream.publish("while no member runs", { subject: "other" });
  const { shards, ...stored } = await stream.group("views").describe();
  assertEquals([seen.length, stored, shards.map(({ lag }) => lag)], [36, settings, [0n, 0n, 0n]]);
}

async function conflicts(client: FelixClient): Promise<void> {
  const stream = client.stream("conflicts");
  assertThrows(() => stream.group("g", { subjects: ["a..b"] }), InvalidArgumentError);
  assertThrows(() => stream.group("g", { ordered: "yes" as never }), InvalidArgumentError);
  await stream.publish("x", { shard: SHARDS - 1 });
  await stream.group("plain").poll();
  const refused = stream.group("plain", ORDERED).consume(fail).done;
  const { code, detail } = await assertRejects(() => refused, FelixError, "felix group update");
  assertEquals([code, detail?.reason], ["invalid_request", "group_settings_differ"]);
  assertEquals((await stream.group("plain").describe()).ordered, undefined, "in no shard");
  await stream.group("plain", { ordered: false }).poll({ waitMs: 0 });

  const joins = ["a", "b"].map((filter) =>
    stream.group("raced", { subjects: [filter] }).poll({ waitMs: 0 }).then(() => filter, () => [])
  );
  const winners = (await Promise.all(joins)).flat();
  assertEquals(winners.length, 1);
  for (let shards = 0; shards < SHARDS; shards++) {
    assertEquals((await stream.group("raced", { shards }).describe()).subjects, winners);
  }
}

async function deletion(client: FelixClient): Promise<void> {
  const stream = client.stream("deletion");
  await stream.publishBatch(["1", "2"]);
  const group = stream.group("g", ORDERED);
  assertEquals((await group.poll()).length, 1);
  await group.delete();
  assertEquals((await stream.group("g").describe()).ordered, undefined);
  assertEquals((await group.poll()).length, 1, "the handle gives the new group its settings");
}

async function reports(client: FelixClient, lines: string[]): Promise<void> {
  const stream = client.stream("reports");
  const { shard } = await stream.publishBatch(["1", "2"].map((payload) => ({
    payload,
    subject: "orders.7",
  })));
  const logged = (pattern: RegExp) => poll(() => lines.some((line) => pattern.test(line)));
  {
    await using _plain = stream.group("plain").consume(fail, { retry: RETRY });
    await logged(/^record failed: .*the database is down/);
    await logged(/^record \d:0 \("orders.7"\) of reports in group plain is dead after attempt 5/);
  }
  const group = stream.group("ordered", ORDERED);
  const texts: string[] = [];
  await using _ordered = group.consume((claim) => {
    if (claim.offset === 0n) fail();
    texts.push(claim.text());
  }, { retry: RETRY, onError() {} });
  const command = "dead-letters create reports ordered \\d:0 --tenant t1 --namespace default";
  await logged(
    new RegExp(`failed 6 times, and holds back .* ${command}\``),
  );
  const { blocked, blocking } = (await group.describe()).shards[shard!]!;
  const [{ attempts, ...record }] = blocking as [NonNullable<typeof blocking>[0]];
  assertEquals([blocked, record, texts], [1, {
    shard,
    offset: 0n,
    subject: "orders.7",
    error: "Error: the database is down",
  }, []]);
  const listed = (await stream.groups()).filter((each) => each.blocked !== undefined);
  assertEquals(listed.map((each) => [each.group, each.shard, each.blocked]), [[
    "ordered",
    shard!,
    1,
  ]]);
  assert(attempts >= 6);
  await group.claimed(record).deadLetter();
  await poll(() => texts.includes("2"));
}

async function attempts(client: FelixClient, lines: string[]): Promise<void> {
  const stream = client.stream("attempts");
  await stream.publishBatch(Array(12).fill("x"));
  const group = stream.group("g", ORDERED);
  await using _worker = group.consume(fail, { retry: { ...RETRY, maxAttempts: 2 } });
  await poll(async () => (await group.deadLetters()).length === 12);
  const deaths = lines.filter((line) => line.includes("of attempts in group g is dead"));
  assertEquals(deaths.length, 10);
  assertMatch(deaths.at(-1)!, /after attempt 2: .*no more are logged/);
}

async function replay(client: FelixClient): Promise<void> {
  const stream = client.stream("replay");
  const group = stream.group("g", ORDERED);
  await stream.publishMany(["placed", "paid"].map((payload) => ({ payload, subject: "a" })));
  const seen: string[] = [];
  await using _member = group.consume(async (claim) => {
    if (seen.push(claim.text()) !== 2) return;
    await group.seek("earliest");
    await poll(() => seen.length === 4).catch(() => {});
  });
  await poll(() => seen.length === 4);
  assertEquals(seen, ["placed", "paid", "placed", "paid"]);
}

Deno.test("ordered and filtered groups", async (test) => {
  const steps = { views, conflicts, deletion, reports, attempts, replay };
  const streams = Object.keys(steps).map((name) => ({ name, shards: SHARDS, durable: true }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  const token = await broker.mintToken(
    ["stream.publish", "stream.subscribe", "stream.manage"].map((action) =>
      `${action}:stream:t1/default/*`
    ),
  );
  for (const [name, run] of Object.entries(steps)) {
    const lines: string[] = [];
    await using client = await connectTo(broker, { token, logger: loggerInto(lines) });
    await test.step(name, () => run(client, lines));
  }

  await test.step("a member needs only group.consume, and cannot change the settings", async () => {
    const token = await broker.mintToken(["group.consume:group:t1/default/views/own"]);
    await using member = await connectTo(broker, { token });
    const group = member.group("views", "own", { subjects: ["other"] });
    assertEquals((await group.poll())[0]?.subject, "other");
    const { update } = group as unknown as { update(settings: object): Promise<void> };
    await assertRejects(() => update.call(group, { subjects: [] }), Error, "group.manage");
  });
});

Deno.test("a hung handler times out, and its record shows that error", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { logger: loggerInto([]) });
  await client.stream("events").publishBatch(["first", "second"]);
  const group = client.stream("events").group("view", ORDERED);
  const signals: AbortSignal[] = [];
  const seen: string[] = [];
  let isHung = true;
  await using _member = group.consume(async (claim, { signal }) => {
    signals.push(signal);
    if (isHung) await new Promise(() => {});
    seen.push(claim.text());
  }, { timeoutMs: 50, retry: RETRY });
  const error = await poll(async () => (await group.describe()).shards[0]!.blocking?.[0]?.error);
  assertMatch(error!, /timed out after 50 ms/);
  assertEquals(signals[0]!.reason.code, "timeout");
  isHung = false;
  await poll(() => seen.length === 2);
  assertEquals(seen, ["first", "second"]);
});

Deno.test("a claim by receipt has the back-off of its ordered group", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = client.stream("events");
  await stream.publishBatch(["a", "b", "c", "d"].map((subject) => ({ payload: "1", subject })));
  await stream.group("view", ORDERED).seek("earliest");
  const queue = client.queue("events", { group: "view" });
  for (let checked = 0; checked < 4;) {
    for (const { receipt, attempts, id } of await queue.claim({ max: 4 })) {
      await queue.claimed(receipt).fail("down", attempts < 12 ? { delayMs: 1 } : {});
      if (attempts < 12) continue;
      const { dueAt } = (await queue.job(id).info())!;
      assert((dueAt?.getTime() ?? 0) < Date.now() + 31_000);
      checked++;
    }
  }
});

Deno.test("an ordered group whose unread records were removed fails until a seek", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const stream = client.stream("events");
  const [view, plain] = [stream.group("view", ORDERED), stream.group("plain")];
  for (const group of [view, plain]) await group.seek("earliest");
  await stream.publishBatch(["a", "b", "c"]);
  await stream.trim(2n, { expectedOffset: 3n });
  for (const member of [view, stream.group("view")]) {
    const error = await assertRejects(() => member.consume(fail).done, CursorError, "seek");
    assertEquals([error.code, error.requested, error.available], ["cursor_too_old", 0n, 2n]);
  }
  await view.seek("earliest");
  for (const group of [view, plain, stream.group("new", ORDERED)]) {
    assertEquals((await group.poll()).map((claim) => claim.text()), ["c"]);
  }
});
