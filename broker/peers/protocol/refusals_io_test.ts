// Input that decoders must reject (spec/replication.md §21), and the cost of garbage input.

import { assertEquals, assertInstanceOf, assertThrows } from "@std/assert";
import { ByteWriter } from "@felix/wire";
import fc from "fast-check";
import { PeerFrameReader } from "./frame_reader.ts";
import { correlationOf, decodeFrame, encodeFrame, isKnownKind, refusalOf } from "./frames.ts";
import type { PeerMessage } from "./frames.ts";
import { ProtocolError } from "./protocol_error.ts";
import { vector, VECTORS } from "./testing/vectors_fixture.ts";

const PUBLISH = "ForwardPublish, OnCommit, [a, bb]";
const AUTHORIZED = 'AuthorizedForwardPublish, same + credential "tok"';
const LABELLED = "ReplicateLabelledRecords, unmarked, log 1, commit 101, gens (6,90)(7,101)";
const UNCOMMITTED = "ReplicateLabelledRecords, log 1, no commit offset, gens (6,90)(7,101)";
const TIMED = "ReplicateTimedRecords, as 32 + times 1 700 000 000 000 000, …001";
const FENCE = "Incarnated (5) around Fence log 1";

/** The test vector `what` with some bytes replaced. Offsets count from the body's start or end. */
function corrupted(what: string, changes: Readonly<Record<number, number>> = {}, kind?: number) {
  const frame = vector(what);
  const body = frame.subarray(12);
  for (const [at, byte] of Object.entries(changes)) {
    body.set([byte], (+at + body.length) % body.length);
  }
  return { kind: kind ?? (frame[6]! << 8 | frame[7]!), body };
}

const extended = corrupted("Ping").body;
const REFUSED: readonly (readonly [string, { kind: number; body: Uint8Array }])[] = [
  ["a publish with a credential where none belongs", corrupted(AUTHORIZED, {}, 1)],
  ["a publish without its credential", corrupted(PUBLISH, {}, 22)],
  [
    "a count of payloads beyond what follows",
    corrupted(PUBLISH, { 43: 255, 44: 255, 45: 255, 46: 255 }),
  ],
  ["a text that is longer than the body", corrupted("Hello node broker-a", { 11: 200 })],
  ["a text above its bound", corrupted("Hello node broker-a", { 10: 255 })],
  ["a text that is not UTF-8", corrupted("Hello node broker-a", { 12: 0xff })],
  ["a commit offset that is flagged as absent", corrupted(UNCOMMITTED, { [-37]: 1 })],
  ["records of an unknown kind", corrupted(LABELLED, { [-48]: 6 })],
  ["a presence flag other than 0 or 1", corrupted("ForwardCacheOk miss", { [-1]: 2 })],
  ["a log number below the valid range", corrupted("Fence log 1", { [-1]: 0 })],
  ["a log number above the valid range", corrupted("Fence log 1", { [-1]: 6 })],
  [
    "a condition that does not exist",
    corrupted('ConditionalForwardCacheOp Put k=v "tok", absent', { [-1]: 3 }),
  ],
  ["a byte too many", { kind: 38, body: Uint8Array.of(...extended, 0) }],
  ["a body without a correlation id", { kind: 38, body: extended.subarray(1) }],
  ["an offset above 2^53", corrupted("ReplicateOk durable 102", { 8: 255 })],
  [
    "a storage identity that is cut short",
    corrupted("HelloCapableOk node broker-b bits 0x0800, not registered yet", { [-3]: 4 }),
  ],
  [
    "an incarnation whose presence flag is invalid",
    corrupted("HelloCapableOk node broker-b bits 0x0800, not registered yet", { [-1]: 2 }),
  ],
  ["an envelope around another request", corrupted(FENCE, { 25: 1 })],
  ["an error code below the range", corrupted('ForwardPublishError Unauthorized "no"', { 9: 0 })],
  ["an error code above the range", corrupted('ForwardPublishError Unauthorized "no"', { 9: 13 })],
  ["generations out of order", corrupted(LABELLED, { [-9]: 0, [-25]: 9 })],
];

for (const [what, frame] of REFUSED) {
  Deno.test(`a frame is rejected for ${what}`, () => {
    const error = assertThrows(() => decodeFrame(frame), ProtocolError);
    assertEquals(error.code, "malformed", error.message);
  });
}

Deno.test("only shard requests may carry a stream's or cache's incarnation number", () => {
  for (const what of ["ReplicateOk durable 102", "FenceOk end 102 commit 101 lastgen 7", "Pong"]) {
    const { kind, body } = corrupted(what);
    const wrapped = Uint8Array.of(
      ...body.subarray(0, 8),
      ...[0, 0, 0, 0, 0, 0, 0, 5],
      ...[0, kind],
      ...body,
    );
    const error = assertThrows(() => decodeFrame({ kind: 40, body: wrapped }), ProtocolError);
    assertEquals(error.message, `message kind ${kind} is not allowed in an envelope`);
  }
  for (const inner of [40, 42, 999]) {
    const error = assertThrows(
      () => decodeFrame(corrupted(FENCE, { 16: inner >> 8, 17: inner & 255 })),
      ProtocolError,
    );
    assertEquals(error.message, `message kind ${inner} is not allowed in an envelope`);
  }
});

Deno.test("the checksum detects a corrupted payload or record kind", () => {
  const marked = "ReplicateMarkedRecords, marks opens(5,1,2) continues";
  for (const changed of [corrupted(TIMED, { 66: 98 }), corrupted(marked, { [-6]: 9 })]) {
    const error = assertThrows(() => decodeFrame(changed), ProtocolError);
    assertEquals(error.code, "checksum");
  }
});

Deno.test("a malformed request gets the matching error kind and correlation id", () => {
  const fence = corrupted(FENCE, { [-1]: 0 });
  assertEquals([correlationOf(fence), isKnownKind(40)], [42, true]);
  assertEquals(correlationOf({ kind: 999, body: new Uint8Array(7) }), null);
  assertEquals(correlationOf({ kind: 999, body: new Uint8Array(8).fill(255) }), null);
  assertEquals([41, 42, 43, 44, 999].filter(isKnownKind), []);
  const body = new Uint8Array(8);
  const shapes = [fence, ...[7, 31, 36, 11, 23, 34, 1, 22, 40].map((kind) => ({ kind, body }))]
    .map((frame) => refusalOf(frame, "malformed", "why"));
  assertEquals(shapes.map(({ kind }) => kind), [9, 9, 9, 9, 13, 13, 13, 3, 3, 3]);
  assertEquals(shapes[0], { kind: 9, code: "malformed", expected: 0, detail: "why" });
});

Deno.test("an invalid message is not encoded and leaves no partial output", () => {
  const out = new ByteWriter();
  encodeFrame(out, 1, { kind: 38 });
  const before = out.length;
  const long = "x".repeat(513);
  const shard = { tenant: long, namespace: "", name: "", shard: 0, generation: 0 };
  const unreadable: PeerMessage[] = [
    { kind: 5, node: long },
    { kind: 29, shard, log: "stream" },
    {
      kind: 1,
      shard: { ...shard, tenant: "" },
      ack: "none",
      payloads: { count: 65_537, parts: [] },
      credential: null,
    },
  ];
  for (const message of unreadable) {
    const error = assertThrows(() => encodeFrame(out, 2, message), ProtocolError);
    assertEquals([error.code, out.length], ["not_sendable", before]);
  }
});

Deno.test("an overlong error detail is truncated at a character boundary", () => {
  const out = new ByteWriter();
  encodeFrame(out, 1, { kind: 3, code: "malformed", detail: "a" + "é".repeat(400) });
  const { message } = decodeFrame({ kind: 3, body: out.take().subarray(12) });
  assertEquals("detail" in message && message.detail, "a" + "é".repeat(255));
});

Deno.test("random bytes either decode or are rejected", async () => {
  const kinds = [...new Set(VECTORS.map(({ kind }) => kind))];
  const random = fc.record({
    kind: fc.constantFrom(...kinds),
    body: fc.uint8Array({ maxLength: 200 }),
  });
  const damaged = fc.record({
    row: fc.constantFrom(...VECTORS),
    at: fc.nat(),
    byte: fc.nat({ max: 255 }),
    cut: fc.nat({ max: 3 }),
  }).map(({ row: { kind, frame }, at, byte, cut }) => {
    const body = frame.slice(12, frame.length - cut);
    body[at % body.length] = byte;
    return { kind, body };
  });
  await fc.assert(
    fc.property(fc.oneof(random, damaged), (frame) => {
      try {
        decodeFrame(frame);
      } catch (error) {
        assertInstanceOf(error, ProtocolError);
      }
    }),
    { numRuns: 5000 },
  );
});

Deno.test("a stream of random bytes fails at its first header", async () => {
  await fc.assert(fc.property(fc.uint8Array({ minLength: 12, maxLength: 64 }), (bytes) => {
    const reader = new PeerFrameReader();
    const space = reader.space();
    space.set(bytes);
    reader.filled(space.subarray(0, bytes.length));
    assertThrows(() => reader.next(), ProtocolError);
  }));
});
