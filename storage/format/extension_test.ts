// The encoding of segment version 7 records (spec/storage.md §3.5), and their use in a log.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { LogStore } from "../store.ts";
import { encodeExtensions } from "./extension.ts";
import { BODY_HEADROOM_BYTES, bodyOf, encodeRecord, RecordKind, recordSize } from "./record.ts";
import type { NewRecord } from "./record.ts";
import { encodeTrimBody } from "./trim_body.ts";
import { encodeUtf8 } from "./utf8.ts";

function hexOf(record: NewRecord, offset: number): string[] {
  const bytes = new Uint8Array(recordSize(record));
  encodeRecord(bytes, new DataView(bytes.buffer), 0, record, offset, 9);
  return [bytes.subarray(0, 28).toHex(), bytes.subarray(28).toHex()];
}

Deno.test("a record with metadata and a trim record are encoded as the spec says", () => {
  const [extension] = encodeExtensions("bob", [Uint8Array.fromHex("00000000010001610000000131")]);
  assertEquals(hexOf({ payload: encodeUtf8("hi"), extension: extension! }, 7), [
    "0800001700000000000000070000000000000009b8707d649f45fbf2",
    "0000001103626f62000000000100016100000001316869",
  ]);
  const payload = encodeTrimBody({ before: 5, headers: encodeUtf8("s") });
  assertEquals(hexOf({ payload, kind: RecordKind.trim }, 8), [
    "3000000a0000000000000008000000000000000905c7a546dfd39aad",
    "00000000000000050173",
  ]);
});

const SENT = fc.array(
  fc.record({
    payload: fc.uint8Array(),
    block: fc.oneof(fc.constant(new Uint8Array(0)), fc.uint8Array()),
    publisher: fc.constantFrom(null, null, "ann", "böb"),
  }),
  { minLength: 1, maxLength: 30, size: "max" },
);

Deno.test("readers of a replica get each record's publisher, key and headers", async () => {
  await fc.assert(fc.property(SENT, async (sent) => {
    const place = { disk: new SimulatedDisk(), root: "/data", owner: null, nowMicros: () => 1 };
    const store = await LogStore.open({ ...place, settings: { segmentBytes: 400 } });
    const open = (shard: number) =>
      store.openLog("streams", { tenant: "t", namespace: "n", name: "s", shard });
    const [log, copy] = [await open(0), await open(1)];
    for (const { payload, block, publisher } of sent) {
      const [extension] = encodeExtensions(publisher, [block]);
      await log.append([extension ? { payload, extension } : { payload }]);
    }
    await copy.append((await log.readRun(0, { until: 1 })).records);
    if (log.tail > 1) await copy.append((await log.readRun(0)).records.without(1));
    const { bodies } = await copy.readBodies(0, {}, { maxRecords: 5, maxBytes: 99 });
    assertEquals(bodies.reduce((sum, { count }) => sum + count, 0), sent.length);
    for (const { first, count, storage, payloadBytes, blocks, publisher = null } of bodies) {
      const own = sent.slice(first, first + count);
      const body = bodyOf(own.map(({ payload }) => payload));
      assertEquals(storage.subarray(BODY_HEADROOM_BYTES), body);
      assertEquals(payloadBytes, body.length - 4 * count);
      assertEquals(blocks ?? new Uint8Array(4 * count), bodyOf(own.map(({ block }) => block)));
      assertEquals(own.map((each) => each.publisher), Array(count).fill(publisher));
    }
  }));
});
