// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AssignedShard, DriverSetup, PrivateOnAnswer, PrivateOnError,
  ShardLeader } from "../f3f60c3/broker_replication.ts";
import type { FollowerStatus, LogAnswer, LogRequest, PrivateJournalLeader,
  ReplicaStatus } from "../8a08cea/broker_replication.ts";
import type { HaltedReplica, KnownLease, LeadPhase, Leadership, PrivateJournalLogName, ReplicaSet,
  ReplicatedShard, ShardLogName } from "../baf0b31/broker_replication.ts";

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
export type ReportedShard = Named<now.ReportedShard, { kind: "cache" | "stream";
  report: ShardReport }>;
export type ShardReport = Named<now.ShardReport, { caughtUp: ReadonlyArray<string>;
  generation: number; halted: ReadonlyArray<HaltedReplica>; isAwaited?: true; isDrained: boolean;
  leaderBytes?: number; leaderOffset: null | number; offsets: { [key: string]: number };
  shard: import("@felix/storage").ShardKey }>;
export type PrivateKeptJournal = { keepers: { group_cursors: import("@felix/storage").LogCommitter;
  group_dead_letters: import("@felix/storage").LogCommitter };
  open: (name: PrivateJournalLogName) => Promise<import("@felix/storage").SegmentLog>;
  secureStream: (next: number) => Promise<void> };
type ModuleValues = Kept<typeof now, {
  ReplicationDriver: new (setup: DriverSetup) => now.ReplicationDriver;
  journalLeader: (leader: ShardLeader) => PrivateJournalLeader & PrivateKeptJournal;
  reportOfLost: (__0: AssignedShard, reason?: "diverged" | "needs_bootstrap") => ShardReport;
}>;
