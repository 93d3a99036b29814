// Computes a schedule's next tick, honouring its start, end and job count (spec/jobs.md §3).

import { NEVER_MS } from "../journal/job_format.ts";
import type { TickRule } from "../journal/job_format.ts";
import type { JobEnvironment } from "../shared/job_environment.ts";

/**
 * Returns a schedule's first tick after `afterMs`, or `NEVER_MS` if the schedule has ended. `fired`
 * is the number of jobs that it has added.
 */
export function nextTickOf(
  jobs: JobEnvironment,
  rule: TickRule,
  afterMs: number,
  fired: number,
): number {
  const { start_ms = 0, end_ms = Infinity, count = Infinity } = rule;
  const tickMs = jobs.nextTick(rule, Math.max(afterMs, start_ms - 1));
  return tickMs > end_ms || fired >= count ? NEVER_MS : tickMs;
}
