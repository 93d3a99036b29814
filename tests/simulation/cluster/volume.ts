// A broker's disk across its restarts, with latency and faults. Unsynced data survives a crash of
// the process and stays unsynced; a process that has died changes nothing.

import { SimulatedCrash, SimulatedDisk, StorageError } from "@felix/storage";
import type { CrashShape, Disk, DiskFile } from "@felix/storage";
import { sleep } from "../../support/poll.ts";
import { currentProcess } from "./scheduler.ts";

export const DATA_DIRECTORY = "/data";

export class Volume {
  /** The volume's contents; replace this disk only while the broker is down. */
  disk = new SimulatedDisk();
  /** The volume size reported to the broker; `null` if it cannot measure free space. */
  sizeBytes: number | null = null;
  /** Bytes of the volume used by other programs. */
  otherBytes = 0;
  /** Milliseconds of extra latency for every fsync and asynchronous read. */
  slowMs = 0;
  /** While true, fsyncs and asynchronous reads hang. */
  isHung = false;
  /** Probability that a change or sync fails with EIO, or that a read meets a bad page. */
  failureRate = 0;
  /** Called before each change that the broker makes. */
  beforeChange: (() => void) | null = null;
  /** Bytes that the broker has asked to read. */
  readBytes = 0;
  readonly #syncMs: number;

  constructor(syncMs: number) {
    this.#syncMs = syncMs;
  }

  /** An independent copy of all files as they are now. */
  snapshot(): SimulatedDisk {
    const copy = this.disk.afterCrash({ names: "kept", data: "lost" });
    for (const path of this.disk.paths()) copy.setBytes(path, this.disk.bytes(path));
    return copy;
  }

  /** Restores a snapshot and marks it as restored, following docs/operations.md. */
  restore(backup: SimulatedDisk): void {
    this.disk = backup;
    backup.open(`${DATA_DIRECTORY}/restored`, "create").close();
    this.disk = this.snapshot();
  }

  /** Simulates a power loss, discarding unsynced changes according to `shape`. */
  losePower(shape: CrashShape): void {
    this.disk = this.disk.afterCrash(shape);
  }

  /** Ends the failures. With `isEvicted`, what failed fsyncs left in the page cache is gone. */
  mend(isEvicted: boolean): void {
    this.failureRate = 0;
    for (const path of this.disk.paths()) this.disk.makeUnreadable(path, null);
    if (isEvicted) this.disk.dropCache();
  }

  /** The disk as the calling process sees it. */
  mount(): Disk {
    const { disk } = this;
    const process = currentProcess()!;
    const wait = async (typicalMs: number): Promise<void> => {
      const delayMs = (typicalMs + this.slowMs) * (0.5 + Math.random());
      await new Promise<void>((resolve) => process.after(delayMs, resolve));
      while (this.isHung) await sleep(100);
    };
    // Syncs complete in order, so that a late one never replaces durable contents with older data.
    let lastSync: Promise<unknown> = Promise.resolve();
    disk.beforeSync = async () => {
      await (lastSync = Promise.all([lastSync, wait(this.#syncMs)]).then(() => {}));
    };
    disk.beforeOperation = () => {
      if (currentProcess() !== process) return;
      this.beforeChange?.();
      if (process.isDead) throw new SimulatedCrash("write");
      if (Math.random() < this.failureRate) throw new StorageError("io", "simulated EIO");
    };
    disk.beforeRead = (path, position, length) => {
      this.readBytes += length;
      if (this.failureRate === 0 || currentProcess() !== process) return;
      if (Math.random() >= this.failureRate) return;
      const start = position + Math.floor(Math.random() * length);
      disk.makeUnreadable(path, { start, end: start + 1, failures: 1 });
    };
    const withSlowReads = (file: DiskFile): DiskFile => {
      const read = file.read.bind(file);
      file.read = (buffer, position) => read(buffer, position).finally(() => wait(0.1));
      return file;
    };
    return {
      open: (path, mode) => withSlowReads(disk.open(path, mode)),
      list: (path) => disk.list(path),
      fileSize: (path) => disk.fileSize(path),
      makeDirectory: (path) => disk.makeDirectory(path),
      space: () => {
        if (this.sizeBytes === null) return undefined;
        const usedBytes = disk.paths().reduce((sum, path) => sum + disk.fileSize(path)!, 0);
        return { bytes: this.sizeBytes, freeBytes: this.sizeBytes - usedBytes - this.otherBytes };
      },
      rename: (from, to) => disk.rename(from, to),
      unlink: (path) => disk.unlink(path),
      removeDirectory: (path) => disk.removeDirectory(path),
      syncDirectory: (path) => wait(this.#syncMs).then(() => disk.syncDirectory(path)),
      lock: () => ({ release: () => {} }),
      holder: () => "",
    };
  }
}
