// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AskReplica, AssignedShard, PrivateOnAnswer,
  PrivateOnError } from "../f3f60c3/broker_replication.ts";
import type { Clocks, FollowerStatus, LeadState, LogAnswer, LogRequest, PrivateJournalLeader,
  PrivateStartedLog, ReplicaStatus } from "../8a08cea/broker_replication.ts";
import type { HaltedReplica, KnownLease, Later, LeadPhase, Leadership, PrivateLapsedLease,
  PrivateLogLine, ReplicaSet, ReplicatedShard,
  ShardLogName } from "../baf0b31/broker_replication.ts";
import type { PrivateKeptJournal } from "../9c3673e/broker_replication.ts";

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
  respond: (sender: Leadership, shard: import("@felix/storage").ShardKey, log: ShardLogName,
  request: LogRequest, done: PrivateOnAnswer, fail: PrivateOnError) => void;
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
export type Leader = Kept<now.Leader, { add: (log: PrivateStartedLog) => void;
  begin: (set: ReplicaSet, logs: ReadonlyArray<PrivateStartedLog>) => void;
  checkLease: (lapsed: PrivateLapsedLease | null) => void;
  commit: (name: ShardLogName, next: number) => Promise<void>;
  committed: (name: ShardLogName) => number; confirm: () => Promise<void>;
  deferOpening: () => () => void; end: () => void; has: (name: ShardLogName) => boolean;
  holdsReadLease: () => boolean; isInTransit: (name: ShardLogName,
  isReceiving: (node: string) => boolean) => boolean; isQuorum: boolean; isReplaceable: boolean;
  isReplicated: boolean; isServing: boolean;
  logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>; probe: () => void;
  raise: (set: ReplicaSet) => void; releaseReadLease: () => void;
  replicate: (name: ShardLogName, next: number) => Promise<void>;
  replicated: (name: ShardLogName) => number; set: ReplicaSet;
  shipped: (name: ShardLogName, offset: number) => Promise<void>;
  shippers: Array<Unexported<"LogShipper">>; state: LeadState; tick: () => void;
  whenCommitted: (name: ShardLogName, next: number, done: (failure: Error | null) => void) => void;
  witness: () => () => boolean }>;
export type Replica = Kept<now.Replica, {
  ailment: "damaged" | "storage_error" | "unverified" | null;
  answer: (sender: Leadership, name: ShardLogName, request: LogRequest) => Promise<LogAnswer>;
  assign: (assigned: AssignedShard) => void; close: () => Promise<void>; isElsewhere: boolean;
  isMember: boolean; isQuiesced: boolean; isServing: boolean; leader: now.Leader | null;
  logOf: (name?: ShardLogName) => import("@felix/storage").SegmentLog | null;
  phase: LeadPhase | null; quiesce: () => void; report: ShardReport | null;
  respond: (sender: Leadership, name: ShardLogName, request: LogRequest, done: PrivateOnAnswer,
  fail: PrivateOnError) => void; set: ReplicaSet; settled: () => Promise<void>;
  shard: ReplicatedShard; standing: ReplicaStatus; status: ReplicaStatus; stop: () => void;
  tick: (isDiskStalled: boolean) => void;
  unhealthyReason: "damaged" | "storage_error" | "unverified" | null }>;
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
  holdsReadLease?: () => boolean; isInTransit?: (name: ShardLogName,
  isReceiving: (node: string) => boolean) => boolean; isQuorum: boolean; isServing: boolean;
  logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>;
  replicate: (name: ShardLogName, next: number) => Promise<void>;
  replicated?: (name: ShardLogName) => number;
  shipped?: (name: ShardLogName, offset: number) => Promise<void>;
  whenCommitted?: (name: ShardLogName, next: number,
  done: (failure: Error | null) => void) => void; witness?: () => () => boolean }>;
export type AcceptsShardLeader = Kept<ShardLeader, now.ShardLeader>;
export type ShardServer = Named<now.ShardServer, {
  follow: (shard: ReplicatedShard, values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  hold: (shard: ReplicatedShard) => () => void; isServed: (shard: ReplicatedShard) => boolean;
  leave: (shard: ReplicatedShard) => Promise<void>;
  pause: (shard: ReplicatedShard, log: ShardLogName) => () => void;
  serve: (shard: ReplicatedShard, leader: ShardLeader) => void }>;
export type AcceptsShardServer = Kept<ShardServer, now.ShardServer>;
export type ReportedShard = Named<now.ReportedShard, { kind: "cache" | "stream";
  report: ShardReport }>;
export type ShardReport = Named<now.ShardReport, { caughtUp: ReadonlyArray<string>;
  copyPosition?: number; generation: number; halted: ReadonlyArray<HaltedReplica>;
  isAwaited?: true; isDrained: boolean; leaderBytes?: number; leaderOffset: null | number;
  offsets: { [key: string]: number }; shard: import("@felix/storage").ShardKey }>;
type ModuleValues = Kept<typeof now, {
  ReplicationDriver: new (setup: DriverSetup) => now.ReplicationDriver;
  journalLeader: (leader: ShardLeader) => PrivateJournalLeader & PrivateKeptJournal;
  logCommitter: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogCommitter;
  reportOfLost: (__0: AssignedShard, reason?: "diverged" | "needs_bootstrap") => ShardReport;
  logKeeper: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogCommitter;
}>;
