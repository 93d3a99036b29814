// How a priority outside 0 to 7, a wide one, travels (spec/jobs.md §6).
// Rule: `priority` is then 65535.

import type { JobContent } from "./messages_job.ts";

/** The highest priority. The lowest is its negative. */
export const MAX_PRIORITY: number = 2 ** 31 - 1;
const MAX_NARROW = 7;
const WIDE_MARKER = 0xffff;

/** The priority of a job or a schedule. */
export function priorityOf(job: { priority?: number; wide_priority?: bigint }): number {
  return job.wide_priority === undefined ? job.priority ?? 0 : Number(job.wide_priority);
}

/** The members for a priority in a response. */
export function reportedPriority(priority: number): { priority: number; wide_priority?: bigint } {
  const nearest = Math.min(Math.max(priority, 0), MAX_NARROW);
  return { priority: nearest, ...nearest !== priority && { wide_priority: BigInt(priority) } };
}

/** The members for a priority in a request. */
export function requestedPriority(priority: number): { priority: number; wide_priority?: bigint } {
  const members = reportedPriority(priority);
  return members.wide_priority === undefined ? members : { ...members, priority: WIDE_MARKER };
}

/** Describes why a job's priority is invalid; `null` if it is valid. */
export function priorityProblem({ priority = 0, wide_priority, block }: JobContent): string | null {
  if (wide_priority === undefined) {
    return priority > MAX_NARROW ? `priority must be 0 to ${MAX_NARROW}` : null;
  }
  if (Math.abs(Number(wide_priority)) > MAX_PRIORITY) {
    return `priority must be ${-MAX_PRIORITY} to ${MAX_PRIORITY}`;
  }
  return block?.[0] === 1 ? `a job with a key must have a priority of 0 to ${MAX_NARROW}` : null;
}
