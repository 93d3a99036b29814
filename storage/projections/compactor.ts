// Compaction of a derived log (spec/storage.md §14): what is still live below a cut is written
// again above it, then everything below goes. Rules: nothing is removed before what restates it is
// on the device, and on a majority's where there are copies; a write never waits for a pass; a pass
// that cannot finish leaves a longer log.

import type { SegmentLog } from "../log/segment_log.ts";
import { StorageError } from "../storage_error.ts";
import type { OrderedWrites } from "./ordered_writes.ts";
import type { Throttle } from "./throttle.ts";

/** A log is compacted when it holds more than this many times its live bytes. */
const WASTE_FACTOR = 4;

/** Saves an index beside its log. */
export interface Snapshots {
  /** Whether a new snapshot is worth writing. */
  isDue(writes: OrderedWrites): boolean;
  /** Writes one, and calls `step` with the bytes of each part. @throws {StorageError} */
  save(
    writes: OrderedWrites,
    logBytes: () => number,
    step: (bytes: number) => Promise<void>,
  ): Promise<void>;
}

/** What is compacted. */
export interface Compactable {
  /** Absent or `null`: its index is always replayed. */
  readonly snapshots?: Snapshots | null;
  /** Writes again what is live below `cut`; `spend` after each step, stop when aborted. */
  copyBelow(cut: number, spend: (bytes: number) => Promise<void>): Promise<void>;
  /** Whether anything live still lies below `cut`. */
  holdsBelow(cut: number): boolean;
  /** Resolves when nobody reads a record any more that was replaced before the call. */
  readersGone(): Promise<unknown>;
}

/** What the compactions of one broker share. */
export interface CompactionEnvironment {
  readonly pace: Throttle;
  /** Told why a pass of the log called `label` failed; it is tried again when the log has grown. */
  readonly onCompactionFailed: (label: string, error: unknown) => void;
  /** Compact logs larger than this; by default what spec/storage.md §14.1 says. */
  readonly compactionFloorBytes?: number;
}

/** Keeps one log from growing for ever. */
export class Compactor {
  /** Payload bytes of all records of the log. */
  logBytes = 0;
  /** Payload bytes of those that are live. */
  liveBytes = 0;
  /** Passes that removed what they set out to. */
  passes = 0;

  readonly #log: SegmentLog;
  readonly #floorBytes: number;
  readonly #environment: CompactionEnvironment;
  readonly #stop = new AbortController();
  #running: Promise<void> | null = null;
  /** After a pass that failed: size at which the next one is tried. */
  #retryBytes = 0;

  /** `floorBytes`: a smaller log is left alone, unless the environment says otherwise. */
  constructor(log: SegmentLog, floorBytes: number, environment: CompactionEnvironment) {
    this.#log = log;
    this.#floorBytes = environment.compactionFloorBytes ?? floorBytes;
    this.#environment = environment;
  }

  /** Starts a pass, or else a snapshot, if one is due and neither runs. */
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

  /** The log has been read anew: of what was read some may be gone by now. */
  begin(): void {
    this.logBytes = Math.min(this.logBytes, this.#log.bytes);
  }

  /** Resolves when no pass runs. */
  async idle(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  /** Ends a pass at its next step and lets no other begin. */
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
    // Handled below, but not when the log cannot be sealed.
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

/** What comes of `work`, which may wait for others for long. */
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
