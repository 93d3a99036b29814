// Lets few do something at a time, in the order in which they came: a broker that is given
// thousands of shards at once has to go on answering everybody else, or it is taken for dead.

/** A queue for as many as may go at once. */
export class Semaphore {
  readonly #most: number;
  #running = 0;
  readonly #waiting: (() => void)[] = [];

  /** `most`: 1 or more. */
  constructor(most: number) {
    this.#most = most;
  }

  /** Does `work` when its turn has come. */
  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.#running === this.#most) {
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
