// Writes that wait for the high watermark (spec/replication.md §8.3). Rule: every waiter is either
// completed, by a watermark from any generation of the same leadership, or failed when that
// leadership ends.

import { type Done, promised, type WriteLoop } from "@felix/storage/internal";

interface Waiter {
  readonly next: number;
  readonly done: Done<Error>;
}

/** The waiters of one leadership, in offset order. */
export class CommitWaiters {
  readonly #loop: WriteLoop;
  readonly #waiting: Waiter[] = [];
  #watermark = 0;
  #failure: Error | null = null;

  /** `loop` calls the waiters. */
  constructor(loop: WriteLoop) {
    this.#loop = loop;
  }

  /** The highest watermark of this leadership. */
  get watermark(): number {
    return this.#watermark;
  }

  /** Calls `done` once a majority holds everything below `next`. */
  add(next: number, done: Done<Error>): void {
    if (this.#failure !== null || next <= this.#watermark) {
      return this.#loop.call(done, this.#failure);
    }
    const waiting = this.#waiting;
    let at = waiting.length;
    for (; at > 0 && waiting[at - 1]!.next > next; at--) waiting[at] = waiting[at - 1]!;
    waiting[at] = { next, done };
  }

  /** Like `add`, as a promise. */
  wait(next: number): Promise<void> {
    return promised((done: Done<Error>) => this.add(next, done));
  }

  /** Raises the high watermark, and completes the waiters at or below it. */
  raise(watermark: number): void {
    this.#watermark = Math.max(this.#watermark, watermark);
    const waiting = this.#waiting;
    while (waiting.length > 0 && waiting[0]!.next <= watermark) {
      this.#loop.call(waiting.shift()!.done);
    }
  }

  /** Fails all current and future waiters; their outcome is unknown. */
  fail(reason: Error): void {
    this.#failure ??= reason;
    for (const { done } of this.#waiting.splice(0)) this.#loop.call(done, reason);
  }
}
