// One file descriptor put by for the moment in which the process may open no more. Rules: it is
// held only while a file may need it, and it is lent for one synchronous call, so one is enough.

import { closeSync, openSync } from "node:fs";

/** A place in the process's table of descriptors, kept by holding a directory open. */
export class SpareDescriptor {
  #descriptor: number | null = null;
  #users = 0;

  /** A file in `directory` may need it from now on. */
  join(directory: string): void {
    this.#users++;
    this.#take(directory);
  }

  /** That file is closed. */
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
      // None is free: the next file that is opened tries again.
    }
  }

  #free(): void {
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
  }
}
