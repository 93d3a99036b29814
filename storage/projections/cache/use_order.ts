// Entries in the order in which they were last used. Rule: the links are in the entries themselves,
// so that a use neither allocates nor looks anything up.

/** Says which entry is the first to make room. */
export class UseOrder<Entry extends { newer: Entry | null; older: Entry | null }> {
  #newest: Entry | null = null;
  #oldest: Entry | null = null;

  /** The entry used least recently. */
  get oldest(): Entry | null {
    return this.#oldest;
  }

  /** Makes `entry`, which is in it, the one used last. */
  use(entry: Entry): void {
    if (entry === this.#newest) return;
    this.remove(entry);
    this.add(entry);
  }

  /** Takes in `entry` as the one used last. */
  add(entry: Entry): void {
    entry.older = this.#newest;
    if (this.#newest !== null) this.#newest.newer = entry;
    this.#newest = entry;
    this.#oldest ??= entry;
  }

  /** Takes out `entry`, which is in it. */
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
