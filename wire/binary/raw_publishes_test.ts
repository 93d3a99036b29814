// Raw publishes mean the same as their JSON, and damage is refused (spec/wire.md §5.9).

import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { ByteWriter } from "../byte_writer.ts";
import { HEADER_BYTES } from "../frame.ts";
import { decodeMessage } from "../json/json_decode.ts";
import { encodeMessage } from "../json/json_encode.ts";
import type { Message } from "../messages/messages.ts";
import { WireError } from "../wire_error.ts";
import { decodeRawPublish, encodeWithRawRecords } from "./raw_publishes.ts";

const NAMES = { tenant_id: "t", namespace: "n", stream: "s" };
const hex = (digits: string) => Uint8Array.fromHex(digits.replaceAll(" ", ""));
const frameOf = (digits: string, json: string) =>
  Uint8Array.fromHex(hex(digits).toHex() + new TextEncoder().encode(json).toHex());
const jsonOf = (members: string) =>
  `{"type":"publish_batch","tenant_id":"t","namespace":"n","stream":"s",${members}}`;
const PLAIN = jsonOf('"payloads":[],"shard":1');
const WITH_BLOCKS = jsonOf('"payloads":[],"blocks":[],"shard":1');

function payloadOf(message: Message, encode = encodeWithRawRecords): Uint8Array {
  const out = new ByteWriter();
  encode(message, out);
  return out.written().slice(HEADER_BYTES);
}

Deno.test("the examples of the specification decode and encode", () => {
  const batch = { type: "publish_batch", ...NAMES, shard: 1 } as const;
  const vectors: [Uint8Array, Message][] = [
    [frameOf("05 00000002 00000002 6869 00000000", PLAIN), {
      ...batch,
      payloads: [hex("6869"), hex("")],
    }],
    [frameOf("05 00000002 00000001 61 00000000", WITH_BLOCKS), {
      ...batch,
      payloads: [hex("61")],
      blocks: [hex("")],
    }],
  ];
  for (const [payload, message] of vectors) {
    assertEquals(decodeRawPublish(payload), message);
    assertEquals(payloadOf(message), payload);
  }
});

Deno.test("a raw publish of each type means the same as its JSON", async () => {
  const bytes = fc.uint8Array({ maxLength: 8 }).map((each) => new Uint8Array(each));
  const members = fc.constantFrom(
    { type: "publish_batch", shard: 2, ack: "none" },
    { type: "publish_if", shard: 0, expected_offset: 7n, request_id: 1n },
    { type: "deno.publish_checked", key: hex("6b"), request_id: 2n ** 63n },
  );
  const records = fc.array(fc.tuple(bytes, bytes));
  await fc.assert(fc.property(members, records, fc.boolean(), (members, records, hasBlocks) => {
    const payloads = records.map(([payload]) => payload);
    const blocks = hasBlocks && { blocks: records.map(([, block]) => block) };
    const message = { ...members, ...NAMES, payloads, ...blocks } as Message;
    const json = payloadOf(message, encodeMessage);
    assertEquals(payloadOf(decodeRawPublish(payloadOf(message)), encodeMessage), json);
  }));
});

Deno.test("other requests, and blocks that lack a payload, stay JSON", () => {
  const messages: Message[] = [
    { type: "topology" },
    { type: "publish_batch", ...NAMES, payloads: [], blocks: [hex("")] },
  ];
  for (const message of messages) assertEquals(decodeMessage(payloadOf(message)), message);
});

Deno.test("a publish that cannot be encoded leaves nothing in the buffer", () => {
  const out = new ByteWriter();
  const message = { type: "publish_batch", ...NAMES, payloads: [hex("61")], shard: -1 } as const;
  assertThrows(() => encodeWithRawRecords(message, out), RangeError);
  assertEquals(out.length, 0);
});

Deno.test("a malformed raw publish is refused", () => {
  const malformed = {
    "no count": hex("05 0000"),
    "a cut length": hex("05 00000001 0000"),
    "a record beyond the frame": frameOf("05 00000001 ffffffff 61", PLAIN),
    "fewer records than the count": frameOf("05 00000009 00000001 61", PLAIN),
    "more records than JSON may have": frameOf(`05 00040001 ${"00".repeat(4 * 0x40001)}`, PLAIN),
    "no JSON": hex("05 00000001 00000001 61"),
    "another request": frameOf("05 00000000", '{"type":"topology","request_id":1}'),
    "payloads in the JSON": frameOf("05 00000000", jsonOf('"payloads":["YQ=="]')),
    "blocks in the JSON": frameOf("05 00000000", jsonOf('"payloads":[],"blocks":[""]')),
    "a payload without a block": frameOf("05 00000001 00000001 61", WITH_BLOCKS),
  };
  for (const payload of Object.values(malformed)) {
    assertThrows(() => decodeRawPublish(payload), WireError);
  }
});
