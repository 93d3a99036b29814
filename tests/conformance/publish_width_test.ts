// The shard count that clients declare for keyed batches (spec/wire.md §4.4), tested on one of
// several workers.

import { assert, assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { DevBroker } from "../support/servers.ts";
import { concat, json, publish, readAck, readJson } from "./frames.ts";
import type { Publish, RawFrame } from "./frames.ts";
import { RawConnection } from "./raw_client.ts";
import type { RawStream } from "./raw_client.ts";

const PUBLISH_WIDTH = 0x04;
const STALE_WIDTH = 17;
const RETRY = 1;
const NAMES = { tenant_id: "t1", namespace: "default", stream: "wide" };
const RECORD = { stream: "wide", payloads: ["x"], requestId: 1 };

async function widthOf(stream: RawStream): Promise<number> {
  const view = await stream.ask({ type: "stream_shards", ...NAMES, request_id: 1 });
  return Number(view["shards"]);
}

/** Whether the response reports a stale shard count. */
function isStale(frame: RawFrame): boolean {
  if (frame.flags === 0) return readJson(frame)["code"] === "stale_width";
  const { code, retry } = readAck(frame);
  assert(code !== STALE_WIDTH || retry === RETRY);
  return code === STALE_WIDTH;
}

testWithPermissions("a keyed batch routed with a stale shard count is not written", async () => {
  const env = { FELIX_BROKER_WORKERS: "2" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using connection = await RawConnection.connect(broker);
  const { stream, answer } = await connection.authenticated();
  assert((Number(answer["server_features_hi"]) & PUBLISH_WIDTH) !== 0);
  const shards = await widthOf(stream);
  const declare = (width: Record<string, unknown>) =>
    json({ type: "publish_width", ...NAMES, shards, ...width });
  const sent = async (width: Record<string, unknown>, frame: Uint8Array) => {
    await stream.send(concat(declare(width), frame));
    return isStale(await stream.frame());
  };
  const keyed = (more: Partial<Publish> = {}) => publish({ ...RECORD, key: "k", ...more });
  const batch = { type: "publish_batch", ...NAMES, payloads: ["eA=="], request_id: 1 };
  const producer = { id: 7n, sequence: 0n };
  for (const width of [{ shards: shards + 1 }, { routing: "jump_hash" }]) {
    assertEquals(await sent(width, keyed()), true);
    assertEquals(await sent(width, keyed({ producer, ackMode: 2 })), true);
    assertEquals(await sent(width, json({ ...batch, key: "aw==" })), true);
    assertEquals(await sent(width, publish(RECORD)), false, "without a key");
    assertEquals(await sent(width, json({ ...batch, key: "aw==", shard: 0 })), false);
    assertEquals(await sent(width, keyed({ stream: "events" })), false, "another stream");
  }
  assertEquals(await sent({}, keyed()), false, "the last declaration counts");
  assertEquals(await sent({ routing: "modulo" }, keyed()), false);
});

Deno.test("a standalone broker accepts a keyed publish routed by a wrong shard count", async () => {
  await using broker = await DevBroker.start();
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const declared = { type: "publish_width", ...NAMES, shards: 77 };
  await stream.send(concat(json(declared), publish({ ...RECORD, key: "k" })));
  assertEquals(readAck(await stream.frame()).ok, true);
});

Deno.test("`check` selects which batches with a wrong shard count are refused", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  for (const check of ["all", "acked"]) {
    const declared = json({ type: "publish_width", ...NAMES, shards: 77, check });
    const unacked = publish({ stream: "wide", payloads: [check], key: "k" });
    await stream.send(concat(declared, unacked, publish({ ...RECORD, key: "k" })));
    assertEquals(isStale(await stream.frame()), true);
  }
  const declared = json({ type: "publish_width", ...NAMES, shards: await widthOf(stream) });
  await stream.send(concat(declared, publish({ ...RECORD, key: "k" })));
  assertEquals(readAck(await stream.frame()).ok, true);
  await using client = await connectTo(broker);
  const { records } = await client.stream("wide").read({ last: 100 });
  assertEquals(records.map((record) => record.text()), ["acked", "x"]);
});
