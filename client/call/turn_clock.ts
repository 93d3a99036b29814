// Caches the monotonic time for one turn of the event loop. Calls in the same turn share a reading,
// which is accurate enough for deadlines and much cheaper than reading the clock per call.

import { microtask } from "../internal/microtask.ts";
import { monotonicMs } from "../runtime/runtime.ts";

/** A clock that is read once per event loop turn. */
export class TurnClock {
  #ms = 0;
  #fresh = false;
  #stallMs = Infinity;
  #onStall: (blockedMs: number) => void = () => {};

  /**
   * Registers `onStall`, which is called when two consecutive clock readings are more than
   * `stallMs` apart.
   */
  watchStalls(stallMs: number, onStall: (blockedMs: number) => void): void {
    this.now();
    this.#stallMs = stallMs;
    this.#onStall = onStall;
  }

  /** Calls `onStall` if the event loop was blocked. Call this before choosing a connection. */
  noticeStall(): void {
    this.now();
  }

  /** Monotonic time in milliseconds. */
  now(): number {
    if (this.#fresh) return this.#ms;
    this.#fresh = true;
    microtask(this.#expire);
    const beforeMs = this.#ms;
    this.#ms = monotonicMs();
    if (this.#ms - beforeMs > this.#stallMs) this.#onStall(this.#ms - beforeMs);
    return this.#ms;
  }

  readonly #expire = (): void => {
    this.#fresh = false;
  };
}
