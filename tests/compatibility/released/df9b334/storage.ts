// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BodyPage, BodyShape, LogPage, PrivateNewRecords, RunPage, ShardKey,
  Trim } from "../55b7a79/storage.ts";
import type { CacheChange, CacheCondition, FormatKind, KeyFilter, LogKind, LogSettings, PlannedCut,
  RetentionPolicy, StagedAppend, WatchResult, WatchStart } from "../a769997/storage.ts";
import type { CounterState, RecordColumns, ReserveStatus,
  UnopenedLog } from "../8a08cea/storage.ts";
import type { Disk, PrivateDone, StoreOptions } from "../f3f60c3/storage.ts";
import type { KeyRange, PrivateAllocate, PrivateReplayed, RetentionGuard,
  ScrubLimits } from "../baf0b31/storage.ts";
import type { PrivateDirectoryPlan, ReadLimits } from "../9c3673e/storage.ts";

export type DiskReserve = Kept<now.DiskReserve, { borrow: (bytes: number) => boolean;
  check: (bytes: number, isFollower?: boolean) => void; measure: () => ReserveStatus | null;
  repay: (bytes: number) => void; spareBytes: () => number; status: ReserveStatus | null }>;
export type SegmentLog = Kept<now.SegmentLog, {
  append: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend>;
  areReplicasFull: boolean; base: number; beginGeneration: (generation: number) => Promise<number>;
  bytes: number; bytesFrom: (offset: number) => number;
  checkSpace: (bytes: number, isFollower?: boolean) => void; close: () => Promise<void>;
  commit: (__0: { next: number }, isAlone?: boolean) => Promise<void>; durable: number;
  eventsEnd: number; failure: now.StorageError | null; flush: () => Promise<number>;
  generations: now.Generations; isFollowing: boolean; isOverfull: boolean; isSettled: boolean;
  isSynced: boolean; label: string; landmarks: { commit: number; trim: Trim | null };
  loop: Unexported<"WriteLoop">; newestMicros: number; nextChange: () => Promise<void>;
  oldestSegment: { bytes: number; next: number };
  onAppend: ((first: number, records: now.RecordRun) => void) | null; payloadBytes: number;
  producers: now.ProducerTable | null;
  read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  readFailure: now.StorageError | null;
  readRun: (start: number, limits?: ReadLimits) => Promise<RunPage>;
  readSome: (start: number, limits?: ReadLimits) => Promise<LogPage>; readable: number;
  recovery: { cuts: ReadonlyArray<PlannedCut>; removals: ReadonlyArray<number> };
  reset: (base: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number, guard?: RetentionGuard) => Promise<number>;
  retryCompaction: (() => void) | null; roll: () => Promise<number>; segmentBytes: number;
  segments: number; settled: () => Promise<void>; snapshot: () => now.LogSnapshot;
  snapshotFile: Unexported<"SnapshotFile">;
  stage: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend> | StagedAppend;
  stageBody: (body: Uint8Array<ArrayBufferLike>, count: number, at?: number,
  columns?: RecordColumns) => Promise<StagedAppend> | StagedAppend;
  stageStored: (batch: Unexported<"StoredBatch">) => Promise<StagedAppend> | StagedAppend;
  tail: number; takeWriteFailure: () => now.StorageError | null;
  trimBefore: (offset: number) => Promise<void>; truncate: (offset: number) => Promise<void>;
  verifyMetadata: () => Promise<void>; volume: now.DiskReserve | undefined;
  whenCommitted: (next: number, done: PrivateDone, isAlone?: boolean) => void }>;
export type LogEnvironment = Named<now.LogEnvironment, { commitSaves?: { lastMicros: number };
  compactedOn?: now.DiskReserve; counters: now.StorageCounters; disk: Disk;
  encodeBuffer: now.EncodeBuffer; loop?: Unexported<"WriteLoop">; nowMicros: () => number;
  openSegments: now.OpenSegments; pace?: Unexported<"InlineSyncPolicy">;
  plans?: Map<string, PrivateDirectoryPlan>; reserve?: now.DiskReserve; settings: LogSettings;
  sharedFsync?: Unexported<"SharedFsync"> | undefined; syncPolicy?: Unexported<"InlineSyncPolicy">;
  warn?: (what: string) => void }>;
export type AcceptsLogEnvironment = Kept<LogEnvironment, now.LogEnvironment>;
export type PrivateSpend = (bytes: number) => Promise<void>;
export type CacheLog = Kept<now.CacheLog, { allocate: PrivateAllocate | undefined;
  applied: (target: number) => Promise<void>; base: number;
  changes: (from: number, until: number) => Promise<{ changes: Array<CacheChange>; next: number }>;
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
  find: (key: string, nowMs: number) => now.CacheEntry | null; frontier: number;
  generations: now.Generations; get: (key: string,
  nowMs: number) => Promise<VersionedValue | null>;
  getInOrder: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  holdsBelow: (cut: number) => boolean; isCurrent: (__0: now.CacheEntry) => boolean;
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
  onCompactionFailed: (label: string, error: unknown) => void; pace: now.Throttle;
  packed?: { allocate: PrivateAllocate }; snapshotFloorRecords?: number; values: now.ValueMemory }>;
export type AcceptsCacheEnvironment = Kept<CacheEnvironment, now.CacheEnvironment>;
export type VersionedValue = Named<now.VersionedValue, { expiresAtMs?: number;
  value: Uint8Array<ArrayBufferLike>; version: number }>;
export type CacheWatch = Kept<now.CacheWatch, { behind: boolean; close: () => void;
  currentValues: number; end: () => void; ended: boolean; fetch: () => Promise<void>;
  matches: (key: string) => boolean; missed: null | number; offer: (change: CacheChange) => void;
  onClose: (() => void) | null; onReady: (() => void) | null; progress: null | number;
  queued: number; resnapshot: boolean; restart: null | number; resumeOffset: number;
  take: () => CacheChange | undefined }>;
export type WriteResult = Named<now.WriteResult, { applied: boolean; expiresAtMs?: number;
  value: Uint8Array<ArrayBufferLike> | null; version: null | number }>;
export type CounterLog = Kept<now.CounterLog, {
  add: (key: string, delta: bigint) => Promise<bigint | null>;
  addAt: (key: string, delta: bigint, ttlMs: null | number,
  nowMs: number) => Promise<CounterState | null>; close: () => Promise<void>;
  compacted: () => Promise<void>; compactions: number;
  copyBelow: (cut: number, spend: PrivateSpend) => Promise<void>;
  copyBytesBelow: (cut: number) => Promise<number>;
  delete: (key: string, nowMs: number) => Promise<bigint | null>;
  get: (key: string, nowMs?: number) => bigint | null;
  getInOrder: (key: string, nowMs?: number) => Promise<bigint | null>;
  holdsBelow: (cut: number) => boolean; projection: Unexported<"Projection">;
  readersGone: () => Promise<unknown>; size: number;
  sweep: (nowMs: number, max: number) => number }>;
export type CounterEnvironment = Named<now.CounterEnvironment, { compactionFloorBytes?: number;
  keys?: KeyMemory | undefined; onCompactionFailed: (label: string, error: unknown) => void;
  pace: now.Throttle }>;
export type AcceptsCounterEnvironment = Kept<CounterEnvironment, now.CounterEnvironment>;
export type KeyMemory = Named<now.KeyMemory, { advice?: string; budgetBytes: number;
  heap?: KeyMemory; usedBytes: number }>;
export type AcceptsKeyMemory = Kept<KeyMemory, now.KeyMemory>;
export type LogCommitter = Named<now.LogCommitter, { commit: (staged: {
  next: number }) => Promise<void>; secure: (next: number) => Promise<void>;
  shipped?: (offset: number) => Promise<void> | undefined;
  whenCommitted?: (next: number, done: PrivateDone) => void }>;
export type AcceptsLogCommitter = Kept<LogCommitter, now.LogCommitter>;
export type CacheLimit = Named<now.CacheLimit, { isPinned: (key: string) => boolean;
  maxBytes: number }>;
export type AcceptsCacheLimit = Kept<CacheLimit, now.CacheLimit>;
export type ValueMemory = Kept<now.ValueMemory, { budgetBytes: number; bytes: number;
  drop: (entry: now.CacheEntry) => void; held: now.HeldValues;
  hold: (entry: now.CacheEntry, value: Uint8Array<ArrayBufferLike>) => void;
  makeRoom: (_key: string, value: Uint8Array<ArrayBufferLike>) => null | number;
  resize: (budgetBytes: number) => void; use: (entry: now.CacheEntry) => void }>;
export type CorruptionError = Kept<now.CorruptionError, { code: StorageCode; kind: FormatKind;
  label: string; name: "CorruptionError"; position: number; segment: number }>;
export type OffsetMismatchError = Kept<now.OffsetMismatchError, { code: StorageCode;
  expected: number; name: "OffsetMismatchError"; tail: number }>;
export type StorageError = Kept<now.StorageError, { code: StorageCode; name: string }>;
export type TrimmedError = Kept<now.TrimmedError, { code: StorageCode; name: "TrimmedError";
  oldest: number; requested: number }>;
export type StorageCode = Grown<now.StorageCode,
  "below_commit" | "busy" | "closed" | "corruption" | "full" | "invalid_config" | "invalid_range" |
  "io" | "key_memory" | "locked" | "newer_release" | "offset_mismatch" | "outside_log" |
  "stale_generation" | "sync_failed" | "too_large" | "trimmed">;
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
  retryCompactions: () => void; scrub: (limits: ScrubLimits, nowMs: number) => Promise<void>;
  setAside: (kind: LogKind, key: ShardKey) => Promise<string>;
  setRetention: (kind: LogKind, key: ShardKey, retention: RetentionPolicy) => void;
  settings: LogSettings; syncs: { completed: number; pending: number };
  verify: () => Promise<Array<UnopenedLog>> }>;
export type LogKeeper = Named<now.LogKeeper, { commit: (staged: { next: number }) => Promise<void>;
  secure: (next: number) => Promise<void>; shipped?: (offset: number) => Promise<void> | undefined;
  whenCommitted?: (next: number, done: PrivateDone) => void }>;
export type AcceptsLogKeeper = Kept<LogKeeper, now.LogKeeper>;
type ModuleValues = Kept<typeof now, {
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  CacheLog: { follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog;
    open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: PrivateReplayed,
    committer?: LogCommitter) => Promise<now.CacheLog> };
  CounterLog: { follow: (log: now.SegmentLog, environment: CounterEnvironment) => now.CounterLog;
    open: (log: now.SegmentLog, environment: CounterEnvironment) => Promise<now.CounterLog> };
  localCommitter: (log: now.SegmentLog) => LogCommitter;
  ValueMemory: new (budgetBytes: number) => now.ValueMemory;
  CorruptionError: new (kind: FormatKind, label: string, segment: number, position: number,
    detail?: string) => now.CorruptionError;
  OffsetMismatchError: new (label: string, expected: number,
    tail: number) => now.OffsetMismatchError;
  StorageError: new (code: StorageCode, message: string,
    options?: ErrorOptions) => now.StorageError;
  TrimmedError: new (label: string, requested: number, oldest: number) => now.TrimmedError;
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
  ownKeeper: (log: now.SegmentLog) => LogCommitter;
}>;
