// Flow-control credit that this side grants, in bytes or streams. The limit rises only when it is
// announced, so a peer that does not read its socket runs out of credit instead of making control
// frames pile up on this side.

/** A sliding window of credit. */
export class Credit {
  /** Total credit that the peer has used. */
  used = 0;
  /** Total credit that the application has released, by consuming or discarding the data. */
  released = 0;
  #limit: number;

  constructor(public window: number) {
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

  /**
   * Whether to announce a new limit: it would rise by a quarter of the window, or by at least the
   * credit that the peer has left.
   */
  get isDue(): boolean {
    const { gain } = this;
    return gain > 0 && (gain * 4 >= this.window || gain >= this.remaining);
  }

  /** Raises the limit and returns it. */
  announce(): number {
    this.#limit = this.released + this.window;
    return this.#limit;
  }
}
