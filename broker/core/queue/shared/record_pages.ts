// Reads the records of one shard for its groups. Recently published records come from memory. Older
// ones are read a page at a time, and the page is cached for later polls. A job that retention has
// removed from the stream is read from its copy in the journal. A record far from all recent reads
// is read alone, since a queue with many priorities would use nothing else of its page.

import { StorageError } from "@felix/storage";
import type { LogRecord, ReadLimits, SegmentLog } from "@felix/storage";
import { blockOf, eventOf, originOf } from "../../stream/event_of.ts";
import type { RecordOrigin } from "../../stream/event_of.ts";
import { decodeMoved, PREFIX } from "../journal/job_format.ts";
import type { RecentRecords } from "../../stream/recent_envelopes.ts";
import { NO_BLOCK } from "../../stream/record_batch.ts";
import type { StreamShard } from "../../stream/stream_shard.ts";
import type { GroupJournal } from "../journal/group_journal.ts";
import type { JobEnvironment } from "./job_environment.ts";

/** Payload bytes per read; a single record may exceed it. */
const PAGE_BYTES = 64 * 1024;
/** Number of pages to cache. There are several because groups read at different offsets. */
const MAX_PAGES = 4;
/** Moved jobs are read in aligned blocks of up to this many offsets. */
const MOVED_BLOCK = 64;
/**
 * If a read in flight starts fewer than this many records from a wanted one, wait for that read
 * instead of starting another.
 */
const NEAR_RECORDS = 1024;
/** Maximum size of a cached page. */
const MAX_CACHED_BYTES = 512 * 1024;
/**
 * The payload of a page that is read ahead, the part of the job memory for all caches that do so or
 * have proved too small, and the most pages of one such cache.
 */
const AHEAD = { bytes: 384 * 1024, share: 1 / 8, pages: 24 };
/** A read within `records` of one of the last `reads` reads counts as sequential. */
const SEQUENTIAL = { records: 32, reads: 8 };
/** Limits on the cached records that were read alone. Each holds on to a read buffer. */
const SINGLES = { count: 128, bytes: 8 * 1024 };
/** Payload bytes per read of the records that match a group's filters. */
const MATCHING_BYTES = 256 * 1024;

/** The records that match filters, from where the search began up to `next`. */
export interface Matching {
  readonly offsets: readonly number[];
  readonly next: number;
}

/** Consecutive records, from a recent append, the log or the journal. */
export type RecordPage =
  & (
    | Omit<RecentRecords, "payloads">
    | { readonly stored: readonly LogRecord[] }
    | { readonly origins: readonly RecordOrigin[]; readonly blocks: readonly Uint8Array[] }
  )
  & {
    readonly first: number;
    readonly bytes: number;
    /** The payloads, which must not be modified; `null` for an internal record. */
    readonly payloads: readonly (Uint8Array | null)[];
  };

export function blockAt(page: RecordPage, offset: number): Uint8Array {
  const at = offset - page.first;
  return "stored" in page ? blockOf(page.stored[at]!) : page.blocks?.[at] ?? NO_BLOCK;
}

/** A page cache that finds records by offset. */
export class RecordPages {
  readonly #shard: StreamShard;
  readonly #log: SegmentLog;
  readonly #journal: GroupJournal;
  readonly #budget: JobEnvironment;
  /** What this cache counts in `aheadBytes`, from `#reserve` until it is dropped. */
  #aheadBytes = 0;
  #isClosed = false;
  /** Cached pages, most recently used first. */
  #pages: RecordPage[] = [];
  /** The records that the latest searches have read from the log, by offset; newest first. */
  #matched: ReadonlyMap<number, LogRecord>[] = [];
  /** The small records that were read alone, oldest first. */
  readonly #singles = new Map<number, RecordPage>();
  /** The offset ranges of the latest reads of the log, oldest first. */
  readonly #recentReads: { readonly first: number; readonly end: number }[] = [];
  /** The most recently started disk read, while it is in flight. */
  #reading: { readonly first: number; readonly page: Promise<RecordPage> } | null = null;

  /** `log` must be the log that stores `shard`. */
  constructor(shard: StreamShard, log: SegmentLog, journal: GroupJournal, budget: JobEnvironment) {
    this.#shard = shard;
    this.#log = log;
    this.#journal = journal;
    this.#budget = budget;
  }

  /** Whether the record at `offset` is still stored, in the stream or as a copy in the journal. */
  has(offset: number): boolean {
    return offset >= this.#shard.base || this.#journal.jobs.moved.has(offset);
  }

  /** A page that holds the committed record at `offset`. @throws {StorageError} */
  at(offset: number): RecordPage | Promise<RecordPage> {
    return this.#withoutLog(offset) ?? this.#readOnce(offset);
  }

  /**
   * Like `at`, for a caller that asks for the ascending offsets of `wanted` in turn. If they lie in
   * more places than the cache has pages, only these records are read.
   */
  reader(wanted: readonly { readonly offset: number }[]): RecordPages["at"] {
    const isGap = ({ offset }: { offset: number }, at: number): boolean =>
      at > 0 && offset - wanted[at - 1]!.offset > SEQUENTIAL.records;
    if (wanted.filter(isGap).length < MAX_PAGES) return (offset) => this.at(offset);
    // Kept here too, since concurrent readers evict each other's records from the cache.
    let picked: ReadonlyMap<number, LogRecord> = new Map();
    const pick = async (first: number): Promise<RecordPage> => {
      const offsets = wanted.map(({ offset }) => offset)
        .filter((offset) => offset === first || (offset > first && !this.#cached(offset)));
      const records = await this.#log.pick(offsets);
      if (records.length === 0) return await this.at(first);
      picked = new Map(records.map((record) => [record.offset, record]));
      this.#keepFound(picked);
      return this.#pageOf(first, records.slice(0, 1));
    };
    return (offset) => {
      const record = picked.get(offset);
      return record ? this.#pageOf(offset, [record]) : this.#withoutLog(offset) ?? pick(offset);
    };
  }

  /** Like `at`; `null` if the log must be read. */
  #withoutLog(offset: number): RecordPage | Promise<RecordPage> | null {
    const known = this.#pages.findIndex((page) => holds(page, offset));
    if (known === 0) return this.#pages[0]!;
    if (known > 0) return this.#keep(this.#pages.splice(known, 1)[0]!);
    if (this.#journal.jobs.moved.has(offset)) return this.#readMoved(offset);
    const recent = this.#shard.recent(offset);
    if (recent !== null) return this.#keep(recent);
    return this.#singles.get(offset) ?? this.#matchedAt(offset);
  }

  /**
   * Searches one page of the committed records in [from, until) for those that `matches` accepts.
   * It must accept none that the filters `subjects` do not match.
   * @throws {StorageError}
   */
  async matching(
    from: number,
    until: number,
    subjects: readonly string[],
    matches: (block: Uint8Array) => boolean,
  ): Promise<Matching> {
    const recent = this.#shard.recent(from);
    if (recent !== null) {
      const next = Math.min(until, recent.first + recent.payloads.length);
      const offsets: number[] = [];
      for (let offset = from; offset < next; offset++) {
        if (matches(blockAt(recent, offset))) offsets.push(offset);
      }
      return { offsets, next };
    }
    const limits = { until, subjects, maxBytes: MATCHING_BYTES };
    const { records, next } = await this.#log.read(from, limits);
    if (next <= from) throw this.#unreadable(from);
    const found = new Map<number, LogRecord>();
    for (const record of records) {
      if (matches(blockOf(record))) found.set(record.offset, record);
    }
    if (found.size > 0 && bytesOf(records) <= MAX_CACHED_BYTES) this.#keepFound(found);
    return { offsets: [...found.keys()], next };
  }

  /** The publisher and time of the committed record at `offset`. @throws {StorageError} */
  async originOf(offset: number): Promise<RecordOrigin> {
    const page = await this.at(offset);
    if ("origins" in page) return page.origins[offset - page.first]!;
    return "stored" in page ? originOf(page.stored[offset - page.first]!) : page;
  }

  /** Starts to read a page, unless the `count` records from `from` on are in memory. */
  readAhead(from: number, count: number): void {
    let first = from;
    for (let page = this.#cached(first); page !== undefined; page = this.#cached(first)) {
      first = page.first + page.payloads.length;
    }
    const { base, tail: until } = this.#shard;
    if (first < base || first >= Math.min(from + count, until) || this.#reading !== null) return;
    if (this.#shard.recent(first) !== null || !this.#reserve()) return;
    const reading = this.#read(first, { until, maxBytes: AHEAD.bytes });
    // The poll that needs these records reads them again, and reports the error.
    this.#share(first, reading.then((page) => this.#keep(page))).catch(() => {});
  }

  /** Takes memory for larger or more pages, and returns whether the cache has it. */
  #reserve(): boolean {
    if (this.#aheadBytes > 0) return true;
    const bytes = MAX_PAGES * MAX_CACHED_BYTES;
    const { aheadBytes, budgetBytes } = this.#budget;
    if (this.#isClosed || aheadBytes + bytes > AHEAD.share * budgetBytes) return false;
    this.#aheadBytes = bytes;
    this.#budget.aheadBytes += bytes;
    return true;
  }

  #cached(offset: number): RecordPage | undefined {
    return this.#pages.find((page) => holds(page, offset));
  }

  close(): void {
    this.#isClosed = true;
    this.dropCache();
  }

  dropCache(): void {
    this.#budget.aheadBytes -= this.#aheadBytes;
    this.#aheadBytes = 0;
    this.#pages = [];
    this.#matched = [];
    this.#singles.clear();
  }

  #keepFound(found: ReadonlyMap<number, LogRecord>): void {
    this.#matched = [found, ...this.#matched.slice(0, MAX_PAGES - 1)];
  }

  /** A page of only the record at `offset`, if a search has just read that record. */
  #matchedAt(offset: number): RecordPage | null {
    for (const found of this.#matched) {
      const record = found.get(offset);
      if (record !== undefined) return this.#pageOf(offset, [record]);
    }
    return null;
  }

  /** Coalesces reads, since concurrent polls tend to reach the end of a page together. */
  async #readOnce(first: number): Promise<RecordPage> {
    const running = this.#reading;
    if (running !== null && Math.abs(first - running.first) < NEAR_RECORDS) {
      // If the shared read fails, start a new one: its error may concern other records.
      const page = await running.page.catch(() => null);
      return page !== null && holds(page, first) ? page : await this.at(first);
    }
    return await this.#share(first, this.#readAround(first));
  }

  /** Lets the readers near `first` wait for `reading`. */
  #share(first: number, reading: Promise<RecordPage>): Promise<RecordPage> {
    const page: Promise<RecordPage> = reading.finally(() => {
      if (this.#reading?.page === page) this.#reading = null;
    });
    this.#reading = { first, page };
    return page;
  }

  /** Reads on from `offset`; or, for a reader that goes backwards, the page that ends there. */
  async #readAround(offset: number): Promise<RecordPage> {
    if (this.#isScattered(offset)) return await this.#readAlone(offset);
    // Lookups among a few thousand jobs would otherwise read the same pages again and again.
    if (this.#recentReads.some(({ first, end }) => offset >= first && offset < end)) {
      this.#reserve();
    }
    const later = this.#pages[0];
    const span = later ? Math.floor(PAGE_BYTES * later.payloads.length / (later.bytes + 1)) : 0;
    const first = Math.max(this.#shard.base, offset + 1 - Math.min(span, NEAR_RECORDS));
    if (later && first < offset && offset < later.first && later.first - offset <= span) {
      // An error may concern the earlier records, and those may be larger than the later ones.
      const limits = { until: offset + 1, maxBytes: 2 * PAGE_BYTES };
      const page = await this.#read(first, limits).catch(() => null);
      if (page !== null && holds(page, offset)) return this.#keep(page);
    }
    return this.#keep(await this.#read(offset, { maxBytes: PAGE_BYTES }));
  }

  #isScattered(offset: number): boolean {
    const { records, reads } = SEQUENTIAL;
    return this.#recentReads.length === reads &&
      this.#recentReads.every(({ first, end }) =>
        offset < first - records || offset >= end + records
      );
  }

  async #readAlone(offset: number): Promise<RecordPage> {
    const page = await this.#read(offset, { until: offset + 1, maxBytes: 1 });
    if (page.bytes > SINGLES.bytes) return this.#keep(page);
    this.#singles.set(offset, page);
    if (this.#singles.size > SINGLES.count) {
      this.#singles.delete(this.#singles.keys().next().value!);
    }
    return page;
  }

  async #read(first: number, limits: ReadLimits): Promise<RecordPage> {
    const { records } = await this.#log.read(first, limits);
    if (records.length === 0) throw this.#unreadable(first);
    this.#recentReads.push({ first, end: first + records.length });
    if (this.#recentReads.length > SEQUENTIAL.reads) this.#recentReads.shift();
    return this.#pageOf(first, records);
  }

  #pageOf(first: number, records: readonly LogRecord[]): RecordPage {
    const payloads = records.map((record) => eventOf(record, this.#log.label));
    return { first, bytes: bytesOf(records), payloads, stored: records };
  }

  #unreadable(offset: number): StorageError {
    return new StorageError("io", `${this.#log.label}: no record can be read at offset ${offset}`);
  }

  /** Reads a moved job, with its neighbours if they are small. */
  async #readMoved(offset: number): Promise<RecordPage> {
    const { cache, jobs: { moved } } = this.#journal;
    let first = offset;
    let end = offset + 1;
    let bytes = moved.get(offset)![1];
    const take = (at: number): boolean => {
      const total = bytes + (moved.get(at)?.[1] ?? Infinity);
      if (total <= PAGE_BYTES) bytes = total;
      return total <= PAGE_BYTES;
    };
    while (end % MOVED_BLOCK !== 0 && take(end)) end++;
    while (first % MOVED_BLOCK !== 0 && take(first - 1)) first--;
    const keys = Array.from({ length: end - first }, (_, at) => PREFIX.moved + (first + at));
    const values = await cache.valuesOf(keys);
    const origins = keys.map((key) => decodeMoved(values.get(key)!));
    const payloads = origins.map((job) => job.payload);
    const blocks = origins.map((job) => job.block);
    return this.#keep({ first, bytes, payloads, blocks, origins });
  }

  #keep(page: RecordPage): RecordPage {
    if (page.bytes > MAX_CACHED_BYTES) return page;
    this.#pages.unshift(page);
    while (this.#isOverfull) this.#pages.pop();
    return page;
  }

  get #isOverfull(): boolean {
    const pages = this.#pages;
    if (pages.length <= MAX_PAGES) return false;
    if (this.#aheadBytes === 0 || pages.length > AHEAD.pages) return true;
    return pages.reduce((sum, { bytes }) => sum + bytes, 0) > this.#aheadBytes;
  }
}

function bytesOf(records: readonly LogRecord[]): number {
  let bytes = 0;
  for (const { payload, extension } of records) bytes += payload.length + (extension?.length ?? 0);
  return bytes;
}

function holds({ first, payloads }: RecordPage, offset: number): boolean {
  return offset >= first && offset < first + payloads.length;
}
