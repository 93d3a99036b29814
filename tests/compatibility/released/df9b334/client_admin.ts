// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AdminOptions } from "../f3f60c3/client_admin.ts";
import type { Bridges, ClusterSettings, ConsensusStatus, CredentialAdmin,
  CredentialAdminOptions } from "../baf0b31/client_admin.ts";
import type { Consistency, Features, Issuers, KeyMapping, Keys, Move, Namespaces, Rights, ShardKey,
  ShardRef, Tenants, Tokens } from "../a769997/client_admin.ts";
import type { Finding, Members, Nodes, ShardReplicaInfo,
  Streams } from "../8a08cea/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { [Symbol.dispose]: () => void; bridges: Bridges;
  caches: Caches; consensus: () => Promise<ConsensusStatus>; credentials: CredentialAdmin;
  features: Features; findings: () => Promise<ReadonlyArray<Finding>>;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>; idp: Issuers;
  keys: Keys; members: Members; namespaces: Namespaces; nodes: Nodes; placement: Placement;
  rbac: Rights; settings: ClusterSettings; shards: Shards; streams: Streams; tenants: Tenants;
  tokens: Tokens }>;
export type CacheInfo = Named<now.CacheInfo, { consistency: Consistency; displayName: string;
  incarnation?: bigint; maxBytes?: null | number; name: string; namespace: string;
  replicationFactor: number; shards: number; tenant: string }>;
export type CachePatch = Named<now.CachePatch, { consistency?: Consistency; displayName?: string;
  maxBytes?: null | number; replicationFactor?: number }>;
export type AcceptsCachePatch = Kept<CachePatch, now.CachePatch>;
export type Caches = Named<now.Caches, { create: (spec: CacheSpec) => Promise<CacheInfo>;
  delete: (name: string) => Promise<void>; ensure: (spec: CacheSpec) => Promise<CacheInfo>;
  get: (name: string) => Promise<CacheInfo>;
  list: () => AsyncIterable<CacheInfo, DeclaredAny, DeclaredAny>;
  update: (name: string, patch: CachePatch) => Promise<CacheInfo> }>;
export type CacheSpec = Named<now.CacheSpec, { consistency?: Consistency; displayName?: string;
  maxBytes?: number; name: string; namespace?: string; replicationFactor?: number;
  shards?: number }>;
export type AcceptsCacheSpec = Kept<CacheSpec, now.CacheSpec>;
export type Balance = Named<now.Balance, { machines: ReadonlyArray<{ bytes: number;
  machine: string; replicas: number; shareBytes: number }>; remainingBytes: number;
  state: "moving" | "off" | "paused" | "resting" }>;
export type Placement = Named<now.Placement, { isPaused: () => Promise<boolean>;
  moves: () => Promise<ReadonlyArray<Move>>; pause: () => Promise<void>;
  plan: () => Promise<ReadonlyArray<PlanEntry>>;
  replication: (options?: { onlyLacking?: boolean }) => Promise<ReplicationReport>;
  resume: () => Promise<void> }>;
export type PlanEntry = Named<now.PlanEntry, { action: string; assignment?: ShardAssignment;
  kind: "cache" | "stream"; name: string; namespace: string; reason?: string; shard: number;
  tenant: string }>;
export type ReplicationReport = Named<now.ReplicationReport, { balance?: Balance;
  items: ReadonlyArray<ShardCopies>; underReplicated: number }>;
export type ShardCopies = Named<now.ShardCopies, { awaitsFeature?: string; bytes?: number;
  currentReplicas: number; desiredReplicas: number; halted?: ReadonlyArray<{ generation: bigint;
  nodeId: string; reason: string; sinceMillis: number }>; kind: "cache" | "stream";
  leader: null | string; name: string; namespace: string;
  outOfSync?: ReadonlyArray<{ nodeId: string; reason: "lagging" | "unreachable" | "unreported" }>;
  recordsPerSecond?: number; remedy?: string; restoring?: string; shard: number; tenant: string;
  unavailable?: true; underReplicated: boolean }>;
export type MoveStep = Named<now.MoveStep, { assignment: ShardAssignment; dryRun?: true;
  keptBelow?: number; step: string; zonesAfter?: number; zonesBefore?: number }>;
export type ShardAssignment = Named<now.ShardAssignment, {
  copies?: ReadonlyArray<ShardReplicaInfo>; copyMissing?: true; generation: bigint;
  joining?: string; keyMapping?: KeyMapping; kind: "cache" | "stream"; leader: string;
  moveReason?: "balance" | "drain" | "operator" | "replace" | "restore";
  moveStartedAtMillis?: number; name: string; namespace: string; pinned?: string;
  replacing?: string; replicas: ReadonlyArray<string>; shard: number;
  state: "active" | "assigning" | "draining"; successor?: string; tenant: string }>;
export type ShardChange = Named<now.ShardChange, { assignment: ShardAssignment | null;
  key: ShardKey; op: "assigned" | "unassigned" | "updated"; seq: bigint }>;
export type Shards = Named<now.Shards, { abandon: (shard: ShardRef) => Promise<void>;
  cancelMove: (shard: ShardRef) => Promise<MoveStep>;
  keep: (shard: ShardRef, node: string) => Promise<MoveStep>;
  list: (filter?: { kind?: "cache" | "stream"; leader?: string;
  name?: string }) => AsyncIterable<ShardAssignment, DeclaredAny, DeclaredAny>;
  move: (shard: ShardRef, to: string, options?: { dryRun?: boolean;
  replacing?: string | undefined }) => Promise<MoveStep>; snapshot: () => Promise<ShardSnapshot>;
  watch: (since: bigint, options?: { signal?: AbortSignal;
  waitMs?: number }) => AsyncIterable<ShardChange, DeclaredAny, DeclaredAny> }>;
export type ShardSnapshot = Named<now.ShardSnapshot, { items: ReadonlyArray<ShardAssignment>;
  nextSeq: bigint }>;
type ModuleValues = Kept<typeof now, {
  AdminClient: new (options?: AdminOptions | CredentialAdminOptions) => now.AdminClient;
}>;
