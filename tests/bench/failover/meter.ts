// Measures the pauses of one kind of call. The calls do not wait for one another.

import type { Call } from "./contender.ts";

/** Calls have recovered once none has failed or waited for this long. */
const CALM_MS = 1500;

/** What the callers of one operation saw in one round. */
export interface Reading {
  /** The longest time without a success. */
  readonly pauseMs: number;
  readonly slowestMs: number;
  readonly failed: number;
  readonly hasRecovered: boolean;
}

export class Meter {
  readonly #startMs = performance.now();
  readonly #pending = new Set<{ readonly sentMs: number }>();
  #succeededMs = this.#startMs;
  #failedMs = -Infinity;
  #pauseMs = 0;
  #slowestMs = 0;
  #failed = 0;

  /** Records the success of what was sent at `sentMs`, unless that was before the measurement. */
  succeeded(sentMs: number): void {
    if (sentMs < this.#startMs) return;
    const nowMs = performance.now();
    this.#pauseMs = Math.max(this.#pauseMs, nowMs - this.#succeededMs);
    this.#slowestMs = Math.max(this.#slowestMs, nowMs - sentMs);
    this.#succeededMs = nowMs;
  }

  /** Makes a call. If it `endsOnArrival`, its receiver reports the success. */
  async time(call: Call, endsOnArrival: boolean): Promise<void> {
    const pending = { sentMs: performance.now() };
    this.#pending.add(pending);
    try {
      await call();
      if (!endsOnArrival) this.succeeded(pending.sentMs);
    } catch {
      this.#failed++;
      this.#failedMs = performance.now();
      this.#slowestMs = Math.max(this.#slowestMs, this.#failedMs - pending.sentMs);
    }
    this.#pending.delete(pending);
  }

  read(): Reading {
    const nowMs = performance.now();
    const [oldest] = this.#pending;
    const waitingMs = nowMs - (oldest?.sentMs ?? nowMs);
    const pausedMs = nowMs - this.#succeededMs;
    return {
      pauseMs: Math.max(this.#pauseMs, pausedMs),
      slowestMs: Math.max(this.#slowestMs, waitingMs),
      failed: this.#failed,
      hasRecovered: Math.max(waitingMs, pausedMs) < CALM_MS && nowMs - this.#failedMs > CALM_MS,
    };
  }
}
