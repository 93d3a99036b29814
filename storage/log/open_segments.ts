// A store's LRU cache of segment files open for reading, with their indexes. A file in use is never
// closed, so active reads may exceed the limit; otherwise descriptors and index memory stay bounded
// however long a log is.

import type { Disk, DiskFile } from "../disk/disk.ts";
import type { SparseIndex } from "../format/sparse_index.ts";
import { BlockCache } from "./keys/block_cache.ts";
import { PrefixIndexes } from "./keys/prefix_index.ts";

export interface OpenSegment {
  readonly file: DiskFile;
  /** The index of a sealed segment, loaded on first use. */
  index: SparseIndex | null;
}

interface OpenFile extends OpenSegment {
  users: number;
  /** Close the file when its last reader finishes. */
  dropped: boolean;
}

/** An LRU cache of open segment files, by path. */
export class OpenSegments {
  /** The parts of key indexes that are in memory. */
  readonly keyBlocks: BlockCache = new BlockCache();
  readonly prefixes: PrefixIndexes = new PrefixIndexes();
  readonly #files = new Map<string, OpenFile>();

  readonly #limit: number | (() => number);

  /** Caches at most `limit` idle files. */
  constructor(readonly disk: Disk, limit: number | (() => number) = 256) {
    this.#limit = limit;
  }

  get limit(): number {
    return typeof this.#limit === "number" ? this.#limit : this.#limit();
  }

  get size(): number {
    return this.#files.size;
  }

  /** Runs `read` with the file at `path`, opening it if necessary. */
  async use<Result>(path: string, read: (open: OpenSegment) => Promise<Result>): Promise<Result> {
    const open = this.#files.get(path) ??
      { file: this.disk.open(path, "read"), index: null, users: 0, dropped: false };
    this.#files.delete(path);
    this.#files.set(path, open);
    open.users++;
    try {
      return await read(open);
    } finally {
      open.users--;
      if (open.dropped && open.users === 0) open.file.close();
      this.#trim();
    }
  }

  /** Evicts a file that is about to be removed or written. */
  drop(path: string): void {
    const open = this.#files.get(path);
    if (open === undefined) return;
    this.#files.delete(path);
    open.dropped = true;
    if (open.users === 0) open.file.close();
  }

  #trim(): void {
    const { limit } = this;
    for (const [path, open] of this.#files) {
      if (this.#files.size <= limit) return;
      if (open.users > 0) continue;
      this.#files.delete(path);
      open.file.close();
    }
  }
}
