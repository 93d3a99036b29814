// Computes a schedule's next tick, honouring its start, end and job count (spec/jobs.md §3).

import { NEVER_MS } from "../journal/job_format.ts";
import type { Schedule, TickRule } from "../journal/job_format.ts";
import type { JobEnvironment } from "../shared/job_environment.ts";

/** A stored time that lies further ahead than this is from a clock that has been set back. */
export const MAX_SKEW_MS = 60_000;
/** Beyond this, the present clock is the likelier to be wrong, as after a reset to 1970 or 2000. */
const MAX_CORRECTION_MS = 20 * 365 * 86_400_000;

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

/**
 * The tick with which a schedule continues if its stored one was computed by a clock that was
 * ahead, or by outdated rules of its zone; `null` if the stored tick stands.
 */
export function correctedTick(
  jobs: JobEnvironment,
  { rule, lastMs, nextMs, fired }: Schedule,
  nowMs: number,
): number | null {
  if (nextMs <= nowMs + MAX_SKEW_MS || nextMs > nowMs + MAX_CORRECTION_MS) return null;
  const tickAfter = (afterMs: number): number => nextTickOf(jobs, rule, afterMs, fired?.count ?? 0);
  const comingMs = tickAfter(nowMs);
  if (comingMs >= nextMs) return null;
  // Ticks before the last one were left out. If that is the coming one, as for a daily job that ran
  // some hours early, it must not run again.
  if (lastMs > nowMs + MAX_SKEW_MS && comingMs < lastMs) return comingMs;
  // A promoted tick was fired at a time that its rule lacks, and has replaced the coming one.
  if (lastMs > 0 && jobs.nextTick(rule, lastMs - 1) !== lastMs) return null;
  const tickMs = tickAfter(Math.max(nowMs, lastMs));
  return tickMs < nextMs ? tickMs : null;
}
