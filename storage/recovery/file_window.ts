// A moving window over a file, for reading records in order. Rule: it grows only for a record whose
// length has been checked against the file, and shrinks back after it (spec/storage.md §1 P6).

import type { DiskFile } from "../disk/disk.ts";
import { readAll, readAllSync, SMALL_BYTES } from "../disk/whole_file.ts";
import { StorageError } from "../storage_error.ts";

/** Usual size of a scan's window. */
const SCAN_WINDOW_BYTES = 1024 * 1024;

/** Bytes `[start, end)` of a file. */
export class FileWindow {
  bytes: Uint8Array = new Uint8Array(0);
  view: DataView = new DataView(this.bytes.buffer);
  start = 0;
  end = 0;

  /**
   * Reads the first `length` bytes of `file` in chunks of `windowBytes`. `neededFrom` may estimate
   * that the reader needs fewer bytes from a position on.
   */
  constructor(
    readonly file: DiskFile,
    readonly length: number,
    readonly windowBytes: number = SCAN_WINDOW_BYTES,
    readonly neededFrom?: (position: number) => number,
  ) {}

  /** Whether `[position, position + count)` is in the window already. */
  holds(position: number, count: number): boolean {
    return position >= this.start && position + count <= this.end;
  }

  /** Brings `[position, position + count)`, which lies within `length`, into the window. */
  async load(position: number, count: number): Promise<void> {
    const restBytes = this.length - position;
    const neededBytes = this.neededFrom?.(position) ?? restBytes;
    const size = Math.max(count, Math.min(this.windowBytes, restBytes, neededBytes));
    // Allocate a new buffer each time: returned payloads are views of the previous one.
    this.bytes = new Uint8Array(size);
    this.view = new DataView(this.bytes.buffer);
    // In a recovery scan, do small reads synchronously.
    const atOnce = this.windowBytes === SCAN_WINDOW_BYTES && restBytes <= SMALL_BYTES;
    const { length: filled } = atOnce
      ? readAllSync(this.file, this.bytes, position)
      : await readAll(this.file, this.bytes, position);
    this.start = position;
    this.end = position + filled;
    if (filled < count) {
      throw new StorageError("io", `the file ends at byte ${this.end}, before ${position + count}`);
    }
  }
}
