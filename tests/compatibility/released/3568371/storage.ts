// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BodyPage, BodyShape, LogPage, LogRecord, PrivateNewRecords, RunPage, ShardKey,
  Trim } from "../55b7a79/storage.ts";
import type { CacheChange, CacheCondition, FsyncMode, KeyFilter, LogKind, PlannedCut,
  RetentionPolicy, StagedAppend, WatchResult, WatchStart } from "../a769997/storage.ts";
import type { CacheLimit, LogCommitter, PrivateSpend, VersionedValue,
  WriteResult } from "../df9b334/storage.ts";
import type { Disk, PrivateDone, PrivateSharedFsyncOptions } from "../f3f60c3/storage.ts";
import type { KeyMemory } from "../9825f81/storage.ts";
import type { KeyRange, PrivateAllocate, PrivateReplayed, RetentionGuard,
  ScrubLimits } from "../baf0b31/storage.ts";
import type { PrivateDirectoryPlan, ReadLimits } from "../9c3673e/storage.ts";
import type { RecordColumns, ReserveSettings, UnopenedLog } from "../8a08cea/storage.ts";

export type SegmentLog = Kept<now.SegmentLog, {
  append: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend>;
  areReplicasFull: boolean; base: number; beginGeneration: (generation: number) => Promise<number>;
  bytes: number; bytesFrom: (offset: number) => number;
  checkSpace: (bytes: number, isFollower?: boolean) => void; close: () => Promise<void>;
  commit: (__0: { next: number }, isAlone?: boolean) => Promise<void>; durable: number;
  erasure: Unexported<"Erasure"> | null; eventsEnd: number; failure: now.StorageError | null;
  flush: () => Promise<number>; generations: now.Generations; isFollowing: boolean;
  isOverfull: boolean; isSettled: boolean; isSynced: boolean; label: string;
  landmarks: { commit: number; trim: Trim | null }; loop: Unexported<"WriteLoop">;
  measureErasure: (nowMs: number) => number; newestMicros: number; nextChange: () => Promise<void>;
  oldestSegment: { bytes: number; next: number };
  onAppend: ((first: number, records: now.RecordRun) => void) | null; payloadBytes: number;
  pick: (offsets: ReadonlyArray<number>) => Promise<Array<LogRecord>>;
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
  segments: number; settled: () => Promise<void>;
  sizeIfAbove: (offset: number, minBytes: number) => Promise<number>;
  snapshot: () => now.LogSnapshot; snapshotFile: Unexported<"SnapshotFile">;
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
export type LogSettings = Named<now.LogSettings, { eraseWithinMicros?: number; fsync: FsyncMode;
  indexSpacingBytes: number; maxRecordsPerRead: number; repairChecksumTail: boolean;
  segmentBytes: number; verifyAllOnOpen: boolean }>;
export type AcceptsLogSettings = Kept<LogSettings, now.LogSettings>;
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
  harmlessRecords: number; holdsBelow: (cut: number) => boolean;
  isCurrent: (__0: now.CacheEntry) => boolean; isReadBelow: (cut: number) => boolean;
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
  tidy: (() => void) | null; touch: (key: string, ttlMs: null | number,
  nowMs: number) => Promise<boolean>;
  valueOf: (entry: now.CacheEntry) =>
  Promise<Uint8Array<ArrayBufferLike>> | Uint8Array<ArrayBufferLike>;
  valuesAt: (entries: ReadonlyArray<now.CacheEntry>) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; valuesOf: (keys: ReadonlyArray<string>) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; versions: null | {
  hasVersion: (hash: number, version: number) => boolean;
  withVersion: (hash: number, version: number) => now.CacheEntry | undefined };
  watch: (filter: KeyFilter, start: WatchStart, budgetBytes: number) => WatchResult;
  watches: number }>;
export type CacheEnvironment = Named<now.CacheEnvironment, { bookkeepingKey?: string;
  compactionFloorBytes?: number; isClockTrusted?: () => boolean;
  isUncounted?: (key: string) => boolean; keys?: KeyMemory | undefined; nowMs: () => number;
  onCompactionFailed: (label: string, error: unknown) => void;
  onPut?: ((bytes: number) => void) | undefined; pace: now.Throttle;
  packed?: { allocate: PrivateAllocate }; snapshotFloorRecords?: number; values: now.ValueMemory }>;
export type AcceptsCacheEnvironment = Kept<CacheEnvironment, now.CacheEnvironment>;
export type LogStore = Kept<now.LogStore, { checkpoint: () => Promise<void>;
  close: () => Promise<void>; closeLog: (kind: LogKind, key: ShardKey) => Promise<void>;
  counters: now.StorageCounters; damagedLogs: number;
  directories: (withRemains?: boolean) => Generator<string, DeclaredAny, DeclaredAny>;
  directoryOf: (kind: LogKind, key: ShardKey) => string;
  find: (kind: LogKind, key: ShardKey) => now.SegmentLog | null; flush: () => Promise<void>;
  guardOf: ((key: ShardKey, log: now.SegmentLog,
  policy?: RetentionPolicy) => RetentionGuard) | null;
  has: (kind: LogKind, key: ShardKey) => boolean;
  isDamaged: (kind: LogKind, key: ShardKey) => boolean; lateErasure: LateErasure | null;
  layoutOf: (kinds: ReadonlyArray<LogKind>, key: ShardKey) => now.StoredLayout;
  logs: Array<now.SegmentLog>; mayHaveRecords: (kind: LogKind, key: ShardKey) => boolean;
  measureErasure: (nowMs: number) => void; onRetained: (() => void) | null;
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
export type LateErasure = Named<now.LateErasure, { label: string; overdueMs: number }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk;
  fsyncOf?: { "dead-letters"?: FsyncMode; caches?: FsyncMode; counters?: FsyncMode;
  groups?: FsyncMode; streams?: FsyncMode }; mayUseReserve?: (key: ShardKey) => boolean;
  nowMicros: () => number; owner: null | string; reserve?: ReserveSettings; root: string;
  settings?: { eraseWithinMicros?: number; fsync?: FsyncMode; indexSpacingBytes?: number;
  maxRecordsPerRead?: number; repairChecksumTail?: boolean; segmentBytes?: number;
  verifyAllOnOpen?: boolean }; sharedFsync?: PrivateSharedFsyncOptions | undefined;
  warn?: (what: string) => void }>;
export type AcceptsStoreOptions = Kept<StoreOptions, now.StoreOptions>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_LOG_SETTINGS: LogSettings;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  CacheLog: { follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog;
    open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: PrivateReplayed,
    committer?: LogCommitter) => Promise<now.CacheLog> };
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
}>;
