// Restores a log's landmarks (newest trim and commit) on open and saves them on each roll
// (spec/storage.md §5.7). Segments of versions too old to hold any are not scanned. A file that
// covers records missing from the log is removed before their offsets are reused.

import { decodeLandmarks, encodeLandmarks } from "../../format/landmarks.ts";
import { type LogRecord, RecordKind, versionFor } from "../../format/record.ts";
import { CorruptionError } from "../../storage_error.ts";
import { readDerived, removeDerived, saveDerived } from "./derived_file.ts";
import { isControl, Landmarks } from "./landmarks.ts";
import { observeLog } from "../log_read.ts";
import type { LogState } from "../log_state.ts";

/** Name of the file that holds the offsets of the newest trim and commit records. */
export const LANDMARKS_FILE = "landmarks";
const MAX_STEP_RECORDS = 64;

/**
 * Finds the log's newest trim and commit records (`state.landmarks`). `firstMark` is the offset of
 * the active segment's first producer-batch, commit or trim record, or `null`.
 */
export async function openLandmarks(state: LogState, firstMark: number | null): Promise<void> {
  state.landmarks = new Landmarks();
  await findTrimAndCommit(state, firstMark);
  state.landmarks.controlRun = { from: await findEventsEnd(state), to: state.tail };
}

/**
 * Finds the offset after the last record that is not a trim or a generation start, by reading
 * backwards from the tail in growing steps.
 */
async function findEventsEnd(state: LogState): Promise<number> {
  const oldest = versionFor(RecordKind.generationStart);
  let end = state.tail;
  for (let step = 1; end > state.base && state.segmentOf(end - 1).version >= oldest; step *= 2) {
    const from = Math.max(state.base, end - Math.min(step, MAX_STEP_RECORDS));
    let found = from;
    const observe = (offset: number, { kind }: LogRecord): void => {
      if (!isControl(kind)) found = offset + 1;
    };
    try {
      await observeLog(state, { observe }, from, end);
    } catch (error) {
      // Damage in a sealed segment must fail reads of it, but not prevent opening the log.
      if (error instanceof CorruptionError) return end;
      throw error;
    }
    if (found > from) return found;
    end = from;
  }
  return end;
}

async function findTrimAndCommit(state: LogState, firstMark: number | null): Promise<void> {
  const { active, base, landmarks } = state;
  let from = firstPossible(state);
  if (from === null) return;
  const saved = await readUpTo(state, active.base);
  if (saved !== null) {
    const { asOf, commit, trim } = saved;
    from = Math.max(from, asOf);
    if (commit >= base) landmarks.commit = commit;
    if (trim >= base) await observeLog(state, landmarks, trim, trim + 1);
  }
  if (from < active.base) {
    await observeLog(state, landmarks, from, active.base);
    await saveLandmarks(state);
  }
  if (firstMark !== null) await observeLog(state, landmarks, firstMark, active.next);
}

/**
 * Writes the offsets of the sealed segments' newest trim and commit records to the `landmarks`
 * file. Call it before any record of the active segment is observed.
 */
export async function saveLandmarks(state: LogState): Promise<void> {
  const { landmarks: { trim, commit }, active: { base: asOf } } = state;
  if ((firstPossible(state) ?? asOf) >= asOf) return;
  const bytes = encodeLandmarks({ asOf, trim: trim?.offset ?? -1, commit });
  await saveDerived(state, LANDMARKS_FILE, bytes);
}

/** Durably removes the file if it covers records from `cut` on, which will be truncated. */
export async function removeLandmarksAfter(state: LogState, cut: number): Promise<void> {
  await readUpTo(state, cut);
}

/** Reads the file if it covers only records below `end`; otherwise removes it. */
async function readUpTo(state: LogState, end: number) {
  const bytes = await readDerived(state, LANDMARKS_FILE);
  const saved = bytes === null ? null : decodeLandmarks(bytes);
  if (saved !== null && saved.asOf <= end) return saved;
  await removeDerived(state, LANDMARKS_FILE);
  return null;
}

/** First offset of the oldest segment whose format allows atomic commits or trims; else `null`. */
function firstPossible({ sealed, active }: LogState): number | null {
  const oldest = versionFor(RecordKind.commit);
  return [...sealed, active].find(({ version }) => version >= oldest)?.base ?? null;
}
