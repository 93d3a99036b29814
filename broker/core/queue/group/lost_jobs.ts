// Jobs whose worker stopped responding (spec/jobs.md §4). One of them may have crashed the worker,
// so they are redelivered one at a time. Pure. Rule: each waits until the earlier ones have ended
// or have run for a delay (the gap). The gap is long only around a last attempt, so that a crashing
// job does not use up the last attempt of another.

/** The delay between redeliveries after a job with no used attempt, and its factor per attempt. */
const FIRST_GAP_MS = 50;
const GAP_FACTOR = 5;
/** The delay between two redeliveries if either is a job's last attempt. */
const LAST_GAP_MS = 60_000;
/** Caps on the sum of all delays, so that even many lost jobs are redelivered in bounded time. */
const SHARED_MS = { usual: 60_000, last: 600_000 };
/** How long to wait for the handler of a redelivered job to start. */
const START_MS = 1000;

interface Delivery {
  /** Attempts that the job had used before this delivery. */
  readonly attempts: number;
  readonly isLast: boolean;
  /** When its handler started, or is expected to have. */
  startMs: number;
}

/** The jobs of one group whose worker stopped responding, in order of redelivery. */
export class LostJobs {
  readonly #isLast: (offset: number) => boolean;
  readonly #offsets = new Set<number>();
  /** Redelivered jobs, tracked until they end or the longest gap has passed. */
  readonly #delivered = new Map<number, Delivery>();
  #nowMs = 0;

  /** `isLast`: whether the next attempt of a job that waits here is its last. */
  constructor(isLast: (offset: number) => boolean) {
    this.#isLast = isLast;
  }

  get size(): number {
    return this.#offsets.size;
  }

  /** The job to deliver, as of the last `advance`. */
  get next(): number | undefined {
    if (this.#offsets.size === 0 || this.dueMs !== Infinity) return undefined;
    return this.#offsets.values().next().value;
  }

  /** When the first job may be delivered, if it has to wait; otherwise `Infinity`. */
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

  /** A job that had used `attempts` is being delivered. */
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
