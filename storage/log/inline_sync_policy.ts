// When a log may be flushed in the turn in which somebody asks, which spares the way to another
// thread and back. Rule: everything else in the process waits meanwhile, so it is for a device that
// has been quick lately, and for one log: the flushes of several run beside each other.

/** A flush in the same turn is expected to take less. */
const QUICK_MICROS = 2000;
/** An fsync this long indicates a slow disk; a shorter delay may come from CPU scheduling. */
const SLOW_MICROS = 8000;
/** Quick flushes in a row that show that the device is; the more, the more often it was not. */
const QUICK_FLUSHES = { least: 4, most: 128 };

/** What the logs of one disk know of its pace. */
export class InlineSyncPolicy {
  /** Logs that are being flushed or about to be. */
  #logs = 0;
  #quick = 0;
  #needed = QUICK_FLUSHES.least;

  /** Whether the only log that is to be flushed may be so at once. */
  get isQuick(): boolean {
    return this.#logs === 1 && this.#quick >= this.#needed;
  }

  /** A log is to be flushed. */
  begin(): void {
    this.#logs++;
  }

  /** It needs no flush any more. */
  end(): void {
    this.#logs--;
  }

  /** A flush took this long; `heldUp`: everybody waited for it. */
  took(micros: number, heldUp: boolean): void {
    this.#quick = micros < QUICK_MICROS ? this.#quick + 1 : 0;
    if (micros < SLOW_MICROS || !heldUp) return;
    this.#needed = Math.min(QUICK_FLUSHES.most, 4 * this.#needed);
  }
}
