// The long polls of one group. Rules: waiting costs nothing until there is work; then only the
// oldest poll is woken, and it wakes the next if it leaves any.

import type { GroupEnvironment } from "../shared/group_environment.ts";

/** A back-off may be longer than a timer can wait. */
const MAX_TIMER_MS = 86_400_000;

/** What polls wait for. */
export interface Awaited {
  /** Whether a poll might get something now. */
  hasWork(): boolean;
  /** No claim or back-off lapses before this time. */
  nextLapseMs(): number;
  /** No last delivery lapses before this time. Such a lapse is handled even if no poll waits. */
  nextSpentMs(): number;
  /** Expires what has lapsed by `nowMs`. */
  expire(nowMs: number): void;
}

/** Waiting polls, first come first served. */
export class WaitingPolls {
  readonly #environment: GroupEnvironment;
  readonly #awaited: Awaited;
  readonly #wakes = new Set<(isWork: boolean) => void>();
  #lapse: { readonly atMs: number; readonly cancel: () => void } | null = null;
  #closed = false;

  constructor(environment: GroupEnvironment, awaited: Awaited) {
    this.#environment = environment;
    this.#awaited = awaited;
  }

  /** Polls that wait now. */
  get size(): number {
    return this.#wakes.size;
  }

  /** Resolves to whether there may be something; `false`: the time is up or `hurry` has fired. */
  async wait(waitMs: number, hurry: AbortSignal): Promise<boolean> {
    if (hurry.aborted) return false;
    if (this.#awaited.hasWork()) return true;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const stop = (): void => resolve(false);
    const cancel = this.#environment.after(waitMs, stop);
    hurry.addEventListener("abort", stop);
    this.#wakes.add(resolve);
    this.#armLapse();
    const isWork = await promise;
    cancel();
    hurry.removeEventListener("abort", stop);
    this.#wakes.delete(resolve);
    if (this.#wakes.size === 0) {
      this.#disarm();
      this.#armLapse();
    }
    if (!isWork || !hurry.aborted) return isWork;
    this.changed();
    return false;
  }

  /** Something was appended, returned, settled or handed out. */
  changed(): void {
    if (this.#wakes.size > 0 && this.#awaited.hasWork()) {
      const first = this.#wakes.values().next().value!;
      this.#wakes.delete(first);
      first(true);
    }
    this.#armLapse();
  }

  /** Ends every wait. */
  end(): void {
    for (const wake of this.#wakes) wake(false);
  }

  /** Ends every wait, and stops the timer permanently. */
  close(): void {
    this.#closed = true;
    this.#disarm();
    this.end();
  }

  #disarm(): void {
    this.#lapse?.cancel();
    this.#lapse = null;
  }

  /**
   * Arms one timer: for the next lapse while a poll waits, otherwise for the next last delivery.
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
      this.changed();
    });
    this.#lapse = { atMs, cancel };
  }
}
