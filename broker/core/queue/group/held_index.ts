// Orders a group's jobs that wait for a time, so that listing a page of them does not examine all.

import { SortedRows } from "../../sorted_rows.ts";
import type { DelayedJob, ParkedJob } from "./job_state.ts";

export class HeldIndex {
  readonly delayed: SortedRows<readonly [offset: number]> = new SortedRows(1);
  readonly parked: SortedRows<readonly [offset: number]> = new SortedRows(1);
  /** Both kinds, by the whole millisecond of the monotonic clock in which they are due. */
  readonly byDue: SortedRows<readonly [untilMs: number, offset: number]> = new SortedRows(2, 2);

  add(offset: number, { state, untilMs }: DelayedJob | ParkedJob): void {
    this[state].set([offset]);
    this.byDue.set([Math.ceil(untilMs), offset]);
  }

  delete(offset: number, { state, untilMs }: DelayedJob | ParkedJob): void {
    this[state].delete(offset);
    this.byDue.delete(Math.ceil(untilMs), offset);
  }
}
