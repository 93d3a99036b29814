// Reads records that lie far apart, each from its entry of the sparse index to the next one
// (spec/storage.md §9). Rule: it returns only verified records, and stops at anything unusual,
// which an ordinary read then repairs or reports.

import type { DiskFile } from "../disk/disk.ts";
import { claimedSize, RECORD_HEADER_BYTES, RecordCursor } from "../format/record.ts";
import type { LogRecord } from "../format/record.ts";
import type { SparseIndex } from "../format/sparse_index.ts";
import { StorageError } from "../storage_error.ts";
import type { LogState } from "./log_state.ts";
import type { Segment } from "./segment.ts";

/** Limits on the disk reads of one call, which run at the same time. */
const MAX_READS = 64;
const MAX_BYTES = 512 * 1024;

/** The bytes of one disk read, which begin with the record at `first`. */
interface Span {
  readonly first: number;
  readonly position: number;
  bytes: number;
  readonly wanted: number[];
}

/** The records at the first few, and perhaps none, of the ascending `offsets`. */
export async function pickRecords(
  state: LogState,
  offsets: readonly number[],
): Promise<LogRecord[]> {
  const { cuts, environment: { openSegments, counters } } = state;
  const [first] = offsets;
  const isHeld = first !== undefined && first >= state.base;
  if (!isHeld || state.closed || state.restructuring !== null) return [];
  const segment = state.segmentOf(first);
  const live = segment === state.active ? state.active.index : null;
  let records: LogRecord[];
  try {
    records = await openSegments.use(segment.path, async (open) => {
      const index = live ?? open.index;
      if (index === null) return [];
      const spans = spansOf(offsets, index, segment, state.readable);
      return recordsIn(await readSpans(open.file, spans), spans, segment);
    });
  } catch (error) {
    if (error instanceof StorageError) return [];
    throw error;
  }
  if (state.cuts !== cuts) return [];
  counters.readRecords += records.length;
  for (const { payload } of records) counters.readBytes += payload.length;
  return records;
}

function spansOf(
  offsets: readonly number[],
  index: SparseIndex,
  segment: Segment,
  until: number,
): Span[] {
  const spans: Span[] = [];
  let totalBytes = 0;
  for (const offset of offsets) {
    if (offset >= Math.min(segment.next, until)) break;
    const { offset: first, position } = index.find(offset);
    // Only the last record before the next entry can reach beyond the spacing, however far.
    const isLast = offset + 1 === (index.offsetAfter(offset) ?? segment.next);
    const reach = isLast ? Infinity : position + index.spacingBytes;
    const end = Math.min(index.positionAfter(offset) ?? segment.bytes, reach);
    const last = spans.at(-1);
    const lastEnd = last ? last.position + last.bytes : 0;
    const newBytes = end - Math.max(position, lastEnd);
    totalBytes += newBytes;
    if (newBytes < 0 || totalBytes > MAX_BYTES) break;
    if (last && position <= lastEnd) {
      last.bytes += newBytes;
      last.wanted.push(offset);
    } else if (spans.length < MAX_READS) {
      spans.push({ first, position, bytes: newBytes, wanted: [offset] });
    } else break;
  }
  return spans;
}

/** Reads the spans, one after the other in one buffer. What a short read omits stays zero. */
async function readSpans(file: DiskFile, spans: readonly Span[]): Promise<Uint8Array> {
  const bytes = new Uint8Array(spans.reduce((sum, span) => sum + span.bytes, 0));
  let at = 0;
  const reads = spans.map((span) => {
    at += span.bytes;
    return file.read(bytes.subarray(at - span.bytes, at), span.position);
  });
  // The file must stay open until every read has ended.
  await Promise.allSettled(reads);
  return bytes;
}

/** Copies the wanted records together, so that they do not retain what lies between them. */
function recordsIn(read: Uint8Array, spans: readonly Span[], { version }: Segment): LogRecord[] {
  const cursor = new RecordCursor();
  const found = [...verified(read, spans, version)];
  const bytes = new Uint8Array(found.reduce((sum, { length }) => sum + length, 0));
  const view = new DataView(bytes.buffer);
  let at = 0;
  return found.map((stored) => {
    bytes.set(stored, at);
    cursor.readHeader(bytes, view, at, version);
    at += stored.length;
    return cursor.record(bytes, view, at - stored.length);
  });
}

/** The wanted records as they are stored, up to the first that is not valid. */
function* verified(
  bytes: Uint8Array,
  spans: readonly Span[],
  version: Segment["version"],
): Generator<Uint8Array> {
  const view = new DataView(bytes.buffer);
  const cursor = new RecordCursor();
  let end = 0;
  for (const span of spans) {
    let at = end;
    let offset = span.first;
    end += span.bytes;
    for (const wanted of span.wanted) {
      for (; offset < wanted && at + RECORD_HEADER_BYTES <= end; offset++) {
        at += claimedSize(view, at);
      }
      const isValid = at + RECORD_HEADER_BYTES <= end &&
        cursor.readHeader(bytes, view, at, version) === null && cursor.offset === wanted &&
        at + cursor.size <= end && cursor.verifies(bytes, view, at);
      if (!isValid) return;
      yield bytes.subarray(at, at + cursor.size);
    }
  }
}
