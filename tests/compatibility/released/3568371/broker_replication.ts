// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/replication";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AskReplica, AssignedShard } from "../f3f60c3/broker_replication.ts";
import type { Clocks } from "../8a08cea/broker_replication.ts";
import type { Later, Leadership, PrivateLogLine, ReplicatedShard,
  ShardLogName } from "../baf0b31/broker_replication.ts";
import type { ReplicationDriver, ShardServer } from "../df9b334/broker_replication.ts";

export type DriverSetup = Named<now.DriverSetup, {
  askAbout: (shard: import("@felix/storage").ShardKey, leader: Leadership,
  log: ShardLogName) => AskReplica; assignmentOf: (shard: ReplicatedShard) => AssignedShard | null;
  clocks?: Clocks; connectionsTo?: (node: string) => number; later: Later;
  log: { error: PrivateLogLine; info: PrivateLogLine; warn: PrivateLogLine };
  onChange?: () => void; pace: now.ReplicationThrottle;
  retentionOf: (shard: import("@felix/storage").ShardKey) =>
  import("@felix/storage").RetentionPolicy; self: string; server: ShardServer;
  store: import("@felix/storage").LogStore; storeId: string; usesReadLeases?: boolean }>;
export type AcceptsDriverSetup = Kept<DriverSetup, now.DriverSetup>;
export type ReplicaSetup = Named<now.ReplicaSetup, {
  askAbout: (shard: import("@felix/storage").ShardKey, leader: Leadership,
  log: ShardLogName) => AskReplica; clocks?: Clocks; connectionsTo?: (node: string) => number;
  later: Later; log: { error: PrivateLogLine; info: PrivateLogLine; warn: PrivateLogLine };
  pace: now.ReplicationThrottle; retentionOf: (shard: import("@felix/storage").ShardKey) =>
  import("@felix/storage").RetentionPolicy; self: string; server: ShardServer;
  store: import("@felix/storage").LogStore; storeId: string; usesReadLeases?: boolean }>;
type ModuleValues = Kept<typeof now, {
  ReplicationDriver: new (setup: DriverSetup) => now.ReplicationDriver;
}>;
