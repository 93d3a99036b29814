// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { CacheChange, CacheCondition, KeyFilter, WatchResult,
  WatchStart } from "../a769997/storage.ts";
import type { CacheLimit, CounterLog, LogCommitter, PrivateSpend, VersionedValue,
  WriteResult } from "../df9b334/storage.ts";
import type { KeyRange, PrivateAllocate, PrivateReplayed } from "../baf0b31/storage.ts";
import type { ReserveStatus } from "../8a08cea/storage.ts";

export type DiskReserve = Kept<now.DiskReserve, { borrow: (bytes: number) => boolean;
  check: (bytes: number, isFollower?: boolean) => void; evictableBytes: number;
  measure: () => ReserveStatus | null; missingBytes: number; repay: (bytes: number) => void;
  spareBytes: () => number; status: ReserveStatus | null }>;
export type CacheLog = Kept<now.CacheLog, { allocate: PrivateAllocate | undefined;
  applied: (target: number) => Promise<void>; base: number;
  beginClear: (prefix: string) => Promise<void>;
  changes: (from: number, until: number) => Promise<{ changes: Array<CacheChange>; next: number }>;
  checkSpace: (bytes: number) => void;
  clear: (keys: ReadonlyArray<string>, prefix: string) => Promise<number>;
  close: () => Promise<void>; compacted: () => Promise<void>; compactions: number;
  copyBelow: (cut: number, spend: PrivateSpend) => Promise<void>;
  copyBytesBelow: (cut: number, spend: PrivateSpend) => Promise<number>;
  countRead: (key: string, isHit: boolean) => void;
  delete: (key: string, nowMs: number) => Promise<Uint8Array<ArrayBufferLike> | null>;
  deleteIf: (key: string, version: number, nowMs: number) => Promise<WriteResult>;
  entries: (range?: KeyRange) => IterableIterator<now.CacheEntry, DeclaredAny, DeclaredAny>;
  entryOf: (key: string) => now.CacheEntry | undefined;
  erase: (key: string) => Promise<WriteResult>;
  evictEntry: (entry: now.CacheEntry) => Promise<boolean>; evicted: number;
  find: (key: string, nowMs: number) => now.CacheEntry | null;
  firstState: (filter: KeyFilter, nowMs: number) => Unexported<"ValuePages">; frontier: number;
  generations: now.Generations; get: (key: string,
  nowMs: number) => Promise<VersionedValue | null>;
  getInOrder: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  holdsBelow: (cut: number) => boolean; isCurrent: (__0: now.CacheEntry) => boolean;
  isReadBelow: (cut: number) => boolean;
  keysWith: (prefix: string, nowMs: number) => Iterable<string, DeclaredAny, DeclaredAny> | null;
  label: string; missVersion: (key: string, nowMs: number) => null | number;
  newKeyRefusal: () => now.StorageError; notify: (change: CacheChange) => void;
  observe: (observer: PrivateReplayed) => void; packedKeyBytes: number;
  projection: Unexported<"Projection">;
  put: (key: string, value: Uint8Array<ArrayBufferLike>, ttlMs: null | number,
  nowMs: number) => Promise<number>;
  putIf: (key: string, value: Uint8Array<ArrayBufferLike>, ttlMs: null | number,
  condition: CacheCondition | null, nowMs: number) => Promise<WriteResult>;
  readersGone: () => Promise<unknown>; reads: { hits: number; misses: number };
  refusesNewKeys: boolean; remove: (key: string, bytes: number) => void;
  replace: (entry: now.CacheEntry, value: Uint8Array<ArrayBufferLike>) => void;
  setLimit: (limit: CacheLimit | null) => void; size: number; sizes: { liveBytes: number;
  logBytes: number }; snapshots: Unexported<"IndexSnapshots"> | null;
  sortedKeys: (range: { after?: string | undefined;
  prefix: string }, nowMs: number) => Iterable<string, DeclaredAny, DeclaredAny>;
  staged: Map<string, Unexported<"CacheWrite">>; sweep: (nowMs: number, max: number) => number;
  touch: (key: string, ttlMs: null | number, nowMs: number) => Promise<boolean>;
  valueOf: (entry: now.CacheEntry) =>
  Promise<Uint8Array<ArrayBufferLike>> | Uint8Array<ArrayBufferLike>;
  valuesAt: (entries: ReadonlyArray<now.CacheEntry>) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; valuesOf: (keys: ReadonlyArray<string>) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; versions: null | {
  hasVersion: (hash: number, version: number) => boolean;
  withVersion: (hash: number, version: number) => now.CacheEntry | undefined };
  watch: (filter: KeyFilter, start: WatchStart, budgetBytes: number) => WatchResult;
  watches: number }>;
export type CacheEnvironment = Named<now.CacheEnvironment, { compactionFloorBytes?: number;
  isClockTrusted?: () => boolean; isUncounted?: (key: string) => boolean;
  keys?: KeyMemory | undefined; nowMs: () => number;
  onCompactionFailed: (label: string, error: unknown) => void;
  onPut?: ((bytes: number) => void) | undefined; pace: now.Throttle;
  packed?: { allocate: PrivateAllocate }; snapshotFloorRecords?: number; values: now.ValueMemory }>;
export type AcceptsCacheEnvironment = Kept<CacheEnvironment, now.CacheEnvironment>;
export type CacheWatch = Kept<now.CacheWatch, { behind: boolean; close: () => void;
  currentValues: number; end: () => void; ended: boolean; fetch: () => Promise<void>;
  matches: (key: string) => boolean; missed: null | number; neededFrom: number;
  offer: (change: CacheChange) => void; onClose: (() => void) | null; onReady: (() => void) | null;
  pageBytes: number; progress: null | number; queued: number; resnapshot: boolean;
  restart: null | number; resumeOffset: number; take: () => CacheChange | undefined }>;
export type CounterEnvironment = Named<now.CounterEnvironment, { compactionFloorBytes?: number;
  keys?: KeyMemory | undefined; onCompactionFailed: (label: string, error: unknown) => void;
  pace: now.Throttle }>;
export type AcceptsCounterEnvironment = Kept<CounterEnvironment, now.CounterEnvironment>;
export type KeyMemory = Named<now.KeyMemory, { advice?: string; budgetBytes: number;
  heap?: KeyMemory; review?: () => void; usedBytes: number }>;
export type AcceptsKeyMemory = Kept<KeyMemory, now.KeyMemory>;
export type Throttle = Kept<now.Throttle, { follow: (bytes: number) => void;
  rest: (signal: AbortSignal) => Promise<void>;
  spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
export type Pace = Kept<now.Pace, { follow: (bytes: number) => void;
  rest: (signal: AbortSignal) => Promise<void>;
  spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  CacheLog: { follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog;
    open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: PrivateReplayed,
    committer?: LogCommitter) => Promise<now.CacheLog> };
  CounterLog: { follow: (log: now.SegmentLog, environment: CounterEnvironment) => now.CounterLog;
    open: (log: now.SegmentLog, environment: CounterEnvironment) => Promise<now.CounterLog> };
  Throttle: new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
    signal: AbortSignal) => Promise<void>) => now.Throttle;
  Pace: new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
    signal: AbortSignal) => Promise<void>) => now.Throttle;
}>;
