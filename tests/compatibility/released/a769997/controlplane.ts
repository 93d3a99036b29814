// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type Tenant = Kept<now.Tenant, { display_name: string; tenant_id: string }>;
export type Namespace = Kept<now.Namespace, { display_name: string; namespace: string;
  tenant_id: string }>;
export type RetentionPolicy = Kept<now.RetentionPolicy, { max_age_seconds: null | number;
  max_size_bytes: null | number }>;
export type Consistency = Grown<now.Consistency, "Leader" | "Quorum">;
export type Routing = Grown<now.Routing, "jump_hash" | "modulo">;
export type Stream = Kept<now.Stream, { consistency: Consistency;
  delivery: "AtLeastOnce" | "AtMostOnce"; durable: boolean; kind: "Cache" | "Queue" | "Stream";
  namespace: string; region?: string; replication_factor: number; retention: RetentionPolicy;
  routing?: Routing; shards: number; stream: string; tenant_id: string }>;
export type Cache = Kept<now.Cache, { cache: string; consistency: Consistency;
  display_name: string; namespace: string; replication_factor: number; shards: number;
  tenant_id: string }>;
export type NodeCapacity = Kept<now.NodeCapacity, { max_shards: null | number; weight: number }>;
export type NodeSpec = Kept<now.NodeSpec, { advertise_addr: string; capacity: NodeCapacity;
  client_addr?: string; kafka_addr?: string; labels: { [key: string]: string }; region: string;
  zone?: string }>;
export type Lifecycle = Grown<now.Lifecycle, "down" | "draining" | "left" | "live">;
export type NodeStatus = Kept<now.NodeStatus, { features?: ReadonlyArray<string>;
  incarnation: number; last_heartbeat_at_millis: number; lifecycle: Lifecycle;
  registered_at_millis: number; store_id?: string }>;
export type Node = Kept<now.Node, { node_id: string; spec: NodeSpec; status: NodeStatus }>;
export type ShardKey = Kept<now.ShardKey, { kind: "cache" | "stream"; namespace: string;
  shard: number; stream: string; tenant_id: string }>;
export type MoveReason = Grown<now.MoveReason,
  "balance" | "drain" | "operator" | "replace" | "restore">;
export type ShardAssignment = Kept<now.ShardAssignment, { generation: number; joining?: string;
  kind: "cache" | "stream"; leader: string; move_reason?: MoveReason;
  move_started_at_millis?: number; namespace: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stream: string; successor?: string; successor_is_learner?: boolean; tenant_id: string }>;
export type ReplicaReport = Kept<now.ReplicaReport, { caught_up: ReadonlyArray<string>;
  drained: boolean; generation: number; halted: { [key: string]: HaltedCopy }; key: ShardKey;
  leader_offset?: number; offsets: { [key: string]: number }; reported_at_millis: number;
  settled?: boolean; settling_offset?: number }>;
export type HaltedCopy = Kept<now.HaltedCopy, { generation: number;
  reason: "diverged" | "needs_bootstrap"; since_millis: number }>;
export type SigningKey = Kept<now.SigningKey, { kid: string; private_key: string;
  public_key: string }>;
export type IdpIssuer = Kept<now.IdpIssuer, { audiences: ReadonlyArray<string>;
  claim_mappings: { groups_claim: null | string; subject_claim: string };
  discovery_url: null | string; issuer: string; jwks_url: null | string }>;
export type Policy = Kept<now.Policy, { action: string; object: string; subject: string }>;
export type Grouping = Kept<now.Grouping, { role: string; user: string }>;
export type Narrowing = Kept<now.Narrowing, { audience?: string; may_act?: string;
  permissions?: ReadonlyArray<string>; requested?: ReadonlyArray<string>;
  resources?: ReadonlyArray<string> }>;
export type RefreshToken = Kept<now.RefreshToken, { expires_at_secs: number; family_id: string;
  groups: ReadonlyArray<string>; issued_at_secs: number; narrowing: Narrowing | null;
  previous?: { secret_hash: string; spent_at_millis: number; token_id: string };
  principal_id: string; secret_hash: string; tenant_id: string; token_id: string }>;
