// Responses on a stream stay in request order (spec/wire.md §4.2, §8.3): an immediate one does not
// overtake a write that is waiting for fsync.

import { assertEquals } from "@std/assert";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { DevBroker } from "../support/servers.ts";
import { concat, frame, json, publish, readAck, readJson } from "./frames.ts";
import type { RawFrame } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";

type Message = Record<string, unknown>;

const BIG = "A".repeat(4 * 3 * 1024 * 1024);

/** Requests that get an immediate response, with the response type and whether the stream ends. */
function immediateRequests(namespace: string): [request: Message, answer: string, ends?: "ends"][] {
  const scope = { tenant_id: "t1", namespace };
  const cache = { ...scope, cache: "sessions", key: "k" };
  const stream = { ...scope, stream: "events" };
  const group = { ...stream, shard: 0, group: "g" };
  const id = { request_id: 7 };
  return [
    [{ type: "cache_get", ...cache, cache: "none", ...id }, "error"],
    [{ type: "cache_put", ...cache, value: BIG, ttl_ms: null, ...id }, "error"],
    [{ type: "cache_get", ...cache, tenant_id: "t2", ...id }, "error", "ends"],
    [{ type: "cache_get", ...cache, cache: "none" }, "error", "ends"],
    [{ type: "topology" }, "topology_view"],
    [{ type: "stream_shards", ...stream, ...id }, "stream_shards_view"],
    [{ type: "cache_shards", ...scope, cache: "sessions", ...id }, "cache_shards_view"],
    [
      { type: "shard_owners", ...scope, name: "events", kind: "stream", ...id },
      "shard_owners_view",
    ],
    [{ type: "stream_shards", ...stream, tenant_id: "t2", ...id }, "error", "ends"],
    [{ type: "producer_init", ...id }, "producer_init_ok"],
    [{ type: "no_such_request", ...id }, "unsupported"],
    [{ type: "extension", name: "none", ...id }, "unsupported"],
    [{ type: "publish", ...stream, payload: "" }, "error"],
    [{ type: "publish", ...stream, tenant_id: "t2", payload: "", ...id }, "error", "ends"],
    [{ type: "group_ack", ...group, offset: 99, ...id }, "error"],
    [{ type: "group_ack", ...group, tenant_id: "t2", offset: 9, ...id }, "error", "ends"],
    [{ type: "auth", tenant_id: "t1", token: "" }, "error", "ends"],
    [{ type: "cache_get" }, "error", "ends"],
    [{ type: "subscribe", ...stream, stream: "none" }, "error", "ends"],
    [{ type: "subscribe", ...stream }, "subscribed", "ends"],
    [{ type: "cache_watch", ...cache, cache: "none" }, "error", "ends"],
    [{ type: "cache_watch", ...cache }, "cache_watch_started", "ends"],
  ];
}

async function behindWrites(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const put = (id: number): Uint8Array =>
    json({
      type: "cache_put",
      ...{ tenant_id: "t1", namespace, cache: "sessions", key: "k", value: "" },
      ...{ request_id: id, ttl_ms: null },
    });
  const kinds = (frames: RawFrame[]): unknown[] =>
    frames.map(readJson).map(({ type, request_id: id }) => type === "cache_ok" ? id : type);
  for (const [request, answer, ends] of immediateRequests(namespace)) {
    const stream = await connection.stream(FULL_OFFER);
    await stream.send(concat(put(1), put(2), json(request), put(3)));
    await stream.finish();
    const wanted = ends === "ends" ? [1, 2, answer] : [1, 2, answer, 3];
    const { value: _, ...shown } = request;
    assertEquals(kinds(await stream.rest()), wanted, JSON.stringify(shown));
  }
}

/** Checks that an `error`, which has no request id, follows the responses to earlier publishes. */
async function behindPublishes(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const one = (requestId: number): Uint8Array => publish({ namespace, payloads: ["x"], requestId });
  const noId = json({ type: "publish", tenant_id: "t1", namespace, stream: "events", payload: "" });
  const malformed = json("{");
  for (
    const [refused, last] of [[noId, 3], [frame(0x8000, one(9)), 3], [malformed, null]] as const
  ) {
    const stream = await connection.stream(FULL_OFFER);
    await stream.send(concat(one(1), one(2), refused, one(3)));
    await stream.finish();
    const answers = (await stream.rest()).map((each) =>
      each.flags === 0 ? readJson(each)["type"] : readAck(each).requestId
    );
    assertEquals(answers, [1, 2, "error", ...(last === null ? [] : [last])]);
  }
}

testsOnOneBroker("responses stay in request order", { durable: true }, {
  "a request's response never precedes that of an earlier cache write awaiting fsync": behindWrites,
  "an `error` without a request id follows the acks of earlier publishes": behindPublishes,
});

testInMemory("of 32 gets that arrive together, the first are answered early", async () => {
  await using broker = await DevBroker.start();
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const { tenant: tenant_id, namespace } = broker;
  const get = { type: "cache_get", tenant_id, namespace, cache: "sessions", key: "k" };
  const gets = Array.from({ length: 32 }, (_, at) => json({ ...get, request_id: at }));
  const getAll = async () => {
    await stream.send(concat(...gets));
    for (const _get of gets) await stream.message();
  };
  // The session's read buffer grows until it holds them all.
  for (let round = 0; round < 3; round++) await getAll();
  // All streams in memory have one class, also those of the broker.
  const streams = Object.getPrototypeOf(await connection.oneWay());
  const { write } = streams;
  /** The number of answers in each write, on a transport that is not TCP. */
  const written: number[] = [];
  streams.write = function (bytes: Uint8Array) {
    written.push(new TextDecoder().decode(bytes).split("cache_value").length - 1);
    return write.call(this, bytes);
  };
  try {
    await getAll();
  } finally {
    streams.write = write;
  }
  assertEquals(written.filter((answers) => answers > 0), [16, 16]);
});
