// A log that is rebuilt from a backup, in a directory of its own until it is complete
// (spec/backup.md §4). Rule: it takes the place of a real log only when every record is fsynced.

import type { Disk } from "../disk/disk.ts";
import type { Epoch } from "../format/epochs.ts";
import { removeLog } from "../log/remove_log.ts";
import type { SegmentLog } from "../log/segment_log.ts";
import { StoredBatch } from "../log/stored_records.ts";
import { StorageError } from "../storage_error.ts";

/** Fsync in the background this often, so that sealing a segment does not stall the transfer. */
const SYNC_BYTES = 16 * 1024 * 1024;

/** Chunks that arrive during a write are gathered for the next one, up to this many bytes. */
const GATHERED_BYTES = 2 * 1024 * 1024;

const EMPTY = new Uint8Array(0);

/** A log being restored. Created by `LogStore.receiveLog`; finish with `install` or `discard`. */
export class IncomingLog {
  readonly #disk: Disk;
  readonly #log: SegmentLog;
  readonly #directory: string;
  readonly #target: string;
  /** Alternating buffers: one is being written while the next chunk is verified in the other. */
  #buffers: Uint8Array[] = [EMPTY, EMPTY];
  /** Received bytes that are not verified yet. They may end in the middle of a record. */
  #partial: Uint8Array = EMPTY;
  /** The offset after the last verified record. */
  #next: number;
  #writing: Promise<unknown> = Promise.resolve();
  #isWriting = false;
  #unsyncedBytes = 0;

  /** `log` is open and empty in `directory`, which is to become `target`. */
  constructor(disk: Disk, log: SegmentLog, directory: string, target: string) {
    this.#disk = disk;
    this.#log = log;
    this.#directory = directory;
    this.#target = target;
    this.#next = log.tail;
  }

  /**
   * Appends the next chunk of stored records; a chunk may end in the middle of a record. Records
   * below the log's base are skipped. An error may be thrown by a later call, at the latest by
   * `complete`.
   * @throws {StorageError} `corruption`, `full`, `io`
   */
  async write(chunk: Uint8Array): Promise<void> {
    const bytes = this.#afterPartial(chunk);
    if (this.#isWriting && bytes.length < GATHERED_BYTES) this.#partial = bytes;
    else await this.#submit(bytes);
  }

  /** Verifies the whole records in `bytes`, and starts their write after the previous one. */
  async #submit(bytes: Uint8Array): Promise<void> {
    const log = this.#log;
    const batch = new StoredBatch(bytes, this.#next, log.label);
    this.#next += batch.count;
    this.#partial = bytes.subarray(batch.consumed);
    await this.#writing;
    log.checkSpace(batch.size);
    if (batch.count === 0) return;
    this.#writing = Promise.resolve(log.stageStored(batch));
    this.#isWriting = true;
    const done = (): void => void (this.#isWriting = false);
    this.#writing.then(done, done);
    this.#buffers.reverse();
    this.#unsyncedBytes += batch.size;
    if (this.#unsyncedBytes < SYNC_BYTES) return;
    this.#unsyncedBytes = 0;
    // A failed fsync marks the log as failed, so the next write reports the error.
    log.flush().catch(() => {});
  }

  /**
   * Writes the generation history `epochs` and fsyncs the log. If `generation` is given, begins
   * that leader generation at the tail. @throws {StorageError} `corruption`: the records do not end
   * at `next`
   */
  async complete(next: number, epochs: readonly Epoch[], generation?: number): Promise<void> {
    const log = this.#log;
    await this.#submit(this.#partial);
    await this.#writing;
    if (log.tail !== next || this.#partial.length > 0) {
      throw new StorageError("corruption", `${log.label}: it ends at ${log.tail}, not at ${next}`);
    }
    await log.flush();
    // Without a generation history, a replica that has records would count as damaged.
    const history = epochs.length > 0 ? epochs : [{ generation: 0, start: log.base }];
    await log.generations.label(log.base, history);
    if (generation !== undefined) await log.beginGeneration(generation);
    await log.close();
    this.#buffers = [EMPTY, EMPTY];
    this.#partial = EMPTY;
  }

  /**
   * Moves the completed log to its target directory, which must not hold a log. Call it after
   * `complete`. @throws {StorageError}
   */
  async install(): Promise<void> {
    const parent = parentOf(this.#target);
    await this.#disk.makeDirectory(parent);
    this.#disk.rename(this.#directory, this.#target);
    await this.#disk.syncDirectory(parent);
    await this.#disk.syncDirectory(parentOf(this.#directory));
  }

  /** Removes the incoming log, unless it has been installed. @throws {StorageError} */
  async discard(): Promise<void> {
    // Ignore write and flush errors: the log is about to be removed.
    await this.#writing.catch(() => {});
    await this.#log.close().catch(() => {});
    await removeLog(this.#disk, this.#directory);
  }

  #afterPartial(chunk: Uint8Array): Uint8Array {
    const length = this.#partial.length + chunk.length;
    const buffers = this.#buffers;
    if (length > buffers[0]!.length) buffers[0] = new Uint8Array(2 * length);
    const bytes = buffers[0]!.subarray(0, length);
    const isInPlace = this.#partial.buffer === bytes.buffer && this.#partial.byteOffset === 0;
    if (!isInPlace) bytes.set(this.#partial);
    bytes.set(chunk, this.#partial.length);
    return bytes;
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}
