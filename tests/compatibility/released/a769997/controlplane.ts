// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type Tenant = Kept<now.Tenant, { tenant_id: string; display_name: string }>;
export type Namespace = Kept<now.Namespace, { tenant_id: string; namespace: string;
  display_name: string }>;
export type RetentionPolicy = Kept<now.RetentionPolicy, { max_age_seconds: number | null;
  max_size_bytes: number | null }>;
export type Consistency = Grown<now.Consistency, "Leader" | "Quorum">;
export type Routing = Grown<now.Routing, "modulo" | "jump_hash">;
export type Stream = Kept<now.Stream, { tenant_id: string; namespace: string; stream: string;
  kind: "Stream" | "Queue" | "Cache"; shards: number; replication_factor: number;
  retention: RetentionPolicy; consistency: Consistency; delivery: "AtMostOnce" | "AtLeastOnce";
  durable: boolean; region?: string; routing?: Routing }>;
export type Cache = Kept<now.Cache, { tenant_id: string; namespace: string; cache: string;
  display_name: string; shards: number; replication_factor: number; consistency: Consistency }>;
export type NodeCapacity = Kept<now.NodeCapacity, { max_shards: number | null; weight: number }>;
export type NodeSpec = Kept<now.NodeSpec, { advertise_addr: string; client_addr?: string;
  kafka_addr?: string; region: string; zone?: string; labels: Readonly<Record<string, string>>;
  capacity: NodeCapacity }>;
export type Lifecycle = Grown<now.Lifecycle, "live" | "draining" | "down" | "left">;
export type NodeStatus = Kept<now.NodeStatus, { lifecycle: Lifecycle;
  last_heartbeat_at_millis: number; registered_at_millis: number; incarnation: number;
  features?: readonly string[]; store_id?: string }>;
export type Node = Kept<now.Node, { node_id: string; spec: NodeSpec; status: NodeStatus }>;
export type ShardKey = Kept<now.ShardKey, { tenant_id: string; namespace: string; stream: string;
  shard: number; kind: "stream" | "cache" }>;
export type MoveReason = Grown<now.MoveReason,
  "drain" | "balance" | "operator" | "replace" | "restore">;
export type ShardAssignment = Kept<now.ShardAssignment, ShardKey & { leader: string;
  replicas: readonly string[]; generation: number; state: "assigning" | "active" | "draining";
  successor?: string; successor_is_learner?: boolean; joining?: string; replacing?: string;
  move_started_at_millis?: number; move_reason?: MoveReason }>;
export type ReplicaReport = Kept<now.ReplicaReport, { key: ShardKey; generation: number;
  caught_up: readonly string[]; offsets: Readonly<Record<string, number>>; leader_offset?: number;
  drained: boolean; halted: Readonly<Record<string, HaltedCopy>>; reported_at_millis: number;
  settling_offset?: number; settled?: boolean }>;
export type HaltedCopy = Kept<now.HaltedCopy, { reason: "diverged" | "needs_bootstrap";
  generation: number; since_millis: number }>;
export type SigningKey = Kept<now.SigningKey, { kid: string; private_key: string;
  public_key: string }>;
export type IdpIssuer = Kept<now.IdpIssuer, { issuer: string; audiences: readonly string[];
  discovery_url: string | null; jwks_url: string | null; claim_mappings: { subject_claim: string;
  groups_claim: string | null } }>;
export type Policy = Kept<now.Policy, { subject: string; object: string; action: string }>;
export type Grouping = Kept<now.Grouping, { user: string; role: string }>;
export type Narrowing = Kept<now.Narrowing, { requested?: readonly string[];
  resources?: readonly string[]; permissions?: readonly string[]; audience?: string;
  may_act?: string }>;
export type RefreshToken = Kept<now.RefreshToken, { tenant_id: string; family_id: string;
  principal_id: string; groups: readonly string[]; token_id: string; secret_hash: string;
  issued_at_secs: number; expires_at_secs: number; narrowing: Narrowing | null;
  previous?: { token_id: string; secret_hash: string; spent_at_millis: number } }>;
