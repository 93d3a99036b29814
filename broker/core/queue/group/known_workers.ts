// The workers that have polled a group, so that their next poll fails once it is deleted. Otherwise
// the group would restart at the oldest record, and they would handle everything twice. Pure.

/** Maximum workers tracked; beyond it, the oldest are forgotten. */
const MAX_WORKERS = 16_384;

/** The workers of one group, by their ids. */
export class KnownWorkers {
  readonly #isRemoved = new Map<number, boolean>();

  /** Notes a poll; returns false if the group was deleted since this worker's first. */
  admit(id: number): boolean {
    const isRemoved = this.#isRemoved.get(id);
    if (isRemoved !== undefined) return !isRemoved;
    this.#isRemoved.set(id, false);
    if (this.#isRemoved.size > MAX_WORKERS) {
      this.#isRemoved.delete(this.#isRemoved.keys().next().value!);
    }
    return true;
  }

  /** Marks every known worker as belonging to a deleted group. */
  removeAll(): void {
    for (const id of this.#isRemoved.keys()) this.#isRemoved.set(id, true);
  }
}
