// Record batches: interoperability with kafka-python, round trips, and each reason for rejection.

import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import {
  BatchWriter,
  decodeBatches,
  decodeFetched,
  encodeBatch,
  ErrorCode,
  KafkaError,
  NO_HEADERS,
  RECORD_COST_BYTES,
} from "../mod.ts";
import { AT } from "./batch.ts";
import { crc32c } from "./crc32c.ts";
import { BATCHES } from "../testing/samples_fixture.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);
const SAMPLE = {
  producerId: 2 ** 40 + 5,
  producerEpoch: 3,
  baseSequence: 7,
  transactional: false,
  control: false,
  records: [
    {
      timestampMs: 1_700_000_000_000,
      key: utf8("k"),
      value: utf8("v".repeat(200)),
      headers: [{ name: utf8("h"), value: utf8("x") }, { name: utf8("h"), value: null }],
    },
    { timestampMs: 5, key: null, value: null, headers: NO_HEADERS },
  ],
};

/** Returns the encoded sample batch, modified by `change` and with a correct checksum. */
function changed(change: (view: DataView) => void): Uint8Array {
  const bytes = encodeBatch(SAMPLE);
  const view = new DataView(bytes.buffer);
  change(view);
  view.setUint32(AT.crc, crc32c(view, AT.attributes, bytes.length));
  return bytes;
}

function refusal(bytes: Uint8Array, remainingBytes = 1 << 20): number {
  return assertThrows(() => decodeBatches(bytes, { remainingBytes }), KafkaError).code;
}

Deno.test("CRC-32C matches the examples of RFC 3720", () => {
  assertEquals(crc32c(new DataView(new ArrayBuffer(32)), 0, 32), 0x8a9136aa);
  assertEquals(crc32c(new DataView(Uint8Array.from(Array(32).keys()).buffer), 0, 32), 0x46dd794e);
});

Deno.test("kafka-python's batches are read with every codec, and written identically", () => {
  for (const bytes of BATCHES) {
    assertEquals(decodeBatches(bytes, { remainingBytes: 1000 }), [SAMPLE]);
  }
  assertEquals(encodeBatch(SAMPLE).subarray(AT.magic), BATCHES[0]!.subarray(AT.magic));
});

Deno.test("each kind of malformed batch gets its specific error code", () => {
  assertEquals(refusal(encodeBatch(SAMPLE).fill(0, 100, 101)), ErrorCode.CORRUPT_MESSAGE);
  for (const end of [5, 30, -1]) {
    assertEquals(refusal(encodeBatch(SAMPLE).subarray(0, end)), ErrorCode.CORRUPT_MESSAGE);
  }
  assertEquals(
    refusal(changed((view) => view.setInt8(AT.magic, 1))),
    ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  );
  for (const count of [-1, 0, 1, 3, 2 ** 31 - 1]) {
    assertEquals(
      refusal(changed((view) => view.setInt32(AT.count, count))),
      ErrorCode.INVALID_RECORD,
    );
  }
  assertEquals(
    refusal(changed((view) => view.setInt32(AT.lastOffsetDelta, 2))),
    ErrorCode.INVALID_RECORD,
  );
  assertEquals(
    refusal(changed((view) => view.setInt8(AT.baseTimestamp, 1))),
    ErrorCode.INVALID_TIMESTAMP,
  );
  const gapped = new BatchWriter();
  for (const offset of [0, 2]) gapped.add(offset, 0, null, null, NO_HEADERS);
  assertEquals(refusal(gapped.finish()), ErrorCode.INVALID_RECORD);
});

Deno.test("K2: decoded records and headers count against the memory budget", () => {
  const budget = { remainingBytes: 4 * RECORD_COST_BYTES };
  assertEquals(
    refusal(encodeBatch(SAMPLE), budget.remainingBytes - 1),
    ErrorCode.MESSAGE_TOO_LARGE,
  );
  decodeBatches(encodeBatch(SAMPLE), budget);
  assertEquals(budget.remainingBytes, 0);
});

Deno.test("fetched records round-trip with any gaps, timestamps and batch size", async () => {
  const bytes = fc.uint8Array({ maxLength: 200, size: "max" });
  const record = fc.record({
    gap: fc.oneof(fc.constant(1), fc.integer({ min: 1, max: 2 ** 31 - 1 })),
    timestampMs: fc.oneof(fc.integer(), fc.maxSafeInteger()),
    key: fc.option(bytes),
    value: fc.option(bytes),
    headers: fc.array(fc.tuple(bytes, fc.option(bytes)).map(([name, value]) => ({ name, value }))),
  });
  await fc.assert(
    fc.property(fc.array(record), fc.nat(5000), fc.nat(50_000), (drawn, hint, batchBytes) => {
      let offset = -1;
      const records = drawn.map(({ gap, ...rest }) => ({ ...rest, offset: offset += gap }));
      const writer = new BatchWriter(hint, batchBytes);
      for (const { offset, timestampMs, key, value, headers } of records) {
        writer.add(offset, timestampMs, key, value, headers);
      }
      assertEquals([writer.count, writer.sizeBytes], [records.length, writer.finish().length]);
      assertEquals(decodeFetched(writer.finish()), records);
    }),
  );
});

Deno.test("the batch writer starts a new batch after 1 MiB", () => {
  const writer = new BatchWriter();
  for (const offset of [0, 1, 2]) writer.add(offset, 0, null, new Uint8Array(600_000), NO_HEADERS);
  assertThrows(() => writer.add(2, 0, null, null, NO_HEADERS), RangeError);
  const batches = decodeBatches(writer.finish(), { remainingBytes: 1000 });
  assertEquals(batches.map(({ records }) => records.length), [2, 1]);
});
