// The format of one record in a segment (spec/storage.md §3.2, §3.3). A length is trusted only
// after the header checksum has verified it, so corrupt bytes never size an allocation.

import type { FormatKind } from "../storage_error.ts";
import { crc32 } from "./crc32.ts";
import { getU64, setU64 } from "./integers.ts";

export const RECORD_HEADER_BYTES = 28;
/** Size of the `BatchTag` in the first record of a producer batch. */
export const TAG_BYTES = 20;
/** Largest payload: 64 MiB. */
export const MAX_PAYLOAD_BYTES = 64 * 1024 * 1024;

const KIND_MASK = 0xF000_0000;
/**
 * Flag in the length field: a u32 length and the record's key, headers and publisher precede the
 * payload.
 */
export const EXTENDED = 0x0800_0000;
const LENGTH_MASK = 0x07FF_FFFF;
/**
 * Oldest segment version that may hold trim records, and records with a key, headers or publisher.
 */
export const EXTENDED_VERSION = 7;

/** The record types. Each value is the type's bit pattern in the length field. */
export const RecordKind = {
  plain: 0,
  /** Opens a producer batch and carries its producer id, sequence and length. */
  batchStart: 0x8000_0000,
  /** Continues the batch of the previous record. */
  batchContinuation: 0x4000_0000,
  /** Marks the start of a leader generation; visible only to replication. */
  generationStart: 0x2000_0000,
  /** An event together with state changes that are applied atomically. */
  commit: 0x1000_0000,
  /** Hides the records below an offset from readers. Not itself visible to readers. */
  trim: 0x3000_0000,
} as const;

/** One of `RecordKind`. */
export type RecordKind = typeof RecordKind[keyof typeof RecordKind];

/** The producer id, sequence and length stored with the first record of a producer batch. */
export interface BatchTag {
  /** The producer's id, an unsigned 64-bit integer. */
  readonly producerId: bigint;
  /** The batch's sequence number, an unsigned 64-bit integer. */
  readonly sequence: bigint;
  /** Number of records in the batch, including this one; at least 1. */
  readonly length: number;
}

/** The id and sequence of a batch without a producer. No native or Kafka sequence reaches it. */
const NO_PRODUCER = 2n ** 64n - 1n;

/** The tag of a batch that has no producer, and is marked only so that a torn one is found. */
export function anonymousTag(length: number): BatchTag {
  return { producerId: NO_PRODUCER, sequence: NO_PRODUCER, length };
}

/** Whether `anonymousTag` has made this tag. */
export function isAnonymous({ sequence }: BatchTag): boolean {
  return sequence === NO_PRODUCER;
}

/** A record to be appended. */
export interface NewRecord {
  readonly payload: Uint8Array;
  /** The record type. Defaults to `plain`, or to `batchStart` if `tag` is set. */
  readonly kind?: RecordKind;
  readonly tag?: BatchTag;
  /** The record's key, headers and publisher (`encodeExtensions`); never empty if present. */
  readonly extension?: Uint8Array;
  /** Original append time of a copied record, in Unix microseconds. Defaults to now. */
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
  /** The record's key, headers and publisher (`decodeExtension`), if any. A view, not a copy. */
  readonly extension?: Uint8Array;
}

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

/** Whether records of this kind carry an event that stream readers see. */
export function holdsEvent(kind: RecordKind): boolean {
  return kind !== RecordKind.generationStart && kind !== RecordKind.trim;
}

/** The value of a record's length field: the size of its payload, key, headers and publisher. */
export function contentBytes({ payload, extension }: NewRecord): number {
  return payload.length + extensionSize(extension);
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
  if (extension !== undefined) end = writeExtension(bytes, view, end, extension);
  return finishRecord(bytes, view, at, end, payload, headerSum);
}

/** Writes a record's key, headers and publisher; returns the position after them. */
export function writeExtension(
  bytes: Uint8Array,
  view: DataView,
  at: number,
  extension: Uint8Array,
): number {
  view.setUint32(at, extension.length);
  bytes.set(extension, at + BODY_PREFIX_BYTES);
  return at + extensionSize(extension);
}

/** Bytes that the encoded key, headers and publisher add to a record. */
export function extensionSize(extension: Uint8Array | null | undefined): number {
  return extension ? BODY_PREFIX_BYTES + extension.length : 0;
}

export function writeTag(view: DataView, at: number, tag: BatchTag): void {
  view.setBigUint64(at, tag.producerId);
  view.setBigUint64(at + 8, tag.sequence);
  view.setUint32(at + 16, tag.length);
}

/** Size of the big-endian length before each payload when a batch is held in one buffer. */
export const BODY_PREFIX_BYTES = 4;

/** Builds a body (length-prefixed payloads, back to back) in a new buffer. */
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

/**
 * Size in a segment of `count` plain records whose body (length-prefixed payloads) has `bodyBytes`
 * bytes.
 */
export function bodySize(bodyBytes: number, count: number): number {
  return bodyBytes + (RECORD_HEADER_BYTES - BODY_PREFIX_BYTES) * count;
}

/**
 * Bytes that `extractBody` leaves unused before its output: the size of a record header minus that
 * of a length prefix.
 */
export const BODY_HEADROOM_BYTES: number = RECORD_HEADER_BYTES - BODY_PREFIX_BYTES;

/**
 * Rewrites `count` verified records at `from`, in place, into length-prefixed payloads (a body),
 * dropping their headers, tags and extensions. A first payload without a tag or extension is not
 * moved. The body starts `BODY_HEADROOM_BYTES` after `from`. Returns its end; `view` covers the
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

/** Writes a header except for the whole-record checksum. Returns the header checksum. */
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

/** Completes the record at `at`: writes its payload at `end` and its checksum. Returns its end. */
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

/** Size of the record at `at` according to its unverified length field; only a hint. */
export function claimedSize(view: DataView, at: number): number {
  const word = view.getUint32(at);
  const tag = (word & KIND_MASK) >>> 0 === RecordKind.batchStart ? TAG_BYTES : 0;
  return RECORD_HEADER_BYTES + tag + (word & LENGTH_MASK);
}

/** Reads records one after the other without making an object for each. */
export class RecordCursor {
  /** This and the following fields describe the record whose header was read last. */
  kind: RecordKind = RecordKind.plain;
  offset = 0;
  timestampMicros = 0;
  /** Size of the payload plus the record's key, headers and publisher. */
  payloadBytes = 0;
  isExtended = false;
  /** Total size of the record in the segment, including its header. */
  size = 0;

  /**
   * Reads the 28-byte header at `at`. Returns `null` if it is valid. After `RecordTooLarge`,
   * `payloadBytes` holds the claimed size; after other failures the fields are unspecified.
   */
  readHeader(bytes: Uint8Array, view: DataView, at: number, version: number): FormatKind | null {
    if (view.getUint32(at + 20) !== crc32(bytes, at, at + 20)) return "RecordHeaderChecksum";
    const word = view.getUint32(at);
    const kind = (word & KIND_MASK) >>> 0;
    // Before version 7, the `EXTENDED` bit is read as part of the length, which makes the record
    // too large and so invalid.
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
   * Whether the record at `at` has a valid checksum and extension length. Call after a successful
   * `readHeader`.
   */
  verifies(bytes: Uint8Array, view: DataView, at: number): boolean {
    const head = crc32(bytes, at + 20, at + 24, view.getUint32(at + 20));
    const sum = crc32(bytes, at + RECORD_HEADER_BYTES, at + this.size, head);
    if (sum !== view.getUint32(at + 24)) return false;
    if (!this.isExtended) return true;
    const capacity = this.payloadBytes - BODY_PREFIX_BYTES;
    return capacity > 0 && view.getUint32(at + this.size - this.payloadBytes) <= capacity;
  }

  /** The key, headers and publisher of the verified record at `at`, as a view; `null`: none. */
  extension(bytes: Uint8Array, view: DataView, at: number): Uint8Array | null {
    if (!this.isExtended) return null;
    const start = at + this.size - this.payloadBytes + BODY_PREFIX_BYTES;
    return bytes.subarray(start, start + view.getUint32(start - BODY_PREFIX_BYTES));
  }

  /**
   * The producer tag of the record at `at`, whose header was read last; `null` unless it opens a
   * batch.
   */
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
    const { offset, timestampMicros, kind } = this;
    const tag = this.tag(view, at);
    const extension = this.extension(bytes, view, at);
    const payload = bytes.subarray(end - this.payloadBytes + extensionSize(extension), end);
    if (extension === null) return { offset, timestampMicros, kind, tag, payload };
    return { offset, timestampMicros, kind, tag, payload, extension };
  }
}
