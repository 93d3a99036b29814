// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AdminOptions, CacheSpec, Consistency, Delivery, Features, FelixErrorInit, Issuers,
  KeyMapping, Keys, Move, Namespaces, NodeInfo, RetryClass, Rights, ShardKey, ShardRef,
  StreamRetention, StreamSpec, Tenants, Tokens } from "../a769997/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { [Symbol.dispose]: () => void; caches: Caches;
  features: Features; health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>;
  idp: Issuers; keys: Keys; namespaces: Namespaces; nodes: Nodes; placement: Placement;
  rbac: Rights; shards: Shards; streams: Streams; tenants: Tenants; tokens: Tokens }>;
export type AdminError = Kept<now.AdminError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "AdminError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean; status: number }>;
export type CacheInfo = Named<now.CacheInfo, { consistency: Consistency; displayName: string;
  incarnation?: bigint; name: string; namespace: string; replicationFactor: number; shards: number;
  tenant: string }>;
export type CachePatch = Named<now.CachePatch, { consistency?: Consistency; displayName?: string;
  replicationFactor?: number }>;
export type AcceptsCachePatch = Kept<CachePatch, now.CachePatch>;
export type Caches = Named<now.Caches, { create: (spec: CacheSpec) => Promise<CacheInfo>;
  delete: (name: string) => Promise<void>; ensure: (spec: CacheSpec) => Promise<CacheInfo>;
  get: (name: string) => Promise<CacheInfo>;
  list: () => AsyncIterable<CacheInfo, DeclaredAny, DeclaredAny>;
  update: (name: string, patch: CachePatch) => Promise<CacheInfo> }>;
export type Nodes = Named<now.Nodes, { activate: (id: string) => Promise<void>;
  adopt: (id: string, from: string) => Promise<{ adopted: number; skipped: number }>;
  delete: (id: string) => Promise<void>; deregister: (id: string) => Promise<void>;
  drain: (id: string) => Promise<void>; get: (id: string) => Promise<NodeInfo>;
  list: () => AsyncIterable<NodeInfo, DeclaredAny, DeclaredAny> }>;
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
  name: string; namespace: string; restoring?: string; shard: number; tenant: string;
  unavailable?: true; underReplicated: boolean }>;
export type MoveStep = Named<now.MoveStep, { assignment: ShardAssignment; dryRun?: true;
  keptBelow?: number; step: string; zonesAfter?: number; zonesBefore?: number }>;
export type ShardAssignment = Named<now.ShardAssignment, { copies?: ReadonlyArray<ShardCopy>;
  copyMissing?: true; generation: bigint; joining?: string; keyMapping?: KeyMapping;
  kind: "cache" | "stream"; leader: string;
  moveReason?: "balance" | "drain" | "operator" | "replace" | "restore";
  moveStartedAtMillis?: number; name: string; namespace: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  successor?: string; tenant: string }>;
export type ShardChange = Named<now.ShardChange, { assignment: ShardAssignment | null;
  key: ShardKey; op: "assigned" | "unassigned" | "updated"; seq: bigint }>;
export type ShardCopy = Named<now.ShardCopy, { durableOffset?: bigint;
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
export type StreamInfo = Named<now.StreamInfo, { consistency: Consistency; delivery: Delivery;
  durable: boolean; incarnation?: bigint; keyMapping: KeyMapping;
  kind: "cache" | "queue" | "stream"; name: string; namespace: string; region?: string;
  replicationFactor: number; retention: StreamRetention; shards: number; tenant: string }>;
export type StreamPatch = Named<now.StreamPatch, { consistency?: Consistency; delivery?: Delivery;
  durable?: boolean; replicationFactor?: number; retention?: { maxAgeSeconds?: null | number;
  maxSizeBytes?: null | number } }>;
export type AcceptsStreamPatch = Kept<StreamPatch, now.StreamPatch>;
export type Streams = Named<now.Streams, { create: (spec: StreamSpec) => Promise<StreamInfo>;
  delete: (name: string) => Promise<void>; ensure: (spec: StreamSpec) => Promise<StreamInfo>;
  get: (name: string) => Promise<StreamInfo>;
  list: () => AsyncIterable<StreamInfo, DeclaredAny, DeclaredAny>;
  update: (name: string, patch: StreamPatch) => Promise<StreamInfo> }>;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "limit_exceeded" | "not_found" |
  "not_leader" | "offset_mismatch" | "outcome_unknown" | "overloaded" | "producer_in_doubt" |
  "producer_stopped" | "protocol" | "runtime_unsupported" | "sequence_expired" | "sequence_gap" |
  "sequence_reused" | "shard_unavailable" | "stale_claim" | "subscription_lagged" |
  "subscription_lost" | "timeout" | "unauthenticated" | "unknown_producer" | "unsupported" |
  (string & Computed)>;
export type AcceptsFelixErrorCode = Kept<FelixErrorCode, now.FelixErrorCode>;
export type FelixError = Kept<now.FelixError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: string; operation: string; outcomeUnknown: boolean; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
type ModuleValues = Kept<typeof now, {
  AdminClient: new (options: AdminOptions) => now.AdminClient;
  AdminError: new (status: number, code: string, init: FelixErrorInit) => now.AdminError;
  FelixError: new (code: FelixErrorCode, init: FelixErrorInit) => now.FelixError;
}>;
