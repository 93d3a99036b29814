// A log's `durable.mark` file: how much of its newest segment is known to be fsynced
// (spec/storage.md §5.1). It is written after a flush and may lag but never lead, so a failed write
// is harmless unless the mark has to move backwards.

import type { Disk, DiskFile } from "../../disk/disk.ts";
import { readWhole } from "../../disk/whole_file.ts";
import {
  decodeDurableMark,
  DURABLE_MARK_BYTES,
  encodeDurableMark,
} from "../../format/durable_mark.ts";
import type { DurableMark } from "../../format/durable_mark.ts";
import { StorageError } from "../../storage_error.ts";
import { writeAll } from "../../disk/write_all.ts";

/** Name of the file. */
export const MARK_FILE = "durable.mark";

/** Reads the mark of a log directory; `null` when there is none that verifies. */
export async function readMark(disk: Disk, directory: string): Promise<DurableMark | null> {
  const bytes = await readWhole(disk, `${directory}/${MARK_FILE}`);
  return bytes === null ? null : decodeDurableMark(bytes);
}

/** The open mark of a log. */
export class MarkFile {
  readonly #file: DiskFile;
  readonly #buffer = new ArrayBuffer(DURABLE_MARK_BYTES);
  #isSynced = true;
  #latest: DurableMark;

  private constructor(file: DiskFile, mark: DurableMark) {
    this.#file = file;
    this.#latest = mark;
  }

  /**
   * Opens or creates the file and durably writes `mark`, unless it already holds it (`isThere`).
   */
  static async open(
    disk: Disk,
    directory: string,
    mark: DurableMark,
    isThere = false,
  ): Promise<MarkFile> {
    const path = `${directory}/${MARK_FILE}`;
    const file = disk.open(path, disk.fileSize(path) === null ? "create" : "write", true);
    const opened = new MarkFile(file, mark);
    if (isThere) return opened;
    await opened.moveBack(mark);
    await disk.syncDirectory(directory);
    return opened;
  }

  /** Moves the mark forward, after a flush; a failure only makes it lag. */
  advance(mark: DurableMark): void {
    try {
      this.#write(mark);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    }
  }

  /** Durably sets the mark, even backwards: it must never be ahead of the log. */
  async moveBack(mark: DurableMark): Promise<void> {
    this.#write(mark);
    await this.#file.sync();
    this.#isSynced = true;
  }

  /** Makes the latest mark durable. */
  async persist(): Promise<void> {
    this.#write(this.#latest);
    await this.#file.sync();
  }

  /** Makes the mark durable, unless it was not moved, and closes the file. */
  async close(): Promise<void> {
    try {
      if (!this.#isSynced) await this.#file.sync();
    } finally {
      this.#file.close();
    }
  }

  #write(mark: DurableMark): void {
    this.#isSynced = false;
    this.#latest = mark;
    const bytes = encodeDurableMark(mark, this.#buffer);
    writeAll(this.#file, bytes, bytes.length, 0);
  }
}
