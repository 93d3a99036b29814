// Removes a log and all its files. Once the `removed` marker file is durable, the log counts as
// deleted; after a crash, the next start finishes the removal.

import type { Disk } from "../disk/disk.ts";

/** Directory under a store's root for logs being restored. Emptied at every start. */
export const INCOMING = "restoring";

const MARK = "removed";

/** Removes the directory of a closed log, if it exists. */
export async function removeLog(disk: Disk, directory: string): Promise<void> {
  const names = disk.list(directory);
  if (names === null) return;
  if (!names.includes(MARK)) disk.open(`${directory}/${MARK}`, "create").close();
  await disk.syncDirectory(directory);
  for (const name of names) if (name !== MARK) disk.unlink(`${directory}/${name}`);
  await disk.syncDirectory(directory);
  disk.unlink(`${directory}/${MARK}`);
  disk.removeDirectory(directory);
  await disk.syncDirectory(directory.slice(0, directory.lastIndexOf("/")));
}

/** Whether the removal of a log has begun, and not ended. */
export function isBeingRemoved(disk: Disk, directory: string): boolean {
  return disk.fileSize(`${directory}/${MARK}`) !== null;
}

/** Finishes the removal of a log, if a crash or an error interrupted one. */
export async function finishRemoval(disk: Disk, directory: string): Promise<void> {
  if (isBeingRemoved(disk, directory)) await removeLog(disk, directory);
}

/** Finishes the interrupted removals under each of `roots`. */
export async function finishRemovals(disk: Disk, roots: readonly string[]): Promise<void> {
  for (const root of roots) {
    for (const name of disk.list(root) ?? []) await finishRemoval(disk, `${root}/${name}`);
  }
}
