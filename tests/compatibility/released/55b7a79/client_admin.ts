// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AdminError, AdminOptions, Audience, BootstrapAccess, BootstrapSpec, CacheSpec,
  Consistency, Delivery, ErrorDetail, Features, FelixErrorInit, Issuers, KeyMapping, Keys, Move,
  Namespaces, NodeInfo, RetryClass, Rights, ShardKey, ShardRef, StreamRetention, StreamSpec,
  Tenants, TokenPair, Tokens } from "../a769997/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { tenants: Tenants; namespaces: Namespaces;
  streams: Streams; caches: Caches; nodes: Nodes; shards: Shards; placement: Placement;
  rbac: Rights; idp: Issuers; keys: Keys; tokens: Tokens; features: Features;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>;
  [Symbol.dispose]: () => void }>;
export type CacheInfo = Named<now.CacheInfo, { tenant: string; namespace: string; name: string;
  displayName: string; shards: number; replicationFactor: number; consistency: Consistency;
  incarnation?: bigint }>;
export type CachePatch = Named<now.CachePatch, { displayName?: string; consistency?: Consistency;
  replicationFactor?: number }>;
export type Caches = Named<now.Caches, { list: () => AsyncIterable<CacheInfo>;
  get: (name: string) => Promise<CacheInfo>; create: (spec: CacheSpec) => Promise<CacheInfo>;
  ensure: (spec: CacheSpec) => Promise<CacheInfo>;
  update: (name: string, patch: CachePatch) => Promise<CacheInfo>;
  delete: (name: string) => Promise<void> }>;
export type Nodes = Named<now.Nodes, { list: () => AsyncIterable<NodeInfo>;
  get: (id: string) => Promise<NodeInfo>; drain: (id: string) => Promise<void>;
  activate: (id: string) => Promise<void>; deregister: (id: string) => Promise<void>;
  delete: (id: string) => Promise<void>;
  adopt: (id: string, from: string) => Promise<{ adopted: number; skipped: number }> }>;
export type Placement = Named<now.Placement, { plan: () => Promise<readonly PlanEntry[]>;
  moves: () => Promise<readonly Move[]>;
  replication: (options?: { onlyLacking?: boolean }) => Promise<ReplicationReport>;
  isPaused: () => Promise<boolean>; pause: () => Promise<void>; resume: () => Promise<void> }>;
export type PlanEntry = Named<now.PlanEntry, ShardKey & { action: string;
  assignment?: ShardAssignment; reason?: string }>;
export type ReplicationReport = Named<now.ReplicationReport, { underReplicated: number;
  items: readonly ShardCopies[] }>;
export type ShardCopies = Named<now.ShardCopies, ShardKey & { leader: string | null;
  desiredReplicas: number; currentReplicas: number; underReplicated: boolean; unavailable?: true;
  halted?: readonly { nodeId: string; reason: string; generation: bigint; sinceMillis: number }[];
  restoring?: string; awaitsFeature?: string }>;
export type MoveStep = Named<now.MoveStep, { step: string; assignment: ShardAssignment;
  dryRun?: true; zonesBefore?: number; zonesAfter?: number; keptBelow?: number }>;
export type ShardAssignment = Named<now.ShardAssignment, ShardKey & { leader: string;
  replicas: readonly string[]; generation: bigint; state: "assigning" | "active" | "draining";
  successor?: string; joining?: string; replacing?: string; moveStartedAtMillis?: number;
  moveReason?: "drain" | "balance" | "operator" | "replace" | "restore"; keyMapping?: KeyMapping;
  copyMissing?: true; copies?: readonly ShardCopy[] }>;
export type ShardChange = Named<now.ShardChange, { seq: bigint;
  op: "assigned" | "updated" | "unassigned"; key: ShardKey; assignment: ShardAssignment | null }>;
export type ShardCopy = Named<now.ShardCopy, { nodeId: string; durableOffset?: bigint;
  halted?: "diverged" | "needs_bootstrap" }>;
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
  region?: string; keyMapping: KeyMapping; incarnation?: bigint }>;
export type StreamPatch = Named<now.StreamPatch, { consistency?: Consistency; delivery?: Delivery;
  durable?: boolean; retention?: Partial<StreamRetention>; replicationFactor?: number }>;
export type Streams = Named<now.Streams, { list: () => AsyncIterable<StreamInfo>;
  get: (name: string) => Promise<StreamInfo>; create: (spec: StreamSpec) => Promise<StreamInfo>;
  ensure: (spec: StreamSpec) => Promise<StreamInfo>;
  update: (name: string, patch: StreamPatch) => Promise<StreamInfo>;
  delete: (name: string) => Promise<void> }>;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "limit_exceeded" | "not_found" |
  "not_leader" | "offset_mismatch" | "outcome_unknown" | "overloaded" | "producer_in_doubt" |
  "producer_stopped" | "protocol" | "runtime_unsupported" | "sequence_expired" | "sequence_gap" |
  "sequence_reused" | "shard_unavailable" | "stale_claim" | "subscription_lagged" |
  "subscription_lost" | "timeout" | "unauthenticated" | "unknown_producer" | "unsupported" |
  (string & Record<never, never>)>;
export type FelixError = Kept<now.FelixError, Error & { name: string; code: FelixErrorCode;
  brokerCode?: string; retry?: RetryClass; detail?: ErrorDetail; retryable: boolean;
  outcomeUnknown: boolean; operation: string; resource?: string; broker?: string;
  attempts: number }>;
export type Values = Kept<typeof now, { AdminClient: (new (options: AdminOptions) => any) & object;
  AdminError: (new (status: number, code: string, init: FelixErrorInit) => any) & object;
  bootstrap: (options: BootstrapAccess & { spec: BootstrapSpec }) => Promise<void>;
  devToken: (options: BootstrapAccess & { principal: string;
  audience?: Audience }) => Promise<TokenPair>;
  FelixError: (new (code: FelixErrorCode, init: FelixErrorInit) => any) & object; }>;
