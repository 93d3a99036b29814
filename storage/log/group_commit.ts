// Group commit: one flush covers every write that preceded it (spec/storage.md §8.2). At most one
// flush runs at a time, and it settles every waiter registered before it began. The durable offset
// only rises. A failed flush is final, because a retried fsync cannot be trusted (§8.3).

import { StorageError } from "../storage_error.ts";
import type { InlineSyncPolicy } from "./inline_sync_policy.ts";
import { type Done, promised, type WriteLoop } from "./write_loop.ts";

interface Waiter {
  readonly target: number;
  readonly isUrgent: boolean;
  /** The number of flushes that had begun when it was registered. */
  readonly flushes: number;
  readonly done: Done;
}

/**
 * Makes all earlier writes durable, and calls `done` with the new durable offset or the failure.
 * `isForOne` means that it serves a single urgent waiter.
 */
type Flush = (isForOne: boolean, done: (outcome: number | StorageError) => void) => void;

/** Tracks the callers that are waiting for offsets to become durable. */
export class GroupCommit {
  /** All records below this offset are fsynced. */
  durable: number;
  /** The error that permanently failed the log, if any. */
  failure: StorageError | null = null;

  readonly #flush: Flush;
  readonly #loop: WriteLoop;
  readonly #inlineSync: InlineSyncPolicy | undefined;
  readonly #waiters: Waiter[] = [];
  #flushes = 0;
  #isRunning = false;

  constructor(durable: number, flush: Flush, loop: WriteLoop, inlineSync?: InlineSyncPolicy) {
    this.durable = durable;
    this.#flush = flush;
    this.#loop = loop;
    this.#inlineSync = inlineSync;
  }

  /**
   * Calls `done` when all records below `target` are durable. `isUrgent`: a client is waiting.
   * Fails with `stale_generation` if a truncation has removed some of those records.
   */
  whenDurable(target: number, done: Done, isUrgent = false): void {
    if (this.failure !== null || this.durable >= target) return this.#loop.call(done, this.failure);
    this.#waiters.push({ target, isUrgent, flushes: this.#flushes, done });
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#inlineSync?.begin();
    // Start in the loop's next pass, so that appends made in the same turn share this flush.
    this.#loop.call(this.#start);
  }

  /** Like `whenDurable`, as a promise. */
  wait(target: number, isUrgent = false): Promise<void> {
    return promised((done: Done) => this.whenDurable(target, done, isUrgent));
  }

  /** Sets the durable offset after an fsync made elsewhere, such as when sealing a segment. */
  move(durable: number): void {
    this.durable = durable;
    this.#settle(0);
  }

  /** Fails the waiters for records from `offset` on, which are being truncated. */
  cut(offset: number): void {
    this.#settle(Infinity, offset);
  }

  /** Fails all current and future waiters with `failure`. */
  fail(failure: StorageError): void {
    this.failure ??= failure;
    for (const { done } of this.#waiters.splice(0)) this.#loop.call(done, this.failure);
  }

  readonly #start = (): void => {
    const waiters = this.#waiters;
    if (waiters.length > 0) {
      this.#flushes++;
      return this.#flush(waiters.length === 1 && waiters[0]!.isUrgent, this.#flushed);
    }
    this.#isRunning = false;
    this.#inlineSync?.end();
  };

  readonly #flushed = (outcome: number | StorageError): void => {
    if (typeof outcome === "number") {
      if (outcome > this.durable) this.durable = outcome;
      // The flush covered the whole log, so an earlier waiter that it did not satisfy is waiting
      // for truncated records.
      this.#settle(this.#flushes);
    } else this.fail(outcome);
    this.#start();
  };

  /**
   * Completes the waiters whose records are durable. Fails those that wait for records beyond `end`
   * and were registered before flush number `flush` began.
   */
  #settle(flush: number, end = this.durable): void {
    const waiters = this.#waiters;
    let left = 0;
    for (const waiter of waiters) {
      if (waiter.target > end && waiter.flushes < flush) {
        const message = `the log was truncated at offset ${end} before the write was committed`;
        this.#loop.call(waiter.done, new StorageError("stale_generation", message));
      } else if (waiter.target <= this.durable) this.#loop.call(waiter.done);
      else waiters[left++] = waiter;
    }
    waiters.length = left;
  }
}
