// A read-only view of a log's directory for recovery planning: its segment files as they will be
// after the planned removals and truncations.

import type { Disk, DiskFile } from "../disk/disk.ts";
import { readWhole } from "../disk/whole_file.ts";

/** A planned truncation of a segment file. */
export interface PlannedCut {
  readonly segment: number;
  /** Length after the truncation. */
  readonly length: number;
  readonly discardedBytes: number;
  readonly cause: string;
}

export function segmentFileName(segment: number): string {
  return `${String(segment).padStart(20, "0")}.log`;
}

export function indexFileName(segment: number): string {
  return `${String(segment).padStart(20, "0")}.index`;
}

/** The key index of the segment with this path or file name. */
export function keysPathOf(segmentPath: string): string {
  return segmentPath.replace(/\.log$/, ".keys");
}

/** The prefix index of the segment with this path or file name. */
export function prefixesPathOf(segmentPath: string): string {
  return segmentPath.replace(/\.log$/, ".prefixes");
}

/** Removes the key and prefix indexes of the segment at `segmentPath`, if it has them. */
export function removeKeys(disk: Disk, segmentPath: string): void {
  for (const path of [keysPathOf(segmentPath), prefixesPathOf(segmentPath)]) {
    if (disk.fileSize(path) !== null) disk.unlink(path);
  }
}

/** Ids of the segment files among `names`, ascending; anything else in a directory is ignored. */
export function segmentIds(names: readonly string[]): number[] {
  return names.filter((name) => /^\d{20}\.log$/.test(name))
    .map((name) => Number(name.slice(0, 20)))
    .filter(Number.isSafeInteger)
    .sort((one, other) => one - other);
}

/** Files of one log during planning. */
export class DirectoryView {
  readonly removals: number[] = [];
  readonly cuts: PlannedCut[] = [];
  #ids: number[];
  readonly #lengths = new Map<number, number>();
  readonly #files = new Map<number, DiskFile>();

  /** A missing `directory` is treated as empty. */
  constructor(readonly disk: Disk, readonly directory: string) {
    this.#ids = segmentIds(disk.list(directory) ?? []);
    for (const id of this.#ids) {
      this.#lengths.set(id, disk.fileSize(`${directory}/${segmentFileName(id)}`) ?? 0);
    }
  }

  /** Ids of the segments not planned for removal, ascending. */
  get ids(): readonly number[] {
    return this.#ids;
  }

  /** A segment's length after any planned truncation. */
  length(segment: number): number {
    return this.#lengths.get(segment) ?? 0;
  }

  /** The segment's file; closed by `close`. */
  file(segment: number): DiskFile {
    let file = this.#files.get(segment);
    if (file === undefined) {
      file = this.disk.open(`${this.directory}/${segmentFileName(segment)}`, "read");
      this.#files.set(segment, file);
    }
    return file;
  }

  /** The segment's index file, or `null`. */
  indexBytes(segment: number): Promise<Uint8Array | null> {
    return readWhole(this.disk, `${this.directory}/${indexFileName(segment)}`);
  }

  remove(segment: number): void {
    this.removals.push(segment);
    this.#ids = this.#ids.filter((id) => id !== segment);
  }

  cut(segment: number, length: number, cause: string): void {
    const discardedBytes = this.length(segment) - length;
    this.cuts.push({ segment, length, discardedBytes, cause });
    this.#lengths.set(segment, length);
  }

  /** Closes the files that this view opened. */
  close(): void {
    for (const file of this.#files.values()) file.close();
    this.#files.clear();
  }
}
