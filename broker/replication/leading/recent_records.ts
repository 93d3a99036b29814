// The leader's latest appends, kept in memory until the followers have them, so that a follower
// that keeps up costs no disk read (spec/replication.md §8.1). Rules: this is only a cache, and
// missing records are read from the log; its size is bounded per log and per broker.

import { RecordRun } from "@felix/storage";
import { MAX_RECORDS } from "../whole_batches.ts";

const MAX_LOG_BYTES = 16 * 1024 * 1024;
const MAX_BROKER_BYTES = 64 * 1024 * 1024;
/** Bytes charged per append for the overhead of its objects. */
const APPEND_BYTES = 512;

/** Bytes of recent records held across all logs of a broker. */
export interface RecentTotal {
  bytes: number;
}

interface Append {
  readonly first: number;
  readonly records: RecordRun;
  readonly bytes: number;
}

/** An in-memory cache of a log's latest consecutive appends, for shipping to followers. */
export class RecentRecords {
  readonly #total: RecentTotal;
  readonly #appends: Append[] = [];
  #bytes = 0;

  constructor(total: RecentTotal) {
    this.#total = total;
  }

  /** The oldest offset that is held; `Infinity` when there is none. */
  get first(): number {
    return this.#appends[0]?.first ?? Infinity;
  }

  /** Takes the next append, and drops the oldest ones while a bound is exceeded. */
  add(first: number, records: RecordRun): void {
    const last = this.#appends.at(-1);
    if (last !== undefined && last.first + last.records.length !== first) this.dropBelow(Infinity);
    const bytes = APPEND_BYTES + records.size;
    this.#appends.push({ first, records, bytes });
    this.#bytes += bytes;
    this.#total.bytes += bytes;
    this.#dropWhile(() => this.#bytes > MAX_LOG_BYTES || this.#total.bytes > MAX_BROKER_BYTES);
  }

  /** Returns about `maxBytes` of cached appends from offset `from`; `null` if none begins there. */
  read(from: number, maxBytes: number): RecordRun | null {
    const appends = this.#appends;
    const runs: RecordRun[] = [];
    let at = appends.findIndex(({ first }) => first === from);
    for (let bytes = 0; at >= 0 && at < appends.length && bytes < maxBytes; at++) {
      const { first, records } = appends[at]!;
      if (first + records.length - from > MAX_RECORDS) break;
      runs.push(records);
      bytes += records.bodyBytes + records.extensionBytes;
    }
    return runs.length === 0 ? null : RecordRun.join(runs);
  }

  /** Drops the appends that end at or before `offset`. */
  dropBelow(offset: number): void {
    this.#dropWhile(({ first, records }) => first + records.length <= offset);
  }

  #dropWhile(isDropped: (append: Append) => boolean): void {
    let count = 0;
    for (const append of this.#appends) {
      if (!isDropped(append)) break;
      this.#bytes -= append.bytes;
      this.#total.bytes -= append.bytes;
      count++;
    }
    if (count > 0) this.#appends.splice(0, count);
  }
}
