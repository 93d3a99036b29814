// A bounded log of recent changes of one kind (spec/controlplane.md §6). Sequence numbers have no
// gaps, so a reader detects dropped changes from the first number it receives.

/** A change and its number. */
export interface FeedItem {
  readonly seq: number;
}

export interface FeedPage<Item> {
  /** The changes, in sequence order and without gaps. */
  readonly items: readonly Item[];
  /** Sequence number to request next. */
  readonly next_seq: number;
}

/** Changes of one kind. */
export class Feed<Item extends FeedItem> {
  /** Number of the next change. */
  nextSeq = 0;
  readonly #capacity: number;
  #items: Item[] = [];
  /** Number of expired items at the front of `#items`. */
  #gone = 0;

  /** `capacity`: the number of changes to retain, at least 1. */
  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Appends a change; `make` is called with its sequence number. */
  add(make: (seq: number) => Item): void {
    this.#items.push(make(this.nextSeq++));
    if (this.#items.length - this.#gone > this.#capacity) this.#gone++;
    if (this.#gone > this.#capacity) {
      this.#items = this.#items.slice(this.#gone);
      this.#gone = 0;
    }
  }

  /** The retained changes, oldest first. */
  kept(): readonly Item[] {
    return this.#items.slice(this.#gone);
  }

  /** Up to `limit` changes, starting at `since` or at the oldest retained one. */
  since(since: number, limit: number): FeedPage<Item> {
    const oldest = this.nextSeq - (this.#items.length - this.#gone);
    const from = this.#gone + Math.max(0, since - oldest);
    const items = this.#items.slice(from, from + limit);
    const last = items.at(-1);
    return { items, next_seq: last === undefined ? this.nextSeq : last.seq + 1 };
  }

  /** Replaces the contents with those of a snapshot. */
  restore(nextSeq: number, items: Item[]): void {
    this.nextSeq = nextSeq;
    this.#items = items;
    this.#gone = 0;
  }
}
