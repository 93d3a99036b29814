// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type Disk = Named<now.Disk, { fileSize: (path: string) => null | number;
  holder: (path: string) => string; list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>; open: (path: string, mode: OpenMode) => DiskFile;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  syncDirectory: (path: string) => Promise<void>; unlink: (path: string) => void }>;
export type AcceptsDisk = Kept<Disk, now.Disk>;
export type DiskFile = Named<now.DiskFile, { close: () => void;
  read: (buffer: Uint8Array<ArrayBufferLike>, position: number) => Promise<number>;
  readSync: (buffer: Uint8Array<ArrayBufferLike>, position: number) => number; size: () => number;
  sync: () => Promise<void>; syncData: () => Promise<void>; truncate: (length: number) => void;
  write: (bytes: Uint8Array<ArrayBufferLike>, start: number, end: number,
  position: number) => number }>;
export type AcceptsDiskFile = Kept<DiskFile, now.DiskFile>;
export type DiskLock = Named<now.DiskLock, { release: () => void }>;
export type AcceptsDiskLock = Kept<DiskLock, now.DiskLock>;
export type OpenMode = Grown<now.OpenMode, "create" | "read" | "write">;
export type AcceptsOpenMode = Kept<OpenMode, now.OpenMode>;
export type RealDisk = Kept<now.RealDisk, { fileSize: (path: string) => null | number;
  holder: (path: string) => string; list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>; open: (path: string, mode: OpenMode) => DiskFile;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  syncDirectory: (path: string) => Promise<void>; unlink: (path: string) => void }>;
export type SimulatedCrash = Kept<now.SimulatedCrash, { name: "SimulatedCrash";
  operation: DiskOperation }>;
export type SimulatedDisk = Kept<now.SimulatedDisk, {
  afterCrash: (shape: CrashShape) => now.SimulatedDisk; beforeSync: (() => Promise<void>) | null;
  bytes: (path: string) => Uint8Array<ArrayBufferLike>; capacityBytes: number;
  crashAfter: (operations: number) => void; crashed: boolean; fail: (fault: Fault) => void;
  fileSize: (path: string) => null | number; holder: (path: string) => string;
  list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>; maxWriteBytes: number;
  open: (path: string, mode: OpenMode) => DiskFile; operations: number; paths: () => Array<string>;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  roomBytes: () => number; setBytes: (path: string, bytes: Uint8Array<ArrayBufferLike>) => void;
  step: (operation: DiskOperation) => void; syncDirectory: (path: string) => Promise<void>;
  takeFault: (operation: DiskOperation, partial: boolean) => Fault | null;
  unlink: (path: string) => void }>;
export type CrashShape = Named<now.CrashShape, { data: DataShape; names: "kept" | "lost" }>;
export type AcceptsCrashShape = Kept<CrashShape, now.CrashShape>;
export type DiskOperation = Grown<now.DiskOperation,
  "create" | "makeDirectory" | "removeDirectory" | "rename" | "sync" | "syncDirectory" |
  "truncate" | "unlink" | "write">;
export type AcceptsDiskOperation = Kept<DiskOperation, now.DiskOperation>;
export type Fault = Named<now.Fault, { afterBytes?: number; code: "full" | "io";
  operation: DiskOperation }>;
export type AcceptsFault = Kept<Fault, now.Fault>;
export type DataShape = Grown<now.DataShape, "kept" | "lost" | "sized" | "torn" | "zeroed">;
export type AcceptsDataShape = Kept<DataShape, now.DataShape>;
export type CommitBody = Named<now.CommitBody, { event: Uint8Array<ArrayBufferLike>;
  operations: ReadonlyArray<CommitOperation> }>;
export type AcceptsCommitBody = Kept<CommitBody, now.CommitBody>;
export type CommitBodyFault = Grown<now.CommitBodyFault,
  "key_not_utf8" | "trailing_bytes" | "truncated" | "unknown_op" | "unknown_version">;
export type CommitOperation = Grown<now.CommitOperation, { key: string;
  op: "delete" } | { key: string; op: "put"; value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsCommitOperation = Kept<CommitOperation, now.CommitOperation>;
export type Epoch = Named<now.Epoch, { generation: number; start: number }>;
export type AcceptsEpoch = Kept<Epoch, now.Epoch>;
export type RecordKind = Grown<now.RecordKind, 0 | 1073741824 | 2147483648 | 268435456 | 536870912>;
export type AcceptsRecordKind = Kept<RecordKind, now.RecordKind>;
export type BatchTag = Named<now.BatchTag, { length: number; producerId: bigint;
  sequence: bigint }>;
export type AcceptsBatchTag = Kept<BatchTag, now.BatchTag>;
export type LogRecord = Named<now.LogRecord, { kind: RecordKind; offset: number;
  payload: Uint8Array<ArrayBufferLike>; tag: BatchTag | null; timestampMicros: number }>;
export type NewRecord = Named<now.NewRecord, { kind?: RecordKind;
  payload: Uint8Array<ArrayBufferLike>; tag?: BatchTag }>;
export type AcceptsNewRecord = Kept<NewRecord, now.NewRecord>;
export type ShardKey = Named<now.ShardKey, { name: string; namespace: string; shard: number;
  tenant: string }>;
export type AcceptsShardKey = Kept<ShardKey, now.ShardKey>;
export type EncodeBuffer = Kept<now.EncodeBuffer, {
  take: (size: number) => Unexported<"EncodeSpace"> }>;
export type BodyShape = Named<now.BodyShape, { maxBytes: number; maxRecords: number }>;
export type AcceptsBodyShape = Kept<BodyShape, now.BodyShape>;
export type LogBody = Named<now.LogBody, { count: number; first: number; payloadBytes: number;
  storage: Uint8Array<ArrayBufferLike> }>;
export type BodyPage = Named<now.BodyPage, { bodies: ReadonlyArray<LogBody>; next: number }>;
export type LogPage = Named<now.LogPage, { next: number; records: Array<LogRecord> }>;
export type ReadLimits = Named<now.ReadLimits, { maxBytes?: number; maxRecords?: number;
  until?: number }>;
export type AcceptsReadLimits = Kept<ReadLimits, now.ReadLimits>;
export type Generations = Kept<now.Generations, { accept: (generation: number) => Promise<void>;
  accepted: number; advance: (commit: number) => Promise<void>; checkCut: (offset: number) => void;
  close: () => Promise<void>; commit: number; cut: (offset: number) => Promise<void>;
  history: ReadonlyArray<Epoch>; label: (from: number,
  epochs: ReadonlyArray<Epoch>) => Promise<void>; of: (offset: number) => null | number;
  state: Unexported<"PromisedLog"> }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; drop: (path: string) => void;
  limit: number; size: number; use: <Result>(path: string,
  read: (open: Unexported<"OpenSegment">) => Promise<Result>) => Promise<Result> }>;
export type RetentionPolicy = Named<now.RetentionPolicy, { maxAgeMicros?: number;
  maxBytes?: number }>;
export type AcceptsRetentionPolicy = Kept<RetentionPolicy, now.RetentionPolicy>;
export type SegmentLog = Kept<now.SegmentLog, {
  append: (records: ReadonlyArray<NewRecord>, at?: number) => Promise<StagedAppend>; base: number;
  beginGeneration: (generation: number) => Promise<number>; bytes: number;
  close: () => Promise<void>; commit: (__0: { next: number }) => Promise<void>; durable: number;
  failure: now.StorageError | null; flush: () => Promise<number>; generations: now.Generations;
  label: string; nextChange: () => Promise<void>; producers: now.ProducerTable | null;
  read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  readable: number; recovery: { cuts: ReadonlyArray<PlannedCut>; removals: ReadonlyArray<number> };
  reset: (base: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number) => Promise<number>;
  roll: () => Promise<number>; segments: number;
  stage: (records: ReadonlyArray<NewRecord>, at?: number) => Promise<StagedAppend> | StagedAppend;
  stageBody: (body: Uint8Array<ArrayBufferLike>, count: number,
  at?: number) => Promise<StagedAppend> | StagedAppend; tail: number;
  trimBefore: (offset: number) => Promise<void>; truncate: (offset: number) => Promise<void> }>;
export type StagedAppend = Named<now.StagedAppend, { first: number; next: number }>;
export type FsyncMode = Grown<now.FsyncMode, "none" | "on_commit" | "periodic">;
export type AcceptsFsyncMode = Kept<FsyncMode, now.FsyncMode>;
export type LogEnvironment = Named<now.LogEnvironment, { counters: now.StorageCounters; disk: Disk;
  encodeBuffer: now.EncodeBuffer; nowMicros: () => number; openSegments: now.OpenSegments;
  settings: LogSettings; warn?: (what: string) => void }>;
export type AcceptsLogEnvironment = Kept<LogEnvironment, now.LogEnvironment>;
export type LogSettings = Named<now.LogSettings, { fsync: FsyncMode; indexSpacingBytes: number;
  maxRecordsPerRead: number; repairChecksumTail: boolean; segmentBytes: number;
  verifyAllOnOpen: boolean }>;
export type AcceptsLogSettings = Kept<LogSettings, now.LogSettings>;
export type StorageCounters = Kept<now.StorageCounters, { appendedBytes: number;
  appendedRecords: number; indexWriteFailures: number; producerStateRebuilds: number;
  producerWriteFailures: number; readBytes: number; readRecords: number;
  recoveryAbandonedRolls: number; recoveryIndexRebuilds: number; recoveryTruncatedBytes: number;
  retentionBytesReclaimed: number; retentionFailures: number; retentionSegmentsDeleted: number;
  segmentRollFailures: number; segmentRolls: number; syncFailures: number; syncedRecords: number;
  syncs: number }>;
export type CacheEntry = Kept<now.CacheEntry, { bytes: number; expired: (nowMs: number) => boolean;
  expiresAtMs: number; key: string; newer: now.CacheEntry | null; offset: number;
  older: now.CacheEntry | null; value: Uint8Array<ArrayBufferLike> | null; version: number }>;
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
export type CacheEnvironment = Named<now.CacheEnvironment, { compactionFloorBytes?: number;
  nowMs: () => number; onCompactionFailed: (label: string, error: unknown) => void; pace: now.Pace;
  values: now.ValueMemory }>;
export type AcceptsCacheEnvironment = Kept<CacheEnvironment, now.CacheEnvironment>;
export type VersionedValue = Named<now.VersionedValue, { value: Uint8Array<ArrayBufferLike>;
  version: number }>;
export type CacheChange = Named<now.CacheChange, { expiresAtMs: number; key: string;
  offset: number; value: Uint8Array<ArrayBufferLike> | null }>;
export type AcceptsCacheChange = Kept<CacheChange, now.CacheChange>;
export type CacheWatch = Kept<now.CacheWatch, { behind: boolean; close: () => void;
  currentValues: number; end: () => void; ended: boolean; fetch: () => Promise<void>;
  matches: (key: string) => boolean; missed: null | number; offer: (change: CacheChange) => void;
  onClose: (() => void) | null; onReady: (() => void) | null; queued: number; resnapshot: boolean;
  resumeOffset: number; take: () => CacheChange | undefined }>;
export type KeyFilter = Grown<now.KeyFilter, { key: string } | { prefix: string }>;
export type AcceptsKeyFilter = Kept<KeyFilter, now.KeyFilter>;
export type WatchResult = Grown<now.WatchResult, { available: number;
  kind: "in_future" } | { kind: "watching"; watch: now.CacheWatch }>;
export type WatchStart = Grown<now.WatchStart, { kind: "from"; nowMs: number;
  offset: number } | { kind: "live" } | { kind: "retained"; nowMs: number }>;
export type AcceptsWatchStart = Kept<WatchStart, now.WatchStart>;
export type CacheCondition = Grown<now.CacheCondition, "absent" | { version: number }>;
export type AcceptsCacheCondition = Kept<CacheCondition, now.CacheCondition>;
export type WriteResult = Named<now.WriteResult, { applied: boolean;
  value: Uint8Array<ArrayBufferLike> | null; version: null | number }>;
export type CounterLog = Kept<now.CounterLog, {
  add: (key: string, delta: bigint) => Promise<bigint | null>; close: () => Promise<void>;
  compacted: () => Promise<void>; compactions: number;
  copyBelow: (cut: number, spend: (bytes: number) => Promise<void>) => Promise<void>;
  get: (key: string) => bigint | null; getInOrder: (key: string) => Promise<bigint | null>;
  holdsBelow: (cut: number) => boolean; readersGone: () => Promise<unknown>; size: number }>;
export type CompactionEnvironment = Named<now.CompactionEnvironment, {
  compactionFloorBytes?: number; onCompactionFailed: (label: string, error: unknown) => void;
  pace: now.Pace }>;
export type AcceptsCompactionEnvironment = Kept<CompactionEnvironment, now.CompactionEnvironment>;
export type Pace = Kept<now.Pace, { spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
export type ValueMemory = Kept<now.ValueMemory, { budgetBytes: number; bytes: number;
  drop: (entry: now.CacheEntry) => void;
  hold: (entry: now.CacheEntry, value: Uint8Array<ArrayBufferLike>) => void;
  use: (entry: now.CacheEntry) => void }>;
export type PrivateObservedRecord = { kind?: RecordKind; payload: Uint8Array<ArrayBufferLike>;
  tag?: BatchTag | null };
export type PrivateOpenBatch = { digest: bigint | null; first: number; held: number;
  length: number; producerId: bigint; sequence: bigint };
export type PrivateRememberedBatch = { digest: bigint | null; first: number; length: number };
export type PrivateProducerState = { batches: ReadonlyArray<PrivateRememberedBatch>;
  lastSequence: bigint; producerId: bigint };
export type PrivateProducerSnapshot = { asOf: number; open: PrivateOpenBatch | null;
  producers: ReadonlyArray<PrivateProducerState> };
export type ProducerTable = Kept<now.ProducerTable, {
  admit: (__0: OfferedBatch, tail: number) => Admission; forgetBelow: (base: number) => void;
  isEmpty: boolean; observe: (offset: number, record: PrivateObservedRecord) => void;
  openBatch: (tail: number) => PrivateOpenBatch | null; size: number;
  snapshot: (asOf: number) => PrivateProducerSnapshot }>;
export type Admission = Grown<now.Admission, { expected: bigint;
  kind: "sequence_gap" } | { first: number; held: number; kind: "resume" } | { first: number;
  held: number; kind: "sequence_reused"; length: number } | { first: number; kind: "duplicate";
  length: number } | { kind: "append" } | { kind: "sequence_expired" } | {
  kind: "unknown_producer" }>;
export type OfferedBatch = Named<now.OfferedBatch, {
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; producerId: bigint; sequence: bigint }>;
export type AcceptsOfferedBatch = Kept<OfferedBatch, now.OfferedBatch>;
export type PlannedCut = Named<now.PlannedCut, { cause: string; discardedBytes: number;
  length: number; segment: number }>;
export type FoundSegment = Named<now.FoundSegment, { base: number; bytes: number;
  firstMark: null | number; id: number; index: Unexported<"SparseIndex"> | null;
  newestTimestampMicros: number; next: number; version: number }>;
export type RecoveryPlan = Named<now.RecoveryPlan, { cuts: ReadonlyArray<PlannedCut>;
  indexes: ReadonlyArray<FoundSegment>; newest: FoundSegment | null;
  removals: ReadonlyArray<number>; sealed: ReadonlyArray<FoundSegment> }>;
export type CorruptionError = Kept<now.CorruptionError, { code: StorageCode; kind: FormatKind;
  label: string; name: "CorruptionError"; position: number; segment: number }>;
export type OffsetMismatchError = Kept<now.OffsetMismatchError, { code: StorageCode;
  expected: number; name: "OffsetMismatchError"; tail: number }>;
export type StorageError = Kept<now.StorageError, { code: StorageCode; name: string }>;
export type TrimmedError = Kept<now.TrimmedError, { code: StorageCode; name: "TrimmedError";
  oldest: number; requested: number }>;
export type FormatKind = Grown<now.FormatKind,
  "OffsetOutOfOrder" | "RecordChecksum" | "RecordFlags" | "RecordHeaderChecksum" |
  "RecordTooLarge" | "SegmentFlags" | "SegmentHeaderChecksum" | "SegmentMagic" | "SegmentVersion" |
  "Truncated">;
export type AcceptsFormatKind = Kept<FormatKind, now.FormatKind>;
export type StorageCode = Grown<now.StorageCode,
  "below_commit" | "closed" | "corruption" | "full" | "invalid_config" | "invalid_range" | "io" |
  "locked" | "offset_mismatch" | "outside_log" | "stale_generation" | "sync_failed" | "too_large" |
  "trimmed">;
export type AcceptsStorageCode = Kept<StorageCode, now.StorageCode>;
export type LogStore = Kept<now.LogStore, { close: () => Promise<void>;
  closeLog: (kind: LogKind, key: ShardKey) => Promise<void>; counters: now.StorageCounters;
  directoryOf: (kind: LogKind, key: ShardKey) => string; flush: () => Promise<void>;
  has: (kind: LogKind, key: ShardKey) => boolean; logs: Array<now.SegmentLog>;
  openLog: (kind: LogKind, key: ShardKey, retention?: RetentionPolicy) => Promise<now.SegmentLog>;
  retain: () => Promise<void>; setRetention: (kind: LogKind, key: ShardKey,
  retention: RetentionPolicy) => void; settings: LogSettings;
  verify: () => Promise<Array<Refusal>> }>;
export type LogKind = Grown<now.LogKind,
  "caches" | "counters" | "dead-letters" | "groups" | "streams">;
export type AcceptsLogKind = Kept<LogKind, now.LogKind>;
export type Refusal = Named<now.Refusal, { directory: string; error: now.StorageError }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk; nowMicros: () => number;
  owner: null | string; root: string; settings?: { fsync?: FsyncMode; indexSpacingBytes?: number;
  maxRecordsPerRead?: number; repairChecksumTail?: boolean; segmentBytes?: number;
  verifyAllOnOpen?: boolean }; warn?: (what: string) => void }>;
export type AcceptsStoreOptions = Kept<StoreOptions, now.StoreOptions>;
export type PrivateProducerLimits = { batches: number; producers: number };
type ModuleValues = Kept<typeof now, {
  CRASH_SHAPES: ReadonlyArray<CrashShape>; BODY_HEADROOM_BYTES: number; MAX_PAYLOAD_BYTES: number;
    DEFAULT_LOG_SETTINGS: LogSettings;
  RealDisk: new () => now.RealDisk;
  SimulatedCrash: new (operation: DiskOperation) => now.SimulatedCrash;
  SimulatedDisk: new () => now.SimulatedDisk;
  readWhole: (disk: Disk, path: string) => Promise<Uint8Array<ArrayBufferLike> | null>;
  decodeCommitEvent: (bytes: Uint8Array<ArrayBufferLike>) =>
    CommitBodyFault | Uint8Array<ArrayBufferLike>;
  encodeCommitBody: (__0: CommitBody) => Uint8Array<ArrayBufferLike>;
  crc32: (bytes: Uint8Array<ArrayBufferLike>, start: number, end: number,
    before?: number) => number;
  getU64: (view: DataView<ArrayBufferLike>, at: number) => number;
  setU64: (view: DataView<ArrayBufferLike>, at: number, value: number) => void;
  RecordKind: { batchContinuation: 1073741824; batchStart: 2147483648; commit: 268435456;
    generationStart: 536870912; plain: 0 };
  shardDirectoryName: (key: ShardKey) => string;
  shardLabel: (__0: ShardKey) => string;
  EncodeBuffer: new () => now.EncodeBuffer;
  OpenSegments: new (disk: Disk, limit?: number) => now.OpenSegments;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array<ArrayBufferLike>) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  StorageCounters: new () => now.StorageCounters;
  CacheEntry: new (key: string, offset: number, version: number, expiresAtMs: number,
    bytes: number) => now.CacheEntry;
  CacheLog: { open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: (key: string,
    value: Uint8Array<ArrayBufferLike> | null) => void) => Promise<now.CacheLog> };
  CounterLog: { open: (log: now.SegmentLog,
    environment: CompactionEnvironment) => Promise<now.CounterLog> };
  Pace: new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
    signal: AbortSignal) => Promise<void>) => now.Pace;
  ValueMemory: new (budgetBytes: number) => now.ValueMemory;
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
