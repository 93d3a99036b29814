// When to look whether the reader of a quiet event stream is still there (spec/wire.md §1.5): there
// is no unsubscribe message, and a reader that stopped is noticed by writing to it only. Rules: two
// writes make a look, since a client that was waiting for bytes may say that it stopped only once
// it has got some; often at first, since most that stop do so early, then ever less often.

/** How long a new event stream is quiet before the first look. */
const FIRST_MS = 2_500;
/** The same after events: whoever reads some mostly reads on. */
const LATER_MS = 30_000;

/** How often the reader of one event stream is looked after. */
export class QuietReader {
  #waitMs = FIRST_MS;
  #nextMs = -1;
  /** The first write of a look was made. */
  #halfway = false;

  /** Each wait is `growth` times the one before, `maxMs` at most. */
  constructor(private readonly growth: number, private readonly maxMs: number) {}

  /** Whether a write is due. `active`: events were written since the last call. */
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
