// Decodes and validates record batches. Keys, values and headers are views, never copies, and
// everything else that is allocated is charged to the request's budget first (K2).

import { ErrorCode, KafkaError } from "../errors.ts";
import { getInt64, saturate } from "../int64.ts";
import {
  AT,
  ATTRIBUTE,
  type KafkaHeader,
  type KafkaRecord,
  MAGIC,
  NO_HEADERS,
  type RecordBatch,
} from "./batch.ts";
import { charge, type DecodeBudget } from "./budget.ts";
import { decompress } from "./compression.ts";
import { crc32c } from "./crc32c.ts";

/** What each record and each header costs in a {@linkcode DecodeBudget}. */
export const RECORD_COST_BYTES = 32;

/**
 * Size of the smallest record: one byte each for its length, attributes, timestamp delta, offset
 * delta, key length, value length and header count.
 */
const MIN_RECORD_BYTES = 7;
const MIN_HEADER_BYTES = 2;

/** A record of a fetch response. `isAppendTime`: its timestamp has the type `LogAppendTime`. */
export type FetchedRecord = KafkaRecord & { offset: number; isAppendTime?: true };

/**
 * Decodes the batches that a producer sent for one partition. Decompressed bytes, and
 * {@linkcode RECORD_COST_BYTES} per record and header, are charged to `budget`. A gzip or zstd
 * batch that fails to decompress exhausts it. `maxDecompressedBytes` limits each record of a
 * compressed batch.
 *
 * @throws {KafkaError} `CORRUPT_MESSAGE`, `UNSUPPORTED_FOR_MESSAGE_FORMAT`, `INVALID_RECORD`,
 * `INVALID_TIMESTAMP`, `UNSUPPORTED_COMPRESSION_TYPE` or `MESSAGE_TOO_LARGE`.
 */
export function decodeBatches(
  bytes: Uint8Array,
  budget: DecodeBudget,
  maxDecompressedBytes: number = Infinity,
): RecordBatch[] {
  const batches = [];
  for (let at = 0; at < bytes.length;) {
    const view = checkedBatch(bytes, at);
    batches.push(decodeBatch(view, budget, null, maxDecompressedBytes));
    at += view.byteLength;
  }
  return batches;
}

/** Decodes the whole batches of a fetch response, whose offsets may have gaps. For tests. */
export function decodeFetched(bytes: Uint8Array): FetchedRecord[] {
  const fetched: FetchedRecord[] = [];
  for (let at = 0; at < bytes.length;) {
    const view = checkedBatch(bytes, at);
    const baseOffset = getInt64(view, AT.baseOffset);
    const appended = (view.getInt16(AT.attributes) & ATTRIBUTE.appendTime) !== 0 &&
      { timestampMs: getInt64(view, AT.maxTimestamp), isAppendTime: true as const };
    const deltas: number[] = [];
    decodeBatch(view, { remainingBytes: Infinity }, deltas).records.forEach((record, index) =>
      fetched.push({ ...record, ...appended, offset: baseOffset + deltas[index]! })
    );
    at += view.byteLength;
  }
  return fetched;
}

function invalid(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_RECORD, message);
}

/** Returns the batch at `at`, after checking its format, length and checksum. */
function checkedBatch(bytes: Uint8Array, at: number): DataView {
  const magic = bytes[at + AT.magic];
  if (magic !== undefined && magic !== MAGIC) {
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
      `message format ${magic} is not supported`,
    );
  }
  const rest = new DataView(bytes.buffer, bytes.byteOffset + at, bytes.length - at);
  const sizeBytes = magic === undefined ? 0 : AT.leaderEpoch + rest.getInt32(AT.length);
  if (sizeBytes < AT.records || sizeBytes > rest.byteLength) {
    throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, "the batch is truncated");
  }
  if (crc32c(rest, AT.attributes, sizeBytes) !== rest.getUint32(AT.crc)) {
    throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, "the batch's checksum does not match");
  }
  return new DataView(rest.buffer, rest.byteOffset, sizeBytes);
}

/**
 * Decodes one batch, and collects its records' offset deltas in `deltas`. If that is null, the
 * deltas must count up from zero.
 */
function decodeBatch(
  view: DataView,
  budget: DecodeBudget,
  deltas: number[] | null,
  maxDecompressedBytes = Infinity,
): RecordBatch {
  const attributes = view.getInt16(AT.attributes);
  const count = view.getInt32(AT.count);
  if (count < 1) throw invalid("the batch has no records");
  const stored = new Uint8Array(
    view.buffer,
    view.byteOffset + AT.records,
    view.byteLength - AT.records,
  );
  const plain = decompress(attributes & ATTRIBUTE.compression, stored, budget);
  if (count * MIN_RECORD_BYTES > plain.length) throw invalid("the record count is too high");
  charge(budget, count * RECORD_COST_BYTES);

  const baseTimestampMs = checkedTime(getInt64(view, AT.baseTimestamp));
  const reader = new RecordReader(plain, budget);
  const maxBytes = attributes & ATTRIBUTE.compression ? maxDecompressedBytes : Infinity;
  const records = [];
  for (let index = 0; index < count; index++) {
    records.push(reader.record(baseTimestampMs, maxBytes));
    if (deltas !== null) deltas.push(reader.offsetDelta);
    else if (reader.offsetDelta !== index) throw invalid("the offsets are not consecutive");
  }
  if (!reader.isAtEnd) throw invalid("the record count is too low");
  if (reader.offsetDelta !== view.getInt32(AT.lastOffsetDelta)) {
    throw invalid("the batch's last offset is not that of its last record");
  }
  return {
    producerId: saturate(getInt64(view, AT.producerId)),
    producerEpoch: view.getInt16(AT.producerEpoch),
    baseSequence: view.getInt32(AT.baseSequence),
    transactional: (attributes & ATTRIBUTE.transactional) !== 0,
    control: (attributes & ATTRIBUTE.control) !== 0,
    records,
  };
}

function checkedTime(timeMs: number): number {
  if (Number.isSafeInteger(timeMs)) return timeMs;
  throw new KafkaError(ErrorCode.INVALID_TIMESTAMP, "a timestamp is out of range");
}

/** A cursor over the decompressed records of one batch. */
class RecordReader {
  /** The offset delta of the record that was read last. */
  offsetDelta = -1;
  readonly #bytes: Uint8Array;
  readonly #buffer: ArrayBufferLike;
  readonly #byteOffset: number;
  readonly #budget: DecodeBudget;
  #at = 0;

  constructor(bytes: Uint8Array, budget: DecodeBudget) {
    this.#bytes = bytes;
    this.#buffer = bytes.buffer;
    this.#byteOffset = bytes.byteOffset;
    this.#budget = budget;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  record(baseTimestampMs: number, maxBytes: number): KafkaRecord {
    const length = this.#varint();
    if (length > maxBytes) throw invalid("a record is above max.decompressed.message.bytes");
    const end = this.#at + length;
    this.#byte(); // The record's attributes are unused.
    const timestampMs = checkedTime(baseTimestampMs + checkedTime(this.#varint()));
    this.offsetDelta = this.#varint();
    const key = this.#field();
    const value = this.#field();
    const headerCount = this.#varint();
    const headers = headerCount === 0 ? NO_HEADERS : this.#headers(headerCount);
    if (this.#at !== end) throw invalid("a record's length does not match its content");
    return { timestampMs, key, value, headers };
  }

  #headers(count: number): KafkaHeader[] {
    if (count < 0 || count * MIN_HEADER_BYTES > this.#bytes.length - this.#at) {
      throw invalid("a record's header count is wrong");
    }
    charge(this.#budget, count * RECORD_COST_BYTES);
    const headers = [];
    for (let index = 0; index < count; index++) {
      const name = this.#field();
      if (name === null) throw invalid("a header's name is null");
      headers.push({ name, value: this.#field() });
    }
    return headers;
  }

  #field(): Uint8Array | null {
    const length = this.#varint();
    if (length < 0) return null;
    const at = this.#at;
    if (length > this.#bytes.length - at) throw invalid("a record is truncated");
    this.#at = at + length;
    return new Uint8Array(this.#buffer, this.#byteOffset + at, length);
  }

  #byte(): number {
    if (this.#at === this.#bytes.length) throw invalid("a record is truncated");
    return this.#bytes[this.#at++]!;
  }

  /** Reads a zigzag varint of up to 64 bits. The sign is split off first, so 53 bits are exact. */
  #varint(): number {
    let byte = this.#byte();
    const isNegative = (byte & 1) === 1;
    let magnitude = (byte & 0x7f) >>> 1;
    for (let scale = 64; byte >= 0x80; scale *= 128) {
      if (scale > 2 ** 62) throw invalid("a varint is longer than ten bytes");
      byte = this.#byte();
      magnitude += (byte & 0x7f) * scale;
    }
    return isNegative ? -magnitude - 1 : magnitude;
  }
}
