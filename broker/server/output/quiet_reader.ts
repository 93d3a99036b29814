// Schedules probes of an idle event stream (spec/wire.md §1.5). The protocol has no unsubscribe
// message, so a closed reader is detected only by writing to it. A probe is two writes, because a
// blocked client may signal the stop only after it receives the first. Most readers that stop do so
// early, so probes back off.

/** Idle time before the first probe of a new stream. */
const FIRST_MS = 2_500;
/** The longest idle time before a probe once events have been sent. */
const LATER_MS = 30_000;

/** The probe schedule of one event stream. */
export class QuietReader {
  #waitMs = FIRST_MS;
  #nextMs = -1;
  /** Whether the first of a probe's two writes has been made. */
  #halfway = false;

  /** Each wait is `growth` times the one before, `maxMs` at most. */
  constructor(private readonly growth: number, private readonly maxMs: number) {}

  /** Whether to probe the reader now. `active`: events were written since the last call. */
  due(nowMs: number, active: boolean): boolean {
    if (active || this.#nextMs < 0) {
      if (this.#nextMs >= 0) this.#waitMs = Math.min(this.#waitMs, LATER_MS);
      this.#nextMs = nowMs + this.#waitMs;
      this.#halfway = false;
      return false;
    }
    if (nowMs < this.#nextMs) return false;
    this.#halfway = !this.#halfway;
    if (!this.#halfway) {
      this.#waitMs = Math.min(this.#waitMs * this.growth, this.maxMs);
      this.#nextMs = nowMs + this.#waitMs;
    }
    return true;
  }
}
