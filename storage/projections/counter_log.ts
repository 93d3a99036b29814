// One shard of a cache's counters, as a projection of its log (spec/storage.md §13.2,
// spec/semantics.md §7). Each key's sum equals the total of its committed adds, across restarts and
// compactions, and always fits in 64 bits.

import { decodeCounterRecord, encodeCounterRecord } from "../format/counter_record.ts";
import { RecordKind } from "../format/record.ts";
import type { LogRecord } from "../format/record.ts";
import type { SegmentLog } from "../log/segment_log.ts";
import { StorageError } from "../storage_error.ts";
import type { Compactable, CompactionEnvironment } from "./compactor.ts";
import type { Write } from "./ordered_writes.ts";
import { Projection } from "./projection.ts";

/** A smaller log is not compacted (spec/storage.md §14.1). */
const FLOOR_BYTES = 64 * 1024;
const MIN_SUM = -(2n ** 63n);
const MAX_SUM = 2n ** 63n - 1n;
/** Checkpoints that one step of a compaction writes. */
const CHECKPOINTS_PER_STEP = 64;

interface Counter {
  sum: bigint;
  /** Offset of the oldest record that the sum needs. */
  since: number;
  /** Payload size of one record of this key. */
  readonly bytes: number;
}

/** A shard of counters on a log; made by `CounterLog.open`. */
export class CounterLog implements Compactable {
  readonly #log: SegmentLog;
  readonly #counters = new Map<string, Counter>();
  /** Each key's newest write that is in the log but not applied yet. */
  readonly #staged = new Map<string, CounterWrite>();
  /** Keeps the sums in sync with the log. */
  readonly projection: Projection;

  private constructor(log: SegmentLog, environment: CompactionEnvironment) {
    this.#log = log;
    this.projection = new Projection(log, FLOOR_BYTES, environment, this, {
      replay: (record) => this.#read(record),
      clear: () => this.#clear(),
    });
  }

  /**
   * Builds the sums of an open log, which must have no other writer. Throws `StorageError`
   * `corruption` for an invalid record.
   */
  static async open(log: SegmentLog, environment: CompactionEnvironment): Promise<CounterLog> {
    const counters = new CounterLog(log, environment);
    await counters.projection.begin();
    return counters;
  }

  /** Creates the counters of a follower's log. They serve nothing until `projection.begin`. */
  static follow(log: SegmentLog, environment: CompactionEnvironment): CounterLog {
    return new CounterLog(log, environment);
  }

  /** Number of keys that were ever added to. */
  get size(): number {
    return this.#counters.size;
  }

  /** Number of compactions that removed something. */
  get compactions(): number {
    return this.projection.compactor.passes;
  }

  /** The sum of a key; `null`: never added to. */
  get(key: string): bigint | null {
    return this.#counters.get(key)?.sum ?? null;
  }

  /** The sum of a key after all earlier adds; waits for them to commit. */
  getInOrder(key: string): Promise<bigint | null> {
    return new Promise((resolve, reject) => {
      const prepare = (): null => {
        const staged = this.#staged.get(key);
        if (staged === undefined) resolve(this.get(key));
        else staged.onSettled((error) => error === null ? resolve(staged.sum) : reject(error));
        return null;
      };
      this.projection.writes.submit({ prepare, apply() {}, fail() {} });
    });
  }

  /**
   * Adds to a key and resolves to the new sum once committed. On a 64-bit overflow, writes nothing
   * and resolves to `null`. Rejects with a `StorageError`.
   */
  add(key: string, delta: bigint): Promise<bigint | null> {
    try {
      this.#log.checkSpace(key.length);
    } catch (error) {
      return Promise.reject(error);
    }
    return this.#write(key, delta);
  }

  /** Resolves when no compaction runs. */
  compacted(): Promise<void> {
    return this.projection.compactor.idle();
  }

  /** Stops compaction. The caller closes the log. */
  close(): Promise<void> {
    return this.projection.compactor.stop();
  }

  /** Appends a checkpoint for each sum that needs records below `cut`. For compaction. */
  async copyBelow(cut: number, spend: (bytes: number) => Promise<void>): Promise<void> {
    const below = [...this.#counters].filter(([, { since }]) => since < cut);
    for (let at = 0; at < below.length; at += CHECKPOINTS_PER_STEP) {
      const step = below.slice(at, at + CHECKPOINTS_PER_STEP);
      await Promise.all(step.map(([key]) => this.#write(key, null)));
      await spend(step.reduce((bytes, [, counter]) => bytes + counter.bytes, 0));
    }
  }

  /** Whether any sum needs records below `cut`. For compaction. */
  holdsBelow(cut: number): boolean {
    for (const { since } of this.#counters.values()) if (since < cut) return true;
    return false;
  }

  /** Resolves immediately: sums are in memory, so no read uses the log. For compaction. */
  readersGone(): Promise<unknown> {
    return Promise.resolve();
  }

  #write(key: string, delta: bigint | null): Promise<bigint | null> {
    return new Promise((resolve, reject) => {
      const newest = (): bigint => this.#staged.get(key)?.sum ?? this.#counters.get(key)?.sum ?? 0n;
      const apply = (write: CounterWrite, offset: number): void => {
        const restated = delta === null;
        this.#take(key, write.sum, offset, restated, write.bytes);
      };
      this.projection.writes.submit(
        new CounterWrite({ key, delta, newest, apply, staged: this.#staged, resolve, reject }),
      );
    });
  }

  #clear(): void {
    this.#counters.clear();
    this.projection.compactor.logBytes = 0;
    this.projection.compactor.liveBytes = 0;
  }

  #read(record: LogRecord): void {
    const { kind, payload, offset } = record;
    if (kind === RecordKind.generationStart) return;
    const change = decodeCounterRecord(payload);
    if (typeof change === "string") {
      const where = `${this.#log.label}: offset ${offset}`;
      throw new StorageError("corruption", `${where} is not a valid counter record: ${change}`);
    }
    const { key, op, amount } = change;
    const sum = op === "checkpoint" ? amount : (this.get(key) ?? 0n) + amount;
    this.#take(key, sum, offset, op === "checkpoint", payload.length);
  }

  #take(key: string, sum: bigint, offset: number, restated: boolean, bytes: number): void {
    this.projection.compactor.logBytes += bytes;
    const counter = this.#counters.get(key);
    if (counter === undefined) {
      this.#counters.set(key, { sum, since: offset, bytes });
      this.projection.compactor.liveBytes += bytes;
      return;
    }
    counter.sum = sum;
    if (restated) counter.since = offset;
  }
}

interface CounterRequest {
  readonly key: string;
  /** `null`: a checkpoint of the sum. */
  readonly delta: bigint | null;
  /** The key's sum including staged writes. */
  readonly newest: () => bigint;
  readonly apply: (write: CounterWrite, offset: number) => void;
  readonly staged: Map<string, CounterWrite>;
  readonly resolve: (sum: bigint | null) => void;
  readonly reject: (error: StorageError) => void;
}

/** One pending write to a counter log. */
class CounterWrite implements Write {
  /** The key's sum after this write. */
  sum = 0n;
  /** Payload size. */
  bytes = 0;
  readonly #request: CounterRequest;
  #previous: CounterWrite | null = null;
  #settled = false;
  #listeners: ((error: StorageError | null) => void)[] | null = null;

  constructor(request: CounterRequest) {
    this.#request = request;
  }

  /** Calls `listener` once the write commits, or with the error if it fails. */
  onSettled(listener: (error: StorageError | null) => void): void {
    (this.#listeners ??= []).push(listener);
  }

  prepare(): Uint8Array | null {
    const { key, delta, newest, staged, resolve } = this.#request;
    this.sum = newest() + (delta ?? 0n);
    if (this.sum < MIN_SUM || this.sum > MAX_SUM) {
      resolve(null);
      return null;
    }
    this.#previous = staged.get(key) ?? null;
    staged.set(key, this);
    const payload = encodeCounterRecord(
      delta === null
        ? { op: "checkpoint", key, amount: this.sum }
        : { op: "delta", key, amount: delta },
    );
    this.bytes = payload.length;
    return payload;
  }

  apply(offset: number): void {
    this.#settle(null);
    this.#request.apply(this, offset);
    this.#request.resolve(this.sum);
  }

  fail(error: StorageError): void {
    this.#settle(error);
    const { staged, key, reject } = this.#request;
    const previous = this.#previous;
    if (previous !== null && !previous.#settled) staged.set(key, previous);
    reject(error);
  }

  #settle(error: StorageError | null): void {
    const { staged, key } = this.#request;
    this.#settled = true;
    if (staged.get(key) === this) staged.delete(key);
    this.#listeners?.forEach((listener) => listener(error));
  }
}
