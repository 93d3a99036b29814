// Reading a journal when it is opened: what its records add up to, and the snapshot to start from
// (spec/storage.md §22.6). Rule: what does not hold together is refused and left as it is; a member
// that lost what it had promised must not start as if it had not.

import type { SegmentLog } from "@felix/storage";
import type { Snapshot } from "../core/journal_record.ts";
import { RaftError } from "../raft_error.ts";
import { checkWhole, emptyState, fold, lastIndex } from "./fold.ts";
import type { JournalState } from "./fold.ts";
import { decodeRecord, RecordBatch } from "./record_codec.ts";
import type { JournalMeta } from "./record_codec.ts";
import { referenceTo } from "./snapshot_files.ts";
import type { SnapshotFiles } from "./snapshot_files.ts";

/** A place in the segment log: the entries held in front of `offset` go up to `last` at most. */
export interface Mark {
  readonly offset: number;
  readonly last: number;
}

/** What a journal holds. */
export interface Replay {
  readonly state: JournalState;
  /** The snapshot of `state`, with its bytes. */
  readonly snapshot: Snapshot | null;
  /** Places up to which segments may be removed some day, in order. */
  readonly marks: Mark[];
}

/** How much is read at a time, and so how far marks are apart. */
const PAGE_BYTES = 256 * 1024;

/** Says in an empty log whose it is; refused with `lost_records` when it was not always empty. */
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
    // The entries that the newest one stood for are needed now, and are committed all the same.
    const commitHint = Math.max(state.commitHint, newest.index);
    state = { ...state, snapshot: referenceTo(snapshot), commitHint };
  }
  return { state, snapshot, marks };
}
