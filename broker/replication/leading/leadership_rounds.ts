// Confirms that a majority still follows this leader, by one request to each follower (a round;
// spec/replication.md §9.2). Rule: a caller is answered only by a round that began after its call;
// calls made during a round share the next one.

/** Batches a replica's leadership confirmations (rounds): at most one runs, and one waits. */
export class LeadershipRounds<Outcome> {
  readonly #ask: () => Promise<Outcome>;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<Outcome> | null = null;

  /** `ask` asks the followers to confirm the leadership; it rejects when that has ended. */
  constructor(ask: () => Promise<Outcome>) {
    this.#ask = ask;
  }

  /** The outcome of a leadership confirmation that begins after this call. */
  confirm(): Promise<Outcome> {
    return this.#next ??= this.#running.then(() => {
      this.#next = null;
      const round = this.#ask();
      this.#running = round.catch(() => {});
      return round;
    });
  }
}
