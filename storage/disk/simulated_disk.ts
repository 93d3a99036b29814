// An in-memory disk that tracks written and synced data separately, so that a test can simulate a
// power loss after any operation, a full disk or an I/O error. It is deterministic: the test
// supplies time and randomness.

import { StorageError } from "../storage_error.ts";
import type { Disk, DiskFile, DiskLock, OpenMode } from "./disk.ts";
import { contentOf, SimulatedFile, surviving } from "./simulated_file.ts";
import type { BadRange, Content, DataShape, FileHost } from "./simulated_file.ts";

/** A mutating disk operation, and thus a possible crash point. */
export type DiskOperation =
  | "create"
  | "write"
  | "truncate"
  | "sync"
  | "rename"
  | "unlink"
  | "makeDirectory"
  | "removeDirectory"
  | "syncDirectory";

/** A simulated power loss, thrown by the interrupted operation and all later ones. */
export class SimulatedCrash extends Error {
  override readonly name = "SimulatedCrash";

  constructor(readonly operation: DiskOperation) {
    super(`power was lost before a ${operation}`);
  }
}

/** How a power loss affects unsynced changes. */
export interface CrashShape {
  /** Whether creates, renames and unlinks since the last directory sync survive. */
  readonly names: "lost" | "kept";
  readonly data: DataShape;
}

/** Every combination of power-loss outcomes. */
export const CRASH_SHAPES: readonly CrashShape[] = (["lost", "kept"] as const).flatMap((names) =>
  (["lost", "kept", "torn", "zeroed", "sized"] as const).map((data) => ({ names, data }))
);

/** A failure to inject. */
export interface Fault {
  readonly operation: DiskOperation;
  readonly code: "io" | "full";
  /** Number of bytes that a write stores before it fails. */
  readonly afterBytes?: number;
}

/** A disk in memory. */
export class SimulatedDisk implements Disk, FileHost {
  /** Maximum total size of all files. */
  capacityBytes = Infinity;
  /** Maximum bytes accepted by one write. */
  maxWriteBytes = Infinity;
  /** Maximum bytes returned by one read. */
  maxReadBytes = Infinity;
  /** Called before each call but a read; may throw, or inject a fault with `fail`. */
  beforeCall: ((call: DiskOperation | "lookup") => void) | null = null;
  /** Called before `length` bytes are read, e.g. to `makeUnreadable` some of them. */
  beforeRead: ((path: string, position: number, length: number) => void) | null = null;
  /** Awaited before a file's sync takes effect. */
  beforeSync: (() => Promise<void>) | null = null;
  /** Called by every file sync, to advance test time. `isNow`: the sync is blocking. */
  onSync: ((isNow: boolean) => void) | null = null;
  /** Called before each mutating operation, e.g. to inspect `afterCrash` at that point. */
  beforeOperation: (() => void) | null = null;
  /** Number of mutating operations so far. */
  operations = 0;
  /** Number of the last operation before the crash. */
  #lastOperation = Infinity;
  #crashed: SimulatedCrash | null = null;
  #faults: Fault[] = [];
  #names = new Map<string, Content>();
  #durableNames = new Map<string, Content>();
  #directories = new Set<string>(["/"]);
  readonly #locks = new Map<string, string>();

  /** Schedules a power loss after `operations` more operations; `Infinity` for never. */
  crashAfter(operations: number): void {
    this.#lastOperation = this.operations + operations;
  }

  /** Whether the power loss has occurred. */
  get crashed(): boolean {
    return this.#crashed !== null;
  }

  /** Fails the next operation of the fault's kind. Faults queue in order. */
  fail(fault: Fault): void {
    this.#faults.push(fault);
  }

  /** Gives a file a range that cannot be read, also after a power loss; `null` removes it. */
  makeUnreadable(path: string, range: BadRange | null): void {
    const content = this.#names.get(path);
    if (content !== undefined) content.bad = range;
  }

  /** Evicts the clean pages from the page cache, so that what a failed sync left there is gone. */
  dropCache(): void {
    for (const content of this.#names.values()) {
      if (content.hasUnwritten) content.bytes = surviving(content, "kept");
    }
  }

  /** The disk as the next process would find it after a kill now: unsynced changes stay so. */
  afterKill(): SimulatedDisk {
    const after = new SimulatedDisk();
    const copies = new Map<Content, Content>();
    const copy = ([path, content]: [string, Content]): [string, Content] => {
      if (!copies.has(content)) copies.set(content, { ...content, pending: [...content.pending] });
      return [path, copies.get(content)!];
    };
    after.#names = new Map([...this.#names].map(copy));
    after.#durableNames = new Map([...this.#durableNames].map(copy));
    after.#directories = new Set(this.#directories);
    return after;
  }

  /** The disk as a restart would find it after a power loss now. */
  afterCrash(shape: CrashShape): SimulatedDisk {
    const after = new SimulatedDisk();
    const names = shape.names === "kept" ? this.#names : this.#durableNames;
    for (const [path, content] of names) {
      after.#put(path, contentOf(surviving(content, shape.data), content.bad));
    }
    after.#directories = new Set(this.#directories);
    return after;
  }

  /** Bytes of a file as they are now. */
  bytes(path: string): Uint8Array {
    return this.#content(path).bytes.slice();
  }

  /** Creates or replaces a file durably. */
  setBytes(path: string, bytes: Uint8Array): void {
    this.#put(path, contentOf(bytes.slice()));
  }

  #put(path: string, content: Content): void {
    this.#names.set(path, content);
    this.#durableNames.set(path, content);
  }

  /** Paths of all files, sorted. */
  paths(): string[] {
    return [...this.#names.keys()].sort();
  }

  open(path: string, mode: OpenMode): DiskFile {
    this.#alive("create");
    const known = this.#names.get(path);
    if (mode !== "create") {
      this.beforeCall?.("lookup");
      return new SimulatedFile(path, this.#content(path), this);
    }
    if (known !== undefined) throw new StorageError("io", `creating ${path}: EEXIST`);
    if (!this.#directories.has(parentOf(path))) {
      throw new StorageError("io", `creating ${path}: ENOENT`);
    }
    this.step("create");
    const content = contentOf(new Uint8Array(0));
    this.#names.set(path, content);
    return new SimulatedFile(path, content, this);
  }

  list(path: string): string[] | null {
    this.beforeCall?.("lookup");
    if (!this.#directories.has(path)) return null;
    const names: string[] = [];
    for (const paths of [this.#names.keys(), this.#directories]) {
      for (const other of paths) {
        if (other === "/" || !isIn(path, other)) continue;
        names.push(other.slice(other.lastIndexOf("/") + 1));
      }
    }
    return names.sort();
  }

  fileSize(path: string): number | null {
    this.beforeCall?.("lookup");
    return this.#names.get(path)?.bytes.length ?? null;
  }

  async makeDirectory(path: string): Promise<void> {
    if (this.#directories.has(path)) return;
    await this.makeDirectory(parentOf(path));
    this.step("makeDirectory");
    this.#directories.add(path);
  }

  rename(from: string, to: string): void {
    if (this.#directories.has(from)) return this.#moveDirectory(from, to);
    const content = this.#content(from);
    this.step("rename");
    this.#names.delete(from);
    this.#names.set(to, content);
  }

  #moveDirectory(from: string, to: string): void {
    this.step("rename");
    this.#directories.delete(from);
    this.#directories.add(to);
    for (const names of [this.#names, this.#durableNames]) {
      for (const [path, content] of [...names].filter(([path]) => parentOf(path) === from)) {
        names.delete(path);
        names.set(to + path.slice(from.length), content);
      }
    }
  }

  unlink(path: string): void {
    this.#content(path);
    this.step("unlink");
    this.#names.delete(path);
  }

  removeDirectory(path: string): void {
    if (!this.#directories.has(path) || this.list(path)!.length > 0) {
      throw new StorageError("io", `removing ${path}: not an empty directory`);
    }
    this.step("removeDirectory");
    this.#directories.delete(path);
    for (const file of this.#durableNames.keys()) {
      if (isIn(path, file)) this.#durableNames.delete(file);
    }
  }

  async syncDirectory(path: string): Promise<void> {
    this.step("syncDirectory");
    await null;
    for (const file of this.#durableNames.keys()) {
      if (isIn(path, file)) this.#durableNames.delete(file);
    }
    for (const [file, content] of this.#names) {
      if (isIn(path, file)) this.#durableNames.set(file, content);
    }
  }

  lock(path: string, owner: string): DiskLock | null {
    if (this.#locks.has(path)) return null;
    if (!this.#names.has(path)) this.setBytes(path, new Uint8Array(0));
    this.#locks.set(path, owner);
    return { release: () => this.#locks.delete(path) };
  }

  holder(path: string): string {
    return this.#locks.get(path) ?? "";
  }

  /** Counts an operation, throwing any crash or fault that is due. For `SimulatedFile`. */
  step(operation: DiskOperation): void {
    this.#alive(operation);
    this.beforeOperation?.();
    this.beforeCall?.(operation);
    if (this.operations >= this.#lastOperation) {
      this.#crashed = new SimulatedCrash(operation);
      throw this.#crashed;
    }
    this.operations++;
    const fault = this.takeFault(operation, false);
    if (fault !== null) throw new StorageError(fault.code, `a simulated ${operation} failed`);
  }

  /** Removes and returns the next fault for `operation`. For `SimulatedFile`. */
  takeFault(operation: DiskOperation, partial: boolean): Fault | null {
    const at = this.#faults.findIndex((fault) =>
      fault.operation === operation && (fault.afterBytes !== undefined) === partial
    );
    return at < 0 ? null : this.#faults.splice(at, 1)[0]!;
  }

  /** Remaining capacity in bytes. For `SimulatedFile`. */
  roomBytes(): number {
    if (this.capacityBytes === Infinity) return Infinity;
    let used = 0;
    for (const content of new Set(this.#names.values())) used += content.bytes.length;
    return this.capacityBytes - used;
  }

  #alive(operation: DiskOperation): void {
    if (this.#crashed !== null) throw new SimulatedCrash(operation);
  }

  #content(path: string): Content {
    const content = this.#names.get(path);
    if (content === undefined) throw new StorageError("io", `${path}: ENOENT`);
    return content;
  }
}

/** Whether `directory` is the parent of `path`. Avoids allocation: simulations call it often. */
function isIn(directory: string, path: string): boolean {
  if (directory === "/") return path.lastIndexOf("/") === 0;
  const { length } = directory;
  return path[length] === "/" && !path.includes("/", length + 1) && path.startsWith(directory);
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}
