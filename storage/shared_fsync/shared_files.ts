// Where a root's shared fsync files are, and the markers that exist while they do
// (spec/storage.md §8.5).

import { basename, dirname } from "node:path";
import type { Disk } from "../disk/disk.ts";
import { INCOMING, removeLog } from "../log/remove_log.ts";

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

/**
 * The file that exists while the file at `path` must, and holds a mark of its fsynced length, so
 * that the loss of the file or of its end is noticed.
 */
export function witnessOf(root: string, path: string): string {
  return `${guardDirectory(root)}/${basename(path)}`;
}

/** The paths of the files that have a witness but are gone. */
export function missingFiles({ disk, root }: Root): string[] {
  return (disk.list(guardDirectory(root)) ?? []).filter((name) => /^\d+$/.test(name))
    .map((name) => `${sharedDirectory(root)}/${name}`)
    .filter((path) => disk.fileSize(path) === null);
}

/** Durably removes the witness of the file at `path`, before that is removed. */
export async function removeWitness({ disk, root }: Root, path: string): Promise<void> {
  const witness = witnessOf(root, path);
  if (disk.fileSize(witness) !== null) disk.unlink(witness);
  if (disk.list(dirname(witness)) !== null) await disk.syncDirectory(dirname(witness));
}

/** Durably renames the witness of the file at `path`, before that is renamed to `target`. */
export async function moveWitness(
  { disk, root }: Root,
  path: string,
  target: string,
): Promise<void> {
  const witness = witnessOf(root, path);
  if (disk.fileSize(witness) !== null) disk.rename(witness, witnessOf(root, target));
  if (disk.list(dirname(witness)) !== null) await disk.syncDirectory(dirname(witness));
}

/** Removes the directories of shared fsyncs, unless a file is left. */
export async function removeGuard(disk: Disk, root: string): Promise<void> {
  const directory = sharedDirectory(root);
  const guard = guardDirectory(root);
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
