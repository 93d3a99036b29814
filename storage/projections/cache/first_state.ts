// The values with which a watch begins, as they were at its start (spec/semantics.md §6.4). Only
// their places are held, in eight bytes each, and the values are read page by page. Compaction
// waits for the reader, so a value that has changed meanwhile is still in the log.

import type { SegmentLog } from "../../log/segment_log.ts";
import { StorageError } from "../../storage_error.ts";
import { decodeChange } from "./cache_change.ts";
import type { CacheEntries } from "./cache_entries.ts";
import { bytesOf, type CacheChange, type ValuePages } from "./cache_watchers.ts";

const PAGE_BYTES = 128 * 1024;
/** Values at most this many records apart are fetched in one read. */
export const NEAR_RECORDS = 16;
/** The size that is assumed for a record which the index no longer has. */
const UNKNOWN_BYTES = 4096;
/** Compaction stops waiting for a reader that takes no page while the log grows by this much. */
const STALL_BYTES = 256 * 1024 * 1024;
/** It also stops waiting when less than this multiple of the disk reserve is free. */
const SHORT_RESERVES = 1.5;

export class FirstState implements ValuePages {
  readonly count: number;
  readonly #log: SegmentLog;
  readonly #table: CacheEntries | null;
  readonly #base: number;
  /** Ascending. Each has its offset after `#base` in the high half, and its row in the low half. */
  readonly #places: BigUint64Array;
  #at = 0;
  /** The log's size when the reader last took a page. */
  #logBytes: number;

  /** `places` has the offset of each entry, followed by its row in `table`. */
  constructor(log: SegmentLog, table: CacheEntries | null, places: readonly number[]) {
    this.count = places.length / 2;
    this.#log = log;
    this.#table = table;
    this.#base = log.base;
    this.#logBytes = log.payloadBytes;
    this.#places = new BigUint64Array(this.count);
    for (let at = 0; at < this.count; at++) {
      this.#places[at] = BigInt(places[2 * at]! - log.base) << 32n | BigInt(places[2 * at + 1]!);
    }
    this.#places.sort();
  }

  get isDone(): boolean {
    return this.#at === this.count;
  }

  get neededFrom(): number {
    const disk = this.#log.volume?.status;
    const isShort = disk && disk.freeBytes < SHORT_RESERVES * disk.reserveBytes;
    const isStalled = this.#log.payloadBytes - this.#logBytes > STALL_BYTES;
    const offset = this.#offsetAt(this.#at);
    return isShort || isStalled || offset < this.#log.base ? Infinity : offset;
  }

  async next(limitBytes: number = Infinity): Promise<CacheChange[]> {
    this.#logBytes = this.#log.payloadBytes;
    const page: CacheChange[] = [];
    const first = this.#at;
    let bytes = 0;
    while (bytes < PAGE_BYTES && !this.isDone) {
      const row = Number(BigInt.asUintN(32, this.#places[this.#at]!));
      const entry = this.#table?.inRow(row, this.#offsetAt(this.#at));
      const changes = entry?.value
        ? [{
          key: entry.key,
          value: entry.value,
          offset: entry.offset,
          expiresAtMs: entry.expiresAtMs,
        }]
        : await this.#readRun(entry?.bytes ?? UNKNOWN_BYTES);
      for (const change of changes) {
        page.push(change);
        bytes += bytesOf(change);
      }
      this.#at += changes.length;
    }
    if (bytes > limitBytes) this.#at = first;
    return page;
  }

  /** Reads the next value from the log, and those that closely follow it. */
  async #readRun(recordBytes: number): Promise<CacheChange[]> {
    const { label } = this.#log;
    const first = this.#offsetAt(this.#at);
    const limit = first + PAGE_BYTES / recordBytes;
    let last = first;
    for (let at = this.#at; this.#offsetAt(at) <= Math.min(limit, last + NEAR_RECORDS); at++) {
      last = this.#offsetAt(at);
    }
    const maxBytes = recordBytes * (last - first + 1);
    const { records } = await this.#log.read(first, { until: last + 1, maxBytes });
    const changes: CacheChange[] = [];
    for (const record of records) {
      const { offset } = record;
      if (offset !== this.#offsetAt(this.#at + changes.length)) continue;
      const put = decodeChange(record, label);
      if (put?.op !== "put") break;
      // Copy the value: a view would keep all that was read in memory.
      changes.push({
        key: put.key,
        value: put.value.slice(),
        offset,
        expiresAtMs: put.expiresAtMs,
      });
    }
    if (changes.length > 0) return changes;
    throw new StorageError("io", `${label}: no value can be read at offset ${first}`);
  }

  #offsetAt(at: number): number {
    return at < this.count ? this.#base + Number(this.#places[at]! >> 32n) : Infinity;
  }
}
