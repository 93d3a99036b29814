// Writes that wait for the high watermark (spec/replication.md §8.3). Rule: every waiter is either
// resolved, by a watermark from any generation of the same leadership, or rejected when that
// leadership ends.

interface Waiter {
  readonly next: number;
  resolve(): void;
  reject(reason: Error): void;
}

/** The waiters of one leadership, in offset order. */
export class CommitWaiters {
  #waiting: Waiter[] = [];
  #watermark = 0;
  #failure: Error | null = null;

  /** The highest watermark of this leadership. */
  get watermark(): number {
    return this.#watermark;
  }

  /** Resolves once a majority holds everything below `next`. */
  wait(next: number): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    if (next <= this.#watermark) return Promise.resolve();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const previous = this.#waiting.findLastIndex((other) => other.next <= next);
    this.#waiting.splice(previous + 1, 0, { next, resolve, reject });
    return promise;
  }

  /** Raises the high watermark, and resolves the waiters at or below it. */
  raise(watermark: number): void {
    this.#watermark = Math.max(this.#watermark, watermark);
    const reached = this.#waiting.findIndex(({ next }) => next > watermark);
    const done = this.#waiting.splice(0, reached < 0 ? this.#waiting.length : reached);
    for (const { resolve } of done) resolve();
  }

  /** Rejects all current and future waiters; their outcome is unknown. */
  fail(reason: Error): void {
    this.#failure ??= reason;
    for (const { reject } of this.#waiting.splice(0)) reject(reason);
  }
}
