// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { BodyPage, BodyShape, LogPage, RunPage, ShardKey } from "../55b7a79/storage.ts";
import type { CacheEnvironment, DiskSpace, LogStore, RecordColumns,
  ReserveSettings } from "../8a08cea/storage.ts";
import type { CacheLog, RetentionGuard } from "../baf0b31/storage.ts";
import type { CrashShape, DiskLock, DiskOperation, Epoch, Fault, FsyncMode, LogKind, LogSettings,
  OpenMode, ReadLimits, RecoveryPlan, RetentionPolicy, StagedAppend } from "../a769997/storage.ts";

export type Disk = Named<now.Disk, {
  open: (path: string, mode: OpenMode, isHint?: boolean) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; keepPrivate?: (path: string) => void;
  identityOf?: (path: string) => string | undefined;
  space?: (path: string) => DiskSpace | undefined; rename: (from: string, to: string) => void;
  unlink: (path: string) => void; removeDirectory: (path: string) => void;
  syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
export type DiskFile = Named<now.DiskFile, {
  write: (bytes: Uint8Array, start: number, end: number, position: number) => number;
  writeInBackground?: (bytes: Uint8Array, position: number) => Promise<void>;
  read: (buffer: Uint8Array, position: number) => Promise<number>;
  readSync: (buffer: Uint8Array, position: number) => number; size: () => number;
  truncate: (length: number) => void; syncData: () => Promise<void>;
  startSync?: (done: (error: unknown) => void) => void; syncDataNow?: () => boolean;
  sync: () => Promise<void>; close: () => void }>;
export type RealDisk = Kept<now.RealDisk, { open: (path: string, mode: OpenMode) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; keepPrivate: (path: string) => void;
  identityOf: (path: string) => string; space: (path: string) => DiskSpace | undefined;
  rename: (from: string, to: string) => void; unlink: (path: string) => void;
  removeDirectory: (path: string) => void; syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
export type SimulatedDisk = Kept<now.SimulatedDisk, { capacityBytes: any; maxWriteBytes: any;
  beforeSync: ((() => Promise<void>)) | null; onSync: (((isNow: boolean) => void)) | null;
  beforeOperation: ((() => void)) | null; operations: number; crashed: boolean;
  crashAfter: (operations: number) => void; fail: (fault: Fault) => void;
  afterCrash: (shape: CrashShape) => now.SimulatedDisk; bytes: (path: string) => Uint8Array;
  setBytes: (path: string, bytes: Uint8Array) => void; paths: () => string[];
  open: (path: string, mode: OpenMode) => DiskFile; list: (path: string) => string[] | null;
  fileSize: (path: string) => number | null; makeDirectory: (path: string) => Promise<void>;
  rename: (from: string, to: string) => void; unlink: (path: string) => void;
  removeDirectory: (path: string) => void; syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string;
  step: (operation: DiskOperation) => void;
  takeFault: (operation: DiskOperation, partial: boolean) => Fault | null;
  roomBytes: () => number }>;
export type Generations = Kept<now.Generations, { state: any; latest: Epoch | undefined;
  history: readonly Epoch[]; isLost: boolean; isStale: boolean; accepted: number;
  leader: string | null; commit: number; floor: number; of: (offset: number) => number | null;
  skipStartsBefore: (offset: number) => number;
  accepts: (generation: number, leader?: string | null) => boolean;
  hasAccepted: (generation: number, leader: string | null) => boolean;
  accept: (generation: number, leader?: string | null) => Promise<void>;
  hold: (holds: boolean) => Promise<void>; advance: (commit: number) => Promise<void>;
  noteCommit: (commit: number) => void;
  isLabelled: (from: number, epochs: readonly Epoch[]) => boolean;
  label: (from: number, epochs: readonly Epoch[]) => Promise<void>; forget: () => void;
  settle: () => Promise<void>; cut: (offset: number) => Promise<void>; close: () => Promise<void>;
  checkCut: (offset: number) => void }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; limit: number; size: number;
  use: <Result>(path: string, read: (open: any) => Promise<Result>) => Promise<Result>;
  drop: (path: string) => void }>;
export type SegmentLog = Kept<now.SegmentLog, { isOverfull: boolean; snapshotFile: any;
  segmentBytes: number; isFollowing: boolean;
  onAppend: (((first: number, records: now.RecordRun) => void)) | null;
  recovery: Pick<RecoveryPlan, "removals" | "cuts">; label: string; tail: number; base: number;
  newestMicros: number; durable: number; readable: number; producers: now.ProducerTable | null;
  eventsEnd: number; landmarks: Readonly<Pick<any, "trim" | "commit">>;
  generations: now.Generations; bytes: number; segments: number; failure: now.StorageError | null;
  readFailure: now.StorageError | null; isSynced: boolean; areReplicasFull: boolean; loop: any;
  isSettled: boolean; bytesFrom: (offset: number) => number;
  takeWriteFailure: () => now.StorageError | null;
  checkSpace: (bytes: number, isFollower?: boolean) => void;
  stage: (records: any, at?: number) => StagedAppend | Promise<StagedAppend>;
  stageBody: (body: Uint8Array, count: number, at?: number,
  columns?: RecordColumns) => StagedAppend | Promise<StagedAppend>;
  stageStored: (batch: any) => StagedAppend | Promise<StagedAppend>;
  snapshot: () => now.LogSnapshot; commit: (argument0: Pick<StagedAppend, "next">,
  isAlone?: boolean) => Promise<void>;
  whenCommitted: (next: number, done: any, isAlone?: boolean) => void;
  settled: () => Promise<void>; append: (records: any, at?: number) => Promise<StagedAppend>;
  flush: () => Promise<number>; read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readSome: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  readRun: (start: number, limits?: ReadLimits) => Promise<RunPage>;
  verifyMetadata: () => Promise<void>; nextChange: () => Promise<void>;
  roll: () => Promise<number>; trimBefore: (offset: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number, guard?: RetentionGuard) => Promise<number>;
  beginGeneration: (generation: number) => Promise<number>;
  truncate: (offset: number) => Promise<void>; reset: (base: number) => Promise<void>;
  close: () => Promise<void> }>;
export type LogEnvironment = Named<now.LogEnvironment, { disk: Disk; settings: LogSettings;
  nowMicros: () => number; encodeBuffer: now.EncodeBuffer; openSegments: now.OpenSegments;
  counters: now.StorageCounters; syncPolicy?: any; pace?: any; loop?: any;
  sharedFsync?: any | undefined; commitSaves?: { lastMicros: number }; reserve?: now.DiskReserve;
  plans?: Map<string, any>; warn?: (what: string) => void }>;
export type LogCommitter = Named<now.LogCommitter, {
  commit: (staged: Pick<StagedAppend, "next">) => Promise<void>;
  whenCommitted?: (next: number, done: any) => void; secure: (next: number) => Promise<void> }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk; root: string;
  settings?: Partial<LogSettings>; fsyncOf?: Partial<Record<LogKind, FsyncMode>>;
  sharedFsync?: any | undefined; reserve?: ReserveSettings;
  mayUseReserve?: (key: ShardKey) => boolean; nowMicros: () => number; owner: string | null;
  warn?: (what: string) => void }>;
export type OwnDisk = Kept<Disk, now.Disk>;
type ModuleValues = Kept<typeof now, {
  RealDisk: (new (os?: string) => any) & object;
  SimulatedDisk: (new () => any) & object;
  readWhole: (disk: Disk, path: string) => Promise<Uint8Array | null>;
  OpenSegments: (new (disk: Disk, limit?: number | ((() => number))) => any) & object;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  CacheLog: { open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: any,
    committer?: LogCommitter) => Promise<now.CacheLog>;
    follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog };
  localCommitter: (log: now.SegmentLog) => LogCommitter;
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
}>;
