// The byte budget for records on their way to one peer (spec/replication.md §4.3). It follows the
// link's rate, so that a request waits only briefly behind a catch-up. Bytes count until they have
// arrived, not until they are stored, so a slow disk does not shrink the window.

const MIN_BYTES = 64 * 1024;
const MAX_BYTES = 32 * 1024 * 1024;
/** The window holds what the link carries in one round trip and this time. */
const QUEUE_MS = 500;
/** The window grows to at most this multiple of the bytes that a probe has measured. */
const MAX_GROWTH = 8;
/** Uncommitted batches up to this size never wait. */
const SMALL_BYTES = 16 * 1024;
/** Waiting bytes of one kind, committed or not, at which further batches are shed. */
const MAX_HELD_BYTES = 32 * 1024 * 1024;

/** The size of a batch for a peer whose link has not been measured. */
export const FIRST_BATCH_BYTES: number = MIN_BYTES / 2;

/** A batch that waits for the window. */
export interface HeldBatch {
  readonly bytes: number;
  readonly sinceMs: number;
  send(): void;
  shed(): void;
}

class HeldBatches {
  readonly batches: HeldBatch[] = [];
  bytes = 0;
}

export class SendWindow {
  /** Bytes of all batches sent so far. A response to a later request shows that they arrived. */
  sentBytes = 0;
  #arrivedBytes = 0;
  #limitBytes = MIN_BYTES;
  readonly #committed = new HeldBatches();
  readonly #uncommitted = new HeldBatches();
  #isCommittedNext = false;

  get inFlightBytes(): number {
    return this.sentBytes - this.#arrivedBytes;
  }

  /** The size of a batch that leaves room for another. */
  get batchBytes(): number {
    return Math.floor(this.#limitBytes / 2);
  }

  /** When the oldest waiting batch began to wait; `Infinity` if none waits. */
  get heldSinceMs(): number {
    const sinceMs = ({ batches }: HeldBatches) => batches[0]?.sinceMs ?? Infinity;
    return Math.min(sinceMs(this.#committed), sinceMs(this.#uncommitted));
  }

  /** Whether a batch may be sent now. */
  admits(bytes: number, isCommitted: boolean): boolean {
    return this.inFlightBytes < this.#limitBytes || (!isCommitted && bytes <= SMALL_BYTES);
  }

  /** Queues a batch that was not admitted, or sheds it if too many bytes wait. */
  hold(batch: HeldBatch, isCommitted: boolean): void {
    const held = isCommitted ? this.#committed : this.#uncommitted;
    if (held.bytes >= MAX_HELD_BYTES) return batch.shed();
    held.bytes += batch.bytes;
    held.batches.push(batch);
  }

  /** Records that the first `sentBytes` have arrived, and sends the batches that now fit. */
  arrived(sentBytes: number): void {
    this.#arrivedBytes = Math.max(this.#arrivedBytes, sentBytes);
    while (this.inFlightBytes < this.#limitBytes) {
      const batch = this.#take();
      if (batch === undefined) return;
      batch.send();
    }
  }

  /** Resizes the window after a probe that followed `bytes` was answered in `tookMs`. */
  measured(bytes: number, tookMs: number, roundTripMs: number): void {
    const factor = Math.min(MAX_GROWTH, (roundTripMs + QUEUE_MS) / tookMs);
    const leastBytes = factor >= 1 ? this.#limitBytes : MIN_BYTES;
    this.#limitBytes = Math.min(MAX_BYTES, Math.max(leastBytes, bytes * factor));
  }

  /** Sheds every waiting batch. */
  shed(): void {
    for (const held of [this.#uncommitted, this.#committed]) {
      held.bytes = 0;
      for (const batch of held.batches.splice(0)) batch.shed();
    }
  }

  /** The two kinds take turns, so that neither a catch-up nor new writes starve the other. */
  #take(): HeldBatch | undefined {
    const isCommitted = this.#committed.batches.length > 0 &&
      (this.#isCommittedNext || this.#uncommitted.batches.length === 0);
    this.#isCommittedNext = !isCommitted;
    const held = isCommitted ? this.#committed : this.#uncommitted;
    const batch = held.batches.shift();
    held.bytes -= batch?.bytes ?? 0;
    return batch;
  }
}
