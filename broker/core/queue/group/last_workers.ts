// Which worker has parked each of a group's long jobs (spec/jobs.md §8). That worker still has the
// job's entries, so it gets the job first, and only what is new. Forgetting one costs only a load.

/** A job with fewer entries costs any worker little to load. */
const FROM_ENTRIES = 8;
const MAX_JOBS = 4096;

/** The worker that has parked a job, and how many entries the job had then. */
export interface LastWorker {
  readonly worker: number;
  readonly entries: number;
}

export class LastWorkers {
  /** By offset, the oldest first. */
  readonly #all = new Map<number, LastWorker>();

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  parked(offset: number, worker: number | undefined, entries: number): void {
    this.#all.delete(offset);
    if (worker === undefined || entries < FROM_ENTRIES) return;
    this.#all.set(offset, { worker, entries });
    if (this.#all.size > MAX_JOBS) this.#all.delete(this.#all.keys().next().value!);
  }

  of(offset: number): LastWorker | undefined {
    return this.#all.get(offset);
  }

  forget(offset: number): void {
    this.#all.delete(offset);
  }
}
