// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AskReplica, AssignedShard, CommitTracker } from "../f3f60c3/broker_replication.ts";
import type { Clocks, LeadState, PrivateConfirmedReads, PrivateJournalLeader, PrivateStartedLog,
  ReplicationLimits } from "../8a08cea/broker_replication.ts";
import type { Later, Leadership, PrivateCommitFailures, PrivateLapsedLease, PrivateLogLine,
  ReplicaSet, ReplicatedShard, ShardLogName } from "../baf0b31/broker_replication.ts";
import type { PrivateKeptJournal, ReplicationDriver } from "../9c3673e/broker_replication.ts";

export type ReplicationThrottle = Kept<now.ReplicationThrottle, {
  batchBytes?: ((node: string) => number) | undefined; begin: () => (() => void) | null;
  opening: Unexported<"Semaphore">; rebuilding: number; recent: Unexported<"RecentTotal">;
  restMs: (bytes: number, isRebuilt: boolean) => number; settling: Unexported<"Semaphore"> }>;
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
  shippers: Array<Unexported<"LogShipper">>; state: LeadState; tick: () => void;
  whenCommitted: (name: ShardLogName, next: number, done: (failure: Error | null) => void) => void;
  witness: () => () => boolean }>;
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
export type CopyPace = Kept<now.CopyPace, { batchBytes?: ((node: string) => number) | undefined;
  begin: () => (() => void) | null; opening: Unexported<"Semaphore">; rebuilding: number;
  recent: Unexported<"RecentTotal">; restMs: (bytes: number, isRebuilt: boolean) => number;
  settling: Unexported<"Semaphore"> }>;
export type PrivateCommitting = { commit: (name: ShardLogName, next: number) => Promise<void>;
  committed: (name: ShardLogName) => number; confirm: () => Promise<void>;
  holdsReadLease?: () => boolean; isQuorum: boolean } & {
  replicate?: (name: ShardLogName, next: number) => Promise<void>;
  replicated?: (name: ShardLogName) => number;
  whenCommitted?: (name: ShardLogName, next: number,
  done: (failure: Error | null) => void) => void;
  witness?: () => () => boolean } & {
  isInTransit?: (name: ShardLogName, isReceiving: (node: string) => boolean) => boolean };
type ModuleValues = Kept<typeof now, {
  ReplicationThrottle: new (limits: ReplicationLimits, later?: Later,
    batchBytes?: (node: string) => number) => now.ReplicationThrottle;
  ReplicationDriver: new (setup: DriverSetup) => now.ReplicationDriver;
  CommitTracker: new (leader: PrivateCommitting, name: ShardLogName, later: Later,
    timeoutMs: number, failed: PrivateCommitFailures, reads?: PrivateConfirmedReads,
    isReceiving?: (node: string) => boolean, onExtended?: () => void) => now.CommitTracker;
  journalLeader: (leader: ShardLeader) => PrivateJournalLeader & PrivateKeptJournal;
  logCommitter: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogCommitter;
  CopyPace: new (limits: ReplicationLimits, later?: Later,
    batchBytes?: (node: string) => number) => now.ReplicationThrottle;
  logKeeper: (leader: ShardLeader, name: ShardLogName) => import("@felix/storage").LogCommitter;
}>;
