// Ends the turns of a worker's runs in one callback of the event loop, so that jobs which end
// together share a request for their acks. Rule: a callback runs only after all microtasks that
// were queued before it was added, and those that they queue.

import { nextTurn } from "../../runtime/runtime.ts";

export class SharedTurns {
  readonly #waiting: (() => void)[] = [];

  /** Like `nextTurn`, but no microtask runs between the callbacks of one turn. */
  next(run: () => void): void {
    if (this.#waiting.push(run) === 1) nextTurn(this.#runWaiting);
  }

  readonly #runWaiting = (): void => {
    for (const run of this.#waiting.splice(0)) run();
  };
}
