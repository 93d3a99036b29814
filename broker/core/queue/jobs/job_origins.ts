// Which of a shard's jobs have an origin in their generated id (spec/jobs.md §1). Rule: a change
// applies from the stream's tail on, so it renames no job.

import type { Checkpoint } from "../journal/job_format.ts";

/** How long new jobs get no origin after a client that ignores origins has used the shard. */
const SUSPEND_MS = 86_400_000;
/** With this many ranges in the checkpoint, a suspension no longer ends. */
const MAX_RANGES = 64;

type Ranges = Checkpoint["origins"];

export class JobOrigins {
  /** The origin that names this stream; `undefined` until that is known, or if it has none. */
  own: string | undefined;
  readonly #stored: () => Ranges;
  readonly #nowMs: () => number;
  /** The ranges of the latest checkpoint, from the moment that its write began. */
  #planned: Ranges;
  #suspendedUntilMs: number | undefined;

  constructor(stored: () => Ranges, nowMs: () => number) {
    this.#stored = stored;
    this.#nowMs = nowMs;
  }

  /** Whether a checkpoint must be written before the next job is added. */
  get isOutdated(): boolean {
    if (this.own === undefined) return false;
    const wanted = this.#wanted();
    return wanted !== this.#stored()?.at(-1)?.[1] || wanted !== this.at(Infinity);
  }

  /** The origin in the id of the job at `offset`; `undefined` if its id has none. */
  at(offset: number): string | undefined {
    return (this.#planned ?? this.#stored())?.findLast(([from]) => from <= offset)?.[1];
  }

  /** Gives new jobs ids without an origin, which every client spells alike. */
  suspend(): void {
    this.#suspendedUntilMs = this.#nowMs() + SUSPEND_MS;
  }

  /** The ranges for a checkpoint that is written now, when the stream ends at `tail`. */
  plan(tail: number): Ranges {
    const before = this.#planned ?? this.#stored();
    const wanted = this.#wanted();
    if (this.own === undefined || (before && wanted === this.at(Infinity))) return before;
    const range = wanted === undefined ? [tail] as const : [tail, wanted] as const;
    this.#planned = [...before?.filter(([from]) => from < tail) ?? [], range];
    return this.#planned;
  }

  #wanted(): string | undefined {
    const ranges = this.#stored();
    if (ranges?.at(-1)?.length === 1) {
      // A new leader does not know when such a client was last seen.
      if (this.#suspendedUntilMs === undefined || ranges.length >= MAX_RANGES) this.suspend();
    }
    const untilMs = this.#suspendedUntilMs;
    return untilMs !== undefined && this.#nowMs() < untilMs ? undefined : this.own;
  }
}
