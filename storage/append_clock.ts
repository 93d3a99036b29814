// The wall clock that stamps a store's records. It notices when it steps back, because records of
// different logs can then no longer be ordered by their times (spec/backup.md §3.1).

/** Reads a wall clock, and remembers since when its readings have ascended. */
export class AppendClock {
  readonly #read: () => number;
  #lastMicros = 0;
  #steadySinceMs = performance.now();

  constructor(read: () => number) {
    this.#read = read;
  }

  /** Microseconds since 1970. */
  readonly nowMicros = (): number => {
    const micros = this.#read();
    if (micros < this.#lastMicros) this.#steadySinceMs = performance.now();
    this.#lastMicros = micros;
    return micros;
  };

  /** For how long no reading has been lower than the one before it. */
  get steadyMs(): number {
    return performance.now() - this.#steadySinceMs;
  }
}
