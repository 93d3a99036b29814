// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { Bridges, ClusterSettings, ConsensusStatus, CredentialAdmin,
  CredentialsSource } from "../baf0b31/client_admin.ts";
import type { Caches, StreamPatch } from "../55b7a79/client_admin.ts";
import type { Consistency, Delivery, Features, Issuers, KeyMapping, Keys, Lifecycle, Move,
  Namespaces, NodeSpec, Rights, ShardKey, ShardRef, StreamRetention, Tenants,
  Tokens } from "../a769997/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { tenants: Tenants; namespaces: Namespaces;
  streams: Streams; caches: Caches; nodes: Nodes; members: Members; shards: Shards;
  placement: Placement; rbac: Rights; credentials: CredentialAdmin; idp: Issuers; keys: Keys;
  tokens: Tokens; features: Features; settings: ClusterSettings; bridges: Bridges;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>;
  consensus: () => Promise<ConsensusStatus>; findings: () => Promise<readonly Finding[]>;
  [Symbol.dispose]: () => void }>;
export type AdminOptions = Named<now.AdminOptions, { url: string | (readonly string[]);
  token: string | TokenProvider; tenant?: string; namespace?: string; caCerts?: readonly string[];
  timeoutMs?: number; retries?: number; fetch?: typeof fetch;
  onWarning?: (message: string) => void }>;
export type CredentialAdminOptions = Named<now.CredentialAdminOptions, Partial<Omit<AdminOptions,
  "token">> & { credentials: CredentialsSource }>;
export type NodeInfo = Named<now.NodeInfo, { node: { nodeId: string; spec: NodeSpec;
  status: { lifecycle: Lifecycle; lastHeartbeatAtMillis: number; registeredAtMillis: number;
  incarnation: bigint; features?: readonly string[]; storeId?: string } };
  placement: { eligible: boolean; routable: boolean; reasons: readonly string[];
  heartbeatAgeMs: number }; health?: { version?: string; disk?: { bytes: number; freeBytes: number;
  reserveBytes: number; isLow: boolean }; clock?: { offsetMs: number | null; isWrong: boolean };
  certificateExpiresAtMillis?: number } }>;
export type Nodes = Named<now.Nodes, { list: () => AsyncIterable<NodeInfo>;
  get: (id: string) => Promise<NodeInfo>; drain: (id: string) => Promise<void>;
  activate: (id: string) => Promise<void>; deregister: (id: string) => Promise<void>;
  delete: (id: string) => Promise<void>;
  adopt: (id: string, from: string) => Promise<{ adopted: number; skipped: number }> }>;
export type Finding = Named<now.Finding, { code: string;
  severity: "critical" | "warning" | "notice"; problem: string; advice: string; command?: string;
  nodeId?: string; host?: string }>;
export type Placement = Named<now.Placement, { plan: () => Promise<readonly PlanEntry[]>;
  moves: () => Promise<readonly Move[]>;
  replication: (options?: { onlyLacking?: boolean }) => Promise<ReplicationReport>;
  isPaused: () => Promise<boolean>; pause: () => Promise<void>; resume: () => Promise<void> }>;
export type PlanEntry = Named<now.PlanEntry, ShardKey & { action: string;
  assignment?: ShardAssignment; reason?: string }>;
export type ReplicationReport = Named<now.ReplicationReport, { underReplicated: number;
  items: readonly ShardCopies[] }>;
export type ShardCopies = Named<now.ShardCopies, ShardKey & { leader: string | null;
  desiredReplicas: number; currentReplicas: number; underReplicated: boolean;
  outOfSync?: readonly { nodeId: string; reason: "unreachable" | "lagging" | "unreported" }[];
  unavailable?: true; halted?: readonly { nodeId: string; reason: string; generation: bigint;
  sinceMillis: number }[]; restoring?: string; awaitsFeature?: string; remedy?: string }>;
export type MoveStep = Named<now.MoveStep, { step: string; assignment: ShardAssignment;
  dryRun?: true; zonesBefore?: number; zonesAfter?: number; keptBelow?: number }>;
export type ShardAssignment = Named<now.ShardAssignment, ShardKey & { leader: string;
  replicas: readonly string[]; generation: bigint; state: "assigning" | "active" | "draining";
  successor?: string; joining?: string; replacing?: string; moveStartedAtMillis?: number;
  moveReason?: "drain" | "balance" | "operator" | "replace" | "restore"; keyMapping?: KeyMapping;
  copyMissing?: true; copies?: readonly ShardReplicaInfo[] }>;
export type ShardChange = Named<now.ShardChange, { seq: bigint;
  op: "assigned" | "updated" | "unassigned"; key: ShardKey; assignment: ShardAssignment | null }>;
export type ShardReplicaInfo = Named<now.ShardReplicaInfo, { nodeId: string;
  durableOffset?: bigint; halted?: "diverged" | "needs_bootstrap" }>;
export type Shards = Named<now.Shards, { list: (filter?: { leader?: string; name?: string;
  kind?: "stream" | "cache" }) => AsyncIterable<ShardAssignment>;
  snapshot: () => Promise<ShardSnapshot>; watch: (since: bigint, options?: { waitMs?: number;
  signal?: AbortSignal }) => AsyncIterable<ShardChange>;
  move: (shard: ShardRef, to: string, options?: { dryRun?: boolean }) => Promise<MoveStep>;
  cancelMove: (shard: ShardRef) => Promise<MoveStep>; abandon: (shard: ShardRef) => Promise<void>;
  keep: (shard: ShardRef, node: string) => Promise<MoveStep> }>;
export type ShardSnapshot = Named<now.ShardSnapshot, { items: readonly ShardAssignment[];
  nextSeq: bigint }>;
export type StreamInfo = Named<now.StreamInfo, { tenant: string; namespace: string; name: string;
  kind: "stream" | "queue" | "cache"; shards: number; replicationFactor: number;
  consistency: Consistency; delivery: Delivery; durable: boolean; retention: StreamRetention;
  region?: string; keyMapping: KeyMapping; cleanupPolicy?: "compact"; incarnation?: bigint }>;
export type Streams = Named<now.Streams, { list: () => AsyncIterable<StreamInfo>;
  get: (name: string) => Promise<StreamInfo>; create: (spec: StreamSpec) => Promise<StreamInfo>;
  ensure: (spec: StreamSpec) => Promise<StreamInfo>;
  update: (name: string, patch: StreamPatch) => Promise<StreamInfo>;
  delete: (name: string) => Promise<void> }>;
export type StreamSpec = Named<now.StreamSpec, { name: string; namespace?: string;
  kind?: "stream" | "queue"; shards?: number; replicationFactor?: number;
  consistency?: Consistency; delivery?: Delivery; durable?: boolean;
  retention?: Partial<StreamRetention>; region?: string; keyMapping?: KeyMapping;
  cleanupPolicy?: "compact" }>;
export type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void;
  currentCa?: () => string | undefined }>;
export type Eviction = Named<now.Eviction, { remaining: number;
  shards: readonly ((ShardKey & { reason: string; remedy?: string }))[] }>;
export type MemberGroup = Named<now.MemberGroup, { clusterId: string | null;
  removed: readonly number[] }>;
export type Members = Named<now.Members, { group: () => Promise<MemberGroup>;
  remove: (id: number, options?: { dryRun?: boolean }) => Promise<void>;
  evict: (node: string, options?: { dryRun?: boolean }) => Promise<Eviction> }>;
export type ShardCopy = Named<now.ShardCopy, object>;
type ModuleValues = Kept<typeof now, {
  AdminClient: (new (options?: AdminOptions | CredentialAdminOptions) => any) & object;
}>;
