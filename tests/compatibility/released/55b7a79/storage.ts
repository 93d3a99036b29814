// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { BatchTag, CacheChange, CacheCondition, CacheEntry, CacheEnvironment, CommitBody,
  CommitBodyFault, CompactionEnvironment, CorruptionError, CrashShape, DiskLock, DiskOperation,
  EncodeBuffer, Epoch, Fault, FormatKind, FsyncMode, KeyFilter, LogKind, LogSettings,
  OffsetMismatchError, OpenMode, Pace, ProducerTable, ReadLimits, RecordKind, RecoveryPlan,
  Refusal, RetentionPolicy, SimulatedCrash, StagedAppend, TrimmedError, ValueMemory,
  VersionedValue, WatchResult, WatchStart, WriteResult } from "../a769997/storage.ts";

export type Disk = Named<now.Disk, {
  open: (path: string, mode: OpenMode, isHint?: boolean) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; keepPrivate?: (path: string) => void;
  rename: (from: string, to: string) => void; unlink: (path: string) => void;
  removeDirectory: (path: string) => void; syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
export type DiskFile = Named<now.DiskFile, {
  write: (bytes: Uint8Array, start: number, end: number, position: number) => number;
  read: (buffer: Uint8Array, position: number) => Promise<number>;
  readSync: (buffer: Uint8Array, position: number) => number; size: () => number;
  truncate: (length: number) => void; syncData: () => Promise<void>; syncDataNow?: () => boolean;
  sync: () => Promise<void>; close: () => void }>;
export type RealDisk = Kept<now.RealDisk, { open: (path: string, mode: OpenMode) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; keepPrivate: (path: string) => void;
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
export type RecordExtension = Named<now.RecordExtension, { publisher: string | null;
  block: Uint8Array }>;
export type LogRecord = Named<now.LogRecord, { offset: number; timestampMicros: number;
  kind: RecordKind; tag: BatchTag | null; payload: Uint8Array; extension?: Uint8Array }>;
export type NewRecord = Named<now.NewRecord, { payload: Uint8Array; kind?: RecordKind;
  tag?: BatchTag; extension?: Uint8Array; timestampMicros?: number }>;
export type RecordRun = Kept<now.RecordRun, { length: number; body: Uint8Array;
  times: Float64Array | null; kinds: (readonly RecordKind[]) | null; tags: readonly BatchTag[];
  extensions: (readonly (Uint8Array | null)[]) | null; size: number; extensionBytes: number;
  version: number; [Symbol.iterator]: () => Generator<NewRecord, void, void>;
  without: (count: number) => now.RecordRun;
  encode: (bytes: Uint8Array, view: DataView, first: number, nowMicros: number) => number }>;
export type ShardKey = Named<now.ShardKey, { tenant: string; namespace: string; name: string;
  shard: number; incarnation?: number }>;
export type TrimBody = Named<now.TrimBody, { before: number; headers: Uint8Array | null }>;
export type Trim = Named<now.Trim, TrimBody & { offset: number }>;
export type BodyShape = Named<now.BodyShape, { maxRecords: number; maxBytes: number;
  isTimed?: boolean }>;
export type LogBody = Named<now.LogBody, { first: number; count: number; payloadBytes: number;
  timestampMicros: number; storage: Uint8Array; publisher?: string; blocks?: Uint8Array }>;
export type BodyPage = Named<now.BodyPage, { bodies: readonly LogBody[]; next: number }>;
export type LogPage = Named<now.LogPage, { records: LogRecord[]; next: number }>;
export type RunPage = Named<now.RunPage, { records: now.RecordRun; next: number }>;
export type Generations = Kept<now.Generations, { state: any; history: readonly Epoch[];
  isLost: boolean; isStale: boolean; accepted: number; leader: string | null; commit: number;
  floor: number; of: (offset: number) => number | null;
  accepts: (generation: number, leader?: string | null) => boolean;
  accept: (generation: number, leader?: string | null) => Promise<void>;
  hold: (holds: boolean) => Promise<void>; advance: (commit: number) => Promise<void>;
  label: (from: number, epochs: readonly Epoch[]) => Promise<void>; forget: () => void;
  settle: () => Promise<void>; cut: (offset: number) => Promise<void>; close: () => Promise<void>;
  checkCut: (offset: number) => void }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; limit: number; size: number;
  use: <Result>(path: string, read: (open: any) => Promise<Result>) => Promise<Result>;
  drop: (path: string) => void }>;
export type SegmentLog = Kept<now.SegmentLog, { segmentBytes: number; isFollowing: boolean;
  recovery: Pick<RecoveryPlan, "removals" | "cuts">; label: string; tail: number; base: number;
  newestMicros: number; durable: number; readable: number; producers: now.ProducerTable | null;
  landmarks: Readonly<Pick<any, "trim" | "commit">>; generations: now.Generations; bytes: number;
  segments: number; failure: now.StorageError | null;
  stage: (records: any, at?: number) => StagedAppend | Promise<StagedAppend>;
  stageBody: (body: Uint8Array, count: number,
  at?: number) => StagedAppend | Promise<StagedAppend>;
  commit: (argument0: Pick<StagedAppend, "next">, isAlone?: boolean) => Promise<void>;
  settled: () => Promise<void>; append: (records: any, at?: number) => Promise<StagedAppend>;
  flush: () => Promise<number>; read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  readRun: (start: number, limits?: ReadLimits) => Promise<RunPage>;
  nextChange: () => Promise<void>; roll: () => Promise<number>;
  trimBefore: (offset: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number) => Promise<number>;
  beginGeneration: (generation: number) => Promise<number>;
  truncate: (offset: number) => Promise<void>; reset: (base: number) => Promise<void>;
  close: () => Promise<void> }>;
export type LogEnvironment = Named<now.LogEnvironment, { disk: Disk; settings: LogSettings;
  nowMicros: () => number; encodeBuffer: now.EncodeBuffer; openSegments: now.OpenSegments;
  counters: now.StorageCounters; pace?: any; plans?: Map<string, any>;
  warn?: (what: string) => void }>;
export type StorageCounters = Kept<now.StorageCounters, { appendedRecords: number;
  appendedBytes: number; syncs: number; syncFailures: number; syncedRecords: number;
  segmentRolls: number; segmentRollFailures: number; indexWriteFailures: number;
  readRecords: number; readBytes: number; retentionSegmentsDeleted: number;
  retentionBytesReclaimed: number; retentionFailures: number; recoveryTruncatedBytes: number;
  recoveryAbandonedRolls: number; recoveryIndexRebuilds: number; producerStateRebuilds: number;
  producerWriteFailures: number; fullWrites: number; writeFailed: (reason: unknown) => void }>;
export type CacheLog = Kept<now.CacheLog, { projection: any; staged: Map<string, any>;
  size: number; label: string; frontier: number; base: number; watches: number;
  compactions: number; sizes: { logBytes: number; liveBytes: number };
  find: (key: string, nowMs: number) => now.CacheEntry | null;
  entryOf: (key: string) => now.CacheEntry | undefined;
  entries: () => IterableIterator<now.CacheEntry>;
  valueOf: (entry: now.CacheEntry) => Uint8Array | Promise<Uint8Array>;
  get: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  getInOrder: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  put: (key: string, value: Uint8Array, ttlMs: number | null, nowMs: number) => Promise<number>;
  putIf: (key: string, value: Uint8Array, ttlMs: number | null, condition: CacheCondition | null,
  nowMs: number) => Promise<WriteResult>;
  delete: (key: string, nowMs: number) => Promise<Uint8Array | null>;
  deleteIf: (key: string, version: number, nowMs: number) => Promise<WriteResult>;
  sweep: (nowMs: number, max: number) => number;
  watch: (filter: KeyFilter, start: WatchStart, budgetBytes: number) => WatchResult;
  changes: (from: number, until: number) => Promise<{ changes: CacheChange[]; next: number }>;
  applied: (target: number) => Promise<void>; compacted: () => Promise<void>;
  close: () => Promise<void>; replace: (entry: now.CacheEntry, value: Uint8Array) => void;
  remove: (key: string, bytes: number) => void; notify: (change: CacheChange) => void;
  copyBelow: (cut: number, spend: (bytes: number) => Promise<void>) => Promise<void>;
  holdsBelow: (cut: number) => boolean; readersGone: () => Promise<unknown> }>;
export type CacheWatch = Kept<now.CacheWatch, { resumeOffset: number; resnapshot: boolean;
  currentValues: number; onReady: ((() => void)) | null; onClose: ((() => void)) | null;
  behind: boolean; missed: number | null; ended: boolean; restart: number | null; queued: number;
  take: () => CacheChange | undefined; fetch: () => Promise<void>;
  offer: (change: CacheChange) => void; matches: (key: string) => boolean; end: () => void;
  close: () => void }>;
export type CommitState = Kept<now.CommitState, {
  get: (key: string, until: number) => Promise<StateValue> }>;
export type StateValue = Named<now.StateValue, { value: Uint8Array | null; version: number | null;
  asOf: number | null }>;
export type CounterLog = Kept<now.CounterLog, { projection: any; size: number; compactions: number;
  get: (key: string) => bigint | null; getInOrder: (key: string) => Promise<bigint | null>;
  add: (key: string, delta: bigint) => Promise<bigint | null>; compacted: () => Promise<void>;
  close: () => Promise<void>; copyBelow: (cut: number,
  spend: (bytes: number) => Promise<void>) => Promise<void>; holdsBelow: (cut: number) => boolean;
  readersGone: () => Promise<unknown> }>;
export type LogKeeper = Named<now.LogKeeper, {
  commit: (staged: Pick<StagedAppend, "next">) => Promise<void>;
  secure: (next: number) => Promise<void> }>;
export type UseOrder<Entry extends { newer: Entry | null;
  older: Entry | null }> = Kept<now.UseOrder<Entry>, { oldest: Entry | null;
  use: (entry: Entry) => void; add: (entry: Entry) => void; remove: (entry: Entry) => void }>;
export type StorageError = Kept<now.StorageError, Error & { name: string; code: StorageCode }>;
export type StorageCode = Grown<now.StorageCode,
  "io" | "full" | "busy" | "sync_failed" | "corruption" | "trimmed" | "below_commit" |
  "stale_generation" | "outside_log" | "closed" | "invalid_range" | "invalid_config" |
  "too_large" | "offset_mismatch" | "locked">;
export type LogStore = Kept<now.LogStore, { counters: now.StorageCounters; settings: LogSettings;
  logs: now.SegmentLog[]; damagedLogs: number;
  isDamaged: (kind: LogKind, key: ShardKey) => boolean;
  directoryOf: (kind: LogKind, key: ShardKey) => string;
  has: (kind: LogKind, key: ShardKey) => boolean; verify: () => Promise<Refusal[]>;
  openLog: (kind: LogKind, key: ShardKey, retention?: RetentionPolicy) => Promise<now.SegmentLog>;
  setRetention: (kind: LogKind, key: ShardKey, retention: RetentionPolicy) => void;
  closeLog: (kind: LogKind, key: ShardKey) => Promise<void>;
  removeLog: (kind: LogKind, key: ShardKey) => Promise<void>; flush: () => Promise<void>;
  retain: () => Promise<void>; close: () => Promise<void> }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk; root: string;
  settings?: Partial<LogSettings>; fsyncOf?: Partial<Record<LogKind, FsyncMode>>;
  nowMicros: () => number; owner: string | null; warn?: (what: string) => void }>;
export type Values = Kept<typeof now, { CRASH_SHAPES: readonly CrashShape[];
  MAX_PUBLISHER_BYTES: 255; BODY_HEADROOM_BYTES: number; EXTENDED_VERSION: 7;
  MAX_PAYLOAD_BYTES: number; RecordKind: { plain: number; batchStart: number;
  batchContinuation: number; generationStart: number; commit: number; trim: number };
  DEFAULT_LOG_SETTINGS: LogSettings; RealDisk: (new () => any) & object;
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
  bodyOf: (parts: readonly Uint8Array[]) => Uint8Array; holdsEvent: (kind: RecordKind) => boolean;
  RecordRun: (new (length: number, body: Uint8Array, times?: Float64Array | null,
  kinds?: (readonly RecordKind[]) | null, tags?: readonly BatchTag[],
  extensions?: (readonly (Uint8Array | null)[]) | null) => any) & {
  of: (records: readonly NewRecord[]) => now.RecordRun;
  join: (runs: readonly now.RecordRun[]) => now.RecordRun };
  shardDirectoryName: (key: ShardKey) => string; shardLabel: (argument0: ShardKey) => string;
  encodeTrimBody: (argument0: TrimBody) => Uint8Array; EncodeBuffer: (new () => any) & object;
  OpenSegments: (new (disk: Disk, limit?: number | ((() => number))) => any) & object;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
  base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  StorageCounters: (new () => any) & object;
  CacheEntry: (new (key: string, offset: number, version: number, expiresAtMs: number,
  bytes: number) => any) & object; CacheLog: {
  open: (log: now.SegmentLog, environment: CacheEnvironment,
  replayed?: any) => Promise<now.CacheLog>;
  follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog };
  CommitState: (new (log: now.SegmentLog) => any) & object;
  CounterLog: { open: (log: now.SegmentLog,
  environment: CompactionEnvironment) => Promise<now.CounterLog>;
  follow: (log: now.SegmentLog, environment: CompactionEnvironment) => now.CounterLog };
  Pace: (new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
  signal: AbortSignal) => Promise<void>) => any) & object; UseOrder: (new () => any) & object;
  ValueMemory: (new (budgetBytes: number) => any) & object;
  ProducerTable: (new (limits?: any) => any) & {
  restore: (snapshot: any, limits?: any) => now.ProducerTable };
  CorruptionError: (new (kind: FormatKind, label: string, segment: number, position: number,
  detail?: string) => any) & object;
  OffsetMismatchError: (new (label: string, expected: number, tail: number) => any) & object;
  StorageError: (new (code: StorageCode, message: string, options?: ErrorOptions) => any) & object;
  TrimmedError: (new (label: string, requested: number, oldest: number) => any) & object;
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> }; }>;
export type OwnDisk = Kept<Disk, now.Disk>;
