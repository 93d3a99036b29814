// Writes that continue after a partial write, until all bytes are written or the disk fails, and
// the fallbacks for the optional calls of a file.

import type { DiskFile } from "./disk.ts";

/** Writes the first `length` of `bytes` at `position`, in as many calls as the disk needs. */
export function writeAll(
  file: DiskFile,
  bytes: Uint8Array,
  length: number,
  position: number,
): void {
  for (let written = 0; written < length;) {
    written += file.write(bytes, written, length, position + written);
  }
}

/** Writes `bytes` at `position`, on another thread if the file supports that. */
export async function writeInBackground(
  file: DiskFile,
  bytes: Uint8Array,
  position: number,
): Promise<void> {
  if (file.writeInBackground === undefined) writeAll(file, bytes, bytes.length, position);
  else await file.writeInBackground(bytes, position);
}

/** Starts an `fdatasync`, and later calls `done` with its error or `null`. May throw instead. */
export function startSync(file: DiskFile, done: (error: unknown) => void): void {
  if (file.startSync === undefined) file.syncData().then(() => done(null), done);
  else file.startSync(done);
}
