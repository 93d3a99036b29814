// Records, record batches, and the layout of a batch header in message format 2 (KIP-98).

/** A header of a record. Names may repeat. */
export interface KafkaHeader {
  /** The name, normally UTF-8. */
  readonly name: Uint8Array;
  /** The value; null differs from empty. */
  readonly value: Uint8Array | null;
}

/** One record. When decoded, its bytes are views of the batch or of its decompressed form. */
export interface KafkaRecord {
  /** The producer's time in milliseconds since the epoch; -1 if it gave none. */
  timestampMs: number;
  /** The key; null differs from empty. */
  key: Uint8Array | null;
  /** The value; null is a tombstone. */
  value: Uint8Array | null;
  /** The headers, in order. */
  headers: readonly KafkaHeader[];
}

/** A batch as a producer sent it. */
export interface RecordBatch {
  /** The idempotent producer, or -1. */
  producerId: number;
  /** The producer's epoch, or -1. */
  producerEpoch: number;
  /** The sequence number of the first record, or -1. */
  baseSequence: number;
  /** Whether the batch is part of a transaction. */
  transactional: boolean;
  /** Whether the batch holds transaction markers. */
  control: boolean;
  /** At least one record. */
  records: KafkaRecord[];
}

/** The shared empty header list of all records without headers. */
export const NO_HEADERS: readonly KafkaHeader[] = Object.freeze([]);

/** The only supported message format. */
export const MAGIC = 2;

/**
 * Byte positions of a batch header's fields. `length` counts the bytes from `leaderEpoch` to the
 * end of the batch, and `crc` covers those from `attributes` on.
 */
export const AT = {
  baseOffset: 0,
  length: 8,
  leaderEpoch: 12,
  magic: 16,
  crc: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  baseTimestamp: 27,
  maxTimestamp: 35,
  producerId: 43,
  producerEpoch: 51,
  baseSequence: 53,
  count: 57,
  records: 61,
} as const;

/** Bit masks of a batch's attributes. */
export const ATTRIBUTE = {
  compression: 0x07,
  appendTime: 0x08,
  transactional: 0x10,
  control: 0x20,
} as const;
