// The timers of a shard, ordered by due time and then by the order of adding. A timer costs only 24
// bytes. Replaced and cancelled timers stay in the queue until they are popped or pruned.

import { SortedRows } from "../../sorted_rows.ts";

type Row = readonly [dueMs: number, version: number, hash: number];

/** Where a timer is in the journal, and when it is due. */
export interface TimerSlot {
  readonly dueMs: number;
  readonly version: number;
  /** The `keyHash` of the timer's journal key, which takes far less memory than the key. */
  readonly hash: number;
}

/** A position in the order of timers. */
export type TimerPlace = Omit<TimerSlot, "hash">;

/** Negative if `one` fires before `other`. */
export function compareTimers(one: TimerPlace, other: TimerPlace): number {
  return one.dueMs - other.dueMs || one.version - other.version;
}

export class TimerQueue {
  readonly #rows = new SortedRows<Row>(3, 2);

  get size(): number {
    return this.#rows.size;
  }

  /** The earliest due time; `Infinity` if empty. */
  get nextMs(): number {
    return this.#rows.lowest ?? Infinity;
  }

  /** The timers from `place` on. The queue must not change during the iteration. */
  from({ dueMs, version }: TimerPlace, isDescending: boolean): IteratorObject<TimerSlot> {
    return this.#rows.from(dueMs, version, isDescending).map(slotOf);
  }

  push({ dueMs, version, hash }: TimerSlot): void {
    this.#rows.set([dueMs, version, hash]);
  }

  /** Removes the earliest timer; the queue must not be empty. */
  pop(): TimerSlot {
    return slotOf(this.#rows.shift()!);
  }

  prune(isCurrent: (timer: TimerSlot) => boolean): void {
    this.#rows.retain((row) => isCurrent(slotOf(row)));
  }
}

function slotOf(row: Row): TimerSlot {
  return { dueMs: row[0], version: row[1], hash: row[2] };
}
