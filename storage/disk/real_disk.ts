// The `Disk` backed by the real file system. Every failure becomes a `StorageError` whose cause is
// the system error: `full` for no space, `busy` if the call had no effect and may be retried, `io`
// otherwise.

import {
  chmodSync,
  close,
  closeSync,
  existsSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsync,
  ftruncateSync,
  mkdirSync,
  openSync,
  read,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmdirSync,
  statfsSync,
  statSync,
  unlinkSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import { StorageError } from "../storage_error.ts";
import type { Disk, DiskFile, DiskLock, DiskSpace, OpenMode } from "./disk.ts";
import { SpareDescriptor } from "./spare_descriptor.ts";

/** Owner-only access: the files hold records, values and token signing keys. */
const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;

const FLAGS: Readonly<Record<OpenMode, string>> = { read: "r", write: "r+", create: "wx+" };

/** The errno of EDQUOT (quota exceeded), which the runtime has no name for. */
const NO_QUOTA = Deno.build.os === "linux" ? 122 : 69;

/**
 * Whether a call failed because a running fsync holds the file's descriptor. Deno normally fsyncs a
 * duplicate of the descriptor, but at the open-file limit it uses the original.
 */
function isTaken(cause: unknown): boolean {
  return cause instanceof Deno.errors.Busy;
}

/** Converts a system call error to a `StorageError`. */
export function diskFailure(what: string, path: string, cause: unknown): StorageError {
  const { code, errno } = (cause ?? {}) as { code?: string; errno?: number };
  // Errors of `Deno.FsFile` have the errno only in their message.
  const isOverQuota = code === "EDQUOT" || Math.abs(errno ?? 0) === NO_QUOTA ||
    (cause instanceof Error && cause.message.endsWith(`(os error ${NO_QUOTA})`));
  const isFull = code === "ENOSPC" || isOverQuota;
  const isBusy = code === "EMFILE" || code === "ENFILE" || isTaken(cause);
  const kind = isFull ? "full" : isBusy ? "busy" : "io";
  const reason = code ?? (cause instanceof Error ? cause.message : String(cause));
  return new StorageError(kind, `${what} ${path}: ${reason}`, { cause });
}

function attempt<Result>(what: string, path: string, call: () => Result): Result {
  try {
    return call();
  } catch (error) {
    throw diskFailure(what, path, error);
  }
}

type Callback = (error: Error | null) => void;

function settled(what: string, path: string, call: (done: Callback) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    call((error) => error === null ? resolve() : reject(diskFailure(what, path, error)));
  });
}

/** The inode number, to detect that a path now names a different file. */
function inodeOf(descriptor: number): bigint {
  return fstatSync(descriptor, { bigint: true }).ino;
}

/**
 * Whether a directory may come from a `makeDirectory` that failed or has not ended: it is empty,
 * is no mount point, and this process may open its parent.
 */
function mayBeUnsynced(path: string): boolean {
  try {
    const { nlink, dev } = statSync(path);
    // More than two links mean subdirectories, which saves listing a large directory.
    if (nlink > 2 || readdirSync(path).length > 0) return false;
    closeSync(openSync(dirname(path), "r"));
    return statSync(dirname(path)).dev === dev;
  } catch {
    return false;
  }
}

class RealFile implements DiskFile {
  #open = true;
  /**
   * The file's inode. Read before the first sync, since `fstat` fails while a sync holds the file.
   */
  #inode: bigint | null = null;

  /** `spare` is the descriptor reserved for the open-file limit; `null` for a read-only file. */
  constructor(
    readonly path: string,
    readonly descriptor: number,
    readonly spare: SpareDescriptor | null,
  ) {
    spare?.join(dirname(path));
  }

  write(bytes: Uint8Array, start: number, end: number, position: number): number {
    return this.#use("writing", (file) => writeSync(file, bytes, start, end - start, position));
  }

  /** Opens the file again for the write, because `node:fs` writes on the calling thread in Deno. */
  async writeInBackground(bytes: Uint8Array, position: number): Promise<void> {
    try {
      using file = Deno.openSync(this.path, { write: true });
      file.seekSync(position, Deno.SeekMode.Start);
      for (let at = 0; at < bytes.length;) at += await file.write(bytes.subarray(at));
    } catch (error) {
      throw diskFailure("writing", this.path, error);
    }
  }

  read(buffer: Uint8Array, position: number): Promise<number> {
    return new Promise((resolve, reject) => {
      read(this.descriptor, buffer, 0, buffer.length, position, (error, count) => {
        if (error === null) resolve(count);
        else if (isTaken(error) && this.#open) {
          resolve(Promise.try(() => this.readSync(buffer, position)));
        } else reject(diskFailure("reading", this.path, error));
      });
    });
  }

  readSync(buffer: Uint8Array, position: number): number {
    return this.#use("reading", (file) => readSync(file, buffer, 0, buffer.length, position));
  }

  size(): number {
    return this.#use("looking at", (file) => fstatSync(file).size);
  }

  truncate(length: number): void {
    this.#use("truncating", (file) => ftruncateSync(file, length));
  }

  syncData(): Promise<void> {
    return this.#sync(fdatasync);
  }

  startSync(done: (error: unknown) => void): void {
    this.#inode ??= this.#use("syncing", inodeOf);
    fdatasync(this.descriptor, (error) => done(error && diskFailure("syncing", this.path, error)));
  }

  syncDataNow(): boolean {
    try {
      fdatasyncSync(this.descriptor);
      return true;
    } catch (error) {
      // Do not retry the fsync on another descriptor, which might miss an earlier write-back error.
      if (isTaken(error)) return false;
      throw diskFailure("syncing", this.path, error);
    }
  }

  sync(): Promise<void> {
    return this.#sync(fsync);
  }

  close(): void {
    if (!this.#open) return;
    this.#open = false;
    this.spare?.leave();
    attempt("closing", this.path, () => closeSync(this.descriptor));
  }

  #sync(call: (descriptor: number, done: Callback) => void): Promise<void> {
    return settled("syncing", this.path, (done) => {
      this.#inode ??= this.#use("syncing", inodeOf);
      call(this.descriptor, done);
    });
  }

  /** Runs `call` with the file's descriptor, or a temporary one while a sync holds it. */
  #use<Result>(what: string, call: (descriptor: number) => Result): Result {
    try {
      return call(this.descriptor);
    } catch (error) {
      const failure = diskFailure(what, this.path, error);
      if (!isTaken(error) || this.spare === null) throw failure;
      return this.spare.lend(dirname(this.path), () => this.#useAnother(what, call, failure));
    }
  }

  #useAnother<Result>(
    what: string,
    call: (descriptor: number) => Result,
    busy: StorageError,
  ): Result {
    let another: number;
    try {
      another = openSync(this.path, FLAGS.write);
    } catch {
      throw busy;
    }
    try {
      if (attempt(what, this.path, () => inodeOf(another)) !== this.#inode) throw busy;
      return attempt(what, this.path, () => call(another));
    } finally {
      attempt("closing", this.path, () => closeSync(another));
    }
  }
}

/** The file system of this machine. */
export class RealDisk implements Disk {
  readonly #spare = new SpareDescriptor();
  readonly #os: string;

  /** `os`: the operating system, as `Deno.build.os` names it. */
  constructor(os: string = Deno.build.os) {
    this.#os = os;
  }

  open(path: string, mode: OpenMode): DiskFile {
    return new RealFile(
      path,
      attempt("opening", path, () => openSync(path, FLAGS[mode], FILE_MODE)),
      mode === "read" ? null : this.#spare,
    );
  }

  list(path: string): string[] | null {
    try {
      return readdirSync(path).sort();
    } catch (error) {
      const { code } = error as { code?: string };
      if (code === "ENOENT" || code === "ENOTDIR") return null;
      throw diskFailure("listing", path, error);
    }
  }

  fileSize(path: string): number | null {
    try {
      const { isFile, size } = Deno.statSync(path);
      return isFile ? size : null;
    } catch (error) {
      const { code } = error as { code?: string };
      if (code === "ENOENT" || code === "ENOTDIR") return null;
      throw diskFailure("looking at", path, error);
    }
  }

  async makeDirectory(path: string): Promise<void> {
    const parent = dirname(path);
    if (!existsSync(path)) {
      await this.makeDirectory(parent);
      attempt("making", path, () => mkdirSync(path, { recursive: true, mode: DIRECTORY_MODE }));
    } else if (!mayBeUnsynced(path)) return;
    await this.syncDirectory(parent);
  }

  keepPrivate(path: string): void {
    try {
      if ((statSync(path).mode & 0o077) !== 0) chmodSync(path, DIRECTORY_MODE);
    } catch {
      // Ignore a missing directory or one with another owner; new files are private anyway.
    }
  }

  identityOf(path: string): string {
    // Use the inode, not the birth time: some file systems report the change time as birth time.
    return attempt("inspecting", path, () => String(Deno.statSync(path).ino));
  }

  /** Measures the file system that holds `path`. Needs `--allow-sys=statfs`. */
  space(path: string): DiskSpace | undefined {
    // Check the permission first, or `statfs` would prompt on a terminal and block the process.
    if (Deno.permissions.querySync({ name: "sys", kind: "statfs" }).state !== "granted") return;
    try {
      const { bsize, blocks, bfree, bavail } = statfsSync(path);
      // Some file systems report no size.
      if (blocks === 0) return undefined;
      return { bytes: (blocks - bfree + bavail) * bsize, freeBytes: bavail * bsize };
    } catch {
      return undefined;
    }
  }

  rename(from: string, to: string): void {
    attempt("renaming", from, () => renameSync(from, to));
  }

  unlink(path: string): void {
    attempt("removing", path, () => unlinkSync(path));
  }

  removeDirectory(path: string): void {
    attempt("removing", path, () => rmdirSync(path));
  }

  async syncDirectory(path: string): Promise<void> {
    // Windows cannot fsync a directory; NTFS journals changes of names by itself.
    if (this.#os === "windows") return;
    const descriptor = attempt("opening", path, () => openSync(path, "r"));
    try {
      await settled("syncing", path, (done) => fsync(descriptor, done));
    } finally {
      close(descriptor, () => {});
    }
  }

  lock(path: string, owner: string): DiskLock | null {
    if (!("tryLockSync" in Deno.FsFile.prototype)) {
      const reason = `Deno ${Deno.version.deno} is too old to lock ${path}`;
      throw new StorageError("io", `${reason}: install Deno 2.9.10 or later`);
    }
    return attempt("locking", path, () => {
      const file = Deno.openSync(path, {
        read: true,
        write: true,
        create: true,
        mode: FILE_MODE,
      });
      if (!file.tryLockSync(true)) {
        file.close();
        return null;
      }
      file.truncateSync(0);
      file.writeSync(new TextEncoder().encode(owner));
      return {
        release(): void {
          // Unlock explicitly: a child process that another thread has just forked shares the lock.
          try {
            file.unlockSync();
          } catch {
            // Wine refuses this, and Windows has no forks: closing releases the lock.
          }
          file.close();
        },
      };
    });
  }

  holder(path: string): string {
    return attempt("reading", path, () => readFileSync(path, "utf8"));
  }
}
