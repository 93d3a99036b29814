// Writes that wait until a majority holds them (spec/replication.md §8.3). Rule: what waits is
// answered by the first mark at or above it, of whatever generation this broker leads without a
// break, or told that it leads no more; it is never left alone.

interface Waiter {
  readonly next: number;
  resolve(): void;
  reject(reason: Error): void;
}

/** Those who wait for the mark of one leadership, in the order of their offsets. */
export class CommitWaiters {
  #waiting: Waiter[] = [];
  #mark = 0;
  #failure: Error | null = null;

  /** Resolves once a majority holds everything below `next`. */
  wait(next: number): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    if (next <= this.#mark) return Promise.resolve();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const behind = this.#waiting.findLastIndex((other) => other.next <= next);
    this.#waiting.splice(behind + 1, 0, { next, resolve, reject });
    return promise;
  }

  /** A majority holds everything below `mark`. */
  raise(mark: number): void {
    this.#mark = Math.max(this.#mark, mark);
    const reached = this.#waiting.findIndex(({ next }) => next > mark);
    const done = this.#waiting.splice(0, reached < 0 ? this.#waiting.length : reached);
    for (const { resolve } of done) resolve();
  }

  /** Whoever waits, now or later, is not told whether it was kept. */
  fail(reason: Error): void {
    this.#failure ??= reason;
    for (const { reject } of this.#waiting.splice(0)) reject(reason);
  }
}
