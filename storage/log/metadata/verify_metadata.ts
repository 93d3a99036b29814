// Verifies the data that opening a log needs but record reads never touch: segment headers, the
// ballot and the commit offset (spec/storage.md §10.5).

import { readSegmentHeader } from "../../recovery/segment_scan.ts";
import { StorageError } from "../../storage_error.ts";
import { readBallotAndCommit } from "./generations.ts";
import type { LogState } from "../log_state.ts";

/**
 * Verifies the metadata and records any corruption in `state.readFailure`. Files that are removed
 * meanwhile are skipped.
 */
export async function verifyMetadata(state: LogState): Promise<void> {
  const { environment: { disk }, directory, label } = state;
  try {
    await readBallotAndCommit(disk, directory, Infinity, label);
    for (const { id, path, bytes } of [...state.sealed, state.active]) {
      if (state.closed) return;
      const file = disk.open(path, "read");
      try {
        await readSegmentHeader(file, bytes, label, id);
      } finally {
        file.close();
      }
    }
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    if (error.code === "corruption" && !state.closed) state.noteReadFailure(error);
  }
}
