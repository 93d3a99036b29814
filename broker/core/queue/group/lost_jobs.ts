// Paces the redelivery of lost jobs, whose worker stopped responding (spec/jobs.md §4). One of them
// may have crashed the worker, so they are redelivered one at a time. Each waits until the earlier
// ones have ended or have run for a while; that wait is the "gap". The gap is long only before and
// after a job's last attempt, so that a crashing job does not use up another job's last attempt.
// Does no I/O.

/**
 * Base delay between redeliveries of two jobs whose worker stopped responding. It is multiplied by
 * `GAP_FACTOR` for each attempt that the earlier job has used.
 */
const FIRST_GAP_MS = 50;
const GAP_FACTOR = 5;
/** The delay between two redeliveries if either is a job's last attempt. */
const LAST_GAP_MS = 60_000;
/**
 * Jobs whose worker died are redelivered with pauses between them. Each pause is at most this time
 * divided by the number of such jobs; `last` applies before or after a job's last attempt.
 */
const SHARED_MS = { usual: 60_000, last: 600_000 };
/** Assumed delay from a job's redelivery to its start, until its worker reports the start. */
const START_MS = 1000;

interface Redelivery {
  /** Attempts that the job had used before this delivery. */
  readonly attempts: number;
  readonly isLast: boolean;
  /** When the job's handler started; an estimate until the worker reports it. */
  startMs: number;
}

/** The jobs of one group whose worker stopped responding, in order of redelivery. */
export class LostJobs {
  readonly #isLast: (offset: number) => boolean;
  readonly #offsets = new Set<number>();
  /** Recently redelivered jobs. Each stays until it ends or has run for `LAST_GAP_MS`. */
  readonly #delivered = new Map<number, Redelivery>();
  #nowMs = 0;

  /** `isLast` tells whether the next attempt of the job at an offset is its last. */
  constructor(isLast: (offset: number) => boolean) {
    this.#isLast = isLast;
  }

  get size(): number {
    return this.#offsets.size;
  }

  /** The offset of the job that may be redelivered now, if any. Call `advance` first. */
  get next(): number | undefined {
    if (this.#offsets.size === 0 || this.dueMs !== Infinity) return undefined;
    return this.#offsets.values().next().value;
  }

  /** When the next job may be redelivered; `Infinity` if it is already due or there is none. */
  get dueMs(): number {
    if (this.#offsets.size === 0) return Infinity;
    const isNextLast = this.#isLast(this.#offsets.values().next().value!);
    let readyMs = -Infinity;
    for (const { attempts, isLast, startMs } of this.#delivered.values()) {
      const gapMs = isLast || isNextLast
        ? Math.min(LAST_GAP_MS, SHARED_MS.last / this.size)
        : Math.min(FIRST_GAP_MS * GAP_FACTOR ** attempts, SHARED_MS.usual / this.size);
      readyMs = Math.max(readyMs, startMs + gapMs);
    }
    return readyMs > this.#nowMs ? readyMs : Infinity;
  }

  add(offset: number): void {
    this.#offsets.add(offset);
  }

  /** Forgets a job that no longer awaits redelivery, or whose redelivery has ended. */
  delete(offset: number): void {
    this.#offsets.delete(offset);
    this.#delivered.delete(offset);
  }

  /** Records that a job is being redelivered. `attempts` is the number that it has already used. */
  delivered(offset: number, attempts: number, isLast: boolean): void {
    this.#delivered.set(offset, { attempts, isLast, startMs: this.#nowMs + START_MS });
  }

  started(offset: number, nowMs: number): void {
    const delivery = this.#delivered.get(offset);
    if (delivery !== undefined) delivery.startMs = nowMs;
  }

  advance(nowMs: number): void {
    this.#nowMs = nowMs;
    for (const [offset, { startMs }] of this.#delivered) {
      if (startMs + LAST_GAP_MS > nowMs) break;
      this.#delivered.delete(offset);
    }
  }
}
