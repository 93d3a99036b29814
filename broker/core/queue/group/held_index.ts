// Orders a group's jobs that wait for a time, so that listing a page of them does not examine all.

import { SortedRows } from "../../sorted_rows.ts";
import { OffsetSet } from "../journal/offset_set.ts";
import type { ParkedJob, RetryingJob } from "./job_state.ts";

export class HeldIndex {
  readonly retrying: SortedRows<readonly [offset: number]> = new SortedRows(1);
  readonly parked: SortedRows<readonly [offset: number]> = new SortedRows(1);
  /** Both kinds, by the whole millisecond of the monotonic clock in which they are due. */
  readonly byDue: SortedRows<readonly [untilMs: number, offset: number]> = new SortedRows(2, 2);
  /** Ranges in which `skip` has found only finished jobs and jobs of this index. */
  #skipped = new OffsetSet();
  /** Splits of `#skipped` since it was last emptied, which keeps it as small as the index. */
  #splits = 0;

  add(offset: number, { state, untilMs }: RetryingJob | ParkedJob): void {
    this[state].set([offset]);
    this.byDue.set([Math.ceil(untilMs), offset]);
  }

  delete(offset: number, { state, untilMs }: RetryingJob | ParkedJob): void {
    this[state].delete(offset);
    this.byDue.delete(Math.ceil(untilMs), offset);
    this.reopen(offset);
  }

  /** Call when a finished job becomes unfinished. */
  reopen(offset: number): void {
    if (!this.#skipped.has(offset)) return;
    if (++this.#splits <= this.byDue.size) return this.#skipped.delete(offset);
    this.#skipped = new OffsetSet();
    this.#splits = 0;
  }

  /**
   * The nearest unfinished offset from `from` on that is not in this index. `unfinishedFrom` must
   * search in the same direction.
   */
  skip(from: number, isDescending: boolean, unfinishedFrom: (offset: number) => number): number {
    for (let at = from;;) {
      const found = unfinishedFrom(this.#skipped.nearestGap(at, isDescending));
      if (!this.retrying.has(found) && !this.parked.has(found)) return found;
      this.#skipped.add(Math.min(from, found), Math.max(from, found) + 1);
      at = found;
    }
  }
}
