// Detects that a replicated log has lost data although it opens without error: a missing directory,
// a truncated or missing segment, or a data directory restored from a backup (spec/storage.md
// §5.8). All state is stored as empty marker files, which earlier releases ignore. A finding is
// made durable before opening the log erases the evidence for it.

import type { Disk } from "./disk/disk.ts";
import { baseMarkerPath, recordedBase } from "./log/metadata/base_marker.ts";
import { BALLOT_FILE } from "./log/metadata/generations.ts";
import { readMark } from "./log/metadata/mark_file.ts";
import { segmentFileName, segmentIds } from "./recovery/directory_view.ts";
import { StorageError } from "./storage_error.ts";

/**
 * Subdirectory of the root with a marker file for each replicated log, and one that records the
 * directory's identity.
 */
const INVENTORY = "replicas";
const IDENTITY = "identity.";
/**
 * Marker file in the root, created by an operator who has restored the data directory. The next
 * start moves it to the inventory.
 */
const RESTORED = "restored";
/** Subdirectory of the root that holds replaced logs, for an operator to inspect. */
const SET_ASIDE = "set-aside";
/** Marker file in a log's directory: the log may lack records that it acknowledged. */
const UNVERIFIED = "unverified";

/** The replicated logs of one root, named by directory. Every method may throw `StorageError`. */
export class ReplicaInventory {
  readonly #disk: Disk;
  readonly #root: string;
  readonly #path: string;
  #creating: Promise<void> | null = null;
  #isRestored = false;

  /** Creates the inventory of `root` without accessing the disk. */
  constructor(disk: Disk, root: string) {
    this.#disk = disk;
    this.#root = root;
    this.#path = `${root}/${INVENTORY}`;
  }

  /** Number of logs in `set-aside/` that an operator has not removed yet. */
  get setAsideLogs(): number {
    return this.#disk.list(`${this.#root}/${SET_ASIDE}`)?.length ?? 0;
  }

  /** Whether an operator has marked the data directory as restored, until `forgetRestore`. */
  get isRestored(): boolean {
    return this.#isRestored;
  }

  /**
   * If the data directory is a file-level copy, or an operator has marked it as restored, marks the
   * replicated logs among `directories` as possibly lacking records. Resolves to their number.
   */
  async detectRestore(directories: Iterable<string>): Promise<number> {
    const recorded = this.#disk.list(this.#path)?.filter((name) => name.startsWith(IDENTITY)) ?? [];
    const foreign = recorded.filter((name) => name !== this.#identity);
    const marker = `${this.#root}/${RESTORED}`;
    const isMarked = this.#exists(marker);
    this.#isRestored = isMarked || this.#exists(`${this.#path}/${RESTORED}`);
    if (foreign.length === 0 && !isMarked) return 0;
    const count = await this.distrust(directories);
    await this.#createInventory();
    for (const name of foreign) await this.#remove(`${this.#path}/${name}`);
    if (isMarked) await this.#create(`${this.#path}/${RESTORED}`);
    await this.#remove(marker);
    return count;
  }

  /** Marks the replicated logs among `directories` as unverified, and resolves to their number. */
  async distrust(directories: Iterable<string>): Promise<number> {
    const logs = [...directories].filter((each) => this.#exists(`${each}/${BALLOT_FILE}`));
    for (const directory of logs) await this.markUnverified(directory);
    return logs.length;
  }

  /** Records that every replica has recovered from a restore. */
  async forgetRestore(): Promise<void> {
    this.#isRestored = false;
    await this.#remove(`${this.#path}/${RESTORED}`);
  }

  /** Whether a log was registered and has not been removed on purpose. */
  has(directory: string): boolean {
    return this.#exists(this.#entryOf(directory));
  }

  /** Before a log is opened: why it may lack its newest records; `null` if there is no sign. */
  async findLostTail(directory: string): Promise<string | null> {
    const names = this.#disk.list(directory) ?? [];
    if (names.includes(UNVERIFIED)) return "it was restored or found incomplete earlier";
    const newest = segmentIds(names).at(-1);
    if (newest === undefined) return this.has(directory) ? "its files are missing" : null;
    const mark = await readMark(this.#disk, directory);
    if (mark === null || mark.segment < newest) return null;
    const bytes = this.#disk.fileSize(`${directory}/${segmentFileName(mark.segment)}`) ?? 0;
    return bytes < mark.syncedBytes ? "it is shorter than what was fsynced" : null;
  }

  /** Throws `corruption` if a log that starts at `base` has lost its oldest segments. */
  checkBase(directory: string, base: number): void {
    const recorded = recordedBase(this.#disk, directory) ?? base;
    if (recorded >= base) return;
    const missing = `offsets ${recorded} to ${base - 1} are missing`;
    const remedy = `if they were removed on purpose, delete the file base.${recorded} and restart`;
    throw new StorageError("corruption", `${directory}: ${missing}; ${remedy}`);
  }

  /** Records that an open log is replicated, and where it starts. */
  async register(directory: string, log: { readonly base: number }): Promise<void> {
    if (recordedBase(this.#disk, directory) === null) {
      await this.#create(baseMarkerPath(directory, log.base));
    }
    if (this.has(directory)) return;
    await this.#createInventory();
    await this.#create(this.#entryOf(directory));
  }

  /** Forgets a log that is removed on purpose. */
  async unregister(directory: string): Promise<void> {
    await this.#remove(this.#entryOf(directory));
  }

  /**
   * Removes the logs' `base.OFFSET` files. Call it after an older release, which does not update
   * them, has used the data directory.
   */
  async forgetBases(directories: Iterable<string>): Promise<void> {
    if (this.#disk.list(this.#path) === null) return;
    for (const directory of directories) {
      const recorded = recordedBase(this.#disk, directory);
      if (recorded !== null) await this.#remove(baseMarkerPath(directory, recorded));
    }
  }

  /** Records that a log may lack records, until `markVerified`. */
  async markUnverified(directory: string): Promise<void> {
    await this.#disk.makeDirectory(directory);
    await this.#create(`${directory}/${UNVERIFIED}`);
  }

  /** Records that a log has caught up with a leader. */
  async markVerified(directory: string): Promise<void> {
    await this.#remove(`${directory}/${UNVERIFIED}`);
  }

  /** Moves a closed log to `set-aside/` and resolves to its new directory. */
  async setAside(directory: string): Promise<string> {
    const parent = `${this.#root}/${SET_ASIDE}`;
    await this.#disk.makeDirectory(parent);
    const target = (count: number): string => `${parent}/${this.#nameOf(directory)}.${count}`;
    let count = 1;
    while (this.#disk.list(target(count)) !== null) count++;
    this.#disk.rename(directory, target(count));
    await this.#disk.syncDirectory(parent);
    await this.#disk.syncDirectory(parentOf(directory));
    return target(count);
  }

  get #identity(): string {
    return IDENTITY + (this.#disk.identityOf?.(this.#path) ?? "");
  }

  #createInventory(): Promise<void> {
    return this.#creating ??= this.#disk.makeDirectory(this.#path)
      .then(() => this.#create(`${this.#path}/${this.#identity}`))
      .catch((error) => {
        this.#creating = null;
        throw error;
      });
  }

  #nameOf(directory: string): string {
    return directory.slice(this.#root.length + 1).replace("/", ".");
  }

  #entryOf(directory: string): string {
    return `${this.#path}/${this.#nameOf(directory)}`;
  }

  #exists(path: string): boolean {
    return this.#disk.fileSize(path) !== null;
  }

  async #create(path: string): Promise<void> {
    if (!this.#exists(path)) this.#disk.open(path, "create").close();
    await this.#disk.syncDirectory(parentOf(path));
  }

  async #remove(path: string): Promise<void> {
    if (!this.#exists(path)) return;
    this.#disk.unlink(path);
    await this.#disk.syncDirectory(parentOf(path));
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}
