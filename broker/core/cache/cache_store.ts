// The entries of one cache shard in memory: last write wins, and expiry is checked on every read
// (spec/semantics.md §6.1, §6.2). All shards of a broker share one `CacheMemory`, which is never
// exceeded (B11): the least recently used entry of any shard is evicted.

import { HeldValues, KeyTable, MAX_SLAB_VALUE_BYTES } from "@felix/storage";
import type { CacheCondition, CacheLimit, KeyRange } from "@felix/storage";
import { EvictionClock } from "@felix/storage/internal";
import { CacheLimitError, invariant } from "../core_error.ts";

/**
 * Bytes charged per entry beyond its key and value: its row, hash slots, place in the order of a
 * listing, and unused capacity.
 */
export const ENTRY_OVERHEAD_BYTES = 160;

/** An entry's numeric table columns. `EXPIRY` is Unix time in milliseconds; 0 means never. */
const EXPIRY = 0;
const VERSION = 1;
const COST = 2;
const COLUMNS = 3;
/** After a limit was lowered, each write and sweep evicts at most this many entries. */
const EVICTIONS_AT_ONCE = 16_384;

export class CacheMemory {
  evicted = 0;
  expired = 0;
  /** The values of all in-memory caches, in LRU order. Only `CacheStore` uses this. */
  readonly held: HeldValues = new HeldValues();

  /** `budgetBytes` (0 or more) limits the memory of all in-memory caches together. */
  constructor(public budgetBytes: number) {}

  /** Bytes of all entries. */
  get bytes(): number {
    return this.held.costBytes;
  }

  /** Changes the budget, and evicts the entries that no longer fit it. */
  resize(budgetBytes: number): void {
    this.budgetBytes = budgetBytes;
    this.makeRoom(0);
  }

  /** Evicts the entries used least recently until `bytes` more fit; for `CacheStore`. */
  makeRoom(bytes: number): void {
    if (bytes > this.budgetBytes) {
      const message =
        `an entry of ${bytes} bytes exceeds the cache memory limit of ${this.budgetBytes}`;
      throw new CacheLimitError(message);
    }
    while (this.bytes + bytes > this.budgetBytes) {
      const before = this.bytes;
      this.evicted++;
      this.held.evictOldest();
      invariant(this.bytes < before, "B11: what is counted is held by an entry");
    }
  }
}

/** The entries of one shard of an in-memory cache. */
export class CacheStore {
  /** How many reads have found a value, and how many have not. */
  readonly reads: { hits: number; misses: number } = { hits: 0, misses: 0 };
  /** The number of entries that were evicted, for the shard's limit or for the shared memory. */
  evicted = 0;
  #limit: CacheLimit | null = null;
  #clock = new EvictionClock();
  readonly #memory: CacheMemory;
  readonly #table: KeyTable;
  /** The table row at which the next sweep for expired entries continues. */
  #sweepRow = 0;
  /** Number of entries with a TTL; if there is none, a sweep has nothing to do. */
  #expiring = 0;
  #bytes = 0;
  /**
   * The last version given to a value. It is at least the Unix time in microseconds, so that
   * versions are not reused after a restart.
   */
  #version = 0;

  /** `memory` is shared by every store of the broker. */
  constructor(memory: CacheMemory) {
    this.#memory = memory;
    this.#table = new KeyTable(COLUMNS, memory.held, (row) => this.#evict(row));
  }

  /** Sets the size above which entries are evicted; `null` for none. */
  setLimit(limit: CacheLimit | null): void {
    this.#limit = limit;
    this.#keepLimit();
  }

  /** The number of entries, including expired ones that have not been removed yet. */
  get size(): number {
    return this.#table.size;
  }

  /** The entries in the key `range`, expired or not. Do not change the store while iterating. */
  *entries(range?: KeyRange): Generator<{ readonly key: string; readonly expiresAtMs: number }> {
    const table = this.#table;
    for (let row = 0; row < table.size; row++) {
      if (range !== undefined && !table.isIn(row, range)) continue;
      yield { key: table.keyAt(row), expiresAtMs: table.get(row, EXPIRY) };
    }
  }

  /** The live keys in `range`, ascending. Do not change the store while iterating. */
  sortedKeys(range: Omit<KeyRange, "before">, wallMs: number): Iterable<string> {
    return this.#table.sortedKeys(range, wallMs, (row) => !this.#isExpired(row, wallMs));
  }

  /** Bytes charged to the memory budget for this shard's entries. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Stores a copy of `value`. `ttlMs` replaces the key's TTL: 0 expires at once, `null` never.
   * `wallMs`: milliseconds since the Unix epoch.
   * @throws {CacheLimitError} the entry can never fit; the key is unchanged
   */
  put(key: string, value: Uint8Array, ttlMs: number | null, wallMs: number): void {
    const expiresAtMs = ttlMs === null ? 0 : Math.max(1, wallMs + ttlMs);
    const version = this.#version = Math.max(this.#version + 1, Math.floor(wallMs * 1000));
    const table = this.#table;
    let row = table.find(key);
    const known = row === -1 ? null : table.valueAt(row);
    if (row !== -1) this.#clock.used(row);
    if (known?.length === value.length) {
      known.set(value);
      table.use(row);
    } else row = this.#store(key, value, row);
    table.set(row, VERSION, version);
    this.#setExpiry(row, expiresAtMs);
    this.#keepLimit(key);
  }

  /** Replaces a key's TTL as a put of the same value would; returns whether the key has a value. */
  touch(key: string, ttlMs: number | null, wallMs: number): boolean {
    const row = this.#findLive(key, wallMs);
    if (row !== -1) this.put(key, this.#table.valueAt(row)!, ttlMs, wallMs);
    return row !== -1;
  }

  /** When a key's value expires, in Unix milliseconds; 0 if it never does, or there is none. */
  expiryOf(key: string): number {
    const row = this.#table.find(key);
    return row === -1 ? 0 : this.#table.get(row, EXPIRY);
  }

  /** The size of a key's value, or 0. It does not count as a read. */
  bytesOf(key: string): number {
    const row = this.#table.find(key);
    return row === -1 ? 0 : this.#table.valueAt(row)?.length ?? 0;
  }

  /** Returns a view, valid until the store next changes; `null` if missing or expired. */
  get(key: string, wallMs: number): Uint8Array | null {
    const row = this.#findLive(key, wallMs);
    if (row === -1) {
      this.reads.misses++;
      return null;
    }
    this.reads.hits++;
    this.#clock.used(row);
    this.#table.use(row);
    return this.#table.valueAt(row);
  }

  /** The version of the value; `null` if missing or expired. */
  versionOf(key: string, wallMs: number): number | null {
    const row = this.#table.find(key);
    return row === -1 || this.#isExpired(row, wallMs) ? null : this.#table.get(row, VERSION);
  }

  /** Whether the key's current entry satisfies the `condition` of a conditional write. */
  meets(key: string, condition: CacheCondition, wallMs: number): boolean {
    return this.versionOf(key, wallMs) === (condition === "absent" ? null : condition.version);
  }

  /** Removes the key and returns its value; `null` if it was missing or expired. */
  delete(key: string, wallMs: number): Uint8Array | null {
    const row = this.#findLive(key, wallMs);
    if (row === -1) return null;
    const value = this.#table.valueAt(row);
    this.#forget(row);
    return value;
  }

  /** Checks the next `maxEntries` entries; returns how many expired ones it removed. */
  sweep(wallMs: number, maxEntries: number): number {
    this.#keepLimit();
    this.#table.sweepOrder(wallMs);
    let removed = 0;
    for (let looked = 0; looked < maxEntries && this.#expiring > 0; looked++) {
      if (this.#sweepRow >= this.#table.size) {
        this.#sweepRow = 0;
        break;
      }
      // A removal moves another entry into this row, so the row is checked again.
      if (this.#isExpired(this.#sweepRow, wallMs)) {
        this.#expire(this.#sweepRow);
        removed++;
      } else this.#sweepRow++;
    }
    return removed;
  }

  clear(): void {
    this.#table.clear();
    this.#clock = new EvictionClock();
    this.#sweepRow = this.#expiring = this.#bytes = 0;
  }

  /** Stores a value in new memory, and returns its row. `known`: the key's row, or -1. */
  #store(key: string, value: Uint8Array, known: number): number {
    const table = this.#table;
    const memory = this.#memory;
    const bytes = costOf(key, value);
    // For a value that can never fit, `makeRoom` throws here, before the key's old value is
    // dropped.
    if (bytes > memory.budgetBytes) memory.makeRoom(bytes);
    const limit = this.#limit;
    if (limit !== null && bytes > limit.maxBytes && !limit.isPinned(key)) {
      throw new CacheLimitError(`an entry of ${bytes} bytes exceeds its shard's part of maxBytes`);
    }
    if (known !== -1) table.drop(known);
    memory.makeRoom(bytes);
    // Look up the key's row again, because an eviction may have moved it.
    const row = table.add(key);
    if (known === -1) this.#clock.added();
    this.#bytes += bytes - table.get(row, COST);
    table.set(row, COST, bytes);
    table.hold(row, value.length > MAX_SLAB_VALUE_BYTES ? value.slice() : value, bytes);
    invariant(memory.bytes <= memory.budgetBytes, "B11: the caches stay within their memory");
    return row;
  }

  /** The row of a key; -1 if it is missing or expired. An expired entry is removed. */
  #findLive(key: string, wallMs: number): number {
    const row = this.#table.find(key);
    if (row === -1 || !this.#isExpired(row, wallMs)) return row;
    this.#expire(row);
    return -1;
  }

  #isExpired(row: number, wallMs: number): boolean {
    const expiresAtMs = this.#table.get(row, EXPIRY);
    return expiresAtMs !== 0 && expiresAtMs <= wallMs;
  }

  #expire(row: number): void {
    this.#memory.expired++;
    this.#forget(row);
  }

  /** Evicts down to the limit. The key that was just `written` stays. */
  #keepLimit(written?: string): void {
    const limit = this.#limit;
    if (limit === null || this.#bytes <= limit.maxBytes) return;
    const isEvictable = (row: number): boolean => {
      const key = this.#table.keyAt(row);
      return key !== written && !limit.isPinned(key);
    };
    for (let left = EVICTIONS_AT_ONCE; left > 0 && this.#bytes > limit.maxBytes; left--) {
      const row = this.#clock.choose(isEvictable, Infinity);
      if (row === -1) return;
      this.#memory.evicted++;
      this.#evict(row);
    }
  }

  #evict(row: number): void {
    this.evicted++;
    this.#forget(row);
  }

  #forget(row: number): void {
    this.#setExpiry(row, 0);
    this.#bytes -= this.#table.get(row, COST);
    invariant(this.#bytes >= 0, "B11: an entry is counted out once");
    this.#table.remove(row);
    this.#clock.removed(row);
  }

  #setExpiry(row: number, expiresAtMs: number): void {
    if (this.#table.get(row, EXPIRY) !== 0) this.#expiring--;
    if (expiresAtMs !== 0) this.#expiring++;
    this.#table.set(row, EXPIRY, expiresAtMs);
  }
}

function costOf(key: string, value: Uint8Array): number {
  // A string may take two bytes per UTF-16 code unit.
  return ENTRY_OVERHEAD_BYTES + 2 * key.length + value.length;
}
