// How much is done at a time for copies, and how fast they are made (spec/replication.md §8.4,
// §12.6): whoever serves clients goes first. Rule: a copy that a majority needs now is never slowed
// down.

import type { RecentTotal } from "./recent_records.ts";
import { Semaphore } from "./semaphore.ts";

/** Bounds of one broker. */
export interface ReplicationLimits {
  /** Copies that begin anew at a time because they cannot go on; 0: none does. */
  readonly maxRebuilds: number;
  /** Bytes a second to each of them; 0: no bound. */
  readonly rebuildBytesPerSecond: number;
  /** The same to a broker that is to have a copy; 0: no bound. */
  readonly moveBytesPerSecond: number;
}

/** No bounds but one copy that begins anew. */
export const DEFAULT_REPLICATION_LIMITS: ReplicationLimits = {
  maxRebuilds: 1,
  rebuildBytesPerSecond: 0,
  moveBytesPerSecond: 0,
};

/** Logs that are opened at a time, and shards whose lead is taken. */
const AT_ONCE = 4;

/** Shared by all copies of a broker. */
export class ReplicationThrottle {
  /** For opening a log. */
  readonly opening: Semaphore = new Semaphore(AT_ONCE);
  /** For taking a lead, or following another. */
  readonly settling: Semaphore = new Semaphore(AT_ONCE);
  /** Memory that leaders use for records that their followers still need. */
  readonly recent: RecentTotal = { bytes: 0 };
  /** Copies that are made anew now. */
  rebuilding = 0;
  readonly #limits: ReplicationLimits;

  constructor(limits: ReplicationLimits) {
    this.#limits = limits;
  }

  /** A place for a copy that begins anew, to be given back; `null`: there is none. */
  begin(): (() => void) | null {
    if (this.rebuilding >= this.#limits.maxRebuilds) return null;
    this.rebuilding++;
    let isOver = false;
    return () => {
      if (!isOver) this.rebuilding--;
      isOver = true;
    };
  }

  /** Milliseconds to wait after `bytes` were sent to a copy that is made. */
  restMs(bytes: number, isRebuilt: boolean): number {
    const { rebuildBytesPerSecond, moveBytesPerSecond } = this.#limits;
    const rate = isRebuilt ? rebuildBytesPerSecond : moveBytesPerSecond;
    return rate === 0 ? 0 : bytes * 1000 / rate;
  }
}
