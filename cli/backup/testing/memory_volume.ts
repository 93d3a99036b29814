// The files of the backup model: a volume of limited size with file locks, which loses what was not
// fsynced when the power fails.

import { basename, dirname } from "node:path";
import type { Volume } from "../volume.ts";
import type { Process } from "./process.ts";

interface File {
  bytes: Uint8Array;
  syncedBytes: number;
  readers: number;
  isLocked: boolean;
}

/** Called just before a command changes a file. */
export interface Observer {
  replacing(path: string, text: string): void;
  removing(path: string): void;
}

export class MemoryVolume {
  readonly files = new Map<string, File>();
  capacityBytes = Infinity;
  #names = 0;

  get usedBytes(): number {
    return this.files.values().reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  losePower(): void {
    for (const file of this.files.values()) file.bytes = file.bytes.subarray(0, file.syncedBytes);
  }

  /** The volume as `process` uses it. */
  of(process: Process, observer: Observer): Volume {
    const { files } = this;
    const step = <Result>(work: () => Result) => process.step(work);
    const lock = (unlock: () => void): Disposable => {
      const release = () => void (process.locks.delete(release) && unlock());
      process.locks.add(release);
      return { [Symbol.dispose]: release };
    };
    const tryLock = (path: string) =>
      step(() => {
        const file = this.#open(path);
        if (file.isLocked || file.readers > 0) return null;
        file.isLocked = true;
        return lock(() => file.isLocked = false);
      });
    return {
      list: (path) =>
        step(() =>
          [...files.keys()].filter((at) => dirname(at) === path).map((at) => basename(at))
        ),
      size: (path) => step(() => files.get(path)?.bytes.length ?? -1),
      readText: (path) =>
        step(() => files.has(path) ? new TextDecoder().decode(files.get(path)!.bytes) : null),
      read: (path) =>
        step(() => {
          const file = files.get(path);
          let position = 0;
          const read = (into: Uint8Array) => {
            const chunk = file!.bytes.subarray(position, position + Math.min(into.length, 500));
            into.set(chunk);
            position += chunk.length;
            return chunk.length || null;
          };
          return file ? { read: (into) => step(() => read(into)), [Symbol.dispose]() {} } : null;
        }),
      append: (path) =>
        step(() => {
          const file = this.#open(path);
          const write = (bytes: Uint8Array) => {
            const part = bytes.subarray(0, this.#spareBytes(1));
            const joined = new Uint8Array(file.bytes.length + part.length);
            joined.set(file.bytes);
            joined.set(part, file.bytes.length);
            file.bytes = joined;
            return part.length;
          };
          return {
            write: (bytes) => step(() => write(bytes)),
            syncData: () => step(() => void (file.syncedBytes = file.bytes.length)),
            close() {},
          };
        }),
      replace: (path, text) =>
        step(() => {
          const bytes = new TextEncoder().encode(text);
          this.#spareBytes(bytes.length);
          observer.replacing(path, text);
          files.delete(path);
          Object.assign(this.#open(path), { bytes, syncedBytes: bytes.length });
        }),
      truncate: (path, length) =>
        step(() => {
          const file = files.get(path);
          if (file) file.bytes = file.bytes.subarray(0, length);
          if (file) file.syncedBytes = Math.min(file.syncedBytes, length);
        }),
      remove: (path) => step(() => void (observer.removing(path), files.delete(path))),
      makeDirectory: () => process.step(),
      syncDirectory: () => process.step(),
      tryLock,
      async lock(path) {
        for (;;) {
          const held = await tryLock(path);
          if (held !== null) return held;
        }
      },
      async share(path) {
        const file = await step(() => files.get(path));
        if (file === undefined) return null;
        const join = () => file.isLocked ? null : (file.readers++, lock(() => file.readers--));
        for (;;) {
          const held = await step(join);
          if (held !== null) return held;
        }
      },
      uniqueName: (bytes) => (++this.#names).toString(16).padStart(2 * bytes, "0"),
    };
  }

  #open(path: string): File {
    const empty = { bytes: new Uint8Array(), syncedBytes: 0, readers: 0, isLocked: false };
    if (!this.files.has(path)) this.files.set(path, empty);
    return this.files.get(path)!;
  }

  #spareBytes(neededBytes: number): number {
    const spare = this.capacityBytes - this.usedBytes;
    if (spare >= neededBytes) return spare;
    throw Object.assign(new Error("No space left on device"), { code: "ENOSPC" });
  }
}
