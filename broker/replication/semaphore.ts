// Limits concurrent work, in FIFO order. A broker that is assigned thousands of shards at once must
// keep responding, or it is considered dead.

export class Semaphore {
  readonly #permits: number;
  readonly #handOver: (start: () => void) => void;
  #running = 0;
  readonly #waiting: (() => void)[] = [];

  /**
   * `permits`: maximum concurrent calls; 1 or more. `handOver` starts a call that had to wait. If
   * it does so at once, calls that never wait for I/O block the event loop until all are done.
   */
  constructor(permits: number, handOver = (start: () => void): void => start()) {
    this.#handOver = handOver;
    this.#permits = permits;
  }

  /** Runs `work` once a permit is free. */
  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.#running === this.#permits) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    } else this.#running++;
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else this.#handOver(next);
    }
  }
}
