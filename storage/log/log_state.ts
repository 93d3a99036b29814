// The state of an open log, shared by the files in this folder. Together, `sealed` and `active`
// cover every offset in [base, tail) exactly once, in order (README S1).

import { StorageError, TrimmedError } from "../storage_error.ts";
import type { Generations } from "./metadata/generations.ts";
import { GroupCommit } from "./group_commit.ts";
import { Landmarks } from "./metadata/landmarks.ts";
import type { MarkFile } from "./metadata/mark_file.ts";
import type { ProducerTable } from "../producers/producer_table.ts";
import type { ActiveSegment, Segment } from "./segment.ts";
import type { LogEnvironment } from "./settings.ts";

export class LogState {
  /** The sealed (read-only) segments, oldest first. Each holds at least one record. */
  sealed: Segment[];
  active: ActiveSegment;
  /** Segments that are no longer readable and await unlinking, oldest first. */
  condemned: Segment[] = [];
  /** The error that failed the log; cleared only by reopening it. */
  failure: StorageError | null = null;
  /** The error of the first read that hit corruption or an I/O error. */
  readFailure: StorageError | null = null;
  /** Why the disk refused the latest append, if it did. */
  writeFailure: StorageError | null = null;
  closed = false;
  /** Id of the next segment file; no id is used twice while the log is open. */
  nextId: number;
  /** Changes with each truncation or reset, so that a concurrent read can detect it. */
  cuts = 0;
  /** The fsync in progress on the active file. */
  syncing: Promise<void> | null = null;
  /** The roll or truncation in progress; no sync may start during it. */
  restructuring: Promise<void> | null = null;
  /** Open backup snapshots. No record at or after a snapshot's position may be removed. */
  readonly readers: Set<{ readonly position: number }> = new Set();
  readonly commits: GroupCommit;
  /** Idempotent-producer state; `null` if the log was opened without tracking it. */
  producers: ProducerTable | null = null;
  /** The log's newest trim record and newest atomic commit (an event with state changes). */
  landmarks: Landmarks = new Landmarks();
  /** The generation history, ballot and commit offset; set when the log is opened. */
  generations!: Generations;

  /** All bytes of the given segments must already be fsynced. */
  constructor(
    readonly label: string,
    readonly directory: string,
    readonly environment: LogEnvironment,
    readonly mark: MarkFile,
    sealed: Segment[],
    active: ActiveSegment,
  ) {
    this.sealed = sealed;
    this.active = active;
    this.nextId = active.id + 1;
    this.commits = new GroupCommit(
      active.next,
      (isForOne) => this.sync(isForOne),
      environment.syncPolicy ?? environment.pace,
    );
  }

  /** Offset of the next record. */
  get tail(): number {
    return this.active.next;
  }

  /** The oldest offset that can be read; the tail when there is none. */
  get base(): number {
    return this.sealed[0]?.base ?? this.active.base;
  }

  /** The offset below which a durable, committed trim hides the records; 0 if none does. */
  get hiddenBelow(): number {
    return this.landmarks.hiddenBelow(Math.min(this.commits.durable, this.generations.floor));
  }

  /** Bytes of all segment files. */
  get bytes(): number {
    let sum = this.active.bytes;
    for (const segment of this.sealed) sum += segment.bytes;
    return sum;
  }

  /** End of the readable offsets: the tail, or the durable offset if the log has failed. */
  get readable(): number {
    return this.failure === null ? this.tail : Math.min(this.tail, this.commits.durable);
  }

  /** Throws if the log is closed or has failed. */
  check(): void {
    if (this.closed) throw new StorageError("closed", `${this.label}: the log is closed`);
    if (this.failure !== null) throw this.failure;
  }

  /** Permanently fails the log, because its on-disk state can no longer be trusted. */
  poison(what: string, cause: unknown): StorageError {
    const reason = cause instanceof Error ? cause.message : String(cause);
    this.failure ??= new StorageError("sync_failed", `${this.label}: ${what}: ${reason}`, {
      cause,
    });
    this.commits.fail(this.failure);
    return this.failure;
  }

  /**
   * Fails the log unless `held`. `rule` starts with the invariant's number in spec/storage.md §20.
   * Only for conditions that no input from a peer or a disk can break.
   */
  invariant(held: boolean, rule: string): void {
    if (!held) throw this.poison("an invariant is violated", rule);
  }

  /** Remembers that the disk refused an append. */
  noteWriteFailure(reason: unknown): void {
    if (reason instanceof StorageError && ["full", "io"].includes(reason.code)) {
      this.writeFailure = reason;
    }
  }

  /** Remembers and reports that stored records cannot be read. */
  noteReadFailure(reason: StorageError): void {
    if (this.readFailure !== null || !["corruption", "io"].includes(reason.code)) return;
    this.readFailure = reason;
    this.environment.warn?.(`a log cannot be read: ${reason.message}`);
  }

  /** Rolls back a failed, possibly partial write by truncating the file. @throws {StorageError} */
  takeBack(reason: unknown): void {
    const { active, environment } = this;
    environment.counters.writeFailed(reason);
    this.noteWriteFailure(reason);
    // After a `busy` error, skip the rollback: nothing was written, and truncating would fail too.
    if (reason instanceof StorageError && reason.code === "busy") return;
    try {
      active.file.truncate(active.bytes);
    } catch {
      throw this.poison("a failed write could not be rolled back", reason);
    }
  }

  /** The segment that holds `offset`, which lies in [base, tail). */
  segmentOf(offset: number): Segment {
    const { sealed, active } = this;
    if (offset >= active.base) return active;
    let low = 0;
    let high = sealed.length;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (sealed[middle]!.base <= offset) low = middle;
      else high = middle;
    }
    return sealed[low]!;
  }

  /** Drops the producer state and the trim and commit positions below the log's base offset. */
  forgetRemoved(): void {
    this.producers?.forgetBelow(this.base);
    this.landmarks.forgetBelow(this.base);
  }

  /** Throws `TrimmedError` for an offset below the base. */
  checkHeld(offset: number): void {
    if (offset < this.base) throw new TrimmedError(this.label, offset, this.base);
  }

  /**
   * Fsyncs all writes so far and resolves to the durable offset. A failure poisons the log.
   * `isForOne`: the flush serves a single waiter, so it may run inline.
   */
  async sync(isForOne = false): Promise<number> {
    while (this.restructuring !== null) await this.restructuring;
    this.check();
    this.invariant(this.syncing === null, "I13: one sync runs at a time");
    const { active, environment } = this;
    const { id, next, bytes } = active;
    if (next <= this.commits.durable) return next;
    const appends = next - this.commits.durable;
    const { syncPolicy = environment.pace, nowMicros } = environment;
    const began = nowMicros();
    try {
      const heldUp = isForOne && syncPolicy?.isQuick === true &&
        active.file.syncDataNow?.() === true;
      if (!heldUp) await (this.syncing = active.file.syncData());
      syncPolicy?.took(nowMicros() - began, heldUp);
    } catch (error) {
      environment.counters.syncFailures++;
      throw this.poison("an fsync failed", error);
    } finally {
      this.syncing = null;
    }
    environment.counters.syncs++;
    environment.counters.syncedRecords += appends;
    this.mark.advance({ segment: id, syncedBytes: bytes });
    return next;
  }

  /** Runs a roll or truncation, mutually exclusive with syncs. */
  async restructure<Result>(work: () => Promise<Result>): Promise<Result> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.restructuring = promise;
    try {
      // A sync failure is reported to that sync's caller.
      await this.syncing?.catch(() => {});
      this.check();
      return await work();
    } finally {
      this.restructuring = null;
      resolve();
    }
  }
}
