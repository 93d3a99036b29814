// Paged reads of a durable shard, and the search for an offset by time (spec/semantics.md §4.8,
// §4.9). Rules: only committed records are read; a read waits only for the disk.

import { StorageError, TrimmedError } from "@felix/storage";
import { invariant } from "../core_error.ts";
import { blockOf, eventOf, originOf } from "./event_of.ts";
import type { RecordOrigin } from "./event_of.ts";
import { NO_BLOCK } from "./record_batch.ts";
import type { StreamShard } from "./stream_shard.ts";
import { blockMatcher } from "./subject_readers.ts";

/** Payload bytes of one page; a single record may be larger. */
export const MAX_PAGE_BYTES: number = 4 * 1024 * 1024;

/** A backward read covers at most this many offsets at first, and ends after so many log reads. */
const FIRST_SPAN = 256;
const MAX_BACKWARD_READS = 16;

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
  readonly isOverdue?: () => boolean;
}

export interface ReadRecord extends RecordOrigin {
  readonly offset: number;
  readonly payload: Uint8Array;
  /** Its key and headers, if they were asked for and it has any. */
  readonly block?: Uint8Array;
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

/** Reads one page of a durable shard. @throws {StorageError} */
export async function readPage(shard: StreamShard, request: PageRequest): Promise<PageResult> {
  const { from } = request;
  const { end } = shard;
  if (from > end) return { kind: "in_future", requested: from, available: end };
  if (request.isNewest) return await readNewest(shard, request, Math.min(request.end, end));
  try {
    if (from >= shard.base) return await read(shard, request, Math.min(request.end, end));
  } catch (error) {
    if (!(error instanceof TrimmedError)) throw error;
  }
  return { kind: "too_old", requested: from, available: shard.base };
}

async function read(
  { log }: StreamShard,
  { from, maxRecords, maxBytes, withBlocks, subjects }: PageRequest,
  until: number,
): Promise<PageResult & { kind: "page" }> {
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
      const { timestampMicros, publisher } = originOf(record);
      if (block.length === 0) records.push({ offset, payload, timestampMicros, publisher });
      else records.push({ offset, payload, timestampMicros, publisher, block });
    }
    next = page.next;
    if (matches) break;
  }
  return pageTo(next);
}

/**
 * Reads the newest records below `until`, oldest first. A log is read only forwards, so this reads
 * spans of offsets, which grow while one read covers them and shrink when it does not.
 */
async function readNewest(shard: StreamShard, request: PageRequest, until: number) {
  const records: ReadRecord[] = [];
  const oldest = () => Math.max(request.from, shard.base);
  const pageTo = (next: number) =>
    ({ kind: "page", records: records.reverse(), next, isEnd: next <= oldest() }) as const;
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
      bytes += record.payload.length + (record.block?.length ?? 0);
      if (bytes > request.maxBytes && records.length > 0) return pageTo(record.offset + 1);
      if (records.push(record) >= request.maxRecords) return pageTo(record.offset);
    }
    next = from;
    span *= 4;
  }
  return pageTo(next);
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
