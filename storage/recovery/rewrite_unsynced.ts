// Makes the end of a recovered segment durable (spec/storage.md §10.3 J). After a failed fsync,
// Linux keeps the pages readable but never writes them, so a new fsync alone proves nothing about
// them. Rule: only bytes that have just been verified are written, since such a page may have been
// evicted after the recovery scan.

import { writeAll, writeInBackground } from "../disk/write_all.ts";
import { RecordCursor } from "../format/record.ts";
import { encodeSegmentHeader, SEGMENT_HEADER_BYTES } from "../format/segment_header.ts";
import type { ActiveSegment } from "../log/segment.ts";
import { CorruptionError } from "../storage_error.ts";
import { FileWindow } from "./file_window.ts";
import { readRecord, readSegmentHeader } from "./segment_scan.ts";

/**
 * Writes the segment's bytes from `syncedBytes` on again, and fsyncs them. Resolves to `false` if
 * they are no longer what the scan found. @throws {StorageError}
 */
export async function rewriteUnsynced(
  { file, id, path, version, bytes, index }: ActiveSegment,
  syncedBytes: number,
): Promise<boolean> {
  if (syncedBytes < SEGMENT_HEADER_BYTES) {
    try {
      const header = encodeSegmentHeader(readSegmentHeader(file, bytes, path, id));
      writeAll(file, header, header.length, 0);
    } catch (error) {
      if (error instanceof CorruptionError) return false;
      throw error;
    }
  }
  const window = new FileWindow(file, bytes);
  const cursor = new RecordCursor();
  let written = Math.max(syncedBytes, SEGMENT_HEADER_BYTES);
  let { offset, position } = index.findByPosition(written);
  const write = async (buffer: Uint8Array, start: number): Promise<void> => {
    if (position <= written) return;
    await writeInBackground(file, buffer.subarray(written - start, position - start), written);
    written = position;
  };
  while (position < bytes && written < bytes) {
    const { bytes: buffer, start } = window;
    const read = readRecord(window, cursor, position, version, offset++);
    if ((read instanceof Promise ? await read : read) !== null) return false;
    // The window has moved on, so the previous one holds only verified records.
    if (read instanceof Promise) await write(buffer, start);
    position += cursor.size;
  }
  await write(window.bytes, window.start);
  await file.sync();
  return true;
}
