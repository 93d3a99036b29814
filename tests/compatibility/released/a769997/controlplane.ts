// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/controlplane gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/controlplane";
import type { Grown, Kept, Named } from "../../kept.ts";

type Tenant = Kept<now.Tenant, { tenant_id: string; display_name: string }>;
type Namespace = Kept<now.Namespace, { tenant_id: string; namespace: string;
  display_name: string }>;
type RetentionPolicy = Kept<now.RetentionPolicy, { max_age_seconds: number | null;
  max_size_bytes: number | null }>;
type Consistency = Grown<now.Consistency, "Leader" | "Quorum">;
type Routing = Grown<now.Routing, "modulo" | "jump_hash">;
type Stream = Kept<now.Stream, { tenant_id: string; namespace: string; stream: string;
  kind: "Stream" | "Queue" | "Cache"; shards: number; replication_factor: number;
  retention: RetentionPolicy; consistency: Consistency; delivery: "AtMostOnce" | "AtLeastOnce";
  durable: boolean; region?: string; routing?: Routing }>;
type Cache = Kept<now.Cache, { tenant_id: string; namespace: string; cache: string;
  display_name: string; shards: number; replication_factor: number; consistency: Consistency }>;
type NodeCapacity = Kept<now.NodeCapacity, { max_shards: number | null; weight: number }>;
type NodeSpec = Kept<now.NodeSpec, { advertise_addr: string; client_addr?: string;
  kafka_addr?: string; region: string; zone?: string; labels: Readonly<Record<string, string>>;
  capacity: NodeCapacity }>;
type Lifecycle = Grown<now.Lifecycle, "live" | "draining" | "down" | "left">;
type NodeStatus = Kept<now.NodeStatus, { lifecycle: Lifecycle; last_heartbeat_at_millis: number;
  registered_at_millis: number; incarnation: number; features?: readonly string[];
  store_id?: string }>;
type Node = Kept<now.Node, { node_id: string; spec: NodeSpec; status: NodeStatus }>;
type ShardKey = Kept<now.ShardKey, { tenant_id: string; namespace: string; stream: string;
  shard: number; kind: "stream" | "cache" }>;
type MoveReason = Grown<now.MoveReason, "drain" | "balance" | "operator" | "replace" | "restore">;
type ShardAssignment = Kept<now.ShardAssignment, ShardKey & { leader: string;
  replicas: readonly string[]; generation: number; state: "assigning" | "active" | "draining";
  successor?: string; successor_is_learner?: boolean; joining?: string; replacing?: string;
  move_started_at_millis?: number; move_reason?: MoveReason }>;
type ReplicaReport = Kept<now.ReplicaReport, { key: ShardKey; generation: number;
  caught_up: readonly string[]; offsets: Readonly<Record<string, number>>; leader_offset?: number;
  drained: boolean; halted: Readonly<Record<string, HaltedCopy>>; reported_at_millis: number;
  settling_offset?: number; settled?: boolean }>;
type HaltedCopy = Kept<now.HaltedCopy, { reason: "diverged" | "needs_bootstrap";
  generation: number; since_millis: number }>;
type SigningKey = Kept<now.SigningKey, { kid: string; private_key: string; public_key: string }>;
type IdpIssuer = Kept<now.IdpIssuer, { issuer: string; audiences: readonly string[];
  discovery_url: string | null; jwks_url: string | null; claim_mappings: { subject_claim: string;
  groups_claim: string | null } }>;
type Policy = Kept<now.Policy, { subject: string; object: string; action: string }>;
type Grouping = Kept<now.Grouping, { user: string; role: string }>;
type Narrowing = Kept<now.Narrowing, { requested?: readonly string[];
  resources?: readonly string[]; permissions?: readonly string[]; audience?: string;
  may_act?: string }>;
type RefreshToken = Kept<now.RefreshToken, { tenant_id: string; family_id: string;
  principal_id: string; groups: readonly string[]; token_id: string; secret_hash: string;
  issued_at_secs: number; expires_at_secs: number; narrowing: Narrowing | null;
  previous?: { token_id: string; secret_hash: string; spent_at_millis: number } }>;
