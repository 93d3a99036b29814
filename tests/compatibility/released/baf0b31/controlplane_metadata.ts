// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/controlplane/metadata gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/controlplane/metadata";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type JoinPosition = Named<now.JoinPosition, { generation: number; offset: number;
  since_millis: number }>;
type PlacementInput = Named<now.PlacementInput, { streams: readonly Stream[];
  caches: readonly Cache[]; nodes: readonly Node[]; assignments: readonly ShardAssignment[];
  reports: readonly ReplicaReport[]; policy: PlacementPolicy; paused: boolean;
  copiesAwait?: { stream?: string; cache?: string }; movesLeaders?: boolean; nowMillis: number;
  suspects?: Readonly<Record<string, readonly string[]>>;
  joinPositions?: ReadonlyMap<string, JoinPosition> }>;
type PlacementPolicy = Named<now.PlacementPolicy, { heartbeatIntervalMs: number;
  expiryTimeoutMs: number; regrantMarginMs: number; bridges: readonly any[];
  maxConcurrentMoves: number; maxMovesPerNode: number; fenceMaxLagRecords: number;
  moveTimeoutMs: number; restoreAfterMs: number; restoreStallMs: number;
  promoteRequireReport: boolean }>;
type Command = Grown<now.Command, any | any | any | any | any | any | any | any | any>;
type MetadataMachine = Kept<now.MetadataMachine, { level: number; state: any;
  apply: (command: Uint8Array, context: import("@felix/raft").CommandContext) => Uint8Array;
  watch: (listener: () => void) => () => void; save: () => Iterable<Uint8Array>;
  restore: (bytes: Uint8Array) => void }>;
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
type ReplicaReport = Named<now.ReplicaReport, { key: ShardKey; generation: number;
  caught_up: readonly string[]; offsets: Readonly<Record<string, number>>; leader_offset?: number;
  drained: boolean; halted: Readonly<Record<string, HaltedCopy>>; reported_at_millis: number;
  settling_offset?: number; settled?: boolean; settled_next?: number }>;
type HaltedCopy = Named<now.HaltedCopy, { reason: "diverged" | "needs_bootstrap";
  generation: number; since_millis: number }>;
type SigningKey = Named<now.SigningKey, { kid: string; private_key: string; public_key: string }>;
type IdpIssuer = Named<now.IdpIssuer, { issuer: string; audiences: readonly string[];
  discovery_url: string | null; jwks_url: string | null; claim_mappings: { subject_claim: string;
  groups_claim: string | null } }>;
type Policy = Named<now.Policy, { subject: string; object: string; action: string }>;
type Grouping = Named<now.Grouping, { user: string; role: string }>;
type Narrowing = Named<now.Narrowing, { requested?: readonly string[];
  resources?: readonly string[]; permissions?: readonly string[]; audience?: string;
  may_act?: string }>;
type RefreshToken = Named<now.RefreshToken, { tenant_id: string; family_id: string;
  principal_id: string; groups: readonly string[]; token_id: string; secret_hash: string;
  issued_at_secs: number; expires_at_secs: number; narrowing: Narrowing | null;
  previous?: { token_id: string; secret_hash: string; spent_at_millis: number } }>;
type Credential = Named<now.Credential, { tenant_id: string; name: string;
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
