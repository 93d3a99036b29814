// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BodyPage, BodyShape, LogPage, PrivateNewRecords, RunPage, ShardKey,
  Trim } from "../55b7a79/storage.ts";
import type { CacheChange, CacheCondition, CrashShape, DiskLock, DiskOperation, Fault, KeyFilter,
  LogKind, LogSettings, OpenMode, PlannedCut, RecoveryPlan, RetentionPolicy, StagedAppend,
  VersionedValue, WatchResult, WatchStart, WriteResult } from "../a769997/storage.ts";
import type { Disk, DiskFile, LogCommitter, PrivateDone,
  StoreOptions } from "../f3f60c3/storage.ts";
import type { KeyRange, PrivateAllocate, PrivateReplayed, RetentionGuard,
  ScrubLimits } from "../baf0b31/storage.ts";
import type { RecordColumns, UnopenedLog } from "../8a08cea/storage.ts";

export type SimulatedDisk = Kept<now.SimulatedDisk, {
  afterCrash: (shape: CrashShape) => now.SimulatedDisk; afterKill: () => now.SimulatedDisk;
  beforeCall: ((call: "lookup" | DiskOperation) => void) | null;
  beforeOperation: (() => void) | null;
  beforeRead: ((path: string, position: number, length: number) => void) | null;
  beforeSync: (() => Promise<void>) | null; bytes: (path: string) => Uint8Array<ArrayBufferLike>;
  capacityBytes: number; crashAfter: (operations: number) => void; crashed: boolean;
  dropCache: () => void; fail: (fault: Fault) => void; fileSize: (path: string) => null | number;
  holder: (path: string) => string; list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>;
  makeUnreadable: (path: string, range: BadRange | null) => void; maxReadBytes: number;
  maxWriteBytes: number; onSync: ((isNow: boolean) => void) | null;
  open: (path: string, mode: OpenMode) => DiskFile; operations: number; paths: () => Array<string>;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  roomBytes: () => number; setBytes: (path: string, bytes: Uint8Array<ArrayBufferLike>) => void;
  step: (operation: DiskOperation) => void; syncDirectory: (path: string) => Promise<void>;
  takeFault: (operation: DiskOperation, partial: boolean) => Fault | null;
  unlink: (path: string) => void }>;
export type BadRange = Named<now.BadRange, { end: number; failures: number; start: number }>;
export type AcceptsBadRange = Kept<BadRange, now.BadRange>;
export type ReadLimits = Named<now.ReadLimits, { maxBytes?: number; maxRecords?: number;
  subjects?: ReadonlyArray<string> | undefined; until?: number }>;
export type AcceptsReadLimits = Kept<ReadLimits, now.ReadLimits>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; drop: (path: string) => void;
  keyBlocks: Unexported<"BlockCache">; limit: number; size: number;
  use: <Result>(path: string, read: (open: Unexported<"OpenSegment">) => Promise<Result>) =>
  Promise<Result> }>;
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
  onAppend: ((first: number, records: now.RecordRun) => void) | null;
  producers: now.ProducerTable | null;
  read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  readFailure: now.StorageError | null;
  readRun: (start: number, limits?: ReadLimits) => Promise<RunPage>;
  readSome: (start: number, limits?: ReadLimits) => Promise<LogPage>; readable: number;
  recovery: { cuts: ReadonlyArray<PlannedCut>; removals: ReadonlyArray<number> };
  reset: (base: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number, guard?: RetentionGuard) => Promise<number>;
  roll: () => Promise<number>; segmentBytes: number; segments: number;
  settled: () => Promise<void>; snapshot: () => now.LogSnapshot;
  snapshotFile: Unexported<"SnapshotFile">;
  stage: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend> | StagedAppend;
  stageBody: (body: Uint8Array<ArrayBufferLike>, count: number, at?: number,
  columns?: RecordColumns) => Promise<StagedAppend> | StagedAppend;
  stageStored: (batch: Unexported<"StoredBatch">) => Promise<StagedAppend> | StagedAppend;
  tail: number; takeWriteFailure: () => now.StorageError | null;
  trimBefore: (offset: number) => Promise<void>; truncate: (offset: number) => Promise<void>;
  verifyMetadata: () => Promise<void>;
  whenCommitted: (next: number, done: PrivateDone, isAlone?: boolean) => void }>;
export type PrivateDirectoryPlan = RecoveryPlan & { isSettled: boolean; syncedBytes?: number };
export type LogEnvironment = Named<now.LogEnvironment, { commitSaves?: { lastMicros: number };
  counters: now.StorageCounters; disk: Disk; encodeBuffer: now.EncodeBuffer;
  loop?: Unexported<"WriteLoop">; nowMicros: () => number; openSegments: now.OpenSegments;
  pace?: Unexported<"InlineSyncPolicy">; plans?: Map<string, PrivateDirectoryPlan>;
  reserve?: now.DiskReserve; settings: LogSettings;
  sharedFsync?: Unexported<"SharedFsync"> | undefined; syncPolicy?: Unexported<"InlineSyncPolicy">;
  warn?: (what: string) => void }>;
export type AcceptsLogEnvironment = Kept<LogEnvironment, now.LogEnvironment>;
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
  readersGone: () => Promise<unknown>; remove: (key: string, bytes: number) => void;
  replace: (entry: now.CacheEntry, value: Uint8Array<ArrayBufferLike>) => void; size: number;
  sizes: { liveBytes: number; logBytes: number }; snapshots: Unexported<"IndexSnapshots"> | null;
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
  isClockTrusted?: () => boolean; nowMs: () => number;
  onCompactionFailed: (label: string, error: unknown) => void; pace: now.Throttle;
  packed?: { allocate: PrivateAllocate }; snapshotFloorRecords?: number; values: now.ValueMemory }>;
export type AcceptsCacheEnvironment = Kept<CacheEnvironment, now.CacheEnvironment>;
export type LogStore = Kept<now.LogStore, { checkpoint: () => Promise<void>;
  close: () => Promise<void>; closeLog: (kind: LogKind, key: ShardKey) => Promise<void>;
  counters: now.StorageCounters; damagedLogs: number;
  directories: () => Generator<string, DeclaredAny, DeclaredAny>;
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
export type ShardLayout = Named<now.ShardLayout, { routing?: string | undefined; shards: number }>;
export type AcceptsShardLayout = Kept<ShardLayout, now.ShardLayout>;
export type StoredLayout = Kept<now.StoredLayout, {
  claim: (wanted: ShardLayout) => Promise<ShardLayout | null>;
  record: (layout: ShardLayout) => Promise<void>; recorded: () => ShardLayout | null }>;
export type ReplicaInventory = Kept<now.ReplicaInventory, {
  checkBase: (directory: string, base: number) => void;
  detectRestore: (directories: Iterable<string, DeclaredAny, DeclaredAny>) => Promise<number>;
  distrust: (directories: Iterable<string, DeclaredAny, DeclaredAny>) => Promise<number>;
  findLostTail: (directory: string) => Promise<null | string>;
  forgetBases: (directories: Iterable<string, DeclaredAny, DeclaredAny>) => Promise<void>;
  forgetRestore: () => Promise<void>; has: (directory: string) => boolean; isRestored: boolean;
  markUnverified: (directory: string) => Promise<void>;
  markVerified: (directory: string) => Promise<void>;
  register: (directory: string, log: { base: number }) => Promise<void>;
  setAside: (directory: string) => Promise<string>; setAsideLogs: number;
  unregister: (directory: string) => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  SimulatedDisk: new () => now.SimulatedDisk;
  OpenSegments: new (disk: Disk, limit?: (() => number) | number) => now.OpenSegments;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  CacheLog: { follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog;
    open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: PrivateReplayed,
    committer?: LogCommitter) => Promise<now.CacheLog> };
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
}>;
