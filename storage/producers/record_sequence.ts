// The sequence of a Kafka producer's batch, as stored in its first record (spec/storage.md §5.4).
// Kafka numbers records, not batches, and restarts at 0 with each epoch. Bit 63 marks this form: a
// native producer counts its batches from 0 and never reaches it.

/** Record sequences wrap at this value. */
const SEQUENCE_LIMIT = 2 ** 31;
const MARK = 1n << 63n;

/** The position of a batch among the records of its producer. */
export interface RecordSequence {
  /** The producer epoch, 0 to 32,767. */
  readonly epoch: number;
  /** Sequence of the batch's first record; below 2^31. */
  readonly first: number;
}

/** Packs a Kafka epoch and record sequence into the 64-bit `sequence` stored with a batch. */
export function packSequence({ epoch, first }: RecordSequence): bigint {
  return MARK | BigInt(epoch * 2 ** 32 + first);
}

/** Whether a batch's stored `sequence` is a Kafka producer's, made by `packSequence`. */
export function isRecordSequence(sequence: bigint): boolean {
  return sequence >= MARK;
}

export function epochOf(sequence: bigint): number {
  return Number((sequence >> 32n) & 0x7FFFn);
}

/** Whether a packed sequence is the first of its epoch. */
export function startsEpoch(sequence: bigint): boolean {
  return (sequence & 0xFFFF_FFFFn) === 0n;
}

/** Advances a packed sequence by `records` (backwards if negative) within the same epoch. */
export function advance(sequence: bigint, records: number): bigint {
  const first = Number(sequence & 0xFFFF_FFFFn) + records + SEQUENCE_LIMIT;
  return packSequence({ epoch: epochOf(sequence), first: first % SEQUENCE_LIMIT });
}
