// The deadlines of pending publishes. A lower bound of the earliest is maintained, so that the
// caller needs one timer, and a check before that time costs nothing.

import { DONE } from "./queued_publish.ts";
import type { QueuedPublish } from "./queued_publish.ts";

/**
 * Finished publishes are pruned from the deadline list when it reaches twice its last pruned size
 * plus this many.
 */
const SLACK = 64;

/** Deadlines of publishes that still await their ack after the event-loop turn they arrived in. */
export class Deadlines {
  #timed: QueuedPublish[] = [];
  #sweepAt = SLACK;
  #earliestMs = Infinity;

  /** Tracks the deadline of a publish until it has an outcome. */
  add(publish: QueuedPublish): void {
    if (publish.deadlineMs === Infinity) return;
    this.#timed.push(publish);
    this.#earliestMs = Math.min(this.#earliestMs, publish.deadlineMs);
    if (this.#timed.length >= this.#sweepAt) this.#sweep();
  }

  /** A lower bound on the earliest deadline of a pending publish; `null` if none has a deadline. */
  nextMs(): number | null {
    if (this.#earliestMs === Infinity) return null;
    const last = this.#timed.at(-1);
    if (last !== undefined && isOver(last)) this.#sweep();
    return this.#timed.length === 0 ? null : this.#earliestMs;
  }

  /** Calls `expired` for every publish whose deadline is `nowMs` or before. */
  expire(nowMs: number, expired: (publish: QueuedPublish) => void): void {
    if (nowMs < this.#earliestMs) return;
    const due = this.#timed.filter((each) => !isOver(each) && each.deadlineMs <= nowMs);
    due.sort((a, b) => a.deadlineMs - b.deadlineMs);
    // The refusal of one publish may settle those behind it.
    for (const publish of due) if (!isOver(publish)) expired(publish);
    this.#sweep();
  }

  #sweep(): void {
    this.#timed = this.#timed.filter((each) => !isOver(each));
    this.#sweepAt = 2 * this.#timed.length + SLACK;
    this.#earliestMs = Infinity;
    for (const { deadlineMs } of this.#timed) {
      if (deadlineMs < this.#earliestMs) this.#earliestMs = deadlineMs;
    }
  }
}

function isOver(publish: QueuedPublish): boolean {
  return publish.settled || publish.state === DONE || publish.deadlineMs === Infinity;
}
