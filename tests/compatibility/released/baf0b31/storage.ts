// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { BatchTag, CacheChange, CacheCondition, CacheEntry, CommitBody, CommitBodyFault,
  CompactionEnvironment, CorruptionError, CrashShape, DiskLock, DiskOperation, EncodeBuffer, Epoch,
  FormatKind, FsyncMode, KeyFilter, LogKind, LogSettings, OffsetMismatchError, OpenMode,
  ProducerTable, ReadLimits, RecordKind, RecoveryPlan, Refusal, RetentionPolicy, SimulatedCrash,
  StagedAppend, TrimmedError, VersionedValue, WatchResult, WatchStart,
  WriteResult } from "../a769997/storage.ts";
import type { BodyPage, BodyShape, CommitState, CounterLog, DiskFile, LogKeeper, LogPage,
  LogRecord, NewRecord, RecordExtension, RunPage, ShardKey, SimulatedDisk, StorageCode,
  StorageCounters, StorageError, TrimBody, UseOrder } from "../55b7a79/storage.ts";

export type Disk = Named<now.Disk, {
  open: (path: string, mode: OpenMode, isHint?: boolean) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; keepPrivate?: (path: string) => void;
  identityOf?: (path: string) => string | undefined; rename: (from: string, to: string) => void;
  unlink: (path: string) => void; removeDirectory: (path: string) => void;
  syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
export type RealDisk = Kept<now.RealDisk, { open: (path: string, mode: OpenMode) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; keepPrivate: (path: string) => void;
  identityOf: (path: string) => string; rename: (from: string, to: string) => void;
  unlink: (path: string) => void; removeDirectory: (path: string) => void;
  syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
export type RecordRun = Kept<now.RecordRun, { pieces: readonly Uint8Array[]; bodyBytes: number;
  length: number; times: Float64Array | null; kinds: (readonly RecordKind[]) | null;
  tags: readonly BatchTag[]; extensions: (readonly (Uint8Array | null)[]) | null; body: Uint8Array;
  size: number; extensionBytes: number; version: number;
  [Symbol.iterator]: () => Generator<NewRecord, void, void>;
  without: (count: number) => now.RecordRun;
  encode: (bytes: Uint8Array, view: DataView, first: number, nowMicros: number) => number }>;
export type Generations = Kept<now.Generations, { state: any; latest: Epoch | undefined;
  history: readonly Epoch[]; isLost: boolean; isStale: boolean; accepted: number;
  leader: string | null; commit: number; floor: number; of: (offset: number) => number | null;
  accepts: (generation: number, leader?: string | null) => boolean;
  accept: (generation: number, leader?: string | null) => Promise<void>;
  hold: (holds: boolean) => Promise<void>; advance: (commit: number) => Promise<void>;
  label: (from: number, epochs: readonly Epoch[]) => Promise<void>; forget: () => void;
  settle: () => Promise<void>; cut: (offset: number) => Promise<void>; close: () => Promise<void>;
  checkCut: (offset: number) => void }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; limit: number; size: number;
  use: <Result>(path: string, read: (open: any) => Promise<Result>) => Promise<Result>;
  drop: (path: string) => void }>;
export type RetentionGuard = Named<now.RetentionGuard, (until: number,
  hasHeaders: boolean) => Promise<number>>;
export type SegmentLog = Kept<now.SegmentLog, { isOverfull: boolean; snapshotFile: any;
  segmentBytes: number; isFollowing: boolean;
  onAppend: (((first: number, records: now.RecordRun) => void)) | null;
  recovery: Pick<RecoveryPlan, "removals" | "cuts">; label: string; tail: number; base: number;
  newestMicros: number; durable: number; readable: number; producers: now.ProducerTable | null;
  eventsEnd: number; landmarks: Readonly<Pick<any, "trim" | "commit">>;
  generations: now.Generations; bytes: number; segments: number; failure: now.StorageError | null;
  readFailure: now.StorageError | null; isSynced: boolean;
  takeWriteFailure: () => now.StorageError | null;
  stage: (records: any, at?: number) => StagedAppend | Promise<StagedAppend>;
  stageBody: (body: Uint8Array, count: number,
  at?: number) => StagedAppend | Promise<StagedAppend>;
  commit: (argument0: Pick<StagedAppend, "next">, isAlone?: boolean) => Promise<void>;
  settled: () => Promise<void>; append: (records: any, at?: number) => Promise<StagedAppend>;
  flush: () => Promise<number>; read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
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
  counters: now.StorageCounters; pace?: any; plans?: Map<string, any>;
  warn?: (what: string) => void }>;
export type HeldValues = Kept<now.HeldValues, { costBytes: number; slabBytes: number;
  add: (value: Uint8Array, costBytes: number, owner: any, row: number) => number;
  get: (handle: number) => Uint8Array; use: (handle: number) => void;
  move: (handle: number, row: number) => void; evictOldest: () => void;
  remove: (handle: number) => void }>;
export type KeyRange = Named<now.KeyRange, { prefix: string; after?: string | undefined;
  before?: string | undefined }>;
export type KeyTable = Kept<now.KeyTable, { size: number; find: (key: string) => number;
  add: (key: string) => number; remove: (row: number) => void; clear: () => void;
  keyAt: (row: number) => string; isIn: (row: number, range: KeyRange) => boolean;
  get: (row: number, column: number) => number;
  set: (row: number, column: number, number: number) => void;
  valueAt: (row: number) => Uint8Array | null;
  hold: (row: number, value: Uint8Array, costBytes: number) => void; use: (row: number) => void;
  drop: (row: number) => void; dropAll: () => void; copyRows: () => any }>;
export type CacheLog = Kept<now.CacheLog, { snapshots: any | null; projection: any;
  staged: Map<string, any>; size: number; label: string;
  generations: (now.SegmentLog)["generations"]; frontier: number; base: number; watches: number;
  compactions: number; sizes: { logBytes: number; liveBytes: number };
  versions: (Pick<any, "withVersion" | "hasVersion">) | null; allocate: any | undefined;
  find: (key: string, nowMs: number) => now.CacheEntry | null;
  entryOf: (key: string) => now.CacheEntry | undefined;
  isCurrent: (argument0: now.CacheEntry) => boolean;
  entries: (range?: KeyRange) => IterableIterator<now.CacheEntry>;
  valueOf: (entry: now.CacheEntry) => Uint8Array | Promise<Uint8Array>;
  get: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  valuesOf: (keys: readonly string[]) => Promise<Map<string, Uint8Array>>;
  valuesAt: (entries: readonly now.CacheEntry[]) => Promise<Map<string, Uint8Array>>;
  getInOrder: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  put: (key: string, value: Uint8Array, ttlMs: number | null, nowMs: number) => Promise<number>;
  putIf: (key: string, value: Uint8Array, ttlMs: number | null, condition: CacheCondition | null,
  nowMs: number) => Promise<WriteResult>;
  delete: (key: string, nowMs: number) => Promise<Uint8Array | null>;
  erase: (key: string) => Promise<WriteResult>; observe: (observer: any) => void;
  deleteIf: (key: string, version: number, nowMs: number) => Promise<WriteResult>;
  sweep: (nowMs: number, max: number) => number;
  watch: (filter: KeyFilter, start: WatchStart, budgetBytes: number) => WatchResult;
  changes: (from: number, until: number) => Promise<{ changes: CacheChange[]; next: number }>;
  applied: (target: number) => Promise<void>; compacted: () => Promise<void>;
  close: () => Promise<void>; replace: (entry: now.CacheEntry, value: Uint8Array) => void;
  remove: (key: string, bytes: number) => void; notify: (change: CacheChange) => void;
  copyBelow: (cut: number, spend: (bytes: number) => Promise<void>) => Promise<void>;
  holdsBelow: (cut: number) => boolean; readersGone: () => Promise<unknown> }>;
export type CacheEnvironment = Named<now.CacheEnvironment, CompactionEnvironment & {
  values: now.ValueMemory; nowMs: () => number; packed?: { allocate: any };
  snapshotFloorRecords?: number }>;
export type Pace = Kept<now.Pace, { rest: (signal: AbortSignal) => Promise<void>;
  spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
export type ValueMemory = Kept<now.ValueMemory, { held: now.HeldValues; budgetBytes: number;
  bytes: number; makeRoom: (key: string, value: Uint8Array) => number | null;
  hold: (entry: now.CacheEntry, value: Uint8Array) => void; use: (entry: now.CacheEntry) => void;
  drop: (entry: now.CacheEntry) => void }>;
export type LogStore = Kept<now.LogStore, {
  guardOf: (((key: ShardKey, log: now.SegmentLog) => RetentionGuard)) | null;
  replicas: now.ReplicaInventory; syncs: { pending: number; completed: number };
  counters: now.StorageCounters; settings: LogSettings; logs: now.SegmentLog[];
  damagedLogs: number; isDamaged: (kind: LogKind, key: ShardKey) => boolean;
  directoryOf: (kind: LogKind, key: ShardKey) => string;
  has: (kind: LogKind, key: ShardKey) => boolean; verify: () => Promise<Refusal[]>;
  scrub: (limits: ScrubLimits, nowMs: number) => Promise<void>;
  directories: () => Generator<string>;
  openLog: (kind: LogKind, key: ShardKey, retention?: RetentionPolicy) => Promise<now.SegmentLog>;
  find: (kind: LogKind, key: ShardKey) => now.SegmentLog | null;
  setRetention: (kind: LogKind, key: ShardKey, retention: RetentionPolicy) => void;
  closeLog: (kind: LogKind, key: ShardKey) => Promise<void>;
  removeLog: (kind: LogKind, key: ShardKey) => Promise<void>;
  setAside: (kind: LogKind, key: ShardKey) => Promise<string>; flush: () => Promise<void>;
  retain: () => Promise<void>; close: () => Promise<void> }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk; root: string;
  settings?: Partial<LogSettings>; fsyncOf?: Partial<Record<LogKind, FsyncMode>>;
  nowMicros: () => number; owner: string | null; warn?: (what: string) => void }>;
export type ReplicaInventory = Kept<now.ReplicaInventory, { setAsideLogs: number;
  detectRestore: (directories: Iterable<string>) => Promise<number>;
  has: (directory: string) => boolean; findLostTail: (directory: string) => Promise<string | null>;
  checkBase: (directory: string, base: number) => void;
  register: (directory: string, log: { base: number }) => Promise<void>;
  unregister: (directory: string) => Promise<void>;
  forgetBases: (directories: Iterable<string>) => Promise<void>;
  markUnverified: (directory: string) => Promise<void>;
  markVerified: (directory: string) => Promise<void>;
  setAside: (directory: string) => Promise<string> }>;
export type ScrubLimits = Named<now.ScrubLimits, { budgetBytes: number; intervalMs: number }>;
export type OwnDisk = Kept<Disk, now.Disk>;
type ModuleValues = Kept<typeof now, {
  CRASH_SHAPES: readonly CrashShape[]; MAX_PUBLISHER_BYTES: 255; BODY_HEADROOM_BYTES: number;
    EXTENDED_VERSION: 7; MAX_PAYLOAD_BYTES: number; DEFAULT_LOG_SETTINGS: LogSettings;
    MAX_SLAB_VALUE_BYTES: 4096;
  RecordKind: { plain: number; batchStart: number; batchContinuation: number;
    generationStart: number; commit: number; trim: number };
  RealDisk: (new (os?: string) => any) & object;
  SimulatedCrash: (new (operation: DiskOperation) => any) & object;
  SimulatedDisk: (new () => any) & object;
  readWhole: (disk: Disk, path: string) => Promise<Uint8Array | null>;
  decodeCommitEvent: (bytes: Uint8Array) => Uint8Array | CommitBodyFault;
  encodeCommitBody: (argument0: CommitBody) => Uint8Array;
  crc32: (bytes: Uint8Array, start: number, end: number, before?: number) => number;
  decodeExtension: (bytes: Uint8Array) => RecordExtension;
  encodeExtensions: (publisher: string | null,
    blocks: readonly Uint8Array[]) => (Uint8Array | null)[];
  getU64: (view: DataView, at: number) => number;
  setU64: (view: DataView, at: number, value: number) => void;
  bodyOf: (parts: readonly Uint8Array[]) => Uint8Array;
  holdsEvent: (kind: RecordKind) => boolean;
  RecordRun: (new (length: number, body: Uint8Array | (readonly Uint8Array[]),
    times?: Float64Array | null, kinds?: (readonly RecordKind[]) | null,
    tags?: readonly BatchTag[], extensions?: (readonly (Uint8Array | null)[]) | null) => any) & {
    of: (records: readonly NewRecord[], nowMicros?: number) => now.RecordRun;
    join: (runs: readonly now.RecordRun[]) => now.RecordRun };
  shardDirectoryName: (key: ShardKey) => string;
  shardLabel: (argument0: ShardKey) => string;
  encodeTrimBody: (argument0: TrimBody) => Uint8Array;
  EncodeBuffer: (new () => any) & object;
  OpenSegments: (new (disk: Disk, limit?: number | ((() => number))) => any) & object;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  StorageCounters: (new () => any) & object;
  decodeUtf8: (bytes: Uint8Array) => string | null;
  decodeChange: (record: LogRecord, label: string) => any | null;
  CacheEntry: (new (key: string, offset: number, version: number, expiresAtMs: number,
    bytes: number) => any) & object;
  HeldValues: (new () => any) & object;
  keyHash: (key: string) => number;
  KeyTable: (new (columns: number, values: now.HeldValues, evict: any) => any) & object;
  CacheLog: { open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: any,
    keeper?: LogKeeper) => Promise<now.CacheLog>;
    follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog };
  CommitState: (new (log: now.SegmentLog) => any) & object;
  CounterLog: { open: (log: now.SegmentLog,
    environment: CompactionEnvironment) => Promise<now.CounterLog>;
    follow: (log: now.SegmentLog, environment: CompactionEnvironment) => now.CounterLog };
  ownKeeper: (log: now.SegmentLog) => LogKeeper;
  Pace: (new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
    signal: AbortSignal) => Promise<void>) => any) & object;
  UseOrder: (new () => any) & object;
  ValueMemory: (new (budgetBytes: number) => any) & object;
  ProducerTable: (new (limits?: any) => any) & {
    restore: (snapshot: any, limits?: any) => now.ProducerTable };
  CorruptionError: (new (kind: FormatKind, label: string, segment: number, position: number,
    detail?: string) => any) & object;
  OffsetMismatchError: (new (label: string, expected: number, tail: number) => any) & object;
  StorageError: (new (code: StorageCode, message: string, options?: ErrorOptions) => any) & object;
  TrimmedError: (new (label: string, requested: number, oldest: number) => any) & object;
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
}>;
