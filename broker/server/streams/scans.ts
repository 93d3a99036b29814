// Paces the log reads of readers with subject filters (spec/semantics.md §4.10). They may send
// nothing for a whole log, so no client's backpressure slows them down.

import { Ring } from "../../core/mod.ts";
import { within } from "../within.ts";

const MAX_SCANS = 4;
/** A read that takes longer gives up its place, so that a hung file delays only its own shard. */
const MAX_HOLD_MS = 1000;

/** Runs page reads in order of arrival, a few at a time, each in an event-loop turn of its own. */
export class Scans {
  readonly #waiting = new Ring<() => Promise<unknown>>();
  #running = 0;

  /** Calls `read` in its turn, and settles as it does. */
  run<Page>(read: () => Promise<Page>): Promise<Page> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(() => read().then(resolve, reject));
      if (this.#running < MAX_SCANS) void this.#work();
    });
  }

  async #work(): Promise<void> {
    this.#running++;
    while (this.#waiting.length > 0) {
      await new Promise((resolve) => setImmediate(resolve));
      const read = this.#waiting.shift();
      if (read !== undefined) await within(read(), MAX_HOLD_MS);
    }
    this.#running--;
  }
}
