// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type AssignedCopies = Named<now.AssignedCopies, { generation: number; leader: string;
  replicas: readonly string[]; state: string; successor?: string; successor_is_learner?: boolean;
  joining?: string; joining_is_learner?: boolean; stores?: Readonly<Record<string, string>>;
  copies?: readonly { node_id: string; durable_offset?: number }[] }>;
export type AssignedShard = Named<now.AssignedShard, { shard: import("@felix/storage").ShardKey;
  set: ReplicaSet; successor: string | null; stores: Readonly<Record<string, string>>;
  reported?: Readonly<Record<string, number | undefined>> }>;
export type CopiedLog = Kept<now.CopiedLog, { log: import("@felix/storage").SegmentLog; end: any;
  divergence: import("@felix/storage").StorageError | null; settled: () => Promise<void>;
  answer: (from: Leadership, request: LogRequest) => Promise<LogAnswer>;
  read: (from: number, maxBytes: number, argument2?: any) => Promise<CopiedBatch>;
  batchOf: (from: number, records: import("@felix/storage").RecordRun,
  isWhole: boolean) => CopiedBatch }>;
export type CopyPace = Kept<now.CopyPace, { opening: any; settling: any; recent: any;
  rebuilding: number; begin: () => ((() => void)) | null;
  restMs: (bytes: number, isRebuilt: boolean) => number }>;
export type CopyLimits = Named<now.CopyLimits, { maxRebuilds: number;
  rebuildBytesPerSecond: number; moveBytesPerSecond: number }>;
export type CopyCounters = Kept<now.CopyCounters, { shipped: Record<any, number>;
  replicated: Record<any, number>; countShipped: (argument0: LogRequest,
  answer: LogAnswer | null) => void;
  countReplicated: (argument0: LogRequest, answer: LogAnswer) => void }>;
export type ReplicationDriver = Kept<now.ReplicationDriver, { counters: now.CopyCounters;
  follow: (shard: ReplicatedShard) => Promise<void>; dropGone: () => Promise<void>;
  answer: (sender: Leadership, shard: import("@felix/storage").ShardKey, request: LogRequest,
  log?: ShardLogName) => Promise<LogAnswer>;
  replicaOf: (shard: ReplicatedShard) => now.Replica | null;
  has: (shard: ReplicatedShard) => boolean; isServing: (shard: ReplicatedShard) => boolean;
  inspect: (shard: ReplicatedShard) => CopyStanding | null;
  logOf: (shard: ReplicatedShard, log?: ShardLogName) =>
  import("@felix/storage").SegmentLog | null; peers: () => Set<string>;
  reports: () => ReportedShard[]; takeReports: () => ReportedShard[];
  phases: () => Record<LeadPhase, number>;
  ailments: () => Record<NonNullable<(now.Replica)["ailment"]>, number>;
  standing: () => FollowerStanding;
  checkLease: (argument0: KnownLease, nowMs: number, isStrict: boolean) => void;
  quiesce: (maxMs?: number) => Promise<void>; handOver: () => Promise<void>; stop: () => void }>;
export type DriverSetup = Named<now.DriverSetup, ReplicaSetup & {
  assignmentOf: (shard: ReplicatedShard) => AssignedShard | null; onChange?: () => void }>;
export type FollowerStanding = Named<now.FollowerStanding, { lagRecords: number; halted: number }>;
export type KnownLease = Named<now.KnownLease, { isValid: boolean; usableMs: number }>;
export type AskReplica = Named<now.AskReplica, (node: string,
  request: LogRequest) => Promise<LogAnswer | null>>;
export type Later = Named<now.Later, (delayMs: number, run: () => void) => () => void>;
export type FollowerState = Named<now.FollowerState, (Pick<any,
  "node" | "isVoter" | "cursor" | "isReached">) & (Partial<Pick<any,
  "endRebuild" | "isQueued" | "isFailing" | "isUnverified">>)>;
export type CopiedBatch = Named<now.CopiedBatch, { first: number;
  records: import("@felix/storage").RecordRun; commit: number;
  epochs: readonly import("@felix/storage").Epoch[] }>;
export type Leadership = Named<now.Leadership, { node: string; generation: number }>;
export type LogAnswer = Grown<now.LogAnswer, { kind: "stored";
  durable: number } | { kind: "fenced"; end: number; commit: number; lastGeneration: number | null;
  isUnverified?: boolean } | { kind: "fetched"; batch: CopiedBatch } | Refusal>;
export type LogRequest = Grown<now.LogRequest, { kind: "records";
  batch: CopiedBatch } | { kind: "bootstrap"; base: number } | { kind: "rebuild";
  base: number } | { kind: "fence" } | { kind: "in_sync" } | { kind: "fetch"; from: number;
  maxBytes: number }>;
export type OwnLogName = Grown<now.OwnLogName, "stream" | "cache" | "counters">;
export type Refusal = Named<now.Refusal, { kind: "refused"; code: RefusalCode; expected: number;
  detail: string }>;
export type RefusalCode = Grown<now.RefusalCode,
  "stale_route" | "unavailable" | "unauthorized" | "overload" | "malformed" | "storage_failed" |
  "log_gap" | "log_conflict" | "fenced_epoch">;
export type ShardLogName = Grown<now.ShardLogName, OwnLogName | any>;
export type ReplicaSet = Named<now.ReplicaSet, { generation: number; leader: string;
  followers: readonly string[]; learners: readonly string[]; isQuorum: boolean;
  isDraining: boolean }>;
export type CommitTracker = Kept<now.CommitTracker, { onStalled: ((() => void)) | null;
  durable: number; isQuorum: boolean; isStalled: boolean;
  commit: (argument0: { next: number }) => Promise<void>;
  within: <Result>(work: Promise<Result>) => Promise<Result>;
  confirm: (work?: Promise<unknown>) => Promise<void> }>;
export type Leader = Kept<now.Leader, { set: ReplicaSet; isServing: boolean; isQuorum: boolean;
  shippers: any[]; state: LeadState; isReplicated: boolean; isReplaceable: boolean;
  begin: (set: ReplicaSet, logs: readonly any[]) => void; add: (log: any) => void;
  has: (name: ShardLogName) => boolean; raise: (set: ReplicaSet) => void; end: () => void;
  logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>;
  committed: (name: ShardLogName) => number;
  commit: (name: ShardLogName, next: number) => Promise<void>;
  replicate: (name: ShardLogName, next: number) => Promise<void>; confirm: () => Promise<void>;
  checkLease: (lapsed: any | null) => void; probe: () => void; tick: () => void }>;
export type LeadState = Named<now.LeadState, { generation: number; isDraining: boolean;
  kept: number; mark: number; followers: readonly FollowerState[] }>;
export type CopyStanding = Named<now.CopyStanding, { phase: LeadPhase | null;
  failure: string | null; lead: LeadState | null;
  ends: (Readonly<Record<"tail" | "committed" | "acceptedGeneration", number>>) | null }>;
export type LeadPhase = Grown<now.LeadPhase,
  "opening" | "fencing" | "active" | "draining" | "failed">;
export type Replica = Kept<now.Replica, { shard: ReplicatedShard; set: ReplicaSet;
  leader: now.Leader | null; isMember: boolean; isServing: boolean;
  ailment: "damaged" | "storage_error" | "unverified" | null; phase: LeadPhase | null;
  standing: CopyStanding; report: ShardReport | null; isQuiesced: boolean;
  logOf: (name?: ShardLogName) => import("@felix/storage").SegmentLog | null;
  assign: (assigned: AssignedShard) => void;
  answer: (sender: Leadership, name: ShardLogName, request: LogRequest) => Promise<LogAnswer>;
  tick: (isDiskStalled: boolean) => void; quiesce: () => void; stop: () => void;
  settled: () => Promise<void>; close: () => Promise<void> }>;
export type NotLeadingError = Kept<now.NotLeadingError, Error & { name: string;
  isWritten: boolean }>;
export type ReplicaSetup = Named<now.ReplicaSetup, { self: string; storeId: string;
  store: import("@felix/storage").LogStore;
  retentionOf: (shard: import("@felix/storage").ShardKey) =>
  import("@felix/storage").RetentionPolicy; server: ShardServer; pace: now.CopyPace;
  askAbout: (shard: import("@felix/storage").ShardKey, leader: Leadership,
  log: ShardLogName) => AskReplica; later: Later;
  log: Readonly<Record<"info" | "warn" | "error", any>> }>;
export type ReplicatedShard = Named<now.ReplicatedShard, import("@felix/storage").ShardKey & {
  kind: "stream" | "cache" }>;
export type ShardLeader = Named<now.ShardLeader, { isServing: boolean; isQuorum: boolean;
  logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>;
  committed: (name: ShardLogName) => number;
  commit: (name: ShardLogName, next: number) => Promise<void>;
  replicate: (name: ShardLogName, next: number) => Promise<void>; confirm: () => Promise<void> }>;
export type ShardServer = Named<now.ShardServer, {
  serve: (shard: ReplicatedShard, leader: ShardLeader) => void;
  leave: (shard: ReplicatedShard) => Promise<void>; hold: (shard: ReplicatedShard) => () => void;
  pause: (shard: ReplicatedShard, log: ShardLogName) => () => void;
  follow: (shard: ReplicatedShard, values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  isServed: (shard: ReplicatedShard) => boolean }>;
export type HaltedReplica = Named<now.HaltedReplica, { node: string;
  reason: "diverged" | "needs_bootstrap" }>;
export type ReportedShard = Named<now.ReportedShard, { kind: "stream" | "cache";
  report: ShardReport }>;
export type ShardReport = Named<now.ShardReport, { shard: import("@felix/storage").ShardKey;
  generation: number; caughtUp: readonly string[]; offsets: Readonly<Record<string, number>>;
  leaderOffset: number | null; isDrained: boolean; halted: readonly HaltedReplica[] }>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_COPY_LIMITS: CopyLimits;
  backoffMs: (firstMs: number, maxMs: number, retry: number) => number;
  assignedShard: (shard: import("@felix/storage").ShardKey, assignment: AssignedCopies,
    isQuorum: boolean) => AssignedShard;
  CopiedLog: (new (log: import("@felix/storage").SegmentLog,
    isCompacted?: boolean) => any) & object;
  CopyPace: (new (limits: CopyLimits) => any) & object;
  CopyCounters: (new () => any) & object;
  ReplicationDriver: (new (setup: DriverSetup) => any) & object;
  refusal: (code: RefusalCode, detail: string, expected?: number) => Refusal;
  CommitTracker: (new (leader: any, name: ShardLogName, later: Later, timeoutMs: number,
    failed: any) => any) & object;
  journalLeader: (leader: ShardLeader) => any;
  logKeeper: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogKeeper;
  labelOf: (argument0: ReplicatedShard) => string;
  NotLeadingError: (new (isWritten: boolean) => any) & object;
  reportOfLost: (argument0: AssignedShard, reason?: (HaltedReplica)["reason"]) => ShardReport;
}>;
