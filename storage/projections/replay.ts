// Reads a log into an index, as far as it is told (spec/storage.md §13.1): a copy that follows its
// leader keeps the index ready, and the leader's own is read to its end. Rule: where the log has
// begun anew, so does the index: what is live is there again behind the new begin.

import type { LogRecord } from "../format/record.ts";
import type { SegmentLog } from "../log/segment_log.ts";
import { TrimmedError } from "../storage_error.ts";

/** What a log is read into. */
export interface Replayed {
  /** The next record. */
  replay(record: LogRecord): void;
  /** Forgets all of them. */
  clear(): void;
  /** Fills the empty index up to an offset at or before `until`, and returns that; `null`: no. */
  restore?(until: number): Promise<number | null>;
}

/** How far an index is. */
export class Replay {
  readonly #log: SegmentLog;
  readonly #index: Replayed;
  #next: number;
  #isEmpty = true;
  #reading: Promise<void> = Promise.resolve();

  /** `index` is empty. */
  constructor(log: SegmentLog, index: Replayed) {
    this.#log = log;
    this.#index = index;
    this.#next = log.base;
  }

  /** Reads on to `until`, which no cut of the log will go below. @throws {StorageError} */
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
        // Compaction was faster.
        if (!(error instanceof TrimmedError) || this.#log.base <= this.#next) throw error;
      }
    }
  }
}
