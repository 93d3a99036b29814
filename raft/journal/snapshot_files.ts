// A member's snapshot files, named by their last entry (spec/raft.md §3, §5.7). A file gets its
// final name only after it is fsynced. A member starts from the newest snapshot in its journal, or
// from an older one only if the journal has every entry after it.

import { crc32, readWhole, StorageError, writeFileSynced } from "@felix/storage";
import type { Disk } from "@felix/storage";
import type { Position } from "../core/entry.ts";
import type { Snapshot } from "../core/journal_record.ts";
import { RaftError } from "../raft_error.ts";
import { decodeSnapshot } from "../snapshot/format.ts";
import type { JournalState } from "./fold.ts";
import type { SnapshotReference } from "./record_codec.ts";

const UNFINISHED = ".tmp";

function fileName({ index, term }: Position): string {
  return `${`${index}`.padStart(20, "0")}-${`${term}`.padStart(20, "0")}.snap`;
}

export function referenceTo({ index, term, configuration, bytes }: Snapshot): SnapshotReference {
  const checksum = crc32(bytes, 0, bytes.length);
  return { index, term, configuration, fileBytes: bytes.length, checksum };
}

/** The snapshot files in one directory, which is created on first use. */
export class SnapshotFiles {
  constructor(readonly disk: Disk, readonly directory: string) {}

  /** File names of the complete snapshots, oldest first. */
  get names(): string[] {
    return (this.disk.list(this.directory) ?? []).filter((name) => !name.endsWith(UNFINISHED));
  }

  /** Removes temporary files left by a crash. */
  removeUnfinished(): void {
    for (const name of this.disk.list(this.directory) ?? []) {
      if (name.endsWith(UNFINISHED)) this.disk.unlink(`${this.directory}/${name}`);
    }
  }

  /** Makes a snapshot durable; on a full disk the partial file is removed. */
  async store(snapshot: Snapshot): Promise<void> {
    const { disk, directory } = this;
    const path = `${directory}/${fileName(snapshot)}`;
    const unfinished = path + UNFINISHED;
    await disk.makeDirectory(directory);
    try {
      await writeFileSynced(disk, unfinished, snapshot.bytes);
    } catch (error) {
      const left = error instanceof StorageError && disk.fileSize(unfinished) !== null;
      if (left) disk.unlink(unfinished);
      throw error;
    }
    disk.rename(unfinished, path);
    await disk.syncDirectory(directory);
  }

  /** Removes all files except those of `retained`; a failed removal is retried on the next call. */
  removeOthers(retained: readonly (Position | null)[]): void {
    const names = retained.map((position) => position === null ? "" : fileName(position));
    try {
      for (const name of this.names) {
        if (!names.includes(name)) this.disk.unlink(`${this.directory}/${name}`);
      }
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    }
  }

  /** Loads the snapshot to start from; throws `corrupt` if none is usable. */
  async load(state: JournalState): Promise<Snapshot | null> {
    const newest = state.snapshot;
    if (newest === null) return null;
    const newestName = fileName(newest);
    const found = await this.#read(newestName);
    if (found !== null) {
      const { fileBytes, checksum } = referenceTo(found);
      if (fileBytes === newest.fileBytes && checksum === newest.checksum) return found;
    }
    for (const name of this.names.filter((other) => other < newestName).reverse()) {
      const older = await this.#read(name);
      if (older !== null && holdsEntriesAfter(state, older)) return older;
    }
    const reason = "is corrupt, and the journal does not go back to an older one";
    throw new RaftError("corrupt", `the snapshot ${this.directory}/${newestName} ${reason}`);
  }

  /** Reads a snapshot; `null` if it is missing, corrupt or does not match its name. */
  async #read(name: string): Promise<Snapshot | null> {
    const bytes = await readWhole(this.disk, `${this.directory}/${name}`);
    if (bytes === null) return null;
    try {
      const snapshot = decodeSnapshot(bytes);
      return fileName(snapshot) === name ? snapshot : null;
    } catch (error) {
      if (error instanceof RaftError) return null;
      throw error;
    }
  }
}

function holdsEntriesAfter({ before, entries }: JournalState, { index, term }: Position): boolean {
  const entry = index === before.index ? before : entries[index - before.index - 1];
  return entry?.term === term;
}
