// Jobs whose worker stopped responding (spec/jobs.md §4). One of them may have killed it, so they
// are delivered one at a time, and the others do not use up their attempts beside it. Pure. Rule:
// the next one waits until the last has ended or has run for a time that grows with its attempts.

/** The gap after a job that has used no attempt, and its growth with each attempt. */
const FIRST_GAP_MS = 50;
const GAP_FACTOR = 5;
/** Many lost jobs share this time, so that all of them return within minutes. */
const SHARED_MS = 60_000;
/** How long the next one waits for the last one's handler to start. */
const START_MS = 1000;

/** The lost jobs of one group, first in, first out. */
export class LostJobs {
  readonly #offsets = new Set<number>();
  /** The last one delivered, until it ends or its gap has passed. */
  #last: { readonly offset: number; readonly gapMs: number; untilMs: number } | null = null;

  get size(): number {
    return this.#offsets.size;
  }

  /** The job to deliver now. */
  get next(): number | undefined {
    if (this.#last !== null || this.#offsets.size === 0) return undefined;
    return this.#offsets.values().next().value;
  }

  /** When `expire` is due. */
  get dueMs(): number {
    return this.#last?.untilMs ?? Infinity;
  }

  add(offset: number): void {
    this.#offsets.add(offset);
  }

  /** A job no longer waits here, or its delivery has ended. */
  delete(offset: number): void {
    this.#offsets.delete(offset);
    if (this.#last?.offset === offset) this.#last = null;
  }

  /** A job that had used `attempts` is being delivered. */
  delivered(offset: number, attempts: number, nowMs: number): void {
    const gapMs = Math.min(FIRST_GAP_MS * GAP_FACTOR ** attempts, SHARED_MS / (this.size + 1));
    this.#last = { offset, gapMs, untilMs: nowMs + Math.max(gapMs, START_MS) };
  }

  started(offset: number, nowMs: number): void {
    if (this.#last?.offset === offset) this.#last.untilMs = nowMs + this.#last.gapMs;
  }

  expire(nowMs: number): void {
    if (nowMs >= this.dueMs) this.#last = null;
  }
}
