// Limits concurrent work, in FIFO order. A broker that is assigned thousands of shards at once must
// keep responding, or it is considered dead.

export class Semaphore {
  readonly #permits: number;
  #running = 0;
  readonly #waiting: (() => void)[] = [];

  /** `permits`: maximum concurrent calls; 1 or more. */
  constructor(permits: number) {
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
      else next();
    }
  }
}
