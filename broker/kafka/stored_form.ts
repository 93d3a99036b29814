// Converts between Kafka records and stored records (spec/kafka.md §4). The value becomes the
// payload; key and headers become the record's metadata block (spec/wire.md §5.7). What a block
// cannot express goes into a first header, `felix.kafka`: flags, timestamp, null header values.

import { ErrorCode, KafkaError, NO_HEADERS } from "@felix/kafka";
import { MAX_HEADERS } from "@felix/wire/internal";
import type { BatchWriter, KafkaHeader, KafkaRecord } from "@felix/kafka";
import { KAFKA_STAMP } from "@felix/wire/internal";
import { isUtf8 } from "node:buffer";
import { RECORD_PREFIX_BYTES, type RecordBatch } from "../core/mod.ts";

const NAME = new TextEncoder().encode(KAFKA_STAMP.name);
/** The length of `felix.`, the prefix of reserved header names. */
const RESERVED_BYTES = 6;
const NULL_VALUE = KAFKA_STAMP.nullValue;
const APPEND_TIME = KAFKA_STAMP.appendTime;
/** Size of the flags and the timestamp in the `felix.kafka` header's value. */
const VALUE_BYTES = KAFKA_STAMP.bytes;
/** Size of the `felix.kafka` header. */
const HEADER_BYTES = 2 + NAME.length + 4 + VALUE_BYTES;
/** Size of a stored record's key and headers if it has only the `felix.kafka` header. */
const BLOCK_BYTES = RECORD_PREFIX_BYTES + 1 + 4 + HEADER_BYTES;
const TWO_TO_32 = 2 ** 32;

/**
 * The batch that stores `records`. With `isAppendTime` they are fetched with `LogAppendTime`.
 * @throws {KafkaError} `INVALID_RECORD` for a header's name, or too many headers
 */
export function toRecordBatch(records: readonly KafkaRecord[], isAppendTime = false): RecordBatch {
  const flags = isAppendTime ? APPEND_TIME : 0;
  let payloadBytes = 0;
  let blockBytes = 0;
  for (const { key, value, headers } of records) {
    payloadBytes += value?.length ?? 0;
    blockBytes += BLOCK_BYTES + (key === null ? 0 : 4 + key.length);
    if (headers.length > 0) blockBytes += headerBytes(headers);
  }
  const count = records.length;
  const bodyBytes = payloadBytes + RECORD_PREFIX_BYTES * count;
  const bytes = new Uint8Array(bodyBytes + blockBytes);
  const view = new DataView(bytes.buffer);
  let at = 0;
  let blockAt = bodyBytes;
  for (const record of records) {
    at = putBytes(bytes, view, at, record.value);
    blockAt = putBlock(bytes, view, blockAt, record, flags);
  }
  const body = bytes.subarray(0, bodyBytes);
  return { body, count, payloadBytes, blocks: bytes.subarray(bodyBytes) };
}

/** The bytes of the stored keys and headers that a Felix client's records would not have. */
export function addedBytes(records: readonly KafkaRecord[]): number {
  let bytes = 0;
  for (const { key, headers } of records) {
    const isBare = key === null && headers.length === 0;
    bytes += isBare ? BLOCK_BYTES - RECORD_PREFIX_BYTES : HEADER_BYTES;
  }
  return bytes;
}

function headerBytes(headers: readonly KafkaHeader[]): number {
  // The stored record has one more header, `felix.kafka`.
  if (headers.length >= MAX_HEADERS) {
    const rule = `a record has at most ${MAX_HEADERS - 1} headers`;
    throw new KafkaError(ErrorCode.INVALID_RECORD, rule);
  }
  let bytes = bitmapBytes(headers);
  for (const { name, value } of headers) {
    if (name.length === 0 || name.length > 0xFFFF || isReserved(name, 0, name.length)) {
      throw invalidName();
    }
    if (name.some((byte) => byte > 0x7F) && !isUtf8(name)) throw invalidName();
    bytes += 2 + name.length + 4 + (value?.length ?? 0);
  }
  return bytes;
}

function invalidName(): KafkaError {
  const rule = "a header name has 1 to 65,535 bytes of UTF-8 and does not begin with `felix.`";
  return new KafkaError(ErrorCode.INVALID_RECORD, rule);
}

function bitmapBytes(headers: readonly KafkaHeader[]): number {
  for (const { value } of headers) if (value === null) return (headers.length + 7) >> 3;
  return 0;
}

function putBytes(bytes: Uint8Array, view: DataView, at: number, value: Uint8Array | null): number {
  if (value === null) return at + 4;
  view.setUint32(at, value.length);
  bytes.set(value, at + 4);
  return at + 4 + value.length;
}

function putName(bytes: Uint8Array, view: DataView, at: number, name: Uint8Array): number {
  view.setUint16(at, name.length);
  for (let index = 0; index < name.length; index++) bytes[at + 2 + index] = name[index]!;
  return at + 2 + name.length;
}

/** Writes a record's key and headers into zeroed memory at `start`; returns the end position. */
function putBlock(
  bytes: Uint8Array,
  view: DataView,
  start: number,
  record: KafkaRecord,
  flags: number,
): number {
  const { key, value, headers, timestampMs } = record;
  let at = start + RECORD_PREFIX_BYTES + 1;
  if (key !== null) {
    bytes[at - 1] = 1;
    at = putBytes(bytes, view, at, key);
  }
  view.setUint32(at, headers.length + 1);
  at = putName(bytes, view, at + 4, NAME);
  const valueBytes = VALUE_BYTES + bitmapBytes(headers);
  view.setUint32(at, valueBytes);
  bytes[at + 4] = value === null ? flags | NULL_VALUE : flags;
  view.setInt32(at + 5, Math.floor(timestampMs / TWO_TO_32));
  view.setUint32(at + 9, timestampMs >>> 0);
  const bitmap = at + 4 + VALUE_BYTES;
  at += 4 + valueBytes;
  for (let index = 0; index < headers.length; index++) {
    const header = headers[index]!;
    if (header.value === null) bytes[bitmap + (index >> 3)]! |= 1 << (index & 7);
    at = putBytes(bytes, view, putName(bytes, view, at, header.name), header.value);
  }
  view.setUint32(start, at - start - RECORD_PREFIX_BYTES);
  return at;
}

/**
 * Adds a stored record, whose key and headers are `blocks[start, end)`, to a fetch response.
 * Reserved headers are left out. A record not produced through Kafka gets its append time.
 */
export function addStored(
  out: BatchWriter,
  offset: number,
  appendedMs: number,
  payload: Uint8Array,
  blocks: Uint8Array,
  start: number,
  end: number,
): void {
  if (start === end) return out.add(offset, appendedMs, null, payload, NO_HEADERS);
  let at = start + 1;
  const key = blocks[start] === 1 ? blocks.subarray(at + 4, at += 4 + u32(blocks, at)) : null;
  let timestampMs = appendedMs;
  let flags = 0;
  let bitmap = 0;
  let bitmapEnd = 0;
  let headers: KafkaHeader[] | null = null;
  for (at += 4; at < end;) {
    const name = at + 2;
    const value = name + (blocks[at]! << 8 | blocks[at + 1]!) + 4;
    at = value + u32(blocks, value - 4);
    if (!isReserved(blocks, name, value - 4)) {
      const index = (headers ??= []).length;
      const byte = bitmap + (index >> 3);
      const hasNoValue = byte < bitmapEnd && (blocks[byte]! >> (index & 7) & 1) === 1;
      const bytes = hasNoValue ? null : blocks.subarray(value, at);
      headers.push({ name: blocks.subarray(name, value - 4), value: bytes });
    } else if (value - 4 - name === NAME.length && matches(blocks, name, NAME.length)) {
      flags = blocks[value]!;
      timestampMs = (u32(blocks, value + 1) | 0) * TWO_TO_32 + u32(blocks, value + 5);
      bitmap = value + VALUE_BYTES;
      bitmapEnd = at;
    }
  }
  const isAppendTime = (flags & APPEND_TIME) !== 0;
  const value = (flags & NULL_VALUE) !== 0 ? null : payload;
  if (isAppendTime) timestampMs = appendedMs;
  out.add(offset, timestampMs, key, value, headers ?? NO_HEADERS, isAppendTime);
}

function isReserved(bytes: Uint8Array, start: number, end: number): boolean {
  return end - start >= RESERVED_BYTES && matches(bytes, start, RESERVED_BYTES);
}

/** Whether the `length` bytes at `start` are a prefix of the header name `felix.kafka`. */
function matches(bytes: Uint8Array, start: number, length: number): boolean {
  for (let at = 0; at < length; at++) if (bytes[start + at] !== NAME[at]) return false;
  return true;
}

function u32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24 | bytes[at + 1]! << 16 | bytes[at + 2]! << 8 | bytes[at + 3]!) >>> 0;
}
