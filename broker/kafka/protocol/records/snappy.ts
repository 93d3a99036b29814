// Snappy decoding: one raw block (librdkafka), or blocks in snappy-java's framing. The declared
// size is charged before allocation, and a block must produce exactly that size.

import { ErrorCode, KafkaError } from "../errors.ts";
import { copyLiteral, copyMatch } from "./block_copy.ts";
import { charge, type DecodeBudget } from "./budget.ts";

/** The first bytes of snappy-java's framed format; two 32-bit version numbers follow them. */
const FRAMING_MAGIC = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00];
const FRAMING_HEADER_BYTES = 16;

function corrupt(): KafkaError {
  return new KafkaError(ErrorCode.CORRUPT_MESSAGE, "invalid snappy data");
}

/** Decompresses `input`. Throws `CORRUPT_MESSAGE` or `MESSAGE_TOO_LARGE`. */
export function decompressSnappy(input: Uint8Array, budget: DecodeBudget): Uint8Array {
  let sizeBytes = 0;
  forEachBlock(input, (_start, _end, blockBytes) => sizeBytes += blockBytes);
  charge(budget, sizeBytes);
  const output = new Uint8Array(sizeBytes);
  let written = 0;
  forEachBlock(input, (start, end, blockBytes) => {
    decodeBlock(input, start, end, output, written, written + blockBytes);
    written += blockBytes;
  });
  return output;
}

/** Calls `visit` with each Snappy block's compressed byte range and its declared output size. */
function forEachBlock(
  input: Uint8Array,
  visit: (start: number, end: number, sizeBytes: number) => void,
): void {
  const block = (at: number, end: number): void => {
    let sizeBytes = 0;
    for (let scale = 1; at < end && scale <= 2 ** 28; scale *= 128) {
      const byte = input[at++]!;
      sizeBytes += (byte & 0x7f) * scale;
      if (byte < 0x80) return visit(at, end, sizeBytes);
    }
    throw corrupt();
  };
  if (!FRAMING_MAGIC.every((byte, at) => input[at] === byte)) return block(0, input.length);
  const view = new DataView(input.buffer, input.byteOffset, input.length);
  for (let at = FRAMING_HEADER_BYTES; at < input.length;) {
    if (at + 4 > input.length) throw corrupt();
    const end = at + 4 + view.getUint32(at);
    if (end > input.length) throw corrupt();
    block(at + 4, end);
    at = end;
  }
}

function decodeBlock(
  input: Uint8Array,
  at: number,
  end: number,
  output: Uint8Array,
  outputStart: number,
  outputEnd: number,
): void {
  let to = outputStart;
  while (at < end) {
    const tag = input[at++]!;
    const kind = tag & 3;
    let length = (tag >>> 2) + 1;
    // The tag is followed by a little-endian operand: a long literal's length, or a distance.
    const operandBytes = kind === 0 ? Math.max(0, length - 60) : 1 << (kind - 1);
    if (operandBytes > end - at) throw corrupt();
    let operand = 0;
    for (let index = operandBytes - 1; index >= 0; index--) {
      operand = operand * 256 + input[at + index]!;
    }
    at += operandBytes;
    if (kind === 0) {
      if (operandBytes > 0) length = operand + 1;
      if (length > end - at || length > outputEnd - to) throw corrupt();
      copyLiteral(input, at, output, to, length);
      at += length;
    } else {
      if (kind === 1) {
        length = (tag >>> 2 & 7) + 4;
        operand += tag >>> 5 << 8;
      }
      if (operand === 0 || operand > to - outputStart || length > outputEnd - to) throw corrupt();
      copyMatch(output, to, operand, length);
    }
    to += length;
  }
  if (to !== outputEnd) throw corrupt();
}
