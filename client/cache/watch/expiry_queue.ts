// A binary heap of keys ordered by expiry. Pure. Changing a key's expiry leaves a stale entry,
// which a callback identifies; the heap is rebuilt once most entries are stale.

export interface Expiry {
  readonly key: string;
  /** Expiry time in milliseconds, on the clock that the caller of `ExpiryQueue` uses. */
  readonly atMs: number;
}

/** Extra stale entries tolerated before a rebuild. */
const SPARE = 64;

/** Expiring keys, earliest expiry first. */
export class ExpiryQueue {
  readonly #counts: (expiry: Expiry) => boolean;
  #heap: Expiry[] = [];

  /** `counts` returns whether a heap entry is still its key's current expiry. */
  constructor(counts: (expiry: Expiry) => boolean) {
    this.#counts = counts;
  }

  /** Number of entries, including stale ones. */
  get size(): number {
    return this.#heap.length;
  }

  /** Adds a key's expiry. `live` counts the keys with an expiry, to decide when to rebuild. */
  add(expiry: Expiry, live: number): void {
    if (this.#heap.length >= 2 * live + SPARE) this.#rebuild();
    this.#heap.push(expiry);
    this.#rise(this.#heap.length - 1);
  }

  /** The next key that expires. */
  peek(): Expiry | undefined {
    while (this.#heap.length > 0 && !this.#counts(this.#heap[0]!)) this.#removeFirst();
    return this.#heap[0];
  }

  /** Removes and returns the next key if it has expired. */
  due(nowMs: number): Expiry | undefined {
    const first = this.peek();
    if (first === undefined || first.atMs > nowMs) return undefined;
    this.#removeFirst();
    return first;
  }

  #rebuild(): void {
    const live = new Map<string, Expiry>();
    for (const expiry of this.#heap) if (this.#counts(expiry)) live.set(expiry.key, expiry);
    // Rebuild the heap by sorting: a sorted array is a valid heap.
    this.#heap = [...live.values()].sort((a, b) => a.atMs - b.atMs);
  }

  #removeFirst(): void {
    const last = this.#heap.pop()!;
    if (this.#heap.length === 0) return;
    this.#heap[0] = last;
    this.#sink();
  }

  #rise(from: number): void {
    const heap = this.#heap;
    for (let at = from; at > 0;) {
      const above = (at - 1) >> 1;
      if (heap[above]!.atMs <= heap[at]!.atMs) return;
      [heap[above], heap[at]] = [heap[at]!, heap[above]!];
      at = above;
    }
  }

  #sink(): void {
    const heap = this.#heap;
    for (let at = 0;;) {
      const left = 2 * at + 1;
      if (left >= heap.length) return;
      const right = left + 1;
      const least = right < heap.length && heap[right]!.atMs < heap[left]!.atMs ? right : left;
      if (heap[at]!.atMs <= heap[least]!.atMs) return;
      [heap[at], heap[least]] = [heap[least]!, heap[at]!];
      at = least;
    }
  }
}
