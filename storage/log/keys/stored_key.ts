// What the derived indexes of a segment need to know about its stored records.

import type { DiskFile } from "../../disk/disk.ts";
import { readAll } from "../../disk/whole_file.ts";
import { BODY_PREFIX_BYTES, RECORD_HEADER_BYTES, RecordCursor } from "../../format/record.ts";
import type { FileWindow } from "../../recovery/file_window.ts";

/** Position of a record's checksum in its header. */
const CHECKSUM_AT = RECORD_HEADER_BYTES - 4;

/** Where the key of a verified record lies in a window's bytes; an empty range if it has none. */
export class StoredKey {
  start = 0;
  end = 0;
  checksum = 0;

  /** Finds the key of the record at `position`. It follows the publisher (spec/wire.md §5.7). */
  find(cursor: RecordCursor, { bytes, view, start }: FileWindow, position: number): void {
    const at = position - start;
    this.checksum = view.getUint32(at + CHECKSUM_AT);
    this.start = 0;
    this.end = 0;
    if (!cursor.isExtended) return;
    const extension = at + cursor.size - cursor.payloadBytes + BODY_PREFIX_BYTES;
    const limit = extension + view.getUint32(extension - BODY_PREFIX_BYTES);
    const hasKeyAt = extension + 1 + bytes[extension]!;
    if (hasKeyAt + 1 + BODY_PREFIX_BYTES >= limit || bytes[hasKeyAt] !== 1) return;
    this.start = hasKeyAt + 1 + BODY_PREFIX_BYTES;
    this.end = Math.min(limit, this.start + view.getUint32(hasKeyAt + 1));
  }
}

/** Whether a segment file of `version` has a record with this offset and checksum at `position`. */
export async function hasRecord(
  file: DiskFile,
  version: number,
  expected: { readonly position: number; readonly offset: number; readonly checksum: number },
): Promise<boolean> {
  const header = new Uint8Array(RECORD_HEADER_BYTES);
  await readAll(file, header, expected.position);
  const view = new DataView(header.buffer);
  const cursor = new RecordCursor();
  return cursor.readHeader(header, view, 0, version) === null &&
    cursor.offset === expected.offset && view.getUint32(CHECKSUM_AT) === expected.checksum;
}
