// Encodes records as uncompressed batches, directly into the buffer that is sent.

import { setInt64 } from "../int64.ts";
import { AT, ATTRIBUTE, type KafkaHeader, type KafkaRecord, MAGIC } from "./batch.ts";
import { crc32c } from "./crc32c.ts";

/** Size at which a new batch starts, because clients verify and buffer a batch as a whole. */
const BATCH_BYTES = 1024 * 1024;
const MAX_OFFSET_DELTA = 2 ** 31 - 1;
/** Keeps the zigzag encoding of a timestamp delta within the safe integer range. */
const MAX_TIMESTAMP_DELTA_MS = 2 ** 51;

/** Builds the `records` of one partition in a fetch response. */
export class BatchWriter {
  #bytes: Uint8Array;
  #at = 0;
  #count = 0;
  #lastOffset = -1;
  /**
   * Position of the unfinished batch in the buffer. Valid, like the batch's offset and timestamp
   * fields, only while `#batchCount` is not 0.
   */
  #batchStart = 0;
  #batchCount = 0;
  #baseOffset = 0;
  #baseTimestampMs = 0;
  #maxTimestampMs = 0;
  #isAppendTime = false;
  readonly #batchBytes: number;

  /**
   * Creates an empty writer. Each value is copied once if the result fits in `sizeHintBytes`; the
   * buffer doubles otherwise. A new batch starts once one has reached `batchBytes`.
   */
  constructor(sizeHintBytes = 0, batchBytes: number = BATCH_BYTES) {
    this.#bytes = new Uint8Array(sizeHintBytes);
    this.#batchBytes = batchBytes;
  }

  /** The length of what {@linkcode finish} would return. */
  get sizeBytes(): number {
    return this.#at;
  }

  get count(): number {
    return this.#count;
  }

  /** The offset of the record that was added last; -1 if there is none. */
  get lastOffset(): number {
    return this.#lastOffset;
  }

  /**
   * Adds a record. Offsets may have gaps; throws `RangeError` unless they increase. With
   * `isAppendTime` the timestamp has the type `LogAppendTime`, of which a batch has only one.
   */
  add(
    offset: number,
    timestampMs: number,
    key: Uint8Array | null,
    value: Uint8Array | null,
    headers: readonly KafkaHeader[],
    isAppendTime = false,
  ): void {
    if (!(offset > this.#lastOffset)) throw new RangeError(`offset ${offset} is not increasing`);
    if (
      offset - this.#baseOffset > MAX_OFFSET_DELTA ||
      Math.abs(timestampMs - this.#baseTimestampMs) > MAX_TIMESTAMP_DELTA_MS ||
      isAppendTime !== this.#isAppendTime ||
      (isAppendTime && timestampMs !== this.#baseTimestampMs) ||
      this.#at - this.#batchStart >= this.#batchBytes
    ) this.#closeBatch();
    if (this.#batchCount === 0) {
      this.#batchStart = this.#at;
      this.#at += AT.records;
      this.#baseOffset = offset;
      this.#isAppendTime = isAppendTime;
      this.#baseTimestampMs = this.#maxTimestampMs = timestampMs;
    }

    const timestampDelta = timestampMs - this.#baseTimestampMs;
    const offsetDelta = offset - this.#baseOffset;
    let length = 1 + varintBytes(timestampDelta) + varintBytes(offsetDelta) + fieldBytes(key) +
      fieldBytes(value) + varintBytes(headers.length);
    for (let index = 0; index < headers.length; index++) {
      length += fieldBytes(headers[index]!.name) + fieldBytes(headers[index]!.value);
    }
    const end = this.#at + varintBytes(length) + length;
    if (end > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(end, this.#bytes.length * 2));
      grown.set(this.#bytes.subarray(0, this.#at));
      this.#bytes = grown;
    }

    const bytes = this.#bytes;
    let at = writeVarint(bytes, this.#at, length);
    bytes[at++] = 0;
    at = writeVarint(bytes, at, timestampDelta);
    at = writeVarint(bytes, at, offsetDelta);
    at = writeField(bytes, at, key);
    at = writeField(bytes, at, value);
    at = writeVarint(bytes, at, headers.length);
    for (let index = 0; index < headers.length; index++) {
      at = writeField(bytes, at, headers[index]!.name);
      at = writeField(bytes, at, headers[index]!.value);
    }
    this.#at = at;
    this.#lastOffset = offset;
    if (timestampMs > this.#maxTimestampMs) this.#maxTimestampMs = timestampMs;
    this.#batchCount++;
    this.#count++;
  }

  /** Returns the batches as a view of the writer's buffer; empty if nothing was added. */
  finish(): Uint8Array {
    this.#closeBatch();
    return this.#bytes.subarray(0, this.#at);
  }

  #closeBatch(): void {
    if (this.#batchCount === 0) return;
    const view = new DataView(this.#bytes.buffer, this.#batchStart, this.#at - this.#batchStart);
    setInt64(view, AT.baseOffset, this.#baseOffset);
    view.setInt32(AT.length, view.byteLength - AT.leaderEpoch);
    view.setInt32(AT.leaderEpoch, -1);
    view.setInt8(AT.magic, MAGIC);
    view.setInt16(AT.attributes, this.#isAppendTime ? ATTRIBUTE.appendTime : 0);
    view.setInt32(AT.lastOffsetDelta, this.#lastOffset - this.#baseOffset);
    setInt64(view, AT.baseTimestamp, this.#baseTimestampMs);
    setInt64(view, AT.maxTimestamp, this.#maxTimestampMs);
    view.setInt32(AT.count, this.#batchCount);
    seal(view, -1, -1, -1);
    this.#batchCount = 0;
  }
}

/** The content of a producer's batch. */
export interface BatchContent {
  /** At least one record. */
  readonly records: readonly KafkaRecord[];
  /** The idempotent producer's id; default -1. */
  readonly producerId?: number;
  /** The producer's epoch; default -1. */
  readonly producerEpoch?: number;
  /** The sequence number of the first record; default -1. */
  readonly baseSequence?: number;
  /** The offset of the first record; default 0. */
  readonly baseOffset?: number;
}

/** Encodes one batch as a producer does. Throws `RangeError` unless the records make one batch. */
export function encodeBatch(content: BatchContent): Uint8Array {
  const { records, producerId = -1, producerEpoch = -1, baseSequence = -1 } = content;
  const writer = new BatchWriter(0, Infinity);
  let offset = content.baseOffset ?? 0;
  for (const { timestampMs, key, value, headers } of records) {
    writer.add(offset++, timestampMs, key, value, headers);
  }
  const bytes = writer.finish();
  const view = new DataView(bytes.buffer, 0, bytes.length);
  if (records.length === 0 || view.getInt32(AT.count) !== records.length) {
    throw new RangeError("a batch needs records with timestamps less than 2^51 ms apart");
  }
  seal(view, producerId, producerEpoch, baseSequence);
  return bytes;
}

/** Completes a batch header: writes the producer id, epoch and sequence, then the checksum. */
function seal(view: DataView, producerId: number, epoch: number, baseSequence: number): void {
  setInt64(view, AT.producerId, producerId);
  view.setInt16(AT.producerEpoch, epoch);
  view.setInt32(AT.baseSequence, baseSequence);
  view.setUint32(AT.crc, crc32c(view, AT.attributes, view.byteLength));
}

function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

function varintBytes(value: number): number {
  const encoded = zigzag(value);
  let length = 1;
  for (let limit = 128; encoded >= limit; limit *= 128) length++;
  return length;
}

function fieldBytes(field: Uint8Array | null): number {
  return field === null ? 1 : varintBytes(field.length) + field.length;
}

function writeVarint(bytes: Uint8Array, at: number, value: number): number {
  let rest = zigzag(value);
  for (; rest > 0x7fffffff; rest = Math.floor(rest / 128)) bytes[at++] = rest | 0x80;
  for (; rest >= 0x80; rest >>>= 7) bytes[at++] = rest | 0x80;
  bytes[at] = rest;
  return at + 1;
}

function writeField(bytes: Uint8Array, at: number, field: Uint8Array | null): number {
  if (field === null) return writeVarint(bytes, at, -1);
  at = writeVarint(bytes, at, field.length);
  bytes.set(field, at);
  return at + field.length;
}
