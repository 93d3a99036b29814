// The calls that wait while the handles of one stream or cache create or compare it
// (spec/client.md §15). Rule: all leave in call order and in one task, whichever handle made them.

import type { Creation } from "../routing/route.ts";

/** A call that waits until its stream or cache exists. */
export interface CreationWaiter {
  resume(): void;
  fail(error: unknown): void;
}

export class CreationLine {
  readonly #waiters = new Map<CreationWaiter, Creation | null>();
  /** The creations that this line has started, each once, with the failure of those that failed. */
  readonly #started = new Map<Creation | null, { error: unknown } | null>();
  #running = 0;
  readonly #onEnd: () => void;

  /** `onEnd` runs before the first call leaves. The line's first call must need its creation. */
  constructor(onEnd: () => void) {
    this.#onEnd = onEnd;
  }

  /** Adds a call, and starts the creation of its handle if that is still needed. */
  join(waiter: CreationWaiter, creation: Creation | null): void {
    this.#waiters.set(waiter, creation);
    if (creation === null || creation.isEnsured || this.#started.has(creation)) return;
    this.#started.set(creation, null);
    this.#running++;
    creation.ensure!().then(() => this.#settled(), (error) => {
      this.#started.set(creation, { error });
      this.#settled();
    });
  }

  leave(waiter: CreationWaiter): void {
    this.#waiters.delete(waiter);
  }

  #settled(): void {
    if (--this.#running > 0) return;
    this.#onEnd();
    for (const [waiter, creation] of this.#waiters) {
      const failure = this.#started.get(creation);
      if (failure) waiter.fail(failure.error);
      else waiter.resume();
    }
  }
}
