// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane/metadata";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type JoinPosition = Named<now.JoinPosition, { generation: number; offset: number;
  since_millis: number }>;
export type PlacementInput = Named<now.PlacementInput, { streams: readonly Stream[];
  caches: readonly Cache[]; nodes: readonly Node[]; assignments: readonly ShardAssignment[];
  reports: readonly ReplicaReport[]; policy: PlacementPolicy; paused: boolean;
  copiesAwait?: { stream?: string; cache?: string }; movesLeaders?: boolean; nowMillis: number;
  suspects?: Readonly<Record<string, readonly string[]>>;
  joinPositions?: ReadonlyMap<string, JoinPosition> }>;
export type PlacementPolicy = Named<now.PlacementPolicy, { heartbeatIntervalMs: number;
  expiryTimeoutMs: number; regrantMarginMs: number; bridges: readonly any[];
  maxConcurrentMoves: number; maxMovesPerNode: number; fenceMaxLagRecords: number;
  moveTimeoutMs: number; restoreAfterMs: number; restoreStallMs: number;
  promoteRequireReport: boolean }>;
export type Command = Grown<now.Command, any | any | any | any | any | any | any | any | any>;
export type MetadataMachine = Kept<now.MetadataMachine, { level: number; state: any;
  apply: (command: Uint8Array, context: import("@felix/raft").CommandContext) => Uint8Array;
  watch: (listener: () => void) => () => void; save: () => Iterable<Uint8Array>;
  restore: (bytes: Uint8Array) => void }>;
export type Tenant = Named<now.Tenant, any>;
export type Namespace = Named<now.Namespace, any>;
export type RetentionPolicy = Named<now.RetentionPolicy, (Stream)["retention"]>;
export type Consistency = Named<now.Consistency, (Stream)["consistency"]>;
export type Routing = Named<now.Routing, NonNullable<(Stream)["routing"]>>;
export type Stream = Named<now.Stream, any>;
export type Cache = Named<now.Cache, any>;
export type NodeCapacity = Named<now.NodeCapacity, (NodeSpec)["capacity"]>;
export type NodeSpec = Named<now.NodeSpec, (Node)["spec"]>;
export type Lifecycle = Named<now.Lifecycle, (NodeStatus)["lifecycle"]>;
export type NodeStatus = Named<now.NodeStatus, (Node)["status"]>;
export type Node = Named<now.Node, any>;
export type ShardKey = Named<now.ShardKey, any>;
export type MoveReason = Named<now.MoveReason, NonNullable<(ShardAssignment)["move_reason"]>>;
export type ShardAssignment = Named<now.ShardAssignment, any>;
export type ReplicaReport = Named<now.ReplicaReport, { key: ShardKey; generation: number;
  caught_up: readonly string[]; offsets: Readonly<Record<string, number>>; leader_offset?: number;
  drained: boolean; halted: Readonly<Record<string, HaltedCopy>>; reported_at_millis: number;
  settling_offset?: number; settled?: boolean; settled_next?: number }>;
export type HaltedCopy = Named<now.HaltedCopy, { reason: "diverged" | "needs_bootstrap";
  generation: number; since_millis: number }>;
export type SigningKey = Named<now.SigningKey, { kid: string; private_key: string;
  public_key: string }>;
export type IdpIssuer = Named<now.IdpIssuer, { issuer: string; audiences: readonly string[];
  discovery_url: string | null; jwks_url: string | null; claim_mappings: { subject_claim: string;
  groups_claim: string | null } }>;
export type Policy = Named<now.Policy, { subject: string; object: string; action: string }>;
export type Grouping = Named<now.Grouping, { user: string; role: string }>;
export type Narrowing = Named<now.Narrowing, { requested?: readonly string[];
  resources?: readonly string[]; permissions?: readonly string[]; audience?: string;
  may_act?: string }>;
export type RefreshToken = Named<now.RefreshToken, { tenant_id: string; family_id: string;
  principal_id: string; groups: readonly string[]; token_id: string; secret_hash: string;
  issued_at_secs: number; expires_at_secs: number; narrowing: Narrowing | null;
  previous?: { token_id: string; secret_hash: string; spent_at_millis: number } }>;
export type Credential = Named<now.Credential, { tenant_id: string; name: string;
  permissions: readonly string[]; secret_hash: string; created_by: string;
  created_at_millis: number; rotated_at_millis?: number; previous?: { secret_hash: string;
  expires_at_millis: number } }>;
type ModuleValues = Kept<typeof now, {
  DEFAULT_PLACEMENT_POLICY: PlacementPolicy;
  trackJoins: (before: ReadonlyMap<string, JoinPosition>, input: Pick<PlacementInput,
    "assignments" | "reports" | "nowMillis">) => Map<string, JoinPosition>;
  plan: (input: PlacementInput) => any[];
  decodeAnswer: (bytes: Uint8Array) => any;
  encodeCommand: (command: Command) => Uint8Array;
  MetadataMachine: (new () => any) & object;
}>;
