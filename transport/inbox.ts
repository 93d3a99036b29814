// A queue between the network and code that awaits its next item.

/** An asynchronous FIFO queue. */
export class Inbox<Item> {
  readonly #items: Item[] = [];
  readonly #takers: ((item: Item | null) => void)[] = [];
  #isClosed = false;

  /** Adds an item, unless the inbox is closed. */
  put(item: Item): void {
    if (this.#isClosed) return;
    const taker = this.#takers.shift();
    if (taker === undefined) this.#items.push(item);
    else taker(item);
  }

  /** The next item; `null` once the inbox is closed. */
  take(): Promise<Item | null> {
    if (this.#isClosed) return Promise.resolve(null);
    if (this.#items.length > 0) return Promise.resolve(this.#items.shift()!);
    return new Promise((resolve) => this.#takers.push(resolve));
  }

  /** Closes the inbox: pending and future `take` calls resolve to `null`. */
  close(): void {
    this.#isClosed = true;
    for (const taker of this.#takers.splice(0)) taker(null);
  }
}
