// Fuzzes the decoder with randomly damaged vector frames. It must not crash, hang or balloon: each
// input gives a WireError or a message that round-trips. TEST_SEED repeats a run; the seed is
// in the test's name.

import { assert, assertEquals } from "@std/assert";
import {
  ByteWriter,
  decodeEventBatch,
  decodeMessage,
  decodePublish,
  decodePublishAck,
  encodeEventBatch,
  encodeMessage,
  encodePublish,
  encodePublishAck,
  FLAG_BINARY_PUBLISH_ACK,
  FLAG_BINARY_PUBLISH_BATCH,
  FrameReader,
  recordViews,
  WireError,
} from "@felix/wire";
import type { Frame } from "@felix/wire";
import { decodeRawPublish, encodeWithRawRecords, RAW_PUBLISH } from "@felix/wire/internal";
import { TEST_SEED } from "../support/seed.ts";
import { vectors } from "./vectors.ts";

const ROUNDS = 200_000;
const HEADER_BYTES = 12;

/** The Mulberry32 generator: small, and deterministic on every platform. */
class Chance {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  /** An integer from 0 to `below` - 1. */
  below(below: number): number {
    this.#state = (this.#state + 0x6d2b_79f5) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return Math.floor(((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000 * below);
  }

  one<T>(of: readonly T[]): T {
    return of[this.below(of.length)]!;
  }
}

/** Every frame of the vectors, valid and malformed. */
function corpus(): Uint8Array[] {
  const read = vectors<Record<string, string>>;
  const frames = [
    ...read("wire_v1.json").map((vector) => vector["frame_hex"]!),
    ...read("wire_v1_malformed.json").map((vector) => vector["bytes_hex"]!),
  ].map((hex) => Uint8Array.fromHex(hex));
  return [...frames.filter(({ length }) => length >= HEADER_BYTES), ...rawPublishes(frames)];
}

/** The JSON batches among `frames` in the raw layout, without and with blocks. */
function rawPublishes(frames: readonly Uint8Array[]): Uint8Array[] {
  return frames.flatMap((bytes) => {
    const message = unlessRefused(() => decodeMessage(bytes.subarray(HEADER_BYTES)));
    if (message?.type !== "publish_batch") return [];
    return [message, { ...message, blocks: message.payloads }].map((each) => {
      const out = new ByteWriter();
      encodeWithRawRecords(each, out);
      return out.take();
    });
  });
}

const texts = new TextEncoder();
/** JSON fragments that the fuzzer splices in: barely valid or barely invalid syntax and values. */
const PIECES = [
  ...'{}[]",:\\nul-0.e+ ',
  "null",
  "true",
  "-0",
  "01",
  "1.0",
  "1e3",
  "1e999",
  "65536",
  "4294967296",
  "9007199254740993",
  "18446744073709551615",
  "18446744073709551616",
  "-9223372036854775809",
  '"A"',
  '"AA=="',
  '"AB=="',
  '"AAA"',
  '"A/+="',
  '"\\ud83d"',
  '"\\ud83d\\ude00"',
  '"\\u0000"',
  '"é"',
  '"type":"ok",',
  '"request_id":1,',
  '"__proto__":1,',
  '{"offset":1}',
  '{"latest":null}',
  "[[[[[[[[",
].map((piece) => texts.encode(piece));
const BORDER_BYTES = [0, 1, 2, 0x22, 0x5c, 0x7f, 0x80, 0xc0, 0xed, 0xff];

function join(...parts: readonly Uint8Array[]): Uint8Array {
  const out = new ByteWriter(64);
  for (const part of parts) out.bytes(part);
  return out.written();
}

/** Damages `bytes` at one place. */
function damage(bytes: Uint8Array, frames: readonly Uint8Array[], chance: Chance): Uint8Array {
  const { length } = bytes;
  const at = chance.below(length + 1);
  const end = Math.min(length, at + chance.below(1 + chance.one([1, 8, 64])));
  const before = bytes.subarray(0, at);
  switch (chance.below(8)) {
    case 0:
      return before;
    case 1:
      return join(before, bytes.subarray(end));
    case 2:
      return join(bytes.subarray(0, end), bytes.subarray(at));
    case 3:
      return join(before, chance.one(PIECES), bytes.subarray(at));
    case 4:
      return join(before, chance.one(PIECES), bytes.subarray(end));
    case 5: {
      const other = chance.one(frames);
      const from = chance.below(other.length);
      return join(before, other.subarray(from, from + chance.below(40)), bytes.subarray(end));
    }
    default: {
      const changed = bytes.slice();
      if (at === length) return changed;
      changed[at] = chance.below(2) === 0
        ? changed[at]! ^ (1 << chance.below(8))
        : chance.one(BORDER_BYTES);
      return changed;
    }
  }
}

/** A damaged frame; most get a valid header, so that the payload is parsed. */
function damagedFrame(frames: readonly Uint8Array[], chance: Chance): Uint8Array {
  const original = chance.one(frames);
  if (chance.below(8) === 0) return damage(original, frames, chance);
  let payload = original.subarray(HEADER_BYTES);
  for (let times = 1 + chance.below(3); times > 0; times--) {
    payload = damage(payload, frames, chance);
  }
  const bytes = join(original.subarray(0, HEADER_BYTES), payload);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  view.setUint32(0, 0x464c5831);
  view.setUint16(4, 1);
  view.setUint32(8, payload.length);
  if (chance.below(6) === 0) view.setUint16(6, chance.below(0x1_0000));
  return bytes;
}

/** Decodes a frame by its flags; returns a function that encodes it again. */
function decode({ flags, payload }: Frame): (out: ByteWriter) => void {
  if (flags === 0 && payload[0] === RAW_PUBLISH) {
    const message = decodeRawPublish(payload);
    return (out) => encodeWithRawRecords(message, out);
  }
  if (flags === 0) {
    const message = decodeMessage(payload);
    return (out) => encodeMessage(message, out);
  }
  if ((flags & FLAG_BINARY_PUBLISH_BATCH) !== 0) {
    const publish = decodePublish(flags, payload);
    const { tenant, namespace, stream, key, requestId, ack, producerId, sequence } = publish;
    const payloads = recordViews(publish.records, publish.count);
    const producer = producerId === undefined ? {} : { producerId, sequence: sequence! };
    const fields = { key, shard: publish.shard, requestId, ack, ...producer };
    return (out) => encodePublish(out, { tenant, namespace, stream, payloads, ...fields });
  }
  if ((flags & FLAG_BINARY_PUBLISH_ACK) !== 0) {
    const ack = decodePublishAck(flags, payload);
    return (out) => encodePublishAck(out, ack);
  }
  // No flag says whether a reason follows a count of skipped offsets, so both layouts are tried.
  const batch = unlessRefused(() => decodeEventBatch(flags, payload)) ??
    decodeEventBatch(flags, payload, true);
  return (out) => encodeEventBatch(out, batch);
}

/** The result of `read`, or `null` if it threw a WireError. */
function unlessRefused<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof WireError) return null;
    throw error;
  }
}

function readWhole(bytes: Uint8Array): Frame {
  const reader = new FrameReader();
  reader.push(bytes);
  const frame = reader.next();
  assert(frame !== null);
  assertEquals(reader.pendingBytes, 0);
  return frame;
}

/** Checks that a decoded frame round-trips unchanged and stays small. */
function checkAgain(frame: Frame, encode: (out: ByteWriter) => void): void {
  const first = new ByteWriter(256);
  encode(first);
  // Re-encoding may grow a frame: it adds default members, and expands `1e20` to 21 digits.
  assert(first.length <= 6 * frame.payload.length + 128, "more bytes than the input accounts for");
  const second = new ByteWriter(256);
  decode(readWhole(first.written()))(second);
  assertEquals(second.written().toHex(), first.written().toHex());
}

/** Feeds bytes to a reader and decodes the frames; returns how many were valid. */
function feed(bytes: Uint8Array, chance: Chance): number {
  const reader = new FrameReader({ initialBufferBytes: chance.one([12, 64, 2048]) });
  let read = 0;
  for (let at = 0; at < bytes.length;) {
    const end = Math.min(bytes.length, at + 1 + chance.below(chance.one([12, 200, 4000])));
    const went = unlessRefused(() => reader.push(bytes.subarray(at, end)) ?? true);
    if (went === null) return read;
    at = end;
    assert(reader.bufferBytes <= 2 * at + 65536, "the buffer is too large for the bytes received");
    for (;;) {
      const frame = unlessRefused(() => reader.next() ?? undefined);
      if (frame === null) return read;
      if (frame === undefined) break;
      const encode = unlessRefused(() => decode(frame));
      if (encode === null) continue;
      checkAgain(frame, encode);
      read++;
    }
  }
  return read;
}

Deno.test(`${ROUNDS} damaged frames are read or refused, TEST_SEED=${TEST_SEED}`, () => {
  const chance = new Chance(TEST_SEED);
  const frames = corpus();
  let readable = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const bytes = damagedFrame(frames, chance);
    try {
      readable += feed(bytes, chance);
    } catch (error) {
      const message = `TEST_SEED=${TEST_SEED}, round ${round}, bytes ${bytes.toHex()}`;
      throw new AggregateError([error], `${message}: ${error}`);
    }
  }
  // Both outcomes must occur, or only the accepting or the rejecting path was tested.
  assert(readable > ROUNDS / 50, `only ${readable} frames could be read`);
  assert(readable < ROUNDS, `${readable} frames could be read`);
});

Deno.test("the fuzzer's round-trip check accepts the undamaged test vectors", () => {
  let read = 0;
  for (const bytes of corpus()) read += feed(bytes, new Chance(1));
  assert(corpus().some((bytes) => bytes[HEADER_BYTES] === RAW_PUBLISH));
  assert(read >= 260, `${read} frames could be read`);
});
