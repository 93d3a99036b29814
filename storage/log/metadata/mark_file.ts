// A log's `durable.mark` file: how much of its newest segment is known to be fsynced
// (spec/storage.md §5.1). It is written after a flush and may lag behind the log but never be ahead
// of it, so a failed write is harmless unless the mark has to move backwards.

import type { Disk, DiskFile } from "../../disk/disk.ts";
import { readWhole } from "../../disk/whole_file.ts";
import {
  decodeDurableMark,
  DURABLE_MARK_BYTES,
  encodeDurableMark,
  syncedThrough,
} from "../../format/durable_mark.ts";
import type { DurableMark } from "../../format/durable_mark.ts";
import { StorageError } from "../../storage_error.ts";
import { writeAll } from "../../disk/write_all.ts";

/** Name of the file that records how much of the log is fsynced. */
export const MARK_FILE = "durable.mark";

/** Reads how much of a log is fsynced from its `durable.mark`; `null` if missing or invalid. */
export async function readMark(disk: Disk, directory: string): Promise<DurableMark | null> {
  const bytes = await readWhole(disk, `${directory}/${MARK_FILE}`);
  return bytes === null ? null : decodeDurableMark(bytes);
}

/** A log's open `durable.mark` file. */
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
   * Opens or creates the file and durably writes the fsynced position `mark`. `isThere`: the file
   * already holds that position, so nothing is written.
   */
  static async open(
    disk: Disk,
    directory: string,
    mark: DurableMark,
    isThere = false,
    name = MARK_FILE,
  ): Promise<MarkFile> {
    const path = `${directory}/${name}`;
    const file = disk.open(path, disk.fileSize(path) === null ? "create" : "write", true);
    const opened = new MarkFile(file, mark);
    if (isThere) return opened;
    try {
      await opened.moveBack(mark);
      await disk.syncDirectory(directory);
    } catch (error) {
      file.close();
      throw error;
    }
    return opened;
  }

  /** Advances the mark after a flush. A failed write is ignored: the mark then only lags. */
  advance(mark: DurableMark): void {
    try {
      this.#write(mark);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    }
  }

  /** Durably records the fsynced position, even a lower one: it must never be ahead of the log. */
  async moveBack(mark: DurableMark): Promise<void> {
    this.#write(mark);
    await this.#file.sync();
    this.#isSynced = true;
  }

  /** Durably lowers the mark to `mark`, if it is higher. */
  async limit(mark: DurableMark): Promise<void> {
    if (syncedThrough(this.#latest, mark.segment) > mark.syncedBytes) await this.moveBack(mark);
  }

  /** Writes and fsyncs the latest position up to which the log is known to be fsynced. */
  async persist(): Promise<void> {
    const mark = this.#latest;
    this.#write(mark);
    await this.#file.sync();
    if (mark === this.#latest) this.#isSynced = true;
  }

  /** Whether the latest position is fsynced. */
  get isSynced(): boolean {
    return this.#isSynced;
  }

  /** Fsyncs the `durable.mark` file if it has changed, and closes it. */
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
