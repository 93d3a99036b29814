// A seeded random generator that gives the same numbers on every machine (splitmix32).

export class Random {
  #counter: number;

  constructor(seed: number) {
    this.#counter = seed | 0;
  }

  /** A random number in [0, 1). */
  next(): number {
    this.#counter = (this.#counter + 0x9E37_79B9) | 0;
    let mixed = this.#counter ^ (this.#counter >>> 16);
    mixed = Math.imul(mixed, 0x21F0_AAAD);
    mixed ^= mixed >>> 15;
    mixed = Math.imul(mixed, 0x735A_2D97);
    return ((mixed ^ (mixed >>> 15)) >>> 0) / 2 ** 32;
  }

  /** A random number in [low, high). */
  between(low: number, high: number): number {
    return low + this.next() * (high - low);
  }

  /** A whole number from 0 to `limit` - 1. */
  below(limit: number): number {
    return Math.floor(this.next() * limit);
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  /** A random element of `items`, which must not be empty. */
  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }
}
