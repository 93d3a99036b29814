// Paged reads of a durable shard, and the search for an offset by time (spec/semantics.md §4.8,
// §4.9). Rules: only committed records are read; a read waits only for the disk.

import { StorageError, TrimmedError } from "@felix/storage";
import { invariant } from "../core_error.ts";
import type { Delivery } from "./envelope.ts";
import { blockOf, eventOf, originOf } from "./event_of.ts";
import type { ReadRecord, RecordOrigin } from "./event_of.ts";
import { NO_BLOCK, recordsAt } from "./record_batch.ts";
import type { StreamShard } from "./stream_shard.ts";
import { blockMatcher } from "./subject_readers.ts";

/** Payload bytes of one page; a single record may be larger. */
export const MAX_PAGE_BYTES: number = 4 * 1024 * 1024;

/** A backward read covers at most this many offsets at first, and ends after so many log reads. */
const FIRST_SPAN = 256;
const MAX_BACKWARD_READS = 16;
/** A page of a shard's newest records stays in memory for the next readers if it is smaller. */
const REFILL_BYTES = 64 * 1024;

export interface PageRequest {
  /** Offset of the first record wanted. */
  readonly from: number;
  /** The end offset, exclusive; `Infinity`: no limit. */
  readonly end: number;
  /** Maximum records; `Infinity`: the log's own limit. */
  readonly maxRecords: number;
  /** Maximum payload bytes, up to `MAX_PAGE_BYTES`; a page has at least one record. */
  readonly maxBytes: number;
  /** Whether records get their keys and headers, which then count as payload. */
  readonly withBlocks?: boolean;
  /** Valid subject filters. The page then has the matches of one log read. */
  readonly subjects?: readonly string[] | undefined;
  /** Whether to read backwards from `end`, down to `from` or the oldest record. */
  readonly isNewest?: boolean | undefined;
  /** Whether a backward read has taken long enough, so that it ends as soon as it has advanced. */
  readonly isOverdue?: (() => boolean) | undefined;
}

export type PageResult =
  | {
    readonly kind: "page";
    readonly records: readonly ReadRecord[];
    /** Where the next page begins; with `isNewest`, where it ends. */
    readonly next: number;
    /** Whether no record is left between `next` and the requested end, or the shard's. */
    readonly isEnd: boolean;
  }
  | {
    /** The page would begin before the oldest record (`too_old`) or after the end (`in_future`). */
    readonly kind: "too_old" | "in_future";
    readonly requested: number;
    /** The oldest available offset for `too_old`, or the end offset for `in_future`. */
    readonly available: number;
  };

type Page = PageResult & { kind: "page" };

/**
 * Reads one page of a durable shard. The newest records are returned without a promise if they are
 * all in memory. @throws {StorageError}
 */
export function readPage(
  shard: StreamShard,
  request: PageRequest,
): PageResult | Promise<PageResult> {
  const { from } = request;
  const { end } = shard;
  if (from > end) return { kind: "in_future", requested: from, available: end };
  const until = Math.min(request.end, end);
  if (!request.isNewest) return readForwards(shard, request, until);
  if (request.subjects || until < shard.tail) return readBackwards(shard, request, until);
  const batches = shard.newest(request.maxRecords);
  if (batches === null) return readAndRefill(shard, request, until);
  return newestOf(batches, request, Math.max(from, shard.base), until);
}

async function readForwards(
  shard: StreamShard,
  request: PageRequest,
  until: number,
): Promise<PageResult> {
  const { from } = request;
  try {
    if (from >= shard.base) return await read(shard, request, until);
  } catch (error) {
    if (!(error instanceof TrimmedError)) throw error;
  }
  return { kind: "too_old", requested: from, available: shard.base };
}

async function read(
  { log }: StreamShard,
  { from, maxRecords, maxBytes, withBlocks, subjects }: PageRequest,
  until: number,
): Promise<Page> {
  invariant(log !== null, "B12: a durable stream has a log");
  const matches = subjects && blockMatcher(subjects);
  const limits = matches
    ? { until, maxBytes: MAX_PAGE_BYTES, subjects }
    : { until, maxRecords, maxBytes };
  const records: ReadRecord[] = [];
  const pageTo = (next: number) => ({ kind: "page", records, next, isEnd: next >= until } as const);
  let next = from;
  // Skip offsets without an event, because an empty page means that there is nothing more.
  while (next < until && records.length === 0) {
    const page = await log.readRecords(next, limits);
    if (page.next === next) break;
    let bytes = 0;
    for (const record of page.records) {
      if (matches && !matches(blockOf(record))) continue;
      const payload = eventOf(record, log.label);
      if (payload === null) continue;
      const block = withBlocks ? blockOf(record) : NO_BLOCK;
      bytes += payload.length + block.length;
      const { offset } = record;
      const isFull = records.length >= maxRecords || (bytes > maxBytes && records.length > 0);
      if (isFull) return pageTo(offset);
      records.push(recordOf(offset, payload, block, originOf(record)));
    }
    next = page.next;
    if (matches) break;
  }
  return pageTo(next);
}

/** Reads a shard's newest records from the log, and leaves them in memory if they are small. */
async function readAndRefill(
  shard: StreamShard,
  request: PageRequest,
  until: number,
): Promise<Page> {
  const page = await readBackwards(shard, request, until);
  const bytes = page.records.reduce((sum, record) => sum + sizeOf(record), 0);
  if (request.withBlocks && bytes < REFILL_BYTES) shard.refill(page.records, until);
  return page;
}

/** The page that `readBackwards` would read, given the `batches` of `StreamShard.newest`. */
function newestOf(
  batches: readonly Delivery[],
  { maxRecords, maxBytes, withBlocks }: PageRequest,
  oldest: number,
  until: number,
): Page {
  const records: ReadRecord[] = [];
  const pageTo = (next: number): Page => backwardPage(records, next, oldest);
  let bytes = 0;
  for (const { envelope, bodyStart, base, count, blocks } of batches.toReversed()) {
    const payloads = recordsAt(envelope.storage, bodyStart, count);
    const wantedBlocks = withBlocks && blocks !== null ? recordsAt(blocks, 0, count) : null;
    for (let at = count - 1; at >= 0 && base + at >= oldest; at--) {
      const record = recordOf(base + at, payloads[at]!, wantedBlocks?.[at] ?? NO_BLOCK, envelope);
      bytes += sizeOf(record);
      if (bytes > maxBytes && records.length > 0) return pageTo(record.offset + 1);
      if (records.push(record) >= maxRecords) return pageTo(record.offset);
    }
  }
  return pageTo(Math.min(oldest, until));
}

/**
 * Reads the newest records below `until` from the log. A log is read only forwards, so this reads
 * spans of offsets, which grow while one read covers them and shrink when it does not.
 */
async function readBackwards(
  shard: StreamShard,
  request: PageRequest,
  until: number,
): Promise<Page> {
  const records: ReadRecord[] = [];
  const oldest = () => Math.max(request.from, shard.base);
  const pageTo = (next: number): Page => backwardPage(records, next, oldest());
  let next = until;
  let span = Math.min(FIRST_SPAN, request.maxRecords);
  let bytes = 0;
  for (let reads = 0; next > oldest(); reads++) {
    if (next < until && (reads >= MAX_BACKWARD_READS || request.isOverdue?.())) break;
    const from = Math.max(oldest(), next - span);
    const all = { ...request, from, maxRecords: Infinity, maxBytes: MAX_PAGE_BYTES };
    const page = await read(shard, all, next).catch((error) => {
      if (!(error instanceof TrimmedError)) throw error;
    });
    // Retention has removed the span's first records meanwhile.
    if (page === undefined) continue;
    if (!page.isEnd) {
      if (page.next === from) throw new StorageError("busy", "the log was truncated during a read");
      span = Math.ceil((next - from) / 4);
      continue;
    }
    for (const record of page.records.toReversed()) {
      bytes += sizeOf(record);
      if (bytes > request.maxBytes && records.length > 0) return pageTo(record.offset + 1);
      if (records.push(record) >= request.maxRecords) return pageTo(record.offset);
    }
    next = from;
    span *= 4;
  }
  return pageTo(next);
}

function backwardPage(newestFirst: ReadRecord[], next: number, oldest: number): Page {
  return { kind: "page", records: newestFirst.reverse(), next, isEnd: next <= oldest };
}

function recordOf(
  offset: number,
  payload: Uint8Array,
  block: Uint8Array,
  { timestampMicros, publisher }: RecordOrigin,
): ReadRecord {
  if (block.length === 0) return { offset, payload, timestampMicros, publisher };
  return { offset, payload, timestampMicros, publisher, block };
}

function sizeOf({ payload, block }: ReadRecord): number {
  return payload.length + (block?.length ?? 0);
}

/**
 * The first offset of a durable shard that was appended at or after `micros`; `null` if none.
 * Approximate if the clock was set back. @throws {StorageError}
 */
export async function offsetForTime(shard: StreamShard, micros: number): Promise<number | null> {
  const { log, tail } = shard;
  invariant(log !== null, "B12: a durable stream has a log");
  for (;;) {
    let low = shard.base;
    let high = tail;
    try {
      while (low < high) {
        const middle = Math.floor((low + high) / 2);
        const { records } = await log.readRecords(middle, { maxRecords: 1, maxBytes: 1 });
        const isLater = records.length === 0 || records[0]!.timestampMicros >= micros;
        if (isLater) high = middle;
        else low = middle + 1;
      }
      // Read on to the next event, because the search may have ended on a generation-start or trim
      // record.
      const page = await read(shard, { from: low, end: tail, maxRecords: 1, maxBytes: 1 }, tail);
      return page.records[0]?.offset ?? null;
    } catch (error) {
      // Retention removed the oldest records meanwhile, so search again.
      if (!(error instanceof TrimmedError)) throw error;
    }
  }
}
