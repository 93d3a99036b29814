// The batches of idempotent producers that one connection has failed (spec/kafka.md §6). A shard
// lets a producer that it does not know start at any sequence. Rule: a batch that was sent right
// after a failed one does not start it, or the failed one could never be stored.

/** What identifies a batch, and its place among its producer's batches. */
export interface SequencedBatch {
  readonly topic: string;
  readonly index: number;
  readonly producerId: number;
  readonly epoch: number;
  /** The sequence of its first record. */
  readonly first: number;
  readonly count: number;
}

/** Producers and partitions that are tracked at most; the oldest is forgotten first. */
const MAX_ENTRIES = 10_000;

export class FailedBatches {
  /** The sequences of the latest run of failed batches: from `first` to before `next`. */
  readonly #runs = new Map<string, { readonly first: number; readonly next: number }>();

  /** Whether the batch would overtake a failed one. */
  overtakes(batch: SequencedBatch): boolean {
    const run = this.#runs.size === 0 ? undefined : this.#runs.get(keyOf(batch));
    return run !== undefined && run.first < batch.first && batch.first <= run.next;
  }

  /** Notes that a batch was not stored. */
  add(batch: SequencedBatch): void {
    const key = keyOf(batch);
    const run = this.#runs.get(key);
    const { first } = batch;
    const next = first + batch.count;
    const isAdjacent = run !== undefined && first <= run.next && next >= run.first;
    this.#runs.set(
      key,
      isAdjacent
        ? { first: Math.min(first, run.first), next: Math.max(next, run.next) }
        : { first, next },
    );
    if (this.#runs.size > MAX_ENTRIES) this.#runs.delete(this.#runs.keys().next().value!);
  }

  /** Notes that a batch was stored: from then on the shard knows its producer's sequence. */
  clear(batch: SequencedBatch): void {
    if (this.#runs.size > 0) this.#runs.delete(keyOf(batch));
  }
}

function keyOf({ topic, index, producerId, epoch }: SequencedBatch): string {
  return `${producerId} ${epoch} ${index} ${topic}`;
}
