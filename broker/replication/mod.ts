// Entry point of replication, for the rest of the broker and for its simulation.

export { backoffMs } from "./backoff.ts";
export { assignedShard } from "./assigned_shard.ts";
export type { AssignedCopies, AssignedShard } from "./assigned_shard.ts";
export { CopiedLog } from "./replica_log.ts";
export { CopyPace, DEFAULT_COPY_LIMITS } from "./replication_throttle.ts";
export type { CopyLimits } from "./replication_throttle.ts";
export { CopyCounters } from "./replication_counters.ts";
export { ReplicationDriver } from "./driver.ts";
export type { DriverSetup, FollowerStanding, KnownLease } from "./driver.ts";
export type { AskReplica, Later } from "./environment.ts";
export type { FollowerState } from "./log_shipper.ts";
export type {
  CopiedBatch,
  Leadership,
  LogAnswer,
  LogRequest,
  OwnLogName,
  Refusal,
  RefusalCode,
  ShardLogName,
} from "./messages.ts";
export { refusal } from "./messages.ts";
export type { ReplicaSet } from "./rules/check_sender.ts";
export { CommitTracker, journalLeader, logKeeper } from "./commit_tracker.ts";
export type { Leader, LeadState } from "./leader.ts";
export type { CopyStanding, LeadPhase, Replica } from "./replica.ts";
export { labelOf, NotLeadingError } from "./replica_setup.ts";
export type { ReplicaSetup, ReplicatedShard, ShardLeader, ShardServer } from "./replica_setup.ts";
export { reportOfLost } from "./shard_report.ts";
export type { HaltedReplica, ReportedShard, ShardReport } from "./shard_report.ts";
