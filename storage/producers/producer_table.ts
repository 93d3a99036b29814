// A shard's idempotent-producer state and its deduplication of incoming batches (spec/storage.md
// §5.4, spec/semantics.md §5.1). The state derives only from the log's records, so a broker decides
// the same way before and after recovery.

import { BatchDigest, batchDigest } from "../format/crc64.ts";
import { MAX_PRODUCER_BATCHES, MAX_PRODUCERS } from "../format/producer_snapshot.ts";
import type { OpenBatch, ProducerSnapshot } from "../format/producer_snapshot.ts";
import { type BatchTag, isAnonymous, RecordKind } from "../format/record.ts";
import { StorageError } from "../storage_error.ts";
import { BatchWindow } from "./batch_window.ts";
import { epochOf, isRecordSequence, startsEpoch } from "./record_sequence.ts";

/** A batch as its producer sends it. */
export interface OfferedBatch {
  /** The producer's id, an unsigned 64-bit integer. */
  readonly producerId: bigint;
  /** The batch's sequence number, counted from 0 per producer and shard; u64. */
  readonly sequence: bigint;
  /** The records' payloads, 1 or more. Read only to compare with an earlier batch. */
  readonly payloads: readonly Uint8Array[];
}

/** How to handle an incoming producer batch (spec/semantics.md §5.1). */
export type Admission =
  /** Append the whole batch. */
  | { readonly kind: "append" }
  /**
   * The log ends with the batch's first `held` records. Append the rest as continuations, provided
   * nothing else was appended meanwhile, and acknowledge with offset `first`.
   */
  | { readonly kind: "resume"; readonly first: number; readonly held: number }
  /** Append nothing; repeat the original ack once `first + length` is durable and committed. */
  | { readonly kind: "duplicate"; readonly first: number; readonly length: number }
  /**
   * The sequence was used for different payloads. Reject the batch, or acknowledge it as a
   * duplicate if the client does not support that error. `held` is below `length` if the log ends
   * with only part of the original batch.
   */
  | {
    readonly kind: "sequence_reused";
    readonly first: number;
    readonly length: number;
    readonly held: number;
  }
  /** Reject: earlier batches are missing, and `expected` is the next sequence. */
  | { readonly kind: "sequence_gap"; readonly expected: bigint }
  /** Reject: the sequence is older than the tracked batches. */
  | { readonly kind: "sequence_expired" }
  /** Reject: the producer is not tracked, so it must restart at sequence 0 with a new id. */
  | { readonly kind: "unknown_producer" };

/** The record fields that `ProducerTable` reads. `LogRecord` and `NewRecord` both have them. */
export interface ObservedRecord {
  readonly kind?: RecordKind;
  readonly tag?: BatchTag | null;
  readonly payload: Uint8Array;
}

export interface ProducerLimits {
  /** Maximum producers tracked; 1 or more. */
  readonly producers: number;
  /** Maximum batches tracked per producer; 1 to 64. */
  readonly batches: number;
}

/** 4096 producers, 64 batches of each (spec/storage.md §5.4). */
export const PRODUCER_LIMITS: ProducerLimits = {
  producers: MAX_PRODUCERS,
  batches: MAX_PRODUCER_BATCHES,
};

/** A batch of which the log holds only the first `held` records. */
interface Opened {
  readonly tag: BatchTag;
  readonly first: number;
  held: number;
  /**
   * Digest of the payloads so far; `null` for a Kafka producer, or if restored from a snapshot
   * without digests.
   */
  readonly digest: BatchDigest | null;
}

/**
 * The idempotent producers of one shard. Call `observe` for every record of a producer batch, in
 * offset order, both on append and on recovery; other records may be left out.
 */
export class ProducerTable {
  /** Each producer's recent batches, least recently active producer first. */
  readonly #producers = new Map<bigint, BatchWindow>();
  #opened: Opened | null = null;
  /** The table reflects all log records below this offset. */
  #seenBelow = 0;

  constructor(private readonly limits: ProducerLimits = PRODUCER_LIMITS) {}

  /** Number of producers tracked. */
  get size(): number {
    return this.#producers.size;
  }

  /** Whether there is no producer state to save. */
  get isEmpty(): boolean {
    return this.#producers.size === 0 && this.#opened === null;
  }

  /**
   * Applies the record at `offset`. Offsets already seen are ignored, so a restored table may be
   * fed from any offset at or below its snapshot's.
   */
  observe(offset: number, record: ObservedRecord): void {
    if (offset < this.#seenBelow) return;
    this.#seenBelow = offset + 1;
    const tag = record.tag ?? null;
    if (tag !== null) {
      const digest = isRecordSequence(tag.sequence) ? null : new BatchDigest();
      this.#opened = { tag, first: offset, held: 0, digest };
    } else if (record.kind !== RecordKind.batchContinuation) {
      this.#opened = null;
    }
    const opened = this.#opened;
    if (opened === null) return;
    if (opened.first + opened.held !== offset) {
      this.#opened = null;
      return;
    }
    opened.held++;
    opened.digest?.add(record.payload);
    if (opened.held < opened.tag.length) return;
    this.#opened = null;
    if (!isAnonymous(opened.tag)) this.#remember(opened);
  }

  /**
   * Decides how to handle a batch, given the log's `tail`. Changes nothing: `observe` updates the
   * state once the records are in the log.
   *
   * @throws {StorageError} `invalid_range` when the batch has no records.
   */
  admit({ producerId, sequence, payloads }: OfferedBatch, tail: number): Admission {
    if (payloads.length === 0) throw new StorageError("invalid_range", "a batch without records");
    const known = this.#producers.get(producerId);
    const expected = known === undefined ? 0n : known.lastSequence + 1n;
    const open = this.openBatch(tail);
    if (open !== null && open.producerId === producerId && open.sequence === sequence) {
      return admitOpen(open, payloads);
    }
    if (sequence === expected) return { kind: "append" };
    if (known === undefined) return { kind: "unknown_producer" };
    if (sequence > expected) return { kind: "sequence_gap", expected };
    const batch = known.find(sequence);
    if (batch === null) return { kind: "sequence_expired" };
    const { first, length, digest } = batch;
    return length === payloads.length && (digest === null || digest === batchDigest(payloads))
      ? { kind: "duplicate", first, length }
      : { kind: "sequence_reused", first, length, held: length };
  }

  /**
   * Like `admit`, for a Kafka producer, whose `sequence` is from `packSequence`. Such a producer
   * cannot always restart at 0, so with `mayResume` an unknown producer may continue at any
   * sequence. An older epoch is `sequence_expired`.
   */
  admitRecords(
    { producerId, sequence, length }: BatchTag,
    tail: number,
    mayResume: boolean,
  ): Admission {
    const open = this.openBatch(tail);
    if (open?.producerId === producerId && open.sequence === sequence && open.length === length) {
      return { kind: "resume", first: open.first, held: open.held };
    }
    const known = this.#producers.get(producerId);
    if (known === undefined) {
      return { kind: startsEpoch(sequence) || mayResume ? "append" : "unknown_producer" };
    }
    const expected = known.nextSequence;
    const newerBy = epochOf(sequence) - epochOf(expected);
    if (newerBy < 0) return { kind: "sequence_expired" };
    if (sequence === expected || (newerBy > 0 && startsEpoch(sequence))) return { kind: "append" };
    const batch = known.find(sequence);
    return batch?.length === length
      ? { kind: "duplicate", first: batch.first, length }
      : { kind: "sequence_gap", expected };
  }

  /** The partial batch that ends at the log's `tail`, the only one that can resume; or `null`. */
  openBatch(tail: number): OpenBatch | null {
    const opened = this.#opened;
    if (opened === null || opened.first + opened.held !== tail) return null;
    const { tag: { producerId, sequence, length }, first, held, digest } = opened;
    return { producerId, sequence, first, length, held, digest: digest?.value ?? null };
  }

  /**
   * Drops the batches that start below the log's new `base`, and producers left without any. The
   * result equals replaying the records from `base` on.
   */
  forgetBelow(base: number): void {
    for (const [producerId, window] of this.#producers) {
      window.forgetBelow(base);
      if (window.size === 0) this.#producers.delete(producerId);
    }
    if (this.#opened !== null && this.#opened.first < base) this.#opened = null;
  }

  /** Captures the state at the log's tail, `asOf`; all earlier records must have been observed. */
  snapshot(asOf: number): ProducerSnapshot {
    const producers = Array.from(this.#producers, ([producerId, window]) => {
      return { producerId, lastSequence: window.lastSequence, batches: window.batches() };
    });
    return { asOf, open: this.openBatch(asOf), producers };
  }

  /**
   * Builds a table from a snapshot that passes `snapshotFits`. Then `observe` the records from
   * `snapshot.asOf` on, and call `forgetBelow` with the log's base, since retention may have
   * removed records after the snapshot was taken.
   */
  static restore(
    snapshot: ProducerSnapshot,
    limits: ProducerLimits = PRODUCER_LIMITS,
  ): ProducerTable {
    const table = new ProducerTable(limits);
    const newest = (index: number) => snapshot.producers[index]!.batches.at(-1)?.first ?? 0;
    const order = snapshot.producers.map((_, index) => index).sort((a, b) => newest(a) - newest(b));
    for (const index of order.slice(-limits.producers)) {
      const { producerId, lastSequence, batches } = snapshot.producers[index]!;
      const retained = batches.slice(-limits.batches);
      if (retained.length === 0) continue;
      const window = new BatchWindow(lastSequence - BigInt(retained.length - 1), limits.batches);
      for (const { first, length, digest } of retained) window.push(first, length, digest);
      table.#producers.set(producerId, window);
    }
    const { open } = snapshot;
    if (open !== null) {
      const { producerId, sequence, length, first, held, digest } = open;
      const going = digest === null ? null : new BatchDigest(digest);
      table.#opened = { tag: { producerId, sequence, length }, first, held, digest: going };
    }
    table.#seenBelow = snapshot.asOf;
    return table;
  }

  /** Records a batch whose records are now all in the log. */
  #remember({ tag: { producerId, sequence }, first, held, digest }: Opened): void {
    let window = this.#producers.get(producerId);
    // If the sequence does not follow the producer's last one, start a new history: the batch was
    // admitted when the producer was unknown.
    if (window === undefined || window.nextSequence !== sequence) {
      window = new BatchWindow(sequence, this.limits.batches);
    }
    window.push(first, held, digest?.value ?? null);
    window.lastSequence = sequence;
    this.#producers.delete(producerId);
    this.#producers.set(producerId, window);
    if (this.#producers.size <= this.limits.producers) return;
    for (const oldest of this.#producers.keys()) {
      this.#producers.delete(oldest);
      return;
    }
  }
}

/** Decides on a retry of the batch that is partially written at the end of the log. */
function admitOpen(open: OpenBatch, payloads: readonly Uint8Array[]): Admission {
  const { first, length, held, digest } = open;
  const same = length === payloads.length &&
    (digest === null || digest === batchDigest(payloads.slice(0, held)));
  return same ? { kind: "resume", first, held } : { kind: "sequence_reused", first, length, held };
}
