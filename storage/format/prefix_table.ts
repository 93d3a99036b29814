// A table of a segment's prefix index (spec/storage.md §4.2): for each prefix of a key, the blocks
// of consecutive records that have it. Pure. A table only rules blocks out; readers compare keys.

import { crc32 } from "./crc32.ts";
import { BLOCK_RECORDS } from "./key_block.ts";
import { encodeUtf8 } from "./utf8.ts";

/** An entry names its block in 8 bits. */
export const MAX_TABLE_BLOCKS = 256;

/** "FLP" and the version. Words are in the machine's byte order; in another, this differs. */
const MAGIC = 0x464c_5001;
/** The words of the header. Two for each page follow: the entry that ends it, and its checksum. */
const CHECKSUM = 0;
const FORMAT = 1;
const PAGES = 2;
const FIRST = 3;
const COUNT = 4;
const LAST_POSITION = 5;
const LAST_CHECKSUM = 6;
const END = 7;
const IS_FULL = 8;
const HEADER_WORDS = 9;
const MAX_PAGES = 4096;
/** The average number of entries in a page. */
const PAGE_ENTRIES = 1024;
/** Longer prefixes are found by their first this many tokens. */
const MAX_TOKENS = 16;
const DOT = 0x2e;
const FNV_BASIS = 0x811c9dc5 | 0;
const FNV_PRIME = 0x01000193;

/** The most bytes of a table's header. */
export const MAX_HEADER_BYTES: number = 4 * (HEADER_WORDS + 2 * MAX_PAGES);

/** Spreads the bits of an FNV-1a hash. 0 marks a free slot, so it becomes 1. */
function finish(hash: number): number {
  let mixed = Math.imul(hash ^ hash >>> 16, 0x85eb_ca6b);
  mixed = Math.imul(mixed ^ mixed >>> 13, 0xc2b2_ae35);
  return (mixed ^ mixed >>> 16) >>> 0 || 1;
}

/** The hash of the tokens before a valid filter's first wildcard; `null` if there are none. */
export function prefixHash(filter: string): number | null {
  const tokens = filter.split(".", MAX_TOKENS);
  const wildcard = tokens.findIndex((token) => token === "*" || token === ">");
  if (wildcard === 0) return null;
  const prefix = encodeUtf8((wildcard < 0 ? tokens : tokens.slice(0, wildcard)).join("."));
  return finish(prefix.reduce((hash, byte) => Math.imul(hash ^ byte, FNV_PRIME), FNV_BASIS));
}

function pageOf(hash: number, pages: number): number {
  return Math.floor(hash / 2 ** 32 * pages);
}

/** The last record of a table, which ties the table to the contents of the segment. */
export interface LastRecord {
  readonly position: number;
  readonly size: number;
  readonly checksum: number;
}

/** The bytes of a table that hold the entries of some hashes. */
export interface TablePage {
  readonly at: number;
  readonly bytes: number;
  readonly checksum: number;
}

/** Collects the prefixes of consecutive records. */
export class TableBuilder {
  /** The records added so far. */
  count = 0;
  /** The distinct pairs of a prefix and a block so far. */
  entries = 0;
  #hashes = new Uint32Array(1024);
  /** For each block, its first entry. */
  readonly #starts: number[] = [];
  /** The hashes of the current block, in open addressing. It is at most half full. */
  readonly #seen = new Uint32Array(2 * BLOCK_RECORDS * MAX_TOKENS);

  /** Adds the next record, whose key is `bytes[start, end)`. */
  add(bytes: Uint8Array, start: number, end: number): void {
    if (this.count % BLOCK_RECORDS === 0) {
      this.#starts.push(this.entries);
      this.#seen.fill(0);
    }
    this.count++;
    let hash = FNV_BASIS;
    for (let at = start, tokens = 1; at < end; at++) {
      if (bytes[at] === DOT) {
        if (tokens++ === MAX_TOKENS) break;
        this.#note(finish(hash));
      }
      hash = Math.imul(hash ^ bytes[at]!, FNV_PRIME);
    }
    if (start < end) this.#note(finish(hash));
  }

  #note(hash: number): void {
    const seen = this.#seen;
    let slot = hash & (seen.length - 1);
    for (; seen[slot] !== 0; slot = (slot + 1) & (seen.length - 1)) {
      if (seen[slot] === hash) return;
    }
    seen[slot] = hash;
    if (this.entries === this.#hashes.length) {
      const larger = new Uint32Array(Math.ceil(1.5 * this.entries));
      larger.set(this.#hashes);
      this.#hashes = larger;
    }
    this.#hashes[this.entries++] = hash;
  }

  /** The stored form. `first`: how many records of the segment precede the table. */
  encode(first: number, last: LastRecord, isFull: boolean): Uint8Array {
    const hashes = this.#hashes.subarray(0, this.entries);
    const pages = Math.min(Math.ceil((hashes.length + 1) / PAGE_ENTRIES), MAX_PAGES);
    const headerWords = HEADER_WORDS + 2 * pages;
    const words = new Uint32Array(headerWords + hashes.length);
    const bytes = new Uint8Array(words.buffer);
    // For each page, the word that gets its next entry.
    const next = new Uint32Array(pages + 1);
    for (const hash of hashes) next[pageOf(hash, pages) + 1]!++;
    next[0] = headerWords;
    for (let page = 1; page <= pages; page++) next[page]! += next[page - 1]!;
    for (const [block, start] of this.#starts.entries()) {
      for (const hash of hashes.subarray(start, this.#starts[block + 1])) {
        words[next[pageOf(hash, pages)]!++] = hash << 8 | block;
      }
    }
    for (let page = 0; page < pages; page++) {
      const start = page === 0 ? headerWords : next[page - 1]!;
      words[HEADER_WORDS + 2 * page] = next[page]! - headerWords;
      words[HEADER_WORDS + 2 * page + 1] = crc32(bytes, 4 * start, 4 * next[page]!);
    }
    words[FORMAT] = MAGIC;
    words[PAGES] = pages;
    words[FIRST] = first;
    words[COUNT] = this.count;
    words[LAST_POSITION] = last.position;
    words[LAST_CHECKSUM] = last.checksum;
    words[END] = last.position + last.size;
    words[IS_FULL] = Number(isFull);
    words[CHECKSUM] = crc32(bytes, 4, 4 * headerWords);
    return bytes;
  }
}

/** The header of a stored table. */
export class PrefixTable {
  readonly #words: Uint32Array;

  private constructor(words: Uint32Array) {
    this.#words = words;
  }

  /** Copies the header at the start of `bytes`; `null` if there is no valid one. */
  static decode(bytes: Uint8Array): PrefixTable | null {
    const words = new Uint32Array(bytes.buffer, bytes.byteOffset, bytes.length >> 2);
    const size = HEADER_WORDS + 2 * words[PAGES]!;
    const isWhole = words[FORMAT] === MAGIC && size > HEADER_WORDS && size <= words.length;
    if (!isWhole || words[CHECKSUM] !== crc32(bytes, 4, 4 * size)) return null;
    return new PrefixTable(words.slice(0, size));
  }

  /** How many records of the segment precede the table. */
  get first(): number {
    return this.#words[FIRST]!;
  }

  /** How many records of the segment precede the next table. */
  get next(): number {
    return this.first + this.#words[COUNT]!;
  }

  get last(): LastRecord {
    const position = this.#words[LAST_POSITION]!;
    return { position, size: this.#words[END]! - position, checksum: this.#words[LAST_CHECKSUM]! };
  }

  /** Whether the table ended at a limit on its size, so that a larger one will not replace it. */
  get isFull(): boolean {
    return this.#words[IS_FULL] === 1;
  }

  get headerBytes(): number {
    return this.#words.byteLength;
  }

  get storedBytes(): number {
    return this.headerBytes + 4 * this.#words.at(-2)!;
  }

  pageOf(hash: number): TablePage {
    const words = this.#words;
    const word = HEADER_WORDS + 2 * pageOf(hash, words[PAGES]!);
    const start = word === HEADER_WORDS ? 0 : words[word - 2]!;
    const bytes = 4 * (words[word]! - start);
    return { at: this.headerBytes + 4 * start, bytes, checksum: words[word + 1]! };
  }
}

/** The blocks that may have a prefix with `hash`; `null` if `bytes` are not those of `page`. */
export function blocksIn(page: TablePage, bytes: Uint8Array, hash: number): number[] | null {
  if (bytes.length !== page.bytes || crc32(bytes, 0, bytes.length) !== page.checksum) return null;
  const entries = new Uint32Array(bytes.buffer, bytes.byteOffset, bytes.length >> 2);
  const wanted = hash & 0xff_ffff;
  const blocks: number[] = [];
  for (let at = 0; at < entries.length; at++) {
    if (entries[at]! >>> 8 === wanted) blocks.push(entries[at]! & 0xff);
  }
  return blocks;
}
