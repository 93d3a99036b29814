// Runs a task at an interval, or sooner on demand. Runs never overlap, and a failure does not stop
// later runs. Even under constant wake-ups, the task runs at most half of the time.

/** Wake-ups within this time are coalesced into one run. */
const SOON_MS = 20;

export class Periodic {
  readonly #run: () => Promise<void>;
  readonly #everyMs: number;
  readonly #failed: (error: unknown) => void;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #running: Promise<void> | null = null;
  #again = false;
  #stopped = false;

  /** The first run is `everyMs` from now. */
  constructor(run: () => Promise<void>, everyMs: number, failed: (error: unknown) => void) {
    this.#run = run;
    this.#everyMs = everyMs;
    this.#failed = failed;
    this.#arm(everyMs);
  }

  /** Schedules a run soon. If one is in flight, the next waits for as long as that one took. */
  wake(): void {
    if (this.#stopped || this.#again) return;
    this.#again = true;
    if (this.#running === null) this.#arm(SOON_MS);
  }

  /** Stops the task; resolves when no run is in flight. */
  async stop(): Promise<void> {
    this.#stopped = true;
    clearTimeout(this.#timer);
    await this.#running;
  }

  #arm(afterMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#start(), afterMs);
  }

  #start(): void {
    this.#again = false;
    const startedMs = performance.now();
    this.#running = this.#run().catch(this.#failed).then(() => {
      this.#running = null;
      if (this.#stopped) return;
      const restMs = Math.max(SOON_MS, performance.now() - startedMs);
      this.#arm(this.#again ? restMs : this.#everyMs);
    });
  }
}
