// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane/metadata";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { HaltedCopy, JoinPosition, PlacementPolicy, PrivateAuthCommand,
  PrivateBootstrapCommand, PrivateCatalogCommand, PrivateNodeCommand, PrivateRefreshCommand,
  ReplicaReport, SigningKey } from "../55b7a79/controlplane_metadata.ts";

export type PlacementInput = Named<now.PlacementInput, { assignments: ReadonlyArray<{
  abandoned_generation?: number; generation: number; joining?: string;
  joining_is_learner?: boolean; kind: "cache" | "stream"; leader: string;
  move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }>; caches: ReadonlyArray<{ cache: string;
  consistency: "Leader" | "Quorum"; display_name: string; incarnation?: number; namespace: string;
  replication_factor: number; shards: number; tenant_id: string }>; copiesAwait?: { cache?: string;
  stream?: string }; joinPositions?: ReadonlyMap<string, JoinPosition>; movesLeaders?: boolean;
  nodes: ReadonlyArray<{ node_id: string; spec: { advertise_addr: string;
  capacity: { max_shards: null | number; weight: number }; client_addr?: string;
  kafka_addr?: string; labels: { [key: string]: string }; region: string; zone?: string };
  status: { features?: ReadonlyArray<string>; incarnation: number;
  last_heartbeat_at_millis: number; lifecycle: "down" | "draining" | "left" | "live";
  registered_at_millis: number; store_id?: string } }>; nowMillis: number; paused: boolean;
  policy: PlacementPolicy; reports: ReadonlyArray<ReplicaReport>;
  streams: ReadonlyArray<{ consistency: "Leader" | "Quorum";
  delivery: "AtLeastOnce" | "AtMostOnce"; durable: boolean; incarnation?: number;
  kind: "Cache" | "Queue" | "Stream"; namespace: string; region?: string;
  replication_factor: number; retention: { max_age_seconds: null | number;
  max_size_bytes: null | number }; routing?: "jump_hash" | "modulo"; shards: number;
  stream: string; tenant_id: string }>; suspects?: { [key: string]: ReadonlyArray<string> } }>;
export type AcceptsPlacementInput = Kept<PlacementInput, now.PlacementInput>;
export type PrivateAssignmentWrite = { assignment: { abandoned_generation?: number;
  joining?: string; joining_is_learner?: boolean; kind: "cache" | "stream"; leader: string;
  move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }; expected_generation: null | number;
  is_anew?: boolean };
export type PrivateShardCommand = { expected_generation: number; key: { kind: "cache" | "stream";
  namespace: string; shard: number; stream: string; tenant_id: string };
  op: "delete_shard_assignment" } | { fence: number; op: "put_shard_assignments";
  writes: ReadonlyArray<PrivateAssignmentWrite> } | { holder: string;
  op: "take_placement_lease" } | { node_id: string; op: "record_replica_reports";
  reports: ReadonlyArray<{ caught_up: ReadonlyArray<string>; drained: boolean; generation: number;
  halted: { [key: string]: HaltedCopy }; key: { kind: "cache" | "stream"; namespace: string;
  shard: number; stream: string; tenant_id: string }; leader_offset?: number;
  offsets: { [key: string]: number }; settled?: boolean; settled_next?: number;
  settling_offset?: number }> } | { op: "set_moves_paused"; paused: boolean };
export type PrivateNewCredential = { created_by: string; name: string;
  permissions: ReadonlyArray<string>; secret_hash: string; tenant_id: string };
export type PrivateCredentialCommand = ({ name: string;
  tenant_id: string } & { scopes: ReadonlyArray<string> } & { grace_secs: number;
  op: "rotate_credential"; secret_hash: string }) | ({ name: string;
  tenant_id: string } & { scopes: ReadonlyArray<string> } & {
  op: "create_credential" } & PrivateNewCredential) | ({ name: string;
  tenant_id: string } & { scopes: ReadonlyArray<string> } & { op: "delete_credential" });
export type PrivateBridge = { destination: string; source: string };
export type PrivateSettingCommand = { bridge: PrivateBridge; exists: boolean;
  initial: ReadonlyArray<PrivateBridge>; op: "set_region_bridge" } | { name: string;
  op: "set_cluster_setting"; value: null | number };
export type PrivateSeedCommand = { credentials: ReadonlyArray<{ name: string;
  permissions: ReadonlyArray<string>; secret_hash: string }>; namespace: string;
  op: "seed_cluster"; signing_key: SigningKey; tenant_id: string };
export type Command = Grown<now.Command,
  PrivateAuthCommand | PrivateBootstrapCommand | PrivateCatalogCommand | PrivateCredentialCommand |
  PrivateNodeCommand | PrivateRefreshCommand | PrivateSeedCommand | PrivateSettingCommand |
  PrivateShardCommand>;
export type AcceptsCommand = Kept<Command, now.Command>;
export type ShardAssignment = Named<now.ShardAssignment, { abandoned_generation?: number;
  generation: number; joining?: string; joining_is_learner?: boolean; kind: "cache" | "stream";
  leader: string; move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }>;
export type AcceptsShardAssignment = Kept<ShardAssignment, now.ShardAssignment>;
export type Credential = Named<now.Credential, { created_at_millis: number; created_by: string;
  name: string; permissions: ReadonlyArray<string>; previous?: { expires_at_millis: number;
  secret_hash: string }; rotated_at_millis?: number; secret_hash: string; tenant_id: string }>;
type ModuleValues = Kept<typeof now, {
  trackJoins: (before: ReadonlyMap<string, JoinPosition>, input: { assignments: ReadonlyArray<{
    abandoned_generation?: number; generation: number; joining?: string;
    joining_is_learner?: boolean; kind: "cache" | "stream"; leader: string;
    move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
    move_started_at_millis?: number; namespace: string; replacing?: string;
    replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
    stores?: { [key: string]: string }; stream: string; successor?: string;
    successor_is_learner?: boolean; tenant_id: string }>; nowMillis: number;
    reports: ReadonlyArray<ReplicaReport> }) => Map<string, JoinPosition>;
  plan: (input: PlacementInput) => Array<Unexported<"PlannedStep">>;
  encodeCommand: (command: Command) => Uint8Array<ArrayBufferLike>;
}>;
