// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type AdminClient = Kept<now.AdminClient, { tenants: Tenants; namespaces: Namespaces;
  streams: Streams; caches: Caches; nodes: Nodes; shards: Shards; placement: Placement;
  rbac: Rights; idp: Issuers; keys: Keys; tokens: Tokens; features: Features;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>;
  [Symbol.dispose]: () => void }>;
export type AdminOptions = Named<now.AdminOptions, { url: string | (readonly string[]);
  token: string | TokenProvider; tenant?: string; namespace?: string; caCerts?: readonly string[];
  timeoutMs?: number; retries?: number; fetch?: typeof fetch }>;
export type AdminError = Kept<now.AdminError, now.FelixError & { name: string; status: number }>;
export type BootstrapAccess = Named<now.BootstrapAccess, { url: string | (readonly string[]);
  token: string; tenant: string }>;
export type BootstrapSpec = Named<now.BootstrapSpec, { displayName: string;
  idpIssuers?: readonly IdpIssuer[]; initialAdminPrincipals: readonly string[];
  policies?: readonly Policy[]; groupings?: readonly Grouping[] }>;
export type CacheInfo = Named<now.CacheInfo, { tenant: string; namespace: string; name: string;
  displayName: string; shards: number; replicationFactor: number; consistency: Consistency }>;
export type CachePatch = Named<now.CachePatch, { displayName?: string; consistency?: Consistency }>;
export type Caches = Named<now.Caches, { list: () => AsyncIterable<CacheInfo>;
  get: (name: string) => Promise<CacheInfo>; create: (spec: CacheSpec) => Promise<CacheInfo>;
  ensure: (spec: CacheSpec) => Promise<CacheInfo>;
  update: (name: string, patch: CachePatch) => Promise<CacheInfo>;
  delete: (name: string) => Promise<void> }>;
export type CacheSpec = Named<now.CacheSpec, { name: string; namespace?: string;
  displayName?: string; shards?: number; replicationFactor?: number; consistency?: Consistency }>;
export type Features = Named<now.Features, { list: () => Promise<readonly FleetFeature[]>;
  finalize: (name: string, options?: { dryRun?: boolean }) => Promise<FinalizeReport> }>;
export type FinalizeReport = Named<now.FinalizeReport, { feature: string; dryRun: boolean;
  enabled: boolean; wouldEnable: boolean; lacking: readonly string[]; servingNodes: number }>;
export type FleetFeature = Named<now.FleetFeature, { name: string; supported: boolean;
  enabled: boolean }>;
export type Lifecycle = Grown<now.Lifecycle, "live" | "draining" | "down" | "left">;
export type NodeInfo = Named<now.NodeInfo, { node: { nodeId: string; spec: NodeSpec;
  status: { lifecycle: Lifecycle; lastHeartbeatAtMillis: number; registeredAtMillis: number;
  incarnation: bigint; features?: readonly string[]; storeId?: string } };
  placement: { eligible: boolean; routable: boolean; reasons: readonly string[];
  heartbeatAgeMs: number } }>;
export type Nodes = Named<now.Nodes, { list: () => AsyncIterable<NodeInfo>;
  get: (id: string) => Promise<NodeInfo>; drain: (id: string) => Promise<void>;
  activate: (id: string) => Promise<void>; deregister: (id: string) => Promise<void>;
  delete: (id: string) => Promise<void> }>;
export type NodeSpec = Named<now.NodeSpec, { advertiseAddr: string; clientAddr?: string;
  kafkaAddr?: string; region: string; zone?: string; labels: Readonly<Record<string, string>>;
  capacity: { maxShards: number | null; weight: number } }>;
export type Move = Named<now.Move, ShardKey & { leader: string; destination?: string;
  replacing?: string; step: "staged" | "fenced" | "replacing" | "restoring"; reason?: string;
  startedAtMillis?: number; generation: bigint; lagRecords?: bigint; caughtUp: boolean;
  drained: boolean }>;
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
  restoring?: string }>;
export type Grouping = Named<now.Grouping, { user: string; role: string }>;
export type Policy = Named<now.Policy, { subject: string; object: string; action: string }>;
export type Rights = Named<now.Rights, { policies: (filter?: {
  subject?: string }) => AsyncIterable<Policy>; addPolicy: (policy: Policy) => Promise<void>;
  removePolicy: (policy: Policy) => Promise<boolean>; groupings: (filter?: { user?: string;
  role?: string }) => AsyncIterable<Grouping>; addGrouping: (grouping: Grouping) => Promise<void>;
  removeGrouping: (grouping: Grouping) => Promise<boolean> }>;
export type MoveStep = Named<now.MoveStep, { step: string; assignment: ShardAssignment;
  dryRun?: true; zonesBefore?: number; zonesAfter?: number }>;
export type ShardAssignment = Named<now.ShardAssignment, ShardKey & { leader: string;
  replicas: readonly string[]; generation: bigint; state: "assigning" | "active" | "draining";
  successor?: string; joining?: string; replacing?: string; moveStartedAtMillis?: number;
  moveReason?: "drain" | "balance" | "operator" | "replace" | "restore"; keyMapping?: KeyMapping }>;
export type ShardChange = Named<now.ShardChange, { seq: bigint;
  op: "assigned" | "updated" | "unassigned"; key: ShardKey; assignment: ShardAssignment | null }>;
export type ShardKey = Named<now.ShardKey, { kind: "stream" | "cache"; tenant: string;
  namespace: string; name: string; shard: number }>;
export type ShardRef = Named<now.ShardRef, (Pick<ShardKey,
  "name" | "shard">) & (Partial<Omit<ShardKey, "name" | "shard">>)>;
export type Shards = Named<now.Shards, { list: (filter?: { leader?: string; name?: string;
  kind?: "stream" | "cache" }) => AsyncIterable<ShardAssignment>;
  snapshot: () => Promise<ShardSnapshot>; watch: (since: bigint, options?: { waitMs?: number;
  signal?: AbortSignal }) => AsyncIterable<ShardChange>;
  move: (shard: ShardRef, to: string, options?: { dryRun?: boolean }) => Promise<MoveStep>;
  cancelMove: (shard: ShardRef) => Promise<MoveStep>;
  abandon: (shard: ShardRef) => Promise<void> }>;
export type ShardSnapshot = Named<now.ShardSnapshot, { items: readonly ShardAssignment[];
  nextSeq: bigint }>;
export type Consistency = Grown<now.Consistency, "leader" | "quorum">;
export type Delivery = Grown<now.Delivery, "atLeastOnce" | "atMostOnce">;
export type KeyMapping = Grown<now.KeyMapping, "modulo" | "jumpHash">;
export type StreamInfo = Named<now.StreamInfo, { tenant: string; namespace: string; name: string;
  kind: "stream" | "queue" | "cache"; shards: number; replicationFactor: number;
  consistency: Consistency; delivery: Delivery; durable: boolean; retention: StreamRetention;
  region?: string; keyMapping: KeyMapping }>;
export type StreamPatch = Named<now.StreamPatch, { consistency?: Consistency; delivery?: Delivery;
  durable?: boolean; retention?: Partial<StreamRetention> }>;
export type StreamRetention = Named<now.StreamRetention, { maxAgeSeconds: number | null;
  maxSizeBytes: number | null }>;
export type Streams = Named<now.Streams, { list: () => AsyncIterable<StreamInfo>;
  get: (name: string) => Promise<StreamInfo>; create: (spec: StreamSpec) => Promise<StreamInfo>;
  ensure: (spec: StreamSpec) => Promise<StreamInfo>;
  update: (name: string, patch: StreamPatch) => Promise<StreamInfo>;
  delete: (name: string) => Promise<void> }>;
export type StreamSpec = Named<now.StreamSpec, { name: string; namespace?: string;
  kind?: "stream" | "queue"; shards?: number; replicationFactor?: number;
  consistency?: Consistency; delivery?: Delivery; durable?: boolean;
  retention?: Partial<StreamRetention>; region?: string; keyMapping?: KeyMapping }>;
export type Namespace = Named<now.Namespace, { tenant: string; namespace: string;
  displayName: string }>;
export type Namespaces = Named<now.Namespaces, { list: () => AsyncIterable<Namespace>;
  get: (namespace: string) => Promise<Namespace>;
  create: (spec: NamespaceSpec) => Promise<Namespace>;
  delete: (namespace: string) => Promise<void> }>;
export type NamespaceSpec = Named<now.NamespaceSpec, { namespace: string; displayName?: string }>;
export type Tenant = Named<now.Tenant, { tenant: string; displayName: string }>;
export type Tenants = Named<now.Tenants, { list: () => AsyncIterable<Tenant>;
  get: (tenant: string) => Promise<Tenant>; create: (spec: TenantSpec) => Promise<Tenant>;
  delete: (tenant: string) => Promise<void> }>;
export type TenantSpec = Named<now.TenantSpec, { tenant: string; displayName?: string }>;
export type Audience = Grown<now.Audience, "felix-broker" | "felix-controlplane">;
export type DelegatedToken = Named<now.DelegatedToken, { accessToken: string; expiresIn: number }>;
export type ExchangeOptions = Named<now.ExchangeOptions, { requested?: readonly string[];
  resources?: readonly string[]; permissions?: readonly string[]; audience?: Audience;
  actorToken?: string }>;
export type TokenPair = Named<now.TokenPair, { felixToken: string; refreshToken?: string;
  expiresIn: number; tokenType: "Bearer" }>;
export type Tokens = Named<now.Tokens, {
  exchange: (idToken: string, options?: ExchangeOptions) => Promise<TokenPair>;
  refresh: (refreshToken: string, options?: { audience?: Audience }) => Promise<TokenPair>;
  delegate: (clientToken: string, options?: {
  permissions?: readonly string[] }) => Promise<DelegatedToken>;
  revoke: (principal: string) => Promise<number> }>;
export type IdpIssuer = Named<now.IdpIssuer, { issuer: string; audiences: readonly string[];
  discoveryUrl?: string | null; jwksUrl?: string | null; claimMappings?: { subjectClaim?: string;
  groupsClaim?: string | null } }>;
export type Issuers = Named<now.Issuers, { list: () => Promise<readonly IdpIssuer[]>;
  put: (issuer: IdpIssuer) => Promise<void>; delete: (issuer: string) => Promise<void> }>;
export type Keys = Named<now.Keys, { list: () => Promise<readonly SigningKey[]>;
  stage: () => Promise<SigningKey>; activate: (kid: string) => Promise<void>;
  retire: (kid: string) => Promise<void>; jwks: () => Promise<readonly JsonWebKey[]> }>;
export type SigningKey = Named<now.SigningKey, { kid: string; signs: boolean }>;
export type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void }>;
export type RetryClass = Grown<now.RetryClass,
  "retry" | "retry_after" | "redirect" | "outcome_unknown" | "fatal">;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "invalid_argument" | "invalid_request" | "limit_exceeded" | "not_found" | "not_leader" |
  "outcome_unknown" | "overloaded" | "producer_in_doubt" | "producer_stopped" | "protocol" |
  "runtime_unsupported" | "sequence_expired" | "sequence_gap" | "sequence_reused" |
  "shard_unavailable" | "stale_claim" | "subscription_lagged" | "subscription_lost" | "timeout" |
  "unauthenticated" | "unknown_producer" | "unsupported" | (string & Record<never, never>)>;
export type ErrorDetail = Named<now.ErrorDetail, Readonly<Record<string, string | number>>>;
export type FelixErrorInit = Named<now.FelixErrorInit, { message: string; operation: string;
  resource?: string | undefined; broker?: string | undefined; attempts?: number | undefined;
  brokerCode?: string | undefined; retry?: RetryClass | undefined;
  detail?: ErrorDetail | undefined; retryable?: boolean | undefined; cause?: unknown }>;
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
export type OwnTokenProvider = Kept<TokenProvider, now.TokenProvider>;
