// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BodyPage, BodyShape, LogPage, PrivateDirectoryPlan, PrivateNewRecords, RunPage,
  ShardKey, Trim } from "../55b7a79/storage.ts";
import type { CacheEnvironment, DiskSpace, LogStore, RecordColumns,
  ReserveSettings } from "../8a08cea/storage.ts";
import type { CacheLog, PrivateReplayed, RetentionGuard } from "../baf0b31/storage.ts";
import type { CrashShape, DiskLock, DiskOperation, Epoch, Fault, FsyncMode, LogSettings, OpenMode,
  PlannedCut, ReadLimits, RetentionPolicy, StagedAppend } from "../a769997/storage.ts";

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
  startSync?: (done: (error: unknown) => void) => void; sync: () => Promise<void>;
  syncData: () => Promise<void>; syncDataNow?: () => boolean; truncate: (length: number) => void;
  write: (bytes: Uint8Array<ArrayBufferLike>, start: number, end: number,
  position: number) => number; writeInBackground?: (bytes: Uint8Array<ArrayBufferLike>,
  position: number) => Promise<void> }>;
export type AcceptsDiskFile = Kept<DiskFile, now.DiskFile>;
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
export type Generations = Kept<now.Generations, {
  accept: (generation: number, leader?: null | string) => Promise<void>; accepted: number;
  accepts: (generation: number, leader?: null | string) => boolean;
  advance: (commit: number) => Promise<void>; checkCut: (offset: number) => void;
  close: () => Promise<void>; commit: number; cut: (offset: number) => Promise<void>;
  floor: number; forget: () => void;
  hasAccepted: (generation: number, leader: null | string) => boolean;
  history: ReadonlyArray<Epoch>; hold: (holds: boolean) => Promise<void>;
  isLabelled: (from: number, epochs: ReadonlyArray<Epoch>) => boolean; isLost: boolean;
  isStale: boolean; label: (from: number, epochs: ReadonlyArray<Epoch>) => Promise<void>;
  latest: Epoch | undefined; leader: null | string; noteCommit: (commit: number) => void;
  of: (offset: number) => null | number; settle: () => Promise<void>;
  skipStartsBefore: (offset: number) => number; state: Unexported<"GenerationsLog"> }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; drop: (path: string) => void;
  limit: number; size: number; use: <Result>(path: string,
  read: (open: Unexported<"OpenSegment">) => Promise<Result>) => Promise<Result> }>;
export type PrivateDone = (failure: now.StorageError | null) => void;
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
export type LogEnvironment = Named<now.LogEnvironment, { commitSaves?: { lastMicros: number };
  counters: now.StorageCounters; disk: Disk; encodeBuffer: now.EncodeBuffer;
  loop?: Unexported<"WriteLoop">; nowMicros: () => number; openSegments: now.OpenSegments;
  pace?: Unexported<"InlineSyncPolicy">; plans?: Map<string, PrivateDirectoryPlan>;
  reserve?: now.DiskReserve; settings: LogSettings;
  sharedFsync?: Unexported<"SharedFsync"> | undefined; syncPolicy?: Unexported<"InlineSyncPolicy">;
  warn?: (what: string) => void }>;
export type AcceptsLogEnvironment = Kept<LogEnvironment, now.LogEnvironment>;
export type LogCommitter = Named<now.LogCommitter, { commit: (staged: {
  next: number }) => Promise<void>; secure: (next: number) => Promise<void>;
  whenCommitted?: (next: number, done: PrivateDone) => void }>;
export type AcceptsLogCommitter = Kept<LogCommitter, now.LogCommitter>;
export type PrivateSharedFsyncOptions = { fileBytes?: number; isEnabled?: () => boolean };
export type StoreOptions = Named<now.StoreOptions, { disk: Disk;
  fsyncOf?: { "dead-letters"?: FsyncMode; caches?: FsyncMode; counters?: FsyncMode;
  groups?: FsyncMode; streams?: FsyncMode }; mayUseReserve?: (key: ShardKey) => boolean;
  nowMicros: () => number; owner: null | string; reserve?: ReserveSettings; root: string;
  settings?: { fsync?: FsyncMode; indexSpacingBytes?: number; maxRecordsPerRead?: number;
  repairChecksumTail?: boolean; segmentBytes?: number; verifyAllOnOpen?: boolean };
  sharedFsync?: PrivateSharedFsyncOptions | undefined; warn?: (what: string) => void }>;
export type AcceptsStoreOptions = Kept<StoreOptions, now.StoreOptions>;
export type LogKeeper = Named<now.LogKeeper, { commit: (staged: { next: number }) => Promise<void>;
  secure: (next: number) => Promise<void>;
  whenCommitted?: (next: number, done: PrivateDone) => void }>;
export type AcceptsLogKeeper = Kept<LogKeeper, now.LogKeeper>;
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
  localCommitter: (log: now.SegmentLog) => LogCommitter;
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
  ownKeeper: (log: now.SegmentLog) => LogCommitter;
}>;
