// The write path of all log projections (spec/storage.md §13.6, §13.7). Writes submitted in the
// same tick are appended together, share one flush, and are applied in offset order. A write that
// the log rejected or may have lost is never applied.

import type { NewRecord } from "../format/record.ts";
import type { SegmentLog, StagedAppend } from "../log/segment_log.ts";
import type { Done } from "../log/write_loop.ts";
import { StorageError } from "../storage_error.ts";

/** Maximum records that are appended in one batch. */
const MAX_BATCH_RECORDS = 1024;
/** Byte limit of one batch; its last record may exceed it. */
const MAX_BATCH_BYTES = 1024 * 1024;

/** Decides when a log's records are committed. */
export interface LogCommitter {
  /**
   * Resolves when all records below `next` are committed.
   * @throws {StorageError} outcome unknown
   */
  commit(staged: Pick<StagedAppend, "next">): Promise<void>;
  /** Used instead of `commit` if present. It calls `done` later, never before it returns. */
  whenCommitted?(next: number, done: Done): void;
  /**
   * Resolves when all records below `next` would survive a crash or failover, so that the records
   * they supersede can be removed.
   * @throws {StorageError}
   */
  secure(next: number): Promise<void>;
  /**
   * Resolves when the followers that are keeping up have the records below `offset`, or after a
   * few seconds. A follower that still needs a removed record must be rebuilt.
   */
  shipped?(offset: number): Promise<void> | undefined;
}

/** The committer of an unreplicated log. */
export function localCommitter(log: SegmentLog): LogCommitter {
  return {
    commit: (staged) => log.commit(staged),
    whenCommitted: (next, done) => log.whenCommitted(next, done),
    secure: async () => void await log.flush(),
  };
}

/** A write that is appended to the log and then applied to an index. */
export interface Write {
  /** What `prepare` must wait for, and later writes with it; asked again afterwards. Never rejects. */
  waitsFor?(): Promise<void> | null;
  /**
   * Builds the write's record. Called once, in the order of submission. Returns the payload to
   * append at `offset`, or `null` to write nothing; then neither `apply` nor `fail` is called.
   */
  prepare(offset: number): Uint8Array | null;
  /** Called once the record is committed and all earlier ones are applied. */
  apply(offset: number): void;
  /** Called, newest write first, if the record was rejected or its outcome is unknown. */
  fail(error: StorageError): void;
}

interface Batch {
  readonly first: number;
  readonly writes: readonly Write[];
  kept: boolean;
}

interface Waiter {
  readonly target: number;
  readonly done: (failure: StorageError | null) => void;
}

/** Batches and orders the writes of one log, which must have no other writer. */
export class OrderedWrites {
  /** All records below this offset have been applied. */
  applied: number;
  /** Whether a write failed after reaching the log, so that the log may hold unapplied records. */
  hasLostWrites = false;

  readonly #log: SegmentLog;
  readonly #onApplied: () => void;
  #committer: LogCommitter;
  #gathered: Write[] = [];
  /** Batches that are in the log but not yet applied, oldest first. */
  #batches: Batch[] = [];
  #waiters: Waiter[] = [];
  /** The end of the records whose commit failed, which will never be applied, and why. */
  #unapplied: { readonly until: number; readonly failure: StorageError } | null = null;
  /** Another log operation in progress; writes queue until it ends. */
  #busy: Promise<void> | null = null;

  /** All of `log` must be applied already. `onApplied` is called after new writes are applied. */
  constructor(log: SegmentLog, onApplied: () => void) {
    this.#log = log;
    this.applied = log.tail;
    this.#onApplied = onApplied;
    this.#committer = localCommitter(log);
  }

  /** Sets the `committer` that decides when new writes are committed. Replay the log first. */
  begin(committer: LogCommitter): void {
    this.#committer = committer;
    this.#unapplied = null;
    if (this.#batches.length === 0) this.applied = this.#log.tail;
  }

  /** Resolves when the log's records would survive a crash or failover. @throws {StorageError} */
  secure(): Promise<void> {
    return this.#committer.secure(this.#log.tail);
  }

  /** See `LogCommitter.shipped`. */
  async shipped(offset: number): Promise<void> {
    await this.#committer.shipped?.(offset);
  }

  /** Resolves when all earlier writes have been applied or have failed. */
  settled(): Promise<void> {
    return new Promise((resolve) => {
      const prepare = (offset: number): null => {
        this.whenApplied(offset, () => resolve());
        return null;
      };
      this.submit({ prepare, apply() {}, fail() {} });
    });
  }

  /** Pauses writes until the returned function is called, e.g. while a generation is started. */
  pause(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#hold(promise);
    return () => {
      this.#batches.push({ first: this.#log.tail, writes: [], kept: true });
      this.#apply();
      resolve();
    };
  }

  /** Queues a write; it is appended in a microtask, batched with others. */
  submit(write: Write): void {
    this.#gathered.push(write);
    if (this.#gathered.length === 1 && this.#busy === null) {
      this.#log.loop.call(this.#stageGathered);
    }
  }

  /** Calls `done` as soon as all records below `target` are applied, or never will be. */
  whenApplied(target: number, done: (failure: StorageError | null) => void): void {
    if (this.applied >= target) return done(null);
    if (this.#log.failure !== null) return done(this.#log.failure);
    if (this.#unapplied && target <= this.#unapplied.until) return done(this.#unapplied.failure);
    this.#waiters.push({ target, done });
  }

  /**
   * Seals the active segment and resolves to its end offset. `applied` is called at the point where
   * all records below that offset, and none after, have been applied.
   */
  async seal(applied: (failure: StorageError | null) => void): Promise<number> {
    while (this.#busy !== null) await this.#busy;
    const rolling = this.#log.roll();
    this.#hold(rolling.then((cut) => this.whenApplied(cut, applied), () => {}));
    return await rolling;
  }

  readonly #stageGathered = (): void => {
    while (this.#busy === null && this.#gathered.length > 0) this.#stageBatch();
  };

  #stageBatch(): void {
    const first = this.#log.tail;
    const writes: Write[] = [];
    const records: NewRecord[] = [];
    const gathered = this.#gathered;
    let bytes = 0;
    let taken = 0;
    while (
      taken < gathered.length && records.length < MAX_BATCH_RECORDS && bytes < MAX_BATCH_BYTES
    ) {
      const write = gathered[taken]!;
      const needed = write.waitsFor?.();
      if (needed) {
        this.#hold(needed);
        break;
      }
      taken++;
      const payload = write.prepare(first + records.length);
      if (payload === null) continue;
      bytes += payload.length;
      writes.push(write);
      records.push({ payload });
    }
    this.#gathered = gathered.slice(taken);
    if (records.length > 0) this.#stage({ first, writes, kept: false }, records);
  }

  #stage(batch: Batch, records: readonly NewRecord[]): void {
    try {
      const staged = this.#log.stage(records, batch.first);
      if (!(staged instanceof Promise)) return this.#commit(batch);
      this.#hold(staged.then(() => this.#commit(batch), (error) => this.#refused(batch, error)));
    } catch (error) {
      this.#refused(batch, error);
    }
  }

  /** Fails a batch that the log rejected, and the waiters for its offsets. */
  #refused(batch: Batch, error: unknown): void {
    failAll(batch, error);
    this.#settleWaiters(batch.first, storageError(error));
  }

  /** Delays appends until `work` resolves. `work` must not reject. */
  #hold(work: Promise<void>): void {
    const busy: Promise<void> = Promise.all([this.#busy, work]).then(() => {
      if (this.#busy !== busy) return;
      this.#busy = null;
      this.#stageGathered();
    });
    this.#busy = busy;
  }

  #commit(batch: Batch): void {
    this.#batches.push(batch);
    const committer = this.#committer;
    const next = batch.first + batch.writes.length;
    const done: Done<unknown> = (failure) => {
      if (failure !== null) return this.#lost(failure);
      batch.kept = true;
      this.#apply();
    };
    if (committer.whenCommitted !== undefined) committer.whenCommitted(next, done);
    else committer.commit({ next }).then(() => done(null), done);
  }

  #apply(): void {
    let done = 0;
    for (; this.#batches[done]?.kept; done++) {
      const { first, writes } = this.#batches[done]!;
      for (let at = 0; at < writes.length; at++) writes[at]!.apply(first + at);
      this.applied = first + writes.length;
      this.#settleWaiters();
    }
    if (done === 0) return;
    this.#batches.splice(0, done);
    this.#onApplied();
  }

  /** Fails all unapplied batches after a failed commit; their outcome is unknown. */
  #lost(error: unknown): void {
    this.#apply();
    const unsure = this.#batches;
    this.hasLostWrites ||= unsure.length > 0;
    this.#batches = [];
    this.#unapplied = { until: this.#log.tail, failure: storageError(error) };
    for (const batch of unsure.reverse()) failAll(batch, error);
    this.#settleWaiters(this.applied, storageError(error));
  }

  /** Resolves the callers whose offset is applied; fails those waiting for one above `lost`. */
  #settleWaiters(lost = Infinity, failure: StorageError | null = null): void {
    if (this.#waiters.length === 0) return;
    const waiting = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiting) {
      if (waiter.target <= this.applied) waiter.done(null);
      else if (waiter.target > lost) waiter.done(failure);
      else this.#waiters.push(waiter);
    }
  }
}

function failAll({ writes }: Batch, error: unknown): void {
  const failure = storageError(error);
  for (let at = writes.length - 1; at >= 0; at--) writes[at]!.fail(failure);
}

function storageError(error: unknown): StorageError {
  if (error instanceof StorageError) return error;
  return new StorageError("io", String(error), { cause: error });
}
