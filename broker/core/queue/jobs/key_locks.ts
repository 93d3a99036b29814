// Serializes operations that share a key, first come first served. An operation queues for all its
// keys at once, so there is no deadlock.

/** An operation that holds its keys or waits for them. */
interface Holder<Key> {
  readonly keys: readonly Key[];
  /** Resolves when the operation has ended; created once another one waits for it. */
  ended: PromiseWithResolvers<void> | null;
}

export class KeyLocks<Key = string> {
  /** For each key, the last operation in its queue. */
  readonly #last = new Map<Key, Holder<Key>>();
  /**
   * The running operation, if it is the only one. Its keys, often a thousand, are added to `#last`
   * only if another caller needs to check them.
   */
  #alone: Holder<Key> | null = null;

  /** Whether an operation holds the key or waits for it. */
  has(key: Key): boolean {
    this.#register();
    return this.#last.has(key);
  }

  /** Resolves when the operations that hold or await any key now have ended. It delays none. */
  async released(): Promise<void> {
    const holders = this.#alone === null ? new Set(this.#last.values()) : [this.#alone];
    await Promise.all([...holders].map((each) => (each.ended ??= Promise.withResolvers()).promise));
  }

  /** Runs `work` while holding the locks on `keys`. It starts synchronously if all are free. */
  run<Result>(
    keys: readonly Key[],
    work: (hasWaited: boolean) => Promise<Result>,
  ): Promise<Result> {
    const holder: Holder<Key> = { keys, ended: null };
    const earlier = this.#queue(holder);
    let result: Promise<Result>;
    try {
      result = earlier === null ? work(false) : Promise.all(earlier).then(() => work(true));
    } catch (error) {
      result = Promise.reject(error);
    }
    const release = (): void => {
      if (this.#alone === holder) this.#alone = null;
      else for (const key of keys) if (this.#last.get(key) === holder) this.#last.delete(key);
      holder.ended?.resolve();
    };
    result.then(release, release);
    return result;
  }

  /** Queues an operation for its keys. Returns the ends of those before it; `null` if none. */
  #queue(holder: Holder<Key>): Set<Promise<void>> | null {
    this.#register();
    if (this.#last.size === 0) {
      this.#alone = holder;
      return null;
    }
    let earlier: Set<Promise<void>> | null = null;
    for (const key of holder.keys) {
      const last = this.#last.get(key);
      this.#last.set(key, holder);
      if (last === undefined || last === holder) continue;
      (earlier ??= new Set()).add((last.ended ??= Promise.withResolvers()).promise);
    }
    return earlier;
  }

  #register(): void {
    if (this.#alone === null) return;
    for (const key of this.#alone.keys) this.#last.set(key, this.#alone);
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
