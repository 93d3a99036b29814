// Counts by key, for quotas on things that are held. Rule: a count of zero takes no memory.

/** Counts by key. */
export class Tally {
  readonly #counts = new Map<string, number>();

  /** Keys whose count is not zero. */
  get size(): number {
    return this.#counts.size;
  }

  entries(): Iterable<readonly [string, number]> {
    return this.#counts;
  }

  of(key: string): number {
    return this.#counts.get(key) ?? 0;
  }

  /** Whether `key` has reached `limit`; a limit of 0 is unlimited. */
  isAt(key: string, limit: number): boolean {
    return limit > 0 && this.of(key) >= limit;
  }

  /** Adds `amount`, which is negative for a release. */
  add(key: string, amount: number): void {
    const count = this.of(key) + amount;
    if (count === 0) this.#counts.delete(key);
    else this.#counts.set(key, count);
  }
}
