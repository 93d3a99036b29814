// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Admission, BatchTag, CacheChange, CacheCondition, CacheEnvironment,
  CompactionEnvironment, CrashShape, DiskLock, DiskOperation, Epoch, Fault, FormatKind,
  FoundSegment, FsyncMode, KeyFilter, LogKind, LogSettings, OfferedBatch, OpenMode, PlannedCut,
  PrivateOpenBatch, PrivateProducerLimits, PrivateProducerSnapshot, ReadLimits, RecoveryPlan,
  Refusal, RetentionPolicy, StagedAppend, VersionedValue, WatchResult, WatchStart,
  WriteResult } from "../a769997/storage.ts";

export type Disk = Named<now.Disk, { fileSize: (path: string) => null | number;
  holder: (path: string) => string; keepPrivate?: (path: string) => void;
  list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>;
  open: (path: string, mode: OpenMode, isHint?: boolean) => DiskFile;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  syncDirectory: (path: string) => Promise<void>; unlink: (path: string) => void }>;
export type AcceptsDisk = Kept<Disk, now.Disk>;
export type DiskFile = Named<now.DiskFile, { close: () => void;
  read: (buffer: Uint8Array<ArrayBufferLike>, position: number) => Promise<number>;
  readSync: (buffer: Uint8Array<ArrayBufferLike>, position: number) => number; size: () => number;
  sync: () => Promise<void>; syncData: () => Promise<void>; syncDataNow?: () => boolean;
  truncate: (length: number) => void;
  write: (bytes: Uint8Array<ArrayBufferLike>, start: number, end: number,
  position: number) => number }>;
export type AcceptsDiskFile = Kept<DiskFile, now.DiskFile>;
export type RealDisk = Kept<now.RealDisk, { fileSize: (path: string) => null | number;
  holder: (path: string) => string; keepPrivate: (path: string) => void;
  list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>; open: (path: string, mode: OpenMode) => DiskFile;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  syncDirectory: (path: string) => Promise<void>; unlink: (path: string) => void }>;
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
export type RecordExtension = Named<now.RecordExtension, { block: Uint8Array<ArrayBufferLike>;
  publisher: null | string }>;
export type RecordKind = Grown<now.RecordKind,
  0 | 1073741824 | 2147483648 | 268435456 | 536870912 | 805306368>;
export type AcceptsRecordKind = Kept<RecordKind, now.RecordKind>;
export type LogRecord = Named<now.LogRecord, { extension?: Uint8Array<ArrayBufferLike>;
  kind: RecordKind; offset: number; payload: Uint8Array<ArrayBufferLike>; tag: BatchTag | null;
  timestampMicros: number }>;
export type NewRecord = Named<now.NewRecord, { extension?: Uint8Array<ArrayBufferLike>;
  kind?: RecordKind; payload: Uint8Array<ArrayBufferLike>; tag?: BatchTag;
  timestampMicros?: number }>;
export type AcceptsNewRecord = Kept<NewRecord, now.NewRecord>;
export type RecordRun = Kept<now.RecordRun, {
  [Symbol.iterator]: () => Generator<NewRecord, void, void>; body: Uint8Array<ArrayBufferLike>;
  encode: (bytes: Uint8Array<ArrayBufferLike>, view: DataView<ArrayBufferLike>, first: number,
  nowMicros: number) => number; extensionBytes: number;
  extensions: ReadonlyArray<Uint8Array<ArrayBufferLike> | null> | null;
  kinds: ReadonlyArray<RecordKind> | null; length: number; size: number;
  tags: ReadonlyArray<BatchTag>; times: Float64Array<ArrayBufferLike> | null; version: number;
  without: (count: number) => now.RecordRun }>;
export type ShardKey = Named<now.ShardKey, { incarnation?: number; name: string; namespace: string;
  shard: number; tenant: string }>;
export type AcceptsShardKey = Kept<ShardKey, now.ShardKey>;
export type TrimBody = Named<now.TrimBody, { before: number;
  headers: Uint8Array<ArrayBufferLike> | null }>;
export type AcceptsTrimBody = Kept<TrimBody, now.TrimBody>;
export type Trim = Named<now.Trim, { before: number; headers: Uint8Array<ArrayBufferLike> | null;
  offset: number }>;
export type BodyShape = Named<now.BodyShape, { isTimed?: boolean; maxBytes: number;
  maxRecords: number }>;
export type AcceptsBodyShape = Kept<BodyShape, now.BodyShape>;
export type LogBody = Named<now.LogBody, { blocks?: Uint8Array<ArrayBufferLike>; count: number;
  first: number; payloadBytes: number; publisher?: string; storage: Uint8Array<ArrayBufferLike>;
  timestampMicros: number }>;
export type BodyPage = Named<now.BodyPage, { bodies: ReadonlyArray<LogBody>; next: number }>;
export type LogPage = Named<now.LogPage, { next: number; records: Array<LogRecord> }>;
export type RunPage = Named<now.RunPage, { next: number; records: now.RecordRun }>;
export type Generations = Kept<now.Generations, {
  accept: (generation: number, leader?: null | string) => Promise<void>; accepted: number;
  accepts: (generation: number, leader?: null | string) => boolean;
  advance: (commit: number) => Promise<void>; checkCut: (offset: number) => void;
  close: () => Promise<void>; commit: number; cut: (offset: number) => Promise<void>;
  floor: number; forget: () => void; history: ReadonlyArray<Epoch>;
  hold: (holds: boolean) => Promise<void>; isLost: boolean; isStale: boolean;
  label: (from: number, epochs: ReadonlyArray<Epoch>) => Promise<void>; leader: null | string;
  of: (offset: number) => null | number; settle: () => Promise<void>;
  state: Unexported<"PromisedLog"> }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; drop: (path: string) => void;
  limit: number; size: number; use: <Result>(path: string,
  read: (open: Unexported<"OpenSegment">) => Promise<Result>) => Promise<Result> }>;
export type PrivateNewRecords = ReadonlyArray<NewRecord> | now.RecordRun;
export type SegmentLog = Kept<now.SegmentLog, {
  append: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend>; base: number;
  beginGeneration: (generation: number) => Promise<number>; bytes: number;
  close: () => Promise<void>; commit: (__0: { next: number }, isAlone?: boolean) => Promise<void>;
  durable: number; failure: now.StorageError | null; flush: () => Promise<number>;
  generations: now.Generations; isFollowing: boolean; label: string; landmarks: { commit: number;
  trim: Trim | null }; newestMicros: number; nextChange: () => Promise<void>;
  producers: now.ProducerTable | null;
  read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  readRun: (start: number, limits?: ReadLimits) => Promise<RunPage>; readable: number;
  recovery: { cuts: ReadonlyArray<PlannedCut>; removals: ReadonlyArray<number> };
  reset: (base: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number) => Promise<number>;
  roll: () => Promise<number>; segmentBytes: number; segments: number;
  settled: () => Promise<void>; stage: (records: PrivateNewRecords,
  at?: number) => Promise<StagedAppend> | StagedAppend;
  stageBody: (body: Uint8Array<ArrayBufferLike>, count: number,
  at?: number) => Promise<StagedAppend> | StagedAppend; tail: number;
  trimBefore: (offset: number) => Promise<void>; truncate: (offset: number) => Promise<void> }>;
export type PrivateDirectoryPlan = RecoveryPlan & { isSettled: boolean };
export type LogEnvironment = Named<now.LogEnvironment, { counters: now.StorageCounters; disk: Disk;
  encodeBuffer: now.EncodeBuffer; nowMicros: () => number; openSegments: now.OpenSegments;
  pace?: Unexported<"SyncPace">; plans?: Map<string, PrivateDirectoryPlan>; settings: LogSettings;
  warn?: (what: string) => void }>;
export type AcceptsLogEnvironment = Kept<LogEnvironment, now.LogEnvironment>;
export type StorageCounters = Kept<now.StorageCounters, { appendedBytes: number;
  appendedRecords: number; fullWrites: number; indexWriteFailures: number;
  producerStateRebuilds: number; producerWriteFailures: number; readBytes: number;
  readRecords: number; recoveryAbandonedRolls: number; recoveryIndexRebuilds: number;
  recoveryTruncatedBytes: number; retentionBytesReclaimed: number; retentionFailures: number;
  retentionSegmentsDeleted: number; segmentRollFailures: number; segmentRolls: number;
  syncFailures: number; syncedRecords: number; syncs: number;
  writeFailed: (reason: unknown) => void }>;
export type CacheLog = Kept<now.CacheLog, { applied: (target: number) => Promise<void>;
  base: number; changes: (from: number, until: number) => Promise<{ changes: Array<CacheChange>;
  next: number }>; close: () => Promise<void>; compacted: () => Promise<void>; compactions: number;
  copyBelow: (cut: number, spend: (bytes: number) => Promise<void>) => Promise<void>;
  delete: (key: string, nowMs: number) => Promise<Uint8Array<ArrayBufferLike> | null>;
  deleteIf: (key: string, version: number, nowMs: number) => Promise<WriteResult>;
  entries: () => IterableIterator<now.CacheEntry, DeclaredAny, DeclaredAny>;
  entryOf: (key: string) => now.CacheEntry | undefined;
  find: (key: string, nowMs: number) => now.CacheEntry | null; frontier: number;
  get: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  getInOrder: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  holdsBelow: (cut: number) => boolean; label: string; notify: (change: CacheChange) => void;
  projection: Unexported<"Projection">;
  put: (key: string, value: Uint8Array<ArrayBufferLike>, ttlMs: null | number,
  nowMs: number) => Promise<number>;
  putIf: (key: string, value: Uint8Array<ArrayBufferLike>, ttlMs: null | number,
  condition: CacheCondition | null, nowMs: number) => Promise<WriteResult>;
  readersGone: () => Promise<unknown>; remove: (key: string, bytes: number) => void;
  replace: (entry: now.CacheEntry, value: Uint8Array<ArrayBufferLike>) => void; size: number;
  sizes: { liveBytes: number; logBytes: number }; staged: Map<string, Unexported<"CacheWrite">>;
  sweep: (nowMs: number, max: number) => number;
  valueOf: (entry: now.CacheEntry) =>
  Promise<Uint8Array<ArrayBufferLike>> | Uint8Array<ArrayBufferLike>;
  watch: (filter: KeyFilter, start: WatchStart, budgetBytes: number) => WatchResult;
  watches: number }>;
export type CacheWatch = Kept<now.CacheWatch, { behind: boolean; close: () => void;
  currentValues: number; end: () => void; ended: boolean; fetch: () => Promise<void>;
  matches: (key: string) => boolean; missed: null | number; offer: (change: CacheChange) => void;
  onClose: (() => void) | null; onReady: (() => void) | null; queued: number; resnapshot: boolean;
  restart: null | number; resumeOffset: number; take: () => CacheChange | undefined }>;
export type CommitState = Kept<now.CommitState, {
  get: (key: string, until: number) => Promise<StateValue> }>;
export type StateValue = Named<now.StateValue, { asOf: null | number;
  value: Uint8Array<ArrayBufferLike> | null; version: null | number }>;
export type CounterLog = Kept<now.CounterLog, {
  add: (key: string, delta: bigint) => Promise<bigint | null>; close: () => Promise<void>;
  compacted: () => Promise<void>; compactions: number;
  copyBelow: (cut: number, spend: (bytes: number) => Promise<void>) => Promise<void>;
  get: (key: string) => bigint | null; getInOrder: (key: string) => Promise<bigint | null>;
  holdsBelow: (cut: number) => boolean; projection: Unexported<"Projection">;
  readersGone: () => Promise<unknown>; size: number }>;
export type LogKeeper = Named<now.LogKeeper, { commit: (staged: { next: number }) => Promise<void>;
  secure: (next: number) => Promise<void> }>;
export type AcceptsLogKeeper = Kept<LogKeeper, now.LogKeeper>;
export type UseOrder<Entry extends { newer: Entry | null;
  older: Entry | null }> = Kept<now.UseOrder<Entry>, { add: (entry: Entry) => void;
  oldest: Entry | null; remove: (entry: Entry) => void; use: (entry: Entry) => void }>;
export type PrivateObservedRecord = { kind?: RecordKind; payload: Uint8Array<ArrayBufferLike>;
  tag?: BatchTag | null };
export type ProducerTable = Kept<now.ProducerTable, {
  admit: (__0: OfferedBatch, tail: number) => Admission; forgetBelow: (base: number) => void;
  isEmpty: boolean; observe: (offset: number, record: PrivateObservedRecord) => void;
  openBatch: (tail: number) => PrivateOpenBatch | null; size: number;
  snapshot: (asOf: number) => PrivateProducerSnapshot }>;
export type AcceptsPlannedCut = Kept<PlannedCut, now.PlannedCut>;
export type AcceptsFoundSegment = Kept<FoundSegment, now.FoundSegment>;
export type AcceptsRecoveryPlan = Kept<RecoveryPlan, now.RecoveryPlan>;
export type CorruptionError = Kept<now.CorruptionError, { code: StorageCode; kind: FormatKind;
  label: string; name: "CorruptionError"; position: number; segment: number }>;
export type OffsetMismatchError = Kept<now.OffsetMismatchError, { code: StorageCode;
  expected: number; name: "OffsetMismatchError"; tail: number }>;
export type StorageError = Kept<now.StorageError, { code: StorageCode; name: string }>;
export type TrimmedError = Kept<now.TrimmedError, { code: StorageCode; name: "TrimmedError";
  oldest: number; requested: number }>;
export type StorageCode = Grown<now.StorageCode,
  "below_commit" | "busy" | "closed" | "corruption" | "full" | "invalid_config" | "invalid_range" |
  "io" | "locked" | "offset_mismatch" | "outside_log" | "stale_generation" | "sync_failed" |
  "too_large" | "trimmed">;
export type AcceptsStorageCode = Kept<StorageCode, now.StorageCode>;
export type LogStore = Kept<now.LogStore, { close: () => Promise<void>;
  closeLog: (kind: LogKind, key: ShardKey) => Promise<void>; counters: now.StorageCounters;
  damagedLogs: number; directoryOf: (kind: LogKind, key: ShardKey) => string;
  flush: () => Promise<void>; has: (kind: LogKind, key: ShardKey) => boolean;
  isDamaged: (kind: LogKind, key: ShardKey) => boolean; logs: Array<now.SegmentLog>;
  openLog: (kind: LogKind, key: ShardKey, retention?: RetentionPolicy) => Promise<now.SegmentLog>;
  removeLog: (kind: LogKind, key: ShardKey) => Promise<void>; retain: () => Promise<void>;
  setRetention: (kind: LogKind, key: ShardKey, retention: RetentionPolicy) => void;
  settings: LogSettings; verify: () => Promise<Array<Refusal>> }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk;
  fsyncOf?: { "dead-letters"?: FsyncMode; caches?: FsyncMode; counters?: FsyncMode;
  groups?: FsyncMode; streams?: FsyncMode }; nowMicros: () => number; owner: null | string;
  root: string; settings?: { fsync?: FsyncMode; indexSpacingBytes?: number;
  maxRecordsPerRead?: number; repairChecksumTail?: boolean; segmentBytes?: number;
  verifyAllOnOpen?: boolean }; warn?: (what: string) => void }>;
export type AcceptsStoreOptions = Kept<StoreOptions, now.StoreOptions>;
export type PrivateReplayed = (key: string, value: Uint8Array<ArrayBufferLike> | null) => void;
type ModuleValues = Kept<typeof now, {
  MAX_PUBLISHER_BYTES: 255; EXTENDED_VERSION: 7;
  RealDisk: new () => now.RealDisk;
  SimulatedDisk: new () => now.SimulatedDisk;
  readWhole: (disk: Disk, path: string) => Promise<Uint8Array<ArrayBufferLike> | null>;
  decodeExtension: (bytes: Uint8Array<ArrayBufferLike>) => RecordExtension;
  encodeExtensions: (publisher: null | string,
    blocks: ReadonlyArray<Uint8Array<ArrayBufferLike>>) =>
    Array<Uint8Array<ArrayBufferLike> | null>;
  bodyOf: (parts: ReadonlyArray<Uint8Array<ArrayBufferLike>>) => Uint8Array<ArrayBufferLike>;
  holdsEvent: (kind: RecordKind) => boolean;
  RecordKind: { batchContinuation: 1073741824; batchStart: 2147483648; commit: 268435456;
    generationStart: 536870912; plain: 0; trim: 805306368 };
  RecordRun: (new (length: number, body: Uint8Array<ArrayBufferLike>,
    times?: Float64Array<ArrayBufferLike> | null, kinds?: ReadonlyArray<RecordKind> | null,
    tags?: ReadonlyArray<BatchTag>,
    extensions?: ReadonlyArray<Uint8Array<ArrayBufferLike> | null> | null) => now.RecordRun) & {
    join: (runs: ReadonlyArray<now.RecordRun>) => now.RecordRun;
    of: (records: ReadonlyArray<NewRecord>) => now.RecordRun };
  shardDirectoryName: (key: ShardKey) => string;
  shardLabel: (__0: ShardKey) => string;
  encodeTrimBody: (__0: TrimBody) => Uint8Array<ArrayBufferLike>;
  OpenSegments: new (disk: Disk, limit?: (() => number) | number) => now.OpenSegments;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array<ArrayBufferLike>) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  StorageCounters: new () => now.StorageCounters;
  CacheLog: { follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog;
    open: (log: now.SegmentLog, environment: CacheEnvironment,
    replayed?: PrivateReplayed) => Promise<now.CacheLog> };
  CommitState: new (log: now.SegmentLog) => now.CommitState;
  CounterLog: { follow: (log: now.SegmentLog,
    environment: CompactionEnvironment) => now.CounterLog;
    open: (log: now.SegmentLog, environment: CompactionEnvironment) => Promise<now.CounterLog> };
  UseOrder: new <Entry extends { newer: Entry | null;
    older: Entry | null }>() => now.UseOrder<Entry>;
  ProducerTable: (new (limits?: PrivateProducerLimits) => now.ProducerTable) & {
    restore: (snapshot: PrivateProducerSnapshot,
    limits?: PrivateProducerLimits) => now.ProducerTable };
  CorruptionError: new (kind: FormatKind, label: string, segment: number, position: number,
    detail?: string) => now.CorruptionError;
  OffsetMismatchError: new (label: string, expected: number,
    tail: number) => now.OffsetMismatchError;
  StorageError: new (code: StorageCode, message: string,
    options?: ErrorOptions) => now.StorageError;
  TrimmedError: new (label: string, requested: number, oldest: number) => now.TrimmedError;
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
}>;
