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
  /** The offset of the put, which is the entry's version; absent if unknown. */
  readonly offset?: bigint;
  /** Expiry time on the broker's clock; `null` if the key never expires, `undefined` if unknown. */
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
  /** How far the broker's clock is ahead of the browser's; `undefined` until it is measured. */
  #clockAheadMs: number | undefined;

  constructor(after: string | undefined, limit: number) {
    this.#after = after;
    this.#limit = limit;
  }

  /** The entries that have not expired, by key. */
  entries(): Entry[] {
    return this.#sorted().filter((entry) => (this.remainingMs(entry) ?? Infinity) > 0);
  }

  /** The time that an entry has left; `null` if it never expires, `undefined` if unknown. */
  remainingMs({ expiresAt }: Entry): number | null | undefined {
    if (!expiresAt) return expiresAt;
    if (this.#clockAheadMs === undefined) return undefined;
    return expiresAt.getTime() - Date.now() - this.#clockAheadMs;
  }

  /**
   * Measures the broker's clock by the remaining time of one expiring entry; resolves to whether it
   * could. A read counts as a hit and delays the key's eviction, so the others are not read.
   */
  async measureClock(cache: CacheHandle): Promise<boolean> {
    const expiring = this.#sorted().filter(({ expiresAt }) => expiresAt);
    const shown = expiring.sort((one, other) => +other.expiresAt! - +one.expiresAt!)[0];
    if (shown === undefined) return false;
    const stored = await cache.entry(shown.key);
    if (stored === null && this.#entries.get(shown.key) === shown) this.#entries.delete(shown.key);
    if (stored === null || stored.version !== shown.offset) return false;
    // Assume that the clocks agree if the broker reports no remaining time.
    this.#clockAheadMs = stored.remainingMs
      ? +shown.expiresAt! - stored.remainingMs - Date.now()
      : 0;
    return true;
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
