// Searches a durable shard for a record with certain subjects, from an offset to the end of its log
// (spec/semantics.md §5.5). Rule: uncommitted records count. The disk is read ahead of the
// decision, which then needs only the records in memory.

import { StorageError, TrimmedError } from "@felix/storage";
import { blockOf } from "../stream/event_of.ts";
import { recordsAt } from "../stream/record_batch.ts";
import type { ShardLog } from "../stream/shard_log.ts";
import type { StreamShard } from "../stream/stream_shard.ts";
import { blockMatcher } from "../stream/subject_readers.ts";

/**
 * Why the subjects are not known to be unchanged: a record matches, retention has removed records
 * after the position, a failover has lost records before it, or it belongs to another stream.
 */
export type Change = "changed" | "removed" | "diverged" | "recreated";

export class ChangeSearch {
  readonly #shard: StreamShard;
  readonly #log: ShardLog;
  readonly #subjects: readonly string[];
  readonly #matches: (block: Uint8Array) => boolean;
  /** The offset of the match, or else the offset from which the log has not been searched. */
  #next: number;
  #found: Change | null;

  /** `doubt` is set if offset `since` was not read from this log. */
  constructor(
    shard: StreamShard,
    log: ShardLog,
    subjects: readonly string[],
    since: number,
    doubt: Change | null,
  ) {
    this.#shard = shard;
    this.#log = log;
    this.#subjects = subjects;
    this.#matches = blockMatcher(subjects);
    this.#next = since;
    this.#found = doubt ?? (since > log.tail ? "diverged" : null);
  }

  /** The offset that the search has reached. */
  get next(): number {
    return this.#next;
  }

  /** Whether `readPage` must be called before `finish`. */
  get needsDisk(): boolean {
    const inMemoryFrom = this.#log.hasDroppedAppends ? this.#log.tail : this.#shard.oldest;
    return this.#found === null && this.#next < inMemoryFrom;
  }

  /** Disregards the records below `offset`. */
  skipTo(offset: number): void {
    if (offset <= this.#next) return;
    this.#next = offset;
    if (this.#found === "changed") this.#found = null;
  }

  /** Searches the next page of the log. Calls must not overlap. @throws {StorageError} */
  async readPage(): Promise<void> {
    if (this.#noteRemoval()) return;
    const log = this.#log;
    const from = Math.max(this.#next, log.base);
    const until = log.tail;
    try {
      const { records, next } = await log.readRecords(from, { until, subjects: this.#subjects });
      if (next === from && from < until) throw new StorageError("busy", "the log was truncated");
      const match = records.find((record) => this.#matches(blockOf(record)));
      this.#next = match?.offset ?? next;
      if (match !== undefined) this.#found = "changed";
    } catch (error) {
      if (!(error instanceof TrimmedError)) throw error;
      this.#found = "removed";
    }
  }

  /** Searches the records in memory. Returns `null` if the subjects are unchanged. */
  finish(): Change | null {
    if (this.#found !== null || this.#noteRemoval()) return this.#found;
    const next = this.#next;
    const batches = [...this.#shard.recentFrom(next, Infinity), ...this.#log.pendingEnvelopes()];
    const hasMatch = batches.some(({ base, count, blocks }) =>
      blocks !== null &&
      recordsAt(blocks, 0, count).some((block, at) => base + at >= next && this.#matches(block))
    );
    return hasMatch ? "changed" : null;
  }

  /** Ends the search if a record that it has yet to examine is gone. Returns whether it did. */
  #noteRemoval(): boolean {
    if (this.#next >= this.#shard.eventsStart) return false;
    this.#found = "removed";
    return true;
  }
}
