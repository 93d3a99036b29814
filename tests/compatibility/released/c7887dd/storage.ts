// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/storage";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BodyPage, BodyShape, LogPage, LogRecord, PrivateNewRecords, RunPage,
  Trim } from "../55b7a79/storage.ts";
import type { CacheChange, PlannedCut, RetentionPolicy, StagedAppend } from "../a769997/storage.ts";
import type { Disk, PrivateDone } from "../f3f60c3/storage.ts";
import type { LogEnvironment } from "../df9b334/storage.ts";
import type { ReadLimits } from "../9c3673e/storage.ts";
import type { RecordColumns } from "../8a08cea/storage.ts";
import type { RetentionGuard } from "../baf0b31/storage.ts";

export type OpenSegments = Kept<now.OpenSegments, { disk: Disk; drop: (path: string) => void;
  keyBlocks: Unexported<"BlockCache">; limit: number; prefixes: Unexported<"PrefixIndexes">;
  size: number; use: <Result>(path: string,
  read: (open: Unexported<"OpenSegment">) => Promise<Result>) => Promise<Result> }>;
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
  oldestSegment: { bytes: number; next: number };
  onAppend: ((first: number, records: now.RecordRun) => void) | null; payloadBytes: number;
  pick: (offsets: ReadonlyArray<number>) => Promise<Array<LogRecord>>;
  producers: now.ProducerTable | null;
  read: (start: number, limits?: ReadLimits) => Promise<LogPage>;
  readBodies: (start: number, limits: ReadLimits, shape: BodyShape) => Promise<BodyPage>;
  readFailure: now.StorageError | null;
  readRun: (start: number, limits?: ReadLimits) => Promise<RunPage>;
  readSome: (start: number, limits?: ReadLimits) => Promise<LogPage>; readable: number;
  recovery: { cuts: ReadonlyArray<PlannedCut>; removals: ReadonlyArray<number> };
  reset: (base: number) => Promise<void>;
  retain: (policy: RetentionPolicy, nowMicros: number, guard?: RetentionGuard) => Promise<number>;
  retryCompaction: (() => void) | null; roll: () => Promise<number>; segmentBytes: number;
  segments: number; settled: () => Promise<void>;
  sizeIfAbove: (offset: number, minBytes: number) => Promise<number>;
  snapshot: () => now.LogSnapshot; snapshotFile: Unexported<"SnapshotFile">;
  stage: (records: PrivateNewRecords, at?: number) => Promise<StagedAppend> | StagedAppend;
  stageBody: (body: Uint8Array<ArrayBufferLike>, count: number, at?: number,
  columns?: RecordColumns) => Promise<StagedAppend> | StagedAppend;
  stageStored: (batch: Unexported<"StoredBatch">) => Promise<StagedAppend> | StagedAppend;
  tail: number; takeWriteFailure: () => now.StorageError | null;
  trimBefore: (offset: number) => Promise<void>; truncate: (offset: number) => Promise<void>;
  verifyMetadata: () => Promise<void>; volume: now.DiskReserve | undefined;
  whenCommitted: (next: number, done: PrivateDone, isAlone?: boolean) => void }>;
export type StorageCounters = Kept<now.StorageCounters, { appendedBytes: number;
  appendedRecords: number; diskWaits?: number; fullWrites: number; indexWriteFailures: number;
  producerStateRebuilds: number; producerWriteFailures: number; readBytes: number;
  readRecords: number; recoveryAbandonedRolls: number; recoveryIndexRebuilds: number;
  recoveryTruncatedBytes: number; retentionBytesReclaimed: number; retentionFailures: number;
  retentionSegmentsDeleted: number; segmentRollFailures: number; segmentRolls: number;
  syncFailures: number; syncedRecords: number; syncs: number;
  writeFailed: (reason: unknown) => void }>;
export type CacheWatch = Kept<now.CacheWatch, { behind: boolean; close: () => void;
  currentValues: number; end: () => void; ended: boolean;
  fetch: (limitBytes?: number) => Promise<void>; matches: (key: string) => boolean;
  missed: null | number; neededFrom: number; offer: (change: CacheChange) => void;
  onClose: (() => void) | null; onReady: (() => void) | null; pageBytes: number;
  progress: null | number; queued: number; resnapshot: boolean; restart: null | number;
  resumeOffset: number; take: () => CacheChange | undefined }>;
type ModuleValues = Kept<typeof now, {
  OpenSegments: new (disk: Disk, limit?: (() => number) | number) => now.OpenSegments;
  SegmentLog: { open: (environment: LogEnvironment, directory: string, label: string,
    base?: number, producers?: boolean) => Promise<now.SegmentLog> };
  StorageCounters: new () => now.StorageCounters;
}>;
