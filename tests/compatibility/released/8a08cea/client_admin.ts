// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Bridges, ClusterSettings, ConsensusStatus, CredentialAdmin,
  CredentialAdminOptions } from "../baf0b31/client_admin.ts";
import type { Caches, StreamPatch } from "../55b7a79/client_admin.ts";
import type { Consistency, Delivery, Features, Issuers, KeyMapping, Keys, Lifecycle, Move,
  Namespaces, NodeSpec, Rights, ShardKey, ShardRef, StreamRetention, Tenants,
  Tokens } from "../a769997/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { [Symbol.dispose]: () => void; bridges: Bridges;
  caches: Caches; consensus: () => Promise<ConsensusStatus>; credentials: CredentialAdmin;
  features: Features; findings: () => Promise<ReadonlyArray<Finding>>;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>; idp: Issuers;
  keys: Keys; members: Members; namespaces: Namespaces; nodes: Nodes; placement: Placement;
  rbac: Rights; settings: ClusterSettings; shards: Shards; streams: Streams; tenants: Tenants;
  tokens: Tokens }>;
export type AdminOptions = Named<now.AdminOptions, { caCerts?: ReadonlyArray<string>;
  fetch?: ((input: RequestInfo | URL,
  init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
  client?: Deno.HttpClient }) => Promise<Response>); namespace?: string;
  onWarning?: (message: string) => void; retries?: number; tenant?: string; timeoutMs?: number;
  token: TokenProvider | string; url: ReadonlyArray<string> | string }>;
export type AcceptsAdminOptions = Kept<AdminOptions, now.AdminOptions>;
export type NodeInfo = Named<now.NodeInfo, { health?: { certificateExpiresAtMillis?: number;
  clock?: { isWrong: boolean; offsetMs: null | number }; disk?: { bytes: number; freeBytes: number;
  isLow: boolean; reserveBytes: number }; version?: string }; node: { nodeId: string;
  spec: NodeSpec; status: { features?: ReadonlyArray<string>; incarnation: bigint;
  lastHeartbeatAtMillis: number; lifecycle: Lifecycle; registeredAtMillis: number;
  storeId?: string } }; placement: { eligible: boolean; heartbeatAgeMs: number;
  reasons: ReadonlyArray<string>; routable: boolean } }>;
export type Nodes = Named<now.Nodes, { activate: (id: string) => Promise<void>;
  adopt: (id: string, from: string) => Promise<{ adopted: number; skipped: number }>;
  delete: (id: string) => Promise<void>; deregister: (id: string) => Promise<void>;
  drain: (id: string) => Promise<void>; get: (id: string) => Promise<NodeInfo>;
  list: () => AsyncIterable<NodeInfo, DeclaredAny, DeclaredAny> }>;
export type Finding = Named<now.Finding, { advice: string; code: string; command?: string;
  host?: string; nodeId?: string; problem: string; severity: "critical" | "notice" | "warning" }>;
export type Placement = Named<now.Placement, { isPaused: () => Promise<boolean>;
  moves: () => Promise<ReadonlyArray<Move>>; pause: () => Promise<void>;
  plan: () => Promise<ReadonlyArray<PlanEntry>>;
  replication: (options?: { onlyLacking?: boolean }) => Promise<ReplicationReport>;
  resume: () => Promise<void> }>;
export type PlanEntry = Named<now.PlanEntry, { action: string; assignment?: ShardAssignment;
  kind: "cache" | "stream"; name: string; namespace: string; reason?: string; shard: number;
  tenant: string }>;
export type ReplicationReport = Named<now.ReplicationReport, { items: ReadonlyArray<ShardCopies>;
  underReplicated: number }>;
export type ShardCopies = Named<now.ShardCopies, { awaitsFeature?: string; currentReplicas: number;
  desiredReplicas: number; halted?: ReadonlyArray<{ generation: bigint; nodeId: string;
  reason: string; sinceMillis: number }>; kind: "cache" | "stream"; leader: null | string;
  name: string; namespace: string; outOfSync?: ReadonlyArray<{ nodeId: string;
  reason: "lagging" | "unreachable" | "unreported" }>; remedy?: string; restoring?: string;
  shard: number; tenant: string; unavailable?: true; underReplicated: boolean }>;
export type MoveStep = Named<now.MoveStep, { assignment: ShardAssignment; dryRun?: true;
  keptBelow?: number; step: string; zonesAfter?: number; zonesBefore?: number }>;
export type ShardAssignment = Named<now.ShardAssignment, {
  copies?: ReadonlyArray<ShardReplicaInfo>; copyMissing?: true; generation: bigint;
  joining?: string; keyMapping?: KeyMapping; kind: "cache" | "stream"; leader: string;
  moveReason?: "balance" | "drain" | "operator" | "replace" | "restore";
  moveStartedAtMillis?: number; name: string; namespace: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  successor?: string; tenant: string }>;
export type ShardChange = Named<now.ShardChange, { assignment: ShardAssignment | null;
  key: ShardKey; op: "assigned" | "unassigned" | "updated"; seq: bigint }>;
export type ShardReplicaInfo = Named<now.ShardReplicaInfo, { durableOffset?: bigint;
  halted?: "diverged" | "needs_bootstrap"; nodeId: string }>;
export type Shards = Named<now.Shards, { abandon: (shard: ShardRef) => Promise<void>;
  cancelMove: (shard: ShardRef) => Promise<MoveStep>;
  keep: (shard: ShardRef, node: string) => Promise<MoveStep>;
  list: (filter?: { kind?: "cache" | "stream"; leader?: string;
  name?: string }) => AsyncIterable<ShardAssignment, DeclaredAny, DeclaredAny>;
  move: (shard: ShardRef, to: string, options?: { dryRun?: boolean }) => Promise<MoveStep>;
  snapshot: () => Promise<ShardSnapshot>; watch: (since: bigint, options?: { signal?: AbortSignal;
  waitMs?: number }) => AsyncIterable<ShardChange, DeclaredAny, DeclaredAny> }>;
export type ShardSnapshot = Named<now.ShardSnapshot, { items: ReadonlyArray<ShardAssignment>;
  nextSeq: bigint }>;
export type StreamInfo = Named<now.StreamInfo, { cleanupPolicy?: "compact";
  consistency: Consistency; delivery: Delivery; durable: boolean; incarnation?: bigint;
  keyMapping: KeyMapping; kind: "cache" | "queue" | "stream"; name: string; namespace: string;
  region?: string; replicationFactor: number; retention: StreamRetention; shards: number;
  tenant: string }>;
export type Streams = Named<now.Streams, { create: (spec: StreamSpec) => Promise<StreamInfo>;
  delete: (name: string) => Promise<void>; ensure: (spec: StreamSpec) => Promise<StreamInfo>;
  get: (name: string) => Promise<StreamInfo>;
  list: () => AsyncIterable<StreamInfo, DeclaredAny, DeclaredAny>;
  update: (name: string, patch: StreamPatch) => Promise<StreamInfo> }>;
export type StreamSpec = Named<now.StreamSpec, { cleanupPolicy?: "compact";
  consistency?: Consistency; delivery?: Delivery; durable?: boolean; keyMapping?: KeyMapping;
  kind?: "queue" | "stream"; name: string; namespace?: string; region?: string;
  replicationFactor?: number; retention?: { maxAgeSeconds?: null | number;
  maxSizeBytes?: null | number }; shards?: number }>;
export type AcceptsStreamSpec = Kept<StreamSpec, now.StreamSpec>;
export type TokenProvider = Named<now.TokenProvider, { currentCa?: () => string | undefined;
  invalidate?: (rejected: string) => void;
  token: (options?: { signal?: AbortSignal }) => Promise<string> }>;
export type AcceptsTokenProvider = Kept<TokenProvider, now.TokenProvider>;
export type Eviction = Named<now.Eviction, { remaining: number;
  shards: ReadonlyArray<ShardKey & { reason: string; remedy?: string }> }>;
export type MemberGroup = Named<now.MemberGroup, { clusterId: null | string;
  removed: ReadonlyArray<number> }>;
export type Members = Named<now.Members, { evict: (node: string, options?: {
  dryRun?: boolean }) => Promise<Eviction>; group: () => Promise<MemberGroup>;
  remove: (id: number, options?: { dryRun?: boolean }) => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  AdminClient: new (options?: AdminOptions | CredentialAdminOptions) => now.AdminClient;
}>;
