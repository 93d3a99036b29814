// LZ4 frame decompression. A first pass validates and measures, so that the exact size is charged
// before allocation. The frame's own checksums are skipped: the batch's CRC covers the same bytes.

import { ErrorCode, KafkaError } from "../errors.ts";
import { copyLiteral, copyMatch } from "./block_copy.ts";
import { charge, type DecodeBudget } from "./budget.ts";

const FRAME_MAGIC = 0x184d2204;
/** Size of the smallest LZ4 frame header: magic, flags, block descriptor and checksum. */
const MIN_HEADER_BYTES = 7;
const FLAG = { dictionary: 0x01, contentChecksum: 0x04, contentSize: 0x08, blockChecksum: 0x10 };
const MIN_MATCH_BYTES = 4;

function corrupt(): KafkaError {
  return new KafkaError(ErrorCode.CORRUPT_MESSAGE, "invalid LZ4 data");
}

/** Decompresses `input`. Throws `CORRUPT_MESSAGE` or `MESSAGE_TOO_LARGE`. */
export function decompressLz4(input: Uint8Array, budget: DecodeBudget): Uint8Array {
  const sizeBytes = decodeFrames(input, null);
  charge(budget, sizeBytes);
  const output = new Uint8Array(sizeBytes);
  decodeFrames(input, output);
  return output;
}

/** Returns the decompressed size, and fills `output` unless it is null. */
function decodeFrames(input: Uint8Array, output: Uint8Array | null): number {
  const view = new DataView(input.buffer, input.byteOffset, input.length);
  let at = 0;
  let to = 0;
  while (at < input.length) {
    if (at + MIN_HEADER_BYTES > input.length || view.getUint32(at, true) !== FRAME_MAGIC) {
      throw corrupt();
    }
    const flags = input[at + 4]!;
    if (flags >>> 6 !== 1 || flags & FLAG.dictionary) throw corrupt();
    at += MIN_HEADER_BYTES + (flags & FLAG.contentSize ? 8 : 0);
    while (true) {
      if (at + 4 > input.length) throw corrupt();
      const word = view.getInt32(at, true);
      at += 4;
      if (word === 0) break;
      const length = word & 0x7fffffff;
      if (length > input.length - at) throw corrupt();
      if (word > 0) to = decodeBlock(input, at, at + length, output, to);
      else {
        // The top bit marks a block that is stored uncompressed.
        if (output !== null) copyLiteral(input, at, output, to, length);
        to += length;
      }
      at += length + (flags & FLAG.blockChecksum ? 4 : 0);
    }
    if (flags & FLAG.contentChecksum) at += 4;
  }
  if (at > input.length) throw corrupt();
  return to;
}

/** Returns the output position after the block. Matches may reach into earlier blocks. */
function decodeBlock(
  input: Uint8Array,
  at: number,
  end: number,
  output: Uint8Array | null,
  to: number,
): number {
  while (at < end) {
    const token = input[at++]!;
    let length = token >>> 4;
    for (let more = length === 15; more; more = input[at++] === 255) {
      if (at === end) throw corrupt();
      length += input[at]!;
    }
    if (length > end - at) throw corrupt();
    if (output !== null) copyLiteral(input, at, output, to, length);
    at += length;
    to += length;
    if (at === end) break;

    if (at + 2 > end) throw corrupt();
    const distance = input[at]! | input[at + 1]! << 8;
    at += 2;
    if (distance === 0 || distance > to) throw corrupt();
    length = token & 15;
    for (let more = length === 15; more; more = input[at++] === 255) {
      if (at === end) throw corrupt();
      length += input[at]!;
    }
    length += MIN_MATCH_BYTES;
    if (output !== null) copyMatch(output, to, distance, length);
    to += length;
  }
  return to;
}
