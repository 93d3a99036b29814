// Confirms that a majority still follows this leader (spec/replication.md §9.2). Rule: a request is
// answered only by a round that began after it; requests made during a round share the next one.

/** The rounds of one replica: at most one runs, and one waits. */
export class LeadershipRounds<Outcome> {
  readonly #ask: () => Promise<Outcome>;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<Outcome> | null = null;

  /** `ask` is one round; it rejects when the leadership has ended. */
  constructor(ask: () => Promise<Outcome>) {
    this.#ask = ask;
  }

  /** The outcome of a round that begins after this call. */
  confirm(): Promise<Outcome> {
    return this.#next ??= this.#running.then(() => {
      this.#next = null;
      const round = this.#ask();
      this.#running = round.catch(() => {});
      return round;
    });
  }
}
