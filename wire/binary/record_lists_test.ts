// Binary lists of records mean the same as their JSON, and damage is refused (spec/wire.md §5.8).

import { assert, assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { ByteWriter } from "../byte_writer.ts";
import { HEADER_BYTES } from "../frame.ts";
import { decodeMessage } from "../json/json_decode.ts";
import { encodeMessage } from "../json/json_encode.ts";
import type { Message } from "../messages/messages.ts";
import { WireError } from "../wire_error.ts";
import { decodeWithRecords, encodeWithRecords } from "./record_lists.ts";

const text = fc.constantFrom("a", 'é"');
const u64 = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const bytes = fc.uint8Array({ maxLength: 8 }).map((each) => new Uint8Array(each));
const record = (needed: object, optional: object = {}) =>
  fc.record({ ...needed, ...optional }, {
    requiredKeys: Object.keys(needed) as never[],
    noNullPrototype: true,
  });
const claimed = {
  offset: u64,
  payload: bytes,
  attempts: fc.nat(),
  skipped_before: fc.constant(0n),
};
const usual = { timestamp_micros: u64, block: bytes, follows: u64 };
const rare = { publisher: text, job_id: text, is_last: fc.boolean(), expires_ms: u64 };
const stored = { offset: u64, payload: bytes, timestamp_micros: u64 };
const message = fc.oneof(
  record({
    type: fc.constant("group_records"),
    request_id: u64,
    records: fc.array(fc.oneof(
      record(claimed, usual),
      record({ ...claimed, skipped_before: u64 }, { ...usual, ...rare }),
    )),
  }, { log_id: text, token: fc.nat() }),
  record({
    type: fc.constant("stream_records"),
    request_id: u64,
    next_offset: u64,
    records: fc.array(record(stored, { block: bytes, publisher: text })),
  }, { is_end: fc.boolean() }),
) as unknown as fc.Arbitrary<Message>;

function payloadOf(message: Message, encode = encodeWithRecords): Uint8Array {
  const out = new ByteWriter();
  encode(message, out);
  return out.written().slice(HEADER_BYTES);
}

const hex = (digits: string) => Uint8Array.fromHex(digits.replaceAll(" ", ""));
const frameOf = (digits: string, json: string) =>
  Uint8Array.of(...hex(digits), ...new TextEncoder().encode(json));
const PAGE = '{"type":"stream_records","records":[],"next_offset":8,"request_id":1}';
const POLL = '{"type":"group_records","records":[{"offset":9,"payload":"","attempts":2,' +
  '"is_last":true}],"request_id":1}';

Deno.test("the examples of the specification decode and encode", () => {
  const vectors: [Uint8Array, Message][] = [
    [frameOf("04 00000001 02 0000000000000007 00060a24181e4000 00000002 6869", PAGE), {
      type: "stream_records",
      records: [{ offset: 7n, payload: hex("6869"), timestamp_micros: 1_700_000_000_000_000n }],
      next_offset: 8n,
      request_id: 1n,
    }],
    [
      frameOf(
        "04 00000002 10 00000001 61 0d 000000000000000a 00000001 0000000000000009 00000001 62 " +
          "0000000a 01000000016b00000000",
        POLL,
      ),
      {
        type: "group_records",
        records: [
          { offset: 9n, payload: hex("61"), attempts: 2, skipped_before: 0n, is_last: true },
          {
            offset: 10n,
            payload: hex("62"),
            attempts: 1,
            skipped_before: 0n,
            follows: 9n,
            block: hex("01000000016b00000000"),
          },
        ],
        request_id: 1n,
      },
    ],
  ];
  for (const [frame, message] of vectors) {
    assertEquals(decodeWithRecords(frame), message);
    assertEquals(payloadOf(message), frame);
  }
});

Deno.test("both forms decode to one message, whose payloads have their own buffers", async () => {
  await fc.assert(fc.property(message, (sent) => {
    const decoded = decodeWithRecords(payloadOf(sent));
    assertEquals(decoded, decodeMessage(payloadOf(sent, encodeMessage)));
    assert(decoded.type === "group_records" || decoded.type === "stream_records");
    for (const { payload } of decoded.records) {
      assertEquals(payload.buffer.byteLength, payload.length);
    }
  }));
});

Deno.test("a list that does not fit its message is refused", () => {
  for (
    const frame of [
      frameOf("04 ffffffff", PAGE),
      frameOf("04 00000001 02 0000000000000007 00060a24181e4000 ffffffff", PAGE),
      frameOf("04 00000001 00 0000000000000007 00000000", PAGE),
      frameOf("04 00000001 22 0000000000000007 00060a24181e4000 00000000", PAGE),
      frameOf("04 00000001 10 00000000", PAGE),
      frameOf("04 00000000", POLL),
      frameOf("04 00000000", '{"type":"ok"}'),
      hex("04"),
    ]
  ) assertThrows(() => decodeWithRecords(frame), WireError);
});

Deno.test("a damaged list is refused, or decodes to a message that can be encoded", async () => {
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(message, changes, fc.nat(20), (sent, changes, cut) => {
      const frame = payloadOf(sent);
      for (const [at, byte] of changes) frame[at % frame.length] = byte;
      let decoded: Message;
      try {
        decoded = decodeWithRecords(frame.subarray(0, cut < 18 ? undefined : -cut));
      } catch (error) {
        return assert(error instanceof WireError);
      }
      assertEquals(decodeWithRecords(payloadOf(decoded)), decoded);
    }),
    { numRuns: 3000 },
  );
});
