// The file operations of a backup directory, behind an interface so that tests can interrupt,
// damage and fill it. Rule: a lock ends with its process, however that ends.

import { randomBytes } from "node:crypto";
import * as fs from "node:fs/promises";
import process from "node:process";

/** A file that is open for reading. */
export type FileReader = Pick<Deno.FsFile, "read" | typeof Symbol.dispose>;
/** A file that is open for appending. */
export type FileWriter = Pick<Deno.FsFile, "write" | "syncData" | "close">;

/** A file system. A write to a full one throws an error with the code `ENOSPC`. */
export interface Volume {
  /** The names in a directory; none if it is missing. */
  list(path: string): Promise<string[]>;
  /** The size of a file; -1 if it is missing. */
  size(path: string): Promise<number>;
  /** The text of a file; `null` if it is missing. */
  readText(path: string): Promise<string | null>;
  /** Opens a file; `null` if it is missing. */
  read(path: string): Promise<FileReader | null>;
  /** Opens a file, and creates it if needed. */
  append(path: string): Promise<FileWriter>;
  /** Replaces a file atomically with fsynced text. */
  replace(path: string, text: string): Promise<void>;
  truncate(path: string, bytes: number): Promise<void>;
  /** Deletes a file, if it exists. */
  remove(path: string): Promise<void>;
  makeDirectory(path: string): Promise<void>;
  syncDirectory(path: string): Promise<void>;
  /** Locks a file exclusively, and creates it if needed; `null` if it is locked already. */
  tryLock(path: string): Promise<Disposable | null>;
  /** Waits for an exclusive lock on a file, and creates it if needed. */
  lock(path: string): Promise<Disposable>;
  /** Waits for a shared lock, which needs no write access; `null` if the file is missing. */
  share(path: string): Promise<Disposable | null>;
  /** Random bytes in hexadecimal, for names that are never used twice. */
  uniqueName(bytes: number): string;
}

/** The machine's file system. */
export const LOCAL_VOLUME: Volume = {
  list: (path) => orElse(fs.readdir(path), []),
  size: async (path) => (await orElse(fs.stat(path), null))?.size ?? -1,
  readText: (path) => orElse(fs.readFile(path, "utf8"), null),
  // `Deno.open` reads and writes on another thread, which `node:fs` in Deno does not.
  read: (path) => orElse(Deno.open(path), null),
  append: (path) => Deno.open(path, { append: true, create: true, mode: 0o600 }),
  async replace(path, text) {
    {
      await using file = await fs.open(`${path}.tmp`, "w", 0o600);
      await file.writeFile(text);
      await file.sync();
    }
    await fs.rename(`${path}.tmp`, path);
  },
  truncate: (path, bytes) => fs.truncate(path, bytes),
  remove: (path) => fs.rm(path, { force: true }),
  makeDirectory: async (path) => void await fs.mkdir(path, { recursive: true, mode: 0o700 }),
  async syncDirectory(path) {
    if (process.platform === "win32") return;
    await using directory = await fs.open(path);
    await directory.sync();
  },
  async tryLock(path) {
    const file = await Deno.open(path, { create: true, write: true });
    if (await file.tryLock(true)) return file;
    file.close();
    return null;
  },
  async lock(path) {
    const file = await Deno.open(path, { create: true, write: true });
    await file.lock(true);
    return file;
  },
  async share(path) {
    const file = await orElse(Deno.open(path), null);
    // A file system without locks must still restore. No command writes to it, or prunes it.
    await file?.lock(false).catch(() => {});
    return file;
  },
  uniqueName: (bytes) => randomBytes(bytes).toString("hex"),
};

/** The result of a file operation, or `absent` if the file does not exist. */
async function orElse<Result, Absent>(work: Promise<Result>, absent: Absent) {
  try {
    return await work;
  } catch (error) {
    if ((error as { code?: unknown }).code === "ENOENT") return absent;
    throw error;
  }
}
