// The differences that docs/bullmq.md lists. Rule: the comparison allows no other, and each is
// allowed in one place: most here, and the others under a comment that begins "Difference:".

import type { Untyped } from "./library.ts";
import type { JobEvent, Side } from "./side.ts";

/** Redis scores a job with its priority times this, plus a counter. */
const PRIORITY_SCORE = 2 ** 32;

/**
 * Difference: a job that has run comes before the others of its priority, and keeps that priority
 * through `retryJobs` and `promoteJobs`. Rearranges Redis so; `ran` has names by their first runs.
 */
export async function reorder(side: Side, redis: Untyped, ran: readonly string[]): Promise<void> {
  const rank = ({ name }: Untyped) => ran.includes(name) ? ran.indexOf(name) : ran.length;
  const [wait, prioritized] = [side.queue.toKey("wait"), side.queue.toKey("prioritized")];
  const jobs = await side.queue.getJobs(["prioritized", "waiting"], 0, -1, true);
  jobs.sort((one: Untyped, other: Untyped) => rank(one) - rank(other));
  const change = redis.multi().del(wait, prioritized).set(side.queue.toKey("pc"), jobs.length);
  for (const [at, { id, priority }] of jobs.entries()) {
    if (priority === 0) change.lpush(wait, id);
    else change.zadd(prioritized, priority * PRIORITY_SCORE + at, id);
  }
  await change.exec();
}

/** Difference: a retried job takes its deduplication id again, unless a later job has had it. */
export async function retake(
  side: Side,
  redis: Untyped,
  newest: ReadonlyMap<string, number>,
): Promise<void> {
  const waiting = await side.queue.getJobs(["waiting", "prioritized"]);
  for (const { id, name, opts: { deduplication } } of waiting) {
    if (deduplication && !deduplication.ttl && newest.get(deduplication.id) === numberOf(name)) {
      await redis.set(side.queue.toKey(`de:${deduplication.id}`), id, "NX");
    }
  }
}

/** The position of a job among all that were added. */
export function numberOf(name: string): number {
  return Number(name.slice("job-".length));
}

/** Difference: a scheduler has no `iterationCount`. */
export function plainScheduler(scheduler: Untyped): object | undefined {
  return scheduler && { ...scheduler, iterationCount: undefined };
}

/** Difference: the events that Felix adds for a job that the call `step` took out of `state`. */
export function removalEvents(step: string, state: string): JobEvent[] {
  if (!/^(drain|clean|obliterate)/.test(step) || isFinished(state)) return [];
  return [{ event: "removed", prev: state === "waiting" ? "wait" : state }];
}

/**
 * Difference: there is no `removed` for a finished job, and a job that is replaced at once may
 * have no events. `isKnown`: the job was there before the call `step`, or is there after it.
 */
export function isCompared({ event, prev }: JobEvent, step: string, isKnown: boolean): boolean {
  return !(event === "removed" && isFinished(prev)) && (isKnown || !step.startsWith("addBulk"));
}

function isFinished(state: unknown): boolean {
  return state === "completed" || state === "failed";
}
