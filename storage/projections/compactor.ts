// Log compaction (spec/storage.md §14): the live records below a cut offset are appended again,
// then everything below the cut is removed. Nothing is removed until the new records are fsynced,
// on a majority if the log is replicated. Writes never wait for a pass, and an unfinished pass only
// leaves a longer log.

import type { SegmentLog } from "../log/segment_log.ts";
import { StorageError } from "../storage_error.ts";
import type { OrderedWrites } from "./ordered_writes.ts";
import type { Throttle } from "./throttle.ts";

/** A log is compacted when it holds more than this many times its live bytes. */
const WASTE_FACTOR = 4;

/** Saves snapshots of a projection's index next to its log. */
export interface Snapshots {
  /** Whether a new index snapshot is worth writing. */
  isDue(writes: OrderedWrites): boolean;
  /** Writes a snapshot, calling `step` with the size of each part. @throws {StorageError} */
  save(
    writes: OrderedWrites,
    logBytes: () => number,
    step: (bytes: number) => Promise<void>,
  ): Promise<void>;
}

/** State derived from a log, such as a cache's index, that lets the log be compacted. */
export interface Compactable {
  /** Saves index snapshots. If absent or `null`, the index is always rebuilt by replay. */
  readonly snapshots?: Snapshots | null;
  /**
   * Re-appends the live records below `cut`. After each step it calls `spend`, which throttles the
   * work and rejects if compaction is stopped.
   */
  copyBelow(cut: number, spend: (bytes: number) => Promise<void>): Promise<void>;
  /** Whether any record that is still needed lies below `cut`, where compaction will trim. */
  holdsBelow(cut: number): boolean;
  /** Resolves once the reads now in flight have ended. They may still need replaced records. */
  readersGone(): Promise<unknown>;
}

/** The resources shared by a broker's compactions. */
export interface CompactionEnvironment {
  readonly pace: Throttle;
  /** Called when compacting the log `label` fails. It is retried once the log has grown. */
  readonly onCompactionFailed: (label: string, error: unknown) => void;
  /** The size above which a log is compacted; for the default, see spec/storage.md §14.1. */
  readonly compactionFloorBytes?: number;
}

export class Compactor {
  /** Payload bytes of all records of the log. */
  logBytes = 0;
  /** Payload bytes of the live records. */
  liveBytes = 0;
  /** Number of completed compactions. */
  passes = 0;

  readonly #log: SegmentLog;
  readonly #floorBytes: number;
  readonly #environment: CompactionEnvironment;
  readonly #stop = new AbortController();
  #running: Promise<void> | null = null;
  /** After a compaction has failed, the log size at which it is tried again. */
  #retryBytes = 0;

  /** Logs below `floorBytes` are not compacted; the environment may override it. */
  constructor(log: SegmentLog, floorBytes: number, environment: CompactionEnvironment) {
    this.#log = log;
    this.#floorBytes = environment.compactionFloorBytes ?? floorBytes;
    this.#environment = environment;
  }

  /** Starts a compaction if one is due, else an index snapshot if due; only one runs at a time. */
  consider(target: Compactable, writes: OrderedWrites): void {
    if (this.#running !== null || this.#stop.signal.aborted) return;
    const { logBytes, liveBytes } = this;
    const isWasteful = logBytes > this.#floorBytes && logBytes > WASTE_FACTOR * liveBytes;
    const { snapshots } = target;
    if (isWasteful && logBytes >= this.#retryBytes) {
      this.#running = this.#run(target, writes, () => this.#compact(target, writes));
    } else if (snapshots?.isDue(writes)) {
      this.#running = this.#run(target, writes, () => this.#snapshot(snapshots, writes));
    }
  }

  /** After a replay, caps `logBytes` at the log's size, as it may have been trimmed meanwhile. */
  begin(): void {
    this.logBytes = Math.min(this.logBytes, this.#log.bytes);
  }

  /** Resolves when no compaction pass or snapshot is running. */
  async idle(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  /** Stops a running compaction at its next step and prevents new ones. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.idle();
  }

  async #run(target: Compactable, writes: OrderedWrites, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const closed = error instanceof StorageError && error.code === "closed";
      if (!closed) this.#environment.onCompactionFailed(this.#log.label, error);
    } finally {
      this.#running = null;
    }
    this.consider(target, writes);
  }

  async #compact(target: Compactable, writes: OrderedWrites): Promise<void> {
    this.#retryBytes = this.logBytes + this.#floorBytes;
    if (!await this.#pass(target, writes)) return;
    this.#retryBytes = 0;
    this.passes++;
  }

  #snapshot(snapshots: Snapshots, writes: OrderedWrites): Promise<void> {
    const { signal } = this.#stop;
    const { pace } = this.#environment;
    return snapshots.save(writes, () => this.logBytes, async (bytes) => {
      await Promise.all([pace.spend(bytes, signal), pace.rest(signal)]);
      if (signal.aborted) throw stopped();
    });
  }

  async #pass(target: Compactable, writes: OrderedWrites): Promise<boolean> {
    const { signal } = this.#stop;
    const below = Promise.withResolvers<number>();
    // Avoid an unhandled rejection if `seal` throws before this promise is awaited.
    below.promise.catch(() => {});
    const cut = await writes.seal((failure) => {
      if (failure === null) below.resolve(this.logBytes);
      else below.reject(failure);
    });
    const bytesBelow = await below.promise;
    await target.copyBelow(cut, async (bytes) => {
      await this.#environment.pace.spend(bytes, signal);
      if (signal.aborted) throw stopped();
    });
    if (target.holdsBelow(cut)) return false;
    await unlessAborted(writes.secure(), signal);
    await target.readersGone();
    await this.#log.trimBefore(cut);
    this.logBytes -= bytesBelow;
    return true;
  }
}

function stopped(): StorageError {
  return new StorageError("closed", "the compaction was stopped");
}

/** Awaits `work`, which may wait long for other replicas, but rejects on abort. */
async function unlessAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  const { promise, reject } = Promise.withResolvers<void>();
  const stop = (): void => reject(stopped());
  if (signal.aborted) stop();
  signal.addEventListener("abort", stop);
  try {
    await Promise.race([promise, work]);
  } finally {
    signal.removeEventListener("abort", stop);
  }
}
