// Limits compaction I/O to one bytes-per-second rate for all logs of a store (spec/storage.md
// §14.2), so that background work does not starve client requests.

/** To free a byte, compaction reads about two and copies at most one. */
const CREDIT_PER_BYTE = 4;

/** A byte rate limiter. */
export class Throttle {
  readonly #bytesPerSecond: number;
  readonly #nowMs: () => number;
  readonly #sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  /** The time at which the bytes charged so far are paid off at the allowed rate. */
  #paidAtMs = 0;
  #creditBytes = 0;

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

  /**
   * Allows, beyond the rate, the work that a write of `bytes` causes. A second's worth is saved.
   */
  follow(bytes: number): void {
    this.#creditBytes = Math.min(this.#creditBytes + CREDIT_PER_BYTE * bytes, this.#bytesPerSecond);
  }

  /** Charges `bytes` against the rate limit and waits until the limit allows them. */
  async spend(bytes: number, signal: AbortSignal): Promise<void> {
    if (this.#bytesPerSecond === 0) return;
    if (bytes < this.#creditBytes) {
      this.#creditBytes -= bytes;
      return await this.rest(signal);
    }
    const now = this.#nowMs();
    this.#paidAtMs = Math.max(this.#paidAtMs, now) + (bytes / this.#bytesPerSecond) * 1000;
    if (this.#paidAtMs > now) await this.#sleep(this.#paidAtMs - now, signal);
  }
}
