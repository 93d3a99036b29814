// An intrusive LRU list: the links are stored in the entries, so a use needs no allocation or
// lookup.

/** Orders entries by last use, for LRU eviction. */
export class UseOrder<Entry extends { newer: Entry | null; older: Entry | null }> {
  #newest: Entry | null = null;
  #oldest: Entry | null = null;

  /** The entry used least recently. */
  get oldest(): Entry | null {
    return this.#oldest;
  }

  /** Marks `entry`, which must be in the list, as the most recently used. */
  use(entry: Entry): void {
    if (entry === this.#newest) return;
    this.remove(entry);
    this.add(entry);
  }

  /** Adds `entry` as the most recently used. */
  add(entry: Entry): void {
    entry.older = this.#newest;
    if (this.#newest !== null) this.#newest.newer = entry;
    this.#newest = entry;
    this.#oldest ??= entry;
  }

  /** Removes `entry`, which must be in the list. */
  remove(entry: Entry): void {
    const { newer, older } = entry;
    if (newer === null) this.#newest = older;
    else newer.older = older;
    if (older === null) this.#oldest = newer;
    else older.newer = newer;
    entry.newer = null;
    entry.older = null;
  }
}
