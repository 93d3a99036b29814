// Reads the records of one shard for its groups. Recently published records come from memory. Older
// ones are read a page at a time, and the page is cached for later polls. A job that retention has
// removed from the stream is read from its copy in the journal.

import { StorageError, TrimmedError } from "@felix/storage";
import type { LogRecord, SegmentLog } from "@felix/storage";
import { blockOf, eventOf, originOf } from "../../stream/event_of.ts";
import type { RecordOrigin } from "../../stream/event_of.ts";
import { decodeMoved, PREFIX } from "../journal/job_format.ts";
import type { RecentRecords } from "../../stream/recent_envelopes.ts";
import { NO_BLOCK } from "../../stream/record_batch.ts";
import type { StreamShard } from "../../stream/stream_shard.ts";
import type { GroupJournal } from "../journal/group_journal.ts";

/** Payload bytes per read; a single record may exceed it. */
const PAGE_BYTES = 64 * 1024;
/** Number of pages to cache. There are several because groups read at different offsets. */
const MAX_PAGES = 4;
/**
 * If a read in flight starts fewer than this many records before a wanted one, wait for that read
 * instead of starting another.
 */
const NEAR_RECORDS = 1024;
/** Maximum size of a cached page. */
const MAX_CACHED_BYTES = 512 * 1024;

/** Consecutive records, either from a recent append or read from the log. */
export type RecordPage =
  & (Omit<RecentRecords, "payloads"> | { readonly stored: readonly LogRecord[] })
  & {
    readonly first: number;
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
  /** Cached pages, most recently used first. */
  #pages: RecordPage[] = [];
  /** The most recently started disk read, while it is in flight. */
  #reading: { readonly first: number; readonly page: Promise<RecordPage> } | null = null;

  /** `log` must be the log that stores `shard`. */
  constructor(shard: StreamShard, log: SegmentLog, journal: GroupJournal) {
    this.#shard = shard;
    this.#log = log;
    this.#journal = journal;
  }

  /** Whether the record at `offset` is still stored, in the stream or as a copy in the journal. */
  has(offset: number): boolean {
    return offset >= this.#shard.base || this.#journal.jobs.moved.has(offset);
  }

  /** A page that holds the committed record at `offset`. @throws {StorageError} */
  at(offset: number): RecordPage | Promise<RecordPage> {
    const known = this.#pages.findIndex((page) => holds(page, offset));
    if (known === 0) return this.#pages[0]!;
    if (known > 0) return this.#keep(this.#pages.splice(known, 1)[0]!);
    if (this.#journal.jobs.moved.has(offset)) return this.#readMoved(offset);
    const recent = this.#shard.recent(offset);
    return recent === null ? this.#readOnce(offset) : this.#keep(recent);
  }

  /** The publisher and time of the committed record at `offset`. @throws {StorageError} */
  async originOf(offset: number): Promise<RecordOrigin> {
    const page = await this.at(offset);
    return "stored" in page ? originOf(page.stored[offset - page.first]!) : page;
  }

  /** Coalesces reads, since concurrent polls tend to reach the end of a page together. */
  async #readOnce(first: number): Promise<RecordPage> {
    const running = this.#reading;
    if (running !== null && running.first <= first && first < running.first + NEAR_RECORDS) {
      // If the shared read fails, start a new one: its error may concern other records.
      const page = await running.page.catch(() => null);
      return page !== null && holds(page, first) ? page : await this.at(first);
    }
    const page: Promise<RecordPage> = this.#read(first).finally(() => {
      if (this.#reading?.page === page) this.#reading = null;
    });
    this.#reading = { first, page };
    return await page;
  }

  async #read(first: number): Promise<RecordPage> {
    const { records } = await this.#log.read(first, { maxBytes: PAGE_BYTES });
    if (records.length === 0) {
      throw new StorageError("io", `${this.#log.label}: no record can be read at offset ${first}`);
    }
    const payloads = records.map((record) => eventOf(record, this.#log.label));
    const page = { first, payloads, stored: records };
    const bytes = records.reduce(
      (sum, { payload, extension }) => sum + payload.length + (extension?.length ?? 0),
      0,
    );
    return bytes > MAX_CACHED_BYTES ? page : this.#keep(page);
  }

  async #readMoved(first: number): Promise<RecordPage> {
    const key = PREFIX.moved + first;
    const value = (await this.#journal.cache.valuesOf([key])).get(key);
    if (value === undefined) throw new TrimmedError(this.#log.label, first, this.#shard.base);
    const { payload, block, publisher, timestampMicros } = decodeMoved(value);
    return { first, payloads: [payload], blocks: [block], publisher, timestampMicros };
  }

  #keep(page: RecordPage): RecordPage {
    this.#pages.unshift(page);
    if (this.#pages.length > MAX_PAGES) this.#pages.pop();
    return page;
  }
}

function holds({ first, payloads }: RecordPage, offset: number): boolean {
  return offset >= first && offset < first + payloads.length;
}
