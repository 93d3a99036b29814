// Canonical base64 on byte arrays: standard alphabet, padded, no white space, no stray bits
// (spec/wire.md §4.1). Short values are converted by a loop, long ones by the runtime.

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const PAD = 0x3d;
/** Size from which the runtime's conversion is faster than a loop. */
const LONG_BYTES = 1024;

const texts = new TextEncoder();
const ENCODE: Uint8Array = texts.encode(LETTERS);
/** Decode tables, one per position in a group of four characters; negative = invalid. */
const FIRST: Int32Array = new Int32Array(256).fill(-1);
const SECOND: Int32Array = new Int32Array(256).fill(-1);
const THIRD: Int32Array = new Int32Array(256).fill(-1);
const FOURTH: Int32Array = new Int32Array(256).fill(-1);
for (let value = 0; value < 64; value++) {
  const letter = ENCODE[value]!;
  FIRST[letter] = value << 18;
  SECOND[letter] = value << 12;
  THIRD[letter] = value << 6;
  FOURTH[letter] = value;
}

const latin1 = new TextDecoder("latin1");
/** Encoded at a time, so that a large value leaves no large string behind. A multiple of 3. */
const PIECE_BYTES = 48 * 1024;

/** Length of the base64 encoding of `bytes` bytes. */
export function base64Length(bytes: number): number {
  return Math.ceil(bytes / 3) * 4;
}

/** Writes `value` as base64 into `into` at `at`. Returns the end position. */
export function encodeBase64(value: Uint8Array, into: Uint8Array, at: number): number {
  const { length } = value;
  if (length >= LONG_BYTES) {
    for (let from = 0; from < length; from += PIECE_BYTES) {
      const piece = length > PIECE_BYTES ? value.subarray(from, from + PIECE_BYTES) : value;
      const text = piece.toBase64();
      at += texts.encodeInto(text, into.subarray(at)).written;
    }
    return at;
  }
  let from = 0;
  for (const whole = length - length % 3; from < whole; from += 3) {
    const group = (value[from]! << 16) | (value[from + 1]! << 8) | value[from + 2]!;
    into[at] = ENCODE[group >> 18]!;
    into[at + 1] = ENCODE[(group >> 12) & 63]!;
    into[at + 2] = ENCODE[(group >> 6) & 63]!;
    into[at + 3] = ENCODE[group & 63]!;
    at += 4;
  }
  const rest = length - from;
  if (rest === 0) return at;
  const group = (value[from]! << 16) | ((rest === 2 ? value[from + 1]! : 0) << 8);
  into[at] = ENCODE[group >> 18]!;
  into[at + 1] = ENCODE[(group >> 12) & 63]!;
  into[at + 2] = rest === 2 ? ENCODE[(group >> 6) & 63]! : PAD;
  into[at + 3] = PAD;
  return at + 4;
}

/** Decoded size of the base64 in `bytes[start, end)`; -1 if its length is invalid. */
export function decodedLength(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start;
  if (length === 0) return 0;
  if (length % 4 !== 0) return -1;
  const padding = bytes[end - 1] !== PAD ? 0 : bytes[end - 2] !== PAD ? 1 : 2;
  return length / 4 * 3 - padding;
}

/** Reads the base64 in `bytes` from `start` to `end`; `null` = it is not canonical. */
export function decodeBase64(bytes: Uint8Array, start: number, end: number): Uint8Array | null {
  const size = decodedLength(bytes, start, end);
  if (size < 0) return null;
  const value = new Uint8Array(size);
  return decodeBase64Into(bytes, start, end, value) ? value : null;
}

/**
 * Decodes base64 into `value`, whose size must be `decodedLength`. Returns `false`, leaving `value`
 * unspecified, if the input is not canonical.
 */
export function decodeBase64Into(
  bytes: Uint8Array,
  start: number,
  end: number,
  value: Uint8Array,
): boolean {
  const length = end - start;
  if (length >= LONG_BYTES) return decodeLong(bytes.subarray(start, end), value);
  const rest = value.length % 3;
  let at = 0;
  let from = start;
  // Any invalid character makes `all` negative, so one check at the end is enough.
  let all = 0;
  for (const whole = rest === 0 ? end : end - 4; from < whole; from += 4) {
    const group = FIRST[bytes[from]!]! | SECOND[bytes[from + 1]!]! | THIRD[bytes[from + 2]!]! |
      FOURTH[bytes[from + 3]!]!;
    all |= group;
    value[at] = group >> 16;
    value[at + 1] = group >> 8;
    value[at + 2] = group;
    at += 3;
  }
  if (all < 0) return false;
  if (rest === 0) return true;
  const group = FIRST[bytes[from]!]! | SECOND[bytes[from + 1]!]! |
    (rest === 2 ? THIRD[bytes[from + 2]!]! : 0);
  if (group < 0 || (group & (rest === 2 ? 0xff : 0xffff)) !== 0) return false;
  value[at] = group >> 16;
  if (rest === 2) value[at + 1] = group >> 8;
  return true;
}

function decodeLong(text: Uint8Array, value: Uint8Array): boolean {
  // The runtime skips white space, which is not canonical; that shows as too few bytes written.
  try {
    const { read, written } = value.setFromBase64(latin1.decode(text), {
      lastChunkHandling: "strict",
    });
    return read === text.length && written === value.length;
  } catch {
    return false;
  }
}
