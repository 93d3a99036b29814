// In-memory cache values in LRU order. A separate `Uint8Array` costs about 200 bytes, so small
// values are packed into slabs and identified by a numeric handle. Slab bytes are never reused, so
// a view stays valid. Unused bytes stay below a quarter of the used bytes plus two slabs.

/** The null handle. */
export const NO_HANDLE = 0;
/** A value larger than this gets its own buffer instead of space in a slab. */
export const MAX_SLAB_VALUE_BYTES = 4096;

const SLAB_BYTES = 64 * 1024;
/** In a slab, each value follows its handle and its length. */
const HEADER_BYTES = 6;
/** 32-bit words of metadata per stored value. The entry of handle 0 is the LRU list's sentinel. */
const WORDS = 6;
const SLAB = 0;
const START = 1;
const NEWER = 2;
const OLDER = 3;
const ROW = 4;
const COST = 5;
/** The start position that marks a value as having its own buffer instead of space in a slab. */
const OWN = 0;
const MIN_HANDLES = 16;

/** Called with the row of a value that is evicted; it must remove that value. */
export type Evict = (row: number) => void;

interface Slab {
  readonly bytes: Uint8Array;
  readonly buffer: ArrayBufferLike;
  /** Position at which the next value is written. */
  end: number;
  /** Bytes of the live values in this slab, including their headers. */
  usedBytes: number;
}

/** Value storage shared by many key tables. */
export class HeldValues {
  /** Total bytes charged to the memory budget for the stored values. */
  costBytes = 0;
  #words = new Uint32Array(MIN_HANDLES * WORDS);
  #owners: (Evict | null)[] = [null];
  /** Head of the list of free handles, which are linked through their `NEWER` field. */
  #free = NO_HANDLE;
  readonly #slabs = new Numbered<Slab>();
  readonly #large = new Numbered<Uint8Array>();
  /** Number of the slab (buffer) that new small values are copied into; -1: none. */
  #open = -1;
  /** The slab at which the search for a sparsely used slab resumes. */
  #hand = 0;
  #usedBytes = 0;

  /** Bytes of all slabs, used or not. */
  get slabBytes(): number {
    return this.#slabs.size * SLAB_BYTES;
  }

  /**
   * Adds a value as the most recently used and returns its handle. A value of up to
   * `MAX_SLAB_VALUE_BYTES` is copied; a larger one is referenced.
   */
  add(value: Uint8Array, costBytes: number, owner: Evict, row: number): number {
    const handle = this.#free || this.#newHandle();
    const words = this.#words;
    const at = handle * WORDS;
    this.#free = words[at + NEWER]!;
    this.#owners[handle] = owner;
    words[at + ROW] = row;
    words[at + COST] = costBytes;
    this.costBytes += costBytes;
    this.#link(handle);
    if (value.length > MAX_SLAB_VALUE_BYTES) {
      words[at + SLAB] = this.#large.add(value);
      words[at + START] = OWN;
    } else this.#append(handle, value);
    return handle;
  }

  /** A view of a value. */
  get(handle: number): Uint8Array {
    const number = this.#words[handle * WORDS + SLAB]!;
    const start = this.#words[handle * WORDS + START]!;
    if (start === OWN) return this.#large.at(number)!;
    const { bytes, buffer } = this.#slabs.at(number)!;
    return new Uint8Array(buffer, start, lengthBefore(bytes, start));
  }

  /** Marks a value as the most recently used. */
  use(handle: number): void {
    this.#unlink(handle);
    this.#link(handle);
  }

  /**
   * Updates the row that the value's `Evict` callback receives. Call it when its key changes rows.
   */
  move(handle: number, row: number): void {
    this.#words[handle * WORDS + ROW] = row;
  }

  /** Calls the `Evict` callback of the least recently used value, of which there must be one. */
  evictOldest(): void {
    const handle = this.#words[NEWER]!;
    this.#owners[handle]!(this.#words[handle * WORDS + ROW]!);
  }

  /** Frees a value and its handle. */
  remove(handle: number): void {
    const words = this.#words;
    const at = handle * WORDS;
    const number = words[at + SLAB]!;
    const start = words[at + START]!;
    this.#unlink(handle);
    this.costBytes -= words[at + COST]!;
    this.#owners[handle] = null;
    words[at + START] = OWN;
    words[at + NEWER] = this.#free;
    this.#free = handle;
    if (start === OWN) this.#large.remove(number);
    else this.#release(number, start);
    if (words[NEWER] !== NO_HANDLE || this.#owners.length <= MIN_HANDLES) return;
    this.#words = new Uint32Array(MIN_HANDLES * WORDS);
    this.#owners = [null];
    this.#free = NO_HANDLE;
  }

  #newHandle(): number {
    const handle = this.#owners.length;
    if (handle * WORDS === this.#words.length) {
      const bytes = 4 * WORDS * (handle + (handle >>> 2));
      this.#words = new Uint32Array(this.#words.buffer.transferToFixedLength(bytes));
    }
    return handle;
  }

  #link(handle: number): void {
    const words = this.#words;
    const newest = words[OLDER]!;
    words[handle * WORDS + OLDER] = newest;
    words[handle * WORDS + NEWER] = NO_HANDLE;
    words[newest * WORDS + NEWER] = words[OLDER] = handle;
  }

  #unlink(handle: number): void {
    const words = this.#words;
    const newer = words[handle * WORDS + NEWER]!;
    const older = words[handle * WORDS + OLDER]!;
    words[newer * WORDS + OLDER] = older;
    words[older * WORDS + NEWER] = newer;
  }

  #append(handle: number, value: Uint8Array): void {
    const size = HEADER_BYTES + value.length;
    let slab = this.#open === -1 ? null : this.#slabs.at(this.#open);
    if (slab === null || slab.end + size > SLAB_BYTES) {
      const bytes = new Uint8Array(SLAB_BYTES);
      slab = { bytes, buffer: bytes.buffer, end: 0, usedBytes: 0 };
      this.#open = this.#slabs.add(slab);
    }
    const { bytes, end } = slab;
    for (let at = 0; at < 4; at++) bytes[end + at] = handle >>> 8 * at;
    bytes[end + 4] = value.length;
    bytes[end + 5] = value.length >>> 8;
    bytes.set(value, end + HEADER_BYTES);
    this.#words[handle * WORDS + SLAB] = this.#open;
    this.#words[handle * WORDS + START] = end + HEADER_BYTES;
    slab.end += size;
    slab.usedBytes += size;
    this.#usedBytes += size;
  }

  #release(number: number, start: number): void {
    const slab = this.#slabs.at(number)!;
    const size = HEADER_BYTES + lengthBefore(slab.bytes, start);
    slab.usedBytes -= size;
    this.#usedBytes -= size;
    if (slab.usedBytes === 0 && number !== this.#open) this.#slabs.remove(number);
    while (this.slabBytes > 1.25 * this.#usedBytes + 2 * SLAB_BYTES) this.#evacuate(this.#sparse());
  }

  /**
   * Finds the next slab, other than the one being filled, that is at least a fifth unused. One
   * exists whenever a fifth of all slab space is unused.
   */
  #sparse(): number {
    for (;;) {
      const number = this.#hand = (this.#hand + 1) % this.#slabs.end;
      const usedBytes = this.#slabs.at(number)?.usedBytes ?? SLAB_BYTES;
      if (number !== this.#open && 1.25 * usedBytes <= SLAB_BYTES) return number;
    }
  }

  /** Moves the live values of a slab to the slab being filled, and frees the old slab. */
  #evacuate(number: number): void {
    const { bytes, buffer, end, usedBytes } = this.#slabs.at(number)!;
    const view = new DataView(buffer);
    for (let start = HEADER_BYTES; start <= end;) {
      const handle = view.getUint32(start - HEADER_BYTES, true);
      const length = lengthBefore(bytes, start);
      const at = handle * WORDS;
      if (this.#words[at + SLAB] === number && this.#words[at + START] === start) {
        this.#append(handle, new Uint8Array(buffer, start, length));
      }
      start += length + HEADER_BYTES;
    }
    this.#usedBytes -= usedBytes;
    this.#slabs.remove(number);
  }
}

function lengthBefore(bytes: Uint8Array, start: number): number {
  return bytes[start - 2]! | bytes[start - 1]! << 8;
}

/** A set of items identified by small, reusable integers. */
class Numbered<Item> {
  readonly #items: (Item | null)[] = [];
  readonly #free: number[] = [];

  get size(): number {
    return this.#items.length - this.#free.length;
  }

  /** The exclusive upper bound of the numbers that have been given to items. */
  get end(): number {
    return this.#items.length;
  }

  at(number: number): Item | null {
    return this.#items[number] ?? null;
  }

  add(item: Item): number {
    const number = this.#free.pop() ?? this.#items.length;
    this.#items[number] = item;
    return number;
  }

  remove(number: number): void {
    this.#items[number] = null;
    this.#free.push(number);
  }
}
