// A binary heap of cache entries or counters, ordered by expiry. Replaced entries are removed
// lazily: when they reach the top, or when they outnumber the others.

const MIN_CLEAN = 64;

export interface Expiring {
  readonly expiresAtMs: number;
  expired(nowMs: number): boolean;
}

/** A priority queue of entries, earliest expiry first. */
export class ExpiryQueue<Entry extends Expiring> {
  readonly #isCurrent: (entry: Entry) => boolean;
  #heap: Entry[] = [];
  /** Heap size at which stale entries, whose key was written again, are purged. */
  #cleanAt = MIN_CLEAN;

  /** `isCurrent` returns whether an entry has not been replaced. */
  constructor(isCurrent: (entry: Entry) => boolean) {
    this.#isCurrent = isCurrent;
  }

  /** Adds an entry that has an expiry time. */
  add(entry: Entry): void {
    if (this.#heap.length >= this.#cleanAt) this.#clean();
    this.#heap.push(entry);
    this.#up(this.#heap.length - 1);
  }

  /** Removes and returns the next entry that has expired at `nowMs`; `null` if there is none. */
  takeExpired(nowMs: number): Entry | null {
    for (let first = this.#heap[0]; first?.expired(nowMs); first = this.#heap[0]) {
      this.#removeFirst();
      if (this.#isCurrent(first)) return first;
    }
    return null;
  }

  #clean(): void {
    this.#heap = this.#heap.filter(this.#isCurrent);
    for (let at = (this.#heap.length >> 1) - 1; at >= 0; at--) this.#down(at);
    this.#cleanAt = Math.max(MIN_CLEAN, 2 * this.#heap.length);
  }

  #removeFirst(): void {
    const last = this.#heap.pop()!;
    if (this.#heap.length === 0) return;
    this.#heap[0] = last;
    this.#down(0);
  }

  #up(at: number): void {
    const heap = this.#heap;
    const entry = heap[at]!;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (heap[parent]!.expiresAtMs <= entry.expiresAtMs) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = entry;
  }

  #down(at: number): void {
    const heap = this.#heap;
    const entry = heap[at]!;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      const right = heap[child + 1];
      if (right !== undefined && right.expiresAtMs < heap[child]!.expiresAtMs) child++;
      if (heap[child]!.expiresAtMs >= entry.expiresAtMs) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = entry;
  }
}
