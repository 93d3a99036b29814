// Remembers which workers have polled a group, so that their polls fail once the group is deleted.
// Otherwise a poll would recreate the group at the oldest record, and every job would run again.

/** Maximum workers tracked; beyond it, the oldest are forgotten. */
const MAX_WORKERS = 16_384;

/** The workers of one group, by their ids. */
export class KnownWorkers {
  readonly #isRemoved = new Map<number, boolean>();

  /** Registers a polling worker; false if the group was deleted after the worker's first poll. */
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
