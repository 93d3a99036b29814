// An off-heap table of one cache shard's keys. Each key has a row of numeric columns and optionally
// an in-memory value, found through a hash table with linear probing. Rows are 0 to `size - 1`
// without gaps, so a removal moves the last row into the hole.

import { StorageError } from "../../storage_error.ts";
import { type Evict, type HeldValues, NO_HANDLE } from "./held_values.ts";
import {
  compareKey,
  isKeyIn,
  keyHash,
  type KeyRange,
  matchKey,
  MAX_UNIT_BYTES,
  readKey,
  writeKey,
} from "./key_bytes.ts";
import { KeyOrder } from "./key_order.ts";

/** Positions of the four 32-bit words that start each row; one double per column follows them. */
const HASH = 0;
const KEY_START = 1;
const KEY_END = 2;
const HANDLE = 3;
const FIRST_COLUMN = 2;
const MIN_ROWS = 8;
const MIN_KEY_BYTES = 128;
const MAX_KEY_BYTES = 2 ** 32 - 1;
/** Factor by which the buffers grow; small, because unused capacity costs memory per key. */
const GROWTH = 1.25;
/** The order of the keys is freed when no listing has used it for this long. */
const ORDER_IDLE_MS = 600_000;
/** An order that removals have left larger than this is freed. A new one takes half as much. */
const ORDER_LIMIT = { baseBytes: 1024, rowBytes: 24, keyShare: 1 / 4 } as const;

/** A point-in-time view of the keys and column values of a `KeyTable`. */
export type KeyRows = Pick<KeyTable, "size" | "keyAt" | "get">;

/** A map from keys to rows. */
export class KeyTable {
  size = 0;
  readonly #values: HeldValues;
  readonly #evict: Evict;
  /** Row width in doubles, including the 32-bit words. */
  readonly #columns: number;
  #doubles: Float64Array<ArrayBuffer>;
  #words: Uint32Array;
  /** Hash slots: a row number plus one, or 0 if empty. At least half are empty. */
  #slots = new Uint32Array(2 * MIN_ROWS);
  #keys = new Uint8Array(MIN_KEY_BYTES);
  #keysEnd = 0;
  /** Bytes of `#keys` used by live rows. */
  #keyBytes = 0;
  /** Caches the latest lookup, since one request looks up its key several times. */
  #lastKey: string | null = null;
  #lastHash = 0;
  #lastRow = -1;
  /** `null` unless the keys were listed recently. */
  #order: KeyOrder | null = null;
  #listedMs = 0;

  /** `evict` is called to free a row's value: it must `drop` the value or `remove` the row. */
  constructor(columns: number, values: HeldValues, evict: Evict) {
    this.#values = values;
    this.#evict = evict;
    this.#columns = FIRST_COLUMN + columns;
    this.#doubles = new Float64Array(MIN_ROWS * this.#columns);
    this.#words = new Uint32Array(this.#doubles.buffer);
  }

  /** Bytes of the keys themselves. */
  get keyBytes(): number {
    return this.#keyBytes;
  }

  /** The row of a key; -1 if it has none. */
  find(key: string): number {
    if (key === this.#lastKey) return this.#lastRow;
    const words = this.#words;
    const slots = this.#slots;
    const mask = slots.length - 1;
    const hash = this.#lastHash = keyHash(key) >>> 1;
    this.#lastKey = key;
    for (let slot = hash & mask; slots[slot] !== 0; slot = slot + 1 & mask) {
      const row = slots[slot]! - 1;
      const at = this.#wordsAt(row);
      if (words[at + HASH] !== hash) continue;
      const end = words[at + KEY_END]!;
      if (matchKey(this.#keys, words[at + KEY_START]!, end, key) !== end) continue;
      this.#lastRow = row;
      return this.#lastRow;
    }
    this.#lastRow = -1;
    return this.#lastRow;
  }

  /**
   * Finds or adds a key's row. A new row has zeros and no value.
   *
   * @throws {StorageError} `io` when the keys would exceed 4 GiB.
   */
  add(key: string): number {
    const known = this.find(key);
    if (known !== -1) return known;
    const row = this.size;
    this.#reserveKey(MAX_UNIT_BYTES * key.length);
    if (row * this.#columns === this.#doubles.length) this.#resizeRows();
    if (2 * row === this.#slots.length) this.#rehash(2 * this.#slots.length);
    const start = this.#keysEnd;
    const at = this.#wordsAt(row);
    this.#words[at + HASH] = this.#lastHash;
    this.#words[at + KEY_START] = start;
    this.#words[at + KEY_END] = this.#keysEnd = writeKey(this.#keys, start, key);
    this.#keyBytes += this.#keysEnd - start;
    this.#slots[this.#slotWith(this.#lastHash, 0)] = ++this.size;
    this.#order?.add(row);
    this.#lastRow = row;
    return this.#lastRow;
  }

  /** Removes a row and its value. The last row moves into its place. */
  remove(row: number): void {
    this.drop(row);
    const words = this.#words;
    const at = this.#wordsAt(row);
    this.#lastKey = null;
    this.#keyBytes -= words[at + KEY_END]! - words[at + KEY_START]!;
    this.#vacate(this.#slotWith(words[at + HASH]!, row + 1));
    const last = --this.size;
    this.#order?.remove(row, last);
    const lastAt = this.#wordsAt(last);
    for (let word = 0; word < 2 * this.#columns; word++) {
      words[at + word] = words[lastAt + word]!;
      words[lastAt + word] = 0;
    }
    if (row !== last) this.#slots[this.#slotWith(words[at + HASH]!, last + 1)] = row + 1;
    if (words[at + HANDLE] !== NO_HANDLE) this.#values.move(words[at + HANDLE]!, row);
    if (2 * (last + MIN_ROWS) * this.#columns < this.#doubles.length) this.#shrink();
  }

  clear(): void {
    this.dropAll();
    this.#words.fill(0);
    this.size = this.#keyBytes = 0;
    this.#lastKey = this.#order = null;
    this.#shrink();
  }

  keyAt(row: number): string {
    const at = this.#wordsAt(row);
    return readKey(this.#keys, this.#words[at + KEY_START]!, this.#words[at + KEY_END]!);
  }

  /** Whether the key of a row is in `range`. */
  isIn(row: number, range: KeyRange): boolean {
    const words = this.#words;
    const at = this.#wordsAt(row);
    return isKeyIn(this.#keys, words[at + KEY_START]!, words[at + KEY_END]!, range);
  }

  /** Whether the key of a row sorts before `key`. */
  isBefore(row: number, key: string): boolean {
    const words = this.#words;
    const at = this.#wordsAt(row);
    return compareKey(this.#keys, words[at + KEY_START]!, words[at + KEY_END]!, key) < 0;
  }

  /**
   * The keys of the wanted rows in a range, ascending. The first listing takes a few passes over
   * the rows, and later ones reuse its work. Do not write or list again while iterating.
   */
  sortedKeys(
    { prefix, after }: Omit<KeyRange, "before">,
    nowMs: number,
    isWanted: (row: number) => boolean,
  ): Iterable<string> {
    this.#listedMs = nowMs;
    this.sweepOrder(nowMs);
    return (this.#order ??= new KeyOrder(this)).keys(prefix, after, isWanted);
  }

  /** Frees what `sortedKeys` keeps, if it is idle, outdated or too large for the remaining keys. */
  sweepOrder(nowMs: number): void {
    if (this.#order === null) return;
    const { baseBytes, rowBytes, keyShare } = ORDER_LIMIT;
    const maxBytes = baseBytes + rowBytes * this.size + keyShare * this.#keyBytes;
    const isIdle = Math.abs(nowMs - this.#listedMs) >= ORDER_IDLE_MS;
    if (isIdle || this.#order.isOutdated || this.#order.bytes > maxBytes) this.#order = null;
  }

  get(row: number, column: number): number {
    return this.#doubles[row * this.#columns + FIRST_COLUMN + column]!;
  }

  set(row: number, column: number, number: number): void {
    this.#doubles[row * this.#columns + FIRST_COLUMN + column] = number;
  }

  /** The value of a row; `null` if memory does not hold it. */
  valueAt(row: number): Uint8Array | null {
    const handle = this.#handleAt(row);
    return handle === NO_HANDLE ? null : this.#values.get(handle);
  }

  /** Stores a value in memory for a row that has none; see `HeldValues.add`. */
  hold(row: number, value: Uint8Array, costBytes: number): void {
    this.#words[this.#wordsAt(row) + HANDLE] = this.#values.add(value, costBytes, this.#evict, row);
  }

  /** Marks a row's value, if it has one, as the most recently used. */
  use(row: number): void {
    const handle = this.#handleAt(row);
    if (handle !== NO_HANDLE) this.#values.use(handle);
  }

  /** Frees the value of a row, if it has one. */
  drop(row: number): void {
    const handle = this.#handleAt(row);
    if (handle === NO_HANDLE) return;
    this.#words[this.#wordsAt(row) + HANDLE] = NO_HANDLE;
    this.#values.remove(handle);
  }

  dropAll(): void {
    for (let row = 0; row < this.size; row++) this.drop(row);
  }

  /** Returns a copy of the keys and columns that later changes do not affect. */
  copyRows(): KeyRows {
    const copy = new KeyTable(this.#columns - FIRST_COLUMN, this.#values, this.#evict);
    copy.size = this.size;
    copy.#doubles = this.#doubles.slice(0, this.size * this.#columns);
    copy.#words = new Uint32Array(copy.#doubles.buffer);
    copy.#keys = this.#keys.slice(0, this.#keysEnd);
    return copy;
  }

  #wordsAt(row: number): number {
    return 2 * this.#columns * row;
  }

  #handleAt(row: number): number {
    return this.#words[this.#wordsAt(row) + HANDLE]!;
  }

  /** Probes from `hash` for the slot that holds `content`: a row number plus one, or 0 (empty). */
  #slotWith(hash: number, content: number): number {
    const mask = this.#slots.length - 1;
    let slot = hash & mask;
    while (this.#slots[slot] !== content) slot = slot + 1 & mask;
    return slot;
  }

  /** Backward-shift deletion: later entries move up, but never before their home slot. */
  #vacate(hole: number): void {
    const slots = this.#slots;
    const mask = slots.length - 1;
    for (let slot = hole + 1 & mask; slots[slot] !== 0; slot = slot + 1 & mask) {
      const hash = this.#words[this.#wordsAt(slots[slot]! - 1) + HASH]!;
      if ((slot - hash & mask) < (slot - hole & mask)) continue;
      slots[hole] = slots[slot]!;
      hole = slot;
    }
    slots[hole] = 0;
  }

  #shrink(): void {
    let slots = 2 * MIN_ROWS;
    while (slots < 2 * GROWTH * this.size) slots *= 2;
    this.#resizeRows();
    this.#rehash(slots);
    this.#packKeys(0);
  }

  #rehash(slots: number): void {
    this.#slots = new Uint32Array(slots);
    for (let row = 0; row < this.size; row++) {
      this.#slots[this.#slotWith(this.#words[this.#wordsAt(row) + HASH]!, 0)] = row + 1;
    }
  }

  #resizeRows(): void {
    const rows = Math.ceil(GROWTH * this.size) + MIN_ROWS;
    // A transfer frees the old buffer now; the garbage collector would wait until the heap has
    // grown.
    const buffer = this.#doubles.buffer.transferToFixedLength(8 * this.#columns * rows);
    this.#doubles = new Float64Array(buffer);
    this.#words = new Uint32Array(buffer);
  }

  #reserveKey(bytes: number): void {
    if (this.#keysEnd + bytes <= this.#keys.length) return;
    if (this.#keyBytes + bytes > MAX_KEY_BYTES) {
      throw new StorageError("io", "the keys of a cache shard exceed 4 GiB");
    }
    if (this.#keyBytes < this.#keysEnd) return this.#packKeys(bytes);
    this.#keys = new Uint8Array(this.#keys.buffer.transferToFixedLength(this.#keyCapacity(bytes)));
  }

  #keyCapacity(moreBytes: number): number {
    const bytes = Math.ceil(GROWTH * (this.#keyBytes + moreBytes)) + MIN_KEY_BYTES;
    return Math.min(bytes, MAX_KEY_BYTES);
  }

  /** Copies the keys into a buffer without gaps. */
  #packKeys(moreBytes: number): void {
    const old = this.#keys;
    const words = this.#words;
    const keys = this.#keys = new Uint8Array(this.#keyCapacity(moreBytes));
    let end = 0;
    for (let row = 0; row < this.size; row++) {
      const at = this.#wordsAt(row);
      const oldEnd = words[at + KEY_END]!;
      let from = words[at + KEY_START]!;
      words[at + KEY_START] = end;
      while (from < oldEnd) keys[end++] = old[from++]!;
      words[at + KEY_END] = end;
    }
    this.#keysEnd = end;
    old.buffer.transfer(0);
  }
}
