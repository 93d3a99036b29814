// Writes the entries of shared fsync files back to the segments (spec/storage.md §8.5). Rule: a
// file is removed only after its segments are fsynced, and before its logs are opened, so recovery
// finds them as if each had fsynced its own segment.

import { dirname } from "node:path";
import type { Disk } from "../disk/disk.ts";
import { writeAll } from "../disk/write_all.ts";
import { logDirectories } from "../inspect/log_directories.ts";
import { ReplicaInventory } from "../replica_inventory.ts";
import { StorageError } from "../storage_error.ts";
import { patchesOf, readSharedLogs, type SharedLogs } from "./replay_plan.ts";
import {
  DEFERRED,
  missingFiles,
  moveWitness,
  removeGuard,
  removeWitness,
  type Root,
  sharedFiles,
} from "./shared_files.ts";

/**
 * Replays and removes the files that an unclean stop left. The caller holds the root's lock. With
 * `mayDefer`, a file for whose records there is no space gets the suffix `DEFERRED`.
 * @throws {StorageError}
 */
export async function recoverSharedFiles(at: Root, mayDefer = false): Promise<void> {
  const { disk, root } = at;
  for (const path of missingFiles(at)) {
    await distrust(at, `${path} is missing`, logDirectories(disk, root));
    await removeWitness(at, path);
  }
  for (const path of sharedFiles(disk, root)) {
    const shared = await readSharedLogs(disk, root, path);
    if (shared.damagedAt !== null) {
      await distrust(at, damageOf(path, shared), logDirectories(disk, root));
    } else if (shared.tornAt !== null) {
      at.warn?.(`${path} ends in an unfinished write at byte ${shared.tornAt}, which is dropped`);
    }
    try {
      await replayAndRemove(at, path, shared);
    } catch (error) {
      const isFull = error instanceof StorageError && error.code === "full";
      if (!isFull || !mayDefer) throw error;
      await defer(at, path);
    }
  }
  await removeGuard(disk, root);
}

/** Writes a file's entries to their segments, fsyncs those, and durably removes the file. */
export async function replayAndRemove(at: Root, path: string, shared: SharedLogs): Promise<void> {
  for (const directory of shared.logs.keys()) await replay(at.disk, shared, directory);
  await removeWitness(at, path);
  at.disk.unlink(path);
  await at.disk.syncDirectory(dirname(path));
}

/** Writes the entries of one log to its segment again, while the file is in use. */
export async function replayLog(at: Root, path: string, directory: string): Promise<void> {
  const shared = await readSharedLogs(at.disk, at.root, path);
  if (shared.damagedAt !== null) await distrust(at, damageOf(path, shared), [directory]);
  await replay(at.disk, shared, directory);
}

async function replay(disk: Disk, shared: SharedLogs, directory: string): Promise<void> {
  for (const [path, patches] of await patchesOf(disk, shared, directory)) {
    const file = disk.open(path, "write");
    try {
      for (const { bytes, position } of patches) writeAll(file, bytes, bytes.length, position);
      await file.syncData();
    } finally {
      file.close();
    }
  }
}

async function defer(at: Root, path: string): Promise<void> {
  const { disk } = at;
  if (path.endsWith(DEFERRED)) return;
  const target = (number: number): string => `${dirname(path)}/${number}${DEFERRED}`;
  let number = 0;
  while (disk.fileSize(target(number)) !== null) number++;
  await moveWitness(at, path, target(number));
  disk.rename(path, target(number));
  await disk.syncDirectory(dirname(path));
}

/** Says where the file at `path` is damaged or cut short. */
export function damageOf(path: string, { damagedAt }: SharedLogs): string {
  return `${path} is damaged at byte ${damagedAt}`;
}

/** The warning for a file that is damaged or missing, as `reason` says. */
export function lossWarning(reason: string): string {
  return `${reason}. That is harmless unless the power was lost too: then replicated shards ` +
    "catch up from their peers, and the others may lack their newest records";
}

/** Keeps the replicas among `directories` from voting, since records may be lost with a file. */
async function distrust(
  { disk, root, warn }: Root,
  reason: string,
  directories: Iterable<string>,
): Promise<void> {
  await new ReplicaInventory(disk, root).distrust(directories);
  warn?.(lossWarning(reason));
}
