// A file descriptor reserved for when the process reaches its open-file limit. It is held only
// while a file may need it, and lent for one synchronous call at a time, so one is enough.

import { closeSync, openSync } from "node:fs";

/** Reserves a slot in the process's descriptor table by holding a directory open. */
export class SpareDescriptor {
  #descriptor: number | null = null;
  #users = 0;

  /** Registers an open file in `directory` that may later need the spare descriptor. */
  join(directory: string): void {
    this.#users++;
    this.#take(directory);
  }

  /** Unregisters a closed file; frees the spare descriptor if no other file may need it. */
  leave(): void {
    if (--this.#users === 0) this.#free();
  }

  /** Runs `call`, which may open one file of `directory` and has to close it again. */
  lend<Result>(directory: string, call: () => Result): Result {
    this.#free();
    try {
      return call();
    } finally {
      this.#take(directory);
    }
  }

  #take(directory: string): void {
    try {
      this.#descriptor ??= openSync(directory, "r");
    } catch {
      // No descriptor is free; the next `join` tries again.
    }
  }

  #free(): void {
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
  }
}
