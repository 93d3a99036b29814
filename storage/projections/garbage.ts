// Tells whether a compacted log holds a replaced or deleted record (spec/storage.md §14.5), from
// the number of its records and of its live entries. Nothing is stored, so a restart or failover
// neither loses a deadline nor causes a compaction.

import { RecordKind } from "../format/record.ts";
import type { SegmentLog } from "../log/segment_log.ts";

/** The records of a log that need no erasing, as the state derived from it counts them. */
export interface KeptRecords {
  /** Number of live records. */
  readonly size: number;
  /** Number of replaced records that hold nothing of a user's. */
  readonly harmlessRecords?: number;
}

/** What reading a record has shown. */
interface ReadRecord {
  readonly timestampMicros: number;
  readonly isStart: boolean;
}

/** The garbage of one log. Each method's `next` is the offset up to which `kept` has the log. */
export class Garbage {
  readonly #log: SegmentLog;
  readonly #kept: KeptRecords;
  /** By offset: the log's first record, and those at which a generation begins. */
  readonly #read = new Map<number, ReadRecord>();

  constructor(log: SegmentLog, kept: KeptRecords) {
    this.#log = log;
    this.#kept = kept;
  }

  /** Whether there is garbage. An unread record that begins a generation does not count. */
  exists(next: number): boolean {
    const unused = this.#unusedRecords(next);
    if (unused <= 0) return false;
    const starts = this.#starts(next).filter((at) => this.#read.get(at)?.isStart !== false);
    return unused > starts.length;
  }

  /**
   * Whether there is garbage, and the log begins with an old record. Copies are new records, so
   * compaction passes through a log at most once in its share of the deadline.
   */
  isDue(next: number): boolean {
    const first = this.#read.get(this.#log.base);
    if (first === undefined || !this.exists(next)) return false;
    return this.#log.erasure?.isDue("compaction", first.timestampMicros) === true;
  }

  /**
   * The offset of a record that must be read before `isDue` can be trusted. The history alone will
   * not do: a generation has no start record on an empty log, nor in the journals of 0.1.0.
   */
  unread(next: number): number | undefined {
    if (this.#unusedRecords(next) <= 0) return undefined;
    return [this.#log.base, ...this.#starts(next)].find((at) => !this.#read.has(at));
  }

  /** Reads the record that `unread` has named. @throws {StorageError} */
  async read(offset: number): Promise<void> {
    const { records } = await this.#log.readSome(offset, { maxRecords: 1 });
    const { timestampMicros, kind } = records[0]!;
    this.#read.set(offset, { timestampMicros, isStart: kind === RecordKind.generationStart });
    for (const at of this.#read.keys()) if (at < this.#log.base) this.#read.delete(at);
  }

  #unusedRecords(next: number): number {
    const { size, harmlessRecords = 0 } = this.#kept;
    return next - this.#log.base - size - harmlessRecords;
  }

  #starts(next: number): number[] {
    const { base, generations } = this.#log;
    const starts = generations.history.map(({ start }) => start);
    return starts.filter((start) => base <= start && start < next);
  }
}
