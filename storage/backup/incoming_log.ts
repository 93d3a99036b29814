// A log that is rebuilt from a backup, in a directory of its own until it is complete
// (spec/backup.md §4). Rule: it takes the place of a real log only when every record is fsynced.

import type { Disk } from "../disk/disk.ts";
import type { Epoch } from "../format/epochs.ts";
import { removeLog } from "../log/remove_log.ts";
import type { SegmentLog } from "../log/segment_log.ts";
import { StoredBatch } from "../log/stored_records.ts";
import { StorageError } from "../storage_error.ts";

/** Directory under a store's root for logs being restored. Emptied at every start. */
export const INCOMING = "restoring";

/** A log being restored. Created by `LogStore.receiveLog`; finish with `install` or `discard`. */
export class IncomingLog {
  readonly #disk: Disk;
  readonly #log: SegmentLog;
  readonly #directory: string;
  readonly #target: string;
  /** Starts with the first `#partialBytes` bytes of an incomplete record. */
  #buffer = new Uint8Array(0);
  #partialBytes = 0;

  /** `log` is open and empty in `directory`, which is to become `target`. */
  constructor(disk: Disk, log: SegmentLog, directory: string, target: string) {
    this.#disk = disk;
    this.#log = log;
    this.#directory = directory;
    this.#target = target;
  }

  /**
   * Appends the next bytes of the stored records, cut anywhere. Records below the log's base are
   * skipped. @throws {StorageError} `corruption`, `full`, `io`
   */
  async write(chunk: Uint8Array): Promise<void> {
    const log = this.#log;
    const bytes = this.#afterPartial(chunk);
    const batch = new StoredBatch(bytes, log.tail, log.label);
    log.checkSpace(batch.size);
    if (batch.count > 0) await log.stageStored(batch);
    this.#buffer.copyWithin(0, batch.consumed, bytes.length);
    this.#partialBytes = bytes.length - batch.consumed;
  }

  /**
   * Writes the generation history and fsyncs the log. If given, `generation` starts at the tail.
   * @throws {StorageError} `corruption`: the records do not end at `next`
   */
  async complete(next: number, epochs: readonly Epoch[], generation?: number): Promise<void> {
    const log = this.#log;
    if (log.tail !== next || this.#partialBytes > 0) {
      throw new StorageError("corruption", `${log.label}: it ends at ${log.tail}, not at ${next}`);
    }
    await log.flush();
    // A replica with records and no history would count as damaged.
    const history = epochs.length > 0 ? epochs : [{ generation: 0, start: log.base }];
    await log.generations.label(log.base, history);
    if (generation !== undefined) await log.beginGeneration(generation);
    await log.close();
    this.#buffer = new Uint8Array(0);
  }

  /** After `complete`: moves it into place. No log may be there. @throws {StorageError} */
  async install(): Promise<void> {
    const parent = parentOf(this.#target);
    await this.#disk.makeDirectory(parent);
    this.#disk.rename(this.#directory, this.#target);
    await this.#disk.syncDirectory(parent);
    await this.#disk.syncDirectory(parentOf(this.#directory));
  }

  /** Removes it, unless it has been installed. @throws {StorageError} */
  async discard(): Promise<void> {
    // Ignore flush errors: the log is about to be removed.
    await this.#log.close().catch(() => {});
    await removeLog(this.#disk, this.#directory);
  }

  #afterPartial(chunk: Uint8Array): Uint8Array {
    const length = this.#partialBytes + chunk.length;
    if (length > this.#buffer.length) {
      const grown = new Uint8Array(2 * length);
      grown.set(this.#buffer.subarray(0, this.#partialBytes));
      this.#buffer = grown;
    }
    this.#buffer.set(chunk, this.#partialBytes);
    return this.#buffer.subarray(0, length);
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}
