// `create` is refused for other settings than a resource was created with, and a new queue removes
// its finished jobs (spec/client.md §19, spec/jobs.md §4.1).

import { type FelixClient, InvalidArgumentError } from "@felix/client";
import { socketIoAdapter } from "@felix/client/socket-io";
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { startFelix } from "../../testing.ts";
import { connectTo } from "../support/dev_client.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { captureWarnings } from "../support/warnings.ts";

const DAY = 86_400_000;
const as_created = true;
const streams = [
  { name: "earlier" },
  { name: "plain", as_created },
  { name: "visits", as_created, retention: { max_age_seconds: 60 } },
  { name: "mail", as_created, job_retention: {} },
  { name: "named", as_created, shards: 2, job_retention: { retention_ms: DAY } },
  { name: "short", as_created, job_retention: { retention_ms: 200 } },
  { name: "brief", as_created, shards: 2, job_retention: { retention_ms: 200 } },
  { name: "typing", durable: false },
];
const caches = [{ name: "pages", as_created, max_bytes: 5000 }, { name: "earlier" }];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };
const env = { FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1" };

async function refused(call: Promise<unknown>, ...parts: string[]): Promise<void> {
  const { message, detail } = await assertRejects(() => call, InvalidArgumentError);
  assertEquals(detail?.["reason"], "settings_differ");
  for (const part of parts) assertStringIncludes(message, part);
}

async function clientWith(broker: DevBroker, permission: string): Promise<FelixClient> {
  return await connectTo(broker, { token: await broker.mintToken([permission]) });
}

Deno.test("any token compares the limits of a stream or cache, for each handle", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using writer = await clientWith(broker, "stream.append:stream:t1/default/*");
  const publish = (name: string, create: true | object) =>
    writer.stream(name, { create }).publish("x");
  const other = publish("visits", { retentionMs: DAY, retentionBytes: 9 });
  await Promise.all([
    refused(other, "felix stream update visits", "--max-age-seconds 86400 --max-size-bytes 9"),
    publish("visits", { retentionMs: 59_500 }),
    publish("visits", true),
    publish("earlier", { retentionMs: DAY }),
  ]);
  await refused(publish("plain", { retentionMs: DAY }), "no retentionMs");
  await refused(publish("earlier", { shards: 2 }), "has 1 shard(s)");
  await using reader = await clientWith(broker, "cache.read:cache:t1/default/pages/a*");
  await reader.cache("pages", { create: { maxBytes: 5000 } }).get("a");
  const larger = reader.cache("pages", { create: { maxBytes: 6000 } });
  await refused(larger.get("a"), "maxBytes: 5000", "felix cache update pages", "--max-bytes 6000");
  await using client = await connectTo(broker);
  await client.cache("earlier", { create: { maxBytes: 6000 } }).get("a");
  assertEquals((await client.stream("visits").read()).records.length, 2);
});

Deno.test("a queue's retention is compared until it is configured", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  await using producer = await clientWith(broker, "stream.publish:stream:t1/default/*");
  const add = (by: FelixClient, name: string, retentionMs: number | null) =>
    by.queue(name, { create: { retentionMs } }).add(1);
  const mail = client.queue("mail");
  assertEquals((await mail.settings()).retentionMs, 7 * DAY);
  await refused(add(producer, "mail", DAY), "felix queue update mail", "--retention-ms 86400000");
  await refused(add(producer, "mail", DAY), "lacks stream.create or group.manage");
  await add(producer, "mail", 7 * DAY);
  // Which of two programs with this token starts first must not matter.
  const permissions = ["publish", "create"].map((name) => `stream.${name}:stream:t1/default/*`);
  await using creator = await connectTo(broker, { token: await broker.mintToken(permissions) });
  await add(creator, "mail", DAY);
  await creator.queue("mail", { create: { retentionMs: DAY, deadRetentionMs: DAY } }).add(1);
  assertEquals((await mail.settings()).deadRetentionMs, DAY);
  await add(producer, "mail", DAY);
  await mail.configure({ concurrency: 3 });
  for (const ms of [2 * DAY, null]) await refused(add(producer, "mail", ms), "Ms: 86400000,");
  assertEquals((await mail.counts()).waiting, 4);
  await mail.configure({ retentionMs: null });
  await add(client, "mail", 2 * DAY);
  assertEquals((await mail.settings()).retentionMs, null);

  // What its creator named needs no further permission.
  await client.queue("named").counts();
  await producer.queue("named", { create: { retentionMs: DAY } }).add(1);
  await refused(add(client, "named", 2 * DAY));
  await refused(add(client, "plain", DAY), "retentionMs: null");
  for (const name of ["plain", "earlier"]) {
    assertEquals((await client.queue(name, { create: true }).settings()).retentionMs, null);
  }
  await using stranger = await clientWith(broker, "stream.read:stream:t1/default/mail");
  await assertRejects(() => add(stranger, "mail", DAY), Error, "lacks");
});

Deno.test("a default retention waits for every group, and leaves results alone", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog, env });
  await using client = await connectTo(broker);
  const queue = client.queue("short");
  const audit = client.group("short", "audit");
  const jobs = await queue.addMany([0, 1, 2, 3].map((data) => ({ data })));
  await (await audit.poll({ maxRecords: 1 }))[0]!.ack();
  {
    await using _ = queue.work(() => "sent");
    for (const job of jobs) await job.result();
  }
  const offsets = async () =>
    (await client.stream("short").read()).records.map(({ offset }) => Number(offset));
  await poll(async () => (await offsets())[0] !== 0);
  assertEquals(await offsets(), [1, 2, 3]);
  await queue.add("unfinished");
  await audit.seek("latest");
  await poll(async () => (await offsets())[0] !== 1);
  assertEquals((await queue.counts()).waiting, 1);
  assertEquals(await jobs[0]!.result(), "sent");
});

Deno.test("a default retention waits for a group that has polled, but acked nothing", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog, env });
  await using client = await connectTo(broker);
  const audit = client.group("brief", "audit");
  assertEquals(await audit.poll(), []);
  // The jobs of `short` end last, so their removal shows that retention has had its turn.
  for (const name of ["brief", "short"]) {
    const queue = client.queue(name);
    const jobs = await queue.addMany([..."abcdefgh"].map((key) => ({ data: key, key })));
    await using _ = queue.work(() => "sent");
    for (const job of jobs) await job.result();
  }
  const left = async (name: string) => (await client.stream(name).read({ last: 8 })).records.length;
  await poll(async () => await left("short") === 0);
  assertEquals(await left("brief"), 8);
  await audit.delete();
  await poll(async () => await left("brief") === 0);
});

Deno.test("the Socket.IO adapter refuses an unused durable stream without retention", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  using warnings = captureWarnings(/has no retention/);
  const errors: Error[] = [];
  const base = { ClusterAdapterWithHeartbeat: class {} };
  const open = (name: string) =>
    socketIoAdapter(base, client.stream(name), { onError: (error) => errors.push(error) });
  await assertRejects(() => open("plain"), InvalidArgumentError, "felix stream update plain");
  await Promise.all([open("visits"), open("typing")]);
  assertEquals(warnings.texts, []);
  await client.stream("earlier").publish("x");
  await open("earlier");
  assertEquals([warnings.texts.length, errors], [1, []]);
});

testWithPermissions("what is created is compared until it is updated", async () => {
  await using felix = await startFelix();
  const { client, admin } = felix;
  await client.stream("visits", { create: { retentionMs: DAY } }).publish("x");
  await client.cache("pages", { create: true }).put("a", "x");
  const calls = [
    () => client.stream("visits", { create: { retentionMs: 2 * DAY } }).publish("x"),
    () => client.cache("pages", { create: { maxBytes: 9000 } }).get("a"),
    () => admin.streams.ensure({ name: "visits", retention: { maxAgeSeconds: 5 } }),
    () => admin.caches.ensure({ name: "pages", maxBytes: 9000 }),
  ];
  for (const call of calls) await assertRejects(call, Error, " update ");
  await admin.streams.update("visits", { retention: { maxAgeSeconds: 60 } });
  await admin.caches.update("pages", { maxBytes: 5000 });
  for (const call of calls) await call();

  await admin.streams.create({ name: "admin", kind: "queue" });
  await admin.streams.create({ name: "own", kind: "queue", retention: { maxAgeSeconds: 60 } });
  const queues = [
    ["plain", true, 7 * DAY],
    ["halves", { shards: 2 }, 7 * DAY],
    ["dead", { deadRetentionMs: DAY }, 7 * DAY],
    ["admin", false, 7 * DAY],
    ["all", { retentionMs: null }, null],
    ["own", true, null],
    ["visits", true, null],
  ] as const;
  for (const [name, create, retentionMs] of queues) {
    assertEquals((await client.queue(name, { create }).settings()).retentionMs, retentionMs, name);
  }
  await refused(client.queue("all", { create: { retentionMs: DAY } }).add(1), "retentionMs: null");
});
