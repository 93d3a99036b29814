// Selects one sorted page of an unsorted collection in one pass, using memory for two pages.

/** Collects the `limit` smallest of the items that it is offered. */
export class Smallest<Item> {
  readonly #limit: number;
  readonly #compare: (one: Item, other: Item) => number;
  #items: Item[] = [];
  #bound: Item | undefined;

  constructor(limit: number, compare: (one: Item, other: Item) => number) {
    this.#limit = limit;
    this.#compare = compare;
  }

  /** Items at or above this one cannot be in the result; `undefined` while any item can. */
  get bound(): Item | undefined {
    return this.#bound;
  }

  /** Whether `item` could be in the result; lets a caller skip an expensive filter. */
  wants(item: Item): boolean {
    return this.#bound === undefined || this.#compare(item, this.#bound) < 0;
  }

  offer(item: Item): void {
    if (!this.wants(item) || this.#items.push(item) < 2 * this.#limit) return;
    this.#bound = this.sorted().at(-1);
  }

  /** The smallest so far, ascending. */
  sorted(): Item[] {
    return this.#items = this.#items.sort(this.#compare).slice(0, this.#limit);
  }
}
