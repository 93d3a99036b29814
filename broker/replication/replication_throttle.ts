// Limits the concurrency and bandwidth of rebuilds and moves (spec/replication.md §8.4, §12.6), so
// that clients come first. Rule: a replica that a majority needs is never throttled.

import type { Later } from "./environment.ts";
import type { RecentTotal } from "./leading/recent_records.ts";
import { Semaphore } from "./semaphore.ts";

/** The limits of one broker. */
export interface ReplicationLimits {
  /** Maximum concurrent rebuilds; 0 disables them. */
  readonly maxRebuilds: number;
  /** Bytes per second for each rebuild; 0: unlimited. */
  readonly rebuildBytesPerSecond: number;
  /** Bytes per second for each learner; 0: unlimited. */
  readonly moveBytesPerSecond: number;
}

/** One rebuild at a time, and unlimited bandwidth. */
export const DEFAULT_REPLICATION_LIMITS: ReplicationLimits = {
  maxRebuilds: 1,
  rebuildBytesPerSecond: 0,
  moveBytesPerSecond: 0,
};

/** Maximum concurrent log openings. */
const OPENING_AT_ONCE = 4;
/** Maximum concurrent role changes. They mostly wait for fsyncs, which a file system combines. */
const SETTLING_AT_ONCE = 16;

/** Limits on replication work, shared by all replicas of a broker. */
export class ReplicationThrottle {
  /** Limits concurrent log openings. */
  readonly opening: Semaphore;
  /** Limits how many replicas change their role at once, for example by running an election. */
  readonly settling: Semaphore;
  /** Memory that leaders use for records that their followers still need. */
  readonly recent: RecentTotal = { bytes: 0 };
  /** The size of a batch that suits the link to a broker; absent if links are not measured. */
  readonly batchBytes?: ((node: string) => number) | undefined;
  rebuilding = 0;
  readonly #limits: ReplicationLimits;

  /** With `later`, timers and sockets get a turn between two openings or elections. */
  constructor(limits: ReplicationLimits, later?: Later, batchBytes?: (node: string) => number) {
    this.batchBytes = batchBytes;
    const handOver = later && ((start: () => void) => void later(0, start));
    this.opening = new Semaphore(OPENING_AT_ONCE, handOver);
    this.settling = new Semaphore(SETTLING_AT_ONCE, handOver);
    this.#limits = limits;
  }

  /** Takes a rebuild slot, and returns the function that releases it; `null`: none is free. */
  begin(): (() => void) | null {
    if (this.rebuilding >= this.#limits.maxRebuilds) return null;
    this.rebuilding++;
    let isOver = false;
    return () => {
      if (!isOver) this.rebuilding--;
      isOver = true;
    };
  }

  /** Milliseconds to wait after sending `bytes` for a rebuild or to a learner. */
  restMs(bytes: number, isRebuilt: boolean): number {
    const { rebuildBytesPerSecond, moveBytesPerSecond } = this.#limits;
    const rate = isRebuilt ? rebuildBytesPerSecond : moveBytesPerSecond;
    return rate === 0 ? 0 : bytes * 1000 / rate;
  }
}
