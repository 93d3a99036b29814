// The jobs of the queue benchmark and their tally. Every queue gets the same 256 bytes, and a job
// counts once, when the server has confirmed its ack.

/** Bytes of a job as JSON text. */
export const JOB_BYTES = 256;
/** Number of jobs added per call. */
export const BULK = 500;

/** A job: its number, padded to `JOB_BYTES`. */
export interface Job {
  readonly number: number;
  readonly filling: string;
}

/** A job was lost, or an unknown job was acknowledged. */
export class JobsLost extends Error {
  override readonly name = "JobsLost";
  readonly code = "jobs_lost";
}

export function makeJob(number: number): Job {
  const empty = JSON.stringify({ number, filling: "" }).length;
  return { number, filling: "x".repeat(JOB_BYTES - empty) };
}

/** Yields `count` jobs, numbered from `first`, in batches of `BULK`. */
export function* bulks(first: number, count: number): Generator<Job[]> {
  for (let done = 0; done < count; done += BULK) {
    const length = Math.min(BULK, count - done);
    yield Array.from({ length }, (_, index) => makeJob(first + done + index));
  }
}

/** Tracks which jobs of a backlog are acked, and the times of the first fetch and last ack. */
export class Tally {
  readonly #first: number;
  readonly #seen: Uint8Array;
  readonly #done = Promise.withResolvers<void>();
  readonly #handled = new Set<number>();
  readonly #allHandled = Promise.withResolvers<void>();
  #left: number;
  #repeated = 0;
  #beganMs = 0;
  #endedMs = 0;

  /** Tracks `count` jobs, numbered from `first`. */
  constructor(first: number, count: number) {
    this.#first = first;
    this.#seen = new Uint8Array(count);
    this.#left = count;
  }

  /** Starts the clock at the first call. Each worker calls this before its first fetch. */
  begin(): void {
    this.#beganMs ||= performance.now();
  }

  /** Records that a handler has finished this job, whose ack is not yet confirmed. */
  handled(number: number): void {
    if (this.#handled.add(number).size === this.#seen.length) this.#allHandled.resolve();
  }

  /** Settles when every job has been handled. */
  get allHandled(): Promise<void> {
    return this.#allHandled.promise;
  }

  /** Records that the server confirmed this job's ack. */
  acknowledged(number: number): void {
    const at = number - this.#first;
    const seen = this.#seen[at];
    if (seen === undefined) throw new JobsLost(`job ${number} belongs to no backlog`);
    if (seen > 0) {
      this.#repeated++;
      return;
    }
    this.#seen[at] = 1;
    if (--this.#left > 0) return;
    this.#endedMs = performance.now();
    this.#done.resolve();
  }

  /** Whether every job has been acknowledged. */
  get complete(): boolean {
    return this.#left === 0;
  }

  /** Jobs not yet acknowledged. */
  get left(): number {
    return this.#left;
  }

  /** Number of duplicate acks, each of which means that a job was processed again. */
  get repeated(): number {
    return this.#repeated;
  }

  /** Settles when every job has been acknowledged. */
  get done(): Promise<void> {
    return this.#done.promise;
  }

  /** Milliseconds from the first fetch to the last acknowledgement. */
  get elapsedMs(): number {
    return this.#endedMs - this.#beganMs;
  }
}
