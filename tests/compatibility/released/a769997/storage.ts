// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type Disk = Named<now.Disk, { open: (path: string, mode: OpenMode) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; rename: (from: string, to: string) => void;
  unlink: (path: string) => void; removeDirectory: (path: string) => void;
  syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
export type DiskFile = Named<now.DiskFile, {
  write: (bytes: Uint8Array, start: number, end: number, position: number) => number;
  read: (buffer: Uint8Array, position: number) => Promise<number>;
  readSync: (buffer: Uint8Array, position: number) => number; size: () => number;
  truncate: (length: number) => void; syncData: () => Promise<void>; sync: () => Promise<void>;
  close: () => void }>;
export type DiskLock = Named<now.DiskLock, { release: () => void }>;
export type OpenMode = Grown<now.OpenMode, "read" | "write" | "create">;
export type RealDisk = Kept<now.RealDisk, { open: (path: string, mode: OpenMode) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; rename: (from: string, to: string) => void;
  unlink: (path: string) => void; removeDirectory: (path: string) => void;
  syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
export type SimulatedCrash = Kept<now.SimulatedCrash, Error & { name: string;
  operation: DiskOperation }>;
export type SimulatedDisk = Kept<now.SimulatedDisk, { capacityBytes: any; maxWriteBytes: any;
  beforeSync: ((() => Promise<void>)) | null; operations: number; crashed: boolean;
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
export type CrashShape = Named<now.CrashShape, { names: "lost" | "kept"; data: DataShape }>;
export type DiskOperation = Grown<now.DiskOperation,
  "create" | "write" | "truncate" | "sync" | "rename" | "unlink" | "makeDirectory" |
  "removeDirectory" | "syncDirectory">;
export type Fault = Named<now.Fault, { operation: DiskOperation; code: "io" | "full";
  afterBytes?: number }>;
export type DataShape = Grown<now.DataShape, "lost" | "kept" | "torn" | "zeroed" | "sized">;
export type CommitBody = Named<now.CommitBody, { event: Uint8Array;
  operations: readonly CommitOperation[] }>;
export type CommitBodyFault = Grown<now.CommitBodyFault,
  "truncated" | "unknown_version" | "unknown_op" | "key_not_utf8" | "trailing_bytes">;
export type CommitOperation = Grown<now.CommitOperation, { op: "put"; key: string;
  value: Uint8Array } | { op: "delete"; key: string }>;
export type Epoch = Named<now.Epoch, { generation: number; start: number }>;
export type RecordKind = Named<now.RecordKind,
  (typeof now.RecordKind)[keyof typeof now.RecordKind]>;
export type BatchTag = Named<now.BatchTag, { producerId: bigint; sequence: bigint;
  length: number }>;
export type LogRecord = Named<now.LogRecord, { offset: number; timestampMicros: number;
  kind: RecordKind; tag: BatchTag | null; payload: Uint8Array }>;
export type NewRecord = Named<now.NewRecord, { payload: Uint8Array; kind?: RecordKind;
  tag?: BatchTag }>;
export type ShardKey = Named<now.ShardKey, { tenant: string; namespace: string; name: string;
  shard: number }>;
export type EncodeBuffer = Kept<now.EncodeBuffer, { take: (size: number) => any }>;
export type BodyShape = Named<now.BodyShape, { maxRecords: number; maxBytes: number }>;
export type LogBody = Named<now.LogBody, { first: number; count: number; payloadBytes: number;
  storage: Uint8Array }>;
export type BodyPage = Named<now.BodyPage, { bodies: readonly LogBody[]; next: number }>;
export type LogPage = Named<now.LogPage, { records: LogRecord[]; next: number }>;
export type ReadLimits = Named<now.ReadLimits, { maxBytes?: number; maxRecords?: number;
  until?: number }>;
export type Generations = Kept<now.Generations, { state: any; history: readonly Epoch[];
  accepted: number; commit: number; of: (offset: number) => number | null;
  accept: (generation: number) => Promise<void>; advance: (commit: number) => Promise<void>;
  label: (from: number, epochs: readonly Epoch[]) => Promise<void>;
  cut: (offset: number) => Promise<void>; close: () => Promise<void>;
  checkCut: (offset: number) => void }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; limit: number; size: number;
  use: <Result>(path: string, read: (open: any) => Promise<Result>) => Promise<Result>;
  drop: (path: string) => void }>;
export type RetentionPolicy = Named<now.RetentionPolicy, { maxBytes?: number;
  maxAgeMicros?: number }>;
export type SegmentLog = Kept<now.SegmentLog, { recovery: Pick<RecoveryPlan, "removals" | "cuts">;
  label: string; tail: number; base: number; durable: number; readable: number;
  producers: now.ProducerTable | null; generations: now.Generations; bytes: number;
  segments: number; failure: now.StorageError | null;
  stage: (records: readonly NewRecord[], at?: number) => StagedAppend | Promise<StagedAppend>;
  stageBody: (body: Uint8Array, count: number,
  at?: number) => StagedAppend | Promise<StagedAppend>;
  commit: (argument0: Pick<StagedAppend, "next">) => Promise<void>;
  append: (records: readonly NewRecord[], at?: number) => Promise<StagedAppend>;
  flush: () => Promise<number>; read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  nextChange: () => Promise<void>; roll: () => Promise<number>;
  trimBefore: (offset: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number) => Promise<number>;
  beginGeneration: (generation: number) => Promise<number>;
  truncate: (offset: number) => Promise<void>; reset: (base: number) => Promise<void>;
  close: () => Promise<void> }>;
export type StagedAppend = Named<now.StagedAppend, { first: number; next: number }>;
export type FsyncMode = Grown<now.FsyncMode, "none" | "periodic" | "on_commit">;
export type LogEnvironment = Named<now.LogEnvironment, { disk: Disk; settings: LogSettings;
  nowMicros: () => number; encodeBuffer: now.EncodeBuffer; openSegments: now.OpenSegments;
  counters: now.StorageCounters; warn?: (what: string) => void }>;
export type LogSettings = Named<now.LogSettings, { fsync: FsyncMode; segmentBytes: number;
  indexSpacingBytes: number; maxRecordsPerRead: number; verifyAllOnOpen: boolean;
  repairChecksumTail: boolean }>;
export type StorageCounters = Kept<now.StorageCounters, { appendedRecords: number;
  appendedBytes: number; syncs: number; syncFailures: number; syncedRecords: number;
  segmentRolls: number; segmentRollFailures: number; indexWriteFailures: number;
  readRecords: number; readBytes: number; retentionSegmentsDeleted: number;
  retentionBytesReclaimed: number; retentionFailures: number; recoveryTruncatedBytes: number;
  recoveryAbandonedRolls: number; recoveryIndexRebuilds: number; producerStateRebuilds: number;
  producerWriteFailures: number }>;
export type CacheEntry = Kept<now.CacheEntry, { value: Uint8Array | null;
  newer: now.CacheEntry | null; older: now.CacheEntry | null; key: string; offset: number;
  version: number; expiresAtMs: number; bytes: number; expired: (nowMs: number) => boolean }>;
export type CacheLog = Kept<now.CacheLog, { staged: Map<string, any>; size: number; label: string;
  frontier: number; base: number; watches: number; compactions: number; sizes: { logBytes: number;
  liveBytes: number }; find: (key: string, nowMs: number) => now.CacheEntry | null;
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
export type CacheEnvironment = Named<now.CacheEnvironment, CompactionEnvironment & {
  values: now.ValueMemory; nowMs: () => number }>;
export type VersionedValue = Named<now.VersionedValue, { value: Uint8Array; version: number }>;
export type CacheChange = Named<now.CacheChange, { key: string; value: Uint8Array | null;
  offset: number; expiresAtMs: number }>;
export type CacheWatch = Kept<now.CacheWatch, { resumeOffset: number; resnapshot: boolean;
  currentValues: number; onReady: ((() => void)) | null; onClose: ((() => void)) | null;
  behind: boolean; missed: number | null; ended: boolean; queued: number;
  take: () => CacheChange | undefined; fetch: () => Promise<void>;
  offer: (change: CacheChange) => void; matches: (key: string) => boolean; end: () => void;
  close: () => void }>;
export type KeyFilter = Grown<now.KeyFilter, { key: string } | { prefix: string }>;
export type WatchResult = Grown<now.WatchResult, { kind: "watching";
  watch: now.CacheWatch } | { kind: "in_future"; available: number }>;
export type WatchStart = Grown<now.WatchStart, { kind: "live" } | { kind: "retained";
  nowMs: number } | { kind: "from"; offset: number; nowMs: number }>;
export type CacheCondition = Grown<now.CacheCondition, "absent" | { version: number }>;
export type WriteResult = Named<now.WriteResult, { applied: boolean; version: number | null;
  value: Uint8Array | null }>;
export type CounterLog = Kept<now.CounterLog, { size: number; compactions: number;
  get: (key: string) => bigint | null; getInOrder: (key: string) => Promise<bigint | null>;
  add: (key: string, delta: bigint) => Promise<bigint | null>; compacted: () => Promise<void>;
  close: () => Promise<void>; copyBelow: (cut: number,
  spend: (bytes: number) => Promise<void>) => Promise<void>; holdsBelow: (cut: number) => boolean;
  readersGone: () => Promise<unknown> }>;
export type CompactionEnvironment = Named<now.CompactionEnvironment, { pace: now.Pace;
  onCompactionFailed: (label: string, error: unknown) => void; compactionFloorBytes?: number }>;
export type Pace = Kept<now.Pace, { spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
export type ValueMemory = Kept<now.ValueMemory, { bytes: number; budgetBytes: number;
  hold: (entry: now.CacheEntry, value: Uint8Array) => void; use: (entry: now.CacheEntry) => void;
  drop: (entry: now.CacheEntry) => void }>;
export type ProducerTable = Kept<now.ProducerTable, { size: number; isEmpty: boolean;
  observe: (offset: number, record: any) => void;
  admit: (argument0: OfferedBatch, tail: number) => Admission;
  openBatch: (tail: number) => any | null; forgetBelow: (base: number) => void;
  snapshot: (asOf: number) => any }>;
export type Admission = Grown<now.Admission, { kind: "append" } | { kind: "resume"; first: number;
  held: number } | { kind: "duplicate"; first: number;
  length: number } | { kind: "sequence_reused"; first: number; length: number;
  held: number } | { kind: "sequence_gap";
  expected: bigint } | { kind: "sequence_expired" } | { kind: "unknown_producer" }>;
export type OfferedBatch = Named<now.OfferedBatch, { producerId: bigint; sequence: bigint;
  payloads: readonly Uint8Array[] }>;
export type PlannedCut = Named<now.PlannedCut, { segment: number; length: number;
  discardedBytes: number; cause: string }>;
export type FoundSegment = Named<now.FoundSegment, { id: number; version: number; base: number;
  next: number; bytes: number; newestTimestampMicros: number; index: any | null;
  firstMark: number | null }>;
export type RecoveryPlan = Named<now.RecoveryPlan, { removals: readonly number[];
  cuts: readonly PlannedCut[]; indexes: readonly FoundSegment[]; sealed: readonly FoundSegment[];
  newest: FoundSegment | null }>;
export type CorruptionError = Kept<now.CorruptionError, now.StorageError & { name: string;
  kind: FormatKind; label: string; segment: number; position: number }>;
export type OffsetMismatchError = Kept<now.OffsetMismatchError, now.StorageError & { name: string;
  expected: number; tail: number }>;
export type StorageError = Kept<now.StorageError, Error & { name: string; code: StorageCode }>;
export type TrimmedError = Kept<now.TrimmedError, now.StorageError & { name: string;
  requested: number; oldest: number }>;
export type FormatKind = Grown<now.FormatKind,
  "Truncated" | "SegmentMagic" | "SegmentVersion" | "SegmentFlags" | "SegmentHeaderChecksum" |
  "RecordHeaderChecksum" | "RecordFlags" | "RecordTooLarge" | "RecordChecksum" |
  "OffsetOutOfOrder">;
export type StorageCode = Grown<now.StorageCode,
  "io" | "full" | "sync_failed" | "corruption" | "trimmed" | "below_commit" | "stale_generation" |
  "outside_log" | "closed" | "invalid_range" | "invalid_config" | "too_large" | "offset_mismatch" |
  "locked">;
export type LogStore = Kept<now.LogStore, { counters: now.StorageCounters; settings: LogSettings;
  logs: now.SegmentLog[]; directoryOf: (kind: LogKind, key: ShardKey) => string;
  has: (kind: LogKind, key: ShardKey) => boolean; verify: () => Promise<Refusal[]>;
  openLog: (kind: LogKind, key: ShardKey, retention?: RetentionPolicy) => Promise<now.SegmentLog>;
  setRetention: (kind: LogKind, key: ShardKey, retention: RetentionPolicy) => void;
  closeLog: (kind: LogKind, key: ShardKey) => Promise<void>; flush: () => Promise<void>;
  retain: () => Promise<void>; close: () => Promise<void> }>;
export type LogKind = Grown<now.LogKind,
  "streams" | "caches" | "counters" | "groups" | "dead-letters">;
export type Refusal = Named<now.Refusal, { directory: string; error: now.StorageError }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk; root: string;
  settings?: Partial<LogSettings>; nowMicros: () => number; owner: string | null;
  warn?: (what: string) => void }>;
export type Values = Kept<typeof now, { CRASH_SHAPES: readonly CrashShape[];
  BODY_HEADROOM_BYTES: number; MAX_PAYLOAD_BYTES: number; RecordKind: { plain: number;
  batchStart: number; batchContinuation: number; generationStart: number; commit: number };
  DEFAULT_LOG_SETTINGS: LogSettings; RealDisk: (new () => any) & object;
  SimulatedCrash: (new (operation: DiskOperation) => any) & object;
  SimulatedDisk: (new () => any) & object;
  readWhole: (disk: Disk, path: string) => Promise<Uint8Array | null>;
  decodeCommitEvent: (bytes: Uint8Array) => Uint8Array | CommitBodyFault;
  encodeCommitBody: (argument0: CommitBody) => Uint8Array;
  crc32: (bytes: Uint8Array, start: number, end: number, before?: number) => number;
  getU64: (view: DataView, at: number) => number;
  setU64: (view: DataView, at: number, value: number) => void;
  shardDirectoryName: (key: ShardKey) => string; shardLabel: (argument0: ShardKey) => string;
  EncodeBuffer: (new () => any) & object;
  OpenSegments: (new (disk: Disk, limit?: number) => any) & object;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
  base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  StorageCounters: (new () => any) & object;
  CacheEntry: (new (key: string, offset: number, version: number, expiresAtMs: number,
  bytes: number) => any) & object; CacheLog: {
  open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: (key: string,
  value: Uint8Array | null) => void) => Promise<now.CacheLog> };
  CounterLog: { open: (log: now.SegmentLog,
  environment: CompactionEnvironment) => Promise<now.CounterLog> };
  Pace: (new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
  signal: AbortSignal) => Promise<void>) => any) & object;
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
