// The format of a shared fsync file (spec/storage.md §8.5): a header, then one frame for each
// fsync. A frame's entries are copies of bytes that were appended to segments.

import { StorageError } from "../storage_error.ts";
import { crc32 } from "./crc32.ts";
import type { DurableMark } from "./durable_mark.ts";
import { getU64, setU64 } from "./integers.ts";

/** ASCII `FLSW`. */
const MAGIC = 0x464C_5357;
const VERSION = 1;
export const SHARED_HEADER_BYTES = 16;
const FRAME_HEADER_BYTES = 16;
/** An entry's fields other than its name and bytes. */
const ENTRY_BYTES = 22;
/** A log's directory, directly in the root or in the directory of its kind. */
const LOG_NAME = /^([a-z-]{1,16}\/)?[\w-][^\0/\uFFFD]{0,254}$/;
const FIRST_BYTES = 64 * 1024;
const RETAINED_BYTES = 1024 * 1024;

/** Bytes that were written to a segment. Without any, it voids the log's earlier entries. */
export interface SharedEntry {
  /** The log's directory, relative to the storage root. */
  readonly name: string;
  readonly segment: number;
  readonly position: number;
  readonly bytes: Uint8Array;
  /** Whether it lies in or before damage, so that it may be wrong, or void by a lost entry. */
  isDoubtful: boolean;
}

/** What can be read of a file. */
export interface SharedContents {
  readonly entries: readonly SharedEntry[];
  /** Where bytes that had been fsynced are damaged; `null` if none are. */
  readonly damagedAt: number | null;
  /** Where an unfinished write begins; `null` if only zeros follow the last frame. */
  readonly tornAt: number | null;
}

/** The header of a file. `salt` seeds the checksums, so that no record can pose as a frame. */
export function encodeSharedHeader(salt: number): Uint8Array {
  const bytes = new Uint8Array(SHARED_HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC);
  view.setUint16(4, VERSION);
  view.setUint32(8, salt);
  view.setUint32(12, crc32(bytes, 0, 12));
  return bytes;
}

/** Collects the entries of the next frame. */
export class FrameWriter {
  #bytes = new Uint8Array(FIRST_BYTES);
  #view = new DataView(this.#bytes.buffer);
  #length = FRAME_HEADER_BYTES;

  /** The size of the frame so far. */
  get length(): number {
    return this.#length;
  }

  /** Adds an entry whose bytes are `chunks`, `size` in total. */
  add(
    name: Uint8Array,
    segment: number,
    position: number,
    chunks: readonly Uint8Array[],
    size: number,
  ): void {
    const start = this.#length;
    this.#length += ENTRY_BYTES + name.length + size;
    if (this.#length > this.#bytes.length) this.#resize(2 * this.#length, start);
    this.#view.setUint16(start, name.length);
    setU64(this.#view, start + 2, segment);
    setU64(this.#view, start + 10, position);
    this.#view.setUint32(start + 18, size);
    this.#bytes.set(name, start + ENTRY_BYTES);
    let at = start + ENTRY_BYTES + name.length;
    for (const chunk of chunks) {
      this.#bytes.set(chunk, at);
      at += chunk.length;
    }
  }

  /** Ends the frame, for byte `position` of a file. The result is valid until the next `add`. */
  take(position: number, salt: number): Uint8Array {
    const frame = this.#bytes.subarray(0, this.#length);
    this.#view.setUint32(0, position);
    this.#view.setUint32(4, frame.length);
    this.#view.setUint32(8, crc32(frame, FRAME_HEADER_BYTES, frame.length));
    this.#view.setUint32(12, crc32(frame, 0, 12, salt));
    this.#length = FRAME_HEADER_BYTES;
    if (this.#bytes.length > RETAINED_BYTES) this.#resize(FIRST_BYTES, 0);
    return frame;
  }

  #resize(size: number, used: number): void {
    const bytes = new Uint8Array(size);
    bytes.set(this.#bytes.subarray(0, used));
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}

/**
 * The entries of a file, as views of `bytes`. `mark` holds the file's salt and a length that was
 * fsynced; only beyond it does a damaged last frame count as a torn write.
 * @throws {StorageError} `newer_release` if the file is from a newer release
 */
export function decodeSharedFile(
  bytes: Uint8Array,
  path: string,
  mark: DurableMark | null,
): SharedContents {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const hasHeader = bytes.length >= SHARED_HEADER_BYTES && view.getUint32(0) === MAGIC &&
    view.getUint32(12) === crc32(bytes, 0, 12);
  if (hasHeader && view.getUint16(4) !== VERSION) {
    throw new StorageError("newer_release", `${path} is from a newer release; start that one once`);
  }
  const salt = bytes.length < SHARED_HEADER_BYTES ? 0 : view.getUint32(8);
  const synced = mark === null || (hasHeader && mark.segment !== salt) ? 0 : mark.syncedBytes;
  const isFrameAt = (at: number): boolean =>
    at + FRAME_HEADER_BYTES <= bytes.length && view.getUint32(at) === at &&
    view.getUint32(at + 12) === crc32(bytes, at, at + 12, salt);
  const entries: SharedEntry[] = [];
  // The header is fsynced before a frame is written.
  let damagedAt = hasHeader || bytes.length <= SHARED_HEADER_BYTES ? null : 0;
  let doubtful = 0;
  const lastByte = bytes.findLastIndex((byte) => byte !== 0);
  let frame = SHARED_HEADER_BYTES;
  while (frame + FRAME_HEADER_BYTES <= bytes.length) {
    const start = frame + FRAME_HEADER_BYTES;
    let end = frame + view.getUint32(frame + 4);
    // The salt may be what is damaged. A frame that follows an intact one needs none.
    const isWhole = (!hasHeader || isFrameAt(frame)) && end > start && end <= bytes.length &&
      view.getUint32(frame + 8) === crc32(bytes, start, end);
    if (!isWhole) {
      end = frame + 1;
      while (end <= lastByte && !isFrameAt(end)) end++;
      if (end > lastByte) end = bytes.length;
      // A frame is written only once the one before it is fsynced.
      if (end === bytes.length && frame >= synced) break;
    }
    if (!readEntries(bytes, view, start, end, entries) || !isWhole) {
      damagedAt ??= frame;
      doubtful = entries.length;
    }
    frame = end;
  }
  if (frame < synced) {
    damagedAt ??= Math.min(frame, bytes.length);
    doubtful = entries.length;
  }
  for (let at = 0; at < doubtful; at++) entries[at]!.isDoubtful = true;
  return { entries, damagedAt, tornAt: frame <= lastByte ? frame : null };
}

const decoder = new TextDecoder();

/** Adds the entries in `[at, end)` up to the first invalid one; returns whether all are valid. */
function readEntries(
  bytes: Uint8Array,
  view: DataView,
  at: number,
  end: number,
  entries: SharedEntry[],
): boolean {
  while (at < end) {
    const start = at + ENTRY_BYTES > end ? Infinity : at + ENTRY_BYTES + view.getUint16(at);
    const next = start > end ? Infinity : start + view.getUint32(at + 18);
    if (next > end) return false;
    const name = decoder.decode(bytes.subarray(at + ENTRY_BYTES, start));
    const segment = getU64(view, at + 2);
    const position = getU64(view, at + 10);
    // A position of 0, and only that, belongs to an entry without bytes.
    const isValid = LOG_NAME.test(name) && segment >= 0 && position >= 0 &&
      (position === 0) === (next === start);
    if (!isValid) return false;
    entries.push({
      name,
      segment,
      position,
      bytes: bytes.subarray(start, next),
      isDoubtful: false,
    });
    at = next;
  }
  return true;
}
