// A set of offsets stored as contiguous ranges, so memory grows with the number of gaps, not of
// offsets: a million finished records after one stuck record take two numbers.

/** From this many bounds on, a deletion near the front does not move the later ones. */
const MANY_BOUNDS = 64;

/** A sorted set of offsets, stored as ranges. */
export class OffsetSet {
  /** Alternating starts and exclusive ends of the ranges, strictly ascending. */
  #bounds: number[] = [];
  /** Number of unused places at the front of `#bounds`; even, and less than half of all. */
  #unused = 0;
  #size = 0;

  /** The set of the offsets that are in any of `runs`. */
  static of(runs: readonly (readonly [from: number, to: number])[]): OffsetSet {
    const set = new OffsetSet();
    for (const [from, to] of runs.toSorted((one, other) => one[0] - other[0])) {
      if (from < to) set.add(from, to);
    }
    return set;
  }

  get empty(): boolean {
    return this.#bounds.length === 0;
  }

  /** The number of members. */
  get size(): number {
    return this.#size;
  }

  /** The lowest member. */
  get first(): number | undefined {
    return this.#bounds[this.#unused];
  }

  has(offset: number): boolean {
    return this.#boundsTo(offset) % 2 === 1;
  }

  /** The lowest offset at or after `from` that is not in the set. */
  gapFrom(from: number): number {
    const at = this.#boundsTo(from);
    return at % 2 === 1 ? this.#bounds[at]! : from;
  }

  /** Like `gapFrom`, in either direction. Downwards, the result may be -1. */
  nearestGap(from: number, isDescending: boolean): number {
    if (!isDescending) return this.gapFrom(from);
    const at = this.#boundsTo(from);
    return at % 2 === 1 ? this.#bounds[at - 1]! - 1 : from;
  }

  /** The exclusive end of the last range that ends at or before `offset`; 0 if there is none. */
  lastEnd(offset: number): number {
    const at = this.#boundsTo(offset);
    return at < this.#unused + 2 ? 0 : this.#bounds[at % 2 === 0 ? at - 1 : at - 2]!;
  }

  sizeBelow(offset: number): number {
    let size = 0;
    for (let at = this.#unused; at < this.#bounds.length && this.#bounds[at]! < offset; at += 2) {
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

  /** The ranges within [from, to) that are not in the set, ascending. */
  gaps(from: number, to: number): [from: number, to: number][] {
    return gapsBetween(this.runs(from, to), from, to);
  }

  /** Iterates over the members from `from` on. The set must not change meanwhile. */
  *members(from: number, isDescending = false): Generator<number> {
    const bounds = this.#bounds;
    const place = this.#boundsTo(from);
    if (!isDescending) {
      for (let run = place & ~1; run < bounds.length; run += 2) {
        for (let at = Math.max(bounds[run]!, from); at < bounds[run + 1]!; at++) yield at;
      }
      return;
    }
    for (let run = place - 1 & ~1; run >= this.#unused; run -= 2) {
      for (let at = Math.min(bounds[run + 1]! - 1, from); at >= bounds[run]!; at--) yield at;
    }
  }

  /**
   * Adds the range [from, to) if `parity` is 0, or deletes it if `parity` is 1. Bounds inside the
   * range are removed. Each end becomes a bound if membership changes there.
   */
  #assign(from: number, to: number, parity: 0 | 1): void {
    const first = this.#boundsTo(from - 1);
    const last = this.#boundsTo(to);
    for (let at = first & ~1; at < last; at += 2) {
      this.#size -= Math.min(this.#bounds[at + 1]!, to) - Math.max(this.#bounds[at]!, from);
    }
    if (parity === 0) this.#size += to - from;
    const needsFrom = first % 2 === parity;
    const needsTo = last % 2 === parity;
    if (needsFrom && needsTo) this.#bounds.splice(first, last - first, from, to);
    else if (last - first === 1) this.#bounds[first] = needsFrom ? from : to;
    else if (needsFrom || needsTo) this.#bounds.splice(first, last - first, needsFrom ? from : to);
    else if (first < last) this.#removeBounds(first, last);
    if (this.#unused === 0 || 2 * this.#unused < this.#bounds.length) return;
    this.#bounds = this.#bounds.slice(this.#unused);
    this.#unused = 0;
  }

  /** Jobs finish roughly in order, which must not take quadratic time if they are scattered. */
  #removeBounds(first: number, last: number): void {
    const bounds = this.#bounds;
    const isNearFront = MANY_BOUNDS * (first - this.#unused + 1) < bounds.length;
    if (!isNearFront) {
      bounds.splice(first, last - first);
      return;
    }
    for (let at = first - 1; at >= this.#unused; at--) bounds[at + last - first] = bounds[at]!;
    this.#unused += last - first;
  }

  /** Counts the bounds at or below `offset`. The count is odd exactly if `offset` is in the set. */
  #boundsTo(offset: number): number {
    const bounds = this.#bounds;
    let low = this.#unused;
    let high = bounds.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (bounds[middle]! <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The ranges within [from, to) that lie outside of `runs`, which must be ascending. */
export function gapsBetween(
  runs: readonly (readonly [from: number, to: number])[],
  from: number,
  to: number,
): [from: number, to: number][] {
  const gaps: [number, number][] = [];
  for (const [start, end] of runs) {
    if (from < Math.min(start, to)) gaps.push([from, Math.min(start, to)]);
    from = Math.max(from, end);
  }
  if (from < to) gaps.push([from, to]);
  return gaps;
}
