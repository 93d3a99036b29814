// Frames are reassembled however they are split, stay valid while referenced, and use memory only
// for bytes received.

import { assert, assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { PeerFrameReader } from "./frame_reader.ts";
import { ProtocolError } from "./protocol_error.ts";
import { vector, VECTORS } from "./testing/vectors_fixture.ts";

/** Feeds `bytes` in reads of at most `chunkBytes`, transferring the buffer as QUIC engines do. */
function* read(reader: PeerFrameReader, bytes: Uint8Array, chunkBytes: number, inPlace = false) {
  for (let at = 0; at < bytes.length;) {
    const space = reader.space();
    const { byteOffset } = space;
    const count = Math.min(space.length, chunkBytes, bytes.length - at);
    const memory = inPlace ? space.buffer : space.buffer.transfer();
    const view = new Uint8Array(memory, byteOffset, count);
    view.set(bytes.subarray(at, at + count));
    reader.filled(view);
    at += count;
    for (let frame = reader.next(); frame !== null; frame = reader.next()) yield frame;
  }
}

function frameOf(body: Uint8Array): Uint8Array {
  const frame = new Uint8Array(12 + body.length);
  frame.set(vector("Ping").subarray(0, 8));
  new DataView(frame.buffer).setUint32(8, body.length);
  frame.set(body, 12);
  return frame;
}

/** Reads `frames` in chunks of at most `chunkBytes` bytes, and checks them all at the end. */
function assertWhole(frames: readonly Uint8Array[], chunkBytes: number, inPlace: boolean): void {
  const bytes = new Uint8Array(frames.reduce((sum, { length }) => sum + length, 0));
  let end = 0;
  for (const frame of frames) {
    bytes.set(frame, end);
    end += frame.length;
  }
  const found = [...read(new PeerFrameReader(undefined, inPlace), bytes, chunkBytes, inPlace)];
  assertEquals(found.length, frames.length);
  assert(found.every(({ kind, body }, at) => {
    const frame = frames[at]!;
    return kind === ((frame[6]! << 8) | frame[7]!) && body.length === frame.length - 12 &&
      body.every((byte, place) => byte === frame[12 + place]);
  }));
}

Deno.test("frames are reassembled and stay intact however the input is split", async () => {
  const small = VECTORS.map(({ frame }) => frame);
  const large = frameOf(new Uint8Array(300_000).map((_, at) => at * 7));
  for (const chunkBytes of [1, 11, 12, 13, 100]) {
    for (const inPlace of [false, true]) assertWhole(small, chunkBytes, inPlace);
  }
  const pieces = fc.integer({ min: 5000, max: 700_000 });
  const check = (chunkBytes: number, inPlace: boolean) =>
    assertWhole([...small, large, large, ...small], chunkBytes, inPlace);
  await fc.assert(fc.property(pieces, fc.boolean(), check), { numRuns: 20 });
});

Deno.test("small frames that are read in place share a buffer", () => {
  const reader = new PeerFrameReader(undefined, true);
  const [one, other] = [1, 2].flatMap(() => [...read(reader, vector("Ping"), 100, true)]);
  assert(one!.body.buffer === other!.body.buffer);
});

Deno.test("a declared frame length alone allocates little memory", () => {
  const reader = new PeerFrameReader();
  const header = frameOf(new Uint8Array(0));
  new DataView(header.buffer).setUint32(8, 64 * 1024 * 1024);
  assertEquals([...read(reader, header, 12)], []);
  assert(reader.space().buffer.byteLength <= 64 * 1024);
  const piece = new Uint8Array(200_000);
  assertEquals([...read(reader, piece, 50_000)], []);
  assert(reader.space().buffer.byteLength <= 3 * piece.length);
});

Deno.test("a wrong magic, wrong version or oversized body fails immediately", () => {
  const [client, newer, large] = [vector("Ping"), vector("Ping"), frameOf(new Uint8Array(1025))];
  client[3] = 0x31;
  newer[5] = 2;
  for (
    const [frame, code] of [
      [client, "not_a_frame"],
      [newer, "not_a_frame"],
      [large, "too_large"],
    ] as const
  ) {
    const reader = new PeerFrameReader(1024);
    const error = assertThrows(() => [...read(reader, frame, 12)], ProtocolError);
    assertEquals(error.code, code);
  }
});
