// The 32-byte header of a segment file (spec/storage.md §3.1). It is written once, before any
// record, and never changed. Each decoding failure has its own error kind.

import type { FormatKind } from "../storage_error.ts";
import { crc32 } from "./crc32.ts";
import { getU64, setU64 } from "./integers.ts";

export const SEGMENT_HEADER_BYTES = 32;
/** ASCII `FLSG`. */
const MAGIC = 0x464C_5347;
/** Oldest readable segment version (§3.4). */
const OLDEST_VERSION = 2;
/** Newest readable segment version; it supports every record kind. */
export const NEWEST_VERSION = 7;
/** A version used by another implementation, with an unknown layout. */
const FOREIGN_VERSION = 6;

export interface SegmentHeader {
  /** Format version, 2 to 5 or 7. Determines which kinds of record the segment may hold. */
  readonly version: number;
  /** Offset of the segment's first record. */
  readonly base: number;
  /** Wall clock at creation, microseconds; informational. */
  readonly createdAtMicros: number;
}

export function encodeSegmentHeader(header: SegmentHeader): Uint8Array {
  const bytes = new Uint8Array(SEGMENT_HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC);
  view.setUint16(4, header.version);
  setU64(view, 8, header.base);
  setU64(view, 16, header.createdAtMicros);
  view.setUint32(24, crc32(bytes, 0, 24));
  return bytes;
}

/** Whether a file begins with an intact header of a version that only a newer release reads. */
export function isNewerSegment(bytes: Uint8Array): boolean {
  if (bytes.length < SEGMENT_HEADER_BYTES) return false;
  const view = new DataView(bytes.buffer, bytes.byteOffset, SEGMENT_HEADER_BYTES);
  return view.getUint32(0) === MAGIC && view.getUint16(4) > NEWEST_VERSION &&
    view.getUint32(24) === crc32(bytes, 0, 24);
}

/** Decodes the header from the first bytes of a file, or returns the kind of format error. */
export function decodeSegmentHeader(bytes: Uint8Array): SegmentHeader | FormatKind {
  if (bytes.length < SEGMENT_HEADER_BYTES) return "Truncated";
  const view = new DataView(bytes.buffer, bytes.byteOffset, SEGMENT_HEADER_BYTES);
  if (view.getUint32(0) !== MAGIC) return "SegmentMagic";
  const version = view.getUint16(4);
  if (version < OLDEST_VERSION || version > NEWEST_VERSION || version === FOREIGN_VERSION) {
    return "SegmentVersion";
  }
  if (view.getUint16(6) !== 0) return "SegmentFlags";
  if (view.getUint32(24) !== crc32(bytes, 0, 24)) return "SegmentHeaderChecksum";
  const base = getU64(view, 8);
  const createdAtMicros = getU64(view, 16);
  // Report a base offset above 2^53 - 1 as a bad header checksum.
  if (base < 0) return "SegmentHeaderChecksum";
  return { version, base, createdAtMicros: Math.max(0, createdAtMicros) };
}
