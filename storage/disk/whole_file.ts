// Reads small files, such as indexes and `durable.mark`, in one piece. A missing file is `null`,
// never an error; the caller validates the contents.

import type { Disk } from "./disk.ts";

/** Files up to this size are read synchronously, which is faster than a promise. */
export const SMALL_BYTES = 64 * 1024;

/** The bytes of a file; `null` when there is none. */
export async function readWhole(disk: Disk, path: string): Promise<Uint8Array | null> {
  const size = disk.fileSize(path);
  if (size === null) return null;
  const file = disk.open(path, "read");
  try {
    const bytes = new Uint8Array(size);
    const isSmall = size <= SMALL_BYTES;
    return bytes.subarray(0, isSmall ? file.readSync(bytes, 0) : await file.read(bytes, 0));
  } finally {
    file.close();
  }
}
