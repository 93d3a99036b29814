// The misses of a cache shard that clients are loading values for (spec/semantics.md §6.1).
// Deleting an absent key appends nothing, so only this memory can tell a loader that its value is
// outdated. Rule: a miss's version holds until its key is written or deleted, and in no other
// `OpenMisses`.

/** The versions of misses start here, far above any offset. */
const FIRST_MISS_VERSION = 2 ** 52;
const BUDGET_BYTES = 1024 * 1024;
const MISS_BYTES = 64;
/** A miss older than this makes room for a new one: its loader has probably failed. */
const ABANDONED_MS = 60_000;

export class OpenMisses {
  readonly #misses = new Map<string, { readonly version: number; sinceMs: number }>();
  #bytes = 0;
  #next = FIRST_MISS_VERSION + Math.floor(Math.random() * 2 ** 51);

  /** The version of a miss of `key`; `null` if too many are open, or the key is too long. */
  open(key: string, nowMs: number): number | null {
    if (bytesOf(key) > BUDGET_BYTES) return null;
    const version = this.#misses.get(key)?.version ?? this.#next++;
    this.close(key);
    for (const [oldest, { sinceMs }] of this.#misses) {
      if (this.#bytes < BUDGET_BYTES) break;
      if (nowMs - sinceMs < ABANDONED_MS) return null;
      this.close(oldest);
    }
    this.#misses.set(key, { version, sinceMs: nowMs });
    this.#bytes += bytesOf(key);
    return version;
  }

  has(key: string): boolean {
    return this.#bytes > 0 && this.#misses.has(key);
  }

  isOpen(key: string, version: number): boolean {
    return this.#misses.get(key)?.version === version;
  }

  /** Called for every write and delete of `key`. */
  close(key: string): void {
    if (this.#bytes > 0 && this.#misses.delete(key)) this.#bytes -= bytesOf(key);
  }

  /** Called when the keys that begin with `prefix` are deleted. */
  closeAll(prefix: string): void {
    for (const key of this.#misses.keys()) if (key.startsWith(prefix)) this.close(key);
  }
}

function bytesOf(key: string): number {
  return MISS_BYTES + 2 * key.length;
}
