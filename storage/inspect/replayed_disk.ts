// A read-only view of a root in which its shared fsync files have been replayed, so that an
// inspection sees each log as opening it would (spec/storage.md §8.5).

import type { Disk, DiskFile } from "../disk/disk.ts";
import { readAllSync } from "../disk/whole_file.ts";
import { damageOf, lossWarning } from "../shared_fsync/replay.ts";
import {
  type Patch,
  type Patches,
  patchesOf,
  readSharedLogs,
} from "../shared_fsync/replay_plan.ts";
import { missingFiles, type Root, sharedFiles } from "../shared_fsync/shared_files.ts";
import { StorageError } from "../storage_error.ts";

/** The root's disk with the entries of its shared fsync files in place. @throws {StorageError} */
export async function replayedDisk({ disk, root, warn }: Root): Promise<Disk> {
  for (const path of missingFiles({ disk, root })) warn?.(lossWarning(`${path} is missing`));
  const patches: Patches = new Map();
  for (const path of sharedFiles(disk, root)) {
    const shared = await readSharedLogs(disk, root, path);
    if (shared.damagedAt !== null) warn?.(lossWarning(damageOf(path, shared)));
    for (const directory of shared.logs.keys()) {
      for (const [file, own] of await patchesOf(disk, shared, directory)) patches.set(file, own);
    }
  }
  if (patches.size === 0) return disk;
  const sizeOf = (path: string, stored: number): number => {
    const last = patches.get(path)?.at(-1);
    return Math.max(stored, last === undefined ? 0 : last.position + last.bytes.length);
  };
  return {
    open: (path, mode) => {
      const file = disk.open(path, mode);
      const own = patches.get(path);
      return own === undefined ? file : patched(file, own, () => sizeOf(path, file.size()));
    },
    fileSize: (path) => {
      const stored = disk.fileSize(path);
      return stored === null ? null : sizeOf(path, stored);
    },
    list: (path) => disk.list(path),
    holder: (path) => disk.holder(path),
    makeDirectory: refuse,
    rename: refuse,
    unlink: refuse,
    removeDirectory: refuse,
    syncDirectory: refuse,
    lock: refuse,
  };
}

function patched(file: DiskFile, patches: readonly Patch[], size: () => number): DiskFile {
  const readSync = (buffer: Uint8Array, position: number): number => {
    const part = buffer.subarray(0, Math.max(0, size() - position)).fill(0);
    readAllSync(file, part, position);
    for (const patch of patches) {
      const start = patch.position - position;
      if (start >= part.length || start + patch.bytes.length <= 0) continue;
      part.set(patch.bytes.subarray(Math.max(0, -start), part.length - start), Math.max(0, start));
    }
    return part.length;
  };
  return {
    readSync,
    read: (buffer, position) => Promise.try(readSync, buffer, position),
    size,
    close: () => file.close(),
    write: refuse,
    truncate: refuse,
    sync: refuse,
    syncData: refuse,
  };
}

function refuse(): never {
  throw new StorageError("io", "an inspection changes nothing");
}
