// The door to the rules by which brokers keep copies of a shard.

export { assignedShard } from "./assigned_shard.ts";
export type { AssignedCopies, AssignedShard } from "./assigned_shard.ts";
export { CopiedLog } from "./copied_log.ts";
export { CopyPace, DEFAULT_COPY_LIMITS } from "./copy_pace.ts";
export type { CopyLimits } from "./copy_pace.ts";
export { CopyCounters } from "./copy_counters.ts";
export { ReplicationDriver } from "./driver.ts";
export type { DriverSetup, FollowerStanding } from "./driver.ts";
export type { AskReplica, Later } from "./environment.ts";
export type { FollowerState } from "./lead_log.ts";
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
export type { ReplicaSet } from "./rules/judge_sender.ts";
export type { CopySetup, CopyStanding, LeadPhase, OpenCopy } from "./shard_copy.ts";
export { NotLeadingError } from "./replica_setup.ts";
export { ShardReplica } from "./shard_replica.ts";
export type { LeadState, ReplicaSetup } from "./replica_setup.ts";
export { joinReports, reportOfLost } from "./shard_report.ts";
export type { HaltedReplica, ShardReport } from "./shard_report.ts";
