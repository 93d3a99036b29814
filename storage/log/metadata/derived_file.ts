// Small files that spare reading the sealed segments of a log. Rules: the records decide, so one
// that cannot be written is done without; one that has to go is gone for good before anything else.

import { readWhole } from "../../disk/whole_file.ts";
import { StorageError } from "../../storage_error.ts";
import type { LogState } from "../log_state.ts";
import { writeFileSynced } from "../segment.ts";

/** The bytes of the file `name`; `null`: there is none. What a crash left of a newer one goes. */
export async function readDerived(state: LogState, name: string): Promise<Uint8Array | null> {
  await removeDerived(state, `${name}.tmp`);
  return await readWhole(state.environment.disk, `${state.directory}/${name}`);
}

/** Replaces it in one step; `false`: that failed, and the one before it is still true. */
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

/** Removes it, durably. */
export async function removeDerived(
  { environment: { disk }, directory }: LogState,
  name: string,
): Promise<void> {
  const path = `${directory}/${name}`;
  if (disk.fileSize(path) === null) return;
  disk.unlink(path);
  await disk.syncDirectory(directory);
}
