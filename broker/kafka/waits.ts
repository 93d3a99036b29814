// The timed waits of one connection. Rule: none outlasts the connection, so a closed one leaves no
// timer behind.

/** Something that can end a wait early. */
export interface Watchable {
  /** The callbacks of waiting requests; each is called when the state may have changed. */
  readonly watchers: { add(wake: () => void): void; delete(wake: () => void): void };
}

/** Cap on one wait, because a request's timeout may overflow `setTimeout`. */
const MAX_WAIT_MS = 600_000;

/** A connection's timed waits, which can all be ended at once. */
export class Waits {
  /** Set when the connection closes or the broker shuts down: loops that wait must end. */
  isEnding = false;
  readonly #waiting = new Set<() => void>();

  /** Resolves after `ms`, when one of `sources` changes, or at `end`. */
  wait(ms: number, sources: Iterable<Watchable> = []): Promise<void> {
    if (this.isEnding) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(wake);
        for (const { watchers } of sources) watchers.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.min(ms, MAX_WAIT_MS));
      this.#waiting.add(wake);
      for (const { watchers } of sources) watchers.add(wake);
    });
  }

  /** Ends all current waits, and makes future ones return immediately. */
  end(): void {
    this.isEnding = true;
    for (const wake of this.#waiting) wake();
  }
}
