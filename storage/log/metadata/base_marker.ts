// The recorded base offset of a replicated log: an empty file `base.OFFSET` (spec/storage.md §5.8).
// It distinguishes a lost first segment from one that retention removed, and is never below the
// base that a restart finds. The offset is in the file name, so an update is atomic and needs no
// free space.

import type { Disk } from "../../disk/disk.ts";

const NAME = /^base\.(\d+)$/;

/** The base offset recorded in a log's directory; `null` if there is none. */
export function recordedBase(disk: Disk, directory: string): number | null {
  const name = disk.list(directory)?.find((each) => NAME.test(each));
  return name === undefined ? null : Number(NAME.exec(name)![1]);
}

export function baseMarkerPath(directory: string, base: number): string {
  return `${directory}/base.${base}`;
}

/** Durably sets the base offset in the log's `base.OFFSET` file, if any. @throws {StorageError} */
export async function moveRecordedBase(disk: Disk, directory: string, base: number): Promise<void> {
  const recorded = recordedBase(disk, directory);
  if (recorded === null) return;
  if (recorded !== base) {
    disk.rename(baseMarkerPath(directory, recorded), baseMarkerPath(directory, base));
  }
  await disk.syncDirectory(directory);
}
