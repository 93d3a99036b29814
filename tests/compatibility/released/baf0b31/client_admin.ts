// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/client/admin gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/client/admin";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type AdminClient = Kept<now.AdminClient, { tenants: Tenants; namespaces: Namespaces;
  streams: Streams; caches: Caches; nodes: Nodes; shards: Shards; placement: Placement;
  rbac: Rights; credentials: CredentialAdmin; idp: Issuers; keys: Keys; tokens: Tokens;
  features: Features; settings: ClusterSettings; bridges: Bridges;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>;
  consensus: () => Promise<ConsensusStatus>; [Symbol.dispose]: () => void }>;
type AdminOptions = Named<now.AdminOptions, { url: string | (readonly string[]);
  token: string | TokenProvider; tenant?: string; namespace?: string; caCerts?: readonly string[];
  timeoutMs?: number; retries?: number; fetch?: typeof fetch;
  onWarning?: (message: string) => void }>;
type ConsensusStatus = Named<now.ConsensusStatus, { id: number; role: string; leader: number;
  voters: readonly { id: number; address: string }[]; learners: readonly { id: number;
  address: string }[] }>;
type CredentialAdminOptions = Named<now.CredentialAdminOptions, Partial<Omit<AdminOptions,
  "token">> & { credentials: CredentialsSource }>;
type AdminError = Kept<now.AdminError, now.FelixError & { name: string; status: number }>;
type BootstrapAccess = Named<now.BootstrapAccess, { url: string | (readonly string[]);
  token: string; tenant: string }>;
type BootstrapSpec = Named<now.BootstrapSpec, { displayName: string;
  idpIssuers?: readonly IdpIssuer[]; initialAdminPrincipals: readonly string[];
  policies?: readonly Policy[]; groupings?: readonly Grouping[] }>;
type CacheInfo = Named<now.CacheInfo, { tenant: string; namespace: string; name: string;
  displayName: string; shards: number; replicationFactor: number; consistency: Consistency;
  incarnation?: bigint }>;
type CachePatch = Named<now.CachePatch, { displayName?: string; consistency?: Consistency;
  replicationFactor?: number }>;
type Caches = Named<now.Caches, { list: () => AsyncIterable<CacheInfo>;
  get: (name: string) => Promise<CacheInfo>; create: (spec: CacheSpec) => Promise<CacheInfo>;
  ensure: (spec: CacheSpec) => Promise<CacheInfo>;
  update: (name: string, patch: CachePatch) => Promise<CacheInfo>;
  delete: (name: string) => Promise<void> }>;
type CacheSpec = Named<now.CacheSpec, { name: string; namespace?: string; displayName?: string;
  shards?: number; replicationFactor?: number; consistency?: Consistency }>;
type CredentialAdmin = Named<now.CredentialAdmin, { list: () => AsyncIterable<CredentialInfo>;
  get: (name: string) => Promise<CredentialInfo>; create: (spec: { name: string;
  permissions: readonly string[] }) => Promise<IssuedCredential>;
  rotate: (name: string, options?: { graceSeconds?: number }) => Promise<IssuedCredential>;
  delete: (name: string) => Promise<void> }>;
type CredentialInfo = Named<now.CredentialInfo, { name: string; permissions: readonly string[];
  createdBy: string; createdAtMillis: number; rotatedAtMillis?: number;
  previousExpiresAtMillis?: number }>;
type IssuedCredential = Named<now.IssuedCredential, { credential: CredentialInfo; secret: string;
  brokers: readonly string[] }>;
type Bridge = Named<now.Bridge, { source: string; destination: string }>;
type Bridges = Named<now.Bridges, { list: () => Promise<readonly Bridge[]>;
  add: (bridge: Bridge) => Promise<void>; remove: (bridge: Bridge) => Promise<void> }>;
type ClusterSetting = Named<now.ClusterSetting, { name: string; value: number; stored: boolean }>;
type ClusterSettings = Named<now.ClusterSettings, { list: () => Promise<readonly ClusterSetting[]>;
  set: (name: string, value: number | null) => Promise<ClusterSetting> }>;
type Features = Named<now.Features, { list: () => Promise<readonly FleetFeature[]>;
  finalize: (name: string, options?: { dryRun?: boolean }) => Promise<FinalizeReport> }>;
type FinalizeReport = Named<now.FinalizeReport, { feature: string; dryRun: boolean;
  enabled: boolean; wouldEnable: boolean; lacking: readonly string[]; servingNodes: number }>;
type FleetFeature = Named<now.FleetFeature, { name: string; supported: boolean; enabled: boolean }>;
type Lifecycle = Grown<now.Lifecycle, "live" | "draining" | "down" | "left">;
type NodeInfo = Named<now.NodeInfo, { node: { nodeId: string; spec: NodeSpec;
  status: { lifecycle: Lifecycle; lastHeartbeatAtMillis: number; registeredAtMillis: number;
  incarnation: bigint; features?: readonly string[]; storeId?: string } };
  placement: { eligible: boolean; routable: boolean; reasons: readonly string[];
  heartbeatAgeMs: number } }>;
type Nodes = Named<now.Nodes, { list: () => AsyncIterable<NodeInfo>;
  get: (id: string) => Promise<NodeInfo>; drain: (id: string) => Promise<void>;
  activate: (id: string) => Promise<void>; deregister: (id: string) => Promise<void>;
  delete: (id: string) => Promise<void>;
  adopt: (id: string, from: string) => Promise<{ adopted: number; skipped: number }> }>;
type NodeSpec = Named<now.NodeSpec, { advertiseAddr: string; clientAddr?: string;
  kafkaAddr?: string; region: string; zone?: string; labels: Readonly<Record<string, string>>;
  capacity: { maxShards: number | null; weight: number } }>;
type Move = Named<now.Move, ShardKey & { leader: string; destination?: string; replacing?: string;
  step: "staged" | "fenced" | "replacing" | "restoring"; reason?: string; startedAtMillis?: number;
  generation: bigint; lagRecords?: bigint; caughtUp: boolean; drained: boolean }>;
type Placement = Named<now.Placement, { plan: () => Promise<readonly PlanEntry[]>;
  moves: () => Promise<readonly Move[]>;
  replication: (options?: { onlyLacking?: boolean }) => Promise<ReplicationReport>;
  isPaused: () => Promise<boolean>; pause: () => Promise<void>; resume: () => Promise<void> }>;
type PlanEntry = Named<now.PlanEntry, ShardKey & { action: string; assignment?: ShardAssignment;
  reason?: string }>;
type ReplicationReport = Named<now.ReplicationReport, { underReplicated: number;
  items: readonly ShardCopies[] }>;
type ShardCopies = Named<now.ShardCopies, ShardKey & { leader: string | null;
  desiredReplicas: number; currentReplicas: number; underReplicated: boolean; unavailable?: true;
  halted?: readonly { nodeId: string; reason: string; generation: bigint; sinceMillis: number }[];
  restoring?: string; awaitsFeature?: string }>;
type Grouping = Named<now.Grouping, { user: string; role: string }>;
type Policy = Named<now.Policy, { subject: string; object: string; action: string }>;
type Rights = Named<now.Rights, { policies: (filter?: {
  subject?: string }) => AsyncIterable<Policy>; addPolicy: (policy: Policy) => Promise<void>;
  removePolicy: (policy: Policy) => Promise<boolean>; groupings: (filter?: { user?: string;
  role?: string }) => AsyncIterable<Grouping>; addGrouping: (grouping: Grouping) => Promise<void>;
  removeGrouping: (grouping: Grouping) => Promise<boolean> }>;
type MoveStep = Named<now.MoveStep, { step: string; assignment: ShardAssignment; dryRun?: true;
  zonesBefore?: number; zonesAfter?: number; keptBelow?: number }>;
type ShardAssignment = Named<now.ShardAssignment, ShardKey & { leader: string;
  replicas: readonly string[]; generation: bigint; state: "assigning" | "active" | "draining";
  successor?: string; joining?: string; replacing?: string; moveStartedAtMillis?: number;
  moveReason?: "drain" | "balance" | "operator" | "replace" | "restore"; keyMapping?: KeyMapping;
  copyMissing?: true; copies?: readonly ShardCopy[] }>;
type ShardChange = Named<now.ShardChange, { seq: bigint; op: "assigned" | "updated" | "unassigned";
  key: ShardKey; assignment: ShardAssignment | null }>;
type ShardCopy = Named<now.ShardCopy, { nodeId: string; durableOffset?: bigint;
  halted?: "diverged" | "needs_bootstrap" }>;
type ShardKey = Named<now.ShardKey, { kind: "stream" | "cache"; tenant: string; namespace: string;
  name: string; shard: number }>;
type ShardRef = Named<now.ShardRef, (Pick<ShardKey, "name" | "shard">) & (Partial<Omit<ShardKey,
  "name" | "shard">>)>;
type Shards = Named<now.Shards, { list: (filter?: { leader?: string; name?: string;
  kind?: "stream" | "cache" }) => AsyncIterable<ShardAssignment>;
  snapshot: () => Promise<ShardSnapshot>; watch: (since: bigint, options?: { waitMs?: number;
  signal?: AbortSignal }) => AsyncIterable<ShardChange>;
  move: (shard: ShardRef, to: string, options?: { dryRun?: boolean }) => Promise<MoveStep>;
  cancelMove: (shard: ShardRef) => Promise<MoveStep>; abandon: (shard: ShardRef) => Promise<void>;
  keep: (shard: ShardRef, node: string) => Promise<MoveStep> }>;
type ShardSnapshot = Named<now.ShardSnapshot, { items: readonly ShardAssignment[];
  nextSeq: bigint }>;
type Consistency = Grown<now.Consistency, "leader" | "quorum">;
type Delivery = Grown<now.Delivery, "atLeastOnce" | "atMostOnce">;
type KeyMapping = Grown<now.KeyMapping, "modulo" | "jumpHash">;
type StreamInfo = Named<now.StreamInfo, { tenant: string; namespace: string; name: string;
  kind: "stream" | "queue" | "cache"; shards: number; replicationFactor: number;
  consistency: Consistency; delivery: Delivery; durable: boolean; retention: StreamRetention;
  region?: string; keyMapping: KeyMapping; incarnation?: bigint }>;
type StreamPatch = Named<now.StreamPatch, { consistency?: Consistency; delivery?: Delivery;
  durable?: boolean; retention?: Partial<StreamRetention>; replicationFactor?: number }>;
type StreamRetention = Named<now.StreamRetention, { maxAgeSeconds: number | null;
  maxSizeBytes: number | null }>;
type Streams = Named<now.Streams, { list: () => AsyncIterable<StreamInfo>;
  get: (name: string) => Promise<StreamInfo>; create: (spec: StreamSpec) => Promise<StreamInfo>;
  ensure: (spec: StreamSpec) => Promise<StreamInfo>;
  update: (name: string, patch: StreamPatch) => Promise<StreamInfo>;
  delete: (name: string) => Promise<void> }>;
type StreamSpec = Named<now.StreamSpec, { name: string; namespace?: string;
  kind?: "stream" | "queue"; shards?: number; replicationFactor?: number;
  consistency?: Consistency; delivery?: Delivery; durable?: boolean;
  retention?: Partial<StreamRetention>; region?: string; keyMapping?: KeyMapping }>;
type Namespace = Named<now.Namespace, { tenant: string; namespace: string; displayName: string }>;
type Namespaces = Named<now.Namespaces, { list: () => AsyncIterable<Namespace>;
  get: (namespace: string) => Promise<Namespace>;
  create: (spec: NamespaceSpec) => Promise<Namespace>;
  delete: (namespace: string) => Promise<void> }>;
type NamespaceSpec = Named<now.NamespaceSpec, { namespace: string; displayName?: string }>;
type Tenant = Named<now.Tenant, { tenant: string; displayName: string }>;
type Tenants = Named<now.Tenants, { list: () => AsyncIterable<Tenant>;
  get: (tenant: string) => Promise<Tenant>; create: (spec: TenantSpec) => Promise<Tenant>;
  delete: (tenant: string) => Promise<void> }>;
type TenantSpec = Named<now.TenantSpec, { tenant: string; displayName?: string }>;
type Audience = Grown<now.Audience, "felix-broker" | "felix-controlplane">;
type DelegatedToken = Named<now.DelegatedToken, { accessToken: string; expiresIn: number }>;
type ExchangeOptions = Named<now.ExchangeOptions, { requested?: readonly string[];
  resources?: readonly string[]; permissions?: readonly string[]; audience?: Audience;
  actorToken?: string }>;
type TokenPair = Named<now.TokenPair, { felixToken: string; refreshToken?: string;
  expiresIn: number; tokenType: "Bearer" }>;
type Tokens = Named<now.Tokens, { exchange: (idToken: string,
  options?: ExchangeOptions) => Promise<TokenPair>;
  refresh: (refreshToken: string, options?: { audience?: Audience }) => Promise<TokenPair>;
  delegate: (clientToken: string, options?: {
  permissions?: readonly string[] }) => Promise<DelegatedToken>;
  revoke: (principal: string) => Promise<number> }>;
type IdpIssuer = Named<now.IdpIssuer, { issuer: string; audiences: readonly string[];
  discoveryUrl?: string | null; jwksUrl?: string | null; claimMappings?: { subjectClaim?: string;
  groupsClaim?: string | null } }>;
type Issuers = Named<now.Issuers, { list: () => Promise<readonly IdpIssuer[]>;
  put: (issuer: IdpIssuer) => Promise<void>; delete: (issuer: string) => Promise<void> }>;
type Keys = Named<now.Keys, { list: () => Promise<readonly SigningKey[]>;
  stage: () => Promise<SigningKey>; activate: (kid: string) => Promise<void>;
  retire: (kid: string) => Promise<void>; jwks: () => Promise<readonly JsonWebKey[]> }>;
type SigningKey = Named<now.SigningKey, { kid: string; signs: boolean }>;
type Credentials = Named<now.Credentials, { name: string; tenant: string; namespace?: string;
  secret: string; controlPlanes: readonly string[]; brokers: readonly string[];
  serverName?: string; ca?: string }>;
type CredentialsSource = Grown<now.CredentialsSource, string | URL | Credentials>;
type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void }>;
type RetryClass = Grown<now.RetryClass,
  "retry" | "retry_after" | "redirect" | "outcome_unknown" | "fatal">;
type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "job_cancelled" | "job_dead" |
  "job_expired" | "job_unknown" | "limit_exceeded" | "not_found" | "not_leader" |
  "offset_mismatch" | "outcome_unknown" | "overloaded" | "producer_in_doubt" | "producer_stopped" |
  "protocol" | "runtime_unsupported" | "sequence_expired" | "sequence_gap" | "sequence_reused" |
  "shard_unavailable" | "stale_claim" | "subscription_lagged" | "subscription_lost" | "timeout" |
  "unauthenticated" | "unknown_producer" | "unsupported" | (string & Record<never, never>)>;
type ErrorDetail = Named<now.ErrorDetail, Readonly<Record<string, string | number>>>;
type FelixErrorInit = Named<now.FelixErrorInit, { message: string; operation: string;
  resource?: string | undefined; broker?: string | undefined; attempts?: number | undefined;
  brokerCode?: string | undefined; retry?: RetryClass | undefined;
  detail?: ErrorDetail | undefined; retryable?: boolean | undefined; cause?: unknown }>;
type FelixError = Kept<now.FelixError, Error & { name: string; code: FelixErrorCode;
  brokerCode?: string; retry?: RetryClass; detail?: ErrorDetail; retryable: boolean;
  outcomeUnknown: boolean; operation: string; resource?: string; broker?: string;
  attempts: number }>;
type ModuleValues = Kept<typeof now, {
  AdminClient: (new (options?: AdminOptions | CredentialAdminOptions) => any) & object;
  AdminError: (new (status: number, code: string, init: FelixErrorInit) => any) & object;
  bootstrap: (options: BootstrapAccess & { spec: BootstrapSpec }) => Promise<void>;
  devToken: (options: BootstrapAccess & { principal: string;
    audience?: Audience }) => Promise<TokenPair>;
  FelixError: (new (code: FelixErrorCode, init: FelixErrorInit) => any) & object;
}>;
