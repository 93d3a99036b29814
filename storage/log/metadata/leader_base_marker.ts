// The base that a stream's leader has decided, as an empty file `leader-base.1.GENERATION.OFFSET`
// (spec/storage.md §5.8). The 1 is the form's version. An update is a rename, so it is atomic and
// needs no free space.

import type { Disk } from "../../disk/disk.ts";

const NAME = /^leader-base\.1\.(\d+)\.(\d+)$/;

/** A base, and the generation of the leader that sent or decided it. */
export interface LeaderBase {
  readonly generation: number;
  readonly base: number;
}

function nameIn(disk: Disk, directory: string): string | undefined {
  return disk.list(directory)?.find((name) => NAME.test(name));
}

/** The leader's base that a log's directory has; `null` if there is none. */
export function readLeaderBase(disk: Disk, directory: string): LeaderBase | null {
  const found = NAME.exec(nameIn(disk, directory) ?? "");
  return found && { generation: Number(found[1]), base: Number(found[2]) };
}

/** Replaces the leader's base. The caller syncs the directory. @throws {StorageError} */
export function writeLeaderBase(disk: Disk, directory: string, marked: LeaderBase): void {
  const before = nameIn(disk, directory);
  const name = `leader-base.1.${marked.generation}.${marked.base}`;
  if (before === undefined) disk.open(`${directory}/${name}`, "create").close();
  else if (before !== name) disk.rename(`${directory}/${before}`, `${directory}/${name}`);
}
