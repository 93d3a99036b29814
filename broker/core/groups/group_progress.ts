// Restores the tracker of one group from the journal, and writes its changes back. Rules: all that
// is settled in one turn goes into one append; a failed write is repeated with the next one; a job
// is never stored as finished without its outcome; after a seek or a delete has replaced it, it
// writes nothing.

import { outcomeKey } from "../jobs/job_format.ts";
import { GroupTracker, type TrackerObserver } from "./group_tracker.ts";
import type { GroupShard } from "./group_types.ts";
import { pageOf } from "./journal_format.ts";
import type { Epochs, Letter, Position, Retry } from "./journal_format.ts";
import type { StoredGroup } from "./journal_state.ts";
import { OffsetSet } from "./offset_set.ts";

const COMMITTED = Promise.resolve();

/** The progress of one group within one epoch. */
export class GroupProgress implements TrackerObserver {
  readonly tracker: GroupTracker;
  readonly epochs: Epochs;
  readonly #name: string;
  readonly #on: GroupShard;
  /** Unlike the tracker's set it keeps redriven offsets, so a rewritten page never says less. */
  readonly #finished: OffsetSet;
  /** Offsets that have a retry in the journal, or on its way there. */
  readonly #retried = new Map<number, Retry>();
  /** Changes not submitted yet. A legacy journal leaves them here until it is converted. */
  #dirtyFinished = new OffsetSet();
  readonly #dirtyRetries = new Set<number>();
  /** Outcomes that are not committed yet. */
  readonly #outcomes = new Map<number, { value: Uint8Array; ttlMs: number }>();
  /** Settles with the write of outcomes that is in flight, which later writes must not overtake. */
  #writingOutcomes: Promise<void> | null = null;
  #hasFailedOutcomes = false;
  /** Writes of dead letters in flight, by offset. */
  readonly #letterWrites = new Map<number, Promise<unknown>>();
  /** The cursor that was last submitted. */
  #cursor: number;
  #hasPosition: boolean;
  /** The write at the end of this turn. */
  #gathering: PromiseWithResolvers<void> | null = null;
  /** Covers all writes in flight. */
  #writing: Promise<void> | null = null;
  #isReplaced = false;

  /** Continues from the journal, or from `start`, which the caller writes. */
  constructor(name: string, on: GroupShard, start?: Position) {
    const { journal, log, environment: { settings: { maxAttempts, maxInFlight } } } = on;
    const stored = start === undefined ? journal.groups.get(name) : undefined;
    this.#name = name;
    this.#on = on;
    this.epochs = start ?? journal.epochsOf(name);
    this.#hasPosition = (start?.cursor ?? stored?.position ?? null) !== null;
    const committed = this.#cursor = start?.cursor ?? stored?.position?.cursor ?? 0;
    const finished = this.#finished = stored?.finished() ?? new OffsetSet();
    const owed: number[] = [];
    for (const [offset, { state, epoch, finishes }] of journal.deadLetters(name)) {
      if (offset < committed || finished.has(offset)) {
        if (state === "redriven") owed.push(offset);
      } else if (finishes && epoch === this.epochs.epoch) this.finished(offset, true);
    }
    const inheritedBelow = start === undefined ? log.tail : 0;
    const options = { committed, inheritedBelow, finished, owed, maxAttempts, maxInFlight };
    this.tracker = new GroupTracker(options, this);
    if (stored !== undefined) this.#restoreRetries(stored);
  }

  /** Whether the journal has all that it can store of this group. */
  get isCommitted(): boolean {
    return this.#writing === null && !this.#isDirty;
  }

  /** Whether outcomes are held in memory because their write failed. */
  get hasFailedOutcomes(): boolean {
    return this.#hasFailedOutcomes;
  }

  get #isDirty(): boolean {
    return this.tracker.committed > this.#cursor || this.#outcomes.size > 0 || this.#hasEntries;
  }

  get #hasEntries(): boolean {
    const hasEntries = !this.#dirtyFinished.empty || this.#dirtyRetries.size > 0;
    return hasEntries && this.#on.journal.isUnified;
  }

  /** Whether the job at `offset` has an outcome, committed or not. */
  hasOutcome(offset: number): boolean {
    if (this.#outcomes.has(offset)) return true;
    const { outcomes } = this.#on.journal.jobs;
    return outcomes.size > 0 && outcomes.has(outcomeKey(this.#name, this.epochs.epoch, offset));
  }

  /** Stores an encoded outcome with the next commit, ahead of the job's finish. */
  setOutcome(offset: number, value: Uint8Array, ttlMs: number): void {
    this.#outcomes.set(offset, { value, ttlMs });
  }

  finished(offset: number, isAhead: boolean): void {
    this.#on.watchers.notify(offset);
    if (isAhead) {
      this.#finished.add(offset);
      this.#dirtyFinished.add(offset);
    }
    if (!this.#retried.delete(offset)) return;
    if (this.#on.journal.isUnified) this.#dirtyRetries.add(offset);
    else this.#dirtyRetries.delete(offset);
  }

  returned(offset: number, attempts: number, delayMs: number): void {
    const dueMs = delayMs === 0 ? 0 : Math.ceil(this.#on.environment.wallMs() + delayMs);
    this.#setRetry(offset, attempts, dueMs, 0);
  }

  /** Journals the claim on `offset`, unless it has ended or the journal has it for as long. */
  claimed(offset: number, claimMs: number): void {
    const [held, stored] = [this.tracker.held.get(offset), this.#retried.get(offset)];
    if (held?.state !== "claimed") return;
    if (stored?.attempts === held.attempts && (stored.claimMs ?? 0) >= claimMs) return;
    this.#setRetry(offset, held.attempts, 0, Math.max(1, Math.ceil(claimMs)));
  }

  /** Journals that a durable claim on `offset`, if there is one, was undone. */
  unclaimed(offset: number): void {
    if (!this.#retried.get(offset)?.claimMs || this.tracker.held.has(offset)) return;
    this.#setRetry(offset, this.tracker.attemptsOf(offset), 0, 0);
  }

  #setRetry(offset: number, attempts: number, dueMs: number, claimMs: number): void {
    const limit = this.#on.journal.jobs.checkpoint === null ? 0 : this.tracker.ownLimit(offset);
    this.#retried.set(offset, { epoch: this.epochs.epoch, attempts, dueMs, limit, claimMs });
    this.#dirtyRetries.add(offset);
  }

  trimmed(base: number): void {
    for (const offset of this.#retried.keys()) if (offset < base) this.finished(offset, false);
  }

  /** Resolves when every change so far is committed. The promise may be ignored. */
  commit(): Promise<void> {
    if (this.#gathering !== null) return this.#gathering.promise;
    if (this.#isReplaced || !this.#isDirty) return this.#writing ?? COMMITTED;
    const { promise } = this.#gathering = Promise.withResolvers();
    promise.catch(() => {});
    void (this.#writingOutcomes ?? COMMITTED).then(() => this.#flush());
    return promise;
  }

  /** Writes a dead letter of this group. @throws {StorageError} */
  setLetter(offset: number, letter: Omit<Letter, "epoch">): Promise<unknown> {
    const { journal } = this.#on;
    const written = Promise.all([
      this.#hasPosition || !journal.isUnified ? null : this.#writePosition(this.#cursor),
      journal.setLetter(this.#name, offset, { ...letter, epoch: this.epochs.epoch }),
    ]);
    this.#letterWrites.set(offset, written);
    const forget = (): void => {
      if (this.#letterWrites.get(offset) === written) this.#letterWrites.delete(offset);
    };
    written.then(forget, forget);
    return written;
  }

  /** Like `commit`, and waits for a dead letter of `offset` that is being written. */
  commitWithLetter(offset: number): Promise<void> {
    const written = this.#letterWrites.get(offset);
    return written === undefined ? this.commit() : written.then(() => this.commit());
  }

  /** Submits what requests are waiting for, and nothing afterwards. */
  replace(): void {
    this.#flush();
    this.#isReplaced = true;
  }

  #restoreRetries({ retries }: StoredGroup): void {
    const { nowMs, wallMs, settings } = this.#on.environment;
    const [now, wall] = [nowMs(), wallMs()];
    for (const [offset, retry] of [...retries].sort(([one], [other]) => one - other)) {
      if (this.tracker.whereIs(offset, Infinity) === "finished") {
        this.#dirtyRetries.add(offset);
        continue;
      }
      this.#retried.set(offset, retry);
      if (retry.limit) this.tracker.setLimit(offset, retry.limit);
      if (retry.claimMs) {
        this.tracker.restoreClaim(offset, retry.attempts, retry.claimMs, now);
        continue;
      }
      // The clock that set the due time may have been wrong.
      const delayMs = Math.min(Math.max(retry.dueMs - wall, 0), settings.maxVisibilityMs);
      this.tracker.schedule(offset, retry.attempts, delayMs, now);
    }
  }

  #flush(): void {
    if (this.#gathering === null) return;
    const { promise, resolve, reject } = this.#gathering;
    this.#gathering = null;
    const { committed } = this.tracker;
    const writes: unknown[] = [this.#writing];
    if (this.#outcomes.size > 0) writes.push(this.#writeOutcomes());
    if (committed > this.#cursor || !this.#hasPosition) writes.push(this.#writePosition(committed));
    this.#dirtyFinished.deleteBelow(committed);
    if (this.#hasEntries) writes.push(this.#writeEntries());
    this.#writing = promise;
    Promise.all(writes).then(() => {
      if (this.#writing === promise) this.#writing = null;
      this.#finished.deleteBelow(committed);
      resolve();
    }, (error) => {
      if (this.#writing === promise) this.#writing = null;
      reject(error);
    });
  }

  #writeOutcomes(): Promise<unknown> {
    const { journal } = this.#on;
    const outcomes = [...this.#outcomes];
    const written = Promise.all(outcomes.map(([offset, { value, ttlMs }]) => {
      return journal.writeFor(ttlMs, outcomeKey(this.#name, this.epochs.epoch, offset), value);
    }));
    const settle = (hasFailed: boolean): void => {
      this.#writingOutcomes = null;
      this.#hasFailedOutcomes = hasFailed;
      if (hasFailed) return;
      for (const [offset, outcome] of outcomes) {
        if (this.#outcomes.get(offset) === outcome) this.#outcomes.delete(offset);
      }
    };
    this.#writingOutcomes = written.then(() => settle(false), () => settle(true));
    return written;
  }

  async #writePosition(cursor: number): Promise<void> {
    const { journal } = this.#on;
    const { created, epoch } = this.epochs;
    this.#cursor = cursor;
    this.#hasPosition = true;
    try {
      await journal.moveCursor(this.#name, { created, epoch, cursor: cursor || null });
    } catch (error) {
      const position = journal.groups.get(this.#name)?.position;
      this.#hasPosition = position?.epoch === epoch;
      this.#cursor = this.#hasPosition ? position?.cursor ?? 0 : 0;
      throw error;
    }
  }

  async #writeEntries(): Promise<void> {
    const { journal } = this.#on;
    const name = this.#name;
    const finished = this.#finished;
    const runs = this.#dirtyFinished.runs();
    const retries = [...this.#dirtyRetries];
    this.#dirtyFinished = new OffsetSet();
    this.#dirtyRetries.clear();
    // The page in which a run ends describes all of the run.
    const pages = new Set(runs.map(([from]) => pageOf(finished.gapFrom(from) - 1)));
    try {
      await Promise.all([
        ...[...pages].map((index) => journal.setPage(name, this.epochs.epoch, index, finished)),
        ...retries.map((at) => journal.setRetry(name, at, this.#retried.get(at) ?? null)),
      ]);
    } catch (error) {
      for (const [from, to] of runs) this.#dirtyFinished.add(from, to);
      for (const offset of retries) this.#dirtyRetries.add(offset);
      throw error;
    }
  }
}
