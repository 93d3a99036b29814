// The caches, streams and queues that have returned only small results. A read of one at another
// broker reserves no memory, so that reads which wait for a failed broker do not hold up the others
// (spec/http.md §8).

const SMALL_BYTES = 64 * 1024;
/** All sources are forgotten when this many are known. */
const MAX_SOURCES = 4096;

export class SmallSources {
  readonly #isSmall = new Map<string, boolean>();

  /** The size to expect of a result: 0, or `null` if it is unknown. */
  expectedBytes(source: string): 0 | null {
    return this.#isSmall.get(source) === true ? 0 : null;
  }

  /** Notes the size of a result that a source has returned, and returns that size. */
  note(source: string, bytes: number): number {
    if (bytes < SMALL_BYTES && this.#isSmall.has(source)) return bytes;
    if (this.#isSmall.size >= MAX_SOURCES) this.#isSmall.clear();
    this.#isSmall.set(source, bytes < SMALL_BYTES);
    return bytes;
  }
}
