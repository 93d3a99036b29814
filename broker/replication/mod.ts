// Entry point of replication, for the rest of the broker and for its simulation.

export { backoffMs } from "./backoff.ts";
export { assignedShard } from "./assigned_shard.ts";
export type { AssignedShard, ShardAssignment } from "./assigned_shard.ts";
export { ReplicaLog } from "./replica_log.ts";
export { DEFAULT_REPLICATION_LIMITS, ReplicationThrottle } from "./replication_throttle.ts";
export type { ReplicationLimits } from "./replication_throttle.ts";
export { ReplicationCounters } from "./replication_counters.ts";
export { ReplicationDriver } from "./driver.ts";
export type { DriverSetup, FollowerStatus, KnownLease } from "./driver.ts";
export type { AskReplica, Clocks, Later } from "./environment.ts";
export type { FollowerState } from "./leading/log_shipper.ts";
export type {
  Leadership,
  LogAnswer,
  LogRequest,
  OwnLogName,
  RefusalCode,
  ReplicationBatch,
  ReplicationRefusal,
  ShardLogName,
} from "./messages.ts";
export { refusal } from "./messages.ts";
export type { ReplicaSet } from "./rules/check_sender.ts";
export { CommitTracker, journalLeader, logCommitter } from "./leading/commit_tracker.ts";
export type { Leader, LeadState } from "./leading/leader.ts";
export type { LeadPhase, Replica, ReplicaStatus } from "./replica.ts";
export { labelOf, NotLeadingError } from "./replica_setup.ts";
export type { ReplicaSetup, ReplicatedShard, ShardLeader, ShardServer } from "./replica_setup.ts";
export { reportOfLost } from "./shard_report.ts";
export type { HaltedReplica, ReportedShard, ShardReport } from "./shard_report.ts";

/** @deprecated Use `ReplicaLog`. */
export { ReplicaLog as CopiedLog } from "./replica_log.ts";
/** @deprecated Use `ReplicationBatch`. */
export type { ReplicationBatch as CopiedBatch } from "./messages.ts";
/** @deprecated Use `ReplicationCounters`. */
export { ReplicationCounters as CopyCounters } from "./replication_counters.ts";
/** @deprecated Use `ReplicationLimits`. */
export type { ReplicationLimits as CopyLimits } from "./replication_throttle.ts";
/** @deprecated Use `DEFAULT_REPLICATION_LIMITS`. */
export { DEFAULT_REPLICATION_LIMITS as DEFAULT_COPY_LIMITS } from "./replication_throttle.ts";
/** @deprecated Use `ReplicationThrottle`. */
export { ReplicationThrottle as CopyPace } from "./replication_throttle.ts";
/** @deprecated Use `ReplicaStatus`. */
export type { ReplicaStatus as CopyStanding } from "./replica.ts";
/** @deprecated Use `FollowerStatus`. */
export type { FollowerStatus as FollowerStanding } from "./driver.ts";
/** @deprecated Use `logCommitter`. */
export { logCommitter as logKeeper } from "./leading/commit_tracker.ts";

/** @deprecated Use `ReplicationRefusal`. */
export type { ReplicationRefusal as Refusal } from "./messages.ts";
/** @deprecated Use `ShardAssignment`. */
export type { ShardAssignment as AssignedCopies } from "./assigned_shard.ts";
