// A file of the simulated disk: its bytes in the page cache, its fsynced bytes, and the changes in
// between. A sync makes durable exactly the writes that preceded it. It fails as on Linux: after a
// failed sync those writes can still be read, but no later sync stores them.

import { StorageError } from "../storage_error.ts";
import type { DiskFile } from "./disk.ts";

/** A change that is not durable yet. */
export type PendingChange =
  | { readonly kind: "write"; readonly position: number; readonly bytes: Uint8Array }
  | { readonly kind: "truncate"; readonly length: number }
  /** What a failed sync leaves of a write: the file is at least this long. */
  | { readonly kind: "extend"; readonly length: number };

/** Bytes `[start, end)` of a file that the device cannot read. */
export interface BadRange {
  readonly start: number;
  readonly end: number;
  /** How many more reads fail; `Infinity` until the range is written again. */
  readonly failures: number;
}

/** A file's contents. What an array shows never changes, so disks may share the arrays. */
export interface Content {
  bytes: Uint8Array;
  /** The fsynced bytes. */
  durable: Uint8Array;
  /** The changes that turn `durable` into `bytes`, unless `hasUnwritten`. */
  pending: PendingChange[];
  /** Whether a failed sync has left bytes that are only in the page cache. */
  hasUnwritten: boolean;
  bad: BadRange | null;
}

/** A file whose `bytes` are all durable. */
export function contentOf(bytes: Uint8Array, bad: BadRange | null = null): Content {
  return { bytes, durable: bytes, pending: [], hasUnwritten: false, bad };
}

/**
 * What a power loss does to unsynced data. `lost`: none survives. `kept`: all survives. `torn`:
 * half of the last write is lost. `zeroed`: the last write is zeroes from its next sector on.
 * `sized`: the file size survives but every write is zeroes. Writing stored bytes again does not
 * harm them.
 */
export type DataShape = "lost" | "kept" | "torn" | "zeroed" | "sized";

const SECTOR_BYTES = 512;

/** A file's bytes after a power loss. */
export function surviving({ durable, pending }: Content, shape: DataShape): Uint8Array {
  if (shape === "lost") return durable;
  let bytes = durable;
  for (const [at, change] of pending.entries()) {
    if (change.kind !== "write") bytes = apply(bytes, change);
    else {
      const changing = withoutStored(bytes, change);
      bytes = apply(bytes, damaged(changing, shape, at === pending.length - 1));
    }
  }
  return bytes;
}

type Write = Extract<PendingChange, { kind: "write" }>;

/** A write without its first bytes that are stored already. */
function withoutStored(stored: Uint8Array, { kind, position, bytes }: Write): Write {
  let same = 0;
  while (same < bytes.length && stored[position + same] === bytes[same]) same++;
  return { kind, position: position + same, bytes: bytes.subarray(same) };
}

function damaged(change: Write, shape: DataShape, last: boolean): PendingChange {
  const { kind, position, bytes } = change;
  if (shape === "sized") return { kind, position, bytes: new Uint8Array(bytes.length) };
  if (!last || shape === "kept") return change;
  if (shape === "torn") return { kind, position, bytes: bytes.subarray(0, bytes.length >> 1) };
  const zeroed = bytes.slice();
  const sector = Math.ceil((position + 1) / SECTOR_BYTES) * SECTOR_BYTES;
  return { kind, position, bytes: zeroed.fill(0, Math.min(sector - position, bytes.length)) };
}

function apply(bytes: Uint8Array, change: PendingChange): Uint8Array {
  if (change.kind === "truncate") return bytes.slice(0, change.length);
  if (change.kind === "extend") {
    return apply(bytes, { kind: "write", position: change.length, bytes: new Uint8Array(0) });
  }
  const end = change.position + change.bytes.length;
  const changed = change.position >= bytes.length
    ? extended(bytes, end)
    : copied(bytes, Math.max(bytes.length, end));
  changed.set(change.bytes, change.position);
  return changed;
}

/** Buffers with spare capacity, and how much of each is visible through some file's contents. */
const usedBytes = new WeakMap<ArrayBufferLike, number>();
/** A shorter file is copied, which costs less than tracking its buffer. */
const MIN_SPARE_BYTES = 4096;

/** A copy of `bytes`, followed by zeroes up to `length`. */
function copied(bytes: Uint8Array, length: number): Uint8Array {
  if (length < MIN_SPARE_BYTES) {
    const copy = new Uint8Array(length);
    copy.set(bytes);
    return copy;
  }
  const copy = new Uint8Array(new ArrayBuffer(length + (length >> 2)), 0, length);
  copy.set(bytes);
  usedBytes.set(copy.buffer, length);
  return copy;
}

/** `bytes`, followed by zeroes that no other array sees, so that appends take linear time. */
function extended(bytes: Uint8Array, length: number): Uint8Array {
  const { buffer } = bytes;
  const isLongest = usedBytes.get(buffer) === bytes.length;
  if (!isLongest || length > buffer.byteLength) return copied(bytes, length);
  usedBytes.set(buffer, length);
  return new Uint8Array(buffer, 0, length);
}

/** The part of the simulated disk that its files use. */
export interface FileHost {
  /** Counts an operation, throwing any crash or fault that is due. */
  step(operation: "write" | "truncate" | "sync"): void;
  /** Removes and returns the next partial-write fault. */
  takeFault(
    operation: "write",
    partial: true,
  ): { readonly code: "io" | "full"; readonly afterBytes?: number } | null;
  /** Bytes that may still be written. */
  roomBytes(): number;
  /** Maximum bytes accepted by one write. */
  readonly maxWriteBytes: number;
  /** Maximum bytes returned by one read. */
  readonly maxReadBytes: number;
  /** Called before each read. */
  readonly beforeRead: ((path: string, position: number, length: number) => void) | null;
  /** Awaited before a sync takes effect. */
  readonly beforeSync: (() => Promise<void>) | null;
  /** Called by every sync, to advance test time. */
  readonly onSync: ((isNow: boolean) => void) | null;
}

export class SimulatedFile implements DiskFile {
  #open = true;

  /** Opened by `SimulatedDisk.open`. */
  constructor(
    readonly path: string,
    readonly content: Content,
    readonly disk: FileHost,
  ) {}

  write(bytes: Uint8Array, start: number, end: number, position: number): number {
    this.#check();
    this.disk.step("write");
    const fault = this.disk.takeFault("write", true);
    const capacity = this.disk.roomBytes() + Math.max(0, this.content.bytes.length - position);
    const max = Math.min(
      end - start,
      this.disk.maxWriteBytes,
      capacity,
      fault?.afterBytes ?? Infinity,
    );
    const written = Math.max(0, max);
    if (written > 0) {
      this.#change({ kind: "write", position, bytes: bytes.slice(start, start + written) });
    }
    if (fault !== null) throw new StorageError(fault.code, "a simulated write failed");
    if (capacity < end - start) throw new StorageError("full", "the simulated disk is full");
    return written;
  }

  read(buffer: Uint8Array, position: number): Promise<number> {
    return Promise.try(() => this.readSync(buffer, position));
  }

  readSync(buffer: Uint8Array, position: number): number {
    this.#check();
    const { content, disk, path } = this;
    const length = Math.min(buffer.length, content.bytes.length - position);
    if (length <= 0) return 0;
    disk.beforeRead?.(path, position, length);
    let end = position + Math.min(length, disk.maxReadBytes);
    const { bad } = content;
    // A read returns the bytes before a bad range. Only one that starts within it fails.
    if (bad !== null && position < bad.start) end = Math.min(end, bad.start);
    else if (bad !== null && position < bad.end) {
      content.bad = bad.failures > 1 ? { ...bad, failures: bad.failures - 1 } : null;
      throw new StorageError("io", `reading ${path}: EIO`);
    }
    const bytes = content.bytes.subarray(position, end);
    buffer.set(bytes);
    return bytes.length;
  }

  size(): number {
    return this.content.bytes.length;
  }

  truncate(length: number): void {
    this.#check();
    this.disk.step("truncate");
    this.#change({ kind: "truncate", length });
  }

  syncData(): Promise<void> {
    return this.sync();
  }

  syncDataNow(): boolean {
    this.#check();
    if (this.disk.beforeSync !== null) return false;
    this.disk.onSync?.(true);
    this.#store(this.content.bytes, this.content.pending.at(-1));
    return true;
  }

  async sync(): Promise<void> {
    this.#check();
    const { bytes, pending } = this.content;
    const last = pending.at(-1);
    await this.disk.beforeSync?.();
    this.disk.onSync?.(false);
    this.#store(bytes, last);
  }

  close(): void {
    this.#open = false;
  }

  /** Ends a sync that began when the file held `bytes`, after the change `last`. */
  #store(bytes: Uint8Array, last: PendingChange | undefined): void {
    const { content } = this;
    const { pending } = content;
    const count = last === undefined ? 0 : pending.indexOf(last) + 1;
    try {
      this.disk.step("sync");
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      for (const [at, change] of pending.slice(0, count).entries()) {
        if (change.kind !== "write") continue;
        pending[at] = { kind: "extend", length: change.position + change.bytes.length };
        content.hasUnwritten = true;
      }
      throw error;
    }
    if (count === 0) return;
    const covered = pending.splice(0, count);
    content.durable = content.hasUnwritten ? covered.reduce(apply, content.durable) : bytes;
  }

  #change(change: Exclude<PendingChange, { kind: "extend" }>): void {
    const { content } = this;
    content.bytes = apply(content.bytes, change);
    content.pending.push(change);
    const { bad } = content;
    if (bad === null) return;
    const isReplaced = change.kind === "truncate"
      ? change.length <= bad.start
      : change.position <= bad.start && change.position + change.bytes.length >= bad.end;
    if (isReplaced) content.bad = null;
  }

  #check(): void {
    if (!this.#open) throw new StorageError("io", `${this.path}: the file is closed`);
  }
}
