// Runs a log's operations in submission order. An operation starts synchronously unless another is
// still in progress.

/** Runs operations one after the other. */
export class OperationQueue {
  #last: Promise<void> | null = null;

  get isIdle(): boolean {
    return this.#last === null;
  }

  /** Runs `operation` after all earlier ones; synchronously if the queue is idle. */
  run<Result>(operation: () => Result | Promise<Result>): Result | Promise<Result> {
    if (this.#last !== null) return this.#track(this.#last.then(operation));
    const result = operation();
    return result instanceof Promise ? this.#track(result) : result;
  }

  #track<Result>(result: Promise<Result>): Promise<Result> {
    const done = () => {
      if (this.#last === settled) this.#last = null;
    };
    const settled: Promise<void> = result.then(done, done);
    this.#last = settled;
    return result;
  }
}
