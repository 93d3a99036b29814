// Timeouts that are nearly always cancelled, such as one for each commit. Those of the same length
// expire in the order in which they began, so they share one queue and one timer of the runtime.

import { Ring } from "../../core/mod.ts";
import type { Later } from "../environment.ts";

interface Timeout {
  readonly dueMs: number;
  /** `null` once it has been cancelled or has run. */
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
    };
  }

  /** Stops the timer if no timeout is pending. */
  rest(): void {
    if (this.#timeouts.length > 0) return;
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  readonly #expire = (): void => {
    const timeouts = this.#timeouts;
    const nowMs = this.nowMs();
    let first = timeouts.front;
    for (
      ;
      first !== undefined && (first.run === null || first.dueMs <= nowMs);
      first = timeouts.front
    ) {
      timeouts.shift()!.run?.();
    }
    this.#cancelTimer = first ? this.later(Math.ceil(first.dueMs - nowMs), this.#expire) : null;
  };
}

/** Timeouts of a few distinct lengths, without a timer for each. */
export class SharedTimers {
  readonly #queues: TimeoutQueue[] = [];
  readonly #later: Later;
  readonly #nowMs: () => number;

  constructor(later: Later, nowMs: () => number) {
    this.#later = later;
    this.#nowMs = nowMs;
  }

  readonly later: Later = (delayMs, run) => {
    for (const queue of this.#queues) if (queue.delayMs === delayMs) return queue.add(run);
    this.#queues.push(new TimeoutQueue(delayMs, this.#later, this.#nowMs));
    return this.later(delayMs, run);
  };

  /** Stops the timers that no timeout needs, which otherwise run out once. Call it at shutdown. */
  rest(): void {
    for (const queue of this.#queues) queue.rest();
  }
}
