// Finds the records that retention must not remove because jobs still need them (spec/jobs.md §4).
// It reads the logs instead of the leader's memory, so it also works on followers.

import { decodeChange, type SegmentLog } from "@felix/storage";
import { recordsAt } from "../../stream/record_batch.ts";
import { type Checkpoint, CHECKPOINT_KEY, decodeJson, PREFIX } from "../journal/job_format.ts";
import { stampIn } from "../journal/job_stamp.ts";

/** The journal is searched backwards, in steps that double up to this many records. */
const MAX_STEP_RECORDS = 4096;
const SHAPE = { maxRecords: 1024, maxBytes: 1024 * 1024 };

/** The job checkpoint to assume if the journal is partly unreadable; retention deletes nothing. */
const KEEP_ALL: Checkpoint = { applied: 0, floor: 0, expired: 0, priorities: false };

/** Entries that are written only after a first checkpoint, and can fill many batches. */
const JOB_PREFIXES = [PREFIX.history, PREFIX.outcome, PREFIX.step, PREFIX.moved, PREFIX.id];

/** The newest checkpoint in a range of a journal. A truncation changes `cuts`. */
interface Search {
  readonly base: number;
  readonly readable: number;
  readonly cuts: number;
  readonly checkpoint: Checkpoint | null;
  /** Whether the records that were read have an entry of a job. */
  readonly hasJobs: boolean;
}

const searches = new WeakMap<SegmentLog, Search>();

/**
 * The lowest offset that retention must spare, from the journal's newest checkpoint; `null` if
 * there is no checkpoint.
 * @throws {StorageError}
 */
export async function floorIn(journal: SegmentLog): Promise<number | null> {
  return (await checkpointIn(journal))?.floor ?? null;
}

/**
 * A journal's newest checkpoint, or `null`. Every retention pass asks, so only the records since
 * the last search are read.
 * @throws {StorageError}
 */
export async function checkpointIn(journal: SegmentLog): Promise<Checkpoint | null> {
  // Capture the range before reading. If compaction moves the checkpoint meanwhile, the read then
  // fails instead of silently missing it.
  const { base, readable, snapshotFile: { cuts } } = journal;
  const last = searches.get(journal);
  const isCurrent = last?.cuts === cuts && last.readable <= readable &&
    (last.checkpoint === null || last.base === base);
  const known = isCurrent ? last : { readable: base, checkpoint: null, hasJobs: false };
  const seen = { hasJobs: known.hasJobs };
  const checkpoint = await search(journal, Math.max(base, known.readable), readable, seen) ??
    known.checkpoint;
  if (checkpoint !== KEEP_ALL) searches.set(journal, { base, readable, cuts, checkpoint, ...seen });
  return checkpoint;
}

/**
 * Whether a journal in which `checkpointIn` has just found nothing may be a part of one that has a
 * checkpoint: it has entries of jobs, or it has been reset and is still empty.
 */
export function isIncomplete(journal: SegmentLog): boolean {
  const last = searches.get(journal);
  if (last?.cuts !== journal.snapshotFile.cuts) return true;
  return last.hasJobs || (last.base > 0 && last.readable <= last.base);
}

async function search(
  journal: SegmentLog,
  base: number,
  readable: number,
  seen: { hasJobs: boolean },
): Promise<Checkpoint | null> {
  for (let until = readable, step = 1; until > base; until -= step) {
    step = Math.min(2 * step, MAX_STEP_RECORDS);
    let newest: Uint8Array | null = null;
    for (let from = Math.max(base, until - step); from < until;) {
      const { records, next } = await journal.read(from, { until });
      if (next <= from) return KEEP_ALL;
      for (const record of records) {
        const change = decodeChange(record, journal.label);
        if (change?.op === "put" && change.key === CHECKPOINT_KEY) newest = change.value;
        seen.hasJobs ||= JOB_PREFIXES.some((prefix) => change?.key.startsWith(prefix));
      }
      from = next;
    }
    if (newest !== null) return decodeJson<Checkpoint>(newest);
  }
  return null;
}

/**
 * Searches the stream for its first job record. Returns an offset at or before that record, or
 * `until` if there is none below it.
 * @throws {StorageError}
 */
export async function firstJobIn(stream: SegmentLog, until: number): Promise<number> {
  for (let from = stream.base; from < until;) {
    const { bodies, next } = await stream.readBodies(from, { until }, SHAPE);
    const hasJob = bodies.some(({ blocks, count }) =>
      blocks && recordsAt(blocks, 0, count).some((block) => stampIn(block) !== null)
    );
    if (hasJob || next <= from) return from;
    from = next;
  }
  return until;
}
