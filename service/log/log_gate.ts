// Rate-limits a log line to one per interval and counts the suppressed ones. For example, a lagging
// subscriber logs at most once in ten seconds.

const DEFAULT_EVERY_MS = 10_000;

/** The rate limiter for one kind of line from one source; stores just two numbers. */
export class LogGate {
  /** Lines suppressed since the last one that was logged. */
  suppressed = 0;
  #openedMs = -Infinity;

  constructor(readonly everyMs: number = DEFAULT_EVERY_MS) {}

  /** Whether a line may be logged now; include the result of `takeSuppressed` in it. */
  open(nowMs: number): boolean {
    if (nowMs - this.#openedMs < this.everyMs) {
      this.suppressed++;
      return false;
    }
    this.#openedMs = nowMs;
    return true;
  }

  /** Returns and resets the number of suppressed lines. */
  takeSuppressed(): number {
    const count = this.suppressed;
    this.suppressed = 0;
    return count;
  }
}
