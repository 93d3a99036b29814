// A map sorted by key, for pagination, cascading deletes and snapshots. The order never depends on
// insertion order.

import { inOrder } from "./canonical.ts";

/** Joins a key's parts. Sorts before every character of a name, so keys sort like tuples. */
const SEPARATOR = "\u0000";

/** Joins names into a key. Names are ASCII, so they sort bytewise. */
export function keyOf(...parts: readonly string[]): string {
  return parts.join(SEPARATOR);
}

export class Table<Row> {
  readonly #rows = new Map<string, Row>();
  #keys: string[] = [];

  get size(): number {
    return this.#keys.length;
  }

  get(key: string): Row | undefined {
    return this.#rows.get(key);
  }

  has(key: string): boolean {
    return this.#rows.has(key);
  }

  set(key: string, row: Row): void {
    if (!this.#rows.has(key)) {
      const last = this.#keys.at(-1);
      if (last === undefined || last < key) this.#keys.push(key);
      else this.#keys.splice(this.#placeOf(key), 0, key);
    }
    this.#rows.set(key, inOrder(row));
  }

  /** Removes a row and returns it. */
  delete(key: string): Row | undefined {
    const row = this.#rows.get(key);
    if (row === undefined) return undefined;
    this.#rows.delete(key);
    this.#keys.splice(this.#placeOf(key), 1);
    return row;
  }

  /** Rows in order. */
  *values(): Generator<Row> {
    for (const key of this.#keys) yield this.#rows.get(key)!;
  }

  /** Rows with their keys, in order. */
  *entries(): Generator<readonly [string, Row]> {
    for (const key of this.#keys) yield [key, this.#rows.get(key)!];
  }

  /**
   * Rows under a key prefix, in order, starting after the key `after`. Changing the table
   * invalidates the iterator.
   */
  *under(parts: readonly string[], after: string | null = null): Generator<Row> {
    const prefix = parts.length === 0 ? "" : keyOf(...parts) + SEPARATOR;
    let at = after === null ? this.#placeOf(prefix) : this.#placeOf(after + SEPARATOR);
    for (; this.#keys[at]?.startsWith(prefix); at++) yield this.#rows.get(this.#keys[at]!)!;
  }

  /** The index of `key`, or its insertion point. */
  #placeOf(key: string): number {
    let low = 0;
    let high = this.#keys.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#keys[middle]! < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
