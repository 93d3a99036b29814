// The common lifecycle of state derived from a log (spec/storage.md §13, §14): replay of the
// committed records, ordered writes once this broker leads, and compaction.

import type { SegmentLog } from "../log/segment_log.ts";
import { Compactor } from "./compactor.ts";
import type { Compactable, CompactionEnvironment } from "./compactor.ts";
import { localCommitter, OrderedWrites } from "./ordered_writes.ts";
import type { LogCommitter } from "./ordered_writes.ts";
import { Replay } from "./replay.ts";
import type { Replayed } from "./replay.ts";

/** Connects an open log to the state derived from it. */
export class Projection {
  /** Appends to the log and applies each write; for the cache or counters built from the log. */
  readonly writes: OrderedWrites;
  /** The log's compactor, for use by the derived state. */
  readonly compactor: Compactor;
  readonly #log: SegmentLog;
  readonly #derived: Compactable;
  readonly #replay: Replay;
  readonly #consider: () => void;
  #isBegun = false;

  /**
   * `derived`, the state built from the log, must be empty. Logs under `floorBytes` are not
   * compacted.
   */
  constructor(
    log: SegmentLog,
    floorBytes: number,
    environment: CompactionEnvironment,
    derived: Compactable,
    index: Replayed,
  ) {
    this.#log = log;
    this.#derived = derived;
    this.#replay = new Replay(log, index);
    this.compactor = new Compactor(log, floorBytes, environment);
    this.compactor.watch(derived, () => this.#isBegun ? this.writes.applied : this.#replay.next);
    this.#consider = () => this.compactor.consider(derived, this.writes);
    this.writes = new OrderedWrites(log, this.#consider);
  }

  isOn(log: SegmentLog): boolean {
    return this.#log === log;
  }

  /** Replays the records below `until`, which must never be truncated. @throws {StorageError} */
  catchUp(until: number): Promise<void> {
    return this.#replay.catchUp(until);
  }

  /**
   * Replays the remaining records and makes this projection the log's only writer. `committer`
   * decides when writes are committed; by default the local log does. @throws {StorageError}
   */
  async begin(committer: LogCommitter = localCommitter(this.#log)): Promise<void> {
    if (!this.#isBegun) {
      await this.#replay.catchUp(this.#log.tail);
      this.compactor.begin(this.#derived, this.writes);
    }
    this.#isBegun = true;
    this.writes.begin(committer);
    this.#consider();
  }

  /** Pauses writes until the returned function is called, e.g. while a generation is started. */
  pause(): () => void {
    return this.writes.pause();
  }
}
