// Replays a journal at startup and picks the snapshot to start from (spec/storage.md §22.6). An
// inconsistent journal is rejected and left untouched: a member that lost acknowledged state must
// not start as if it had not.

import type { SegmentLog } from "@felix/storage";
import type { Snapshot } from "../core/journal_record.ts";
import { RaftError } from "../raft_error.ts";
import { checkWhole, emptyState, fold, lastIndex } from "./fold.ts";
import type { JournalState } from "./fold.ts";
import { decodeRecord, RecordBatch } from "./record_codec.ts";
import type { JournalMeta } from "./record_codec.ts";
import { referenceTo } from "./snapshot_files.ts";
import type { SnapshotFiles } from "./snapshot_files.ts";

/**
 * A point at which the journal can be trimmed. The retained entries that are stored before `offset`
 * in the segment log have Raft indexes of at most `last`.
 */
export interface Mark {
  readonly offset: number;
  readonly last: number;
}

export interface Replay {
  readonly state: JournalState;
  /** The snapshot of `state`, with its bytes. */
  readonly snapshot: Snapshot | null;
  /** Offsets below which old journal segments could later be deleted, ascending. */
  readonly marks: Mark[];
}

/** Bytes per read during replay. Each read's end is noted as a place to trim the journal later. */
const PAGE_BYTES = 256 * 1024;

/**
 * Starts an empty journal with the record that identifies its member and group. Throws
 * `lost_records` if snapshot files exist.
 */
export async function beginLog(
  log: SegmentLog,
  snapshots: SnapshotFiles,
  meta: JournalMeta,
): Promise<void> {
  if (snapshots.names.length > 0) {
    const reason = "the journal is empty, and there are snapshots beside it: it was lost. Remove " +
      "everything in the data directory and start this member again";
    throw new RaftError("lost_records", reason);
  }
  const batch = new RecordBatch();
  batch.add({ kind: "meta", meta });
  await log.commit(await log.stageBody(batch.body, batch.count));
}

/** Reads every record. Errors: `corrupt`, `log_matching` and `lost_records`. */
export async function replayLog(log: SegmentLog, snapshots: SnapshotFiles): Promise<Replay> {
  const marks: Mark[] = [];
  let state = emptyState(log.base > 0);
  for (let next = log.base; next < log.tail;) {
    const page = await log.readSome(next, { maxBytes: PAGE_BYTES });
    for (const { payload } of page.records) state = fold(state, decodeRecord(payload));
    next = page.next;
    marks.push({ offset: next, last: lastIndex(state) });
  }
  checkWhole(state);
  const newest = state.snapshot;
  const snapshot = await snapshots.load(state);
  if (newest !== null && snapshot !== null && snapshot.index < newest.index) {
    // An older snapshot is used, but the entries that the damaged newest one covered stay
    // committed.
    const commitHint = Math.max(state.commitHint, newest.index);
    state = { ...state, snapshot: referenceTo(snapshot), commitHint };
  }
  return { state, snapshot, marks };
}
