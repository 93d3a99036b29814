// A set of offsets stored as contiguous ranges, so memory grows with the number of gaps, not of
// offsets: a million finished records after one stuck record take two numbers.

/** A sorted set of offsets, stored as ranges. */
export class OffsetSet {
  /** Alternating starts and exclusive ends of the ranges, strictly ascending. */
  #bounds: number[] = [];

  get empty(): boolean {
    return this.#bounds.length === 0;
  }

  /** The number of members. Takes time linear in the number of ranges. */
  get size(): number {
    return this.sizeBelow(Infinity);
  }

  /** The lowest member. */
  get first(): number | undefined {
    return this.#bounds[0];
  }

  has(offset: number): boolean {
    return this.#boundsTo(offset) % 2 === 1;
  }

  /** The lowest offset at or after `from` that is not in the set. */
  gapFrom(from: number): number {
    const at = this.#boundsTo(from);
    return at % 2 === 1 ? this.#bounds[at]! : from;
  }

  /** The exclusive end of the last range that ends at or before `offset`; 0 if there is none. */
  lastEnd(offset: number): number {
    const at = this.#boundsTo(offset);
    return at < 2 ? 0 : this.#bounds[at % 2 === 0 ? at - 1 : at - 2]!;
  }

  sizeBelow(offset: number): number {
    let size = 0;
    for (let at = 0; at < this.#bounds.length && this.#bounds[at]! < offset; at += 2) {
      size += Math.min(this.#bounds[at + 1]!, offset) - this.#bounds[at]!;
    }
    return size;
  }

  /** Adds the offsets in [from, to). */
  add(from: number, to: number = from + 1): void {
    this.#assign(from, to, 0);
  }

  /** Removes the offsets in [from, to). */
  delete(from: number, to: number = from + 1): void {
    this.#assign(from, to, 1);
  }

  deleteBelow(offset: number): void {
    if ((this.first ?? offset) < offset) this.delete(0, offset);
  }

  /** The ranges that overlap [from, to), unclipped and ascending. */
  runs(from = 0, to = Infinity): [from: number, to: number][] {
    const bounds = this.#bounds;
    const runs: [number, number][] = [];
    for (let at = this.#boundsTo(from) & ~1; at < bounds.length && bounds[at]! < to; at += 2) {
      runs.push([bounds[at]!, bounds[at + 1]!]);
    }
    return runs;
  }

  /** Iterates over the members from `from` on. The set must not change meanwhile. */
  *members(from: number, isDescending = false): Generator<number> {
    if (!isDescending) {
      for (const [start, end] of this.runs(from)) {
        for (let at = Math.max(start, from); at < end; at++) yield at;
      }
      return;
    }
    for (const [start, end] of this.runs(0, from + 1).reverse()) {
      for (let at = Math.min(end - 1, from); at >= start; at--) yield at;
    }
  }

  /**
   * Adds the range [from, to) if `parity` is 0, or deletes it if `parity` is 1. Bounds inside the
   * range are removed. Each end becomes a bound if membership changes there.
   */
  #assign(from: number, to: number, parity: 0 | 1): void {
    const first = this.#boundsTo(from - 1);
    const last = this.#boundsTo(to);
    const needsFrom = first % 2 === parity;
    const needsTo = last % 2 === parity;
    if (needsFrom && needsTo) this.#bounds.splice(first, last - first, from, to);
    else if (needsFrom || needsTo) this.#bounds.splice(first, last - first, needsFrom ? from : to);
    else this.#bounds.splice(first, last - first);
  }

  /** Counts the bounds at or below `offset`. The count is odd exactly if `offset` is in the set. */
  #boundsTo(offset: number): number {
    const bounds = this.#bounds;
    let low = 0;
    let high = bounds.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (bounds[middle]! <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
