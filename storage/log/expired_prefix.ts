// Finds the expired records at the start of a log, once the oldest is overdue (spec/storage.md
// §12). Pure. Times in a log are not monotonic, so it takes every record in order, and stops at the
// first that has not expired. It remembers what it has seen, so that an idle log is not read again.

import { DEADLINE_SHARES } from "./erasure.ts";
import { PARTS } from "./retention.ts";

/** An age limit at one moment. */
export interface AgeLimit {
  /** A record with an earlier time has expired. */
  readonly horizonMicros: number;
  /** A record that has been expired for longer is overdue. */
  readonly graceMicros: number;
}

/** The limit of `maxAgeMicros` at `nowMicros`, for a log with this erasure deadline or none. */
export function ageLimitAt(
  nowMicros: number,
  maxAgeMicros: number,
  eraseWithinMicros = Infinity,
): AgeLimit {
  const graceMicros = Math.min(maxAgeMicros / PARTS, DEADLINE_SHARES.expiry * eraseWithinMicros);
  return { horizonMicros: nowMicros - maxAgeMicros, graceMicros };
}

/** What is known of the times of the records from `base` on. */
export class ExpiredPrefix {
  /** The time of the record at `base`; `null` until it is read. */
  #firstMicros: number | null = null;
  /** The records in [base, below) had expired, and `#latestMicros` is the latest of their times. */
  #below: number;
  #latestMicros = -Infinity;
  /** The time of the record at `#below`; `-Infinity` until it is read. */
  #nextMicros = -Infinity;

  constructor(readonly base: number) {
    this.#below = base;
  }

  /** The offset of the record that `observe` needs next; `null` if none can extend the prefix. */
  unread(limit: AgeLimit): number | null {
    if (this.#firstMicros === null) return this.base;
    if (!this.#isOverdue(limit)) return null;
    if (this.#latestMicros >= limit.horizonMicros) {
      // The limit was raised, or the clock was set back.
      this.#below = this.base;
      this.#latestMicros = -Infinity;
      this.#nextMicros = -Infinity;
    }
    return this.#nextMicros < limit.horizonMicros ? this.#below : null;
  }

  /** Takes the time of the record that `unread` has named. An unknown time, 0, never expires. */
  observe(timestampMicros: number, limit: AgeLimit): void {
    const micros = timestampMicros > 0 ? timestampMicros : Infinity;
    this.#firstMicros ??= micros;
    if (micros >= limit.horizonMicros) {
      this.#nextMicros = micros;
      return;
    }
    this.#below++;
    this.#latestMicros = Math.max(this.#latestMicros, micros);
    this.#nextMicros = -Infinity;
  }

  /** The end of the expired records that are known, if the oldest is overdue; otherwise 0. */
  overdueBelow(limit: AgeLimit): number {
    return this.#isOverdue(limit) && this.#latestMicros < limit.horizonMicros ? this.#below : 0;
  }

  #isOverdue({ horizonMicros, graceMicros }: AgeLimit): boolean {
    return this.#firstMicros !== null && this.#firstMicros < horizonMicros - graceMicros;
  }
}
