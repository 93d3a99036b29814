// The due times of one group's restarts with a delay. Those whose jobs are parked are kept in
// order, so that a count or a page examines only the jobs that have changed since the last one.

import { SortedRows, type SortedView } from "../../sorted_rows.ts";
import { OffsetSet } from "./offset_set.ts";

export type DueRow = readonly [dueMs: number, offset: number];

interface States {
  stateOf(offset: number): string;
}

/** Unix times by offset. */
export class RestartDelays {
  readonly #dueMs = new Map<number, number>();
  readonly #parked = new SortedRows<DueRow>(2, 2);
  /** The offsets for which `#parked` may be outdated. */
  #changed = new OffsetSet();
  /** Whose view `#parked` shows. */
  #states: States | null = null;

  get size(): number {
    return this.#dueMs.size;
  }

  has(offset: number): boolean {
    return this.#dueMs.has(offset);
  }

  get(offset: number): number | undefined {
    return this.#dueMs.get(offset);
  }

  set(offset: number, dueMs: number): this {
    this.delete(offset);
    this.#dueMs.set(offset, dueMs);
    this.changed(offset);
    return this;
  }

  delete(offset: number): boolean {
    const dueMs = this.#dueMs.get(offset);
    if (dueMs === undefined) return false;
    this.#parked.delete(dueMs, offset);
    this.#changed.delete(offset);
    return this.#dueMs.delete(offset);
  }

  /** Call when a job is parked or stops being parked. */
  changed(offset: number): void {
    if (this.#states !== null && this.#dueMs.has(offset)) this.#changed.add(offset);
  }

  /** The restarts whose jobs are parked, including those that are due by now. */
  parkedIn(states: States): SortedView<DueRow> {
    for (const offset of states === this.#states ? this.#changed.members(0) : this.#dueMs.keys()) {
      const dueMs = this.#dueMs.get(offset)!;
      if (states.stateOf(offset) === "parked") this.#parked.set([dueMs, offset]);
      else this.#parked.delete(dueMs, offset);
    }
    this.#states = states;
    this.#changed = new OffsetSet();
    return this.#parked;
  }
}
