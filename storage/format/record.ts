// One record of a segment (spec/storage.md §3.2, §3.3). Rule: a length is believed only after the
// header's own checksum verified it, so no byte on disk sizes an allocation by itself.

import type { FormatKind } from "../storage_error.ts";
import { crc32 } from "./crc32.ts";
import { getU64, setU64 } from "./integers.ts";

/** Bytes before a record's tag or payload. */
export const RECORD_HEADER_BYTES = 28;
/** Bytes of the tag that opens a producer batch. */
export const TAG_BYTES = 20;
/** Largest payload: 64 MiB. */
export const MAX_PAYLOAD_BYTES = 64 * 1024 * 1024;

const KIND_MASK = 0xF000_0000;
/** Bit of the length field: the payload has an extension in front, and that its u32 length. */
const EXTENDED = 0x0800_0000;
const LENGTH_MASK = 0x07FF_FFFF;
/** Oldest segment version that may hold extensions and trims. */
export const EXTENDED_VERSION = 7;

/** What a record is; the value is its bits of the length field. */
export const RecordKind = {
  plain: 0,
  /** Opens a producer batch and carries its tag. */
  batchStart: 0x8000_0000,
  /** Continues the batch that the record before belongs to. */
  batchContinuation: 0x4000_0000,
  /** A leadership generation begins; seen by replication only. */
  generationStart: 0x2000_0000,
  /** An event and state changes, all or nothing. */
  commit: 0x1000_0000,
  /** Hides the records below an offset from readers, who do not see it either. */
  trim: 0x3000_0000,
} as const;

/** One of `RecordKind`. */
export type RecordKind = typeof RecordKind[keyof typeof RecordKind];

/** What opens a producer batch. */
export interface BatchTag {
  /** u64. */
  readonly producerId: bigint;
  /** u64. */
  readonly sequence: bigint;
  /** Records of the batch, this one included; 1 or more. */
  readonly length: number;
}

/** A record to be appended. */
export interface NewRecord {
  readonly payload: Uint8Array;
  /** Plain when absent; `tag` makes it `batchStart`. */
  readonly kind?: RecordKind;
  readonly tag?: BatchTag;
  /** Its key, headers and publisher (`encodeExtensions`); not empty. */
  readonly extension?: Uint8Array;
  /** Of a copy: when the original was appended, microseconds since 1970. Now when absent. */
  readonly timestampMicros?: number;
}

/** A record of the log. `payload` is a view of the buffer that was read. */
export interface LogRecord {
  readonly offset: number;
  /** Wall clock at the append, microseconds since 1970. */
  readonly timestampMicros: number;
  readonly kind: RecordKind;
  readonly tag: BatchTag | null;
  readonly payload: Uint8Array;
  /** Its key, headers and publisher (`decodeExtension`), a view too; absent: it has none. */
  readonly extension?: Uint8Array;
}

/** The kind that a new record has. */
export function kindOf(record: NewRecord): RecordKind {
  return record.tag !== undefined ? RecordKind.batchStart : record.kind ?? RecordKind.plain;
}

/** Oldest segment version that may hold records of this kind (§3.3). */
export function versionFor(kind: RecordKind): number {
  switch (kind) {
    case RecordKind.plain:
      return 2;
    case RecordKind.generationStart:
      return 4;
    case RecordKind.commit:
      return 5;
    case RecordKind.trim:
      return EXTENDED_VERSION;
    case RecordKind.batchStart:
    case RecordKind.batchContinuation:
      return 3;
    default:
      return Infinity;
  }
}

/** Whether readers of a stream see something of a record of this kind. */
export function holdsEvent(kind: RecordKind): boolean {
  return kind !== RecordKind.generationStart && kind !== RecordKind.trim;
}

/** Bytes that the length field of a record counts: its payload, and its extension in front. */
export function contentBytes({ payload, extension }: NewRecord): number {
  return payload.length + (extension === undefined ? 0 : BODY_PREFIX_BYTES + extension.length);
}

/** Bytes that a record takes in a segment. */
export function recordSize(record: NewRecord): number {
  const tag = record.tag === undefined ? 0 : TAG_BYTES;
  return RECORD_HEADER_BYTES + tag + contentBytes(record);
}

/**
 * Writes a record into `bytes` at `at`, where it must fit; `view` covers the same bytes. Returns
 * the position after it.
 */
export function encodeRecord(
  bytes: Uint8Array,
  view: DataView,
  at: number,
  record: NewRecord,
  offset: number,
  timestampMicros: number,
): number {
  const { payload, tag, extension } = record;
  const extended = extension === undefined ? 0 : EXTENDED;
  const word = (contentBytes(record) | kindOf(record) | extended) >>> 0;
  const headerSum = encodeRecordHeader(bytes, view, at, word, offset, timestampMicros);
  let end = at + RECORD_HEADER_BYTES;
  if (tag !== undefined) {
    writeTag(view, end, tag);
    end += TAG_BYTES;
  }
  if (extension !== undefined) {
    view.setUint32(end, extension.length);
    bytes.set(extension, end + BODY_PREFIX_BYTES);
    end += BODY_PREFIX_BYTES + extension.length;
  }
  return finishRecord(bytes, view, at, end, payload, headerSum);
}

/** Writes the tag of a batch. */
export function writeTag(view: DataView, at: number, tag: BatchTag): void {
  view.setBigUint64(at, tag.producerId);
  view.setBigUint64(at + 8, tag.sequence);
  view.setUint32(at + 16, tag.length);
}

/** Bytes in front of every record of a body: its length, big-endian. */
export const BODY_PREFIX_BYTES = 4;

/** The body of these parts, in a buffer of its own. */
export function bodyOf(parts: readonly Uint8Array[]): Uint8Array {
  let bytes = BODY_PREFIX_BYTES * parts.length;
  for (const part of parts) bytes += part.length;
  const body = new Uint8Array(bytes);
  const view = new DataView(body.buffer);
  let at = 0;
  for (const part of parts) {
    view.setUint32(at, part.length);
    body.set(part, at + BODY_PREFIX_BYTES);
    at += BODY_PREFIX_BYTES + part.length;
  }
  return body;
}

/** Bytes that the `count` plain records of a body of `bodyBytes` take in a segment. */
export function bodySize(bodyBytes: number, count: number): number {
  return bodyBytes + (RECORD_HEADER_BYTES - BODY_PREFIX_BYTES) * count;
}

/** Bytes in front of a body that `extractBody` leaves free: what a header has before its end. */
export const BODY_HEADROOM_BYTES: number = RECORD_HEADER_BYTES - BODY_PREFIX_BYTES;

/**
 * Turns `count` records, which begin at `from` and have been verified, into a body in their place:
 * headers, tags and extensions go, lengths come, and a first payload without either stays put.
 * The body begins `BODY_HEADROOM_BYTES` behind `from`. Returns where it ends; `view` covers the
 * same bytes.
 */
export function extractBody(
  bytes: Uint8Array,
  view: DataView,
  from: number,
  count: number,
): number {
  let to = from + BODY_HEADROOM_BYTES;
  for (let left = count; left > 0; left--) {
    const word = view.getUint32(from);
    let length = word & LENGTH_MASK;
    const kind = (word & KIND_MASK) >>> 0;
    from += RECORD_HEADER_BYTES + (kind === RecordKind.batchStart ? TAG_BYTES : 0);
    if ((word & EXTENDED) !== 0) {
      const extension = BODY_PREFIX_BYTES + view.getUint32(from);
      from += extension;
      length -= extension;
    }
    view.setUint32(to, length);
    to += BODY_PREFIX_BYTES;
    if (to !== from) bytes.copyWithin(to, from, from + length);
    to += length;
    from += length;
  }
  return to;
}

/** Writes a header but for the checksum of all; returns its own checksum. */
export function encodeRecordHeader(
  bytes: Uint8Array,
  view: DataView,
  at: number,
  word: number,
  offset: number,
  timestampMicros: number,
): number {
  view.setUint32(at, word);
  setU64(view, at + 4, offset);
  setU64(view, at + 12, timestampMicros);
  const sum = crc32(bytes, at, at + 20);
  view.setUint32(at + 20, sum);
  return sum;
}

/** Writes the payload at `end`, and the checksum, of the record at `at`; returns its new end. */
export function finishRecord(
  bytes: Uint8Array,
  view: DataView,
  at: number,
  end: number,
  payload: Uint8Array,
  headerSum: number,
): number {
  let sum = crc32(bytes, at + 20, at + 24, headerSum);
  if (end > at + RECORD_HEADER_BYTES) sum = crc32(bytes, at + RECORD_HEADER_BYTES, end, sum);
  bytes.set(payload, end);
  view.setUint32(at + 24, crc32(payload, 0, payload.length, sum));
  return end + payload.length;
}

/** Size of the record at `at` by a length that nothing has verified: a hint and no more. */
export function claimedSize(view: DataView, at: number): number {
  const word = view.getUint32(at);
  const tag = (word & KIND_MASK) >>> 0 === RecordKind.batchStart ? TAG_BYTES : 0;
  return RECORD_HEADER_BYTES + tag + (word & LENGTH_MASK);
}

/** Reads records one after the other without making an object for each. */
export class RecordCursor {
  /** Of the record whose header was read last. */
  kind: RecordKind = RecordKind.plain;
  offset = 0;
  timestampMicros = 0;
  /** Its extension included. */
  payloadBytes = 0;
  isExtended = false;
  /** Whole size in the segment. */
  size = 0;

  /**
   * Reads the header at `at`, of which all 28 bytes are there; `null` when it verifies. On
   * `RecordTooLarge` `payloadBytes` holds what it claimed; on other failures nothing is known.
   */
  readHeader(bytes: Uint8Array, view: DataView, at: number, version: number): FormatKind | null {
    if (view.getUint32(at + 20) !== crc32(bytes, at, at + 20)) return "RecordHeaderChecksum";
    const word = view.getUint32(at);
    const kind = (word & KIND_MASK) >>> 0;
    // In older segments that bit belongs to a length, which is too large then.
    this.isExtended = version >= EXTENDED_VERSION && (word & EXTENDED) !== 0;
    this.payloadBytes = word & (this.isExtended ? LENGTH_MASK : ~KIND_MASK);
    this.kind = kind as RecordKind;
    this.size = RECORD_HEADER_BYTES + this.payloadBytes +
      (kind === RecordKind.batchStart ? TAG_BYTES : 0);
    if (versionFor(this.kind) > version) return "RecordFlags";
    if (this.payloadBytes > MAX_PAYLOAD_BYTES) return "RecordTooLarge";
    this.offset = getU64(view, at + 4);
    this.timestampMicros = Math.max(0, getU64(view, at + 12));
    return null;
  }

  /**
   * Whether the whole record at `at`, whose header was read last and verified, has the checksum it
   * claims, and room for its extension.
   */
  verifies(bytes: Uint8Array, view: DataView, at: number): boolean {
    const head = crc32(bytes, at + 20, at + 24, view.getUint32(at + 20));
    const sum = crc32(bytes, at + RECORD_HEADER_BYTES, at + this.size, head);
    if (sum !== view.getUint32(at + 24)) return false;
    if (!this.isExtended) return true;
    const room = this.payloadBytes - BODY_PREFIX_BYTES;
    return room > 0 && view.getUint32(at + this.size - this.payloadBytes) <= room;
  }

  /** A view of the extension of the verified record at `at`; `null`: it has none. */
  extension(bytes: Uint8Array, view: DataView, at: number): Uint8Array | null {
    if (!this.isExtended) return null;
    const start = at + this.size - this.payloadBytes + BODY_PREFIX_BYTES;
    return bytes.subarray(start, start + view.getUint32(start - BODY_PREFIX_BYTES));
  }

  /** The tag of the record at `at`, whose header was read last; `null` unless it opens a batch. */
  tag(view: DataView, at: number): BatchTag | null {
    if (this.kind !== RecordKind.batchStart) return null;
    const start = at + RECORD_HEADER_BYTES;
    return {
      producerId: view.getBigUint64(start),
      sequence: view.getBigUint64(start + 8),
      length: view.getUint32(start + 16),
    };
  }

  /** The record at `at`, whose header was read last; its payload is a view of `bytes`. */
  record(bytes: Uint8Array, view: DataView, at: number): LogRecord {
    const end = at + this.size;
    const record = {
      offset: this.offset,
      timestampMicros: this.timestampMicros,
      kind: this.kind,
      tag: this.tag(view, at),
      payload: bytes.subarray(end - this.payloadBytes, end),
    };
    const extension = this.extension(bytes, view, at);
    if (extension === null) return record;
    const payload = record.payload.subarray(BODY_PREFIX_BYTES + extension.length);
    return { ...record, payload, extension };
  }
}
