// The loop that drives the writes of all logs of a store (spec/storage.md §8.2). Whatever became
// ready in one turn runs in one microtask: fsyncs start, batches are sent, and waiters complete.
// Rule: a callback never runs inside the call that submitted it, so it may call any log again.

import type { StorageError } from "../storage_error.ts";

/** Receives the outcome of a wait: `null` on success. */
export type Done<Failure = StorageError> = (failure: Failure | null) => void;

/** Runs callbacks after the current code, in submission order, without a promise for each. */
export class WriteLoop {
  #callbacks: Done<never>[] = [];
  #failures: unknown[] = [];

  /** Calls `done` with `failure` in the loop's next pass. */
  call<Failure>(done: Done<Failure>, failure: Failure | null = null): void {
    this.#failures.push(failure);
    if (this.#callbacks.push(done) === 1) queueMicrotask(this.#run);
  }

  readonly #run = (): void => {
    const callbacks = this.#callbacks;
    const failures = this.#failures;
    this.#callbacks = [];
    this.#failures = [];
    for (let at = 0; at < callbacks.length; at++) {
      try {
        callbacks[at]!(failures[at] as never);
      } catch (error) {
        // Report the defect as uncaught, and continue with the other logs.
        reportError(error);
      }
    }
  };
}

/** Turns a wait with a callback into a promise. */
export function promised<Failure>(wait: (done: Done<Failure>) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    wait((failure) => failure === null ? resolve() : reject(failure));
  });
}
