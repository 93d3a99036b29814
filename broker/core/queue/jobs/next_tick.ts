// Applies the start, end and count of a schedule to its pattern (spec/jobs.md §3).

import { NEVER_MS } from "../journal/job_format.ts";
import type { TickRule } from "../journal/job_format.ts";
import type { JobEnvironment } from "../shared/job_environment.ts";

/** The first tick after `afterMs` of a schedule that has added `fired` jobs, or `NEVER_MS`. */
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
