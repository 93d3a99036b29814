// What everything that is derived from a log has in common: it is read up to where the log is known
// to stay, written to in order once this broker leads, and compacted (spec/storage.md §13, §14).

import type { SegmentLog } from "../log/segment_log.ts";
import { Compactor } from "./compactor.ts";
import type { Compactable, CompactionEnvironment } from "./compactor.ts";
import { localCommitter, OrderedWrites } from "./ordered_writes.ts";
import type { LogCommitter } from "./ordered_writes.ts";
import { Replay } from "./replay.ts";
import type { Replayed } from "./replay.ts";

/** An open log and how far it has been read. */
export class Projection {
  /** For what is derived. */
  readonly writes: OrderedWrites;
  /** Likewise. */
  readonly compactor: Compactor;
  readonly #log: SegmentLog;
  readonly #replay: Replay;
  readonly #consider: () => void;
  #isBegun = false;

  /** `floorBytes`: a smaller log is not compacted. What is derived from it is empty. */
  constructor(
    log: SegmentLog,
    floorBytes: number,
    environment: CompactionEnvironment,
    derived: Compactable,
    index: Replayed,
  ) {
    this.#log = log;
    this.#replay = new Replay(log, index);
    this.compactor = new Compactor(log, floorBytes, environment);
    this.#consider = () => this.compactor.consider(derived, this.writes);
    this.writes = new OrderedWrites(log, this.#consider);
  }

  /** Whether this is the log. */
  isOn(log: SegmentLog): boolean {
    return this.#log === log;
  }

  /** Reads on to `until`, below which nothing is cut any more. @throws {StorageError} */
  catchUp(until: number): Promise<void> {
    return this.#replay.catchUp(until);
  }

  /**
   * Reads any unread records and becomes the only writer. `committer` decides when writes are
   * committed; by default the local log does. @throws {StorageError}
   */
  async begin(committer: LogCommitter = localCommitter(this.#log)): Promise<void> {
    if (!this.#isBegun) {
      await this.#replay.catchUp(this.#log.tail);
      this.compactor.begin();
    }
    this.#isBegun = true;
    this.writes.begin(committer);
    this.#consider();
  }

  /** Nothing is written until the answer is called: a record that is no write comes in between. */
  pause(): () => void {
    return this.writes.pause();
  }
}
