// Applies a group's subject filters (spec/semantics.md §8.13): reads ahead through the key index,
// and finishes the records between the matches by the range. Rule: the group delivers no new record
// at or beyond `position`.

import { TrimmedError } from "@felix/storage";
import { blockMatcher } from "../../stream/subject_readers.ts";
import type { GroupShard } from "../shared/group_types.ts";
import type { GroupTracker } from "./group_tracker.ts";

/** Without a poll that needs more, the scan stops this many unfinished matches ahead. */
const MAX_MATCHES_AHEAD = 65_536;

/** The scan of one group's tracker, under one set of filters. */
export class FilterScan {
  /** Whether a record's key and headers have a subject that the group receives. */
  readonly matches: (block: Uint8Array) => boolean;
  /** The records below this offset that do not match are finished. */
  position: number;
  readonly #on: GroupShard;
  readonly #tracker: GroupTracker;
  readonly #subjects: readonly string[];
  #reading: Promise<void> | null = null;
  #isStopped = false;

  constructor(on: GroupShard, tracker: GroupTracker, subjects: readonly string[]) {
    this.#on = on;
    this.#tracker = tracker;
    this.#subjects = subjects;
    this.matches = blockMatcher(subjects);
    this.position = tracker.committed;
  }

  /** Whether a poll has run out of records, and the rest of the log may hold more. */
  get isNeeded(): boolean {
    return this.#isBehind && this.#tracker.needsRecords(this.position);
  }

  /** Whether `read` would make the group's lag more exact, within its memory bound. */
  get mayReadAhead(): boolean {
    return this.#isBehind && this.#tracker.countUnfinished(this.position) < MAX_MATCHES_AHEAD;
  }

  /** Scans one more page. Concurrent calls share it. @throws {StorageError} */
  read(): Promise<void> {
    return this.#reading ??= this.#readPage().finally(() => {
      this.#reading = null;
    });
  }

  /** Ends the scan, because the filters or the tracker were replaced. */
  stop(): void {
    this.#isStopped = true;
  }

  get #isBehind(): boolean {
    return !this.#isStopped && this.position < this.#on.shard.tail;
  }

  async #readPage(): Promise<void> {
    const { shard, pages } = this.#on;
    const tracker = this.#tracker;
    const { tail } = shard;
    let from = tracker.unfinishedFrom(Math.max(this.position, shard.base));
    if (from >= tail) {
      this.position = tail;
      return;
    }
    try {
      const { offsets, next } = await pages.matching(from, tail, this.#subjects, this.matches);
      if (this.#isStopped) return;
      for (const offset of offsets) {
        tracker.passOver(from, offset);
        from = offset + 1;
      }
      tracker.passOver(from, next);
      this.position = next;
    } catch (error) {
      // Retention removed the records before they were read. The next read starts after them.
      if (!(error instanceof TrimmedError) || from >= shard.base) throw error;
    }
  }
}
