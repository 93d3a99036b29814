// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/controlplane gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/controlplane";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type Tenant = Named<now.Tenant, any>;
type Namespace = Named<now.Namespace, any>;
type RetentionPolicy = Named<now.RetentionPolicy, (Stream)["retention"]>;
type Consistency = Named<now.Consistency, (Stream)["consistency"]>;
type Routing = Named<now.Routing, NonNullable<(Stream)["routing"]>>;
type Stream = Named<now.Stream, any>;
type Cache = Named<now.Cache, any>;
type NodeCapacity = Named<now.NodeCapacity, (NodeSpec)["capacity"]>;
type NodeSpec = Named<now.NodeSpec, (Node)["spec"]>;
type Lifecycle = Named<now.Lifecycle, (NodeStatus)["lifecycle"]>;
type NodeStatus = Named<now.NodeStatus, (Node)["status"]>;
type Node = Named<now.Node, any>;
type ShardKey = Named<now.ShardKey, any>;
type MoveReason = Named<now.MoveReason, NonNullable<(ShardAssignment)["move_reason"]>>;
type ShardAssignment = Named<now.ShardAssignment, any>;
type ReplicaReport = Kept<now.ReplicaReport, { key: ShardKey; generation: number;
  caught_up: readonly string[]; offsets: Readonly<Record<string, number>>; leader_offset?: number;
  drained: boolean; halted: Readonly<Record<string, HaltedCopy>>; reported_at_millis: number;
  settling_offset?: number; settled?: boolean; settled_next?: number }>;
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
type Credential = Kept<now.Credential, { tenant_id: string; name: string;
  permissions: readonly string[]; secret_hash: string; created_by: string;
  created_at_millis: number; rotated_at_millis?: number; previous?: { secret_hash: string;
  expires_at_millis: number } }>;
