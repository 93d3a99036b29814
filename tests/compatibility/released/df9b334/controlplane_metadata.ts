// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane/metadata";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { HaltedCopy, JoinPosition, PrivateAuthCommand, PrivateBootstrapCommand,
  PrivateNodeCommand, PrivateRefreshCommand, PrivateResourceKey,
  SigningKey } from "../55b7a79/controlplane_metadata.ts";
import type { PlacementPolicy } from "../9c3673e/controlplane_metadata.ts";
import type { PrivateCredentialCommand, PrivateSeedCommand,
  PrivateSettingCommand } from "../baf0b31/controlplane_metadata.ts";
import type { PrivateHandover } from "../f3f60c3/controlplane_metadata.ts";
import type { PrivateKafkaCommand, PrivateRestoredEntry } from
  "../8a08cea/controlplane_metadata.ts";

export type PrivateDiskSpace = { bytes: number; free_bytes: number; reserve_bytes: number };
export type PrivateRecentTails = { generation: number; newer: { atMillis: number; offset: number;
  reportedAtMillis?: number }; older: { atMillis: number; offset: number;
  reportedAtMillis?: number } };
export type PlacementInput = Named<now.PlacementInput, { assignments: ReadonlyArray<{
  abandoned_generation?: number; generation: number; joining?: string;
  joining_is_learner?: boolean; kind: "cache" | "stream"; leader: string;
  move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; pinned?: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }>; balancesReplicas?: boolean;
  caches: ReadonlyArray<{ cache: string; consistency: "Leader" | "Quorum"; display_name: string;
  incarnation?: number; max_bytes?: null | number; namespace: string; replication_factor: number;
  restored_from?: string; restoring?: true; shards: number; tenant_id: string }>;
  copiesAwait?: { cache?: string; stream?: string };
  disks?: ReadonlyMap<string, PrivateDiskSpace | null>;
  handovers?: ReadonlyMap<string, PrivateHandover>;
  impaired?: ReadonlyMap<string, "clock" | "disk">;
  joinPositions?: ReadonlyMap<string, JoinPosition>; movesLeaders?: boolean;
  nodes: ReadonlyArray<{ node_id: string; spec: { advertise_addr: string;
  capacity: { max_shards: null | number; weight: number }; client_addr?: string;
  kafka_addr?: string; labels: { [key: string]: string }; region: string; zone?: string };
  status: { features?: ReadonlyArray<string>; incarnation: number; kafka_id?: number;
  last_heartbeat_at_millis: number; lifecycle: "down" | "draining" | "left" | "live";
  registered_at_millis: number; store_id?: string } }>; nowMillis: number; paused: boolean;
  policy: PlacementPolicy; recentTails?: ReadonlyMap<string, PrivateRecentTails>;
  replicationAwaits?: { cache?: string; stream?: string }; reports: ReadonlyArray<ReplicaReport>;
  streams: ReadonlyArray<{ cleanup_policy?: "compact"; consistency: "Leader" | "Quorum";
  delivery: "AtLeastOnce" | "AtMostOnce"; durable: boolean; incarnation?: number;
  kafka_configs?: null | { [key: string]: string }; kafka_max_message_bytes?: null | number;
  kafka_timestamp_type?: "CreateTime" | "LogAppendTime" | null; kind: "Cache" | "Queue" | "Stream";
  namespace: string; original_incarnation?: number; region?: string; replication_factor: number;
  restored_from?: string; restoring?: true; retention: { max_age_seconds: null | number;
  max_size_bytes: null | number }; routing?: "jump_hash" | "modulo"; shards: number;
  stream: string; tenant_id: string }>; suspects?: { [key: string]: ReadonlyArray<string> } }>;
export type AcceptsPlacementInput = Kept<PlacementInput, now.PlacementInput>;
export type PrivateCatalogCommand = { caches: ReadonlyArray<{ cache: string;
  consistency: "Leader" | "Quorum"; display_name: string; incarnation?: number;
  max_bytes?: null | number; namespace: string; replication_factor: number; restored_from?: string;
  restoring?: true; shards: number; tenant_id: string }>; incarnation?: number;
  op: "create_resources"; streams: ReadonlyArray<{ cleanup_policy?: "compact";
  consistency: "Leader" | "Quorum"; delivery: "AtLeastOnce" | "AtMostOnce"; durable: boolean;
  incarnation?: number; kafka_configs?: null | { [key: string]: string };
  kafka_max_message_bytes?: null | number;
  kafka_timestamp_type?: "CreateTime" | "LogAppendTime" | null; kind: "Cache" | "Queue" | "Stream";
  namespace: string; original_incarnation?: number; region?: string; replication_factor: number;
  restored_from?: string; restoring?: true; retention: { max_age_seconds: null | number;
  max_size_bytes: null | number }; routing?: "jump_hash" | "modulo"; shards: number;
  stream: string; tenant_id: string }> } | { key: PrivateResourceKey & { cache: string };
  op: "delete_cache" } | { key: PrivateResourceKey & { cache: string }; op: "patch_cache";
  patch: { consistency?: "Leader" | "Quorum"; display_name?: string;
  replication_factor?: number } } | { key: PrivateResourceKey & { stream: string };
  op: "delete_stream" } | { key: PrivateResourceKey & { stream: string }; op: "patch_stream";
  patch: { consistency?: "Leader" | "Quorum"; delivery?: "AtLeastOnce" | "AtMostOnce";
  durable?: boolean; replication_factor?: number; retention?: { max_age_seconds: null | number;
  max_size_bytes: null | number } } } | { key: PrivateResourceKey;
  op: "delete_namespace" } | { namespace: { display_name: string; namespace: string;
  tenant_id: string }; op: "create_namespace" } | { op: "create_tenant"; signing_key: SigningKey;
  tenant: { display_name: string; tenant_id: string } } | { op: "delete_tenant";
  tenant_id: string };
export type PrivateAssignmentWrite = { assignment: { abandoned_generation?: number;
  joining?: string; joining_is_learner?: boolean; kind: "cache" | "stream"; leader: string;
  move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; pinned?: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }; expected_generation: null | number;
  is_anew?: boolean };
export type PrivateShardCommand = { expected_generation: number; key: { kind: "cache" | "stream";
  namespace: string; shard: number; stream: string; tenant_id: string };
  op: "delete_shard_assignment" } | { fence: number; op: "put_shard_assignments";
  writes: ReadonlyArray<PrivateAssignmentWrite> } | { holder: string;
  op: "take_placement_lease" } | { node_id: string; op: "record_replica_reports";
  reports: ReadonlyArray<{ caught_up: ReadonlyArray<string>; copy_position?: number;
  drained: boolean; generation: number; halted: { [key: string]: HaltedCopy };
  key: { kind: "cache" | "stream"; namespace: string; shard: number; stream: string;
  tenant_id: string }; leader_bytes?: number; leader_offset?: number;
  offsets: { [key: string]: number }; settled?: boolean; settled_next?: number;
  settling_offset?: number }> } | { op: "set_moves_paused"; paused: boolean };
export type PrivateRestoreCommand = { entries: ReadonlyArray<PrivateRestoredEntry>;
  op: "restore_entries" } | { generation: number; incarnation: number;
  key: { kind: "cache" | "stream"; namespace: string; stream: string; tenant_id: string };
  op: "finish_restore"; shards: ReadonlyArray<ReadonlyArray<{ node_id: string;
  store_id: string }>> } | { op: "begin_restore"; resource: { cache: string;
  consistency: "Leader" | "Quorum"; display_name: string; incarnation?: number;
  max_bytes?: null | number; namespace: string; replication_factor: number; restored_from?: string;
  restoring?: true; shards: number; tenant_id: string } | { cleanup_policy?: "compact";
  consistency: "Leader" | "Quorum"; delivery: "AtLeastOnce" | "AtMostOnce"; durable: boolean;
  incarnation?: number; kafka_configs?: null | { [key: string]: string };
  kafka_max_message_bytes?: null | number;
  kafka_timestamp_type?: "CreateTime" | "LogAppendTime" | null; kind: "Cache" | "Queue" | "Stream";
  namespace: string; original_incarnation?: number; region?: string; replication_factor: number;
  restored_from?: string; restoring?: true; retention: { max_age_seconds: null | number;
  max_size_bytes: null | number }; routing?: "jump_hash" | "modulo"; shards: number;
  stream: string; tenant_id: string } };
export type Command = Grown<now.Command,
  PrivateAuthCommand | PrivateBootstrapCommand | PrivateCatalogCommand | PrivateCredentialCommand |
  PrivateKafkaCommand | PrivateNodeCommand | PrivateRefreshCommand | PrivateRestoreCommand |
  PrivateSeedCommand | PrivateSettingCommand | PrivateShardCommand>;
export type AcceptsCommand = Kept<Command, now.Command>;
export type Cache = Named<now.Cache, { cache: string; consistency: "Leader" | "Quorum";
  display_name: string; incarnation?: number; max_bytes?: null | number; namespace: string;
  replication_factor: number; restored_from?: string; restoring?: true; shards: number;
  tenant_id: string }>;
export type AcceptsCache = Kept<Cache, now.Cache>;
export type ShardAssignment = Named<now.ShardAssignment, { abandoned_generation?: number;
  generation: number; joining?: string; joining_is_learner?: boolean; kind: "cache" | "stream";
  leader: string; move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; pinned?: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }>;
export type AcceptsShardAssignment = Kept<ShardAssignment, now.ShardAssignment>;
export type ReplicaReport = Named<now.ReplicaReport, { caught_up: ReadonlyArray<string>;
  copy_position?: number; drained: boolean; generation: number;
  halted: { [key: string]: HaltedCopy }; key: { kind: "cache" | "stream"; namespace: string;
  shard: number; stream: string; tenant_id: string }; leader_bytes?: number;
  leader_offset?: number; offsets: { [key: string]: number }; reported_at_millis: number;
  settled?: boolean; settled_next?: number; settling_offset?: number }>;
export type AcceptsReplicaReport = Kept<ReplicaReport, now.ReplicaReport>;
type ModuleValues = Kept<typeof now, {
  trackJoins: (before: ReadonlyMap<string, JoinPosition>, input: { assignments: ReadonlyArray<{
    abandoned_generation?: number; generation: number; joining?: string;
    joining_is_learner?: boolean; kind: "cache" | "stream"; leader: string;
    move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
    move_started_at_millis?: number; namespace: string; pinned?: string; replacing?: string;
    replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
    stores?: { [key: string]: string }; stream: string; successor?: string;
    successor_is_learner?: boolean; tenant_id: string }>; nowMillis: number;
    reports: ReadonlyArray<ReplicaReport> }) => Map<string, JoinPosition>;
  plan: (input: PlacementInput) => Array<Unexported<"PlannedStep">>;
  encodeCommand: (command: Command) => Uint8Array<ArrayBufferLike>;
}>;
