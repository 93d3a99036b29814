// The file system interface of the log. All disk access uses it, so that a simulated disk can
// inject lost writes, torn writes and errors. Only the three sync calls guarantee durability; a
// create, rename or unlink is durable only after its directory is synced.

/** How a file is opened. `create` fails if the file exists; `write` fails if it is missing. */
export type OpenMode = "read" | "write" | "create";

/**
 * An open file with positional I/O. Throws `StorageError`: `full` for no space or quota, `busy` if
 * the call had no effect and may be retried, `io` otherwise.
 */
export interface DiskFile {
  /**
   * Writes at `position` from `bytes[start, end)` and returns how many bytes it wrote, which may be
   * fewer; synchronous because a write into the page cache is cheaper than a promise.
   */
  write(bytes: Uint8Array, start: number, end: number, position: number): number;
  /** Writes all of `bytes` on another thread, for bulk data. If absent, use `write`. */
  writeInBackground?(bytes: Uint8Array, position: number): Promise<void>;
  /** Reads into `buffer` from `position`; resolves to the count, which may be less. 0: the end. */
  read(buffer: Uint8Array, position: number): Promise<number>;
  /** Synchronous `read`, for small reads. */
  readSync(buffer: Uint8Array, position: number): number;
  /** Bytes in the file. */
  size(): number;
  /** Truncates the file to `length` bytes. */
  truncate(length: number): void;
  /** Flushes the data and the metadata needed to read it back (`fdatasync`). */
  syncData(): Promise<void>;
  /** `syncData` without a promise: later calls `done` with the error or `null`, or throws. */
  startSync?(done: (error: unknown) => void): void;
  /** Blocking `syncData`. If absent or returning `false`, nothing was synced. */
  syncDataNow?(): boolean;
  /** Flushes the data and all metadata (`fsync`). */
  sync(): Promise<void>;
  /** Closes the file. Idempotent. */
  close(): void;
}

/** A file lock, held until it is released or the process exits. */
export interface DiskLock {
  release(): void;
}

/** File system usage as `df` reports it: blocks reserved for root are neither used nor free. */
export interface DiskSpace {
  readonly bytes: number;
  readonly freeBytes: number;
}

/** Files and directories. Paths are absolute and use `/`. */
export interface Disk {
  /**
   * Opens a file; throws `io` if it is missing (for `create`: if it exists). `isHint` marks a file
   * whose writes may safely be lost in a crash.
   */
  open(path: string, mode: OpenMode, isHint?: boolean): DiskFile;
  /** Sorted names of a directory's files and subdirectories; `null` if it does not exist. */
  list(path: string): string[] | null;
  /** Size of a file in bytes, or `null` when there is none. */
  fileSize(path: string): number | null;
  /** Durably creates a directory and its parents, accessible only to their owner. */
  makeDirectory(path: string): Promise<void>;
  /** Restricts a directory to its owner, if this process owns it. */
  keepPrivate?(path: string): void;
  /** An id that differs between a directory and a copy of it. If absent, copies go undetected. */
  identityOf?(path: string): string | undefined;
  /** Size and free space of a directory's file system; `undefined` or absent: unknown. */
  space?(path: string): DiskSpace | undefined;
  /** Replaces the file `to` by `from`, or moves the directory `from` to the unused name `to`. */
  rename(from: string, to: string): void;
  /** Removes a file; throws an `io` error if it is missing. */
  unlink(path: string): void;
  /** Removes an empty directory. */
  removeDirectory(path: string): void;
  /** Makes the creates, renames and unlinks in a directory durable. */
  syncDirectory(path: string): Promise<void>;
  /**
   * Takes a file's advisory lock without blocking and writes `owner` into the file, creating it if
   * needed. Returns `null`, writing nothing, if the lock is already held; see `holder`.
   */
  lock(path: string, owner: string): DiskLock | null;
  /** The owner string written into a lock file. */
  holder(path: string): string;
}
