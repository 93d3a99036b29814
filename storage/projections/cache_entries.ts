// The entries of a cache log by key. After a start most of them are still rows of a snapshot; a row
// becomes an entry when it is first needed. Rule: a key is in the map or in an unused row, never in
// both, and a row is used once.

import type { KeySnapshot } from "../format/key_snapshot.ts";
import { CacheEntry } from "./cache_entry.ts";

/** A map of entries that can start from a snapshot. */
export class CacheEntries {
  readonly #map = new Map<string, CacheEntry>();
  readonly #onLoaded: (entry: CacheEntry) => void;
  /** `null` once every row is used. */
  #snapshot: KeySnapshot | null = null;
  #isUsed = new Uint8Array(0);
  #unused = 0;
  /** Every row below is used. */
  #firstUnused = 0;
  /** No unused row expires before this. */
  #nextExpiryMs = 0;

  /** `onLoaded`: a row has become an entry. */
  constructor(onLoaded: (entry: CacheEntry) => void) {
    this.#onLoaded = onLoaded;
  }

  /** Keys, in the map or in rows. */
  get size(): number {
    return this.#map.size + this.#unused;
  }

  /** Forgets everything, and starts from `snapshot` if there is one. */
  reset(snapshot: KeySnapshot | null = null): void {
    this.#map.clear();
    this.#unused = snapshot?.rows ?? 0;
    this.#snapshot = this.#unused === 0 ? null : snapshot;
    this.#isUsed = new Uint8Array(this.#unused);
    this.#firstUnused = this.#nextExpiryMs = 0;
  }

  get(key: string): CacheEntry | undefined {
    const entry = this.#map.get(key);
    if (entry !== undefined || this.#snapshot === null) return entry;
    const row = this.#snapshot.find(key);
    return row === -1 || this.#isUsed[row] ? undefined : this.#load(row, key);
  }

  /** Adds an entry whose key has none. */
  add(entry: CacheEntry): void {
    this.#map.set(entry.key, entry);
  }

  /** Removes and returns the entry of a key. */
  take(key: string): CacheEntry | undefined {
    const entry = this.get(key);
    if (entry !== undefined) this.#map.delete(key);
    return entry;
  }

  /** Every entry, in no particular order. */
  all(): IterableIterator<CacheEntry> {
    this.loadRows(Infinity);
    return this.#map.values();
  }

  /** The entries that are no longer rows: only they can hold a value. */
  loaded(): IterableIterator<CacheEntry> {
    return this.#map.values();
  }

  /** Turns up to `max` rows into entries; returns whether rows are left. */
  loadRows(max: number): boolean {
    for (let count = 0; count < max && this.#snapshot !== null; count++) {
      while (this.#isUsed[this.#firstUnused]) this.#firstUnused++;
      this.#load(this.#firstUnused);
    }
    return this.#snapshot !== null;
  }

  /** Turns up to `max` rows that have expired at `nowMs` into entries. */
  loadExpired(nowMs: number, max: number): void {
    const snapshot = this.#snapshot;
    if (snapshot === null || nowMs < this.#nextExpiryMs) return;
    let nextMs = Infinity;
    for (let row = this.#firstUnused, count = 0; row < snapshot.rows; row++) {
      const expiresAtMs = this.#isUsed[row] ? 0 : snapshot.expiryAt(row);
      if (expiresAtMs === 0) continue;
      if (expiresAtMs > nowMs) nextMs = Math.min(nextMs, expiresAtMs);
      else if (count++ < max) this.#load(row);
      else return;
    }
    this.#nextExpiryMs = nextMs;
  }

  #load(row: number, key: string = this.#snapshot!.keyAt(row)): CacheEntry {
    const snapshot = this.#snapshot!;
    const entry = new CacheEntry(
      key,
      snapshot.offsetAt(row),
      snapshot.versionAt(row),
      snapshot.expiryAt(row),
      snapshot.bytesAt(row),
    );
    this.#isUsed[row] = 1;
    if (--this.#unused === 0) this.#snapshot = null;
    this.#map.set(key, entry);
    this.#onLoaded(entry);
    return entry;
  }
}
