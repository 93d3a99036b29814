// A producer's most recent batches (spec/storage.md §5.4), which have consecutive sequences. Each
// takes 24 bytes, and the buffer grows on demand because a shard may track thousands of producers,
// most of which wrote only once.

import type { RememberedBatch } from "../format/producer_snapshot.ts";
import { advance, isRecordSequence } from "./record_sequence.ts";

/** 32-bit words per batch: first offset (2), length, has-digest flag, digest (2). */
const WORDS = 6;
const TWO_TO_32 = 0x1_0000_0000;

/** A ring buffer of batches that evicts the oldest when full. */
export class BatchWindow {
  /** Sequence of the newest batch, u64. */
  lastSequence: bigint;
  #words = new Uint32Array(WORDS);
  /** Ring index of the oldest batch. */
  #oldest = 0;
  #size = 0;

  /** Empty until the first `push`, which gets `firstSequence`; holds at most `limit` batches. */
  constructor(firstSequence: bigint, private readonly limit: number) {
    this.lastSequence = firstSequence - 1n;
  }

  get size(): number {
    return this.#size;
  }

  /** Sequence of the batch that follows the newest; the window must not be empty. */
  get nextSequence(): bigint {
    const last = this.lastSequence;
    return isRecordSequence(last) ? advance(last, this.#length(this.#size - 1)) : last + 1n;
  }

  /**
   * Adds a batch as the newest. For a Kafka producer, whose sequences count records, the caller
   * must set `lastSequence` afterwards.
   */
  push(first: number, length: number, digest: bigint | null): void {
    if (this.#size === this.limit) {
      this.#oldest = (this.#oldest + 1) % this.#capacity;
    } else {
      if (this.#size === this.#capacity) this.#grow();
      this.#size++;
    }
    this.lastSequence++;
    const at = this.#place(this.#size - 1);
    const words = this.#words;
    words[at] = Math.floor(first / TWO_TO_32);
    words[at + 1] = first % TWO_TO_32;
    words[at + 2] = length;
    words[at + 3] = digest === null ? 0 : 1;
    words[at + 4] = digest === null ? 0 : Number(digest >> 32n);
    words[at + 5] = digest === null ? 0 : Number(digest & 0xFFFF_FFFFn);
  }

  /** The batch with `sequence`; `null` if it is not in the window. */
  find(sequence: bigint): RememberedBatch | null {
    if (isRecordSequence(this.lastSequence)) return this.#findByRecords(sequence);
    const age = this.lastSequence - sequence;
    if (age < 0n || age >= BigInt(this.#size)) return null;
    return this.#batch(this.#size - 1 - Number(age));
  }

  /** Drops the batches whose first record is below offset `base`. */
  forgetBelow(base: number): void {
    while (this.#size > 0 && this.#first(0) < base) {
      this.#oldest = (this.#oldest + 1) % this.#capacity;
      this.#size--;
    }
  }

  /** All batches, oldest first. */
  batches(): RememberedBatch[] {
    return Array.from({ length: this.#size }, (_, index) => this.#batch(index));
  }

  #findByRecords(sequence: bigint): RememberedBatch | null {
    let start = this.nextSequence;
    for (let index = this.#size - 1; index >= 0; index--) {
      start = advance(start, -this.#length(index));
      if (start === sequence) return this.#batch(index);
    }
    return null;
  }

  #length(index: number): number {
    return this.#words[this.#place(index) + 2]!;
  }

  get #capacity(): number {
    return this.#words.length / WORDS;
  }

  /** Position in `#words` of the batch at `index`, where 0 is the oldest. */
  #place(index: number): number {
    return ((this.#oldest + index) % this.#capacity) * WORDS;
  }

  #first(index: number): number {
    const at = this.#place(index);
    return this.#words[at]! * TWO_TO_32 + this.#words[at + 1]!;
  }

  #batch(index: number): RememberedBatch {
    const at = this.#place(index);
    const words = this.#words;
    const digest = words[at + 3] === 0
      ? null
      : (BigInt(words[at + 4]!) << 32n) | BigInt(words[at + 5]!);
    return { first: this.#first(index), length: words[at + 2]!, digest };
  }

  #grow(): void {
    const grown = new Uint32Array(Math.min(this.limit, this.#capacity * 2) * WORDS);
    const before = this.#words;
    const turn = this.#oldest * WORDS;
    grown.set(before.subarray(turn));
    grown.set(before.subarray(0, turn), before.length - turn);
    this.#words = grown;
    this.#oldest = 0;
  }
}
