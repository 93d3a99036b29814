// Where a root's shared fsync files are, and how their entries return to the segments
// (spec/storage.md §8.5). Rule: a file is removed only after its segments are fsynced, and before
// its logs are opened, so recovery finds them as if each had fsynced its own segment.

import { basename, dirname } from "node:path";
import type { Disk } from "../disk/disk.ts";
import { writeAll } from "../disk/write_all.ts";
import { logDirectories } from "../inspect/log_directories.ts";
import { INCOMING, removeLog } from "../log/remove_log.ts";
import { ReplicaInventory } from "../replica_inventory.ts";
import { StorageError } from "../storage_error.ts";
import { patchesOf, readSharedLogs, type SharedLogs } from "./replay_plan.ts";

/** A storage root. */
export interface Root {
  readonly disk: Disk;
  readonly root: string;
  readonly warn?: ((what: string) => void) | undefined;
}

/** Suffix of a file that a start could not replay, because the disk was full. */
export const DEFERRED = ".deferred";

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

/** The empty file that exists while the file at `path` must, so that its loss is noticed. */
export function witnessOf(root: string, path: string): string {
  return `${guardDirectory(root)}/${basename(path)}`;
}

/** Durably removes the witness of the file at `path`, before that is removed or renamed. */
export async function removeWitness({ disk, root }: Root, path: string): Promise<void> {
  const witness = witnessOf(root, path);
  if (disk.fileSize(witness) !== null) disk.unlink(witness);
  if (disk.list(dirname(witness)) !== null) await disk.syncDirectory(dirname(witness));
}

/**
 * Replays and removes the files that an unclean stop left. The caller holds the root's lock. With
 * `mayDefer`, a file for whose records there is no space gets the suffix `DEFERRED`.
 * @throws {StorageError}
 */
export async function recoverSharedFiles(at: Root, mayDefer = false): Promise<void> {
  const { disk, root } = at;
  const paths = sharedFiles(disk, root);
  for (const name of disk.list(guardDirectory(root)) ?? []) {
    const path = `${sharedDirectory(root)}/${name}`;
    if (!/^\d+$/.test(name) || paths.includes(path)) continue;
    await distrust(at, `${path} is missing`, logDirectories(disk, root));
    await removeWitness(at, path);
  }
  for (const path of paths) {
    const shared = await readSharedLogs(disk, root, path);
    if (shared.damagedAt !== null) {
      await distrust(at, damageOf(path, shared), logDirectories(disk, root));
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
  await removeWitness(at, path);
  disk.rename(path, target(number));
  await disk.syncDirectory(dirname(path));
}

/** Says where the file at `path` is damaged. */
export function damageOf(path: string, { damagedAt }: SharedLogs): string {
  return `${path} is damaged at byte ${damagedAt}`;
}

/** Keeps the replicas among `directories` from voting, since records may be lost with a file. */
async function distrust(
  { disk, root, warn }: Root,
  reason: string,
  directories: Iterable<string>,
): Promise<void> {
  await new ReplicaInventory(disk, root).distrust(directories);
  warn?.(`${reason}; after a power loss, logs may lack their newest records`);
}
