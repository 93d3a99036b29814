// Rewrites a log's damaged segments according to a salvage plan. A segment is replaced only after
// its new file is fsynced, so a crash leaves either the old or the new one.

import type { Disk, DiskFile } from "../disk/disk.ts";
import { encodeRecord, RECORD_HEADER_BYTES, RecordKind } from "../format/record.ts";
import { encodeSegmentHeader, SEGMENT_HEADER_BYTES } from "../format/segment_header.ts";
import { LANDMARKS_FILE } from "../log/metadata/landmark_state.ts";
import { MARK_FILE } from "../log/metadata/mark_file.ts";
import { PRODUCERS_FILE } from "../log/metadata/producer_state.ts";
import { SNAPSHOT_FILE } from "../log/metadata/snapshot_file.ts";
import { writeAll } from "../disk/write_all.ts";
import { indexFileName, removeKeys, segmentFileName } from "../recovery/directory_view.ts";
import { StorageError } from "../storage_error.ts";
import type { SalvagePlan, SavedPart, SavedSegment } from "./salvage_plan.ts";

const CHUNK_BYTES = 1024 * 1024;
/** Placeholder for a lost offset: a record that is visible only to replication. */
const FILLER = { payload: new Uint8Array(8), kind: RecordKind.generationStart };
const FILLER_BYTES = RECORD_HEADER_BYTES + FILLER.payload.length;

/** Applies a salvage plan to the log in `directory`. Placeholders are stamped `nowMicros`. */
export async function salvageLog(
  disk: Disk,
  directory: string,
  { segments }: SalvagePlan,
  nowMicros: number,
): Promise<void> {
  for (const segment of segments) await replace(disk, directory, segment, nowMicros);
}

async function replace(
  disk: Disk,
  directory: string,
  { segment, base, version, parts }: SavedSegment,
  nowMicros: number,
): Promise<void> {
  const path = `${directory}/${segmentFileName(segment)}`;
  const written = `${path}.new`;
  if (disk.fileSize(written) !== null) disk.unlink(written);
  if (base !== null) {
    const from = disk.open(path, "read");
    const to = disk.open(written, "create");
    try {
      const header = { version, base, createdAtMicros: nowMicros };
      writeAll(to, encodeSegmentHeader(header), SEGMENT_HEADER_BYTES, 0);
      let position = SEGMENT_HEADER_BYTES;
      for (const part of parts) position = await append(from, to, part, position, nowMicros);
      await to.sync();
    } finally {
      from.close();
      to.close();
    }
  }
  // Remove the index, `durable.mark` and other derived files: they describe the old records.
  const derived = [MARK_FILE, PRODUCERS_FILE, LANDMARKS_FILE, SNAPSHOT_FILE];
  removeKeys(disk, path);
  for (const name of [indexFileName(segment), ...derived]) {
    if (disk.fileSize(`${directory}/${name}`) !== null) disk.unlink(`${directory}/${name}`);
  }
  await disk.syncDirectory(directory);
  if (base === null) disk.unlink(path);
  else disk.rename(written, path);
  await disk.syncDirectory(directory);
}

/** Appends copied bytes or placeholders to a rewritten segment; returns the end position. */
async function append(
  from: DiskFile,
  to: DiskFile,
  part: SavedPart,
  position: number,
  nowMicros: number,
): Promise<number> {
  const unit = part.kind === "bytes" ? 1 : FILLER_BYTES;
  const size = (part.until - part.from) * unit;
  const bytes = new Uint8Array(Math.min(size, CHUNK_BYTES - CHUNK_BYTES % unit));
  const view = new DataView(bytes.buffer);
  for (let done = 0; done < size;) {
    let filled = Math.min(bytes.length, size - done);
    if (part.kind === "bytes") {
      filled = await from.read(bytes.subarray(0, filled), part.from + done);
      if (filled === 0) throw new StorageError("io", "a segment was shortened during its repair");
    } else {
      const first = part.from + done / unit;
      for (let at = 0; at < filled; at += unit) {
        encodeRecord(bytes, view, at, FILLER, first + at / unit, nowMicros);
      }
    }
    writeAll(to, bytes, filled, position + done);
    done += filled;
  }
  return position + size;
}
