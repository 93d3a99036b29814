// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AssignedShard, KnownLease, Later, LeadPhase, Leadership, RefusalCode, ReplicaSet,
  ReplicatedShard, ReportedShard, ShardLogName,
  ShardReport } from "../baf0b31/broker_replication.ts";

export type ShardAssignment = Named<now.ShardAssignment, { generation: number; leader: string;
  replicas: readonly string[]; state: string; successor?: string; successor_is_learner?: boolean;
  joining?: string; joining_is_learner?: boolean; stores?: Readonly<Record<string, string>>;
  copies?: readonly { node_id: string; durable_offset?: number }[] }>;
export type ReplicaLog = Kept<now.ReplicaLog, { log: import("@felix/storage").SegmentLog; end: any;
  divergence: import("@felix/storage").StorageError | null; settled: () => Promise<void>;
  answer: (from: Leadership, request: LogRequest) => Promise<LogAnswer>;
  read: (from: number, maxBytes: number, argument2?: any) => Promise<ReplicationBatch>;
  batchOf: (from: number, records: import("@felix/storage").RecordRun,
  isWhole: boolean) => ReplicationBatch }>;
export type ReplicationThrottle = Kept<now.ReplicationThrottle, { opening: any; settling: any;
  recent: any; rebuilding: number; begin: () => ((() => void)) | null;
  restMs: (bytes: number, isRebuilt: boolean) => number }>;
export type ReplicationLimits = Named<now.ReplicationLimits, { maxRebuilds: number;
  rebuildBytesPerSecond: number; moveBytesPerSecond: number }>;
export type ReplicationCounters = Kept<now.ReplicationCounters, { shipped: Record<any, number>;
  replicated: Record<any, number>; countShipped: (argument0: LogRequest,
  answer: LogAnswer | null) => void;
  countReplicated: (argument0: LogRequest, answer: LogAnswer) => void }>;
export type ReplicationDriver = Kept<now.ReplicationDriver, { counters: now.ReplicationCounters;
  follow: (shard: ReplicatedShard) => Promise<void>; dropGone: () => Promise<void>;
  answer: (sender: Leadership, shard: import("@felix/storage").ShardKey, request: LogRequest,
  log?: ShardLogName) => Promise<LogAnswer>;
  replicaOf: (shard: ReplicatedShard) => now.Replica | null;
  has: (shard: ReplicatedShard) => boolean; isServing: (shard: ReplicatedShard) => boolean;
  inspect: (shard: ReplicatedShard) => ReplicaStatus | null;
  logOf: (shard: ReplicatedShard, log?: ShardLogName) =>
  import("@felix/storage").SegmentLog | null; peers: () => Set<string>;
  reports: () => ReportedShard[]; takeReports: () => ReportedShard[];
  phases: () => Record<LeadPhase, number>;
  unhealthyReasons: () => Record<NonNullable<(now.Replica)["unhealthyReason"]>, number>;
  ailments: () => ReturnType<(now.ReplicationDriver)["unhealthyReasons"]>;
  standing: () => FollowerStatus; status: () => FollowerStatus;
  checkLease: (argument0: KnownLease, nowMs: number, isStrict: boolean) => void;
  quiesce: (maxMs?: number) => Promise<void>; handOver: () => Promise<void>; stop: () => void }>;
export type DriverSetup = Named<now.DriverSetup, ReplicaSetup & {
  assignmentOf: (shard: ReplicatedShard) => AssignedShard | null; onChange?: () => void }>;
export type FollowerStatus = Named<now.FollowerStatus, { lagRecords: number; halted: number }>;
export type AskReplica = Named<now.AskReplica, (node: string,
  request: LogRequest) => Promise<LogAnswer | null>>;
export type Clocks = Named<now.Clocks, { nowMs: () => number; wallMs: () => number }>;
export type FollowerState = Named<now.FollowerState, (Pick<any,
  "node" | "isVoter" | "cursor" | "isReached">) & (Partial<Pick<any,
  "endRebuild" | "isQueued" | "isFailing" | "isFull" | "isUnverified">>)>;
export type LogAnswer = Grown<now.LogAnswer, { kind: "stored";
  durable: number } | { kind: "fenced"; end: number; commit: number; lastGeneration: number | null;
  isUnverified?: boolean; isLeaseGranted?: boolean } | { kind: "fetched";
  batch: ReplicationBatch } | ReplicationRefusal>;
export type LogRequest = Grown<now.LogRequest, { kind: "records";
  batch: ReplicationBatch } | { kind: "bootstrap"; base: number } | { kind: "rebuild";
  base: number } | { kind: "fence";
  lease?: "request" | "release" } | { kind: "in_sync" } | { kind: "fetch"; from: number;
  maxBytes: number }>;
export type ReplicationBatch = Named<now.ReplicationBatch, { first: number;
  records: import("@felix/storage").RecordRun; commit: number;
  epochs: readonly import("@felix/storage").Epoch[] }>;
export type ReplicationRefusal = Named<now.ReplicationRefusal, { kind: "refused";
  code: RefusalCode; expected: number; detail: string }>;
export type CommitTracker = Kept<now.CommitTracker, { onStalled: ((() => void)) | null;
  durable: number; replicated: number; isQuorum: boolean; isStalled: boolean;
  commit: (argument0: { next: number }) => Promise<void>;
  replicate: (next: number) => Promise<void>;
  within: <Result>(work: Promise<Result>) => Promise<Result>; tryConfirm: () => boolean;
  confirm: (work?: Promise<unknown>) => Promise<void>;
  confirmUnless: <Result>(work: Promise<Result>,
  isProof: (result: Result) => boolean) => Promise<void> }>;
export type Leader = Kept<now.Leader, { set: ReplicaSet; isServing: boolean; isQuorum: boolean;
  shippers: any[]; state: LeadState; isReplicated: boolean; isReplaceable: boolean;
  begin: (set: ReplicaSet, logs: readonly any[]) => void; deferOpening: () => () => void;
  add: (log: any) => void; has: (name: ShardLogName) => boolean; raise: (set: ReplicaSet) => void;
  end: () => void; logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>;
  committed: (name: ShardLogName) => number; replicated: (name: ShardLogName) => number;
  commit: (name: ShardLogName, next: number) => Promise<void>;
  replicate: (name: ShardLogName, next: number) => Promise<void>; confirm: () => Promise<void>;
  holdsReadLease: () => boolean; releaseReadLease: () => void;
  checkLease: (lapsed: any | null) => void; probe: () => void; tick: () => void }>;
export type LeadState = Named<now.LeadState, { generation: number; isDraining: boolean;
  kept: number; mark: number; followers: readonly FollowerState[] }>;
export type Replica = Kept<now.Replica, { shard: ReplicatedShard; set: ReplicaSet;
  leader: now.Leader | null; isMember: boolean; isServing: boolean;
  unhealthyReason: "damaged" | "storage_error" | "unverified" | null;
  ailment: (now.Replica)["unhealthyReason"]; phase: LeadPhase | null; standing: ReplicaStatus;
  status: ReplicaStatus; report: ShardReport | null; isQuiesced: boolean;
  logOf: (name?: ShardLogName) => import("@felix/storage").SegmentLog | null;
  assign: (assigned: AssignedShard) => void;
  answer: (sender: Leadership, name: ShardLogName, request: LogRequest) => Promise<LogAnswer>;
  tick: (isDiskStalled: boolean) => void; quiesce: () => void; stop: () => void;
  settled: () => Promise<void>; close: () => Promise<void> }>;
export type ReplicaStatus = Named<now.ReplicaStatus, { phase: LeadPhase | null;
  failure: string | null; lead: LeadState | null;
  ends: (Readonly<Record<"tail" | "committed" | "acceptedGeneration", number>>) | null }>;
export type ReplicaSetup = Named<now.ReplicaSetup, { self: string; storeId: string;
  store: import("@felix/storage").LogStore;
  retentionOf: (shard: import("@felix/storage").ShardKey) =>
  import("@felix/storage").RetentionPolicy; server: ShardServer; pace: now.ReplicationThrottle;
  askAbout: (shard: import("@felix/storage").ShardKey, leader: Leadership,
  log: ShardLogName) => AskReplica; later: Later; clocks?: Clocks; usesReadLeases?: boolean;
  log: Readonly<Record<"info" | "warn" | "error", any>> }>;
export type ShardLeader = Named<now.ShardLeader, { isServing: boolean; isQuorum: boolean;
  logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>;
  committed: (name: ShardLogName) => number;
  commit: (name: ShardLogName, next: number) => Promise<void>;
  replicated?: (name: ShardLogName) => number;
  replicate: (name: ShardLogName, next: number) => Promise<void>; confirm: () => Promise<void>;
  holdsReadLease?: () => boolean }>;
export type ShardServer = Named<now.ShardServer, {
  serve: (shard: ReplicatedShard, leader: ShardLeader) => void;
  leave: (shard: ReplicatedShard) => Promise<void>; hold: (shard: ReplicatedShard) => () => void;
  pause: (shard: ReplicatedShard, log: ShardLogName) => () => void;
  follow: (shard: ReplicatedShard, values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  isServed: (shard: ReplicatedShard) => boolean }>;
export type CopiedBatch = Named<now.CopiedBatch, object>;
export type CopyLimits = Named<now.CopyLimits, object>;
export type CopyStanding = Named<now.CopyStanding, object>;
export type FollowerStanding = Named<now.FollowerStanding, object>;
export type Refusal = Named<now.Refusal, object>;
export type AssignedCopies = Named<now.AssignedCopies, object>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_REPLICATION_LIMITS: ReplicationLimits; DEFAULT_COPY_LIMITS: unknown;
  assignedShard: (shard: import("@felix/storage").ShardKey, assignment: ShardAssignment,
    isQuorum: boolean) => AssignedShard;
  ReplicaLog: (new (log: import("@felix/storage").SegmentLog,
    isCompacted?: boolean) => any) & object;
  ReplicationThrottle: (new (limits: ReplicationLimits) => any) & object;
  ReplicationCounters: (new () => any) & object;
  ReplicationDriver: (new (setup: DriverSetup) => any) & object;
  refusal: (code: RefusalCode, detail: string, expected?: number) => ReplicationRefusal;
  CommitTracker: (new (leader: any, name: ShardLogName, later: Later, timeoutMs: number,
    failed: any, reads?: any) => any) & object;
  journalLeader: (leader: ShardLeader) => any;
  logCommitter: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogCommitter;
  CopiedLog: unknown;
  CopyCounters: unknown;
  CopyPace: unknown;
  logKeeper: unknown;
}>;
