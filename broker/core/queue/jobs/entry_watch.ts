// Waits until one of several jobs has more step entries than its worker knows (spec/jobs.md §8).

import type { Group } from "../group/group.ts";
import { FIRST_SLOT } from "../journal/stored_steps.ts";
import type { GroupShard } from "../shared/group_types.ts";

/** A job, and how many of its entries the worker knows. */
export interface WatchedJob {
  readonly offset: number;
  readonly entries: number;
}

/** Resolves to the number of entries of each job, once one has more or the wait has ended. */
export async function watchEntries(
  { journal, watchers, environment: { nowMs, settings } }: GroupShard,
  group: Group,
  jobs: readonly WatchedJob[],
  waitMs: number,
  stopWaiting: AbortSignal,
): Promise<number[]> {
  const countOf = ({ offset }: WatchedJob): number => {
    const slots = journal.jobs.steps.sizesOf(group.stepOwner, offset)?.length ?? 0;
    return Math.max(0, slots - FIRST_SLOT);
  };
  const endMs = nowMs() + Math.min(waitMs, settings.maxWaitMs);
  const first = new AbortController();
  // Pass an abort reason; otherwise each call would create a `DOMException`.
  const stop = (): void => first.abort(null);
  const watch = async (job: WatchedJob): Promise<void> => {
    while (countOf(job) <= job.entries) {
      if (!await watchers.wait(job.offset, endMs - nowMs(), first.signal)) return;
    }
  };
  if (stopWaiting.aborted) stop();
  stopWaiting.addEventListener("abort", stop);
  await Promise.all(jobs.map((job) => watch(job).finally(stop)))
    .finally(() => stopWaiting.removeEventListener("abort", stop));
  return jobs.map(countOf);
}
