// Control traffic never queues behind data, records have their own stream, and a shard's requests
// stay in order.

import { assert, assertEquals } from "@std/assert";
import { streamIndexOf } from "./stream_index.ts";
import { decodeFrame } from "./protocol/mod.ts";
import { VECTORS } from "./protocol/testing/vectors_fixture.ts";

const FORWARDS = [1, 11, 22, 23, 34];
const CONTROL = [5, 27, 29, 31, 33, 37, 38, 1000, 1001, 1002, 1010, 1012];
const REPLICATION = [7, 10, 14, 15, 16, 17, 18, 19, 20, 21, 24, 25, 26, 32, 36];

Deno.test("control, forwarding and replication requests use separate streams", () => {
  for (const { kind, frame } of VECTORS) {
    const { message } = decodeFrame({ kind, body: frame.subarray(12) });
    const index = streamIndexOf(message, 4);
    if (CONTROL.includes(kind)) assertEquals(index, 0);
    if (REPLICATION.includes(kind)) assertEquals(index, 4);
    if (FORWARDS.includes(kind)) assert(index >= 1 && index <= 3);
    assert(streamIndexOf(message, 1) <= 1);
  }
});

Deno.test("forwarded requests are spread across streams by shard", () => {
  const indexes = Array.from({ length: 30 }, (_, shard) =>
    streamIndexOf({
      kind: 22,
      shard: { tenant: "t", namespace: "n", name: "s", shard, generation: 1 },
      ack: "none",
      payloads: { count: 0, parts: [] },
      credential: "c",
    }, 4));
  assertEquals(new Set(indexes), new Set([1, 2, 3]));
});
