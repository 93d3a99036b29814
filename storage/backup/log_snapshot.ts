// A point-in-time view of a log, which a backup reads at its own speed (spec/backup.md §3).
// Retention and compaction retain the unread records. If the log is truncated, the snapshot fails
// instead of mixing two histories.

import type { Epoch } from "../format/epochs.ts";
import { readStored } from "../log/log_read.ts";
import type { LogState } from "../log/log_state.ts";
import type { StoredPage } from "../log/stored_records.ts";
import { StorageError } from "../storage_error.ts";

/** Offsets [base, next) of a log. Made by `SegmentLog.snapshot`; must be released. */
export class LogSnapshot {
  readonly base: number;
  readonly next: number;
  /** The generations that wrote these records. */
  readonly epochs: readonly Epoch[];
  /** The next offset to read. */
  position: number;
  readonly #state: LogState;
  readonly #cuts: number;

  /** Pins the records that no trim hides. @throws {StorageError} the log is closed or has failed */
  constructor(state: LogState) {
    state.check();
    this.#state = state;
    this.#cuts = state.cuts;
    this.base = this.position = Math.max(state.base, state.hiddenBelow);
    this.next = state.tail;
    this.epochs = state.generations.history;
    state.readers.add(this);
  }

  /**
   * Skips the records below `next` if the last of them has the checksum `fingerprint`, which shows
   * that the backup has them already. @throws {StorageError}
   */
  async skipKnown(next: number, fingerprint: number): Promise<void> {
    if (next <= this.position || next > this.next) return;
    const page = await this.#read(next - 1, next, 1);
    if (page.fingerprint === fingerprint) this.position = next;
  }

  /**
   * Reads the next page (at least one record). Call only while `position` is below `next`. @throws
   * {StorageError}
   */
  async read(maxBytes: number): Promise<StoredPage> {
    const page = await this.#read(this.position, this.next, maxBytes);
    this.position = page.next;
    if (this.position === this.next) this.release();
    return page;
  }

  /** Lets the log remove the records that have not been read. */
  release(): void {
    this.#state.readers.delete(this);
  }

  async #read(from: number, until: number, maxBytes: number): Promise<StoredPage> {
    const state = this.#state;
    const page = await readStored(state, from, { until, maxBytes });
    if (state.cuts === this.#cuts && page !== null) return page;
    throw state.failure ?? new StorageError("busy", `${state.label} was truncated`);
  }
}
