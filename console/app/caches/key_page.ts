// One page of a cache's keys, kept current by a watch. Listing makes the broker scan all keys, so a
// page is listed once and later changes are applied to it.

import type { CacheHandle } from "@felix/client";
import { ifOffered } from "../ui/diagnosis.ts";
import { PAGE_BYTES } from "../ui/page_size.ts";

/** Number of values fetched concurrently. */
const READ_BATCH = 5;

export interface Entry {
  readonly key: string;
  /** The value; `null` if the key was deleted. */
  readonly value: Uint8Array | null;
  /** Expiry time; `null` if the key never expires, `undefined` if unknown. */
  readonly expiresAt: Date | null | undefined;
}

/** A page of cache entries: the first keys after the key `after`, in order. */
export class KeyPage {
  /** The last key of this page if more follow. */
  next: string | undefined;
  /** Whether `load` has finished once. */
  isLoaded = false;
  readonly #after: string | undefined;
  readonly #limit: number;
  readonly #entries = new Map<string, Entry>();

  constructor(after: string | undefined, limit: number) {
    this.#after = after;
    this.#limit = limit;
  }

  /** The entries that have not expired, by key. */
  entries(nowMs: number): Entry[] {
    return this.#sorted().filter(({ expiresAt }) => !expiresAt || expiresAt.getTime() > nowMs);
  }

  /**
   * Applies a put or delete of a key in this page's range. If the page then exceeds its limit, its
   * last key moves to the next page.
   */
  apply(entry: Entry): void {
    const { key, value } = entry;
    if (this.#after !== undefined && key <= this.#after) return;
    if (this.next !== undefined && key > this.next) return;
    if (value === null) this.#entries.delete(key);
    else this.#entries.set(key, entry);
    if (this.#entries.size <= this.#limit) return;
    const [last, dropped] = this.#sorted().slice(-2);
    this.#entries.delete(dropped!.key);
    this.next = last!.key;
  }

  /** Reloads the page's entries from the cache. */
  async load(cache: CacheHandle, prefix: string): Promise<void> {
    const { keys, next } = await cache.keys({ prefix, after: this.#after, limit: this.#limit });
    const entries: Entry[] = [];
    for (let bytes = 0; entries.length < keys.length && bytes < PAGE_BYTES;) {
      const batch = keys.slice(entries.length, entries.length + READ_BATCH);
      entries.push(...await Promise.all(batch.map((key) => readEntry(cache, key))));
      bytes = entries.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    }
    this.#entries.clear();
    this.next = entries.length < keys.length ? keys[entries.length - 1] : next;
    this.isLoaded = true;
    for (const entry of entries) this.apply(entry);
  }

  #sorted(): Entry[] {
    return [...this.#entries.values()].sort((one, other) => one.key < other.key ? -1 : 1);
  }
}

/** Reads a key's value and expiry. It uses a watch, because only watches report the expiry. */
async function readEntry(cache: CacheHandle, key: string): Promise<Entry> {
  const watch = await ifOffered(cache.watch({ key, retained: true }));
  if (watch === null) return { key, value: await cache.get(key), expiresAt: undefined };
  try {
    const item = watch.retainedCount === 0n ? null : await watch.next();
    return item?.type === "change" ? item : { key, value: null, expiresAt: null };
  } finally {
    await watch.close();
  }
}
