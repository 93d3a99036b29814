// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { Clocks, FollowerStatus, LeadState, LogAnswer, LogRequest, ReplicaStatus,
  ReplicationBatch, ReplicationLimits, ReplicationThrottle,
  ShardAssignment } from "../8a08cea/broker_replication.ts";
import type { HaltedReplica, KnownLease, Later, LeadPhase, Leadership, ReplicaSet, ReplicatedShard,
  ShardLogName } from "../baf0b31/broker_replication.ts";

export type AssignedShard = Named<now.AssignedShard, { shard: import("@felix/storage").ShardKey;
  set: ReplicaSet; successor: string | null; joining?: string;
  stores: Readonly<Record<string, string>>;
  reported?: Readonly<Record<string, number | undefined>> }>;
export type ReplicaLog = Kept<now.ReplicaLog, { log: import("@felix/storage").SegmentLog; end: any;
  divergence: import("@felix/storage").StorageError | null; settled: () => Promise<void>;
  answer: (from: Leadership, request: LogRequest) => Promise<LogAnswer>;
  respond: (from: Leadership, request: LogRequest, done: any, fail: any) => void;
  read: (from: number, maxBytes: number, argument2?: any) => Promise<ReplicationBatch>;
  batchOf: (from: number, records: import("@felix/storage").RecordRun,
  isWhole: boolean) => ReplicationBatch }>;
export type ReplicationDriver = Kept<now.ReplicationDriver, { counters: now.ReplicationCounters;
  follow: (shard: ReplicatedShard) => Promise<void>; dropGone: () => Promise<void>;
  answer: (sender: Leadership, shard: import("@felix/storage").ShardKey, request: LogRequest,
  log?: ShardLogName) => Promise<LogAnswer>;
  respond: (sender: Leadership, shard: import("@felix/storage").ShardKey, log: ShardLogName,
  request: LogRequest, done: any, fail: any) => void;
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
export type AskReplica = Named<now.AskReplica, { send?: any;
  (node: string, request: LogRequest): any }>;
export type CommitTracker = Kept<now.CommitTracker, { onStalled: ((() => void)) | null;
  durable: number; replicated: number; isQuorum: boolean; isStalled: boolean;
  commit: (argument0: { next: number }) => Promise<void>;
  whenCommitted: (next: number, done: import("@felix/storage/internal").Done<any>) => void;
  replicate: (next: number) => Promise<void>;
  within: <Result>(work: Promise<Result>) => Promise<Result>; tryConfirm: () => boolean;
  witness: () => any | undefined; confirm: (work?: Promise<unknown>,
  witness?: any) => Promise<void>; confirmUnless: <Result>(work: Promise<Result>,
  isProof: (result: Result) => boolean) => Promise<void> }>;
export type Leader = Kept<now.Leader, { set: ReplicaSet; isServing: boolean; isQuorum: boolean;
  shippers: any[]; state: LeadState; isReplicated: boolean; isReplaceable: boolean;
  begin: (set: ReplicaSet, logs: readonly any[]) => void; deferOpening: () => () => void;
  add: (log: any) => void; has: (name: ShardLogName) => boolean; raise: (set: ReplicaSet) => void;
  end: () => void; logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>;
  committed: (name: ShardLogName) => number; replicated: (name: ShardLogName) => number;
  commit: (name: ShardLogName, next: number) => Promise<void>;
  whenCommitted: (name: ShardLogName, next: number,
  done: import("@felix/storage/internal").Done<Error>) => void;
  replicate: (name: ShardLogName, next: number) => Promise<void>; confirm: () => Promise<void>;
  witness: () => () => boolean; holdsReadLease: () => boolean; releaseReadLease: () => void;
  checkLease: (lapsed: any | null) => void; probe: () => void; tick: () => void }>;
export type Replica = Kept<now.Replica, { shard: ReplicatedShard; set: ReplicaSet;
  leader: now.Leader | null; isMember: boolean; isServing: boolean;
  unhealthyReason: "damaged" | "storage_error" | "unverified" | null;
  ailment: (now.Replica)["unhealthyReason"]; phase: LeadPhase | null; standing: ReplicaStatus;
  status: ReplicaStatus; report: ShardReport | null; isQuiesced: boolean;
  logOf: (name?: ShardLogName) => import("@felix/storage").SegmentLog | null;
  assign: (assigned: AssignedShard) => void;
  answer: (sender: Leadership, name: ShardLogName, request: LogRequest) => Promise<LogAnswer>;
  respond: (sender: Leadership, name: ShardLogName, request: LogRequest, done: any,
  fail: any) => void; tick: (isDiskStalled: boolean) => void; quiesce: () => void;
  stop: () => void; settled: () => Promise<void>; close: () => Promise<void> }>;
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
  whenCommitted?: (name: ShardLogName, next: number,
  done: import("@felix/storage/internal").Done<Error>) => void;
  replicated?: (name: ShardLogName) => number;
  replicate: (name: ShardLogName, next: number) => Promise<void>; confirm: () => Promise<void>;
  witness?: () => () => boolean; holdsReadLease?: () => boolean }>;
export type ShardServer = Named<now.ShardServer, {
  serve: (shard: ReplicatedShard, leader: ShardLeader) => void;
  leave: (shard: ReplicatedShard) => Promise<void>; hold: (shard: ReplicatedShard) => () => void;
  pause: (shard: ReplicatedShard, log: ShardLogName) => () => void;
  follow: (shard: ReplicatedShard, values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  isServed: (shard: ReplicatedShard) => boolean }>;
export type ReportedShard = Named<now.ReportedShard, { kind: "stream" | "cache";
  report: ShardReport }>;
export type ShardReport = Named<now.ShardReport, { shard: import("@felix/storage").ShardKey;
  generation: number; caughtUp: readonly string[]; offsets: Readonly<Record<string, number>>;
  leaderOffset: number | null; isDrained: boolean; halted: readonly HaltedReplica[];
  isAwaited?: true }>;
type ModuleValues = Kept<typeof now, {
  assignedShard: (shard: import("@felix/storage").ShardKey, assignment: ShardAssignment,
    isQuorum: boolean) => AssignedShard;
  ReplicaLog: (new (log: import("@felix/storage").SegmentLog,
    isCompacted?: boolean) => any) & object;
  ReplicationThrottle: (new (limits: ReplicationLimits, later?: Later) => any) & object;
  ReplicationDriver: (new (setup: DriverSetup) => any) & object;
  CommitTracker: (new (leader: any, name: ShardLogName, later: Later, timeoutMs: number,
    failed: any, reads?: any) => any) & object;
  journalLeader: (leader: ShardLeader) => any;
  logCommitter: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogCommitter;
  labelOf: (shard: ReplicatedShard) => string;
  reportOfLost: (argument0: AssignedShard, reason?: (HaltedReplica)["reason"]) => ShardReport;
}>;
