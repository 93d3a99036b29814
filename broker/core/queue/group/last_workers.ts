// Which worker has parked each of a group's long jobs (spec/jobs.md §8). That worker still has the
// job's entries, so the job waits for it for a moment, and it gets only what is new. Forgetting one
// costs only a load.

/** A job with fewer entries costs any worker little to load. */
const FROM_ENTRIES = 8;
const MAX_JOBS = 4096;
/**
 * How long a due job waits for its worker, and for how long after a delivery a worker is expected
 * to poll again.
 */
export const AWAIT_WORKER_MS = 20;

/** The worker that has parked a job, and how many entries the job had then. */
export interface LastWorker {
  readonly worker: number;
  readonly entries: number;
}

export class LastWorkers {
  /** By offset, the oldest first. */
  readonly #all = new Map<number, LastWorker>();
  /** When workers have got jobs within the last `AWAIT_WORKER_MS` or so, the earliest first. */
  readonly #servedMs = new Map<number, number>();

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  parked(offset: number, worker: number | undefined, entries: number): void {
    this.#all.delete(offset);
    if (worker === undefined || entries < FROM_ENTRIES) return;
    this.#all.set(offset, { worker, entries });
    if (this.#all.size > MAX_JOBS) this.#all.delete(this.#all.keys().next().value!);
  }

  /** Notes that a poll of `worker` gets jobs. */
  served(worker: number, nowMs: number): void {
    if (this.isEmpty) return;
    this.#servedMs.delete(worker);
    this.#servedMs.set(worker, nowMs);
    for (const [earlier, atMs] of this.#servedMs) {
      if (nowMs - atMs < AWAIT_WORKER_MS) break;
      this.#servedMs.delete(earlier);
    }
  }

  /** Notes that a poll of `worker` has ended without jobs, as it does when the worker stops. */
  left(worker: number): void {
    this.#servedMs.delete(worker);
  }

  /** Whether `worker` has just got jobs, so that its next poll is probably on its way. */
  isBetweenPolls(worker: number, nowMs: number): boolean {
    return nowMs - (this.#servedMs.get(worker) ?? -Infinity) < AWAIT_WORKER_MS;
  }

  of(offset: number): LastWorker | undefined {
    return this.#all.get(offset);
  }

  forget(offset: number): void {
    this.#all.delete(offset);
  }
}
