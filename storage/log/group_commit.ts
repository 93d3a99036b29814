// One flush for everything that was written before it began (spec/storage.md §8.2). Rules: at most
// one flush runs at a time; the durable bound only rises; a failed flush is final, since what a
// second one would say about the same bytes cannot be believed (§8.3); every flush settles all who
// waited when it began.

import { StorageError } from "../storage_error.ts";
import type { InlineSyncPolicy } from "./inline_sync_policy.ts";

interface Waiter {
  readonly target: number;
  readonly isUrgent: boolean;
  readonly resolve: () => void;
  readonly reject: (error: StorageError) => void;
}

/** Who waits for which offset to be durable. */
export class GroupCommit {
  /** Everything below is on the device. */
  durable: number;
  /** Why nothing will become durable any more. */
  failure: StorageError | null = null;

  readonly #flush: (isForOne: boolean) => Promise<number>;
  readonly #pace: InlineSyncPolicy | undefined;
  #waiters: Waiter[] = [];
  #running: Promise<void> | null = null;

  /**
   * `flush` makes everything durable that was written when it is called and resolves to the bound;
   * it is told whether it serves just one, who is in a hurry, and does not reject but with a
   * `StorageError`.
   */
  constructor(
    durable: number,
    flush: (isForOne: boolean) => Promise<number>,
    pace?: InlineSyncPolicy,
  ) {
    this.durable = durable;
    this.#flush = flush;
    this.#pace = pace;
  }

  /** The flush that runs; `null` when none does. */
  get running(): Promise<void> | null {
    return this.#running;
  }

  /**
   * Resolves when everything below `target` is durable. `isUrgent`: a client waits for it.
   * Rejects with `stale_generation` if a cut has removed some of those records.
   */
  wait(target: number, isUrgent = false): Promise<void> {
    if (this.failure !== null) return Promise.reject(this.failure);
    if (this.durable >= target) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#waiters.push({ target, isUrgent, resolve, reject });
      this.#running ??= this.#run();
    });
  }

  /** The bound moves to `durable` by other means than a flush of this object: a seal. */
  move(durable: number): void {
    this.durable = durable;
    this.#settle();
  }

  /** The records from `offset` on are being removed; other records will take their offsets. */
  cut(offset: number): void {
    this.#rejectBeyond(offset, this.#waiters);
  }

  /** Nothing becomes durable any more: every waiter, now and later, gets `failure`. */
  fail(failure: StorageError): void {
    this.failure ??= failure;
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const { reject } of waiters) reject(this.failure);
  }

  async #run(): Promise<void> {
    this.#pace?.begin();
    try {
      // Appends of this turn ride the same flush.
      await null;
      while (this.#waiters.length > 0 && this.failure === null) {
        const covered = [...this.#waiters];
        const durable = await this.#flush(covered.length === 1 && covered[0]!.isUrgent);
        if (durable > this.durable) this.durable = durable;
        this.#settle();
        // The flush covered the whole log, so these were staged before a cut.
        if (this.#waiters.length > 0) this.#rejectBeyond(this.durable, covered);
      }
    } catch (error) {
      this.fail(error as StorageError);
    } finally {
      this.#running = null;
      this.#pace?.end();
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
