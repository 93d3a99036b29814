// Responses leak nothing to unauthorized callers (spec/auth.md §9.2). Every request in the
// reference vectors is sent for an existing and a missing resource. A caller without permissions
// cannot tell the two apart, and no response holds stored data without read permission.

import { assert, assertEquals } from "@std/assert";
import { testsOnOneBroker } from "../support/one_broker.ts";
import type { DevBroker } from "../support/servers.ts";
import { json, publish, readJson } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";
import { vectors } from "./vectors.ts";

type Message = Record<string, unknown>;

interface Vector {
  readonly direction?: string;
  readonly flags: number;
  readonly message: Message;
}

const SECRET = btoa("what is stored");
const SUM = 7_654_321;
/** Matches the counter, also after small additions, but no part of a random id. */
const NEAR_SUM = /\b7654\d{3}\b/;

/** One sample request per type from the test vectors, skipping those with numbers of 16+ digits. */
function requests(): Message[] {
  const found = new Map<string, Message>();
  for (const { direction, flags, message } of vectors<Vector>("wire_v1.json")) {
    const { type } = message;
    if (direction !== "c2b" || flags !== 0 || type === "auth") continue;
    const readable = Object.values(message).every((value) => !/^-?\d{16,}$/.test(String(value)));
    const key = `${type} ${message["kind"] ?? ""}`;
    if (readable && !found.has(key)) found.set(key, message);
  }
  const groups: Message = { type: "extension", name: "groups", request_id: 1, body: {} };
  const list = [...found.values(), groups];
  const owners = list.find(({ type }) => type === "shard_owners")!;
  return [...list, { ...owners, kind: owners["kind"] === "cache" ? "stream" : "cache" }];
}

/** Retargets a request at `stream` and `cache` in the test's namespace. */
function about(request: Message, namespace: string, stream: string, cache: string): Message {
  const names: Message = { tenant_id: "t1", namespace, stream, cache };
  names["name"] = request["kind"] === "cache" ? cache : stream;
  if (request["type"] === "extension") {
    const { name: _, ...body } = names;
    return request["name"] === "groups" ? { ...request, body } : request;
  }
  const changed = Object.entries(request).map(([name, value]) => [name, names[name] ?? value]);
  const message = Object.fromEntries(changed) as Message;
  if ("key" in message && "cache" in message) message["key"] = "k";
  return message;
}

async function answers(
  connection: RawConnection,
  token: string,
  request: Message,
): Promise<string> {
  const stream = await connection.stream(FULL_OFFER, token);
  await stream.send(json(request));
  await stream.finish();
  const text = JSON.stringify((await stream.rest()).map(readJson));
  assert(!text.includes("malformed request"), `${JSON.stringify(request)}: ${text}`);
  return text;
}

async function strangers(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const token = await broker.mintToken(["stream.publish:stream:t1/default/elsewhere"]);
  for (const request of requests()) {
    const there = about(request, namespace, "events", "sessions");
    const nowhere = about(request, namespace, "nothing", "nothing");
    const response = await answers(connection, token, there);
    if (request["type"] !== "producer_init") {
      assertEquals(response, await answers(connection, token, nowhere), JSON.stringify(there));
    }
  }
}

async function writers(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const stream = `stream:t1/${namespace}/events`;
  const cache = `cache:t1/${namespace}/sessions`;
  const token = await broker.mintToken([
    ...["stream.publish", "stream.manage", "group.manage"].map((action) => `${action}:${stream}`),
    ...["cache.write", "cache.manage"].map((action) => `${action}:${cache}`),
  ]);
  const owner = await connection.stream();
  await owner.send(publish({ namespace, payloads: [atob(SECRET)], requestId: 1 }));
  await owner.frame();
  const names = { tenant_id: "t1", namespace, cache: "sessions", key: "k", request_id: 1 };
  await owner.ask({ type: "counter_add", ...names, delta: SUM });
  for (const request of requests()) {
    await owner.ask({ type: "cache_put", ...names, value: SECRET, ttl_ms: null });
    const response = await answers(
      connection,
      token,
      about(request, namespace, "events", "sessions"),
    );
    const isSecret = response.includes(SECRET) || NEAR_SUM.test(response);
    assert(!isSecret, `${JSON.stringify(request)}: ${response}`);
  }
  assertEquals((await owner.ask({ type: "cache_delete", ...names }))["value"], SECRET);
}

async function partners(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const names = { tenant_id: "t1", namespace, request_id: 1 };
  const width = async (permission: string, question: Message): Promise<unknown> => {
    const token = await broker.mintToken([permission]);
    const stream = await connection.stream(FULL_OFFER, token);
    const answer = await stream.ask({ ...names, ...question });
    await stream.finish();
    return answer["shards"];
  };
  const stream = { type: "stream_shards", stream: "events" };
  const cache = { type: "cache_shards", cache: "sessions" };
  const events = `t1/${namespace}/events`;
  assertEquals(await width(`stream.publish:stream:${events}`, stream), 1);
  assertEquals(await width(`group.consume:group:${events}/mine`, stream), 1);
  assertEquals(await width(`cache.write:cache:t1/${namespace}/*`, cache), 1);
  assertEquals(await width(`cache.write:cache:t1/${namespace}/*`, stream), 0);
}

testsOnOneBroker("responses leak nothing", { durable: true }, {
  "a caller without permissions cannot learn what exists": strangers,
  "a write-only caller learns no stored data": writers,
  "a caller with any permission on a stream learns its shard count": partners,
});

testsOnOneBroker("responses of in-memory caches leak nothing", {}, {
  "a delete returns no value without read permission": async (broker, namespace) => {
    await using connection = await RawConnection.connect(broker);
    const token = await broker.mintToken([`cache.write:cache:t1/${namespace}/sessions`]);
    const stream = await connection.stream(FULL_OFFER, token);
    const names = { tenant_id: "t1", namespace, cache: "sessions", key: "k" };
    for (let round = 0; round < 2; round++) {
      await stream.ask({ type: "cache_put", ...names, value: SECRET, request_id: 1, ttl_ms: null });
      const answer = await stream.ask({ type: "cache_delete", ...names, request_id: 2 });
      assertEquals([answer["type"], answer["value"]], ["cache_value", null]);
    }
    await stream.finish();
  },
});
