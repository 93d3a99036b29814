// Decides when a log may fsync on the main thread, which saves a round trip to a worker thread.
// That blocks the process, so it is allowed only if recent fsyncs were fast and a single log is
// flushing; several logs flush in parallel instead.

/** An fsync shorter than this counts as fast. */
const QUICK_MICROS = 2000;
/** An fsync this long indicates a slow disk; a shorter delay may come from CPU scheduling. */
const SLOW_MICROS = 8000;
/** Consecutive fast fsyncs needed before one may block the main thread; grows after a slow one. */
const QUICK_FLUSHES = { least: 4, most: 128 };

/** Tracks the fsync latency of one disk, across its logs. */
export class InlineSyncPolicy {
  /** Number of logs that are flushing or about to flush. */
  #logs = 0;
  #quick = 0;
  #needed = QUICK_FLUSHES.least;

  /** Whether only one log is flushing. */
  get isAlone(): boolean {
    return this.#logs === 1;
  }

  /** Whether an fsync may block the main thread: only one log is flushing, and fsyncs are fast. */
  get isQuick(): boolean {
    return this.isAlone && this.#quick >= this.#needed;
  }

  /** Registers a log that starts flushing. */
  begin(): void {
    this.#logs++;
  }

  /** Unregisters a log that has finished flushing. */
  end(): void {
    this.#logs--;
  }

  /** Records an fsync's duration. `heldUp`: it ran inline and blocked the process. */
  took(micros: number, heldUp: boolean): void {
    this.#quick = micros < QUICK_MICROS ? this.#quick + 1 : 0;
    if (micros < SLOW_MICROS || !heldUp) return;
    this.#needed = Math.min(QUICK_FLUSHES.most, 4 * this.#needed);
  }
}
