// The shared fsync files that a start could not replay, because the disk was full (spec/storage.md
// §8.5). Rules: a log that has entries in one is not opened, since the replay would write over its
// changes; and only the store that holds the root's lock replays.

import { dirname } from "node:path";
import { StorageError } from "../storage_error.ts";
import { replayAndRemove } from "./replay.ts";
import { readSharedLogs } from "./replay_plan.ts";
import { DEFERRED, type Root, sharedFiles } from "./shared_files.ts";

/** The deferred files of a root, as one store sees them; made by `DeferredFiles.open`. */
export class DeferredFiles {
  readonly #at: Root;
  /** The file that each waiting log needs, by the log's directory. */
  readonly #files = new Map<string, string>();
  readonly #paths = new Set<string>();
  #replaying: Promise<void> | null = null;

  private constructor(at: Root) {
    this.#at = at;
  }

  /** Finds out which logs must wait. @throws {StorageError} */
  static async open(at: Root): Promise<DeferredFiles> {
    const deferred = new DeferredFiles(at);
    for (const path of sharedFiles(at.disk, at.root).filter((path) => path.endsWith(DEFERRED))) {
      const { logs } = await readSharedLogs(at.disk, at.root, path);
      deferred.#paths.add(path);
      for (const directory of logs.keys()) deferred.#files.set(directory, path);
      at.warn?.(`${logs.size} logs are not served: ${deferred.#refusal(path)}`);
    }
    return deferred;
  }

  /** Whether the log in `directory` may still be waiting. */
  has(directory: string): boolean {
    return this.#files.has(directory);
  }

  /** Resolves if the log in `directory` may be opened. @throws {StorageError} `full` */
  async check(directory: string): Promise<void> {
    const { disk } = this.#at;
    const path = this.#files.get(directory);
    if (path === undefined) return;
    if (disk.fileSize(path) !== null) throw new StorageError("full", this.#refusal(path));
    // Another worker may not have made the removal durable yet.
    await disk.syncDirectory(dirname(path));
    this.#files.delete(directory);
  }

  /** Tries again to replay the files. @throws {StorageError} */
  replay(): Promise<void> {
    return this.#replaying ??= this.#replay().finally(() => this.#replaying = null);
  }

  /** Resolves when no replay is running. */
  async idle(): Promise<void> {
    await this.#replaying?.catch(() => {});
  }

  async #replay(): Promise<void> {
    const { disk, root } = this.#at;
    for (const path of this.#paths) {
      if (disk.fileSize(path) !== null) {
        await replayAndRemove(this.#at, path, await readSharedLogs(disk, root, path));
      }
      this.#paths.delete(path);
    }
  }

  #refusal(path: string): string {
    const mebibytes = Math.ceil((this.#at.disk.fileSize(path) ?? 0) / 2 ** 20) + 1;
    return `the disk is too full to write back the records in ${path}; free ${mebibytes} MiB`;
  }
}
