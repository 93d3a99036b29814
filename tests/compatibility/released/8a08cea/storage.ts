// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { Admission, BatchTag, CrashShape, DiskLock, DiskOperation, Epoch, Fault, FsyncMode,
  LogKind, LogSettings, OfferedBatch, OpenMode, ReadLimits, RecordKind, RecoveryPlan,
  RetentionPolicy, StagedAppend } from "../a769997/storage.ts";
import type { BodyPage, BodyShape, LogPage, NewRecord, RunPage,
  ShardKey } from "../55b7a79/storage.ts";
import type { CacheLog, RetentionGuard, ScrubLimits } from "../baf0b31/storage.ts";

export type IncomingLog = Kept<now.IncomingLog, { write: (chunk: Uint8Array) => Promise<void>;
  complete: (next: number, epochs: readonly Epoch[], generation?: number) => Promise<void>;
  install: () => Promise<void>; discard: () => Promise<void> }>;
export type LogSnapshot = Kept<now.LogSnapshot, { base: number; next: number;
  epochs: readonly Epoch[]; position: number;
  skipKnown: (next: number, fingerprint: number) => Promise<void>;
  read: (maxBytes: number) => Promise<any>; release: () => void }>;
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
  truncate: (length: number) => void; syncData: () => Promise<void>; syncDataNow?: () => boolean;
  sync: () => Promise<void>; close: () => void }>;
export type DiskSpace = Named<now.DiskSpace, { bytes: number; freeBytes: number }>;
export type DiskReserve = Kept<now.DiskReserve, { status: ReserveStatus | null;
  measure: () => ReserveStatus | null; spareBytes: () => number;
  check: (bytes: number, isFollower?: boolean) => void }>;
export type ReserveSettings = Named<now.ReserveSettings, { bytes: number | null; writers: number }>;
export type ReserveStatus = Named<now.ReserveStatus, DiskSpace & { reserveBytes: number;
  isLow: boolean }>;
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
export type RecordColumns = Named<now.RecordColumns, Pick<now.RecordRun,
  "kinds" | "tags" | "extensions">>;
export type RecordRun = Kept<now.RecordRun, { pieces: readonly Uint8Array[]; bodyBytes: number;
  extensionBytes: number; length: number; times: Float64Array | null;
  kinds: (readonly RecordKind[]) | null; tags: readonly BatchTag[];
  extensions: (readonly (Uint8Array | null)[]) | null; body: Uint8Array; size: number;
  version: number; [Symbol.iterator]: () => Generator<NewRecord, void, void>;
  without: (count: number) => now.RecordRun;
  encode: (bytes: Uint8Array, view: DataView, first: number, nowMicros: number) => number }>;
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
  readFailure: now.StorageError | null; isSynced: boolean; areReplicasFull: boolean;
  bytesFrom: (offset: number) => number; takeWriteFailure: () => now.StorageError | null;
  checkSpace: (bytes: number, isFollower?: boolean) => void;
  stage: (records: any, at?: number) => StagedAppend | Promise<StagedAppend>;
  stageBody: (body: Uint8Array, count: number, at?: number,
  columns?: RecordColumns) => StagedAppend | Promise<StagedAppend>;
  stageStored: (batch: any) => StagedAppend | Promise<StagedAppend>;
  snapshot: () => now.LogSnapshot; commit: (argument0: Pick<StagedAppend, "next">,
  isAlone?: boolean) => Promise<void>; settled: () => Promise<void>;
  append: (records: any, at?: number) => Promise<StagedAppend>; flush: () => Promise<number>;
  read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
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
  counters: now.StorageCounters; syncPolicy?: any; pace?: any; reserve?: now.DiskReserve;
  plans?: Map<string, any>; warn?: (what: string) => void }>;
export type CacheEnvironment = Named<now.CacheEnvironment, CompactionEnvironment & {
  values: now.ValueMemory; nowMs: () => number; packed?: { allocate: any };
  snapshotFloorRecords?: number }>;
export type CounterLog = Kept<now.CounterLog, { projection: any; size: number; compactions: number;
  get: (key: string, nowMs?: number) => bigint | null;
  getInOrder: (key: string, nowMs?: number) => Promise<bigint | null>;
  add: (key: string, delta: bigint) => Promise<bigint | null>;
  addAt: (key: string, delta: bigint, ttlMs: number | null,
  nowMs: number) => Promise<CounterState | null>;
  delete: (key: string, nowMs: number) => Promise<bigint | null>;
  sweep: (nowMs: number, max: number) => void; compacted: () => Promise<void>;
  close: () => Promise<void>; copyBelow: (cut: number,
  spend: (bytes: number) => Promise<void>) => Promise<void>; holdsBelow: (cut: number) => boolean;
  readersGone: () => Promise<unknown> }>;
export type CounterState = Named<now.CounterState, { sum: bigint; expiresAtMs: number }>;
export type LogCommitter = Named<now.LogCommitter, {
  commit: (staged: Pick<StagedAppend, "next">) => Promise<void>;
  secure: (next: number) => Promise<void> }>;
export type CompactionEnvironment = Named<now.CompactionEnvironment, { pace: now.Throttle;
  onCompactionFailed: (label: string, error: unknown) => void; compactionFloorBytes?: number }>;
export type Throttle = Kept<now.Throttle, { rest: (signal: AbortSignal) => Promise<void>;
  spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
export type RecordSequence = Named<now.RecordSequence, { epoch: number; first: number }>;
export type ProducerTable = Kept<now.ProducerTable, { size: number; isEmpty: boolean;
  observe: (offset: number, record: any) => void;
  admit: (argument0: OfferedBatch, tail: number) => Admission;
  admitRecords: (argument0: BatchTag, tail: number, mayResume: boolean) => Admission;
  openBatch: (tail: number) => any | null; forgetBelow: (base: number) => void;
  snapshot: (asOf: number) => any }>;
export type LogStore = Kept<now.LogStore, {
  guardOf: (((key: ShardKey, log: now.SegmentLog,
  policy?: RetentionPolicy) => RetentionGuard)) | null;
  policyOf: (((key: ShardKey, log: now.SegmentLog,
  policy: RetentionPolicy) => Promise<RetentionPolicy>)) | null; onRetained: ((() => void)) | null;
  replicas: now.ReplicaInventory; reserve: now.DiskReserve; syncs: { pending: number;
  completed: number }; counters: now.StorageCounters; settings: LogSettings;
  logs: now.SegmentLog[]; damagedLogs: number;
  isDamaged: (kind: LogKind, key: ShardKey) => boolean;
  directoryOf: (kind: LogKind, key: ShardKey) => string;
  has: (kind: LogKind, key: ShardKey) => boolean; verify: () => Promise<UnopenedLog[]>;
  scrub: (limits: ScrubLimits, nowMs: number) => Promise<void>;
  directories: () => Generator<string>;
  openLog: (kind: LogKind, key: ShardKey, retention?: RetentionPolicy) => Promise<now.SegmentLog>;
  receiveLog: (kind: LogKind, key: ShardKey, base: number,
  retention: RetentionPolicy) => Promise<now.IncomingLog>;
  find: (kind: LogKind, key: ShardKey) => now.SegmentLog | null;
  retentionOf: (kind: LogKind, key: ShardKey) => RetentionPolicy | null;
  setRetention: (kind: LogKind, key: ShardKey, retention: RetentionPolicy) => void;
  closeLog: (kind: LogKind, key: ShardKey) => Promise<void>;
  removeLog: (kind: LogKind, key: ShardKey) => Promise<void>;
  setAside: (kind: LogKind, key: ShardKey) => Promise<string>; flush: () => Promise<void>;
  retain: (byAge?: boolean) => Promise<void>; close: () => Promise<void> }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk; root: string;
  settings?: Partial<LogSettings>; fsyncOf?: Partial<Record<LogKind, FsyncMode>>;
  reserve?: ReserveSettings; mayUseReserve?: (key: ShardKey) => boolean; nowMicros: () => number;
  owner: string | null; warn?: (what: string) => void }>;
export type UnopenedLog = Named<now.UnopenedLog, { directory: string; error: now.StorageError }>;
export type LogKeeper = Named<now.LogKeeper, object>;
export type Refusal = Named<now.Refusal, object>;
export type OwnDisk = Kept<Disk, now.Disk>;
type ModuleValues = Kept<typeof now, {
  RealDisk: (new (os?: string) => any) & object;
  SimulatedDisk: (new () => any) & object;
  readWhole: (disk: Disk, path: string) => Promise<Uint8Array | null>;
  RecordRun: (new (length: number, body: Uint8Array | (readonly Uint8Array[]),
    times?: Float64Array | null, kinds?: (readonly RecordKind[]) | null,
    tags?: readonly BatchTag[], extensions?: (readonly (Uint8Array | null)[]) | null) => any) & {
    of: (records: readonly NewRecord[], nowMicros?: number) => now.RecordRun;
    join: (runs: readonly now.RecordRun[]) => now.RecordRun };
  OpenSegments: (new (disk: Disk, limit?: number | ((() => number))) => any) & object;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  CacheLog: { open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: any,
    committer?: LogCommitter) => Promise<now.CacheLog>;
    follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog };
  CounterLog: { open: (log: now.SegmentLog,
    environment: CompactionEnvironment) => Promise<now.CounterLog>;
    follow: (log: now.SegmentLog, environment: CompactionEnvironment) => now.CounterLog };
  localCommitter: (log: now.SegmentLog) => LogCommitter;
  Throttle: (new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
    signal: AbortSignal) => Promise<void>) => any) & object;
  packSequence: (argument0: RecordSequence) => bigint;
  ProducerTable: (new (limits?: any) => any) & {
    restore: (snapshot: any, limits?: any) => now.ProducerTable };
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
  ownKeeper: unknown;
  Pace: unknown;
}>;
