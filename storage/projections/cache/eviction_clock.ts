// Chooses which rows of a `KeyTable` to evict (spec/semantics.md §6.2). A hand passes over the rows
// and takes one that was not used since its last passes, so a hot key outlasts a scan of cold
// ones. Rule: a row is judged at most once in a lap, and not in the lap that added it. Pure.

/** A row's byte: how many more laps it survives, the parity of its last lap, and `CHOSEN`. */
const USES = 0b0111;
const LAP = 0b1000;
const CHOSEN = 0b1_0000;
const MIN_ROWS = 64;

/** The use counts of a table's rows. The table reports each change of its rows. */
export class EvictionClock {
  #rows = new Uint8Array(0);
  #size = 0;
  #hand = 0;
  #lap = 0;

  /** A row was appended. */
  added(): void {
    if (this.#size === this.#rows.length) this.#resize();
    this.#rows[this.#size++] = this.#lap;
  }

  /** A row was removed, and the last row has taken its place. */
  removed(row: number): void {
    this.#rows[row] = this.#rows[--this.#size]!;
    if (4 * (this.#size + MIN_ROWS) < this.#rows.length) this.#resize();
  }

  /** A row was read or written. */
  used(row: number): void {
    if ((this.#rows[row]! & USES) < USES) this.#rows[row]!++;
  }

  /** Makes a chosen row a candidate again, because it was not removed. */
  spare(row: number): void {
    this.#rows[row]! &= ~CHOSEN;
  }

  /**
   * The next row to evict; -1 if none turns up within `maxSteps` rows. It is not chosen again
   * until `spare`.
   */
  choose(isEvictable: (row: number) => boolean, maxSteps: number): number {
    const rows = this.#rows;
    for (let left = Math.min(maxSteps, (USES + 3) * this.#size); left > 0; left--) {
      if (this.#hand >= this.#size) {
        this.#hand = 0;
        this.#lap ^= LAP;
      }
      const row = this.#hand++;
      const state = rows[row]!;
      if ((state & CHOSEN) !== 0 || (state & LAP) === this.#lap) continue;
      const uses = state & USES;
      rows[row] = this.#lap | Math.max(0, uses - 1);
      if (uses > 0 || !isEvictable(row)) continue;
      rows[row]! |= CHOSEN;
      return row;
    }
    return -1;
  }

  #resize(): void {
    const rows = new Uint8Array(2 * this.#size + MIN_ROWS);
    rows.set(this.#rows.subarray(0, this.#size));
    this.#rows = rows;
  }
}
