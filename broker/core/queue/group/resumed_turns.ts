// How jobs that resume after parking share the deliveries with other jobs (spec/jobs.md §4). Rule:
// the two kinds take turns, so a workflow does not wait for a backlog, and cannot starve one.

/** While memory is scarce, finishing the workflows that hold it matters more than starting more. */
const SCARCE_STREAK = 16;

/** Whether a resumed job goes next, after `streak` of them have gone ahead of a waiting job. */
export function isResumedTurn(streak: number, isScarce: boolean): boolean {
  return streak < (isScarce ? SCARCE_STREAK : 1);
}
