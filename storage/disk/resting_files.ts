// A `Disk` that caches write descriptors: above a limit, the least recently used files are closed
// ("rest") and reopened on demand ("wake"). A file with unsynced data stays open, because a
// write-back error would otherwise be lost. Hitting the process's open-file limit lowers the limit.

import { StorageError } from "../storage_error.ts";
import type { Disk, DiskFile, DiskLock, DiskSpace, OpenMode } from "./disk.ts";
import { startSync, writeInBackground } from "./write_all.ts";

/** Default limit on idle open files. */
const OPEN_FILES = 512;
/** Maximum eviction candidates examined each time a file is opened. */
const MAX_CHECKS = 16;

/** A disk that limits the files open for writing by closing idle ones. */
export class RestingFiles implements Disk {
  /** Open files, most recently opened last. */
  readonly #awake = new Set<RestingFile>();
  /** Cache of the last directory listing, cleared by any change. */
  #listed: { readonly directory: string; readonly names: ReadonlySet<string> } | null = null;
  /** Counts of running and completed fsyncs. */
  readonly syncs: { pending: number; completed: number } = { pending: 0, completed: 0 };

  /** Wraps `disk`, keeping at most `limit` idle files open. */
  constructor(readonly disk: Disk, public limit: number = OPEN_FILES) {}

  /** Files that are open for writing now. */
  get awake(): number {
    return this.#awake.size;
  }

  open(path: string, mode: OpenMode, isHint = false): DiskFile {
    if (mode === "read") return this.openNow(path, mode);
    if (mode === "create") this.#listed = null;
    const file = new RestingFile(this, path, isHint);
    if (mode === "create") file.wake(mode);
    else if (!(this.#isListed(path) ?? this.disk.fileSize(path) !== null)) {
      throw new StorageError("io", `opening ${path}: there is no such file`);
    }
    return file;
  }

  /** Registers an opened file, evicting others if over the limit. */
  woke(file: RestingFile): void {
    this.#awake.add(file);
    this.#restOthers(file, MAX_CHECKS);
  }

  /** Opens a file on the underlying disk, evicting others if out of descriptors. */
  openNow(path: string, mode: OpenMode): DiskFile {
    try {
      return this.disk.open(path, mode);
    } catch (error) {
      if (!this.#freesDescriptors(error)) throw error;
      return this.disk.open(path, mode);
    }
  }

  /** Runs a directory operation, evicting files and retrying once if out of descriptors. */
  async #inTurn(run: () => Promise<void>): Promise<void> {
    this.syncs.pending++;
    try {
      await run();
    } catch (error) {
      if (!this.#freesDescriptors(error)) throw error;
      await run();
    } finally {
      this.syncs.pending--;
      this.syncs.completed++;
    }
  }

  /** Evicts files if `error` means too many are open. Returns whether any was closed. */
  #freesDescriptors(error: unknown): boolean {
    const { size } = this.#awake;
    if (!(error instanceof StorageError) || error.code !== "busy" || size === 0) return false;
    this.limit = Math.floor(size / 2);
    // Check each open file twice: the first check only clears its recently-used flag.
    this.#restOthers(null, 2 * size);
    return this.#awake.size < size;
  }

  #restOthers(file: RestingFile | null, maxChecks: number): void {
    for (let checks = 0; this.#awake.size > this.limit && checks < maxChecks; checks++) {
      const [oldest] = this.#awake as Iterable<RestingFile> as [RestingFile];
      this.#awake.delete(oldest);
      // A recently used file gets a second chance at the back of the queue.
      if (oldest === file || !oldest.rest()) this.#awake.add(oldest);
    }
  }

  closed(file: RestingFile): void {
    this.#awake.delete(file);
  }

  space(path: string): DiskSpace | undefined {
    return this.disk.space?.(path);
  }

  list(path: string): string[] | null {
    const names = this.disk.list(path);
    this.#listed = names === null ? null : { directory: path, names: new Set(names) };
    return names;
  }

  fileSize(path: string): number | null {
    return this.#isListed(path) === false ? null : this.disk.fileSize(path);
  }

  makeDirectory(path: string): Promise<void> {
    this.#listed = null;
    return this.#inTurn(() => this.disk.makeDirectory(path));
  }

  keepPrivate(path: string): void {
    this.disk.keepPrivate?.(path);
  }

  identityOf(path: string): string | undefined {
    return this.disk.identityOf?.(path);
  }

  rename(from: string, to: string): void {
    this.#listed = null;
    this.disk.rename(from, to);
  }

  unlink(path: string): void {
    this.#listed = null;
    this.disk.unlink(path);
  }

  removeDirectory(path: string): void {
    this.#listed = null;
    this.disk.removeDirectory(path);
  }

  syncDirectory(path: string): Promise<void> {
    return this.#inTurn(() => this.disk.syncDirectory(path));
  }

  lock(path: string, owner: string): DiskLock | null {
    return this.disk.lock(path, owner);
  }

  holder(path: string): string {
    return this.disk.holder(path);
  }

  /** Whether a path is in the cached listing; `undefined` if its directory is not cached. */
  #isListed(path: string): boolean | undefined {
    const end = path.lastIndexOf("/");
    if (this.#listed?.directory !== path.slice(0, end)) return undefined;
    return this.#listed.names.has(path.slice(end + 1));
  }
}

class RestingFile implements DiskFile {
  #file: DiskFile | null = null;
  #isClosed = false;
  #isUsed = false;
  /** Number of I/O calls in flight on this file. */
  #busy = 0;
  /** Number of writes and truncations so far; `#synced` counts those that are fsynced. */
  #changes = 0;
  #synced = 0;

  constructor(
    readonly files: RestingFiles,
    readonly path: string,
    readonly isHint: boolean,
  ) {}

  wake(mode: OpenMode = "write"): DiskFile {
    const file = this.files.openNow(this.path, mode);
    this.#file = file;
    this.files.woke(this);
    return file;
  }

  /** Closes the file until its next use. Returns false if it must stay open. */
  rest(): boolean {
    const isUnsynced = !this.isHint && this.#changes > this.#synced;
    if (this.#isUsed || this.#busy > 0 || isUnsynced) {
      this.#isUsed = false;
      return false;
    }
    this.#file?.close();
    this.#file = null;
    return true;
  }

  write(bytes: Uint8Array, start: number, end: number, position: number): number {
    const file = this.#use();
    this.#changes++;
    return file.write(bytes, start, end, position);
  }

  async writeInBackground(bytes: Uint8Array, position: number): Promise<void> {
    const file = this.#use();
    this.#busy++;
    try {
      await writeInBackground(file, bytes, position);
    } finally {
      // Mark the file unsynced when the write ends: an fsync begun meanwhile may not cover it.
      this.#changes++;
      this.#busy--;
    }
  }

  async read(buffer: Uint8Array, position: number): Promise<number> {
    const file = this.#use();
    this.#busy++;
    try {
      return await file.read(buffer, position);
    } finally {
      this.#busy--;
    }
  }

  readSync(buffer: Uint8Array, position: number): number {
    return this.#use().readSync(buffer, position);
  }

  size(): number {
    return this.#use().size();
  }

  truncate(length: number): void {
    const file = this.#use();
    this.#changes++;
    file.truncate(length);
  }

  syncData(): Promise<void> {
    return this.#sync((file) => file.syncData());
  }

  startSync(done: (error: unknown) => void): void {
    const changes = this.#changes;
    startSync(this.#use(), (error) => {
      this.#syncEnded(error === null ? changes : 0);
      done(error);
    });
    this.#syncBegan();
  }

  syncDataNow(): boolean {
    const isSynced = this.#use().syncDataNow?.() ?? false;
    if (isSynced) this.#synced = this.#changes;
    return isSynced;
  }

  sync(): Promise<void> {
    return this.#sync((file) => file.sync());
  }

  close(): void {
    this.#isClosed = true;
    this.#file?.close();
    this.#file = null;
    this.files.closed(this);
  }

  #use(): DiskFile {
    if (this.#isClosed) throw new StorageError("io", `${this.path}: the file is closed`);
    this.#isUsed = true;
    return this.#file ?? this.wake();
  }

  async #sync(call: (file: DiskFile) => Promise<void>): Promise<void> {
    const file = this.#use();
    const changes = this.#changes;
    let synced = 0;
    this.#syncBegan();
    try {
      await call(file);
      synced = changes;
    } finally {
      this.#syncEnded(synced);
    }
  }

  #syncBegan(): void {
    this.#busy++;
    this.files.syncs.pending++;
  }

  /** `changes`: how many of the file's changes the fsync has covered. */
  #syncEnded(changes: number): void {
    this.#synced = Math.max(this.#synced, changes);
    this.#busy--;
    this.files.syncs.pending--;
    this.files.syncs.completed++;
  }
}
