// Replays a log into an index up to a given offset (spec/storage.md §13.1), so that a follower
// keeps its index ready for failover. If the log's base passes the replay position, the index is
// rebuilt from the new base: compaction has rewritten all live records at or after it.

import type { LogRecord } from "../format/record.ts";
import type { SegmentLog } from "../log/segment_log.ts";
import { TrimmedError } from "../storage_error.ts";

/** An index that a log is replayed into. */
export interface Replayed {
  /** Applies the next record. */
  replay(record: LogRecord): void;
  clear(): void;
  /** Loads an index snapshot that ends at or before `until`; returns its end offset, or `null`. */
  restore?(until: number): Promise<number | null>;
}

/** Tracks how far a log has been replayed into an index. */
export class Replay {
  readonly #log: SegmentLog;
  readonly #index: Replayed;
  #next: number;
  #isEmpty = true;
  #reading: Promise<void> = Promise.resolve();

  /** Replays `log` into `index`, which must be empty. */
  constructor(log: SegmentLog, index: Replayed) {
    this.#log = log;
    this.#index = index;
    this.#next = log.base;
  }

  /** The offset below which the index has the log. */
  get next(): number {
    return this.#next;
  }

  /** Replays the records below `until`, which must never be truncated. @throws {StorageError} */
  catchUp(until: number): Promise<void> {
    const reading = this.#reading.then(() => this.#read(until));
    this.#reading = reading.catch(() => {});
    return reading;
  }

  async #read(until: number): Promise<void> {
    if (this.#isEmpty && until > this.#next) {
      this.#isEmpty = false;
      this.#next = await this.#index.restore?.(until) ?? this.#next;
    }
    for (;;) {
      const { base } = this.#log;
      if (this.#next < base) {
        this.#index.clear();
        this.#next = base;
      }
      if (this.#next >= until) return;
      try {
        const { records, next } = await this.#log.readSome(this.#next, { until });
        for (const record of records) this.#index.replay(record);
        this.#next = next;
      } catch (error) {
        // Compaction removed the records during the read; restart from the new base.
        if (!(error instanceof TrimmedError) || this.#log.base <= this.#next) throw error;
      }
    }
  }
}
