// Tests that Kafka records round-trip through their stored form.

import { BatchWriter, decodeFetched, KafkaError } from "@felix/kafka";
import { decodeRecordBlock, encodeRecordBlock } from "@felix/wire";
import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { recordsAt } from "../core/mod.ts";
import { addStored, toRecordBatch } from "./stored_form.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);
const optional = fc.option(fc.uint8Array({ maxLength: 20 }));
const header = fc.record({
  name: fc.string({ unit: "grapheme", minLength: 1 }).map(utf8),
  value: optional,
}, { noNullPrototype: true });
const record = fc.record({
  timestampMs: fc.maxSafeInteger(),
  key: optional,
  value: optional,
  headers: fc.array(header, { maxLength: 20, size: "max" }),
}, { noNullPrototype: true });

function fetched(payloads: Uint8Array[], blocks: Uint8Array[]) {
  const out = new BatchWriter();
  blocks.forEach((block, at) => addStored(out, at, 42, payloads[at]!, block, 0, block.length));
  return decodeFetched(out.finish());
}

Deno.test("keys, headers, timestamps and nulls come back as they were sent", async () => {
  await fc.assert(fc.property(fc.array(record, { minLength: 1 }), (records) => {
    const { body, blocks, count } = toRecordBatch(records);
    const each = recordsAt(blocks!, 0, count);
    assertEquals(
      each.map((block) => decodeRecordBlock(block).headers[0]!.name).at(-1),
      "felix.kafka",
    );
    const expected = records.map((one, offset) => ({ ...one, offset }));
    assertEquals(fetched(recordsAt(body, 0, count), each), expected);
  }));
});

Deno.test("a Felix record is fetched with its append time and without reserved headers", () => {
  const [value, key] = [utf8("v"), utf8("k")];
  const headers = [{ name: "felix.deno.job", value }, { name: "own", value }];
  assertEquals(fetched([value, value], [new Uint8Array(0), encodeRecordBlock({ key, headers })]), [
    { offset: 0, timestampMs: 42, key: null, value, headers: [] },
    { offset: 1, timestampMs: 42, key, value, headers: [{ name: utf8("own"), value }] },
  ]);
});

Deno.test("a record with too many headers is refused", () => {
  const batchOf = (count: number) => {
    const headers = Array(count).fill({ name: utf8("a"), value: null });
    return toRecordBatch([{ timestampMs: 0, key: null, value: null, headers }]);
  };
  batchOf(1023);
  assertThrows(() => batchOf(1024), KafkaError, "at most 1023 headers");
});

Deno.test("a header name that cannot be stored, or that is reserved, is refused", () => {
  const names = [utf8(""), utf8("felix.deno.job"), Uint8Array.of(0xFF), new Uint8Array(65_536)];
  for (const name of names) {
    const headers = [{ name, value: null }];
    assertThrows(
      () => toRecordBatch([{ timestampMs: 0, key: null, value: null, headers }]),
      KafkaError,
    );
  }
});
