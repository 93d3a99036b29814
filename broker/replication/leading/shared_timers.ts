// Timeouts that are nearly always cancelled, such as one for each commit. Those of the same length
// expire in the order in which they began, so they share one queue and one timer of the runtime.

import { Ring } from "../../core/mod.ts";
import type { Later } from "../environment.ts";

interface Timeout {
  readonly dueMs: number;
  /** `null` once it has been cancelled. */
  run: (() => void) | null;
}

/** The timeouts of one length. */
class TimeoutQueue {
  readonly #timeouts = new Ring<Timeout>();
  #cancelTimer: (() => void) | null = null;

  constructor(readonly delayMs: number, readonly later: Later, readonly nowMs: () => number) {}

  add(run: () => void): () => void {
    const timeout: Timeout = { dueMs: this.nowMs() + this.delayMs, run };
    this.#timeouts.push(timeout);
    this.#cancelTimer ??= this.later(this.delayMs, this.#expire);
    return () => {
      timeout.run = null;
      while (this.#timeouts.front?.run === null) this.#timeouts.shift();
      if (this.#timeouts.length > 0) return;
      this.#cancelTimer?.();
      this.#cancelTimer = null;
    };
  }

  readonly #expire = (): void => {
    const timeouts = this.#timeouts;
    const nowMs = this.nowMs();
    const due: Timeout[] = [];
    while (timeouts.front?.run === null || (timeouts.front?.dueMs ?? Infinity) <= nowMs) {
      due.push(timeouts.shift()!);
    }
    const next = timeouts.front;
    this.#cancelTimer = next ? this.later(Math.ceil(next.dueMs - nowMs), this.#expire) : null;
    for (const timeout of due) timeout.run?.();
  };
}

/** Returns a `Later` for a few distinct delays, which uses one timer of `later` for each. */
export function sharedTimers(later: Later, nowMs: () => number): Later {
  const queues: TimeoutQueue[] = [];
  return (delayMs, run) => {
    for (const queue of queues) if (queue.delayMs === delayMs) return queue.add(run);
    queues.push(new TimeoutQueue(delayMs, later, nowMs));
    return queues.at(-1)!.add(run);
  };
}
