// Inspection of a standalone broker (spec/wire.md §4.11), with raw frames, the client and the
// command.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { done, fails, felixAt } from "../support/felix_command.ts";
import { needingPermissions, testsOnOneBroker } from "../support/one_broker.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { publish } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";

type Json = Record<string, unknown>;

const SHARD = { type: "shard_inspect", tenant_id: "t1", kind: "stream", shard: 0, request_id: 1 };
const LIST = { type: "subscriptions_list", request_id: 2 };
const STATS = { type: "deno.broker_stats", request_id: 3 };

async function shards(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const { stream: writer, answer } = await connection.authenticated();
  assertEquals(Number(answer["server_features_hi"]) & 1, 1);
  const { events } = await connection.subscribe({ namespace });
  await writer.send(publish({ namespace, payloads: ["a", "b"] }));
  await events.events(2);
  const token = await broker.mintToken(["node.view:cluster:*"]);
  const stream = await connection.stream(FULL_OFFER, token);
  const ask = (more: Json) => stream.ask({ ...SHARD, namespace, name: "events", ...more });
  assertEquals((await ask({ shard: 1 }))["code"], "invalid_request");
  assertEquals((await ask({ tenant_id: "other" }))["code"], "not_found");
  const view = { node_id: "", shards: 1, role: "leader", phase: "active", serving: true };
  const { oldest, stored_bytes, ...rest } = (await ask({}))["view"] as Json;
  assertEquals(rest, { ...view, tail: 2, committed: 2 });
  assert(oldest === undefined ? stored_bytes === undefined : Number(stored_bytes) > 2);
  assertEquals((await ask({ kind: "cache", name: "sessions" }))["view"], view);
}

async function strangers(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const grants = ["node.view:*", "node.view:cluster:**", "node.manage:cluster:*", "ns.manage:*"];
  const stream = await connection.stream(FULL_OFFER, await broker.mintToken(grants));
  assertEquals((await stream.ask({ ...SHARD, namespace, name: "events" }))["code"], "forbidden");
  assertEquals((await stream.ask(STATS))["code"], "forbidden");
  assertEquals((await stream.ask(LIST))["code"], "forbidden");
}

async function figures(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const before = await stream.ask(STATS);
  assertEquals([before["type"], before["request_id"]], ["deno.broker_stats_info", 3]);
  const { events } = await connection.subscribe({ namespace });
  await (await connection.stream()).send(publish({ namespace, payloads: ["a", "b"] }));
  await events.events(2);
  const after = await stream.ask(STATS);
  for (const name of ["published", "delivered"]) {
    assert(Number(after[name]) >= Number(before[name]) + 2, name);
  }
}

async function pages(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  await connection.subscribe({ namespace, stream: "passing", subscription_id: 1 });
  await connection.subscribe({ namespace, subscription_id: 2 });
  await connection.subscribe({ namespace, subscription_id: 3 });
  const stream = await connection.stream();
  const list = async (filter: Json, more: Json = {}) => {
    const page = await stream.ask({ ...LIST, filter: { namespace, ...filter }, ...more });
    const ids = (page["subscriptions"] as Json[]).map((each) => each["subscription_id"]);
    return { ids, cursor: page["next_cursor"] };
  };
  const { ids, cursor } = await list({}, { limit: 2 });
  assertEquals([ids, Object.keys(cursor as Json).length], [[2, 3], 5]);
  assertEquals(await list({}, { limit: 1, cursor }), { ids: [1], cursor: undefined });
  assertEquals((await list({ stream: "passing", shard: 0 })).ids, [1]);
  for (const filter of [{ dropping: true }, { principal: "x" }, { shard: 1 }, { tenant_id: "x" }]) {
    assertEquals((await list(filter)).ids, []);
  }
}

async function clients(broker: DevBroker, namespace: string): Promise<void> {
  await using client = await connectTo(broker);
  const stream = client.stream("events", { namespace });
  await using events = await stream.subscribe();
  const positions = async () =>
    (await client.inspect.subscriptions({ namespace })).map((each) => [each.position, each.tail]);
  assertEquals(await positions(), [[null, 0n]]);
  await stream.publish("a");
  await events.readBatch(1);
  assertEquals(await positions(), [[0n, 1n]]);
  await assertRejects(
    () => client.inspect.shard("stream", "events", -1),
    Error,
    "not a shard index",
  );
  const output = await done(felixAt(broker), `shard show ${namespace}/events/0`);
  assertMatch(output, /leader +- +1 +1 +serving\n\nSUBSCRIBER.*\n.*127\.0\.0\.1:\d+ +0 +0\//);
  await fails(felixAt(broker), 5, "shard show nothing/0");
}

for (const durable of [false, true]) {
  testsOnOneBroker(`inspection ${durable ? "with logs" : "in memory"}`, { durable }, {
    "`shard_inspect` reports role and offsets, also after refused requests": shards,
    "inspection is refused without the permission `node.view:cluster:*`": strangers,
    "the broker's statistics count its traffic": figures,
    "subscriptions come in order, filtered and in pages": pages,
    "shards and subscriptions can be inspected by client and CLI": needingPermissions(clients),
  });
}

testWithPermissions("inspection: the client reads a broker's traffic and health", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  await client.cache("sessions").put("a", "b");
  await client.cache("sessions").get("a");
  const queue = client.queue<string, string>("events");
  await queue.add("job");
  await using _worker = queue.work(() => "done");
  const { cacheRequests, failedLogs, disk, certificate } = await poll(async () => {
    const stats = await client.inspect.broker();
    return stats.acknowledged === 1 && stats;
  }, { deadlineMs: 60_000 });
  assertEquals([cacheRequests, failedLogs, certificate?.listener], [2, 0, "clients"]);
  assert(disk !== null && disk.freeBytes > 0 && disk.freeBytes <= disk.bytes);
  assert(certificate!.expiresAt > new Date());
});

testWithPermissions("inspection: exactly one of several workers serves a shard", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_BROKER_WORKERS: "2" } });
  const output = await done(felixAt(broker), "shard show events/0");
  assertMatch(output, /worker-\d +leader .*serving/);
  assertMatch(output, /worker-\d +none .*not_assigned_here/);
});

testWithPermissions("inspection: a broker reports its process, workers and log sizes", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue<string, string>("events");
  await using _worker = queue.work(() => "done");
  await (await queue.add("x".repeat(5000))).result();
  const { oldest, storedBytes } = await client.inspect.shard("stream", "events", 0);
  assert(oldest === 0n && storedBytes! > 5000);
  const { version, memoryBytes, connectionCount, connections } = await client.inspect.broker();
  assertMatch(version!, /^\d+\.\d+\.\d+/);
  assert(memoryBytes! > 2 ** 20 && connectionCount! > 0 && connections === undefined);
  const [first] = (await client.inspect.broker({ connections: true })).connections!;
  const groups = first!.groups.map(({ stream, group }) => `${stream}/${group}`);
  assertEquals([first!.tenant, groups], ["t1", ["events/workers"]]);
});
