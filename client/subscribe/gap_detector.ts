// Detects lost and duplicate records by offset (spec/client.md §7.2). Pure. Any offset between two
// batches was either skipped or lost.

/** The result of checking a batch's offsets. */
export type BatchVerdict =
  /** Skip the batch's first `duplicates` events; `dropped` records are missing before the batch. */
  { readonly duplicates: number; readonly dropped: bigint };

const FINE: BatchVerdict = { duplicates: 0, dropped: 0n };

/** Tracks the offsets received from one shard. */
export class GapDetector {
  #expected: bigint | null = null;
  /** Offsets below this are duplicates. */
  #floor: bigint | null = null;
  #passed = 0n;

  /** The first offset not seen yet; `null` before the first event. */
  get next(): bigint | null {
    return this.#expected ?? this.#floor;
  }

  /**
   * Detects gaps and duplicates in a batch of `count` events from offset `base` on. The `skipped`
   * offsets before it hold no events.
   */
  see(base: bigint, count: number, skipped: bigint): BatchVerdict {
    const expected = this.next ?? 0n;
    const end = base + BigInt(count);
    if (base < expected) {
      const repeated = expected - base;
      if (end > expected) this.#expected = end;
      return { duplicates: repeated < BigInt(count) ? Number(repeated) : count, dropped: 0n };
    }
    const gap = this.#expected === null ? 0n : base - skipped - expected;
    this.#expected = end;
    return gap > 0n ? { duplicates: 0, dropped: gap } : FINE;
  }

  /**
   * Restarts at offset `next`: the first batch is not checked for a gap, and lower offsets are
   * duplicates.
   */
  resume(next: bigint): void {
    const was = this.next;
    if (was !== null && next > was) this.#passed += next - was;
    this.#expected = null;
    this.#floor = next;
  }

  /** Expects offset `next`, because the offsets before it hold no event for this reader. */
  pass(next: bigint): void {
    if (next <= (this.next ?? -1n)) return;
    this.resume(next);
    this.#expected = next;
  }

  /**
   * Returns and resets the number of offsets that were missed because `resume` or `pass` went past
   * the next expected offset.
   */
  takePassed(): bigint {
    const passed = this.#passed;
    this.#passed = 0n;
    return passed;
  }

  /** Forgets the expected offset, so that the next batch is not checked for a gap. */
  reset(): void {
    this.#expected = null;
    this.#floor = null;
    this.#passed = 0n;
  }
}
