// Publishes with a shard, an id or an expected offset travel without base64 (spec/wire.md §5.9).

import type { PublishOptions } from "@felix/client";
import { assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";

const streams = [{ name: "events", shards: 2, durable: true }];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };

Deno.test("each JSON form of a publish stores its bytes, keys and headers", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const events = client.stream("events");
  const payload = Uint8Array.from({ length: 4096 }, (_, at) => at);
  const records = [{ payload, subject: "a.b" }, { payload: "", headers: { h: "v" } }, "plain"];
  const forms: PublishOptions[] = [{}, { id: "x", dedupeMs: 60_000 }, { expectedOffset: 6n }];
  for (const form of forms) await events.publishBatch(records, { shard: 1, ...form });
  const stored = (await events.read({ shard: 1 })).records
    .map((record) => [record.payload.toHex(), record.subject, record.header("h")]);
  const batch = [
    [payload.toHex(), "a.b", undefined],
    ["", undefined, "v"],
    [new TextEncoder().encode("plain").toHex(), undefined, undefined],
  ];
  assertEquals(stored, [...batch, ...batch, ...batch]);
});

Deno.test("a conditional batch may fill a frame that its base64 would exceed", async () => {
  const env = { FELIX_MAX_FRAME_BYTES: "100000" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker);
  const stored = await client.stream("events").publish(new Uint8Array(90_000), {
    expectedOffset: 0n,
  });
  assertEquals(stored.offset, 0n);
});
