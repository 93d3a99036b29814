// A segment's sparse offset index and its file (spec/storage.md §4). The index is never trusted:
// the record that it points to is always verified. The file is written once, when the segment is
// sealed; the newest segment needs none, because every open scans it in full.

import { getU64, setU64 } from "./integers.ts";
import { SEGMENT_HEADER_BYTES } from "./segment_header.ts";

/** Bytes of an index file's header. */
const INDEX_HEADER_BYTES = 24;
const INDEX_ENTRY_BYTES = 16;
/** ASCII `FLSI`. */
const MAGIC = 0x464C_5349;
const VERSION = 3;

/** A record's offset, and its byte position in its segment. */
export interface IndexEntry {
  readonly offset: number;
  readonly position: number;
}

/** Maps a sample of a segment's offsets to byte positions, in ascending order. */
export class SparseIndex {
  readonly #offsets: number[] = [];
  readonly #positions: number[] = [];
  #bytesSince = 0;

  /**
   * `base` is the offset of the segment's first record; `spacingBytes`: the minimum distance
   * between entries, 1 or more.
   */
  constructor(readonly base: number, readonly spacingBytes: number) {}

  get length(): number {
    return this.#offsets.length;
  }

  /** Offset and position of the last entry; `null` when there is none. */
  get last(): IndexEntry | null {
    const at = this.#offsets.length - 1;
    return at < 0 ? null : { offset: this.#offsets[at]!, position: this.#positions[at]! };
  }

  /** Call for every record in order; adds at most one entry per `spacingBytes`. */
  add(offset: number, position: number, size: number): void {
    if (this.#offsets.length === 0 || this.#bytesSince >= this.spacingBytes) {
      this.#offsets.push(offset);
      this.#positions.push(position);
      this.#bytesSince = 0;
    }
    this.#bytesSince += size;
  }

  /** The last entry at or before `offset`, from which to scan; the segment's start if none. */
  find(offset: number): IndexEntry {
    return this.#lastUpTo(this.#offsets, offset);
  }

  /** The last entry at or before byte `position`; the segment's start if there is none. */
  findByPosition(position: number): IndexEntry {
    return this.#lastUpTo(this.#positions, position);
  }

  /** The position of the first entry after `offset`, if there is one. */
  positionAfter(offset: number): number | undefined {
    return this.#positions[countUpTo(this.#offsets, offset)];
  }

  /** The offset of the first entry after `offset`, if there is one. */
  offsetAfter(offset: number): number | undefined {
    return this.#offsets[countUpTo(this.#offsets, offset)];
  }

  #lastUpTo(values: readonly number[], limit: number): IndexEntry {
    const count = countUpTo(values, limit);
    if (count === 0) return { offset: this.base, position: SEGMENT_HEADER_BYTES };
    return { offset: this.#offsets[count - 1]!, position: this.#positions[count - 1]! };
  }

  /** The bytes of the index file. */
  encode(): Uint8Array {
    const bytes = new Uint8Array(INDEX_HEADER_BYTES + INDEX_ENTRY_BYTES * this.length);
    const view = new DataView(bytes.buffer);
    view.setUint32(0, MAGIC);
    view.setUint16(4, VERSION);
    setU64(view, 8, this.base);
    for (let entry = 0; entry < this.length; entry++) {
      const at = INDEX_HEADER_BYTES + INDEX_ENTRY_BYTES * entry;
      setU64(view, at, this.#offsets[entry]!);
      setU64(view, at + 8, this.#positions[entry]!);
    }
    return bytes;
  }

  /**
   * Decodes an index file; `null` if unusable. A partial last entry and out-of-order entries are
   * skipped. Do not call `add` on the result.
   */
  static decode(bytes: Uint8Array, base: number, spacingBytes: number): SparseIndex | null {
    if (bytes.length < INDEX_HEADER_BYTES) return null;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const version = view.getUint16(4);
    if (view.getUint32(0) !== MAGIC || version < 2 || version > 5) return null;
    if (getU64(view, 8) !== base) return null;
    const index = new SparseIndex(base, spacingBytes);
    let previousOffset = -1;
    let previousPosition = -1;
    for (let at = INDEX_HEADER_BYTES; at + INDEX_ENTRY_BYTES <= bytes.length;) {
      const offset = getU64(view, at);
      const position = getU64(view, at + 8);
      at += INDEX_ENTRY_BYTES;
      if (offset < base || offset <= previousOffset || position <= previousPosition) continue;
      if (position < SEGMENT_HEADER_BYTES) continue;
      index.#offsets.push(previousOffset = offset);
      index.#positions.push(previousPosition = position);
    }
    return index;
  }
}

/** How many of the ascending `values` are at most `limit`. */
function countUpTo(values: readonly number[], limit: number): number {
  let low = 0;
  let high = values.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (values[middle]! <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
