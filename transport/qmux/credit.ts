// Credit that this side grants, in bytes or streams. The limit rises only when it is announced, so
// a peer that does not read its socket runs out of credit instead of piling up control frames.

/** A sliding window of credit. */
export class Credit {
  /** Total that the application has consumed. */
  used = 0;
  /** Total that the application is done with. */
  released = 0;
  #limit: number;

  constructor(readonly window: number) {
    this.#limit = window;
  }

  /** Credit that the peer has left. */
  get remaining(): number {
    return this.#limit - this.used;
  }

  /** How much `announce` would raise the limit. */
  get gain(): number {
    return this.released + this.window - this.#limit;
  }

  /** Whether a new limit is worth a frame: it gains much, or the peer is running short. */
  get isDue(): boolean {
    const { gain } = this;
    return gain > 0 && (gain * 4 >= this.window || gain >= this.remaining);
  }

  /** Raises the limit and returns it. */
  announce(): number {
    return this.#limit = this.released + this.window;
  }
}
