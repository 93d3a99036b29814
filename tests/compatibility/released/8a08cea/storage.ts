// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Admission, BatchTag, CrashShape, DiskLock, DiskOperation, Epoch, Fault, FsyncMode,
  LogKind, LogSettings, OfferedBatch, OpenMode, PlannedCut, PrivateOpenBatch,
  PrivateProducerLimits, PrivateProducerSnapshot, ReadLimits, RetentionPolicy,
  StagedAppend } from "../a769997/storage.ts";
import type { BodyPage, BodyShape, LogPage, PrivateDirectoryPlan, PrivateNewRecords,
  PrivateObservedRecord, RecordKind, RunPage, ShardKey, Trim } from "../55b7a79/storage.ts";
import type { CacheLog, Pace, PrivateAllocate, PrivateReplayed, RetentionGuard,
  ScrubLimits } from "../baf0b31/storage.ts";

export type IncomingLog = Kept<now.IncomingLog, {
  complete: (next: number, epochs: ReadonlyArray<Epoch>, generation?: number) => Promise<void>;
  discard: () => Promise<void>; install: () => Promise<void>;
  write: (chunk: Uint8Array<ArrayBufferLike>) => Promise<void> }>;
export type LogSnapshot = Kept<now.LogSnapshot, { base: number; epochs: ReadonlyArray<Epoch>;
  next: number; position: number; read: (maxBytes: number) => Promise<Unexported<"StoredPage">>;
  release: () => void; skipKnown: (next: number, fingerprint: number) => Promise<void> }>;
export type Disk = Named<now.Disk, { fileSize: (path: string) => null | number;
  holder: (path: string) => string; identityOf?: (path: string) => string | undefined;
  keepPrivate?: (path: string) => void; list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>;
  open: (path: string, mode: OpenMode, isHint?: boolean) => DiskFile;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  space?: (path: string) => DiskSpace | undefined; syncDirectory: (path: string) => Promise<void>;
  unlink: (path: string) => void }>;
export type AcceptsDisk = Kept<Disk, now.Disk>;
export type DiskFile = Named<now.DiskFile, { close: () => void;
  read: (buffer: Uint8Array<ArrayBufferLike>, position: number) => Promise<number>;
  readSync: (buffer: Uint8Array<ArrayBufferLike>, position: number) => number; size: () => number;
  sync: () => Promise<void>; syncData: () => Promise<void>; syncDataNow?: () => boolean;
  truncate: (length: number) => void;
  write: (bytes: Uint8Array<ArrayBufferLike>, start: number, end: number,
  position: number) => number; writeInBackground?: (bytes: Uint8Array<ArrayBufferLike>,
  position: number) => Promise<void> }>;
export type AcceptsDiskFile = Kept<DiskFile, now.DiskFile>;
export type DiskSpace = Named<now.DiskSpace, { bytes: number; freeBytes: number }>;
export type AcceptsDiskSpace = Kept<DiskSpace, now.DiskSpace>;
export type DiskReserve = Kept<now.DiskReserve, {
  check: (bytes: number, isFollower?: boolean) => void; measure: () => ReserveStatus | null;
  spareBytes: () => number; status: ReserveStatus | null }>;
export type ReserveSettings = Named<now.ReserveSettings, { bytes: null | number; writers: number }>;
export type AcceptsReserveSettings = Kept<ReserveSettings, now.ReserveSettings>;
export type ReserveStatus = Named<now.ReserveStatus, { bytes: number; freeBytes: number;
  isLow: boolean; reserveBytes: number }>;
export type RealDisk = Kept<now.RealDisk, { fileSize: (path: string) => null | number;
  holder: (path: string) => string; identityOf: (path: string) => string;
  keepPrivate: (path: string) => void; list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>; open: (path: string, mode: OpenMode) => DiskFile;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  space: (path: string) => DiskSpace | undefined; syncDirectory: (path: string) => Promise<void>;
  unlink: (path: string) => void }>;
export type SimulatedDisk = Kept<now.SimulatedDisk, {
  afterCrash: (shape: CrashShape) => now.SimulatedDisk; beforeOperation: (() => void) | null;
  beforeSync: (() => Promise<void>) | null; bytes: (path: string) => Uint8Array<ArrayBufferLike>;
  capacityBytes: number; crashAfter: (operations: number) => void; crashed: boolean;
  fail: (fault: Fault) => void; fileSize: (path: string) => null | number;
  holder: (path: string) => string; list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>; maxWriteBytes: number;
  onSync: ((isNow: boolean) => void) | null; open: (path: string, mode: OpenMode) => DiskFile;
  operations: number; paths: () => Array<string>; removeDirectory: (path: string) => void;
  rename: (from: string, to: string) => void; roomBytes: () => number;
  setBytes: (path: string, bytes: Uint8Array<ArrayBufferLike>) => void;
  step: (operation: DiskOperation) => void; syncDirectory: (path: string) => Promise<void>;
  takeFault: (operation: DiskOperation, partial: boolean) => Fault | null;
  unlink: (path: string) => void }>;
export type RecordColumns = Named<now.RecordColumns, {
  extensions: ReadonlyArray<Uint8Array<ArrayBufferLike> | null> | null;
  kinds: ReadonlyArray<RecordKind> | null; tags: ReadonlyArray<BatchTag> }>;
export type AcceptsRecordColumns = Kept<RecordColumns, now.RecordColumns>;
export type Generations = Kept<now.Generations, {
  accept: (generation: number, leader?: null | string) => Promise<void>; accepted: number;
  accepts: (generation: number, leader?: null | string) => boolean;
  advance: (commit: number) => Promise<void>; checkCut: (offset: number) => void;
  close: () => Promise<void>; commit: number; cut: (offset: number) => Promise<void>;
  floor: number; forget: () => void; history: ReadonlyArray<Epoch>;
  hold: (holds: boolean) => Promise<void>; isLost: boolean; isStale: boolean;
  label: (from: number, epochs: ReadonlyArray<Epoch>) => Promise<void>; latest: Epoch | undefined;
  leader: null | string; of: (offset: number) => null | number; settle: () => Promise<void>;
  state: Unexported<"GenerationsLog"> }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; drop: (path: string) => void;
  limit: number; size: number; use: <Result>(path: string,
  read: (open: Unexported<"OpenSegment">) => Promise<Result>) => Promise<Result> }>;
export type SegmentLog = Kept<now.SegmentLog, {
  append: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend>;
  areReplicasFull: boolean; base: number; beginGeneration: (generation: number) => Promise<number>;
  bytes: number; bytesFrom: (offset: number) => number;
  checkSpace: (bytes: number, isFollower?: boolean) => void; close: () => Promise<void>;
  commit: (__0: { next: number }, isAlone?: boolean) => Promise<void>; durable: number;
  eventsEnd: number; failure: now.StorageError | null; flush: () => Promise<number>;
  generations: now.Generations; isFollowing: boolean; isOverfull: boolean; isSynced: boolean;
  label: string; landmarks: { commit: number; trim: Trim | null }; newestMicros: number;
  nextChange: () => Promise<void>; onAppend: ((first: number,
  records: now.RecordRun) => void) | null; producers: now.ProducerTable | null;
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
  verifyMetadata: () => Promise<void> }>;
export type LogEnvironment = Named<now.LogEnvironment, { counters: now.StorageCounters; disk: Disk;
  encodeBuffer: now.EncodeBuffer; nowMicros: () => number; openSegments: now.OpenSegments;
  pace?: Unexported<"InlineSyncPolicy">; plans?: Map<string, PrivateDirectoryPlan>;
  reserve?: now.DiskReserve; settings: LogSettings; syncPolicy?: Unexported<"InlineSyncPolicy">;
  warn?: (what: string) => void }>;
export type AcceptsLogEnvironment = Kept<LogEnvironment, now.LogEnvironment>;
export type CacheEnvironment = Named<now.CacheEnvironment, { compactionFloorBytes?: number;
  nowMs: () => number; onCompactionFailed: (label: string, error: unknown) => void;
  pace: now.Throttle; packed?: { allocate: PrivateAllocate }; snapshotFloorRecords?: number;
  values: now.ValueMemory }>;
export type AcceptsCacheEnvironment = Kept<CacheEnvironment, now.CacheEnvironment>;
export type CounterLog = Kept<now.CounterLog, {
  add: (key: string, delta: bigint) => Promise<bigint | null>;
  addAt: (key: string, delta: bigint, ttlMs: null | number,
  nowMs: number) => Promise<CounterState | null>; close: () => Promise<void>;
  compacted: () => Promise<void>; compactions: number;
  copyBelow: (cut: number, spend: (bytes: number) => Promise<void>) => Promise<void>;
  delete: (key: string, nowMs: number) => Promise<bigint | null>;
  get: (key: string, nowMs?: number) => bigint | null;
  getInOrder: (key: string, nowMs?: number) => Promise<bigint | null>;
  holdsBelow: (cut: number) => boolean; projection: Unexported<"Projection">;
  readersGone: () => Promise<unknown>; size: number; sweep: (nowMs: number, max: number) => void }>;
export type CounterState = Named<now.CounterState, { expiresAtMs: number; sum: bigint }>;
export type LogCommitter = Named<now.LogCommitter, { commit: (staged: {
  next: number }) => Promise<void>; secure: (next: number) => Promise<void> }>;
export type AcceptsLogCommitter = Kept<LogCommitter, now.LogCommitter>;
export type CompactionEnvironment = Named<now.CompactionEnvironment, {
  compactionFloorBytes?: number; onCompactionFailed: (label: string, error: unknown) => void;
  pace: now.Throttle }>;
export type AcceptsCompactionEnvironment = Kept<CompactionEnvironment, now.CompactionEnvironment>;
export type Throttle = Kept<now.Throttle, { rest: (signal: AbortSignal) => Promise<void>;
  spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
export type RecordSequence = Named<now.RecordSequence, { epoch: number; first: number }>;
export type AcceptsRecordSequence = Kept<RecordSequence, now.RecordSequence>;
export type ProducerTable = Kept<now.ProducerTable, {
  admit: (__0: OfferedBatch, tail: number) => Admission;
  admitRecords: (__0: BatchTag, tail: number, mayResume: boolean) => Admission;
  forgetBelow: (base: number) => void; isEmpty: boolean;
  observe: (offset: number, record: PrivateObservedRecord) => void;
  openBatch: (tail: number) => PrivateOpenBatch | null; size: number;
  snapshot: (asOf: number) => PrivateProducerSnapshot }>;
export type LogStore = Kept<now.LogStore, { close: () => Promise<void>;
  closeLog: (kind: LogKind, key: ShardKey) => Promise<void>; counters: now.StorageCounters;
  damagedLogs: number; directories: () => Generator<string, DeclaredAny, DeclaredAny>;
  directoryOf: (kind: LogKind, key: ShardKey) => string;
  find: (kind: LogKind, key: ShardKey) => now.SegmentLog | null; flush: () => Promise<void>;
  guardOf: ((key: ShardKey, log: now.SegmentLog,
  policy?: RetentionPolicy) => RetentionGuard) | null;
  has: (kind: LogKind, key: ShardKey) => boolean;
  isDamaged: (kind: LogKind, key: ShardKey) => boolean; logs: Array<now.SegmentLog>;
  onRetained: (() => void) | null; openLog: (kind: LogKind, key: ShardKey,
  retention?: RetentionPolicy) => Promise<now.SegmentLog>;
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
export type StoreOptions = Named<now.StoreOptions, { disk: Disk;
  fsyncOf?: { "dead-letters"?: FsyncMode; caches?: FsyncMode; counters?: FsyncMode;
  groups?: FsyncMode; streams?: FsyncMode }; mayUseReserve?: (key: ShardKey) => boolean;
  nowMicros: () => number; owner: null | string; reserve?: ReserveSettings; root: string;
  settings?: { fsync?: FsyncMode; indexSpacingBytes?: number; maxRecordsPerRead?: number;
  repairChecksumTail?: boolean; segmentBytes?: number; verifyAllOnOpen?: boolean };
  warn?: (what: string) => void }>;
export type AcceptsStoreOptions = Kept<StoreOptions, now.StoreOptions>;
export type UnopenedLog = Named<now.UnopenedLog, { directory: string; error: now.StorageError }>;
type ModuleValues = Kept<typeof now, {
  RealDisk: new (os?: string) => now.RealDisk;
  SimulatedDisk: new () => now.SimulatedDisk;
  readWhole: (disk: Disk, path: string) => Promise<Uint8Array<ArrayBufferLike> | null>;
  OpenSegments: new (disk: Disk, limit?: (() => number) | number) => now.OpenSegments;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array<ArrayBufferLike>) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  CacheLog: { follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog;
    open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: PrivateReplayed,
    committer?: LogCommitter) => Promise<now.CacheLog> };
  CounterLog: { follow: (log: now.SegmentLog,
    environment: CompactionEnvironment) => now.CounterLog;
    open: (log: now.SegmentLog, environment: CompactionEnvironment) => Promise<now.CounterLog> };
  localCommitter: (log: now.SegmentLog) => LogCommitter;
  Throttle: new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
    signal: AbortSignal) => Promise<void>) => now.Throttle;
  packSequence: (__0: RecordSequence) => bigint;
  ProducerTable: (new (limits?: PrivateProducerLimits) => now.ProducerTable) & {
    restore: (snapshot: PrivateProducerSnapshot,
    limits?: PrivateProducerLimits) => now.ProducerTable };
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
  ownKeeper: (log: now.SegmentLog) => LogCommitter;
  Pace: new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
    signal: AbortSignal) => Promise<void>) => now.Throttle;
}>;
