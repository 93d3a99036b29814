// The writes in flight that no sender's queue holds, such as a commit or a change of a schedule.
// Rule: a closing client waits for them, and lets each make all of its requests.

export class PendingWrites {
  readonly #writes = new Set<Promise<unknown>>();

  get isEmpty(): boolean {
    return this.#writes.size === 0;
  }

  /** Runs a write. It counts as pending from before its first request until it has settled. */
  async run<Result>(write: () => Promise<Result>): Promise<Result> {
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    this.#writes.add(ended);
    try {
      return await write();
    } finally {
      this.#writes.delete(ended);
      end();
    }
  }

  /** Resolves once the writes that are pending now have settled. */
  drained(): Promise<unknown> {
    return Promise.all(this.#writes);
  }
}
