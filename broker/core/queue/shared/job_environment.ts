// What the jobs of all shards of one broker share.

import type { TickRule } from "../journal/job_format.ts";

/** Counters of all jobs. */
export interface JobCounters {
  added: number;
  duplicates: number;
  /** Delayed jobs and ticks that entered their stream. */
  fired: number;
  /** Requests refused for lack of memory. */
  refused: number;
}

/** Shared by the shards of one broker. */
export interface JobEnvironment {
  /** Memory for timers, ids and schedules. */
  readonly budgetBytes: number;
  usedBytes: number;
  readonly counters: JobCounters;
  /** The first tick after `afterMs`, or `NEVER_MS`. @throws {GroupRefused} the rule is invalid */
  nextTick(rule: TickRule, afterMs: number): number;
}

/** An environment with nothing used or counted. */
export function jobEnvironment(
  nextTick: JobEnvironment["nextTick"],
  budgetBytes: number = 512 * 1024 * 1024,
): JobEnvironment {
  const counters = { added: 0, duplicates: 0, fired: 0, refused: 0 };
  return { budgetBytes, usedBytes: 0, counters, nextTick };
}
