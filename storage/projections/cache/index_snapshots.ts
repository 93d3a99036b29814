// Saves and restores snapshots of a cache log's index (spec/storage.md §13.8). A snapshot holds
// exactly what replaying the log up to the end of a sealed segment would produce.

import {
  encodeKeySnapshot,
  type KeySnapshot,
  type SnapshotRows,
} from "../../format/key_snapshot.ts";
import type { SegmentLog } from "../../log/segment_log.ts";
import type { CacheEntries } from "./cache_entries.ts";
import type { Snapshots } from "../compactor.ts";
import type { KeyAccount } from "../key_memory.ts";
import type { OrderedWrites } from "../ordered_writes.ts";

/** A log with fewer records replays in about a tenth of a second, and gets no snapshot. */
const FLOOR_RECORDS = 65_536;
/** A snapshot is replaced when the records after it reach this fraction of the keys. */
const STALE_FRACTION = 1 / 8;
/** A save holds a copy of the index, and its encoding. */
const COPIES = 2;
const ROWS_PER_STEP = 8192;

export class IndexSnapshots implements Snapshots {
  /** Number of keys restored from a snapshot at startup. */
  restoredKeys = 0;
  readonly #log: SegmentLog;
  readonly #entries: CacheEntries;
  readonly #account: KeyAccount;
  readonly #floorRecords: number;
  /** The log offsets covered by the last snapshot that was loaded or whose save began. */
  #latest = { base: -1, next: 0 };

  constructor(
    log: SegmentLog,
    entries: CacheEntries,
    account: KeyAccount,
    floorRecords = FLOOR_RECORDS,
  ) {
    this.#log = log;
    this.#entries = entries;
    this.#account = account;
    this.#floorRecords = floorRecords;
  }

  /** Fills the empty index from a snapshot that ends at or before `until`, if there is one. */
  async restore(until: number): Promise<KeySnapshot | null> {
    const snapshot = await this.#log.snapshotFile.load(until);
    if (snapshot === null) return null;
    this.#entries.reset(snapshot);
    this.#latest = snapshot.range;
    this.restoredKeys = snapshot.rows;
    return snapshot;
  }

  isDue(writes: OrderedWrites): boolean {
    const { base } = this.#log;
    const { applied } = writes;
    if (applied - base < this.#floorRecords || !this.#isExact(writes)) return false;
    if (!this.#account.hasRoomForCopies(COPIES)) return false;
    const maxReplay = Math.max(this.#floorRecords, this.#entries.size * STALE_FRACTION);
    return base !== this.#latest.base || applied - this.#latest.next >= maxReplay;
  }

  async save(
    writes: OrderedWrites,
    logBytes: () => number,
    step: (bytes: number) => Promise<void>,
  ): Promise<void> {
    this.#latest = { base: this.#log.base, next: writes.applied };
    const { cuts } = this.#log.snapshotFile;
    while (this.#entries.loadRows(ROWS_PER_STEP)) await step(0);
    const captured = Promise.withResolvers<{ rows: SnapshotRows; bytes: number } | null>();
    // Close (seal) the active log segment: that fsyncs its records, and the next startup need not
    // scan them.
    const next = await writes.seal((failure) => {
      const isExact = failure === null && this.#isExact(writes);
      captured.resolve(isExact ? { rows: this.#entries.capture(), bytes: logBytes() } : null);
    });
    const index = await captured.promise;
    if (index === null) return;
    this.#latest = { base: this.#log.base, next };
    await this.#log.snapshotFile.save(next, cuts, async (range) => {
      const encoding = encodeKeySnapshot(range, index.bytes, index.rows);
      for (;;) {
        const { done, value } = encoding.next();
        if (done) return value;
        await step(value);
      }
    });
  }

  /** Whether the index matches the log: no write has failed, and no other leader appends to it. */
  #isExact({ hasLostWrites }: OrderedWrites): boolean {
    return !hasLostWrites && !this.#log.isFollowing;
  }
}
