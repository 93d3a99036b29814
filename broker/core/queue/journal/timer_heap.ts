// A min-heap of timers, ordered by due time and then by the order of adding. It uses parallel
// arrays, so that a timer costs only 24 bytes. Replaced and cancelled timers stay in the heap until
// they are popped or pruned.

/** Where a timer is in the journal, and when it is due. */
export interface TimerSlot {
  readonly dueMs: number;
  readonly version: number;
  /** The `keyHash` of the timer's journal key, which takes far less memory than the key. */
  readonly hash: number;
}

/** Negative if `one` fires before `other`. */
export function compareTimers(
  one: Omit<TimerSlot, "hash">,
  other: Omit<TimerSlot, "hash">,
): number {
  return one.dueMs - other.dueMs || one.version - other.version;
}

export class TimerHeap {
  readonly #due: number[] = [];
  readonly #versions: number[] = [];
  readonly #hashes: number[] = [];

  get size(): number {
    return this.#hashes.length;
  }

  /** The earliest due time; `Infinity` if empty. */
  get nextMs(): number {
    return this.#due[0] ?? Infinity;
  }

  /** The timer at position `index` of the heap's array, which is not sorted. */
  at(index: number): TimerSlot {
    return {
      dueMs: this.#due[index]!,
      version: this.#versions[index]!,
      hash: this.#hashes[index]!,
    };
  }

  push(timer: TimerSlot): void {
    let at = this.size;
    while (at > 0 && compareTimers(timer, this.at((at - 1) >> 1)) < 0) {
      this.#set(at, this.at(at = (at - 1) >> 1));
    }
    this.#set(at, timer);
  }

  /** Removes the earliest timer; the heap must not be empty. */
  pop(): TimerSlot {
    const first = this.at(0);
    const last = this.at(this.size - 1);
    this.#truncate(this.size - 1);
    if (this.size > 0) this.#sink(0, last);
    return first;
  }

  prune(isCurrent: (timer: TimerSlot) => boolean): void {
    let size = 0;
    for (let at = 0; at < this.size; at++) {
      const timer = this.at(at);
      if (isCurrent(timer)) this.#set(size++, timer);
    }
    if (size === this.size) return;
    this.#truncate(size);
    for (let at = (size >> 1) - 1; at >= 0; at--) this.#sink(at, this.at(at));
  }

  #sink(at: number, timer: TimerSlot): void {
    for (let child = 2 * at + 1; child < this.size; child = 2 * at + 1) {
      if (child + 1 < this.size && compareTimers(this.at(child + 1), this.at(child)) < 0) child++;
      if (compareTimers(timer, this.at(child)) <= 0) break;
      this.#set(at, this.at(child));
      at = child;
    }
    this.#set(at, timer);
  }

  #set(at: number, { dueMs, version, hash }: TimerSlot): void {
    this.#due[at] = dueMs;
    this.#versions[at] = version;
    this.#hashes[at] = hash;
  }

  #truncate(size: number): void {
    this.#due.length = this.#versions.length = this.#hashes.length = size;
  }
}
