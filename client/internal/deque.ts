// A FIFO queue whose `shift` only advances an index. The array is compacted once most of it is
// consumed.

export class Deque<T> {
  #items: (T | undefined)[] = [];
  #head = 0;

  get size(): number {
    return this.#items.length - this.#head;
  }

  push(item: T): void {
    this.#items.push(item);
  }

  /** The first item, without removing it. */
  peek(): T | undefined {
    return this.#items[this.#head];
  }

  shift(): T | undefined {
    if (this.#head === this.#items.length) return undefined;
    const item = this.#items[this.#head];
    this.#items[this.#head++] = undefined;
    if (this.#head === this.#items.length) {
      // Setting the length to 0 frees the storage, which the next push would allocate again.
      if (this.#head === 1) this.#items.pop();
      else this.#items.length = 0;
      this.#head = 0;
    } else if (this.#head >= 1024 && this.#head * 2 >= this.#items.length) {
      this.#items.splice(0, this.#head);
      this.#head = 0;
    }
    return item;
  }

  /** Removes one item; false when it is not there. */
  remove(item: T): boolean {
    const at = this.#items.indexOf(item, this.#head);
    if (at < 0) return false;
    this.#items.splice(at, 1);
    return true;
  }

  has(item: T): boolean {
    return this.#items.includes(item, this.#head);
  }

  /** Removes the first item that matches. The cost depends only on the items before it. */
  takeFirst(matches: (item: T) => boolean): T | undefined {
    const items = this.#items;
    let at = this.#head;
    while (at < items.length && !matches(items[at] as T)) at++;
    if (at === items.length) return undefined;
    const item = items[at];
    for (; at > this.#head; at--) items[at] = items[at - 1];
    this.shift();
    return item;
  }

  /** Removes and returns all items. */
  takeAll(): T[] {
    const all = this.#items.slice(this.#head) as T[];
    this.#items = [];
    this.#head = 0;
    return all;
  }

  /** All items in order; the queue must not change meanwhile. */
  *[Symbol.iterator](): IterableIterator<T> {
    for (let at = this.#head; at < this.#items.length; at++) yield this.#items[at] as T;
  }
}
