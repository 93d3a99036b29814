// Serializes operations that share a key, first come first served. An operation queues for all its
// keys at once, so there is no deadlock.

export class KeyLocks {
  /** For each key, a promise that resolves when the last operation in its queue has ended. */
  readonly #last = new Map<string, Promise<void>>();
  /**
   * The running operation, if it is the only one. Its keys, often a thousand, are added to `#last`
   * only if another caller needs to check them.
   */
  #alone: { readonly keys: readonly string[]; readonly promise: Promise<void> } | null = null;

  /** Whether an operation holds the key or waits for it. */
  has(key: string): boolean {
    this.#register();
    return this.#last.has(key);
  }

  /** Runs `work` while holding the locks on `keys`. It starts synchronously if all are free. */
  async run<Result>(
    keys: readonly string[],
    work: (hasWaited: boolean) => Promise<Result>,
  ): Promise<Result> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const earlier = new Set<Promise<void>>();
    this.#register();
    if (this.#last.size === 0) this.#alone = { keys, promise };
    else {
      for (const key of keys) {
        const last = this.#last.get(key);
        if (last !== undefined && last !== promise) earlier.add(last);
        this.#last.set(key, promise);
      }
    }
    try {
      if (earlier.size > 0) await Promise.all(earlier);
      return await work(earlier.size > 0);
    } finally {
      if (this.#alone?.promise === promise) this.#alone = null;
      else for (const key of keys) if (this.#last.get(key) === promise) this.#last.delete(key);
      resolve();
    }
  }

  #register(): void {
    if (this.#alone === null) return;
    for (const key of this.#alone.keys) this.#last.set(key, this.#alone.promise);
    this.#alone = null;
  }
}

/** Like `Promise.all`, but waits for all even if one fails, so that no write outlives its lock. */
export async function allEnded(writes: readonly unknown[]): Promise<void> {
  try {
    await Promise.all(writes);
  } catch (error) {
    await Promise.allSettled(writes);
    throw error;
  }
}
