// Reads the records that may match subject filters, through the key indexes of a log's segments
// (spec/storage.md §4.1). Only reads build an index, from verified records. One that is missing,
// stale, damaged or cannot be written costs a scan, but never changes a result or fails a read.

import type { Disk, DiskFile } from "../../disk/disk.ts";
import { readAll } from "../../disk/whole_file.ts";
import { writeAll } from "../../disk/write_all.ts";
import { BLOCK_BYTES, BLOCK_RECORDS, KeyBlock, outgrowsHash } from "../../format/key_block.ts";
import { prefixHash } from "../../format/prefix_table.ts";
import { RecordCursor } from "../../format/record.ts";
import type { IndexEntry } from "../../format/sparse_index.ts";
import { keysPathOf } from "../../recovery/directory_view.ts";
import { FileWindow } from "../../recovery/file_window.ts";
import { readRecord } from "../../recovery/segment_scan.ts";
import { StorageError } from "../../storage_error.ts";
import type { LogState } from "../log_state.ts";
import type { Segment } from "../segment.ts";
import type { Candidates } from "./prefix_index.ts";
import { hasRecord, StoredKey } from "./stored_key.ts";

/** Reading this many bytes between two records is cheaper than another disk read. */
const MAX_GAP_BYTES = 32 * 1024;
/** Size of one disk read, and so of the work between two turns of the event loop. */
const READ_BYTES = 512 * 1024;
/** A page ends after this much work, in bytes read or their equivalent. */
const PAGE_WORK = 16 * 1024 * 1024;
/** The work of testing one entry against one filter, and the least of one disk read. */
const ENTRY_WORK = 16;
const READ_WORK = 16 * 1024;
/** Each filter costs a disk read in each prefix table, so a read with more filters uses none. */
const MAX_PREFIXES = 16;

/** The limits of a page, which the read uses up. */
export interface PageBudget {
  bytes: number;
  records: number;
  readonly until: number;
}

/** Callback for each record of a page, which lies entirely in `window` at `position`. */
export type Take = (cursor: RecordCursor, window: FileWindow, position: number) => void;

/** A segment that is open for reading. */
export interface Source {
  readonly segment: Segment;
  readonly file: DiskFile;
  /** A verified record at or before `offset`; `null` if the segment is damaged there. */
  seek(offset: number): Promise<IndexEntry | null>;
}

/** The reading of one page. */
export class KeyedRead {
  readonly #cuts: number;
  readonly #cursor = new RecordCursor();
  #scratch = new Uint8Array(0);
  #work = 0;
  /** The hash of each filter's literal prefix, unless the prefix index is of no use. */
  readonly #prefixes: number[] | null;
  /** Whether a filter's prefix is longer than a block's hashes can tell. */
  readonly #isDeep: boolean;
  /** The result of the latest lookup in a prefix table. */
  #candidates: Candidates | null = null;

  constructor(
    private readonly state: LogState,
    filters: readonly string[],
    private readonly patterns: Int32Array,
    private readonly budget: PageBudget,
    private readonly take: Take,
  ) {
    this.#cuts = state.cuts;
    const hashes = filters.length > MAX_PREFIXES ? [null] : filters.map(prefixHash);
    this.#prefixes = hashes.every((hash) => hash !== null) ? hashes : null;
    this.#isDeep = filters.some(outgrowsHash);
  }

  /** Whether the page must end, even if it is empty. */
  get isSpent(): boolean {
    return this.#work >= PAGE_WORK || this.budget.bytes <= 0 || this.budget.records <= 0;
  }

  /**
   * Takes the candidates from `start` on in one block, and resolves to the offset to continue from.
   * If that is `start`, the index cannot tell, and the caller must scan.
   */
  async readBlock(source: Source, start: number): Promise<number> {
    const { state, patterns } = this;
    const { segment } = source;
    const { keyBlocks, prefixes } = state.environment.openSegments;
    const isLong = this.#prefixes !== null && this.budget.until - start > BLOCK_RECORDS;
    const skipped = isLong || this.#candidates !== null ? await this.#skip(source, start) : start;
    if (skipped > start) return Math.min(skipped, this.budget.until);
    const number = Math.floor((start - segment.base) / BLOCK_RECORDS);
    const first = segment.base + number * BLOCK_RECORDS;
    const wanted = Math.min(BLOCK_RECORDS, segment.next - first, this.budget.until - first);
    const block = keyBlocks.get(segment, number) ?? await this.#load(source, number, first);
    keyBlocks.keep(segment, number, block);
    if (block.count < wanted) {
      await this.#extend(source, block, first, wanted);
      keyBlocks.keep(segment, number, block);
      const isSealed = segment !== state.active && first + block.count === segment.next;
      if (isSealed || block.count === BLOCK_RECORDS) this.#save(segment, number, block);
    }
    const from = start - first;
    const to = Math.min(wanted, block.count);
    if (to <= from) return start;
    this.#work += ENTRY_WORK * (to - from) * patterns.length / 4;
    const found = block.candidates(patterns, from, to);
    if (isLong && (found.length === 0 || this.#isDeep)) prefixes.want(state, segment);
    for (let at = 0; at < found.length;) {
      if (at > 0 && this.isSpent) return first + found[at]!;
      const run = this.#runAt(block, found, at);
      if (!await this.#fetch(source, block, first, run)) {
        keyBlocks.keep(segment, number, KeyBlock.empty());
        return at === 0 ? start : first + run[0]!;
      }
      at += run.length;
    }
    return first + to;
  }

  /** The first offset from `start` on that the prefix index does not rule out. */
  async #skip(source: Source, start: number): Promise<number> {
    const { state } = this;
    if (this.#candidates === null || start >= this.#candidates.until) {
      const { prefixes } = state.environment.openSegments;
      this.#candidates = await prefixes.candidates(state, source, start, this.#prefixes!);
      if (this.#candidates === null) return start;
      this.#work += READ_WORK * this.#prefixes!.length;
    }
    const { starts, until } = this.#candidates;
    return Math.max(start, starts.find((first) => start < first + BLOCK_RECORDS) ?? until);
  }

  /** The candidates from `found[at]` on that one disk read fetches, within the budget. */
  #runAt(block: KeyBlock, found: readonly number[], at: number): number[] {
    const begin = block.position(found[at]!);
    let end = block.position(found[at]! + 1);
    let bytes = end - begin;
    let next = at + 1;
    for (; next < found.length && next - at < this.budget.records; next++) {
      const position = block.position(found[next]!);
      const after = block.position(found[next]! + 1);
      bytes += after - position;
      if (position - end > MAX_GAP_BYTES || after - begin > READ_BYTES) break;
      if (bytes > this.budget.bytes) break;
      end = after;
    }
    return found.slice(at, next);
  }

  /** Takes the records of `run`, or none if one of them is not what the block describes. */
  async #fetch({ segment, file }: Source, block: KeyBlock, first: number, run: number[]) {
    const sizeOf = (index: number) => block.position(index + 1) - block.position(index);
    const begin = block.position(run[0]!);
    const span = block.position(run.at(-1)! + 1) - begin;
    if (span <= 0 || begin + span > segment.bytes) return false;
    if (this.#scratch.length < span) this.#scratch = new Uint8Array(span);
    const read = await readAll(file, this.#scratch.subarray(0, span), begin);
    if (read.length < span) return false;
    this.#work += Math.max(span, READ_WORK);
    // Copy the records together, so that a page does not retain what lies between them.
    const length = run.reduce((sum, index) => sum + sizeOf(index), 0);
    const window = new FileWindow(file, length);
    window.bytes = new Uint8Array(window.end = length);
    window.view = new DataView(window.bytes.buffer);
    const cursor = this.#cursor;
    let at = 0;
    for (const index of run) {
      const from = block.position(index) - begin;
      window.bytes.set(read.subarray(from, from + sizeOf(index)), at);
      const failure = readRecord(window, cursor, at, segment.version, first + index);
      if (failure !== null || cursor.size !== sizeOf(index)) return false;
      at += cursor.size;
    }
    for (at = 0; at < length; at += cursor.size) {
      cursor.readHeader(window.bytes, window.view, at, segment.version);
      this.take(cursor, window, at);
      this.budget.bytes -= cursor.payloadBytes;
      this.budget.records--;
    }
    return true;
  }

  /** Indexes records until the block has `wanted`, or up to a damaged one. */
  async #extend(source: Source, block: KeyBlock, first: number, wanted: number): Promise<void> {
    const { segment, file } = source;
    const entry = block.count === 0
      ? await source.seek(first)
      : { offset: first + block.count, position: block.position(block.count) };
    if (entry === null) return;
    let { offset, position } = entry;
    const window = new FileWindow(file, segment.bytes, READ_BYTES);
    const cursor = this.#cursor;
    const key = new StoredKey();
    for (; block.count < wanted; offset++, position += cursor.size) {
      const read = readRecord(window, cursor, position, segment.version, offset);
      if ((read instanceof Promise ? await read : read) !== null) return;
      this.#work += cursor.size;
      // The record precedes the block, or a concurrent read has added it.
      if (offset < first + block.count) continue;
      key.find(cursor, window, position);
      block.add(position, cursor.size, key.checksum, window.bytes, key.start, key.end);
    }
  }

  /** The stored block if it describes the segment's records; otherwise an empty one. */
  async #load({ segment, file }: Source, number: number, first: number): Promise<KeyBlock> {
    const block = await readBlockFile(this.state.environment.disk, segment, number);
    if (block === null || first + block.count > segment.next) return KeyBlock.empty();
    this.#work += BLOCK_BYTES + READ_WORK;
    const position = block.position(block.count - 1);
    const last = { position, offset: first + block.count - 1, checksum: block.lastChecksum };
    return await hasRecord(file, segment.version, last) ? block : KeyBlock.empty();
  }

  /** Stores a block without an fsync, unless its segment is gone or space is short. */
  #save(segment: Segment, number: number, block: KeyBlock): void {
    const { state } = this;
    const { disk, reserve } = state.environment;
    const isStable = !state.closed && state.restructuring === null && state.cuts === this.#cuts;
    if (!isStable || state.segmentOf(segment.base) !== segment) return;
    if (reserve?.status?.isLow) return;
    const path = keysPathOf(segment.path);
    let file: DiskFile | undefined;
    try {
      const bytes = block.encode();
      file = disk.open(path, disk.fileSize(path) === null ? "create" : "write", true);
      writeAll(file, bytes, bytes.length, number * BLOCK_BYTES);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    } finally {
      file?.close();
    }
  }
}

async function readBlockFile(disk: Disk, segment: Segment, number: number) {
  const path = keysPathOf(segment.path);
  const position = number * BLOCK_BYTES;
  let file: DiskFile | undefined;
  try {
    const size = Math.min(BLOCK_BYTES, (disk.fileSize(path) ?? 0) - position);
    if (size <= 0) return null;
    file = disk.open(path, "read");
    return KeyBlock.decode(await readAll(file, new Uint8Array(size), position));
  } catch (error) {
    if (error instanceof StorageError) return null;
    throw error;
  } finally {
    file?.close();
  }
}
