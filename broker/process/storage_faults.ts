// Injects disk faults described in a file (spec/cluster-tests.md §2.2), which is read on every use
// so that changes apply immediately. Only syncs and writes fail; all other operations pass through.

import { StorageError } from "@felix/storage";
import type { Disk, DiskFile } from "@felix/storage";

/** Wraps `disk` with the faults in the file at `path`; there are none while it is missing. */
export function faultyDisk(disk: Disk, path: string): Disk {
  const faults = new StorageFaults(path);
  return {
    open: (name, mode, isHint) => faultyFile(disk.open(name, mode, isHint), faults),
    list: (name) => disk.list(name),
    fileSize: (name) => disk.fileSize(name),
    makeDirectory: (name) => disk.makeDirectory(name),
    keepPrivate: (name) => disk.keepPrivate?.(name),
    identityOf: (name) => disk.identityOf?.(name),
    space: (name) => disk.space?.(name),
    rename: (from, to) => disk.rename(from, to),
    unlink: (name) => disk.unlink(name),
    removeDirectory: (name) => disk.removeDirectory(name),
    syncDirectory: async (name) => {
      await faults.beforeSync();
      await disk.syncDirectory(name);
    },
    lock: (name, owner) => disk.lock(name, owner),
    holder: (name) => disk.holder(name),
  };
}

function faultyFile(file: DiskFile, faults: StorageFaults): DiskFile {
  return {
    write(bytes, start, end, position) {
      const failure = faults.ofWrite();
      if (failure === null) return file.write(bytes, start, end, position);
      file.write(bytes, start, start + ((end - start) >> 1), position);
      throw failure;
    },
    read: (buffer, position) => file.read(buffer, position),
    readSync: (buffer, position) => file.readSync(buffer, position),
    size: () => file.size(),
    truncate: (length) => file.truncate(length),
    syncData: async () => {
      await faults.beforeSync();
      await file.syncData();
    },
    sync: async () => {
      await faults.beforeSync();
      await file.sync();
    },
    close: () => file.close(),
  };
}

/** Reads the fault file and tracks which one-shot faults have fired. */
class StorageFaults {
  readonly #path: string;
  /**
   * The `generation` value in the fault file when a one-shot sync or write fault last fired, so
   * that each fires only once.
   */
  #failedSync: string | null = null;
  #failedWrite: string | null = null;

  constructor(path: string) {
    this.#path = path;
  }

  /** Applies the injected sync delay. @throws {StorageError} if the sync must fail */
  async beforeSync(): Promise<void> {
    const { fsync, fsync_delay_ms: delayMs, generation = "" } = this.#read();
    if (delayMs !== undefined) await new Promise((done) => setTimeout(done, Number(delayMs)));
    const isDue = fsync === "fail_once" && this.#failedSync !== generation;
    if (isDue) this.#failedSync = generation;
    if (isDue || fsync === "fail") throw new StorageError("io", "injected fault: fsync failed");
  }

  /** The error to inject into a write; `null` if none. */
  ofWrite(): StorageError | null {
    const { write, write_generation: generation = "" } = this.#read();
    if (write === "enospc") return new StorageError("full", "injected fault: disk full");
    const isDue = write === "eio_once" && this.#failedWrite !== generation;
    if (isDue) this.#failedWrite = generation;
    return isDue || write === "eio" ? new StorageError("io", "injected fault: write failed") : null;
  }

  #read(): Readonly<Record<string, string | undefined>> {
    let text: string;
    try {
      text = Deno.readTextFileSync(this.#path);
    } catch {
      return {};
    }
    return Object.fromEntries(text.split("\n").map((line) => line.trim().split("=", 2)));
  }
}
