// Limits compaction I/O to one bytes-per-second rate for all logs of a store (spec/storage.md
// §14.2), so that background work does not starve client requests.

/** A byte rate limiter. */
export class Throttle {
  readonly #bytesPerSecond: number;
  readonly #nowMs: () => number;
  readonly #sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  /** The time at which the bytes charged so far are paid off at the allowed rate. */
  #paidAtMs = 0;

  /** `bytesPerSecond`: 0 = unlimited. `sleep` must resolve early, without an error, on abort. */
  constructor(
    bytesPerSecond: number,
    nowMs: () => number,
    sleep: (ms: number, signal: AbortSignal) => Promise<void>,
  ) {
    this.#bytesPerSecond = bytesPerSecond;
    this.#nowMs = nowMs;
    this.#sleep = sleep;
  }

  /** Yields to other work, even if the rate is unlimited. */
  rest(signal: AbortSignal): Promise<void> {
    return this.#sleep(0, signal);
  }

  /** Charges `bytes` against the rate limit and waits until the limit allows them. */
  async spend(bytes: number, signal: AbortSignal): Promise<void> {
    if (this.#bytesPerSecond === 0) return;
    const now = this.#nowMs();
    this.#paidAtMs = Math.max(this.#paidAtMs, now) + (bytes / this.#bytesPerSecond) * 1000;
    if (this.#paidAtMs > now) await this.#sleep(this.#paidAtMs - now, signal);
  }
}
