// Record keys and headers: the byte examples of spec/wire.md §5.7, each kind of malformed block,
// and corrupted frames, which must be rejected or decode to valid blocks.

import { assertEquals, assertInstanceOf, assertThrows } from "@std/assert";
import fc from "fast-check";
import * as wire from "../mod.ts";

const H = "00 00000001 0001 61 00000001 31";
const K = "01 00000002 6b31 00000002 0001 61 00000001 31 0002 6263 00000003 78797a";
const hex = (digits: string) =>
  Uint8Array.from(digits.match(/\w\w/g) ?? [], (pair) => parseInt(pair, 16));
const utf8 = (text: string) => new TextEncoder().encode(text);
const frameOf = (digits: string) => hex(`464c5831 0001 ${digits}`);
const NONE = new Uint8Array(0);
const TIME = 1_700_000_000_000_000n;
const TNS = { tenant: "t", namespace: "n", stream: "s" };
const ORDER = {
  ...{ tenant: "acme", namespace: "prod", stream: "orders", ack: 2 as const },
  ...{ key: utf8("c9"), payloads: [utf8("hi")], blocks: [hex(K)] },
};
const ORDER_BYTES = `0002 6339 0004 61636d65 0004 70726f64 0006 6f7264657273
  00000001 0000001e ${K} 00000002 6869`;

const PUBLISHES: [wire.PublishInput, string][] = [[
  { ...TNS, payloads: [utf8("p1"), utf8("p2")], blocks: [hex(H), NONE] },
  `8001 00000032 00000001 0001 74 0001 6e 0001 73 00000002
   0000000d ${H} 00000002 7031 00000000 00000002 7032`,
], [
  { ...TNS, requestId: 7n, ack: 2, payloads: [utf8("p")], blocks: [hex(H)] },
  `8009 00000030 00000001 0000000000000007 02 0001 74 0001 6e 0001 73 00000001
   0000000d ${H} 00000001 70`,
], [
  { ...ORDER, requestId: 5n },
  `8049 00000051 00000001 0000000000000005 02 ${ORDER_BYTES}`,
], [
  { ...ORDER, requestId: 6n, producerId: 0x0102030405060708n, sequence: 3n },
  `8149 00000061 00000001 0000000000000006 02 0102030405060708 0000000000000003 ${ORDER_BYTES}`,
]];

const events = (...texts: string[]) => ({
  payloads: texts.map(utf8),
  blocks: texts.map((_, index) => index === 0 ? hex(H) : NONE),
});
const BATCHES: [wire.EventBatchInput, string][] = [[
  {
    ...events("e", "fg"),
    subscriptionId: 5n,
    baseOffset: 9n,
    timestamps: [0x0102030405060708n, 10n],
  },
  `c022 00000048 00000001 0000000000000005 0000000000000009 00000002
   0102030405060708 0000000d ${H} 00000001 65 000000000000000a 00000000 00000002 6667`,
], [
  events("e"),
  `8004 0000001e 00000001 00000001 0000000d ${H} 00000001 65`,
], [
  { ...events("hi", "yo!"), baseOffset: 16n, timestamps: [TIME, TIME] },
  `c024 00000042 00000001 0000000000000010 00000002
   00060a24181e4000 0000000d ${H} 00000002 6869 00060a24181e4000 00000000 00000003 796f21`,
], [
  { ...events("hi"), baseOffset: 18n, skippedBefore: 1n, publisher: "bob", timestamps: [TIME] },
  `e824 0000003b 00000001 0000000000000012 0000000000000001 03 626f62 00000001
   00060a24181e4000 0000000d ${H} 00000002 6869`,
]];

function encoded<T>(encode: (out: wire.ByteWriter, value: T) => void, value: T): Uint8Array {
  const out = new wire.ByteWriter();
  encode(out, value);
  return out.written();
}

function published(...blocks: Uint8Array[]): wire.PublishFrame {
  const input = { ...TNS, payloads: blocks.map(() => utf8("p")), blocks };
  const { flags, payload } = wire.decodeFrame(encoded(wire.encodePublish, input));
  return wire.decodePublish(flags, payload);
}

Deno.test("record blocks encode to the bytes of the spec's examples", () => {
  const a = { name: "a", value: utf8("1") };
  const rows: [wire.RecordBlock, string][] = [
    [{ headers: [a] }, H],
    [{ key: utf8("k1"), headers: [a, { name: "bc", value: utf8("xyz") }] }, K],
    [{ key: NONE, headers: [] }, "01 00000000 00000000"],
    [{ headers: [] }, ""],
  ];
  for (const [block, bytes] of rows) {
    assertEquals(wire.encodeRecordBlock(block), hex(bytes));
    assertEquals(wire.decodeRecordBlock(hex(bytes)), block);
  }
  for (const name of ["", "é".repeat(32_768)]) {
    assertThrows(() => wire.encodeRecordBlock({ headers: [{ name, value: NONE }] }), RangeError);
  }
});

Deno.test("extended publishes and event batches match the spec's examples", () => {
  for (const [input, bytes] of PUBLISHES) {
    assertEquals(encoded(wire.encodePublish, input), frameOf(bytes));
    const { flags, payload } = wire.decodeFrame(frameOf(bytes));
    const read = wire.decodePublish(flags, payload);
    assertEquals([read.requestId, read.stream], [input.requestId ?? 0n, input.stream]);
    assertEquals(wire.recordViews(read.records, read.count), input.payloads);
    assertEquals(wire.recordViews(read.blocks!, read.count), input.blocks);
    assertEquals(read.payloadBytes, input.payloads.reduce((sum, { length }) => sum + length, 0));
  }
  for (const [input, bytes] of BATCHES) {
    assertEquals(encoded(wire.encodeEventBatch, input), frameOf(bytes));
    const { flags, payload } = wire.decodeFrame(frameOf(bytes));
    const expected = { skippedBefore: 0n, count: input.payloads.length, ...input };
    assertEquals<unknown>(wire.decodeEventBatch(flags, payload), expected);
  }
});

Deno.test("the spec's example JSON messages and publish acks re-encode to the same bytes", () => {
  const texts = [
    '{"type":"auth","tenant_id":"acme","token":"T","client_flags":40959,' +
    '"client_features":4218945535,"client_features_hi":511,"client_flags_ext":1}',
    '{"type":"auth_ok","server_flags":65535,"server_features":4130176548,' +
    '"server_features_hi":415,"server_flags_ext":1}',
    '{"type":"subscribe","tenant_id":"t1","namespace":"default","stream":"demo",' +
    '"start":{"offset":2},"end":9}',
    '{"type":"subscription_ended","subscription_id":7,"end":9}',
  ];
  for (const text of texts.map(utf8)) {
    const out = new wire.ByteWriter();
    wire.encodeMessage(wire.decodeMessage(text), out);
    assertEquals(out.written().subarray(wire.HEADER_BYTES), text);
  }
  const acks = [
    `0610 0000002a 01 0000000000000007 0004 6e6f7065 0012 05
     000e 7265636f72645f68656164657273 0000000000000000`,
    "0610 0000001c 01 0000000000000005 0004 6e6f7065 000a 02 0000 0000000000000000",
  ];
  for (const ack of acks.map(frameOf)) {
    const { flags, payload } = wire.decodeFrame(ack);
    assertEquals(encoded(wire.encodePublishAck, wire.decodePublishAck(flags, payload)), ack);
  }
});

Deno.test("a batch whose records have no keys or headers is encoded as a plain frame", () => {
  const plain: wire.PublishInput = { ...TNS, payloads: [utf8("p")] };
  for (const encode of [wire.encodePublish, wire.encodeEventBatch]) {
    assertEquals(encoded(encode, { ...plain, blocks: [NONE] }), encoded(encode, plain));
    assertThrows(() => encoded(encode, { ...plain, blocks: [] }), RangeError);
  }
  const read = wire.decodePublish(
    0x8001,
    hex("00000001 000000000000 00000001 00000000 00000001 70"),
  );
  assertEquals([read.blocks, read.records], [null, hex("00000001 70")]);
});

Deno.test("one record with a malformed key or headers invalidates the whole frame", () => {
  const cuts = Array.from({ length: 29 }, (_, index) => hex(K).subarray(0, index + 1));
  const wrong = [
    "00 00000000",
    `${H} 00`,
    "02 00000001 0001 61 00000000",
    "00 00000001 0000 00000001 31",
    "00 00000001 0001 ff 00000000",
    "00 ffffffff 0001 61 00000000",
  ];
  for (const block of [...cuts, ...wrong.map(hex)]) {
    assertThrows(() => wire.decodeRecordBlock(block), wire.WireError);
    assertEquals(assertThrows(() => published(hex(H), block), wire.WireError).code, "malformed");
  }
});

Deno.test("an unknown extension is rejected, with the request id if the publish is acked", () => {
  for (const word of [0, 2, 3]) {
    const payload = (bytes: string) => frameOf(bytes).subarray(12).with(3, word);
    const acked = payload(PUBLISHES[1]![1]);
    const error = assertThrows(() => wire.decodePublish(0x8009, acked), wire.WireError);
    assertEquals([error.code, error.requestId, error.ackMode], ["malformed_body", 7n, 2]);
    assertThrows(() => wire.decodePublish(0x8001, payload(PUBLISHES[0]![1])), wire.WireError);
    assertThrows(() => wire.decodeEventBatch(0x8004, payload(BATCHES[1]![1])), wire.WireError);
  }
  for (const flags of [0x8000, 0x8010]) {
    assertThrows(() => wire.assertKnownFlags(flags), wire.WireError);
  }
});

Deno.test("a record header counts as reserved only if its name starts with `felix.`", () => {
  const value = utf8("felix.");
  const reserved = (name: string) => {
    const block = wire.encodeRecordBlock({ key: value, headers: [{ name, value }] });
    return wire.hasReservedHeader(published(hex(K), NONE, block).blocks!);
  };
  const names = ["felix.", "felix.x", "felix", "Felix.x", "a.felix.x"];
  assertEquals(names.filter(reserved), ["felix.", "felix.x"]);
});

Deno.test("a corrupted frame is rejected, or decodes to well-formed keys and headers", async () => {
  const frames = fc.constantFrom(...[...PUBLISHES, ...BATCHES].map(([, bytes]) => bytes));
  const changes = fc.array(fc.tuple(fc.nat(), fc.oneof(fc.nat(3), fc.nat(255))), { maxLength: 3 });
  const holds = fc.property(frames, changes, fc.nat(300), (bytes, changes, length) => {
    const { flags, payload } = wire.decodeFrame(frameOf(bytes));
    for (const [at, byte] of changes) payload[at % payload.length] = byte;
    const decode = (flags & 1) === 1 ? wire.decodePublish : wire.decodeEventRecords;
    let read;
    try {
      read = decode(flags, payload.subarray(0, length));
    } catch (error) {
      return assertInstanceOf(error, wire.WireError);
    }
    for (const block of read.blocks ? wire.recordViews(read.blocks, read.count) : []) {
      assertEquals(wire.encodeRecordBlock(wire.decodeRecordBlock(block)), block);
    }
  });
  await fc.assert(holds, { numRuns: 10_000 });
});
