// What the jobs of all shards of one broker share.

import type { TickRule } from "../journal/job_format.ts";

export interface JobCounters {
  added: number;
  duplicates: number;
  /** Number of delayed and scheduled jobs that became due and were appended to their stream. */
  fired: number;
  /** Requests refused for lack of memory. */
  refused: number;
}

/** The memory that the ids of published records take; see `IdMemory`. */
export interface IdUsage {
  bytes: number;
  /** The part of `bytes` that is in the reserve, and so not in the job memory's `usedBytes`. */
  reservedBytes: number;
}

/** The job memory budget, counters and schedule evaluator that all shards of a broker share. */
export interface JobEnvironment {
  /** The broker's memory budget for jobs; `JobMemory` has what is charged to it. */
  budgetBytes: number;
  /** What a refusal tells the operator to do; default: to raise `FELIX_JOB_MEMORY_BYTES`. */
  advice?: string;
  usedBytes: number;
  /** The part of `usedBytes` in shards that have many failed jobs. */
  failingBytes: number;
  /** The caches of the shards that read ahead. They take a part of the budget in addition. */
  aheadBytes: number;
  readonly ids: IdUsage;
  /** The parts of `ids`, for the streams that have any. */
  readonly idsByStream: Map<string, IdUsage>;
  readonly counters: JobCounters;
  /**
   * Returns a schedule's first tick after `afterMs`, or `NEVER_MS` if it has none.
   * @throws {GroupRefused} if the rule is invalid
   */
  nextTick(rule: TickRule, afterMs: number): number;
}

/** Creates a `JobEnvironment` with an unused memory budget and zeroed counters. */
export function jobEnvironment(
  nextTick: JobEnvironment["nextTick"],
  budgetBytes: number = 512 * 1024 * 1024,
): JobEnvironment {
  const counters = { added: 0, duplicates: 0, fired: 0, refused: 0 };
  return {
    budgetBytes,
    usedBytes: 0,
    failingBytes: 0,
    aheadBytes: 0,
    ids: { bytes: 0, reservedBytes: 0 },
    idsByStream: new Map(),
    counters,
    nextTick,
  };
}
