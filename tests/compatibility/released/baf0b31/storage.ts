// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BatchTag, CacheChange, CacheCondition, DiskLock, Epoch, FsyncMode, KeyFilter,
  LogKind, LogSettings, OpenMode, PlannedCut, ReadLimits, Refusal, RetentionPolicy, StagedAppend,
  VersionedValue, WatchResult, WatchStart, WriteResult } from "../a769997/storage.ts";
import type { BodyPage, BodyShape, DiskFile, LogKeeper, LogPage, LogRecord, NewRecord,
  PrivateDirectoryPlan, PrivateNewRecords, RecordKind, RunPage, ShardKey,
  Trim } from "../55b7a79/storage.ts";

export type Disk = Named<now.Disk, { fileSize: (path: string) => null | number;
  holder: (path: string) => string; identityOf?: (path: string) => string | undefined;
  keepPrivate?: (path: string) => void; list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>;
  open: (path: string, mode: OpenMode, isHint?: boolean) => DiskFile;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  syncDirectory: (path: string) => Promise<void>; unlink: (path: string) => void }>;
export type AcceptsDisk = Kept<Disk, now.Disk>;
export type RealDisk = Kept<now.RealDisk, { fileSize: (path: string) => null | number;
  holder: (path: string) => string; identityOf: (path: string) => string;
  keepPrivate: (path: string) => void; list: (path: string) => Array<string> | null;
  lock: (path: string, owner: string) => DiskLock | null;
  makeDirectory: (path: string) => Promise<void>; open: (path: string, mode: OpenMode) => DiskFile;
  removeDirectory: (path: string) => void; rename: (from: string, to: string) => void;
  syncDirectory: (path: string) => Promise<void>; unlink: (path: string) => void }>;
export type AcceptsLogRecord = Kept<LogRecord, now.LogRecord>;
export type RecordRun = Kept<now.RecordRun, {
  [Symbol.iterator]: () => Generator<NewRecord, void, void>; body: Uint8Array<ArrayBufferLike>;
  bodyBytes: number; encode: (bytes: Uint8Array<ArrayBufferLike>, view: DataView<ArrayBufferLike>,
  first: number, nowMicros: number) => number; extensionBytes: number;
  extensions: ReadonlyArray<Uint8Array<ArrayBufferLike> | null> | null;
  kinds: ReadonlyArray<RecordKind> | null; length: number;
  pieces: ReadonlyArray<Uint8Array<ArrayBufferLike>>; size: number; tags: ReadonlyArray<BatchTag>;
  times: Float64Array<ArrayBufferLike> | null; version: number;
  without: (count: number) => now.RecordRun }>;
export type Generations = Kept<now.Generations, {
  accept: (generation: number, leader?: null | string) => Promise<void>; accepted: number;
  accepts: (generation: number, leader?: null | string) => boolean;
  advance: (commit: number) => Promise<void>; checkCut: (offset: number) => void;
  close: () => Promise<void>; commit: number; cut: (offset: number) => Promise<void>;
  floor: number; forget: () => void; history: ReadonlyArray<Epoch>;
  hold: (holds: boolean) => Promise<void>; isLost: boolean; isStale: boolean;
  label: (from: number, epochs: ReadonlyArray<Epoch>) => Promise<void>; latest: Epoch | undefined;
  leader: null | string; of: (offset: number) => null | number; settle: () => Promise<void>;
  state: Unexported<"PromisedLog"> }>;
export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; drop: (path: string) => void;
  limit: number; size: number; use: <Result>(path: string,
  read: (open: Unexported<"OpenSegment">) => Promise<Result>) => Promise<Result> }>;
export type RetentionGuard = Named<now.RetentionGuard, (until: number,
  hasHeaders: boolean) => Promise<number>>;
export type AcceptsRetentionGuard = Kept<RetentionGuard, now.RetentionGuard>;
export type SegmentLog = Kept<now.SegmentLog, {
  append: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend>; base: number;
  beginGeneration: (generation: number) => Promise<number>; bytes: number;
  close: () => Promise<void>; commit: (__0: { next: number }, isAlone?: boolean) => Promise<void>;
  durable: number; eventsEnd: number; failure: now.StorageError | null;
  flush: () => Promise<number>; generations: now.Generations; isFollowing: boolean;
  isOverfull: boolean; isSynced: boolean; label: string; landmarks: { commit: number;
  trim: Trim | null }; newestMicros: number; nextChange: () => Promise<void>;
  onAppend: ((first: number, records: now.RecordRun) => void) | null;
  producers: now.ProducerTable | null;
  read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  readFailure: now.StorageError | null;
  readRun: (start: number, limits?: ReadLimits) => Promise<RunPage>; readable: number;
  recovery: { cuts: ReadonlyArray<PlannedCut>; removals: ReadonlyArray<number> };
  reset: (base: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number, guard?: RetentionGuard) => Promise<number>;
  roll: () => Promise<number>; segmentBytes: number; segments: number;
  settled: () => Promise<void>; snapshotFile: Unexported<"SnapshotFile">;
  stage: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend> | StagedAppend;
  stageBody: (body: Uint8Array<ArrayBufferLike>, count: number,
  at?: number) => Promise<StagedAppend> | StagedAppend; tail: number;
  takeWriteFailure: () => now.StorageError | null; trimBefore: (offset: number) => Promise<void>;
  truncate: (offset: number) => Promise<void>; verifyMetadata: () => Promise<void> }>;
export type LogEnvironment = Named<now.LogEnvironment, { counters: now.StorageCounters; disk: Disk;
  encodeBuffer: now.EncodeBuffer; nowMicros: () => number; openSegments: now.OpenSegments;
  pace?: Unexported<"SyncPace">; plans?: Map<string, PrivateDirectoryPlan>; settings: LogSettings;
  warn?: (what: string) => void }>;
export type AcceptsLogEnvironment = Kept<LogEnvironment, now.LogEnvironment>;
export type PrivateEvict = (row: number) => void;
export type HeldValues = Kept<now.HeldValues, {
  add: (value: Uint8Array<ArrayBufferLike>, costBytes: number, owner: PrivateEvict,
  row: number) => number; costBytes: number; evictOldest: () => void;
  get: (handle: number) => Uint8Array<ArrayBufferLike>;
  move: (handle: number, row: number) => void; remove: (handle: number) => void; slabBytes: number;
  use: (handle: number) => void }>;
export type KeyRange = Named<now.KeyRange, { after?: string | undefined;
  before?: string | undefined; prefix: string }>;
export type AcceptsKeyRange = Kept<KeyRange, now.KeyRange>;
export type KeyTable = Kept<now.KeyTable, { add: (key: string) => number; clear: () => void;
  copyRows: () => Unexported<"KeyRows">; drop: (row: number) => void; dropAll: () => void;
  find: (key: string) => number; get: (row: number, column: number) => number;
  hold: (row: number, value: Uint8Array<ArrayBufferLike>, costBytes: number) => void;
  isIn: (row: number, range: KeyRange) => boolean; keyAt: (row: number) => string;
  remove: (row: number) => void; set: (row: number, column: number, number: number) => void;
  size: number; use: (row: number) => void;
  valueAt: (row: number) => Uint8Array<ArrayBufferLike> | null }>;
export type PrivateAllocate = (bytes: number) => Uint8Array<ArrayBufferLike>;
export type PrivateReplayed = (key: string, value: Uint8Array<ArrayBufferLike> | null,
  version: number) => void;
export type CacheLog = Kept<now.CacheLog, { allocate: PrivateAllocate | undefined;
  applied: (target: number) => Promise<void>; base: number;
  changes: (from: number, until: number) => Promise<{ changes: Array<CacheChange>; next: number }>;
  close: () => Promise<void>; compacted: () => Promise<void>; compactions: number;
  copyBelow: (cut: number, spend: (bytes: number) => Promise<void>) => Promise<void>;
  delete: (key: string, nowMs: number) => Promise<Uint8Array<ArrayBufferLike> | null>;
  deleteIf: (key: string, version: number, nowMs: number) => Promise<WriteResult>;
  entries: (range?: KeyRange) => IterableIterator<now.CacheEntry, DeclaredAny, DeclaredAny>;
  entryOf: (key: string) => now.CacheEntry | undefined;
  erase: (key: string) => Promise<WriteResult>;
  find: (key: string, nowMs: number) => now.CacheEntry | null; frontier: number;
  generations: now.Generations; get: (key: string,
  nowMs: number) => Promise<VersionedValue | null>;
  getInOrder: (key: string, nowMs: number) => Promise<VersionedValue | null>;
  holdsBelow: (cut: number) => boolean; isCurrent: (__0: now.CacheEntry) => boolean; label: string;
  notify: (change: CacheChange) => void; observe: (observer: PrivateReplayed) => void;
  projection: Unexported<"Projection">;
  put: (key: string, value: Uint8Array<ArrayBufferLike>, ttlMs: null | number,
  nowMs: number) => Promise<number>;
  putIf: (key: string, value: Uint8Array<ArrayBufferLike>, ttlMs: null | number,
  condition: CacheCondition | null, nowMs: number) => Promise<WriteResult>;
  readersGone: () => Promise<unknown>; remove: (key: string, bytes: number) => void;
  replace: (entry: now.CacheEntry, value: Uint8Array<ArrayBufferLike>) => void; size: number;
  sizes: { liveBytes: number; logBytes: number }; snapshots: Unexported<"IndexSnapshots"> | null;
  staged: Map<string, Unexported<"CacheWrite">>; sweep: (nowMs: number, max: number) => number;
  valueOf: (entry: now.CacheEntry) =>
  Promise<Uint8Array<ArrayBufferLike>> | Uint8Array<ArrayBufferLike>;
  valuesAt: (entries: ReadonlyArray<now.CacheEntry>) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; valuesOf: (keys: ReadonlyArray<string>) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; versions: null | {
  hasVersion: (hash: number, version: number) => boolean;
  withVersion: (hash: number, version: number) => now.CacheEntry | undefined };
  watch: (filter: KeyFilter, start: WatchStart, budgetBytes: number) => WatchResult;
  watches: number }>;
export type CacheEnvironment = Named<now.CacheEnvironment, { compactionFloorBytes?: number;
  nowMs: () => number; onCompactionFailed: (label: string, error: unknown) => void; pace: now.Pace;
  packed?: { allocate: PrivateAllocate }; snapshotFloorRecords?: number; values: now.ValueMemory }>;
export type AcceptsCacheEnvironment = Kept<CacheEnvironment, now.CacheEnvironment>;
export type Pace = Kept<now.Pace, { rest: (signal: AbortSignal) => Promise<void>;
  spend: (bytes: number, signal: AbortSignal) => Promise<void> }>;
export type ValueMemory = Kept<now.ValueMemory, { budgetBytes: number; bytes: number;
  drop: (entry: now.CacheEntry) => void; held: now.HeldValues;
  hold: (entry: now.CacheEntry, value: Uint8Array<ArrayBufferLike>) => void;
  makeRoom: (key: string, value: Uint8Array<ArrayBufferLike>) => null | number;
  use: (entry: now.CacheEntry) => void }>;
export type LogStore = Kept<now.LogStore, { close: () => Promise<void>;
  closeLog: (kind: LogKind, key: ShardKey) => Promise<void>; counters: now.StorageCounters;
  damagedLogs: number; directories: () => Generator<string, DeclaredAny, DeclaredAny>;
  directoryOf: (kind: LogKind, key: ShardKey) => string;
  find: (kind: LogKind, key: ShardKey) => now.SegmentLog | null; flush: () => Promise<void>;
  guardOf: ((key: ShardKey, log: now.SegmentLog) => RetentionGuard) | null;
  has: (kind: LogKind, key: ShardKey) => boolean;
  isDamaged: (kind: LogKind, key: ShardKey) => boolean; logs: Array<now.SegmentLog>;
  openLog: (kind: LogKind, key: ShardKey, retention?: RetentionPolicy) => Promise<now.SegmentLog>;
  removeLog: (kind: LogKind, key: ShardKey) => Promise<void>; replicas: now.ReplicaInventory;
  retain: () => Promise<void>; scrub: (limits: ScrubLimits, nowMs: number) => Promise<void>;
  setAside: (kind: LogKind, key: ShardKey) => Promise<string>;
  setRetention: (kind: LogKind, key: ShardKey, retention: RetentionPolicy) => void;
  settings: LogSettings; syncs: { completed: number; pending: number };
  verify: () => Promise<Array<Refusal>> }>;
export type StoreOptions = Named<now.StoreOptions, { disk: Disk;
  fsyncOf?: { "dead-letters"?: FsyncMode; caches?: FsyncMode; counters?: FsyncMode;
  groups?: FsyncMode; streams?: FsyncMode }; nowMicros: () => number; owner: null | string;
  root: string; settings?: { fsync?: FsyncMode; indexSpacingBytes?: number;
  maxRecordsPerRead?: number; repairChecksumTail?: boolean; segmentBytes?: number;
  verifyAllOnOpen?: boolean }; warn?: (what: string) => void }>;
export type AcceptsStoreOptions = Kept<StoreOptions, now.StoreOptions>;
export type ReplicaInventory = Kept<now.ReplicaInventory, {
  checkBase: (directory: string, base: number) => void;
  detectRestore: (directories: Iterable<string, DeclaredAny, DeclaredAny>) => Promise<number>;
  findLostTail: (directory: string) => Promise<null | string>;
  forgetBases: (directories: Iterable<string, DeclaredAny, DeclaredAny>) => Promise<void>;
  has: (directory: string) => boolean; markUnverified: (directory: string) => Promise<void>;
  markVerified: (directory: string) => Promise<void>;
  register: (directory: string, log: { base: number }) => Promise<void>;
  setAside: (directory: string) => Promise<string>; setAsideLogs: number;
  unregister: (directory: string) => Promise<void> }>;
export type ScrubLimits = Named<now.ScrubLimits, { budgetBytes: number; intervalMs: number }>;
export type AcceptsScrubLimits = Kept<ScrubLimits, now.ScrubLimits>;
type ModuleValues = Kept<typeof now, {
  MAX_SLAB_VALUE_BYTES: 4096;
  RealDisk: new (os?: string) => now.RealDisk;
  readWhole: (disk: Disk, path: string) => Promise<Uint8Array<ArrayBufferLike> | null>;
  RecordRun: (new (length: number, body: ReadonlyArray<Uint8Array<ArrayBufferLike>> |
    Uint8Array<ArrayBufferLike>, times?: Float64Array<ArrayBufferLike> | null,
    kinds?: ReadonlyArray<RecordKind> | null, tags?: ReadonlyArray<BatchTag>,
    extensions?: ReadonlyArray<Uint8Array<ArrayBufferLike> | null> | null) => now.RecordRun) & {
    join: (runs: ReadonlyArray<now.RecordRun>) => now.RecordRun;
    of: (records: ReadonlyArray<NewRecord>, nowMicros?: number) => now.RecordRun };
  OpenSegments: new (disk: Disk, limit?: (() => number) | number) => now.OpenSegments;
  writeFileSynced: (disk: Disk, path: string, bytes: Uint8Array<ArrayBufferLike>) => Promise<void>;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  decodeUtf8: (bytes: Uint8Array<ArrayBufferLike>) => null | string;
  decodeChange: (record: LogRecord, label: string) => Unexported<"CacheRecord"> | null;
  HeldValues: new () => now.HeldValues;
  keyHash: (key: string) => number;
  KeyTable: new (columns: number, values: now.HeldValues, evict: PrivateEvict) => now.KeyTable;
  CacheLog: { follow: (log: now.SegmentLog, environment: CacheEnvironment) => now.CacheLog;
    open: (log: now.SegmentLog, environment: CacheEnvironment, replayed?: PrivateReplayed,
    keeper?: LogKeeper) => Promise<now.CacheLog> };
  ownKeeper: (log: now.SegmentLog) => LogKeeper;
  Pace: new (bytesPerSecond: number, nowMs: () => number, sleep: (ms: number,
    signal: AbortSignal) => Promise<void>) => now.Pace;
  ValueMemory: new (budgetBytes: number) => now.ValueMemory;
  LogStore: { open: (options: StoreOptions) => Promise<now.LogStore> };
}>;
