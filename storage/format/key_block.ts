// A block of a segment's key index (spec/storage.md §4.1): the position and key hash of up to
// `BLOCK_RECORDS` consecutive records. Pure. A hash only rules records out; readers compare keys.

import { crc32 } from "./crc32.ts";
import { encodeUtf8 } from "./utf8.ts";

/** Records in a full block. */
export const BLOCK_RECORDS = 4096;

/** "FLK" and the version. Words are in the machine's byte order; in another, this differs. */
const MAGIC = 0x464c_4b01;
/** The words of the header. */
const CHECKSUM = 0;
const FORMAT = 1;
const COUNT = 2;
const END = 3;
const LAST_CHECKSUM = 4;
const HEADER_WORDS = 5;
/** An entry is the two words of the key's hash, then the record's position. */
const ENTRY_WORDS = 3;
const HASH_FIELDS = 4;
const DOT = 0x2e;

/** Size of a full block, and the distance between two blocks in the file. */
export const BLOCK_BYTES: number = 4 * (HEADER_WORDS + ENTRY_WORDS * BLOCK_RECORDS);
/** Positions have 32 bits, so a larger segment has no key index. */
export const MAX_INDEXED_BYTES: number = 2 ** 32 - 1;

/**
 * Hashes the key in `bytes[start, end)` into `words[at]` and the next word: 16 bits for each of its
 * first three tokens, and 16 for the rest. The field of a token that it lacks is 0.
 */
function hashKey(bytes: Uint8Array, start: number, end: number, words: Int32Array, at: number) {
  words[at] = words[at + 1] = 0;
  for (let field = 0; start < end; field++, start++) {
    let hash = 0x811c9dc5 | 0;
    for (; start < end && (bytes[start] !== DOT || field === HASH_FIELDS - 1); start++) {
      hash = Math.imul(hash ^ bytes[start]!, 0x01000193);
    }
    words[at + (field >> 1)]! |= ((hash ^ hash >>> 16) & 0xffff || 1) << 16 * (field & 1);
  }
}

/**
 * Compiles valid subject filters to four words each: a hash, and the mask of its fields that no
 * wildcard affects. `null` if one of them begins with so many wildcards that any key may match.
 */
export function keyPatterns(filters: readonly string[]): Int32Array | null {
  const patterns = new Int32Array(4 * filters.length);
  for (const [index, filter] of filters.entries()) {
    const key = encodeUtf8(filter);
    const tokens = filter.split(".");
    const at = 4 * index;
    hashKey(key, 0, key.length, patterns, at);
    let hasLiteral = false;
    for (let field = 0; field < HASH_FIELDS; field++) {
      const own = tokens.slice(field, field === HASH_FIELDS - 1 ? undefined : field + 1);
      if (own.includes(">")) break;
      if (own.includes("*")) continue;
      hasLiteral ||= own.length > 0;
      patterns[at + 2 + (field >> 1)]! |= 0xffff << 16 * (field & 1);
    }
    if (!hasLiteral) return null;
  }
  return patterns;
}

/** Whether a filter's pattern ignores a literal token, because a wildcard shares its field. */
export function outgrowsHash(filter: string): boolean {
  const rest = filter.split(".").slice(HASH_FIELDS - 1);
  return rest.findIndex((token) => token === "*" || token === ">") > 0;
}

/** The entries of a block's first `count` records. It only grows. */
export class KeyBlock {
  #words: Int32Array;

  private constructor(words: Int32Array) {
    this.#words = words;
  }

  static empty(): KeyBlock {
    return new KeyBlock(new Int32Array(HEADER_WORDS + 16 * ENTRY_WORDS));
  }

  /** The block at the start of `bytes`, which it takes over; `null` if there is no valid one. */
  static decode(bytes: Uint8Array): KeyBlock | null {
    const words = new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length >> 2);
    const size = 4 * (HEADER_WORDS + ENTRY_WORDS * words[COUNT]!);
    const isWhole = words[FORMAT] === MAGIC && words[COUNT]! > 0 && size <= bytes.length;
    return isWhole && words[CHECKSUM]! >>> 0 === crc32(bytes, 4, size) ? new KeyBlock(words) : null;
  }

  /** The stored form, as a view that is valid until the next `add`. */
  encode(): Uint8Array {
    const words = this.#words;
    const size = 4 * (HEADER_WORDS + ENTRY_WORDS * this.count);
    const bytes = new Uint8Array(words.buffer, words.byteOffset, size);
    words[FORMAT] = MAGIC;
    words[CHECKSUM] = crc32(bytes, 4, size);
    return bytes;
  }

  get count(): number {
    return this.#words[COUNT]!;
  }

  /** The memory that it takes. */
  get bytes(): number {
    return this.#words.buffer.byteLength;
  }

  /** The checksum of its last record, which ties the block to the contents of the segment. */
  get lastChecksum(): number {
    return this.#words[LAST_CHECKSUM]! >>> 0;
  }

  /** Where record `index` begins in the segment; for `count`, where the last one ends. */
  position(index: number): number {
    return this.#words[index === this.count ? END : HEADER_WORDS + ENTRY_WORDS * index + 2]! >>> 0;
  }

  /** Adds the next record, whose key is `bytes[start, end)`. */
  add(
    position: number,
    size: number,
    checksum: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const at = HEADER_WORDS + ENTRY_WORDS * this.count;
    if (at + ENTRY_WORDS > this.#words.length) {
      const larger = new Int32Array(Math.min(4 * at, BLOCK_BYTES / 4));
      larger.set(this.#words);
      this.#words = larger;
    }
    const words = this.#words;
    hashKey(bytes, start, end, words, at);
    words[at + 2] = position;
    words[COUNT]!++;
    words[END] = position + size;
    words[LAST_CHECKSUM] = checksum;
  }

  /** The indexes in [from, to) of the records whose key may match one of `patterns`. */
  candidates(patterns: Int32Array, from: number, to: number): number[] {
    const words = this.#words;
    const found: number[] = [];
    for (let index = from, at = HEADER_WORDS + ENTRY_WORDS * from; index < to; index++) {
      const low = words[at]!;
      const high = words[at + 1]!;
      at += ENTRY_WORDS;
      for (let each = 0; each < patterns.length; each += 4) {
        if (((low ^ patterns[each]!) & patterns[each + 2]!) !== 0) continue;
        if (((high ^ patterns[each + 1]!) & patterns[each + 3]!) !== 0) continue;
        found.push(index);
        break;
      }
    }
    return found;
  }
}
