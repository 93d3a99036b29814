// The index of a cache log as a file (spec/storage.md §13.8): fixed-size rows, a hash table over
// them and the keys, so that a lookup needs no decoding of the rest. An invalid file is treated as
// absent.

import { crc32 } from "./crc32.ts";
import { decodeUtf8 } from "./utf8.ts";

/** "FKEY", little-endian. */
const MAGIC = 0x5945_4B46;
const VERSION = 1;
const HEADER_BYTES = 72;
const ROW_BYTES = 32;
/** Maximum size of a snapshot file. A larger index gets no snapshot. */
export const MAX_SNAPSHOT_BYTES = 2 ** 30;
/**
 * Maximum hash table probes per key, against deliberately colliding keys. An index that needs more
 * gets no snapshot.
 */
const MAX_PROBES = 256;
const ROWS_PER_STEP = 8192;
/** The bits of a slot that hold the row number; the rest hold bits of the key's hash. */
const ROW_MASK = 2 ** 25 - 1;
/** The row of a slot whose key was dropped; it occurs only in memory. No snapshot has this row. */
const DROPPED_ROW = ROW_MASK - 1;

/** The range of records that a snapshot covers. */
export interface SnapshotRange {
  /** Offset of the first record. */
  readonly base: number;
  /** Offset after the last record. */
  readonly next: number;
  /** Leader generation that wrote the last record; 0: none. */
  readonly generation: number;
  /** Append time of the last record. */
  readonly timestampMicros: number;
  /** CRC-32 of the last record's payload. */
  readonly payloadCrc: number;
}

/** One key of a snapshot; the fields are those of `CacheEntry`. */
export interface SnapshotRow {
  readonly key: string;
  readonly offset: number;
  readonly version: number;
  readonly expiresAtMs: number;
  readonly bytes: number;
}

/** The rows of a snapshot: an array, or an object that creates each row on demand. */
export interface SnapshotRows {
  readonly length: number;
  at(row: number): SnapshotRow | undefined;
}

/**
 * Encodes a cache's index snapshot in steps, yielding the bytes that each step produced. Keys must
 * be distinct. `logBytes`: payload bytes in `range`. Returns `null` if the rows cannot be stored.
 */
export function* encodeKeySnapshot(
  range: SnapshotRange,
  logBytes: number,
  rows: SnapshotRows,
): Generator<number, Uint8Array | null> {
  const slots = slotsFor(rows.length);
  const slotsAt = HEADER_BYTES + ROW_BYTES * rows.length;
  const keysAt = slotsAt + 4 * slots;
  let keyBytes = 0;
  for (let row = 0; row < rows.length; row++) {
    const { key } = rows.at(row)!;
    // Write no snapshot: the log stores a key with lone surrogates as a different string.
    if (!key.isWellFormed()) return null;
    keyBytes += utf8Length(key);
    if ((row + 1) % ROWS_PER_STEP === 0) yield 0;
  }
  if (keysAt + keyBytes + 4 > MAX_SNAPSHOT_BYTES) return null;
  const file = new Uint8Array(keysAt + keyBytes + 4);
  const view = new DataView(file.buffer);
  let end = keysAt;
  let reported = keysAt;
  let liveBytes = 0;
  for (let row = 0; row < rows.length; row++) {
    const { key, offset, version, expiresAtMs, bytes } = rows.at(row)!;
    const at = HEADER_BYTES + ROW_BYTES * row;
    end = writeKey(file, end, key);
    liveBytes += bytes;
    setU64Le(view, at, offset);
    setU64Le(view, at + 8, version);
    setU64Le(view, at + 16, expiresAtMs);
    view.setUint32(at + 24, bytes, true);
    view.setUint32(at + 28, end - keysAt, true);
    const hash = hashOf(key, range.payloadCrc);
    let slot = hash & (slots - 1);
    for (let probes = 1; view.getUint32(slotsAt + 4 * slot, true) !== 0; probes++) {
      if (probes === MAX_PROBES) return null;
      slot = (slot + 1) & (slots - 1);
    }
    view.setUint32(slotsAt + 4 * slot, hash & ~ROW_MASK | row + 1, true);
    if ((row + 1) % ROWS_PER_STEP !== 0) continue;
    yield ROW_BYTES * ROWS_PER_STEP + end - reported;
    reported = end;
  }
  view.setUint32(0, MAGIC, true);
  view.setUint32(4, VERSION, true);
  [range.base, range.next, range.generation, range.timestampMicros, logBytes, liveBytes]
    .forEach((value, index) => setU64Le(view, 8 + 8 * index, value));
  [range.payloadCrc, rows.length, slots, keyBytes]
    .forEach((value, index) => view.setUint32(56 + 4 * index, value, true));
  view.setUint32(end, crc32(file, 0, end), true);
  return file;
}

/** How many of a snapshot file's first bytes `claimedNext` needs. */
export const CLAIM_BYTES = 24;

/** The unverified end of the range that a snapshot file covers; 0 if it is no snapshot. */
export function claimedNext(start: Uint8Array): number {
  if (start.length < CLAIM_BYTES) return 0;
  const view = new DataView(start.buffer, start.byteOffset, start.length);
  const isKnown = view.getUint32(0, true) === MAGIC && view.getUint32(4, true) === VERSION;
  return isKnown ? getU64Le(view, 16) : 0;
}

/** A snapshot file in memory. Rows are numbered from 0. */
export class KeySnapshot {
  range: SnapshotRange;
  /** Payload bytes of all records of the range that was saved. */
  readonly logBytes: number;
  /** Payload bytes of the records that the rows point to. */
  liveBytes: number;
  rows: number;
  readonly #file: Uint8Array;
  readonly #view: DataView;
  readonly #slots: number;
  readonly #slotsAt: number;
  readonly #keysAt: number;

  private constructor(file: Uint8Array, view: DataView) {
    this.#file = file;
    this.#view = view;
    this.range = {
      base: getU64Le(view, 8),
      next: getU64Le(view, 16),
      generation: getU64Le(view, 24),
      timestampMicros: getU64Le(view, 32),
      payloadCrc: view.getUint32(56, true),
    };
    this.logBytes = getU64Le(view, 40);
    this.liveBytes = getU64Le(view, 48);
    this.rows = view.getUint32(60, true);
    this.#slots = view.getUint32(64, true);
    this.#slotsAt = HEADER_BYTES + ROW_BYTES * this.rows;
    this.#keysAt = this.#slotsAt + 4 * this.#slots;
  }

  /** Decodes a snapshot file; `null` if it is damaged or of another version. */
  static decode(file: Uint8Array): KeySnapshot | null {
    const end = file.length - 4;
    if (end < HEADER_BYTES) return null;
    const view = new DataView(file.buffer, file.byteOffset, file.length);
    if (view.getUint32(0, true) !== MAGIC || view.getUint32(4, true) !== VERSION) return null;
    if (view.getUint32(end, true) !== crc32(file, 0, end)) return null;
    const snapshot = new KeySnapshot(file, view);
    const isWhole = snapshot.#slots === slotsFor(snapshot.rows) &&
      snapshot.#keysAt + view.getUint32(68, true) === end;
    return isWhole && snapshot.range.next > snapshot.range.base ? snapshot : null;
  }

  /**
   * Drops the rows of records below `base`, which leaves what a replay from `base` would build. It
   * renumbers the other rows, in the bytes that were passed to `decode`.
   */
  dropBelow(base: number): void {
    if (base <= this.range.base) return;
    const file = this.#file;
    const view = this.#view;
    const newRows = new Uint32Array(this.rows).fill(DROPPED_ROW);
    let rows = 0;
    let keyStart = this.#keysAt;
    let keysEnd = this.#keysAt;
    for (let row = 0; row < this.rows; row++) {
      const keyEnd = this.#keyEnd(row);
      if (this.offsetAt(row) < base) this.liveBytes -= this.bytesAt(row);
      else {
        const from = HEADER_BYTES + ROW_BYTES * row;
        const to = HEADER_BYTES + ROW_BYTES * rows;
        file.copyWithin(to, from, from + ROW_BYTES);
        file.copyWithin(keysEnd, keyStart, keyEnd);
        keysEnd += keyEnd - keyStart;
        view.setUint32(to + 28, keysEnd - this.#keysAt, true);
        newRows[row] = rows++;
      }
      keyStart = keyEnd;
    }
    for (let at = this.#slotsAt; at < this.#keysAt; at += 4) {
      const word = view.getUint32(at, true);
      if (word === 0) continue;
      const row = newRows[(word & ROW_MASK) - 1] ?? DROPPED_ROW;
      view.setUint32(at, (word & ~ROW_MASK) | (row + 1), true);
    }
    this.rows = rows;
    this.range = { ...this.range, base };
  }

  /** The row number of a key; -1 if the key is absent. */
  find(key: string): number {
    const hash = hashOf(key, this.range.payloadCrc);
    for (let probe = 0; probe < MAX_PROBES; probe++) {
      const slot = (hash + probe) & (this.#slots - 1);
      const word = this.#view.getInt32(this.#slotsAt + 4 * slot, true);
      const row = (word & ROW_MASK) - 1;
      if (row === DROPPED_ROW) continue;
      // Compare the slot's hash bits before its key: that saves two CPU cache misses on a mismatch.
      if (row === -1 || (((word ^ hash) & ~ROW_MASK) === 0 && this.#hasKey(row, key))) return row;
    }
    return -1;
  }

  keyAt(row: number): string {
    return decodeUtf8(this.#file.subarray(this.#keyEnd(row - 1), this.#keyEnd(row)))!;
  }

  /** Bytes of the keys of the rows in [from, until). */
  keyBytes(from: number, until: number): number {
    return this.#keyEnd(until - 1) - this.#keyEnd(from - 1);
  }

  offsetAt(row: number): number {
    return getU64Le(this.#view, HEADER_BYTES + ROW_BYTES * row);
  }

  versionAt(row: number): number {
    return getU64Le(this.#view, HEADER_BYTES + ROW_BYTES * row + 8);
  }

  expiryAt(row: number): number {
    return getU64Le(this.#view, HEADER_BYTES + ROW_BYTES * row + 16);
  }

  bytesAt(row: number): number {
    return this.#view.getUint32(HEADER_BYTES + ROW_BYTES * row + 24, true);
  }

  #keyEnd(row: number): number {
    if (row < 0) return this.#keysAt;
    return this.#keysAt + this.#view.getUint32(HEADER_BYTES + ROW_BYTES * row + 28, true);
  }

  /** Whether a row holds `key`. ASCII keys are compared without decoding. */
  #hasKey(row: number, key: string): boolean {
    const start = this.#keyEnd(row - 1);
    for (let at = 0; at < key.length; at++) {
      const unit = key.charCodeAt(at);
      if (unit >= 0x80) return this.keyAt(row) === key;
      if (unit !== this.#file[start + at]) return false;
    }
    return this.#keyEnd(row) === start + key.length;
  }
}

/** The smallest power of two that leaves at least half of the slots empty. */
function slotsFor(rows: number): number {
  let slots = 2;
  while (slots < 2 * rows) slots *= 2;
  return slots;
}

/** FNV-1a over UTF-16 code units from `seed`, with the high bits folded into the low ones. */
function hashOf(key: string, seed: number): number {
  let hash = seed ^ 0x811C_9DC5;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x0100_0193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x9E37_79B1);
  return hash ^ (hash >>> 15);
}

function utf8Length(key: string): number {
  let bytes = key.length;
  for (let at = 0; at < key.length; at++) {
    const unit = key.charCodeAt(at);
    // Each half of a surrogate pair counts as two UTF-8 bytes.
    if (unit >= 0x80) bytes += unit < 0x800 || (unit & 0xF800) === 0xD800 ? 1 : 2;
  }
  return bytes;
}

const ENCODER = new TextEncoder();

/** Writes a key at `start` and returns its end. */
function writeKey(file: Uint8Array, start: number, key: string): number {
  for (let at = 0; at < key.length; at++) {
    const unit = key.charCodeAt(at);
    if (unit >= 0x80) return start + ENCODER.encodeInto(key, file.subarray(start)).written;
    file[start + at] = unit;
  }
  return start + key.length;
}

/** Writes a safe integer (0 to 2^53 - 1) as little-endian u64. */
function setU64Le(view: DataView, at: number, value: number): void {
  view.setUint32(at, value % 2 ** 32, true);
  view.setUint32(at + 4, Math.floor(value / 2 ** 32), true);
}

/** Reads a little-endian u64; -1 when it is above 2^53 - 1. */
function getU64Le(view: DataView, at: number): number {
  const high = view.getUint32(at + 4, true);
  return high >= 0x20_0000 ? -1 : high * 2 ** 32 + view.getUint32(at, true);
}
