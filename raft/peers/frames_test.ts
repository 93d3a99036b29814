// Frames are reassembled from arbitrary chunks, and an invalid frame is rejected as soon as its
// header arrives.

import { assertEquals, assertThrows } from "@std/assert";
import { RaftError } from "../raft_error.ts";
import { ByteWriter } from "./byte_writer.ts";
import { FrameKind, MAX_FRAME_BYTES, RaftFrameReader } from "./frames.ts";
import type { Frame } from "./frames.ts";
import { writeFrame } from "./requests.ts";

const FRAMES: Frame[] = [
  { kind: FrameKind.message, payload: new Uint8Array([1, 2, 3]) },
  { kind: FrameKind.request, payload: new Uint8Array(0) },
  { kind: FrameKind.answer, payload: new Uint8Array(300).fill(7) },
  { kind: FrameKind.message, payload: new Uint8Array(0) },
];

function encode(frames: readonly Frame[]): Uint8Array {
  const writer = new ByteWriter();
  for (const { kind, payload } of frames) writeFrame(writer, kind, () => writer.raw(payload));
  return writer.take();
}

function head(length: number, kind: number): Uint8Array {
  const bytes = new Uint8Array(5);
  new DataView(bytes.buffer).setUint32(0, length);
  bytes[4] = kind;
  return bytes;
}

Deno.test("several frames in one chunk are all read, even an empty last one", () => {
  assertEquals([...new RaftFrameReader().push(encode(FRAMES))], FRAMES);
});

Deno.test("frames split at any byte are reassembled", () => {
  const bytes = encode(FRAMES);
  for (let cut = 0; cut <= bytes.length; cut++) {
    const reader = new RaftFrameReader();
    const first = [...reader.push(bytes.subarray(0, cut))];
    assertEquals([...first, ...reader.push(bytes.subarray(cut))], FRAMES, `cut at ${cut}`);
  }
  const reader = new RaftFrameReader();
  const single = [...bytes].flatMap((byte) => [...reader.push(new Uint8Array([byte]))]);
  assertEquals(single, FRAMES);
});

Deno.test("a frame is yielded as soon as its last byte arrives", () => {
  const reader = new RaftFrameReader();
  assertEquals([...reader.push(head(0, FrameKind.request))].length, 1);
  assertEquals([...reader.push(head(1, FrameKind.request))].length, 0);
  assertEquals([...reader.push(new Uint8Array(1))].length, 1);
});

Deno.test("a payload does not share memory with the input", () => {
  const bytes = encode(FRAMES.slice(0, 1));
  const [frame] = new RaftFrameReader().push(bytes);
  bytes.fill(0xFF);
  assertEquals(frame, FRAMES[0]);
});

Deno.test("an oversized length or unknown kind is rejected at the header", () => {
  for (const [length, kind] of [[MAX_FRAME_BYTES + 1, 0], [2 ** 32 - 1, 1], [0, 3], [9, 255]]) {
    const error = assertThrows(
      () => [...new RaftFrameReader().push(head(length!, kind!))],
      RaftError,
    );
    assertEquals(error.code, "corrupt");
  }
  assertEquals([...new RaftFrameReader().push(head(MAX_FRAME_BYTES, 2))], []);
});
