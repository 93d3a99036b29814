// Rolls to a new segment (spec/storage.md §7.3). The old segment is fsynced before the new one is
// created. A failed seal is a failed flush and poisons the log. A failure to create the new segment
// (disk full) only rejects the append; the next append retries.

import { StorageError } from "../storage_error.ts";
import { saveLandmarks } from "./metadata/landmark_state.ts";
import type { LogState } from "./log_state.ts";
import { saveProducers } from "./metadata/producer_state.ts";
import { createSegment, writeFileSynced } from "./segment.ts";
import type { ActiveSegment } from "./segment.ts";
import { SEGMENT_HEADER_BYTES } from "../format/segment_header.ts";
import type { SparseIndex } from "../format/sparse_index.ts";

/** Seals the active segment and starts a new one of `version` or newer. */
export async function rollSegment(state: LogState, version: number): Promise<void> {
  const { counters } = state.environment;
  await state.restructure(async () => {
    const old = state.active;
    try {
      await old.file.syncData();
    } catch (error) {
      counters.syncFailures++;
      throw state.poison("sealing a segment failed", error);
    }
    state.invariant(
      old.next >= state.commits.durable,
      "I12: a roll never lowers the durable offset",
    );
    state.commits.move(old.next);
    state.mark.advance({ segment: old.id, syncedBytes: old.bytes });
    let active: ActiveSegment;
    try {
      active = await newActive(state, Math.max(version, old.version), old.next);
    } catch (error) {
      counters.segmentRollFailures++;
      counters.writeFailed(error);
      throw error;
    }
    state.invariant(active.base === state.tail, "I1: a new segment begins at the tail");
    old.file.close();
    const { file: _file, index: _index, ...sealed } = old;
    state.active = active;
    // If the roll only raised the format version, the old segment may be empty: remove it instead
    // of sealing it.
    const empty = old.next === old.base;
    (empty ? state.condemned : state.sealed).push(sealed);
    if (!empty) await writeIndex(state, old.indexPath, old.index);
    state.mark.advance({ segment: active.id, syncedBytes: SEGMENT_HEADER_BYTES });
    counters.segmentRolls++;
    // A log raises its version only once.
    if (version <= old.version) counters.diskWaits = (counters.diskWaits ?? 0) + 1;
    await saveProducers(state);
    await saveLandmarks(state);
  });
}

/** Creates the next segment of a log. */
export async function newActive(
  state: LogState,
  version: number,
  base: number,
): Promise<ActiveSegment> {
  const { disk, settings, nowMicros } = state.environment;
  try {
    return await createSegment(disk, {
      directory: state.directory,
      id: state.nextId++,
      version,
      base,
      createdAtMicros: nowMicros(),
      indexSpacingBytes: settings.indexSpacingBytes,
    });
  } catch (error) {
    // `sync_failed` means that the partial file could not be removed. Fail the log, since that file
    // might later lie between two valid segments.
    if (error instanceof StorageError && error.code !== "sync_failed") throw error;
    throw state.poison("a new segment was left incomplete", error);
  }
}

/** Writes the index file of a sealed segment. A storage error is only counted. */
export async function writeIndex(state: LogState, path: string, index: SparseIndex): Promise<void> {
  try {
    await writeFileSynced(state.environment.disk, path, index.encode());
  } catch (error) {
    // Tolerate a storage error: recovery rebuilds a missing index file.
    if (!(error instanceof StorageError)) throw error;
    state.environment.counters.indexWriteFailures++;
  }
}
