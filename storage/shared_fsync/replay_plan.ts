// Plans what a shared fsync file adds to its logs (spec/storage.md §8.5). Read-only. Rule: a
// damaged file may have lost a voiding entry, so it never overwrites a valid record.

import type { Disk } from "../disk/disk.ts";
import { readWhole } from "../disk/whole_file.ts";
import { decodeDurableMark, encodeDurableMark } from "../format/durable_mark.ts";
import { decodeEpochs, type Epoch } from "../format/epochs.ts";
import { getU64 } from "../format/integers.ts";
import { RECORD_HEADER_BYTES, RecordCursor, RecordKind } from "../format/record.ts";
import type { SegmentHeader } from "../format/segment_header.ts";
import { decodeSharedFile, type SharedContents, type SharedEntry } from "../format/shared_file.ts";
import { EPOCHS_FILE } from "../log/metadata/generations.ts";
import { MARK_FILE } from "../log/metadata/mark_file.ts";
import { DEFAULT_LOG_SETTINGS } from "../log/settings.ts";
import { segmentFileName } from "../recovery/directory_view.ts";
import { FileWindow } from "../recovery/file_window.ts";
import { planDirectory } from "../recovery/recover.ts";
import { readSegmentHeader } from "../recovery/segment_scan.ts";
import { isUnreadable } from "../storage_error.ts";
import { witnessOf } from "./shared_files.ts";

/** Bytes to write to an existing file. */
export interface Patch {
  readonly position: number;
  readonly bytes: Uint8Array;
}

/** The patches of each file, by path, in the order in which they must become durable. */
export type Patches = Map<string, readonly Patch[]>;

/** A shared fsync file's entries that are not void. */
export interface SharedLogs extends Omit<SharedContents, "entries"> {
  /** By the directory of their log. */
  readonly logs: ReadonlyMap<string, readonly SharedEntry[]>;
}

/** Reads the shared fsync file at `path`. @throws {StorageError} */
export async function readSharedLogs(disk: Disk, root: string, path: string): Promise<SharedLogs> {
  // The mark comes first, so that it is not ahead of a file that is in use.
  const witness = await readWhole(disk, witnessOf(root, path));
  const bytes = await readWhole(disk, path);
  const mark = witness === null || bytes === null ? null : decodeDurableMark(witness);
  const { entries, ...faults } = decodeSharedFile(bytes ?? new Uint8Array(), path, mark);
  const logs = new Map<string, SharedEntry[]>();
  for (const entry of entries) {
    const directory = `${root}/${entry.name}`;
    if (entry.bytes.length === 0) logs.delete(directory);
    else if (logs.get(directory)?.push(entry) === undefined) logs.set(directory, [entry]);
  }
  return { logs, ...faults };
}

/** What completes the log in `directory`. @throws {StorageError} */
export async function patchesOf(
  disk: Disk,
  { logs, damagedAt }: SharedLogs,
  directory: string,
): Promise<Patches> {
  const entries = logs.get(directory);
  if (entries === undefined) return new Map();
  if (damagedAt !== null) {
    return await salvage(disk, directory, entries).catch((error) => {
      // The log is unreadable itself, which opening it reports.
      if (isUnreadable(error)) return new Map();
      throw error;
    });
  }
  // A roll voids the log's entries, so all that are left belong to one segment.
  const path = `${directory}/${segmentFileName(entries[0]!.segment)}`;
  // A missing or shortened segment was changed by hand; recovery reports what it lacks.
  return new Map((disk.fileSize(path) ?? -1) < entries[0]!.position ? [] : [[path, entries]]);
}

/**
 * Extends the newest segment by what is left of its entries, and moves the mark to their end.
 * Opening the log then reports a gap or a bad record among them, as it does for `on_commit`.
 */
async function salvage(
  disk: Disk,
  directory: string,
  all: readonly SharedEntry[],
): Promise<Patches> {
  const { newest } = await planDirectory(disk, directory, DEFAULT_LOG_SETTINGS, directory);
  const entries = all.filter(({ segment }) => segment === newest?.id);
  if (newest === null || entries.length === 0) return new Map();
  const path = `${directory}/${segmentFileName(newest.id)}`;
  const from = Math.min(entries[0]!.position, newest.bytes);
  const file = disk.open(path, "read");
  const window = new FileWindow(file, newest.bytes);
  let header: SegmentHeader;
  try {
    header = readSegmentHeader(file, newest.bytes, directory, newest.id);
    await window.load(from, newest.bytes - from);
  } finally {
    file.close();
  }
  const epochs = await readWhole(disk, `${directory}/${EPOCHS_FILE}`);
  const history = epochs === null ? [] : decodeEpochs(epochs);
  // What the segment has is written again, because a failed fsync may have left it unwritten.
  const patches: Patch[] = [{ position: from, bytes: window.bytes }];
  const firstCertain = entries.find(({ isDoubtful }) => !isDoubtful)?.position ?? Infinity;
  let { bytes: end, next } = newest;
  for (const entry of entries) {
    const position = Math.max(end, entry.position);
    const bytes = entry.bytes.subarray(position - entry.position);
    if (bytes.length === 0) continue;
    if (entry.isDoubtful) {
      const fits = position === end && position + bytes.length <= firstCertain;
      const after = fits ? offsetAfter(bytes, next, newest.id, header, history) : null;
      if (after === null) continue;
      next = after;
    }
    patches.push({ position, bytes });
    end = position + bytes.length;
  }
  const patched: Patches = new Map([[path, patches]]);
  const mark = `${directory}/${MARK_FILE}`;
  if (disk.fileSize(mark) === null) return patched;
  const bytes = encodeDurableMark({ segment: newest.id, syncedBytes: end });
  return patched.set(mark, [{ position: 0, bytes }]);
}

/**
 * The offset after the records in `bytes`, if they continue a log at `next`; otherwise `null`. They
 * do not if they are older than the log, or if its history gives them another generation, as it
 * does after a replica has truncated them.
 */
function offsetAfter(
  bytes: Uint8Array,
  next: number,
  segment: number,
  { version, createdAtMicros }: SegmentHeader,
  history: readonly Epoch[],
): number | null {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const cursor = new RecordCursor();
  for (let at = 0; at < bytes.length; at += cursor.size, next++) {
    if (at + RECORD_HEADER_BYTES > bytes.length) return null;
    if (cursor.readHeader(bytes, view, at, version) !== null) return null;
    if (cursor.offset !== next || at + cursor.size > bytes.length) return null;
    if (segment === 0 && cursor.timestampMicros < createdAtMicros) return null;
    const isStart = cursor.kind === RecordKind.generationStart;
    const generation = isStart ? getU64(view, at + cursor.size - 8) : undefined;
    if (generation !== history.find(({ start }) => start === next)?.generation) return null;
  }
  return next;
}
