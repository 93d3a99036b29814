// The long polls of one group. A waiting poll uses no CPU. When there is work, only the oldest
// poll is woken, which wakes the next one if work remains. A reserved job wakes its worker's poll.

import type { GroupEnvironment } from "../shared/group_environment.ts";

/** Cap on one timer, because a back-off may exceed the longest delay that timers support. */
const MAX_TIMER_MS = 86_400_000;

/** The group's state, as waiting polls need to see it. */
export interface Awaited {
  /** Whether a poll might find a record to deliver now. */
  hasWork(): boolean;
  /** The workers for which jobs are reserved. Those jobs are no work for `hasWork`. */
  awaitedWorkers(): Iterable<number>;
  /** No claim, back-off or reservation lapses before this time. */
  nextLapseMs(): number;
  /**
   * Earliest time at which a record's last attempt can expire. The record must then be
   * dead-lettered, even if no poll is waiting.
   */
  nextSpentMs(): number;
  /** Releases the records whose claim or back-off has ended by `nowMs`. */
  expire(nowMs: number): void;
}

/** Waiting polls, first come first served. */
export class WaitingPolls {
  readonly #environment: GroupEnvironment;
  readonly #awaited: Awaited;
  readonly #wakes = new Set<(isWork: boolean) => void>();
  /** The latest of `#wakes` of each worker. It may have been woken since. */
  readonly #byWorker = new Map<number, (isWork: boolean) => void>();
  /** The polls that their own rate holds back, which work must not wake. */
  readonly #throttled = new Set<(isWork: boolean) => void>();
  #lapse: { readonly atMs: number; readonly cancel: () => void } | null = null;
  #closed = false;
  /** Number of transitions since the polls were last woken for them. */
  #transitions = 0;

  constructor(environment: GroupEnvironment, awaited: Awaited) {
    this.#environment = environment;
    this.#awaited = awaited;
  }

  get size(): number {
    return this.#wakes.size + this.#throttled.size;
  }

  /** Whether a poll of `worker` is waiting, or has just been woken. */
  has(worker: number): boolean {
    return this.#byWorker.has(worker);
  }

  /**
   * Waits for work, or else for `throttledMs` if that is not 0. Resolves to `false` if the wait
   * timed out or `stopWaiting` fired.
   */
  async wait(
    waitMs: number,
    stopWaiting: AbortSignal,
    throttledMs = 0,
    worker?: number,
  ): Promise<boolean> {
    if (stopWaiting.aborted) return false;
    if (throttledMs === 0 && this.#awaited.hasWork()) return true;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const stop = (): void => resolve(false);
    const cancel = throttledMs > 0 && throttledMs < waitMs
      ? this.#environment.after(throttledMs, () => resolve(true))
      : this.#environment.after(waitMs, stop);
    stopWaiting.addEventListener("abort", stop);
    const polls = throttledMs > 0 ? this.#throttled : this.#wakes;
    polls.add(resolve);
    if (worker !== undefined) this.#byWorker.set(worker, resolve);
    this.#wakeAwaited();
    this.#armLapse();
    const isWork = await promise;
    cancel();
    stopWaiting.removeEventListener("abort", stop);
    polls.delete(resolve);
    if (worker !== undefined && this.#byWorker.get(worker) === resolve) {
      this.#byWorker.delete(worker);
    }
    if (this.#wakes.size === 0) {
      this.#disarm();
      this.#armLapse();
    }
    if (!isWork || !stopWaiting.aborted) return isWork;
    this.changed();
    return false;
  }

  /**
   * Call after a job's transition, which frees at most one job or slot, and so wakes at most one
   * poll. That happens in a microtask, because the tracker may be in the middle of an operation.
   */
  jobChanged(): void {
    if (this.#transitions++ === 0) void Promise.resolve().then(this.#wakeForTransitions);
  }

  /** Call after an append, a poll or a new setting; wakes one poll if there is work. */
  changed(): void {
    this.#wakeAwaited();
    if (this.#wakes.size > 0 && this.#awaited.hasWork()) {
      const first = this.#wakes.values().next().value!;
      this.#wakes.delete(first);
      first(true);
    }
    this.#armLapse();
  }

  /** Makes every poll try again, and recompute how long it is held back. */
  retry(): void {
    for (const wake of [...this.#wakes, ...this.#throttled]) wake(true);
  }

  end(): void {
    for (const wake of [...this.#wakes, ...this.#throttled]) wake(false);
  }

  /** Ends every wait, and stops the timer permanently. */
  close(): void {
    this.#closed = true;
    this.#disarm();
    this.end();
  }

  readonly #wakeForTransitions = (): void => {
    let polls = Math.min(this.#transitions, this.#wakes.size);
    this.#transitions = 0;
    do this.changed(); while (--polls > 0);
  };

  #wakeAwaited(): void {
    if (this.#byWorker.size === 0) return;
    for (const worker of this.#awaited.awaitedWorkers()) {
      const wake = this.#byWorker.get(worker);
      if (wake !== undefined && this.#wakes.delete(wake)) wake(true);
    }
  }

  #disarm(): void {
    this.#lapse?.cancel();
    this.#lapse = null;
  }

  /**
   * Sets the timer for the next expiry of a claim or back-off. If no poll is waiting, only last
   * attempts need the timer, because their expiry creates a dead letter.
   */
  #armLapse(): void {
    const isAwaited = this.#wakes.size > 0;
    const atMs = isAwaited ? this.#awaited.nextLapseMs() : this.#awaited.nextSpentMs();
    if (atMs === Infinity) return this.#disarm();
    if (this.#closed || atMs >= (this.#lapse?.atMs ?? Infinity)) return;
    this.#lapse?.cancel();
    const { nowMs, after } = this.#environment;
    const cancel = after(Math.min(Math.max(0, atMs - nowMs()), MAX_TIMER_MS), () => {
      this.#lapse = null;
      this.#awaited.expire(nowMs());
      if (this.#transitions === 0) this.changed();
    });
    this.#lapse = { atMs, cancel };
  }
}
