// The monotonic clock read once per turn of the event loop: calls made together share a reading,
// which is exact enough for deadlines and much cheaper than one reading a call.

import { microtask } from "../internal/microtask.ts";
import { monotonicMs } from "../runtime/runtime.ts";

/** A clock that is read once per event loop turn. */
export class TurnClock {
  #ms = 0;
  #fresh = false;
  #stallMs = Infinity;
  #onStall: (blockedMs: number) => void = () => {};

  /** Calls `onStall` before a reading that comes more than `stallMs` after the previous one. */
  watchStalls(stallMs: number, onStall: (blockedMs: number) => void): void {
    this.now();
    this.#stallMs = stallMs;
    this.#onStall = onStall;
  }

  /** Reports a stall, if there was one. Call it before choosing a connection. */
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
