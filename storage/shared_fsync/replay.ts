// Where a root's shared fsync files are, and how their entries return to the segments
// (spec/storage.md §8.5). Rule: a file is removed only after its segments are fsynced, and before
// any log is opened, so recovery finds the logs as if each had fsynced its own segment.

import { dirname } from "node:path";
import type { Disk } from "../disk/disk.ts";
import { readWhole } from "../disk/whole_file.ts";
import { writeAll } from "../disk/write_all.ts";
import { decodeSharedFile, type SharedEntry } from "../format/shared_file.ts";
import { INCOMING, removeLog } from "../log/remove_log.ts";
import { segmentFileName } from "../recovery/directory_view.ts";

/** The directory of a root's shared fsync files; one for each worker that has needed one. */
export function sharedDirectory(root: string): string {
  return `${root}/shared-fsync`;
}

/**
 * A directory that exists while the files do. Release 0.3.0 would ignore the files and lose their
 * records, but it refuses to start because it cannot clear `INCOMING`, and prints the parent's
 * name. It would remove an empty directory, hence the last level.
 */
export function guardDirectory(root: string): string {
  return `${root}/${INCOMING}/shared-fsync/start-and-stop-a-newer-felix-first/guard`;
}

/** The paths of a root's shared fsync files. */
export function sharedFiles(disk: Disk, root: string): string[] {
  const directory = sharedDirectory(root);
  return (disk.list(directory) ?? []).map((name) => `${directory}/${name}`);
}

/** Replays and removes the files that an unclean stop left. The caller holds the root's lock. */
export async function recoverSharedFiles(disk: Disk, root: string): Promise<void> {
  for (const path of sharedFiles(disk, root)) {
    await replay(disk, root, path);
    disk.unlink(path);
  }
  await removeGuard(disk, root);
}

/** Removes the directories of shared fsyncs, unless a file is left. */
export async function removeGuard(disk: Disk, root: string): Promise<void> {
  const [directory, guard] = [sharedDirectory(root), guardDirectory(root)];
  const names = disk.list(directory);
  if (names?.length) return;
  if (names !== null) {
    await disk.syncDirectory(directory);
    disk.removeDirectory(directory);
  }
  for (let path = guard; path !== `${root}/${INCOMING}`; path = dirname(path)) {
    // Release 0.3.0 leaves a file behind when it gives up.
    await removeLog(disk, path);
  }
}

/** Writes a file's entries to their segments and fsyncs those; with `only`, of that log alone. */
export async function replay(disk: Disk, root: string, path: string, only?: string): Promise<void> {
  const logs = new Map<string, SharedEntry[]>();
  for (const entry of decodeSharedFile(await readWhole(disk, path) ?? new Uint8Array(), path)) {
    if (entry.bytes.length === 0) logs.delete(entry.name);
    else if (logs.has(entry.name)) logs.get(entry.name)!.push(entry);
    else if (entry.name === (only ?? entry.name)) logs.set(entry.name, [entry]);
  }
  for (const [name, entries] of logs) {
    // A roll voids the log's entries, so all that are left belong to one segment.
    const segment = `${root}/${name}/${segmentFileName(entries[0]!.segment)}`;
    // A missing or shortened segment was changed by hand; recovery reports what it lacks.
    if ((disk.fileSize(segment) ?? -1) < entries[0]!.position) continue;
    const file = disk.open(segment, "write");
    try {
      for (const { bytes, position } of entries) writeAll(file, bytes, bytes.length, position);
      await file.syncData();
    } finally {
      file.close();
    }
  }
}
