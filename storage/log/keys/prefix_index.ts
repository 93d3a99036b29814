// The prefix indexes of a store's segments, which let a read skip the blocks without its subjects
// (spec/storage.md §4.2). They are built in the background, from verified records. One that is
// missing, stale, damaged or cannot be written skips nothing, and never fails a read.

import type { Disk, DiskFile } from "../../disk/disk.ts";
import { readAll } from "../../disk/whole_file.ts";
import { writeAll } from "../../disk/write_all.ts";
import type { DiskReserve } from "../../disk_reserve.ts";
import { BLOCK_RECORDS, MAX_INDEXED_BYTES } from "../../format/key_block.ts";
import { blocksIn, PrefixTable, TableBuilder } from "../../format/prefix_table.ts";
import { MAX_HEADER_BYTES, MAX_TABLE_BLOCKS } from "../../format/prefix_table.ts";
import { RecordCursor } from "../../format/record.ts";
import { SEGMENT_HEADER_BYTES } from "../../format/segment_header.ts";
import { prefixesPathOf } from "../../recovery/directory_view.ts";
import { FileWindow } from "../../recovery/file_window.ts";
import { readRecord } from "../../recovery/segment_scan.ts";
import { StorageError } from "../../storage_error.ts";
import type { Segment } from "../segment.ts";
import { BlockCache } from "./block_cache.ts";
import { hasRecord, StoredKey } from "./stored_key.ts";

/** Size of one disk read, and so of the work between two turns of the event loop. */
const READ_BYTES = 512 * 1024;
const CACHE_BYTES = 4 * 1024 * 1024;

/** What the indexes need of a log's state. */
export interface IndexedLog {
  readonly closed: boolean;
  readonly failure: StorageError | null;
  readonly restructuring: Promise<void> | null;
  readonly cuts: number;
  readonly active: Segment;
  segmentOf(offset: number): Segment;
  readonly environment: {
    readonly disk: Disk;
    readonly reserve?: DiskReserve | undefined;
    readonly warn?: ((text: string) => void) | undefined;
    readonly openSegments: {
      use(path: string, read: (open: { readonly file: DiskFile }) => Promise<void>): Promise<void>;
    };
  };
}

export interface TableLimits {
  /** A sealed segment with fewer blocks gets no table. */
  readonly minSealedBlocks: number;
  /** The active segment gets a further table once it has this many blocks without one. */
  readonly minActiveBlocks: number;
  /** A table is full at this many blocks, or after the block in which it reaches `maxEntries`. */
  readonly maxBlocks: number;
  readonly maxEntries: number;
  /** This many tables that are not full are replaced by larger ones. */
  readonly maxSmallTables: number;
}

/** The valid tables at the start of a segment's file, in order, and the memory that they take. */
interface Tables {
  readonly all: readonly PrefixTable[];
  readonly bytes: number;
}

/** The offset after a table, and those of its blocks that may have a prefix. */
export interface Candidates {
  readonly until: number;
  /** The first offset of each block, ascending. */
  readonly starts: readonly number[];
}

export class PrefixIndexes {
  limits: TableLimits = {
    minSealedBlocks: 4,
    minActiveBlocks: 16,
    maxBlocks: MAX_TABLE_BLOCKS,
    maxEntries: 1_000_000,
    maxSmallTables: 8,
  };
  readonly #cache = new BlockCache<Tables>(CACHE_BYTES);
  /** The segments that wait for a build, or are in one. */
  readonly #wanted = new Map<Segment, IndexedLog>();
  /** The segments that could not be read or indexed, and are not tried again. */
  readonly #failed = new WeakSet<Segment>();
  #running: { readonly state: IndexedLog; readonly ended: Promise<void> } | null = null;

  /** Looks up `hashes` in the table that has `offset`; `null` if there is no usable one. */
  async candidates(
    state: IndexedLog,
    { segment, file }: { readonly segment: Segment; readonly file: DiskFile },
    offset: number,
    hashes: readonly number[],
  ): Promise<Candidates | null> {
    if (segment.next - segment.base < this.limits.minSealedBlocks * BLOCK_RECORDS) return null;
    const tables = await this.#tablesOf(state, segment, file);
    const index = tables.all.findIndex(({ next }) => offset < segment.base + next);
    const table = tables.all[index];
    if (table === undefined) return null;
    const position = storedBytesOf(tables.all.slice(0, index));
    const blocks = await withFile(state, segment, async (stored) => {
      const found = new Set<number>();
      for (const hash of hashes) {
        const page = table.pageOf(hash);
        const bytes = await readAll(stored, new Uint8Array(page.bytes), position + page.at);
        const own = blocksIn(page, bytes, hash);
        if (own === null) return null;
        for (const block of own) found.add(block);
      }
      return [...found].sort((one, other) => one - other);
    });
    if (blocks === null) {
      // The next build then replaces this table, unless one has just done so.
      const isCurrent = this.#cache.get(segment, 0) === tables;
      if (isCurrent) this.#keep(segment, tables.all.slice(0, index));
      return null;
    }
    const from = segment.base + table.first;
    const starts = blocks.map((block) => from + block * BLOCK_RECORDS);
    return { until: segment.base + table.next, starts };
  }

  /** Notes that a table would have saved a read some work. Builds one if that is due. */
  want(state: IndexedLog, segment: Segment): void {
    const tables = this.#cache.get(segment, 0);
    if (tables === undefined || !this.#isDue(state, segment, tables)) return;
    this.#wanted.set(segment, state);
    if (this.#running === null) this.#startNext();
  }

  /** Resolves once no build reads the log. A build stops soon after its log was closed. */
  async released(state: IndexedLog): Promise<void> {
    while (this.#running?.state === state) await this.#running.ended;
  }

  #isDue(state: IndexedLog, segment: Segment, { all }: Tables): boolean {
    if (this.#failed.has(segment) || !mayIndex(state, segment)) return false;
    const unindexed = segment.next - segment.base - (all.at(-1)?.next ?? 0);
    if (segment !== state.active) return unindexed > 0;
    return unindexed >= this.limits.minActiveBlocks * BLOCK_RECORDS;
  }

  #startNext(): void {
    this.#running = null;
    const [next] = this.#wanted;
    if (next === undefined) return;
    const [segment, state] = next;
    const ended = this.#index(state, segment).catch((error) => {
      if (!(error instanceof StorageError)) state.environment.warn?.(`indexing failed: ${error}`);
      if (error?.code !== "busy") this.#failed.add(segment);
    }).then(() => {
      this.#wanted.delete(segment);
      this.#startNext();
    });
    this.#running = { state, ended };
  }

  /** Adds tables while that is due. @throws {StorageError} */
  async #index(state: IndexedLog, segment: Segment): Promise<void> {
    if (!mayIndex(state, segment)) return;
    const { cuts } = state;
    await state.environment.openSegments.use(segment.path, async ({ file }) => {
      let tables = await this.#tablesOf(state, segment, file);
      while (this.#isDue(state, segment, tables)) {
        const full = tables.all.findLastIndex(({ isFull }) => isFull) + 1;
        const replaces = segment !== state.active ||
          tables.all.length - full >= this.limits.maxSmallTables;
        const kept = replaces ? tables.all.slice(0, full) : tables.all;
        const bytes = await this.#scan(state, segment, file, kept.at(-1));
        if (bytes === null || state.cuts !== cuts || !mayIndex(state, segment)) return;
        store(state, segment, bytes, storedBytesOf(kept));
        tables = this.#keep(segment, [...kept, PrefixTable.decode(bytes)!]);
      }
    });
  }

  /** The table that follows `previous`; `null` if the log was closed. @throws {StorageError} */
  async #scan(
    state: IndexedLog,
    segment: Segment,
    file: DiskFile,
    previous: PrefixTable | undefined,
  ): Promise<Uint8Array | null> {
    const { maxBlocks, maxEntries } = this.limits;
    const first = previous?.next ?? 0;
    const count = segment.next - segment.base - first;
    const window = new FileWindow(file, segment.bytes, READ_BYTES);
    const cursor = new RecordCursor();
    const key = new StoredKey();
    const builder = new TableBuilder();
    let position = previous ? previous.last.position + previous.last.size : SEGMENT_HEADER_BYTES;
    let isFull = false;
    while (builder.count < count && !isFull) {
      const offset = segment.base + first + builder.count;
      const read = readRecord(window, cursor, position, segment.version, offset);
      const failure = read instanceof Promise ? await read : read;
      if (state.closed) return null;
      if (failure !== null) throw new StorageError("corruption", `offset ${offset} is damaged`);
      key.find(cursor, window, position);
      builder.add(window.bytes, key.start, key.end);
      position += cursor.size;
      isFull = builder.count % BLOCK_RECORDS === 0 &&
        (builder.count === maxBlocks * BLOCK_RECORDS || builder.entries >= maxEntries);
    }
    const { size } = cursor;
    return builder.encode(
      first,
      { position: position - size, size, checksum: key.checksum },
      isFull,
    );
  }

  async #tablesOf(state: IndexedLog, segment: Segment, file: DiskFile): Promise<Tables> {
    const loaded = this.#cache.get(segment, 0)?.all ?? await loadTables(state, segment, file);
    // A build may have stored newer ones meanwhile.
    const known = this.#cache.get(segment, 0);
    if (known === undefined) return this.#keep(segment, loaded);
    this.#cache.keep(segment, 0, known);
    return known;
  }

  #keep(segment: Segment, all: readonly PrefixTable[]): Tables {
    const tables = { all, bytes: all.reduce((sum, { headerBytes }) => sum + headerBytes, 0) };
    this.#cache.keep(segment, 0, tables);
    return tables;
  }
}

/** Whether the segment is still in an open log, on a disk with space for an index. */
function mayIndex(state: IndexedLog, segment: Segment): boolean {
  const isStable = !state.closed && state.failure === null && state.restructuring === null;
  return isStable && state.segmentOf(segment.base) === segment &&
    segment.bytes <= MAX_INDEXED_BYTES && !state.environment.reserve?.status?.isLow;
}

function storedBytesOf(tables: readonly PrefixTable[]): number {
  return tables.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
}

/** The stored tables, as far as they follow each other and describe the segment's records. */
async function loadTables(state: IndexedLog, segment: Segment, file: DiskFile) {
  const tables: PrefixTable[] = [];
  await withFile(state, segment, async (stored) => {
    const header = new Uint8Array(MAX_HEADER_BYTES);
    for (;;) {
      const table = PrefixTable.decode(await readAll(stored, header, storedBytesOf(tables)));
      const first = tables.at(-1)?.next ?? 0;
      if (table?.first !== first || table.next <= first) return;
      const last = { ...table.last, offset: segment.base + table.next - 1 };
      if (last.offset >= segment.next || !await hasRecord(file, segment.version, last)) return;
      tables.push(table);
    }
  });
  return tables;
}

/** Resolves to `null` if the segment has no such file, or the disk fails. */
async function withFile<Result>(
  { environment: { disk } }: IndexedLog,
  segment: Segment,
  use: (file: DiskFile) => Promise<Result>,
): Promise<Result | null> {
  const path = prefixesPathOf(segment.path);
  let file: DiskFile | undefined;
  try {
    if (disk.fileSize(path) === null) return null;
    file = disk.open(path, "read");
    return await use(file);
  } catch (error) {
    if (error instanceof StorageError) return null;
    throw error;
  } finally {
    file?.close();
  }
}

/** Makes `table` the last one in the file, without an fsync. @throws {StorageError} */
function store(state: IndexedLog, segment: Segment, table: Uint8Array, position: number): void {
  const { disk } = state.environment;
  const path = prefixesPathOf(segment.path);
  const file = disk.open(path, disk.fileSize(path) === null ? "create" : "write", true);
  try {
    if (file.size() > position) file.truncate(position);
    writeAll(file, table, table.length, position);
  } finally {
    file.close();
  }
}
