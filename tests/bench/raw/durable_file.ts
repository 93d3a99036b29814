// The file of a raw server that acknowledges only fsynced bytes. One sync runs at a time, and
// covers everything written before it began.

import { openSync, promises, writeSync } from "node:fs";

/** An append-only file with group commit. */
export class DurableFile {
  readonly #descriptor: number;
  readonly #file: Promise<promises.FileHandle>;
  #running: Promise<void> = Promise.resolve();
  #next: Promise<void> | null = null;

  /** Creates the file at `path`, or empties it if it exists. */
  constructor(path: string) {
    this.#descriptor = openSync(path, "w");
    this.#file = promises.open(path, "r+");
  }

  /** Appends `bytes`; resolves when they are fsynced. */
  keep(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) at += writeSync(this.#descriptor, bytes, at);
    return this.#next ??= this.#running.then(() => {
      this.#next = null;
      return this.#running = this.#file.then((file) => file.datasync());
    });
  }
}
