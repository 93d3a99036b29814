// Journals the first-time claims of one poll as a single entry, a batch. That costs far less than
// an entry per job (spec/jobs.md §5). A later entry that retries or finishes a job overrides the
// batch for that job. The batch is deleted once all its jobs are overridden.

import type { ClaimBatch } from "../journal/journal_format.ts";

interface OpenBatch {
  readonly batch: ClaimBatch;
  /** Below this offset, each job's claim in the batch is superseded by a newer journal entry. */
  next: number;
}

/** The claim batches of one group, keyed by their first offset. Does no I/O. */
export class ClaimBatches {
  readonly #open = new Map<number, OpenBatch>();
  readonly #dirty = new Set<number>();

  get size(): number {
    return this.#open.size;
  }

  /** Whether a batch is waiting to be written to the journal or deleted from it. */
  get isDirty(): boolean {
    return this.#dirty.size > 0;
  }

  /** Adds a batch. `isStored`: whether it is already in the journal. */
  add(batch: ClaimBatch, isStored: boolean): void {
    const [first] = batch.runs[0]!;
    this.#open.set(first, { batch, next: first });
    if (!isStored) this.#dirty.add(first);
  }

  /**
   * Returns the batches that changed since the last call; `null` means that the batch must be
   * deleted. `stands` tells whether the batch is still the newest journal entry for a job.
   */
  takeChanges(stands: (offset: number) => boolean): [first: number, batch: ClaimBatch | null][] {
    for (const [first, open] of this.#open) {
      if (advance(open, stands)) continue;
      this.#open.delete(first);
      this.#dirty.add(first);
    }
    const changed = [...this.#dirty];
    this.#dirty.clear();
    return changed.map((first) => [first, this.#open.get(first)?.batch ?? null]);
  }

  /** Marks a batch as changed again after its journal write has failed. */
  retry(first: number): void {
    this.#dirty.add(first);
  }
}

/**
 * Moves `open.next` to the batch's first job whose claim no newer journal entry has superseded.
 * Returns false if there is no such job.
 */
function advance(open: OpenBatch, stands: (offset: number) => boolean): boolean {
  for (const [from, to] of open.batch.runs) {
    for (open.next = Math.max(open.next, from); open.next < to; open.next++) {
      if (stands(open.next)) return true;
    }
  }
  return false;
}
