// The keyed state built from a stream's commit records (spec/semantics.md §5.3). Each read first
// catches up with the offset visible to readers, so an event is never visible before its state
// changes. Keys are in memory and values in the log; state is lost when retention removes its
// commit.

import { decodeCommitBody } from "../format/commit_body.ts";
import type { CommitOperation } from "../format/commit_body.ts";
import { RecordKind } from "../format/record.ts";
import type { LogRecord } from "../format/record.ts";
import type { SegmentLog } from "../log/segment_log.ts";
import { StorageError, TrimmedError } from "../storage_error.ts";

/** A key's value and version. */
export interface StateValue {
  /** `null` if the key has no value. */
  readonly value: Uint8Array | null;
  /** Offset of the commit record that wrote the value; `null` if the key has no value. */
  readonly version: number | null;
  /** Offset of the newest commit record that this result reflects; `null` if there is none. */
  readonly asOf: number | null;
}

/**
 * The keyed state derived from one log's commit records. Records that `get` has applied must never
 * be truncated.
 */
export class CommitState {
  readonly #log: SegmentLog;
  /** Offset of the commit record that last wrote each key, oldest first. */
  readonly #versions = new Map<string, number>();
  /** The log's base offset at the last cleanup of keys whose records retention had removed. */
  #base = 0;
  /** All records below this offset have been applied. */
  #next = 0;
  #asOf = -1;
  #reading: Promise<void> | null = null;

  /** Reads nothing from `log` before the first `get`. */
  constructor(log: SegmentLog) {
    this.#log = log;
  }

  /** The value of `key` after applying the records below `until`. @throws {StorageError} */
  async get(key: string, until: number): Promise<StateValue> {
    for (;;) {
      try {
        while (this.#next < until) {
          await (this.#reading ??= this.#readOn(until).finally(() => this.#reading = null));
        }
        return await this.#lookUp(key);
      } catch (error) {
        // Retention removed the record during the read; retry.
        if (!(error instanceof TrimmedError)) throw error;
      }
    }
  }

  async #readOn(until: number): Promise<void> {
    const log = this.#log;
    const from = Math.max(this.#next, log.base);
    if (from >= until || log.landmarks.commit < from) {
      this.#next = until;
      return;
    }
    const { records, next } = await log.read(from, { until });
    if (next === from) throw this.#unreadable(from);
    for (const record of records) {
      if (record.kind !== RecordKind.commit) continue;
      for (const { op, key } of this.#operationsOf(record)) {
        this.#versions.delete(key);
        if (op === "put") this.#versions.set(key, record.offset);
      }
      this.#asOf = record.offset;
    }
    this.#next = next;
  }

  async #lookUp(key: string): Promise<StateValue> {
    if (this.#base < this.#log.base) this.#forgetBelow(this.#log.base);
    const asOf = this.#asOf < this.#base ? null : this.#asOf;
    const version = this.#versions.get(key) ?? -1;
    if (version < this.#base) return { value: null, version: null, asOf };
    const { records: [record] } = await this.#log.read(version, { maxBytes: 1 });
    const last = record && this.#operationsOf(record).findLast((each) => each.key === key);
    if (last?.op !== "put") throw this.#unreadable(version);
    return { value: last.value, version, asOf };
  }

  #forgetBelow(base: number): void {
    this.#base = base;
    for (const [key, version] of this.#versions) {
      if (version >= base) break;
      this.#versions.delete(key);
    }
  }

  #operationsOf({ offset, payload }: LogRecord): readonly CommitOperation[] {
    const body = decodeCommitBody(payload);
    if (typeof body === "string") throw this.#unreadable(offset);
    return body.operations;
  }

  #unreadable(offset: number): StorageError {
    const { failure, label } = this.#log;
    return failure ?? new StorageError("corruption", `${label}: offset ${offset} cannot be read`);
  }
}
