// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type AssignedCopies = Named<now.AssignedCopies, { copies?: ReadonlyArray<{
  durable_offset?: number; node_id: string }>; generation: number; joining?: string;
  joining_is_learner?: boolean; leader: string; replicas: ReadonlyArray<string>; state: string;
  stores?: { [key: string]: string }; successor?: string; successor_is_learner?: boolean }>;
export type AcceptsAssignedCopies = Kept<AssignedCopies, now.AssignedCopies>;
export type AssignedShard = Named<now.AssignedShard, { reported?: {
  [key: string]: number | undefined }; set: ReplicaSet; shard: import("@felix/storage").ShardKey;
  stores: { [key: string]: string }; successor: null | string }>;
export type AcceptsAssignedShard = Kept<AssignedShard, now.AssignedShard>;
export type CopiedLog = Kept<now.CopiedLog, {
  answer: (from: Leadership, request: LogRequest) => Promise<LogAnswer>;
  batchOf: (from: number, records: import("@felix/storage").RecordRun,
  isWhole: boolean) => CopiedBatch; divergence: import("@felix/storage").StorageError | null;
  end: Unexported<"LogEnd">; log: import("@felix/storage").SegmentLog;
  read: (from: number, maxBytes: number, __2?: { isWhole?: boolean | undefined;
  until?: number | undefined }) => Promise<CopiedBatch>; settled: () => Promise<void> }>;
export type CopyPace = Kept<now.CopyPace, { begin: () => (() => void) | null;
  opening: Unexported<"Turns">; rebuilding: number; recent: Unexported<"RecentTotal">;
  restMs: (bytes: number, isRebuilt: boolean) => number; settling: Unexported<"Turns"> }>;
export type CopyLimits = Named<now.CopyLimits, { maxRebuilds: number; moveBytesPerSecond: number;
  rebuildBytesPerSecond: number }>;
export type AcceptsCopyLimits = Kept<CopyLimits, now.CopyLimits>;
export type CopyCounters = Kept<now.CopyCounters, {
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
  counters: now.CopyCounters; dropGone: () => Promise<void>;
  follow: (shard: ReplicatedShard) => Promise<void>; handOver: () => Promise<void>;
  has: (shard: ReplicatedShard) => boolean;
  inspect: (shard: ReplicatedShard) => CopyStanding | null;
  isServing: (shard: ReplicatedShard) => boolean;
  logOf: (shard: ReplicatedShard, log?: ShardLogName) =>
  import("@felix/storage").SegmentLog | null; peers: () => Set<string>;
  phases: () => { active: number; draining: number; failed: number; fencing: number;
  opening: number }; quiesce: (maxMs?: number) => Promise<void>;
  replicaOf: (shard: ReplicatedShard) => now.Replica | null; reports: () => Array<ReportedShard>;
  standing: () => FollowerStanding; stop: () => void; takeReports: () => Array<ReportedShard> }>;
export type PrivateLogLine = (message: string, fields: { [key: string]: number | string }) => void;
export type DriverSetup = Named<now.DriverSetup, {
  askAbout: (shard: import("@felix/storage").ShardKey, leader: Leadership,
  log: ShardLogName) => AskReplica; assignmentOf: (shard: ReplicatedShard) => AssignedShard | null;
  later: Later; log: { error: PrivateLogLine; info: PrivateLogLine; warn: PrivateLogLine };
  onChange?: () => void; pace: now.CopyPace;
  retentionOf: (shard: import("@felix/storage").ShardKey) =>
  import("@felix/storage").RetentionPolicy; self: string; server: ShardServer;
  store: import("@felix/storage").LogStore; storeId: string }>;
export type AcceptsDriverSetup = Kept<DriverSetup, now.DriverSetup>;
export type FollowerStanding = Named<now.FollowerStanding, { halted: number; lagRecords: number }>;
export type KnownLease = Named<now.KnownLease, { isValid: boolean; usableMs: number }>;
export type AcceptsKnownLease = Kept<KnownLease, now.KnownLease>;
export type AskReplica = Named<now.AskReplica, (node: string,
  request: LogRequest) => Promise<LogAnswer | null>>;
export type AcceptsAskReplica = Kept<AskReplica, now.AskReplica>;
export type Later = Named<now.Later, (delayMs: number, run: () => void) => () => void>;
export type AcceptsLater = Kept<Later, now.Later>;
export type FollowerState = Named<now.FollowerState, { cursor: Unexported<"Cursor">;
  isReached: boolean; isVoter: boolean; node: string } & { endRebuild?: (() => void) | null;
  isFailing?: boolean; isQueued?: boolean; isUnverified?: boolean }>;
export type CopiedBatch = Named<now.CopiedBatch, { commit: number;
  epochs: ReadonlyArray<import("@felix/storage").Epoch>; first: number;
  records: import("@felix/storage").RecordRun }>;
export type AcceptsCopiedBatch = Kept<CopiedBatch, now.CopiedBatch>;
export type Leadership = Named<now.Leadership, { generation: number; node: string }>;
export type AcceptsLeadership = Kept<Leadership, now.Leadership>;
export type LogAnswer = Grown<now.LogAnswer, Refusal | { batch: CopiedBatch;
  kind: "fetched" } | { commit: number; end: number; isUnverified?: boolean; kind: "fenced";
  lastGeneration: null | number } | { durable: number; kind: "stored" }>;
export type AcceptsLogAnswer = Kept<LogAnswer, now.LogAnswer>;
export type LogRequest = Grown<now.LogRequest, { base: number;
  kind: "bootstrap" } | { base: number; kind: "rebuild" } | { batch: CopiedBatch;
  kind: "records" } | { from: number; kind: "fetch";
  maxBytes: number } | { kind: "fence" } | { kind: "in_sync" }>;
export type AcceptsLogRequest = Kept<LogRequest, now.LogRequest>;
export type OwnLogName = Grown<now.OwnLogName, "cache" | "counters" | "stream">;
export type AcceptsOwnLogName = Kept<OwnLogName, now.OwnLogName>;
export type Refusal = Named<now.Refusal, { code: RefusalCode; detail: string; expected: number;
  kind: "refused" }>;
export type AcceptsRefusal = Kept<Refusal, now.Refusal>;
export type RefusalCode = Grown<now.RefusalCode,
  "fenced_epoch" | "log_conflict" | "log_gap" | "malformed" | "overload" | "stale_route" |
  "storage_failed" | "unauthorized" | "unavailable">;
export type AcceptsRefusalCode = Kept<RefusalCode, now.RefusalCode>;
export type PrivateGroupLogName = "group_cursors" | "group_dead_letters";
export type ShardLogName = Grown<now.ShardLogName, OwnLogName | PrivateGroupLogName>;
export type AcceptsShardLogName = Kept<ShardLogName, now.ShardLogName>;
export type ReplicaSet = Named<now.ReplicaSet, { followers: ReadonlyArray<string>;
  generation: number; isDraining: boolean; isQuorum: boolean; leader: string;
  learners: ReadonlyArray<string> }>;
export type AcceptsReplicaSet = Kept<ReplicaSet, now.ReplicaSet>;
export type CommitTracker = Kept<now.CommitTracker, { commit: (__0: {
  next: number }) => Promise<void>; confirm: (work?: Promise<unknown>) => Promise<void>;
  durable: number; isQuorum: boolean; isStalled: boolean; onStalled: (() => void) | null;
  within: <Result>(work: Promise<Result>) => Promise<Result> }>;
export type PrivateStartedLog = { copy: now.CopiedLog; name: ShardLogName; start: number };
export type PrivateLapsedLease = { heardMs: (node: string) => number; isStrict: boolean;
  maxSilenceMs: number; nowMs: number };
export type Leader = Kept<now.Leader, { add: (log: PrivateStartedLog) => void;
  begin: (set: ReplicaSet, logs: ReadonlyArray<PrivateStartedLog>) => void;
  checkLease: (lapsed: PrivateLapsedLease | null) => void;
  commit: (name: ShardLogName, next: number) => Promise<void>;
  committed: (name: ShardLogName) => number; confirm: () => Promise<void>; end: () => void;
  has: (name: ShardLogName) => boolean; isQuorum: boolean; isReplaceable: boolean;
  isReplicated: boolean; isServing: boolean;
  logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>; probe: () => void;
  raise: (set: ReplicaSet) => void; replicate: (name: ShardLogName, next: number) => Promise<void>;
  set: ReplicaSet; shippers: Array<Unexported<"LogShipper">>; state: LeadState; tick: () => void }>;
export type LeadState = Named<now.LeadState, { followers: ReadonlyArray<FollowerState>;
  generation: number; isDraining: boolean; kept: number; mark: number }>;
export type CopyStanding = Named<now.CopyStanding, { ends: null | { acceptedGeneration: number;
  committed: number; tail: number }; failure: null | string; lead: LeadState | null;
  phase: LeadPhase | null }>;
export type LeadPhase = Grown<now.LeadPhase,
  "active" | "draining" | "failed" | "fencing" | "opening">;
export type Replica = Kept<now.Replica, {
  ailment: "damaged" | "storage_error" | "unverified" | null;
  answer: (sender: Leadership, name: ShardLogName, request: LogRequest) => Promise<LogAnswer>;
  assign: (assigned: AssignedShard) => void; close: () => Promise<void>; isMember: boolean;
  isQuiesced: boolean; isServing: boolean; leader: now.Leader | null;
  logOf: (name?: ShardLogName) => import("@felix/storage").SegmentLog | null;
  phase: LeadPhase | null; quiesce: () => void; report: ShardReport | null; set: ReplicaSet;
  settled: () => Promise<void>; shard: ReplicatedShard; standing: CopyStanding; stop: () => void;
  tick: (isDiskStalled: boolean) => void }>;
export type NotLeadingError = Kept<now.NotLeadingError, { isWritten: boolean;
  name: "NotLeadingError" }>;
export type ReplicaSetup = Named<now.ReplicaSetup, {
  askAbout: (shard: import("@felix/storage").ShardKey, leader: Leadership,
  log: ShardLogName) => AskReplica; later: Later; log: { error: PrivateLogLine;
  info: PrivateLogLine; warn: PrivateLogLine }; pace: now.CopyPace;
  retentionOf: (shard: import("@felix/storage").ShardKey) =>
  import("@felix/storage").RetentionPolicy; self: string; server: ShardServer;
  store: import("@felix/storage").LogStore; storeId: string }>;
export type ReplicatedShard = Named<now.ReplicatedShard, { incarnation?: number;
  kind: "cache" | "stream"; name: string; namespace: string; shard: number; tenant: string }>;
export type AcceptsReplicatedShard = Kept<ReplicatedShard, now.ReplicatedShard>;
export type ShardLeader = Named<now.ShardLeader, {
  commit: (name: ShardLogName, next: number) => Promise<void>;
  committed: (name: ShardLogName) => number; confirm: () => Promise<void>; isQuorum: boolean;
  isServing: boolean; logOf: (name: ShardLogName) => import("@felix/storage").SegmentLog;
  open: (name: ShardLogName) => Promise<import("@felix/storage").SegmentLog>;
  replicate: (name: ShardLogName, next: number) => Promise<void> }>;
export type AcceptsShardLeader = Kept<ShardLeader, now.ShardLeader>;
export type ShardServer = Named<now.ShardServer, {
  follow: (shard: ReplicatedShard, values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  hold: (shard: ReplicatedShard) => () => void; isServed: (shard: ReplicatedShard) => boolean;
  leave: (shard: ReplicatedShard) => Promise<void>;
  pause: (shard: ReplicatedShard, log: ShardLogName) => () => void;
  serve: (shard: ReplicatedShard, leader: ShardLeader) => void }>;
export type AcceptsShardServer = Kept<ShardServer, now.ShardServer>;
export type HaltedReplica = Named<now.HaltedReplica, { node: string;
  reason: "diverged" | "needs_bootstrap" }>;
export type ReportedShard = Named<now.ReportedShard, { kind: "cache" | "stream";
  report: ShardReport }>;
export type ShardReport = Named<now.ShardReport, { caughtUp: ReadonlyArray<string>;
  generation: number; halted: ReadonlyArray<HaltedReplica>; isDrained: boolean;
  leaderOffset: null | number; offsets: { [key: string]: number };
  shard: import("@felix/storage").ShardKey }>;
export type PrivateCommitting = { commit: (name: ShardLogName, next: number) => Promise<void>;
  committed: (name: ShardLogName) => number; confirm: () => Promise<void>; isQuorum: boolean };
export type PrivateCommitFailures = { not_leading: number; timed_out: number };
export type PrivateJournalLogName = "group_cursors" | "group_dead_letters";
export type PrivateJournalLeader = { keepers: { group_cursors: import("@felix/storage").LogKeeper;
  group_dead_letters: import("@felix/storage").LogKeeper };
  open: (name: PrivateJournalLogName) => Promise<import("@felix/storage").SegmentLog>;
  secureStream: (next: number) => Promise<void> };
type ModuleValues = Kept<typeof now, {
  DEFAULT_COPY_LIMITS: CopyLimits;
  backoffMs: (firstMs: number, maxMs: number, retry: number) => number;
  assignedShard: (shard: import("@felix/storage").ShardKey, assignment: AssignedCopies,
    isQuorum: boolean) => AssignedShard;
  CopiedLog: new (log: import("@felix/storage").SegmentLog, isCompacted?: boolean) => now.CopiedLog;
  CopyPace: new (limits: CopyLimits) => now.CopyPace;
  CopyCounters: new () => now.CopyCounters;
  ReplicationDriver: new (setup: DriverSetup) => now.ReplicationDriver;
  refusal: (code: RefusalCode, detail: string, expected?: number) => Refusal;
  CommitTracker: new (leader: PrivateCommitting, name: ShardLogName, later: Later,
    timeoutMs: number, failed: PrivateCommitFailures) => now.CommitTracker;
  journalLeader: (leader: ShardLeader) => PrivateJournalLeader;
  logKeeper: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogKeeper;
  labelOf: (__0: ReplicatedShard) => string;
  NotLeadingError: new (isWritten: boolean) => now.NotLeadingError;
  reportOfLost: (__0: AssignedShard, reason?: "diverged" | "needs_bootstrap") => ShardReport;
}>;
