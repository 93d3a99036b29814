// Pending requests, indexed by consecutive ids. An array rather than a `Map`: a map with high churn
// is rehashed constantly, and each dead table retains the next and its entries until a full
// collection, which cost a fifth of a publisher's time.

/** Items numbered consecutively from 1. It holds a slot for every number since the oldest item. */
export class NumberedQueue<T> {
  #items: (T | undefined)[] = [];
  /** The sequence number of the item in the first slot of `#items`. */
  #first = 1;
  /** Count of consumed slots at the front. */
  #head = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The number that the next item gets. */
  get next(): number {
    return this.#first + this.#items.length;
  }

  push(item: T): void {
    this.#items.push(item);
    this.#size++;
  }

  /** Removes and returns the item with this number; `undefined` if it is absent. */
  take(number: number): T | undefined {
    const at = number - this.#first;
    const item = this.#items[at];
    if (item === undefined) return undefined;
    this.#items[at] = undefined;
    this.#size--;
    if (at === this.#head) this.#advance();
    return item;
  }

  /** Removes and returns all items, in order. */
  takeAll(): T[] {
    const all = [...this];
    this.#first = this.next;
    this.#items = [];
    this.#head = 0;
    this.#size = 0;
    return all;
  }

  /** All items in order; the queue must not change meanwhile. */
  *[Symbol.iterator](): IterableIterator<T> {
    for (let at = this.#head; at < this.#items.length; at++) {
      const item = this.#items[at];
      if (item !== undefined) yield item;
    }
  }

  #advance(): void {
    const items = this.#items;
    while (this.#head < items.length && items[this.#head] === undefined) this.#head++;
    if (this.#head < items.length && (this.#head < 1024 || this.#head * 2 < items.length)) return;
    items.splice(0, this.#head);
    this.#first += this.#head;
    this.#head = 0;
  }
}
