// Finds log directories and their storage root (spec/storage.md §2). A directory is a log if it
// holds segment files or `durable.mark`, and a root if it has logs where a store would put them.

import { basename, dirname } from "node:path";
import type { Disk } from "../disk/disk.ts";
import { MARK_FILE } from "../log/metadata/mark_file.ts";
import { segmentIds } from "../recovery/directory_view.ts";

const SUBROOTS: readonly string[] = ["caches", "counters", "groups", "dead-letters"];

export function isLogDirectory(disk: Disk, directory: string): boolean {
  if (disk.fileSize(directory) !== null) return false;
  const names = disk.list(directory) ?? [];
  return names.includes(MARK_FILE) || segmentIds(names).length > 0;
}

/** The directories of all logs below a storage root: streams first, then each of `SUBROOTS`. */
export function logDirectories(disk: Disk, root: string): string[] {
  return ["", ...SUBROOTS].flatMap((subroot) => {
    const parent = subroot === "" ? root : `${root}/${subroot}`;
    if (disk.fileSize(parent) !== null) return [];
    return (disk.list(parent) ?? []).map((name) => `${parent}/${name}`)
      .filter((directory) => isLogDirectory(disk, directory));
  });
}

/** The storage root that contains this log. */
export function rootOf(directory: string): string {
  const parent = dirname(directory);
  return SUBROOTS.includes(basename(parent)) ? dirname(parent) : parent;
}
