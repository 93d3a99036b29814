// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AssignedShard, KnownLease, Later, LeadPhase, Leadership, PrivateCommitFailures,
  PrivateJournalLogName, PrivateLapsedLease, PrivateLogLine, RefusalCode, ReplicaSet,
  ReplicatedShard, ReportedShard, ShardLogName,
  ShardReport } from "../baf0b31/broker_replication.ts";

export type ShardAssignment = Named<now.ShardAssignment, { copies?: ReadonlyArray<{
  durable_offset?: number; node_id: string }>; generation: number; joining?: string;
  joining_is_learner?: boolean; leader: string; replicas: ReadonlyArray<string>; state: string;
  stores?: { [key: string]: string }; successor?: string; successor_is_learner?: boolean }>;
export type AcceptsShardAssignment = Kept<ShardAssignment, now.ShardAssignment>;
export type ReplicaLog = Kept<now.ReplicaLog, {
  answer: (from: Leadership, request: LogRequest) => Promise<LogAnswer>;
  batchOf: (from: number, records: import("@felix/storage").RecordRun,
  isWhole: boolean) => ReplicationBatch; divergence: import("@felix/storage").StorageError | null;
  end: Unexported<"LogEnd">; log: import("@felix/storage").SegmentLog;
  read: (from: number, maxBytes: number, __2?: { isWhole?: boolean | undefined;
  until?: number | undefined }) => Promise<ReplicationBatch>; settled: () => Promise<void> }>;
export type ReplicationThrottle = Kept<now.ReplicationThrottle, { begin: () => (() => void) | null;
  opening: Unexported<"Semaphore">; rebuilding: number; recent: Unexported<"RecentTotal">;
  restMs: (bytes: number, isRebuilt: boolean) => number; settling: Unexported<"Semaphore"> }>;
export type ReplicationLimits = Named<now.ReplicationLimits, { maxRebuilds: number;
  moveBytesPerSecond: number; rebuildBytesPerSecond: number }>;
export type AcceptsReplicationLimits = Kept<ReplicationLimits, now.ReplicationLimits>;
export type ReplicationCounters = Kept<now.ReplicationCounters, {
  countReplicated: (__0: LogRequest, answer: LogAnswer) => void;
  countShipped: (__0: LogRequest, answer: LogAnswer | null) => void;
  replicated: { bootstrapped: number; conflict: number; error: number; fence_taken: number;
  fenced: number; gap: number; ok: number; rebuilt: number; refused: number };
  shipped: { bootstrapped: number; diverged: number; fenced: number; needs_bootstrap: number;
  ok: number; refused: number; resumed: number; unreachable: number } }>;
export type ReplicationDriver = Kept<now.ReplicationDriver, { ailments: () => { damaged: number;
  storage_error: number; unverified: number };
  answer: (sender: Leadership, shard: import("@felix/storage").ShardKey, request: LogRequest,
  log?: ShardLogName) => Promise<LogAnswer>;
  checkLease: (__0: KnownLease, nowMs: number, isStrict: boolean) => void;
  counters: now.ReplicationCounters; dropGone: () => Promise<void>;
  follow: (shard: ReplicatedShard) => Promise<void>; handOver: () => Promise<void>;
  has: (shard: ReplicatedShard) => boolean;
  inspect: (shard: ReplicatedShard) => ReplicaStatus | null;
  isServing: (shard: ReplicatedShard) => boolean;
  logOf: (shard: ReplicatedShard, log?: ShardLogName) =>
  import("@felix/storage").SegmentLog | null; peers: () => Set<string>;
  phases: () => { active: number; draining: number; failed: number; fencing: number;
  opening: number }; quiesce: (maxMs?: number) => Promise<void>;
  replicaOf: (shard: ReplicatedShard) => now.Replica | null; reports: () => Array<ReportedShard>;
  standing: () => FollowerStatus; status: () => FollowerStatus; stop: () => void;
  takeReports: () => Array<ReportedShard>; unhealthyReasons: () => { damaged: number;
  storage_error: number; unverified: number } }>;
export type DriverSetup = Named<now.DriverSetup, {
  askAbout: (shard: import("@felix/storage").ShardKey, leader: Leadership,
  log: ShardLogName) => AskReplica; assignmentOf: (shard: ReplicatedShard) => AssignedShard | null;
  clocks?: Clocks; later: Later; log: { error: PrivateLogLine; info: PrivateLogLine;
  warn: PrivateLogLine }; onChange?: () => void; pace: now.ReplicationThrottle;
  retentionOf: (shard: import("@felix/storage").ShardKey) =>
  import("@felix/storage").RetentionPolicy; self: string; server: ShardServer;
  store: import("@felix/storage").LogStore; storeId: string; usesReadLeases?: boolean }>;
export type AcceptsDriverSetup = Kept<DriverSetup, now.DriverSetup>;
export type FollowerStatus = Named<now.FollowerStatus, { halted: number; lagRecords: number }>;
export type AskReplica = Named<now.AskReplica, (node: string,
  request: LogRequest) => Promise<LogAnswer | null>>;
export type AcceptsAskReplica = Kept<AskReplica, now.AskReplica>;
export type Clocks = Named<now.Clocks, { nowMs: () => number; wallMs: () => number }>;
export type AcceptsClocks = Kept<Clocks, now.Clocks>;
export type FollowerState = Named<now.FollowerState, { cursor: Unexported<"Cursor">;
  isReached: boolean; isVoter: boolean; node: string } & { endRebuild?: (() => void) | null;
  isFailing?: boolean; isFull?: boolean; isQueued?: boolean; isUnverified?: boolean }>;
export type LogAnswer = Grown<now.LogAnswer, ReplicationRefusal | { batch: ReplicationBatch;
  kind: "fetched" } | { commit: number; end: number; isLeaseGranted?: boolean;
  isUnverified?: boolean; kind: "fenced"; lastGeneration: null | number } | { durable: number;
  kind: "stored" }>;
export type AcceptsLogAnswer = Kept<LogAnswer, now.LogAnswer>;
export type LogRequest = Grown<now.LogRequest, { base: number;
  kind: "bootstrap" } | { base: number; kind: "rebuild" } | { batch: ReplicationBatch;
  kind: "records" } | { from: number; kind: "fetch"; maxBytes: number } | { kind: "fence";
  lease?: "release" | "request" } | { kind: "in_sync" }>;
export type AcceptsLogRequest = Kept<LogRequest, now.LogRequest>;
export type ReplicationBatch = Named<now.ReplicationBatch, { commit: number;
  epochs: ReadonlyArray<import("@felix/storage").Epoch>; first: number;
  records: import("@felix/storage").RecordRun }>;
export type AcceptsReplicationBatch = Kept<ReplicationBatch, now.ReplicationBatch>;
export type ReplicationRefusal = Named<now.ReplicationRefusal, { code: RefusalCode; detail: string;
  expected: number; kind: "refused" }>;
export type AcceptsReplicationRefusal = Kept<ReplicationRefusal, now.ReplicationRefusal>;
export type CommitTracker = Kept<now.CommitTracker, { commit: (__0: {
  next: number }) => Promise<void>; confirm: (work?: Promise<unknown>) => Promise<void>;
  confirmUnless: <Result>(work: Promise<Result>,
  isProof: (result: Result) => boolean) => Promise<void>; durable: number; isQuorum: boolean;
  isStalled: boolean; onStalled: (() => void) | null; replicate: (next: number) => Promise<void>;
  replicated: number; tryConfirm: () => boolean;
  within: <Result>(work: Promise<Result>) => Promise<Result> }>;
export type PrivateStartedLog = { copy: now.ReplicaLog; name: ShardLogName; start: number };
export type Leader = Kept<now.Leader, { add: (log: PrivateStartedLog) => void;
  begin: (set: ReplicaSet, logs: ReadonlyArray<PrivateStartedLog>) => void;
  checkLease: (lapsed: PrivateLapsedLease | null) => void;
  commit: (name: ShardLogName, next: number) => Promise<void>;
  committed: (name: ShardLogName) => number; confirm: () => Promise<void>;
  deferOpening: () => () => void; end: () => void; has: (name: ShardLogName) => boolean;
  holdsReadLease: () => boolean; isQuorum: boolean; isReplaceable: boolean; isReplicated: boolean;
  isServing: boolean; logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>; probe: () => void;
  raise: (set: ReplicaSet) => void; releaseReadLease: () => void;
  replicate: (name: ShardLogName, next: number) => Promise<void>;
  replicated: (name: ShardLogName) => number; set: ReplicaSet;
  shippers: Array<Unexported<"LogShipper">>; state: LeadState; tick: () => void }>;
export type LeadState = Named<now.LeadState, { followers: ReadonlyArray<FollowerState>;
  generation: number; isDraining: boolean; kept: number; mark: number }>;
export type Replica = Kept<now.Replica, {
  ailment: "damaged" | "storage_error" | "unverified" | null;
  answer: (sender: Leadership, name: ShardLogName, request: LogRequest) => Promise<LogAnswer>;
  assign: (assigned: AssignedShard) => void; close: () => Promise<void>; isMember: boolean;
  isQuiesced: boolean; isServing: boolean; leader: now.Leader | null;
  logOf: (name?: ShardLogName) => import("@felix/storage").SegmentLog | null;
  phase: LeadPhase | null; quiesce: () => void; report: ShardReport | null; set: ReplicaSet;
  settled: () => Promise<void>; shard: ReplicatedShard; standing: ReplicaStatus;
  status: ReplicaStatus; stop: () => void; tick: (isDiskStalled: boolean) => void;
  unhealthyReason: "damaged" | "storage_error" | "unverified" | null }>;
export type ReplicaStatus = Named<now.ReplicaStatus, { ends: null | { acceptedGeneration: number;
  committed: number; tail: number }; failure: null | string; lead: LeadState | null;
  phase: LeadPhase | null }>;
export type ReplicaSetup = Named<now.ReplicaSetup, {
  askAbout: (shard: import("@felix/storage").ShardKey, leader: Leadership,
  log: ShardLogName) => AskReplica; clocks?: Clocks; later: Later; log: { error: PrivateLogLine;
  info: PrivateLogLine; warn: PrivateLogLine }; pace: now.ReplicationThrottle;
  retentionOf: (shard: import("@felix/storage").ShardKey) =>
  import("@felix/storage").RetentionPolicy; self: string; server: ShardServer;
  store: import("@felix/storage").LogStore; storeId: string; usesReadLeases?: boolean }>;
export type ShardLeader = Named<now.ShardLeader, {
  commit: (name: ShardLogName, next: number) => Promise<void>;
  committed: (name: ShardLogName) => number; confirm: () => Promise<void>;
  holdsReadLease?: () => boolean; isQuorum: boolean; isServing: boolean;
  logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>;
  replicate: (name: ShardLogName, next: number) => Promise<void>;
  replicated?: (name: ShardLogName) => number }>;
export type AcceptsShardLeader = Kept<ShardLeader, now.ShardLeader>;
export type ShardServer = Named<now.ShardServer, {
  follow: (shard: ReplicatedShard, values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  hold: (shard: ReplicatedShard) => () => void; isServed: (shard: ReplicatedShard) => boolean;
  leave: (shard: ReplicatedShard) => Promise<void>;
  pause: (shard: ReplicatedShard, log: ShardLogName) => () => void;
  serve: (shard: ReplicatedShard, leader: ShardLeader) => void }>;
export type AcceptsShardServer = Kept<ShardServer, now.ShardServer>;
export type CopiedLog = Kept<now.CopiedLog, {
  answer: (from: Leadership, request: LogRequest) => Promise<LogAnswer>;
  batchOf: (from: number, records: import("@felix/storage").RecordRun,
  isWhole: boolean) => ReplicationBatch; divergence: import("@felix/storage").StorageError | null;
  end: Unexported<"LogEnd">; log: import("@felix/storage").SegmentLog;
  read: (from: number, maxBytes: number, __2?: { isWhole?: boolean | undefined;
  until?: number | undefined }) => Promise<ReplicationBatch>; settled: () => Promise<void> }>;
export type CopyCounters = Kept<now.CopyCounters, {
  countReplicated: (__0: LogRequest, answer: LogAnswer) => void;
  countShipped: (__0: LogRequest, answer: LogAnswer | null) => void;
  replicated: { bootstrapped: number; conflict: number; error: number; fence_taken: number;
  fenced: number; gap: number; ok: number; rebuilt: number; refused: number };
  shipped: { bootstrapped: number; diverged: number; fenced: number; needs_bootstrap: number;
  ok: number; refused: number; resumed: number; unreachable: number } }>;
export type CopyPace = Kept<now.CopyPace, { begin: () => (() => void) | null;
  opening: Unexported<"Semaphore">; rebuilding: number; recent: Unexported<"RecentTotal">;
  restMs: (bytes: number, isRebuilt: boolean) => number; settling: Unexported<"Semaphore"> }>;
export type CopyStanding = Named<now.CopyStanding, { ends: null | { acceptedGeneration: number;
  committed: number; tail: number }; failure: null | string; lead: LeadState | null;
  phase: LeadPhase | null }>;
export type PrivateCommitting = { commit: (name: ShardLogName, next: number) => Promise<void>;
  committed: (name: ShardLogName) => number; confirm: () => Promise<void>;
  holdsReadLease?: () => boolean; isQuorum: boolean } & {
  replicate?: (name: ShardLogName, next: number) => Promise<void>;
  replicated?: (name: ShardLogName) => number };
export type PrivateConfirmedReads = { lease: number; round: number };
export type PrivateJournalLeader = {
  committer: (name: "stream" | PrivateJournalLogName) => import("@felix/storage").LogCommitter;
  open: (name: PrivateJournalLogName) => Promise<import("@felix/storage").SegmentLog> };
type ModuleValues = Kept<typeof now, {
  DEFAULT_REPLICATION_LIMITS: ReplicationLimits; DEFAULT_COPY_LIMITS: ReplicationLimits;
  assignedShard: (shard: import("@felix/storage").ShardKey, assignment: ShardAssignment,
    isQuorum: boolean) => AssignedShard;
  ReplicaLog: new (log: import("@felix/storage").SegmentLog,
    isCompacted?: boolean) => now.ReplicaLog;
  ReplicationThrottle: new (limits: ReplicationLimits) => now.ReplicationThrottle;
  ReplicationCounters: new () => now.ReplicationCounters;
  ReplicationDriver: new (setup: DriverSetup) => now.ReplicationDriver;
  refusal: (code: RefusalCode, detail: string, expected?: number) => ReplicationRefusal;
  CommitTracker: new (leader: PrivateCommitting, name: ShardLogName, later: Later,
    timeoutMs: number, failed: PrivateCommitFailures,
    reads?: PrivateConfirmedReads) => now.CommitTracker;
  journalLeader: (leader: ShardLeader) => PrivateJournalLeader;
  logCommitter: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogCommitter;
  CopiedLog: new (log: import("@felix/storage").SegmentLog,
    isCompacted?: boolean) => now.ReplicaLog;
  CopyCounters: new () => now.ReplicationCounters;
  CopyPace: new (limits: ReplicationLimits) => now.ReplicationThrottle;
  logKeeper: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogCommitter;
}>;
