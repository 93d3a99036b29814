// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { CacheChange, CacheCondition, FormatKind, KeyFilter, LogKind, LogSettings,
  RetentionPolicy, VersionedValue, WatchResult, WatchStart,
  WriteResult } from "../a769997/storage.ts";
import type { CounterLog, UnopenedLog } from "../8a08cea/storage.ts";
import type { KeyRange, PrivateAllocate, PrivateEvict, PrivateReplayed, RetentionGuard,
  ScrubLimits } from "../baf0b31/storage.ts";
import type { LogCommitter, StoreOptions } from "../f3f60c3/storage.ts";
import type { LogRecord, ShardKey } from "../55b7a79/storage.ts";
import type { ShardLayout } from "../9c3673e/storage.ts";

export type KeyTable = Kept<now.KeyTable, { add: (key: string) => number; clear: () => void;
  copyRows: () => Unexported<"KeyRows">; drop: (row: number) => void; dropAll: () => void;
  find: (key: string) => number; get: (row: number, column: number) => number;
  hold: (row: number, value: Uint8Array<ArrayBufferLike>, costBytes: number) => void;
  isBefore: (row: number, key: string) => boolean; isIn: (row: number, range: KeyRange) => boolean;
  keyAt: (row: number) => string; keyBytes: number; remove: (row: number) => void;
  set: (row: number, column: number, number: number) => void; size: number;
  sortedKeys: (__0: { after?: string | undefined;
  prefix: string }, nowMs: number, isWanted: (row: number) => boolean) => Iterable<string,
  DeclaredAny, DeclaredAny>; sweepOrder: (nowMs: number) => void; use: (row: number) => void;
  valueAt: (row: number) => Uint8Array<ArrayBufferLike> | null }>;
export type CacheLog = Kept<now.CacheLog, { allocate: PrivateAllocate | undefined;
  applied: (target: number) => Promise<void>; base: number;
  changes: (from: number, until: number) => Promise<{ changes: Array<CacheChange>; next: number }>;
  close: () => Promise<void>; compacted: () => Promise<void>; compactions: number;
  copyBelow: (cut: number, spend: (bytes: number) => Promise<void>) => Promise<void>;
  delete: (key: string, nowMs: number) => Promise<Uint8Array<ArrayBufferLike> | null>;
  deleteIf: (key: string, version: number, nowMs: number) => Promise<WriteResult>;
  entries: (range?: KeyRange) => IterableIterator<now.CacheEntry, DeclaredAny, DeclaredAny>;
  entryOf: (key: string) => now.CacheEntry | undefined;
  erase: (key: string) => Promise<WriteResult>;
  find: (key: string, nowMs: number) => now.CacheEntry | null; frontier: number;
  generations: now.Generations; get: (key: string,
  nowMs: number) => Promise<VersionedValue | null>;
  getInOrder: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  holdsBelow: (cut: number) => boolean; isCurrent: (__0: now.CacheEntry) => boolean; label: string;
  missVersion: (key: string, nowMs: number) => null | number;
  notify: (change: CacheChange) => void; observe: (observer: PrivateReplayed) => void;
  projection: Unexported<"Projection">;
  put: (key: string, value: Uint8Array<ArrayBufferLike>, ttlMs: null | number,
  nowMs: number) => Promise<number>;
  putIf: (key: string, value: Uint8Array<ArrayBufferLike>, ttlMs: null | number,
  condition: CacheCondition | null, nowMs: number) => Promise<WriteResult>;
  readersGone: () => Promise<unknown>; refusesNewKeys: boolean;
  remove: (key: string, bytes: number) => void;
  replace: (entry: now.CacheEntry, value: Uint8Array<ArrayBufferLike>) => void; size: number;
  sizes: { liveBytes: number; logBytes: number }; snapshots: Unexported<"IndexSnapshots"> | null;
  sortedKeys: (range: { after?: string | undefined;
  prefix: string }, nowMs: number) => Iterable<string, DeclaredAny, DeclaredAny>;
  staged: Map<string, Unexported<"CacheWrite">>; sweep: (nowMs: number, max: number) => number;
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
  isClockTrusted?: () => boolean; keys?: KeyMemory | undefined; nowMs: () => number;
  onCompactionFailed: (label: string, error: unknown) => void; pace: now.Throttle;
  packed?: { allocate: PrivateAllocate }; snapshotFloorRecords?: number; values: now.ValueMemory }>;
export type AcceptsCacheEnvironment = Kept<CacheEnvironment, now.CacheEnvironment>;
export type CounterEnvironment = Named<now.CounterEnvironment, { compactionFloorBytes?: number;
  keys?: KeyMemory | undefined; onCompactionFailed: (label: string, error: unknown) => void;
  pace: now.Throttle }>;
export type AcceptsCounterEnvironment = Kept<CounterEnvironment, now.CounterEnvironment>;
export type KeyMemory = Named<now.KeyMemory, { budgetBytes: number; heap?: KeyMemory;
  usedBytes: number }>;
export type AcceptsKeyMemory = Kept<KeyMemory, now.KeyMemory>;
export type CorruptionError = Kept<now.CorruptionError, { code: StorageCode; kind: FormatKind;
  label: string; name: "CorruptionError"; position: number; segment: number }>;
export type OffsetMismatchError = Kept<now.OffsetMismatchError, { code: StorageCode;
  expected: number; name: "OffsetMismatchError"; tail: number }>;
export type StorageError = Kept<now.StorageError, { code: StorageCode; name: string }>;
export type TrimmedError = Kept<now.TrimmedError, { code: StorageCode; name: "TrimmedError";
  oldest: number; requested: number }>;
export type StorageCode = Grown<now.StorageCode,
  "below_commit" | "busy" | "closed" | "corruption" | "full" | "invalid_config" | "invalid_range" |
  "io" | "key_memory" | "locked" | "offset_mismatch" | "outside_log" | "stale_generation" |
  "sync_failed" | "too_large" | "trimmed">;
export type AcceptsStorageCode = Kept<StorageCode, now.StorageCode>;
export type LogStore = Kept<now.LogStore, { checkpoint: () => Promise<void>;
  close: () => Promise<void>; closeLog: (kind: LogKind, key: ShardKey) => Promise<void>;
  counters: now.StorageCounters; damagedLogs: number;
  directories: (withRemains?: boolean) => Generator<string, DeclaredAny, DeclaredAny>;
  directoryOf: (kind: LogKind, key: ShardKey) => string;
  find: (kind: LogKind, key: ShardKey) => now.SegmentLog | null; flush: () => Promise<void>;
  guardOf: ((key: ShardKey, log: now.SegmentLog,
  policy?: RetentionPolicy) => RetentionGuard) | null;
  has: (kind: LogKind, key: ShardKey) => boolean;
  isDamaged: (kind: LogKind, key: ShardKey) => boolean;
  layoutOf: (kinds: ReadonlyArray<LogKind>, key: ShardKey) => now.StoredLayout;
  logs: Array<now.SegmentLog>; onRetained: (() => void) | null;
  openLog: (kind: LogKind, key: ShardKey, retention?: RetentionPolicy) => Promise<now.SegmentLog>;
  policyOf: ((key: ShardKey, log: now.SegmentLog,
  policy: RetentionPolicy) => Promise<RetentionPolicy>) | null;
  receiveLog: (kind: LogKind, key: ShardKey, base: number,
  retention: RetentionPolicy) => Promise<now.IncomingLog>;
  removeLog: (kind: LogKind, key: ShardKey) => Promise<void>; replicas: now.ReplicaInventory;
  reserve: now.DiskReserve; retain: (byAge?: boolean) => Promise<void>;
  retentionOf: (kind: LogKind, key: ShardKey) => RetentionPolicy | null;
  scrub: (limits: ScrubLimits, nowMs: number) => Promise<void>;
  setAside: (kind: LogKind, key: ShardKey) => Promise<string>;
  setRetention: (kind: LogKind, key: ShardKey, retention: RetentionPolicy) => void;
  settings: LogSettings; syncs: { completed: number; pending: number };
  verify: () => Promise<Array<UnopenedLog>> }>;
export type StoredLayout = Kept<now.StoredLayout, {
  claim: (wanted: ShardLayout) => Promise<ShardLayout | null>;
  hides: (stored: ShardLayout, wanted: ShardLayout, isKeyed: (record: LogRecord,
  log: number) => boolean) => Promise<boolean>; record: (layout: ShardLayout) => Promise<void>;
  recorded: () => ShardLayout | null }>;
type ModuleValues = Kept<typeof now, {
  KeyTable: new (columns: number, values: now.HeldValues, evict: PrivateEvict) => now.KeyTable;
  CacheLog: { follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog;
    open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: PrivateReplayed,
    committer?: LogCommitter) => Promise<now.CacheLog> };
  CounterLog: { follow: (log: now.SegmentLog, environment: CounterEnvironment) => now.CounterLog;
    open: (log: now.SegmentLog, environment: CounterEnvironment) => Promise<now.CounterLog> };
  CorruptionError: new (kind: FormatKind, label: string, segment: number, position: number,
    detail?: string) => now.CorruptionError;
  OffsetMismatchError: new (label: string, expected: number,
    tail: number) => now.OffsetMismatchError;
  StorageError: new (code: StorageCode, message: string,
    options?: ErrorOptions) => now.StorageError;
  TrimmedError: new (label: string, requested: number, oldest: number) => now.TrimmedError;
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
}>;
