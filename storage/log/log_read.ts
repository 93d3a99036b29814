// Reads records of an open log in offset order (spec/storage.md §9). Every returned record has been
// verified. A page ends only at the end of the log or at a read limit. A wrong index costs a scan
// but never changes the result.

import { claimedSize, RECORD_HEADER_BYTES, RecordCursor } from "../format/record.ts";
import type { LogRecord } from "../format/record.ts";
import { FileWindow } from "../recovery/file_window.ts";
import { readRecord, scanSegment } from "../recovery/segment_scan.ts";
import type { DiskFile } from "../disk/disk.ts";
import { readWhole } from "../disk/whole_file.ts";
import { type IndexEntry, SparseIndex } from "../format/sparse_index.ts";
import { CorruptionError, StorageError } from "../storage_error.ts";
import { RecordRun } from "../format/record_run.ts";
import { keyPatterns, MAX_INDEXED_BYTES } from "../format/key_block.ts";
import { KeyedRead, type PageBudget, type Take } from "./keys/key_index.ts";
import { BodyCollector, RunCollector } from "./log_bodies.ts";
import type { BodyShape, LogBody } from "./log_bodies.ts";
import type { LogState } from "./log_state.ts";
import type { OpenSegment } from "./open_segments.ts";
import type { Segment } from "./segment.ts";
import { StoredCollector } from "./stored_records.ts";
import type { StoredPage } from "./stored_records.ts";

/** Bounds of one read. */
export interface ReadLimits {
  /** The page ends after this many payload bytes, but holds at least one record. Default: 1 MiB. */
  readonly maxBytes?: number;
  /** Maximum records; defaults to the store's `maxRecordsPerRead`. */
  readonly maxRecords?: number;
  /** Exclusive end offset of the page. */
  readonly until?: number;
  /**
   * Valid subject filters, for `read` and `readBodies`. The page may then omit records whose key
   * matches none of them, and may be empty although it has advanced.
   */
  readonly subjects?: readonly string[] | undefined;
}

/** One page of records read from a log. */
export interface LogPage {
  /** The records as stored, consecutive from the requested offset. */
  readonly records: LogRecord[];
  /** Offset at which to continue reading. */
  readonly next: number;
}

const DEFAULT_PAGE_BYTES = 1024 * 1024;
const MIN_WINDOW_BYTES = 8 * 1024;
const MAX_WINDOW_BYTES = 1024 * 1024;
const SLOW_MS = 500;

/** One page of records, packed into bodies (buffers of length-prefixed payloads). */
export interface BodyPage {
  /** In offset order. Offsets are consecutive within a body but may skip between bodies. */
  readonly bodies: readonly LogBody[];
  /** Offset at which to continue reading. */
  readonly next: number;
}

/** A page of records for appending to another log. */
export interface RunPage {
  /** The records, consecutive from the requested offset. */
  readonly records: RecordRun;
  /** Offset at which to continue reading. */
  readonly next: number;
}

interface Budget extends PageBudget {
  readonly windowBytes: number;
  /** Whether the page ends with the first buffered disk read instead of issuing another. */
  readonly oneWindow: boolean;
}

/** Reads from `start`. Throws `TrimmedError` below the base; returns an empty page at the tail. */
export function readLog(state: LogState, start: number, limits: ReadLimits): Promise<LogPage> {
  return untilNotCut(state, start, async () => {
    const records: LogRecord[] = [];
    const next = await readOnce(state, start, limits, false, (cursor, window, position) => {
      records.push(cursor.record(window.bytes, window.view, position - window.start));
    });
    return { records, next };
  });
}

/**
 * Like `readLog`, but throws on an empty page, which means that the log has failed or was
 * truncated. For loops that read up to an offset and would otherwise never end.
 */
export async function readSome(
  state: LogState,
  start: number,
  limits: ReadLimits,
): Promise<LogPage> {
  const page = await readLog(state, start, limits);
  if (page.next > start) return page;
  throw state.failure ?? new StorageError("busy", `${state.label} was truncated`);
}

/** Passes every record in [from, until) to `observer`. */
export async function observeLog(
  state: LogState,
  observer: { observe(offset: number, record: LogRecord): void },
  from: number,
  until: number,
): Promise<void> {
  for (let next = from; next < until;) {
    const page = await readSome(state, next, { until });
    for (const record of page.records) observer.observe(record.offset, record);
    next = page.next;
  }
}

/**
 * Like `readLog`, but returns what stream readers see: payloads, only the event of a commit, and no
 * generation starts. The page also ends where continuing would need another disk read.
 */
export function readBodies(
  state: LogState,
  start: number,
  limits: ReadLimits,
  shape: BodyShape,
): Promise<BodyPage> {
  return untilNotCut(state, start, async () => {
    const collector = new BodyCollector(shape);
    const take: Take = shape.isTimed
      ? (cursor, window, position) => collector.takeTimed(cursor, window, position)
      : (cursor, window, position) => collector.take(cursor, window, position);
    const next = await readOnce(state, start, limits, true, take);
    collector.finish();
    return { bodies: collector.bodies, next };
  });
}

/** Reads records with all their metadata, using one disk read per segment. */
export function readRun(state: LogState, start: number, limits: ReadLimits): Promise<RunPage> {
  return untilNotCut(state, start, async () => {
    const runs: RecordRun[] = [];
    let bytes = limits.maxBytes ?? DEFAULT_PAGE_BYTES;
    for (let next = start;;) {
      const collector = new RunCollector();
      state.checkHeld(next);
      const { next: end } = state.segmentOf(next);
      if (next >= end && next < state.readable) await awaitTruncation(state);
      const until = Math.min(limits.until ?? Infinity, end);
      next = await readOnce(state, next, { maxBytes: bytes, until }, true, (...taken) => {
        collector.take(...taken);
      });
      const run = collector.finish();
      runs.push(run);
      bytes -= run.body.length + run.extensionBytes;
      const continues = next === end && next < Math.min(limits.until ?? Infinity, state.readable);
      if (!continues || bytes <= 0) return { records: RecordRun.join(runs), next };
    }
  });
}

/** Reads records in their on-disk encoding from one segment; `null` if there is none at `start`. */
export function readStored(
  state: LogState,
  start: number,
  limits: ReadLimits,
): Promise<StoredPage | null> {
  return untilNotCut(state, start, async () => {
    state.checkHeld(start);
    const until = Math.min(limits.until ?? Infinity, state.segmentOf(start).next);
    const collector = new StoredCollector();
    const take: Take = (cursor, window, position) => collector.take(cursor, window, position);
    const next = await readOnce(state, start, { ...limits, until }, true, take);
    return next > start ? collector.finish(next) : null;
  });
}

/** Retries a read that failed because of a concurrent truncation or reset. */
async function untilNotCut<Page>(
  state: LogState,
  start: number,
  read: () => Promise<Page>,
): Promise<Page> {
  if (state.closed) throw new StorageError("closed", `${state.label}: the log is closed`);
  for (;;) {
    const { cuts } = state;
    try {
      return await read();
    } catch (error) {
      if (state.cuts !== cuts) continue;
      if (error instanceof StorageError && !state.closed) {
        state.checkHeld(start);
        // Do not mark the log as damaged during a roll or truncation, which may remove files that
        // are being read.
        if (state.restructuring === null) state.noteReadFailure(error);
      }
      throw error;
    }
  }
}

async function readOnce(
  state: LogState,
  start: number,
  limits: ReadLimits,
  oneWindow: boolean,
  take: Take,
): Promise<number> {
  state.checkHeld(start);
  const { until = Infinity } = limits;
  // A failed log hides unsynced records; throw, or the caller would retry empty pages forever.
  const isWithheld = start >= state.readable && start < until && until <= state.tail;
  if (isWithheld) state.check();
  const { settings, counters } = state.environment;
  const bytes = limits.maxBytes ?? DEFAULT_PAGE_BYTES;
  const max = Math.min(limits.maxRecords ?? Infinity, settings.maxRecordsPerRead);
  // A page of several reads leaves room for the records' headers, so that it usually needs one.
  const windowBytes = (oneWindow ? bytes : Math.ceil(1.25 * bytes)) +
    2 * settings.indexSpacingBytes;
  const budget: Budget = {
    bytes,
    records: max,
    until: Math.min(until, state.readable),
    windowBytes: Math.min(Math.max(MIN_WINDOW_BYTES, windowBytes), MAX_WINDOW_BYTES),
    oneWindow,
  };
  const { subjects } = limits;
  const patterns = subjects && keyPatterns(subjects);
  let keyed = patterns && new KeyedRead(state, subjects, patterns, budget, take);
  let next = start;
  const startedMs = performance.now();
  while (next < budget.until && budget.bytes > 0 && budget.records > 0) {
    // Retention removed the next record: end the page, so that the next read fails instead of
    // skipping records.
    if (next < state.base) break;
    // With `oneWindow`, end the page after a disk read that stopped in the middle of a segment.
    const isWindowOver = oneWindow && next > start && next !== state.segmentOf(next).base;
    if (keyed ? keyed.isSpent : isWindowOver) break;
    const segment = state.segmentOf(next);
    if (next >= segment.next) await awaitTruncation(state);
    const from = next;
    if (keyed) next = await readKeyed(state, segment, from, keyed);
    if (next > from) continue;
    keyed = null;
    next = await readSegment(state, segment, from, budget, take);
  }
  counters.readRecords += max - budget.records;
  counters.readBytes += bytes - budget.bytes;
  if (performance.now() - startedMs >= SLOW_MS) counters.diskWaits = (counters.diskWaits ?? 0) + 1;
  return next;
}

/**
 * Waits for a log truncation to end, then throws `busy` so that the read is retried. A truncation
 * removes segments before it lowers the tail, so a read can find its segment missing.
 */
async function awaitTruncation(state: LogState): Promise<never> {
  await state.restructuring;
  state.check();
  throw new StorageError("busy", `${state.label}: the log was truncated during a read`);
}

async function readSegment(
  state: LogState,
  segment: Segment,
  start: number,
  budget: Budget,
  take: Take,
): Promise<number> {
  const live = segment === state.active ? state.active.index : null;
  return await state.environment.openSegments.use(segment.path, async (open) => {
    const last = Math.min(budget.until, start + budget.records) - 1;
    const neededFrom = (position: number): number => {
      const end = (live ?? open.index)?.positionAfter(last) ?? segment.bytes;
      const pageBytes = Math.min(end - position, 2 * budget.bytes + MIN_WINDOW_BYTES);
      return budget.oneWindow ? Infinity : Math.max(MIN_WINDOW_BYTES, pageBytes);
    };
    const window = new FileWindow(open.file, segment.bytes, budget.windowBytes, neededFrom);
    const entry = await seek(state, segment, open, live, window, start);
    return await collect(state, segment, window, entry, start, budget, take);
  });
}

/** Reads through a segment's key index; resolves to `start` if the segment must be scanned. */
async function readKeyed(state: LogState, segment: Segment, start: number, keyed: KeyedRead) {
  if (segment.bytes > MAX_INDEXED_BYTES) return start;
  const live = segment === state.active ? state.active.index : null;
  return await state.environment.openSegments.use(segment.path, (open) => {
    const window = new FileWindow(open.file, segment.bytes, MIN_WINDOW_BYTES);
    const find = (offset: number) => seek(state, segment, open, live, window, offset);
    // Damage at the start of a block must not fail a read that begins after it.
    const seekOrNull = (offset: number) =>
      find(offset).catch((error) => {
        if (error instanceof CorruptionError) return null;
        throw error;
      });
    return keyed.readBlock({ segment, file: open.file, seek: seekOrNull }, start);
  });
}

/** A verified record at or before `offset`. `live` is the index of the active segment. */
async function seek(
  state: LogState,
  segment: Segment,
  open: OpenSegment,
  live: SparseIndex | null,
  window: FileWindow,
  offset: number,
): Promise<IndexEntry> {
  const entry = (live ?? (open.index ??= await loadIndex(state, segment, open.file))).find(offset);
  if (await landsOn(window, segment, entry)) return entry;
  return (open.index = await rebuildIndex(state, segment, open.file)).find(offset);
}

/** An indexed record of a sealed segment that starts at or before the byte `position`. */
export function recordBefore(
  state: LogState,
  segment: Segment,
  position: number,
): Promise<IndexEntry> {
  return state.environment.openSegments.use(segment.path, async (open) => {
    const entry = (open.index ??= await loadIndex(state, segment, open.file))
      .findByPosition(position);
    const window = new FileWindow(open.file, segment.bytes, MIN_WINDOW_BYTES);
    if (await landsOn(window, segment, entry)) return entry;
    return (open.index = await rebuildIndex(state, segment, open.file)).findByPosition(position);
  });
}

/** The verified position of the record at `offset` in a sealed segment. @throws {StorageError} */
export function recordAt(state: LogState, segment: Segment, offset: number): Promise<IndexEntry> {
  return state.environment.openSegments.use(segment.path, async (open) => {
    const window = new FileWindow(open.file, segment.bytes, MIN_WINDOW_BYTES);
    const cursor = new RecordCursor();
    let { offset: at, position } = await seek(state, segment, open, null, window, offset);
    for (;; at++) {
      const failure = await readRecord(window, cursor, position, segment.version, at);
      if (failure !== null) {
        throw new CorruptionError(failure.kind, state.label, segment.id, position);
      }
      if (at === offset) return { offset, position };
      position += cursor.size;
    }
  });
}

/** The unverified size of the record at `offset` if that is above `minBytes`; otherwise 0. */
export async function sizeIfAbove(
  state: LogState,
  offset: number,
  minBytes: number,
): Promise<number> {
  if (state.closed || offset < state.base || offset >= state.readable) return 0;
  const segment = state.segmentOf(offset);
  const live = segment === state.active ? state.active.index : null;
  return await state.environment.openSegments.use(segment.path, async (open) => {
    const index = live ?? (open.index ??= await loadIndex(state, segment, open.file));
    let { offset: at, position } = index.find(offset);
    if ((index.positionAfter(offset) ?? segment.bytes) - position <= minBytes) return 0;
    const window = new FileWindow(open.file, segment.bytes, MIN_WINDOW_BYTES);
    for (;; at++) {
      if (!window.holds(position, RECORD_HEADER_BYTES)) {
        await window.load(position, RECORD_HEADER_BYTES);
      }
      const size = claimedSize(window.view, position - window.start);
      if (at === offset) return size > minBytes ? size : 0;
      position += size;
    }
  });
}

/** Loads the index of a sealed segment from its file, or rebuilds it if the file is unusable. */
async function loadIndex(state: LogState, segment: Segment, file: DiskFile): Promise<SparseIndex> {
  const { disk, settings } = state.environment;
  const bytes = await readWhole(disk, segment.indexPath);
  const index = bytes === null
    ? null
    : SparseIndex.decode(bytes, segment.base, settings.indexSpacingBytes);
  return index ?? await rebuildIndex(state, segment, file);
}

/** Whether an index entry points to a valid record with the right offset. */
async function landsOn(
  window: FileWindow,
  segment: Segment,
  entry: IndexEntry,
): Promise<boolean> {
  if (entry.position >= segment.bytes) return false;
  const cursor = new RecordCursor();
  const { position, offset } = entry;
  return await readRecord(window, cursor, position, segment.version, offset) === null;
}

async function rebuildIndex(state: LogState, segment: Segment, file: DiskFile) {
  const scan = await scanSegment({
    label: state.label,
    segment: segment.id,
    file,
    length: segment.bytes,
    repair: null,
    indexSpacingBytes: state.environment.settings.indexSpacingBytes,
  });
  return scan.index!;
}

async function collect(
  state: LogState,
  segment: Segment,
  window: FileWindow,
  entry: IndexEntry,
  start: number,
  budget: Budget,
  take: Take,
): Promise<number> {
  const cursor = new RecordCursor();
  let { position, offset } = entry;
  const end = Math.min(segment.next, budget.until);
  while (offset < end && budget.bytes > 0 && budget.records > 0) {
    if (budget.oneWindow && offset > start && !isWhole(window, position)) break;
    const read = readRecord(window, cursor, position, segment.version, offset);
    const failure = read instanceof Promise ? await read : read;
    if (failure !== null) {
      throw new CorruptionError(failure.kind, state.label, segment.id, position);
    }
    if (offset >= start) {
      take(cursor, window, position);
      budget.bytes -= cursor.payloadBytes;
      budget.records--;
    }
    position += cursor.size;
    offset++;
  }
  return offset;
}

/** Whether the window holds the whole record at `position`, going by its unverified length. */
function isWhole(window: FileWindow, position: number): boolean {
  if (!window.holds(position, RECORD_HEADER_BYTES)) return false;
  return window.holds(position, claimedSize(window.view, position - window.start));
}
