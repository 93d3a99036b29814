// The off-heap key encoding of cache indexes: a UTF-16 unit below 0x80 is one byte, any other is
// 0x80 plus two bytes. Every string round-trips, even with lone surrogates. Neither this encoding
// nor the hash is ever persisted.

/** Hash seed; random, so that clients cannot choose colliding keys. */
const SEED = Math.random() * 2 ** 32 | 0;
/** Limits the argument count of one `String.fromCharCode` call. */
const UNITS_PER_CALL = 4096;

/** Maximum encoded size of one UTF-16 code unit. */
export const MAX_UNIT_BYTES = 3;

/** Hashes a key with a per-process seed. `PackedEntries` finds entries by hash and version. */
export function keyHash(key: string): number {
  let hash = SEED;
  for (let at = 0; at < key.length; at++) {
    hash = Math.imul(hash ^ key.charCodeAt(at), 0x9e37_79b1);
    hash ^= hash >>> 15;
  }
  return hash;
}

/** Writes a key at `start` and returns its end. */
export function writeKey(bytes: Uint8Array, start: number, key: string): number {
  let end = start;
  for (let at = 0; at < key.length; at++) {
    const unit = key.charCodeAt(at);
    if (unit >= 0x80) {
      bytes[end++] = 0x80;
      bytes[end++] = unit >> 8;
    }
    bytes[end++] = unit;
  }
  return end;
}

/** Where `prefix` ends in the key from `start` to `end`; -1 if the key does not begin with it. */
export function matchKey(bytes: Uint8Array, start: number, end: number, prefix: string): number {
  let at = start;
  for (let index = 0; index < prefix.length; index++) {
    const unit = bytes[at] === 0x80 ? bytes[++at]! << 8 | bytes[++at]! : bytes[at];
    if (at++ >= end || unit !== prefix.charCodeAt(index)) return -1;
  }
  return at;
}

/** The keys with a prefix, between two optional exclusive bounds. */
export interface KeyRange {
  readonly prefix: string;
  readonly after?: string | undefined;
  /** Exclusive upper bound. It may be lowered during an iteration. */
  before?: string | undefined;
}

export const ALL_KEYS: Readonly<KeyRange> = { prefix: "" };

/** Whether the key from `start` to `end` is in `range`, without making a string of it. */
export function isKeyIn(bytes: Uint8Array, start: number, end: number, range: KeyRange): boolean {
  const { prefix, after, before } = range;
  return matchKey(bytes, start, end, prefix) !== -1 &&
    (before === undefined || compareKey(bytes, start, end, before) < 0) &&
    (after === undefined || compareKey(bytes, start, end, after) > 0);
}

/** Compares the encoded key with `other` in JavaScript string order. */
export function compareKey(bytes: Uint8Array, start: number, end: number, other: string): number {
  let index = 0;
  for (let at = start; at < end; at++) {
    if (index === other.length) return 1;
    const unit = bytes[at] === 0x80 ? bytes[++at]! << 8 | bytes[++at]! : bytes[at]!;
    const difference = unit - other.charCodeAt(index++);
    if (difference !== 0) return difference;
  }
  return index - other.length;
}

/** Decodes the key stored in `bytes[start, end)`. */
export function readKey(bytes: Uint8Array, start: number, end: number): string {
  let text = "";
  for (let at = start; at < end;) {
    const units = new Array<number>(Math.min(end - at, UNITS_PER_CALL));
    let count = 0;
    for (; at < end && count < units.length; at++) {
      units[count++] = bytes[at] === 0x80 ? bytes[++at]! << 8 | bytes[++at]! : bytes[at]!;
    }
    if (count < units.length) units.length = count;
    text += String.fromCharCode.apply(null, units);
  }
  return text;
}
