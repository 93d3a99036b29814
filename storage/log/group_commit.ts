// Group commit: one flush covers every write that preceded it (spec/storage.md §8.2). At most one
// flush runs at a time, and it settles every waiter registered before it began. The durable offset
// only rises. A failed flush is final, because a retried fsync cannot be trusted (§8.3).

import { StorageError } from "../storage_error.ts";
import type { InlineSyncPolicy } from "./inline_sync_policy.ts";

interface Waiter {
  readonly target: number;
  readonly isUrgent: boolean;
  readonly resolve: () => void;
  readonly reject: (error: StorageError) => void;
}

/** Tracks the callers that are waiting for offsets to become durable. */
export class GroupCommit {
  /** All records below this offset are fsynced. */
  durable: number;
  /** The error that permanently failed the log, if any. */
  failure: StorageError | null = null;

  readonly #flush: (isForOne: boolean) => Promise<number>;
  readonly #inlineSync: InlineSyncPolicy | undefined;
  #waiters: Waiter[] = [];
  #running: Promise<void> | null = null;

  /**
   * `flush` makes all earlier writes durable and resolves to the new durable offset. `isForOne`
   * means that it serves a single urgent waiter. It may reject only with a `StorageError`.
   */
  constructor(
    durable: number,
    flush: (isForOne: boolean) => Promise<number>,
    inlineSync?: InlineSyncPolicy,
  ) {
    this.durable = durable;
    this.#flush = flush;
    this.#inlineSync = inlineSync;
  }

  /**
   * Resolves when all records below `target` are durable. `isUrgent`: a client is waiting. Rejects
   * with `stale_generation` if a truncation has removed some of those records.
   */
  wait(target: number, isUrgent = false): Promise<void> {
    if (this.failure !== null) return Promise.reject(this.failure);
    if (this.durable >= target) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#waiters.push({ target, isUrgent, resolve, reject });
      this.#running ??= this.#run();
    });
  }

  /** Sets the durable offset after an fsync made elsewhere, such as when sealing a segment. */
  move(durable: number): void {
    this.durable = durable;
    this.#settle();
  }

  /** Rejects the waiters for records from `offset` on, which are being truncated. */
  cut(offset: number): void {
    this.#rejectBeyond(offset, this.#waiters);
  }

  /** Rejects all current and future waiters with `failure`. */
  fail(failure: StorageError): void {
    this.failure ??= failure;
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const { reject } of waiters) reject(this.failure);
  }

  async #run(): Promise<void> {
    this.#inlineSync?.begin();
    try {
      // Yield once, so that appends made in the same tick share this flush.
      await null;
      while (this.#waiters.length > 0 && this.failure === null) {
        const covered = [...this.#waiters];
        const durable = await this.#flush(covered.length === 1 && covered[0]!.isUrgent);
        if (durable > this.durable) this.durable = durable;
        this.#settle();
        // The flush covered the whole log, so a waiter that it did not satisfy is waiting for
        // truncated records. Reject it.
        if (this.#waiters.length > 0) this.#rejectBeyond(this.durable, covered);
      }
    } catch (error) {
      this.fail(error as StorageError);
    } finally {
      this.#running = null;
      this.#inlineSync?.end();
    }
  }

  #rejectBeyond(offset: number, among: readonly Waiter[]): void {
    const lost = new Set(among.filter(({ target }) => target > offset));
    if (lost.size === 0) return;
    this.#waiters = this.#waiters.filter((waiter) => !lost.has(waiter));
    const message = `the log was truncated at offset ${offset} before the write was committed`;
    for (const { reject } of lost) reject(new StorageError("stale_generation", message));
  }

  #settle(): void {
    const waiting = this.#waiters;
    if (waiting.length === 0) return;
    this.#waiters = [];
    for (const waiter of waiting) {
      if (waiter.target <= this.durable) waiter.resolve();
      else this.#waiters.push(waiter);
    }
  }
}
