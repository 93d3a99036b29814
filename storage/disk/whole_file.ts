// Reads that continue after a partial read, which is how Linux announces an unreadable page: only a
// read of no bytes is the end of a file. A missing file is `null`, never an error; the caller
// validates the contents.

import type { Disk, DiskFile } from "./disk.ts";

/** Files up to this size are read synchronously, which is faster than a promise. */
export const SMALL_BYTES = 64 * 1024;

/** Fills `buffer` from `position` on, and returns the part before the end of the file. */
export function readAllSync(file: DiskFile, buffer: Uint8Array, position: number): Uint8Array {
  for (let filled = 0; filled < buffer.length;) {
    const count = file.readSync(filled === 0 ? buffer : buffer.subarray(filled), position + filled);
    if (count === 0) return buffer.subarray(0, filled);
    filled += count;
  }
  return buffer;
}

/** Like `readAllSync`, on another thread. */
export async function readAll(
  file: DiskFile,
  buffer: Uint8Array,
  position: number,
): Promise<Uint8Array> {
  for (let filled = 0; filled < buffer.length;) {
    const count = await file.read(buffer.subarray(filled), position + filled);
    if (count === 0) return buffer.subarray(0, filled);
    filled += count;
  }
  return buffer;
}

/** The bytes of a file; `null` when there is none. */
export async function readWhole(disk: Disk, path: string): Promise<Uint8Array | null> {
  const size = disk.fileSize(path);
  if (size === null) return null;
  const file = disk.open(path, "read");
  try {
    const bytes = new Uint8Array(size);
    return size <= SMALL_BYTES ? readAllSync(file, bytes, 0) : await readAll(file, bytes, 0);
  } finally {
    file.close();
  }
}
