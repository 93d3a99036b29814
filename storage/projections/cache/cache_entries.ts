// The entries of a cache log by key, in a `KeyTable`. After startup most entries are still rows of
// the index snapshot; a row is loaded into the table on first access and then marked as used. A key
// is never both in the table and in an unused row. Every lookup creates a new `CacheEntry`, so
// entries are compared by offset.

import type { KeySnapshot, SnapshotRow, SnapshotRows } from "../../format/key_snapshot.ts";
import { CacheEntry } from "./cache_entry.ts";
import { EvictionClock } from "./eviction_clock.ts";
import { ALL_KEYS, type KeyRange } from "./key_bytes.ts";
import { type KeyRows, KeyTable } from "./key_table.ts";
import type { ValueMemory } from "./value_memory.ts";

/** The columns of the `KeyTable`. `EXPIRY` is negated once `findExpired` has reported the entry. */
const OFFSET = 0;
const VERSION = 1;
const EXPIRY = 2;
const BYTES = 3;
const COLUMNS = 4;
/** Rows per block. Each block tracks a lower bound of its rows' expiry times. */
const BLOCK_ROWS = 64;
/**
 * Once half of the index snapshot's rows have been moved to the key table, each later move takes
 * this many more rows along, so that the snapshot is eventually freed.
 */
const DRAIN_ROWS = 4;
/** How many rows of the index snapshot each eviction moves to the key table. */
const VICTIM_LOAD_ROWS = 16;
/** Bytes charged per key beyond its text: its row, hash slots and place in a `KeyOrder`. */
const KEY_OVERHEAD_BYTES = 80;

/** A cache's index, from key to entry; it can load its entries lazily from an index snapshot. */
export class CacheEntries {
  readonly #values: ValueMemory;
  readonly #table: KeyTable;
  /** For each block of rows, a lower bound of the expiry times not yet reported. */
  readonly #blockExpiriesMs: number[] = [];
  /** The block of table rows at which the next search for expired entries starts. */
  #nextBlock = 0;
  /** The index snapshot; `null` once all of its rows have been loaded into the table. */
  #snapshot: KeySnapshot | null = null;
  #isUsed = new Uint8Array(0);
  #unused = 0;
  #unusedKeyBytes = 0;
  /** All snapshot rows below this one have been loaded into the table. */
  #firstUnused = 0;
  /** No row that remains in the snapshot expires before this time. */
  #nextExpiryMs = 0;
  /** The use counts of the table's rows. A cache without a limit counts too: it may get one. */
  #clock = new EvictionClock();

  /** `values` is the shared memory budget for the entries' values. */
  constructor(values: ValueMemory) {
    this.#values = values;
    this.#table = new KeyTable(COLUMNS, values.held, (row) => this.#table.drop(row));
  }

  /** Number of keys, in the table or in the snapshot. */
  get size(): number {
    return this.#table.size + this.#unused;
  }

  /** The estimated memory of the keys, once all are in the table and have been listed. */
  get memoryBytes(): number {
    return KEY_OVERHEAD_BYTES * this.size + this.#table.keyBytes + this.#unusedKeyBytes;
  }

  /** Removes all entries, then starts from `snapshot` if one is given. */
  reset(snapshot: KeySnapshot | null = null): void {
    this.#table.clear();
    this.#clock = new EvictionClock();
    this.#blockExpiriesMs.length = 0;
    this.#unused = snapshot?.rows ?? 0;
    this.#unusedKeyBytes = snapshot?.keyBytes(0, snapshot.rows) ?? 0;
    this.#snapshot = this.#unused === 0 ? null : snapshot;
    this.#isUsed = new Uint8Array(this.#unused);
    this.#firstUnused = this.#nextExpiryMs = 0;
  }

  /** The entry of a key, with its value if memory holds it. */
  get(key: string): CacheEntry | undefined {
    const row = this.#find(key);
    if (row === -1) return undefined;
    const entry = entryAt(this.#table, row, key);
    entry.value = this.#table.valueAt(row);
    return entry;
  }

  /** Sets the entry of its key. Returns the `bytes` of the entry that it replaces, or 0. */
  set(entry: SnapshotRow): number {
    const known = this.#find(entry.key);
    const row = known === -1 ? this.#add(entry.key) : known;
    // A put that compaction has copied keeps its version, and is no use of the key.
    if (known !== -1 && entry.version === entry.offset) this.#clock.used(row);
    const replacedBytes = this.#table.get(row, BYTES);
    this.#table.drop(row);
    this.#write(row, entry);
    return replacedBytes;
  }

  take(key: string): CacheEntry | undefined {
    const row = this.#find(key);
    if (row === -1) return undefined;
    const entry = entryAt(this.#table, row, key);
    this.#table.remove(row);
    this.#clock.removed(row);
    if (row < this.#table.size) this.#boundExpiry(row);
    return entry;
  }

  /** Holds the value of an entry in memory, if the entry is current and the value fits. */
  hold(entry: CacheEntry, value: Uint8Array): void {
    const row = this.#rowOf(entry);
    if (row === -1) return;
    this.#table.drop(row);
    const cost = this.#values.makeRoom(entry.key, value);
    if (cost !== null) this.#table.hold(row, value, cost);
  }

  /** Returns an entry's value and marks it most recently used; `null` if it is not in memory. */
  use(entry: CacheEntry): Uint8Array | null {
    const row = this.#rowOf(entry);
    if (row === -1) return entry.value;
    this.#table.use(row);
    return entry.value ?? this.#table.valueAt(row);
  }

  /** Counts a read of `key`, which protects it from eviction for a while. */
  markUsed(key: string): void {
    const row = this.#table.find(key);
    if (row !== -1) this.#clock.used(row);
  }

  /** The next entry to evict; see `EvictionClock.choose`. */
  chooseVictim(isPinned: (key: string) => boolean, maxSteps: number): CacheEntry | null {
    // Rows that have not been read since startup must become candidates too.
    this.loadRows(VICTIM_LOAD_ROWS);
    const table = this.#table;
    const row = this.#clock.choose((row) => !isPinned(table.keyAt(row)), maxSteps);
    return row === -1 ? null : entryAt(table, row);
  }

  /** Makes a chosen entry that was not evicted a candidate again. */
  spare(key: string): void {
    const row = this.#table.find(key);
    if (row !== -1) this.#clock.spare(row);
  }

  dropValues(): void {
    this.#table.dropAll();
  }

  /** The entries whose keys are in `range`, without values. Do not write while iterating. */
  *all(range: KeyRange = ALL_KEYS): Generator<CacheEntry> {
    this.loadRows(Infinity);
    const table = this.#table;
    for (let row = 0; row < table.size; row++) {
      if (table.isIn(row, range)) yield entryAt(table, row);
    }
  }

  /** The offset and the row of each live entry, in turns: of `keys`, or for `null` of all. */
  places(keys: Iterable<string> | null, nowMs: number): number[] {
    const places: number[] = [];
    const add = (row: number): void => {
      if (row !== -1 && this.#isLive(row, nowMs)) places.push(this.#table.get(row, OFFSET), row);
    };
    if (keys === null) {
      this.loadRows(Infinity);
      for (let row = 0; row < this.#table.size; row++) add(row);
    } else for (const key of [...keys]) add(this.#find(key));
    return places;
  }

  /** The entry at `offset` if it still is in `row`, with its value if memory holds it. */
  inRow(row: number, offset: number): CacheEntry | undefined {
    if (row >= this.#table.size || this.#table.get(row, OFFSET) !== offset) return undefined;
    const entry = entryAt(this.#table, row);
    entry.value = this.#table.valueAt(row);
    return entry;
  }

  /** The keys in `range` that are live at `nowMs`; see `KeyTable.sortedKeys`. */
  sortedKeys(range: Omit<KeyRange, "before">, nowMs: number): Iterable<string> {
    this.loadRows(Infinity);
    return this.#table.sortedKeys(range, nowMs, (row) => this.#isLive(row, nowMs));
  }

  sweepOrder(nowMs: number): void {
    this.#table.sweepOrder(nowMs);
  }

  /** Whether any entry's record lies below `offset`. */
  holdsBelow(offset: number): boolean {
    this.loadRows(Infinity);
    for (let row = 0; row < this.#table.size; row++) {
      if (this.#table.get(row, OFFSET) < offset) return true;
    }
    return false;
  }

  /** A point-in-time copy of all entries, for writing a new snapshot. */
  capture(): SnapshotRows {
    this.loadRows(Infinity);
    const rows = this.#table.copyRows();
    return { length: rows.size, at: (row) => entryAt(rows, row) };
  }

  /** Moves up to `max` rows of the snapshot to the table; returns whether rows are left. */
  loadRows(max: number): boolean {
    for (let count = 0; count < max && this.#snapshot !== null; count++) {
      while (this.#isUsed[this.#firstUnused]) this.#firstUnused++;
      this.#load(this.#firstUnused);
    }
    return this.#snapshot !== null;
  }

  /** Up to `max` entries that have expired at `nowMs`. Each is reported once. */
  findExpired(nowMs: number, max: number): CacheEntry[] {
    this.#loadExpired(nowMs, max);
    const table = this.#table;
    const bounds = this.#blockExpiriesMs;
    const found: CacheEntry[] = [];
    for (let left = bounds.length; left > 0 && found.length < max; left--) {
      const block = this.#nextBlock++ % bounds.length;
      if (bounds[block]! > nowMs) continue;
      bounds[block] = Infinity;
      const end = Math.min((block + 1) * BLOCK_ROWS, table.size);
      for (let row = block * BLOCK_ROWS; row < end; row++) {
        const expiresAtMs = table.get(row, EXPIRY);
        if (expiresAtMs > 0 && expiresAtMs <= nowMs && found.length < max) {
          found.push(entryAt(table, row));
          table.set(row, EXPIRY, -expiresAtMs);
        } else this.#boundExpiry(row);
      }
    }
    this.#nextBlock %= bounds.length || 1;
    return found;
  }

  /** The table row of a key, loading it from the snapshot if necessary; -1 if the key is absent. */
  #find(key: string): number {
    const known = this.#table.find(key);
    const snapshot = this.#snapshot;
    if (known !== -1 || snapshot === null) return known;
    const stored = snapshot.find(key);
    if (stored === -1 || this.#isUsed[stored]) return -1;
    const row = this.#load(stored, key);
    if (2 * this.#unused < snapshot.rows) this.loadRows(DRAIN_ROWS);
    return row;
  }

  #isLive(row: number, nowMs: number): boolean {
    const expiresAtMs = Math.abs(this.#table.get(row, EXPIRY));
    return expiresAtMs === 0 || expiresAtMs > nowMs;
  }

  #add(key: string): number {
    const row = this.#table.add(key);
    this.#clock.added();
    return row;
  }

  #rowOf({ key, offset }: CacheEntry): number {
    const row = this.#table.find(key);
    return row !== -1 && this.#table.get(row, OFFSET) === offset ? row : -1;
  }

  #write(row: number, { offset, version, expiresAtMs, bytes }: SnapshotRow): void {
    const table = this.#table;
    table.set(row, OFFSET, offset);
    table.set(row, VERSION, version);
    table.set(row, EXPIRY, expiresAtMs);
    table.set(row, BYTES, bytes);
    this.#boundExpiry(row);
  }

  #boundExpiry(row: number): void {
    const expiresAtMs = this.#table.get(row, EXPIRY);
    if (expiresAtMs <= 0) return;
    const bounds = this.#blockExpiriesMs;
    const block = Math.floor(row / BLOCK_ROWS);
    while (bounds.length <= block) bounds.push(Infinity);
    bounds[block] = Math.min(bounds[block]!, expiresAtMs);
  }

  /** Loads up to `max` entries that have expired at `nowMs` from the index snapshot. */
  #loadExpired(nowMs: number, max: number): void {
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

  /** Moves a snapshot row into the table and returns its table row. */
  #load(stored: number, key: string = this.#snapshot!.keyAt(stored)): number {
    const snapshot = this.#snapshot!;
    const row = this.#add(key);
    this.#write(row, {
      key,
      offset: snapshot.offsetAt(stored),
      version: snapshot.versionAt(stored),
      expiresAtMs: snapshot.expiryAt(stored),
      bytes: snapshot.bytesAt(stored),
    });
    this.#isUsed[stored] = 1;
    this.#unusedKeyBytes -= snapshot.keyBytes(stored, stored + 1);
    if (--this.#unused === 0) this.#snapshot = null;
    return row;
  }
}

function entryAt(rows: KeyRows, row: number, key: string = rows.keyAt(row)): CacheEntry {
  return new CacheEntry(
    key,
    rows.get(row, OFFSET),
    rows.get(row, VERSION),
    Math.abs(rows.get(row, EXPIRY)),
    rows.get(row, BYTES),
  );
}
