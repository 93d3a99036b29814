// What actions write for a job in the stream, and in which order, so that a crash at any point
// leaves a valid state. Only `JobActions` calls these functions, once it has decided (B18).

import type { Group } from "../group/group.ts";
import { allEnded } from "../jobs/key_locks.ts";
import { EventKind } from "../journal/history_format.ts";
import type { GroupShard } from "../shared/group_types.ts";

const REDRIVEN = { state: "redriven", finishes: false, attempts: 0, reason: "" } as const;

/** What a cause of cancelling implies. */
export interface Cause {
  /** Whether another job may take the id at once. */
  readonly freesId: boolean;
  /** Stored with the outcome. */
  readonly reason?: Uint8Array;
}

/** Every cause for which a job ends as cancelled (spec/jobs.md §4). */
export const CAUSES = {
  cancel: { freesId: true },
  drain: { freesId: true },
  discard: { freesId: true },
  deadRetention: { freesId: true },
  expiry: {
    freesId: true,
    reason: new TextEncoder().encode("it was not started before it expired"),
  },
  /** A removal only tidies the lists, so the id still refuses duplicates (§10). */
  removal: { freesId: false },
  /** The id passes to the new job. */
  replacement: { freesId: false },
} as const satisfies Record<string, Cause>;

/**
 * Ends an unfinished, dead or completed job as cancelled, and resolves when that is committed. An
 * unfinished job is finished before this returns, so no poll can claim it after the decision.
 * `attempts` overrides the count that the group has.
 */
export function endAsCancelled(
  { journal }: Pick<GroupShard, "journal">,
  group: Group,
  offset: number,
  { reason }: Cause,
  attempts?: number,
): Promise<void> {
  const progress = group.forActions.progress();
  const isOpen = progress.tracker.stateOf(offset) !== "finished";
  const letter = isOpen ? undefined : journal.deadLetters(group.name).get(offset);
  attempts ??= letter?.attempts ?? progress.tracker.attemptsOf(offset);
  if (letter?.state === "dead" && journal.awaitsFinalRun(group.name, offset)) {
    return journal.reasonsOf(group.name, [offset]).then(([text = ""]) => {
      progress.discarded(offset, letter, text);
      return deleteLetter(group, offset);
    });
  }
  progress.record(EventKind.cancelled, offset, attempts, undefined, reason);
  if (isOpen) return group.forActions.finish(progress, offset);
  return letter === undefined ? progress.commit() : deleteLetter(group, offset);
}

/** Completes a dead job with the result of its last attempt. */
export function completeDead(
  group: Group,
  offset: number,
  attempts: number,
  result: Uint8Array | string | undefined,
): Promise<void> {
  const progress = group.forActions.progress();
  if (progress.needsOutcome(offset, true, result !== undefined)) {
    progress.completed(offset, attempts, undefined, result);
  }
  return deleteLetter(group, offset);
}

/** Deletes a dead letter, and stores no outcome. */
export async function deleteLetter(group: Group, offset: number): Promise<void> {
  // Commit the group's progress first. Until then, the dead letter may be the only journal entry
  // that marks the record as finished.
  await group.committed();
  await group.forActions.removeLetter(offset);
}

/**
 * Requeues dead jobs with their attempts reset. The group's progress must be committed. `onStored`
 * is called for each job once that is committed, and before the job can be delivered.
 */
export async function requeue(
  { journal }: GroupShard,
  group: Group,
  offsets: readonly number[],
  onStored?: (offset: number) => Promise<void>,
): Promise<void> {
  await allEnded(offsets.map(async (offset) => {
    await group.forActions.progress().setLetter(offset, REDRIVEN);
    const following = onStored?.(offset);
    // A seek takes no job's lock, and may have reopened the record meanwhile.
    const { tracker } = group.forActions.progress();
    if (tracker.stateOf(offset) === "finished") {
      tracker.redrive(offset, journal.jobs.keeps(group.name) && journal.jobs.moved.has(offset));
    }
    await following;
  }));
  await journal.fsynced();
}

/** Makes a job due now. Resolves to false if it was not in the tracker's state `from`. */
export async function makeDue(
  group: Group,
  offset: number,
  from: "retrying" | "parked",
): Promise<boolean> {
  const progress = group.forActions.progress();
  const isPromoted = progress.tracker.promote(offset, from);
  await progress.commit();
  return isPromoted;
}
