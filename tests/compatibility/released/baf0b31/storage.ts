// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/storage gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/storage";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type Disk = Named<now.Disk, { open: (path: string, mode: OpenMode, isHint?: boolean) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; keepPrivate?: (path: string) => void;
  identityOf?: (path: string) => string | undefined; rename: (from: string, to: string) => void;
  unlink: (path: string) => void; removeDirectory: (path: string) => void;
  syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
type DiskFile = Named<now.DiskFile, {
  write: (bytes: Uint8Array, start: number, end: number, position: number) => number;
  read: (buffer: Uint8Array, position: number) => Promise<number>;
  readSync: (buffer: Uint8Array, position: number) => number; size: () => number;
  truncate: (length: number) => void; syncData: () => Promise<void>; syncDataNow?: () => boolean;
  sync: () => Promise<void>; close: () => void }>;
type DiskLock = Named<now.DiskLock, { release: () => void }>;
type OpenMode = Grown<now.OpenMode, "read" | "write" | "create">;
type RealDisk = Kept<now.RealDisk, { open: (path: string, mode: OpenMode) => DiskFile;
  list: (path: string) => string[] | null; fileSize: (path: string) => number | null;
  makeDirectory: (path: string) => Promise<void>; keepPrivate: (path: string) => void;
  identityOf: (path: string) => string; rename: (from: string, to: string) => void;
  unlink: (path: string) => void; removeDirectory: (path: string) => void;
  syncDirectory: (path: string) => Promise<void>;
  lock: (path: string, owner: string) => DiskLock | null; holder: (path: string) => string }>;
type SimulatedCrash = Kept<now.SimulatedCrash, Error & { name: string; operation: DiskOperation }>;
type SimulatedDisk = Kept<now.SimulatedDisk, { capacityBytes: any; maxWriteBytes: any;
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
type CrashShape = Named<now.CrashShape, { names: "lost" | "kept"; data: DataShape }>;
type DiskOperation = Grown<now.DiskOperation,
  "create" | "write" | "truncate" | "sync" | "rename" | "unlink" | "makeDirectory" |
  "removeDirectory" | "syncDirectory">;
type Fault = Named<now.Fault, { operation: DiskOperation; code: "io" | "full";
  afterBytes?: number }>;
type DataShape = Grown<now.DataShape, "lost" | "kept" | "torn" | "zeroed" | "sized">;
type CommitBody = Named<now.CommitBody, { event: Uint8Array;
  operations: readonly CommitOperation[] }>;
type CommitBodyFault = Grown<now.CommitBodyFault,
  "truncated" | "unknown_version" | "unknown_op" | "key_not_utf8" | "trailing_bytes">;
type CommitOperation = Grown<now.CommitOperation, { op: "put"; key: string;
  value: Uint8Array } | { op: "delete"; key: string }>;
type Epoch = Named<now.Epoch, { generation: number; start: number }>;
type RecordExtension = Named<now.RecordExtension, { publisher: string | null; block: Uint8Array }>;
type RecordKind = Named<now.RecordKind, (typeof now.RecordKind)[keyof typeof now.RecordKind]>;
type BatchTag = Named<now.BatchTag, { producerId: bigint; sequence: bigint; length: number }>;
type LogRecord = Named<now.LogRecord, { offset: number; timestampMicros: number; kind: RecordKind;
  tag: BatchTag | null; payload: Uint8Array; extension?: Uint8Array }>;
type NewRecord = Named<now.NewRecord, { payload: Uint8Array; kind?: RecordKind; tag?: BatchTag;
  extension?: Uint8Array; timestampMicros?: number }>;
type RecordRun = Kept<now.RecordRun, { pieces: readonly Uint8Array[]; bodyBytes: number;
  length: number; times: Float64Array | null; kinds: (readonly RecordKind[]) | null;
  tags: readonly BatchTag[]; extensions: (readonly (Uint8Array | null)[]) | null; body: Uint8Array;
  size: number; extensionBytes: number; version: number;
  [Symbol.iterator]: () => Generator<NewRecord, void, void>;
  without: (count: number) => now.RecordRun;
  encode: (bytes: Uint8Array, view: DataView, first: number, nowMicros: number) => number }>;
type ShardKey = Named<now.ShardKey, { tenant: string; namespace: string; name: string;
  shard: number; incarnation?: number }>;
type TrimBody = Named<now.TrimBody, { before: number; headers: Uint8Array | null }>;
type Trim = Named<now.Trim, TrimBody & { offset: number }>;
type EncodeBuffer = Kept<now.EncodeBuffer, { take: (size: number) => any }>;
type BodyShape = Named<now.BodyShape, { maxRecords: number; maxBytes: number; isTimed?: boolean }>;
type LogBody = Named<now.LogBody, { first: number; count: number; payloadBytes: number;
  timestampMicros: number; storage: Uint8Array; publisher?: string; blocks?: Uint8Array }>;
type BodyPage = Named<now.BodyPage, { bodies: readonly LogBody[]; next: number }>;
type LogPage = Named<now.LogPage, { records: LogRecord[]; next: number }>;
type ReadLimits = Named<now.ReadLimits, { maxBytes?: number; maxRecords?: number; until?: number }>;
type RunPage = Named<now.RunPage, { records: now.RecordRun; next: number }>;
type Generations = Kept<now.Generations, { state: any; latest: Epoch | undefined;
  history: readonly Epoch[]; isLost: boolean; isStale: boolean; accepted: number;
  leader: string | null; commit: number; floor: number; of: (offset: number) => number | null;
  accepts: (generation: number, leader?: string | null) => boolean;
  accept: (generation: number, leader?: string | null) => Promise<void>;
  hold: (holds: boolean) => Promise<void>; advance: (commit: number) => Promise<void>;
  label: (from: number, epochs: readonly Epoch[]) => Promise<void>; forget: () => void;
  settle: () => Promise<void>; cut: (offset: number) => Promise<void>; close: () => Promise<void>;
  checkCut: (offset: number) => void }>;
type OpenSegments = Kept<now.OpenSegments, { disk: Disk; limit: number; size: number;
  use: <Result>(path: string, read: (open: any) => Promise<Result>) => Promise<Result>;
  drop: (path: string) => void }>;
type RetentionGuard = Named<now.RetentionGuard, (until: number,
  hasHeaders: boolean) => Promise<number>>;
type RetentionPolicy = Named<now.RetentionPolicy, { maxBytes?: number; maxAgeMicros?: number }>;
type SegmentLog = Kept<now.SegmentLog, { isOverfull: boolean; snapshotFile: any;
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
type StagedAppend = Named<now.StagedAppend, { first: number; next: number }>;
type FsyncMode = Grown<now.FsyncMode, "none" | "periodic" | "on_commit">;
type LogEnvironment = Named<now.LogEnvironment, { disk: Disk; settings: LogSettings;
  nowMicros: () => number; encodeBuffer: now.EncodeBuffer; openSegments: now.OpenSegments;
  counters: now.StorageCounters; pace?: any; plans?: Map<string, any>;
  warn?: (what: string) => void }>;
type LogSettings = Named<now.LogSettings, { fsync: FsyncMode; segmentBytes: number;
  indexSpacingBytes: number; maxRecordsPerRead: number; verifyAllOnOpen: boolean;
  repairChecksumTail: boolean }>;
type StorageCounters = Kept<now.StorageCounters, { appendedRecords: number; appendedBytes: number;
  syncs: number; syncFailures: number; syncedRecords: number; segmentRolls: number;
  segmentRollFailures: number; indexWriteFailures: number; readRecords: number; readBytes: number;
  retentionSegmentsDeleted: number; retentionBytesReclaimed: number; retentionFailures: number;
  recoveryTruncatedBytes: number; recoveryAbandonedRolls: number; recoveryIndexRebuilds: number;
  producerStateRebuilds: number; producerWriteFailures: number; fullWrites: number;
  writeFailed: (reason: unknown) => void }>;
type CacheEntry = Kept<now.CacheEntry, { value: Uint8Array | null; newer: now.CacheEntry | null;
  older: now.CacheEntry | null; key: string; offset: number; version: number; expiresAtMs: number;
  bytes: number; expired: (nowMs: number) => boolean }>;
type HeldValues = Kept<now.HeldValues, { costBytes: number; slabBytes: number;
  add: (value: Uint8Array, costBytes: number, owner: any, row: number) => number;
  get: (handle: number) => Uint8Array; use: (handle: number) => void;
  move: (handle: number, row: number) => void; evictOldest: () => void;
  remove: (handle: number) => void }>;
type KeyRange = Named<now.KeyRange, { prefix: string; after?: string | undefined;
  before?: string | undefined }>;
type KeyTable = Kept<now.KeyTable, { size: number; find: (key: string) => number;
  add: (key: string) => number; remove: (row: number) => void; clear: () => void;
  keyAt: (row: number) => string; isIn: (row: number, range: KeyRange) => boolean;
  get: (row: number, column: number) => number;
  set: (row: number, column: number, number: number) => void;
  valueAt: (row: number) => Uint8Array | null;
  hold: (row: number, value: Uint8Array, costBytes: number) => void; use: (row: number) => void;
  drop: (row: number) => void; dropAll: () => void; copyRows: () => any }>;
type CacheLog = Kept<now.CacheLog, { snapshots: any | null; projection: any;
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
type CacheEnvironment = Named<now.CacheEnvironment, CompactionEnvironment & {
  values: now.ValueMemory; nowMs: () => number; packed?: { allocate: any };
  snapshotFloorRecords?: number }>;
type VersionedValue = Named<now.VersionedValue, { value: Uint8Array; version: number }>;
type CacheChange = Named<now.CacheChange, { key: string; value: Uint8Array | null; offset: number;
  expiresAtMs: number }>;
type CacheWatch = Kept<now.CacheWatch, { resumeOffset: number; resnapshot: boolean;
  currentValues: number; onReady: ((() => void)) | null; onClose: ((() => void)) | null;
  behind: boolean; missed: number | null; ended: boolean; restart: number | null; queued: number;
  take: () => CacheChange | undefined; fetch: () => Promise<void>;
  offer: (change: CacheChange) => void; matches: (key: string) => boolean; end: () => void;
  close: () => void }>;
type KeyFilter = Grown<now.KeyFilter, { key: string } | { prefix: string }>;
type WatchResult = Grown<now.WatchResult, { kind: "watching";
  watch: now.CacheWatch } | { kind: "in_future"; available: number }>;
type WatchStart = Grown<now.WatchStart, { kind: "live" } | { kind: "retained";
  nowMs: number } | { kind: "from"; offset: number; nowMs: number }>;
type CacheCondition = Grown<now.CacheCondition, "absent" | { version: number }>;
type WriteResult = Named<now.WriteResult, { applied: boolean; version: number | null;
  value: Uint8Array | null }>;
type CommitState = Kept<now.CommitState, {
  get: (key: string, until: number) => Promise<StateValue> }>;
type StateValue = Named<now.StateValue, { value: Uint8Array | null; version: number | null;
  asOf: number | null }>;
type CounterLog = Kept<now.CounterLog, { projection: any; size: number; compactions: number;
  get: (key: string) => bigint | null; getInOrder: (key: string) => Promise<bigint | null>;
  add: (key: string, delta: bigint) => Promise<bigint | null>; compacted: () => Promise<void>;
  close: () => Promise<void>; copyBelow: (cut: number,
  spend: (bytes: number) => Promise<void>) => Promise<void>; holdsBelow: (cut: number) => boolean;
  readersGone: () => Promise<unknown> }>;
type LogKeeper = Named<now.LogKeeper, {
  commit: (staged: Pick<StagedAppend, "next">) => Promise<void>;
  secure: (next: number) => Promise<void> }>;
type CompactionEnvironment = Named<now.CompactionEnvironment, { pace: now.Pace;
  onCompactionFailed: (label: string, error: unknown) => void; compactionFloorBytes?: number }>;
type Pace = Kept<now.Pace, { rest: (signal: AbortSignal) => Promise<void>;
  spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
type UseOrder<Entry extends { newer: Entry | null;
  older: Entry | null }> = Kept<now.UseOrder<Entry>, { oldest: Entry | null;
  use: (entry: Entry) => void; add: (entry: Entry) => void; remove: (entry: Entry) => void }>;
type ValueMemory = Kept<now.ValueMemory, { held: now.HeldValues; budgetBytes: number;
  bytes: number; makeRoom: (key: string, value: Uint8Array) => number | null;
  hold: (entry: now.CacheEntry, value: Uint8Array) => void; use: (entry: now.CacheEntry) => void;
  drop: (entry: now.CacheEntry) => void }>;
type ProducerTable = Kept<now.ProducerTable, { size: number; isEmpty: boolean;
  observe: (offset: number, record: any) => void;
  admit: (argument0: OfferedBatch, tail: number) => Admission;
  openBatch: (tail: number) => any | null; forgetBelow: (base: number) => void;
  snapshot: (asOf: number) => any }>;
type Admission = Grown<now.Admission, { kind: "append" } | { kind: "resume"; first: number;
  held: number } | { kind: "duplicate"; first: number;
  length: number } | { kind: "sequence_reused"; first: number; length: number;
  held: number } | { kind: "sequence_gap";
  expected: bigint } | { kind: "sequence_expired" } | { kind: "unknown_producer" }>;
type OfferedBatch = Named<now.OfferedBatch, { producerId: bigint; sequence: bigint;
  payloads: readonly Uint8Array[] }>;
type PlannedCut = Named<now.PlannedCut, { segment: number; length: number; discardedBytes: number;
  cause: string }>;
type FoundSegment = Named<now.FoundSegment, { id: number; version: number; base: number;
  next: number; bytes: number; newestTimestampMicros: number; index: any | null;
  firstMark: number | null }>;
type RecoveryPlan = Named<now.RecoveryPlan, { removals: readonly number[];
  cuts: readonly PlannedCut[]; indexes: readonly FoundSegment[]; sealed: readonly FoundSegment[];
  newest: FoundSegment | null }>;
type CorruptionError = Kept<now.CorruptionError, now.StorageError & { name: string;
  kind: FormatKind; label: string; segment: number; position: number }>;
type OffsetMismatchError = Kept<now.OffsetMismatchError, now.StorageError & { name: string;
  expected: number; tail: number }>;
type StorageError = Kept<now.StorageError, Error & { name: string; code: StorageCode }>;
type TrimmedError = Kept<now.TrimmedError, now.StorageError & { name: string; requested: number;
  oldest: number }>;
type FormatKind = Grown<now.FormatKind,
  "Truncated" | "SegmentMagic" | "SegmentVersion" | "SegmentFlags" | "SegmentHeaderChecksum" |
  "RecordHeaderChecksum" | "RecordFlags" | "RecordTooLarge" | "RecordChecksum" |
  "OffsetOutOfOrder">;
type StorageCode = Grown<now.StorageCode,
  "io" | "full" | "busy" | "sync_failed" | "corruption" | "trimmed" | "below_commit" |
  "stale_generation" | "outside_log" | "closed" | "invalid_range" | "invalid_config" |
  "too_large" | "offset_mismatch" | "locked">;
type LogStore = Kept<now.LogStore, {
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
type LogKind = Grown<now.LogKind, "streams" | "caches" | "counters" | "groups" | "dead-letters">;
type Refusal = Named<now.Refusal, { directory: string; error: now.StorageError }>;
type StoreOptions = Named<now.StoreOptions, { disk: Disk; root: string;
  settings?: Partial<LogSettings>; fsyncOf?: Partial<Record<LogKind, FsyncMode>>;
  nowMicros: () => number; owner: string | null; warn?: (what: string) => void }>;
type ReplicaInventory = Kept<now.ReplicaInventory, { setAsideLogs: number;
  detectRestore: (directories: Iterable<string>) => Promise<number>;
  has: (directory: string) => boolean; findLostTail: (directory: string) => Promise<string | null>;
  checkBase: (directory: string, base: number) => void;
  register: (directory: string, log: { base: number }) => Promise<void>;
  unregister: (directory: string) => Promise<void>;
  forgetBases: (directories: Iterable<string>) => Promise<void>;
  markUnverified: (directory: string) => Promise<void>;
  markVerified: (directory: string) => Promise<void>;
  setAside: (directory: string) => Promise<string> }>;
type ScrubLimits = Named<now.ScrubLimits, { budgetBytes: number; intervalMs: number }>;
type ModuleValues = Kept<typeof now, {
  CRASH_SHAPES: readonly CrashShape[]; MAX_PUBLISHER_BYTES: 255; BODY_HEADROOM_BYTES: number;
    EXTENDED_VERSION: 7; MAX_PAYLOAD_BYTES: number; RecordKind: { plain: number;
    batchStart: number; batchContinuation: number; generationStart: number; commit: number;
    trim: number }; DEFAULT_LOG_SETTINGS: LogSettings; MAX_SLAB_VALUE_BYTES: 4096;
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
type OwnDisk = Kept<Disk, now.Disk>;
