// The caches that have returned only small values. A read of one reserves no memory, so that reads
// which wait for a failed broker do not hold up the others (spec/http.md §8).

const SMALL_BYTES = 64 * 1024;
/** All caches are forgotten when this many are known. */
const MAX_CACHES = 4096;

export class SmallCaches {
  readonly #isSmall = new Map<string, boolean>();

  has(cache: string): boolean {
    return this.#isSmall.get(cache) === true;
  }

  /** Notes the size of a value that a cache has returned. */
  note(cache: string, bytes: number): void {
    if (bytes < SMALL_BYTES && this.#isSmall.has(cache)) return;
    if (this.#isSmall.size >= MAX_CACHES) this.#isSmall.clear();
    this.#isSmall.set(cache, bytes < SMALL_BYTES);
  }
}
