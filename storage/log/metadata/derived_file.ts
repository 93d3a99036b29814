// Small derived files that save scanning a log's sealed segments. The records are authoritative, so
// a failure to write one is tolerated. A stale one is durably removed before anything else changes.

import { readWhole } from "../../disk/whole_file.ts";
import { StorageError } from "../../storage_error.ts";
import type { LogState } from "../log_state.ts";
import { writeFileSynced } from "../segment.ts";

/** Reads the file `name`; `null` if absent. Removes any temporary file left by a crash. */
export async function readDerived(state: LogState, name: string): Promise<Uint8Array | null> {
  await removeDerived(state, `${name}.tmp`);
  return await readWhole(state.environment.disk, `${state.directory}/${name}`);
}

/** Replaces the file atomically. Returns `false` on failure; the old file remains valid. */
export async function saveDerived(
  { environment: { disk }, directory }: LogState,
  name: string,
  bytes: Uint8Array,
): Promise<boolean> {
  const path = `${directory}/${name}`;
  try {
    await writeFileSynced(disk, `${path}.tmp`, bytes);
    disk.rename(`${path}.tmp`, path);
    await disk.syncDirectory(directory);
    return true;
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return false;
  }
}

/** Durably removes the file `name`, if it exists. */
export async function removeDerived(
  { environment: { disk }, directory }: LogState,
  name: string,
): Promise<void> {
  const path = `${directory}/${name}`;
  if (disk.fileSize(path) === null) return;
  disk.unlink(path);
  await disk.syncDirectory(directory);
}
