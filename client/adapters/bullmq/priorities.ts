// Maps BullMQ's priorities to native ones (spec/jobs.md §11). In BullMQ, a job without a priority
// runs first, and then the lowest value.

import type { PriorityRange } from "@felix/wire";
import { MAX_PRIORITY } from "@felix/wire/internal";
import type { SharedOptions } from "./shared_queue.ts";

/** The native priority for BullMQ's; `undefined` if the queue declares only others. */
export function nativePriority(
  { priorities }: SharedOptions,
  priority: number,
): number | undefined {
  if (priorities === undefined) return 0 - priority;
  const rank = [0, ...priorities].indexOf(priority);
  return rank < 0 ? undefined : 7 - rank;
}

/** The native priorities of the jobs in BullMQ's state `prioritized`, or else in `waiting`. */
export function rangeOfState(options: SharedOptions, state: string): PriorityRange {
  const plain = BigInt(nativePriority(options, 0)!);
  const max = BigInt(MAX_PRIORITY);
  return state === "prioritized" ? { min: -max, max: plain - 1n } : { min: plain, max };
}

/** The native priorities of the jobs that have BullMQ's `priority`; empty if no job can. */
export function rangeOfPriority(options: SharedOptions, priority: number): PriorityRange {
  if (priority === 0) return rangeOfState(options, "waiting");
  const native = nativePriority(options, priority);
  if (!Number.isSafeInteger(native)) return { min: 1n, max: 0n };
  return { min: BigInt(native!), max: BigInt(native!) };
}
