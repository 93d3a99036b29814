// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AuthRefusal, BindAddress, BrokerLog, CacheMetrics, CatalogChange, ConnectionMetrics,
  GroupMetrics, JsonPublish, LogFields, LogLevel, PrivateDeliveryCounters, PrivateEncodeStats,
  PrivateGroupEnvironment, PrivateStreamRegistryOptions, SubscribeMetrics,
  WireMetrics } from "../a769997/broker.ts";

export type PrivateListedStream = { durable: boolean; incarnation?: number; namespace: string;
  retention?: import("@felix/storage").RetentionPolicy; routing: "jump_hash" | "modulo";
  shards: number; stream: string; tenant: string };
export type PrivateCacheDefinition = { cache: string; incarnation?: number; namespace: string;
  shards: number; tenant: string };
export type PrivateStreamDefinition = { durable: boolean; incarnation?: number; namespace: string;
  routing: "jump_hash" | "modulo"; shards: number; stream: string; tenant: string };
export type PrivateCatalogFile = { caches: ReadonlyArray<PrivateCacheDefinition>;
  deleted?: ReadonlyArray<PrivateCacheDefinition | PrivateStreamDefinition>; isBlank?: true;
  replaces?: { caches: ReadonlyArray<PrivateCacheDefinition>;
  streams: ReadonlyArray<PrivateListedStream> }; streams: ReadonlyArray<PrivateListedStream>;
  tenants: ReadonlyArray<string> };
export type PrivateKeeper = { commit: (staged: { next: number }) => Promise<void>;
  durable: number };
export type PrivateCopiedLead = { confirm: () => Promise<void>; isStalled: boolean;
  within: <Result>(work: Promise<Result>) => Promise<Result> };
export type PrivateLedLog = { keeper: import("@felix/storage").LogKeeper; lead: PrivateCopiedLead;
  log: import("@felix/storage").SegmentLog };
export type PrivateLedCache = { cache: PrivateLedLog; counters: PrivateLedLog;
  isLed: () => boolean };
export type FileCatalog = Kept<now.FileCatalog, {
  apply: (file: PrivateCatalogFile) => CatalogChange & Promise<CatalogChange>;
  caches: Unexported<"CacheRegistry">; close: () => Promise<void>;
  followCache: (copied: import("@felix/storage").ShardKey,
  values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  groups: Unexported<"DurableGroups"> | null; isServed: (shard: CatalogShard) => boolean;
  lead: (copied: import("@felix/storage").ShardKey, log: import("@felix/storage").SegmentLog,
  keeper: PrivateKeeper) => void; leadCache: (copied: import("@felix/storage").ShardKey,
  led: PrivateLedCache) => Promise<void>; leave: (left: CatalogShard) => Promise<void>;
  pause: (paused: import("@felix/storage").ShardKey,
  log?: "cache" | "counters" | "stream") => () => void;
  place: (moved: CatalogShard) => Promise<void>; streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> }>;
export type PrivateNamedShard = { kind: "cache" | "stream"; name: string; namespace: string;
  shard: number; tenant: string };
export type PrivateCopySet = { followers: ReadonlyArray<string>; isQuorum: boolean };
export type PrivateClusterView = { brokers: () => Array<import("@felix/wire").BrokerAddress>;
  copiesOf?: (shard: PrivateNamedShard) => null | { set: PrivateCopySet };
  features?: ReadonlySet<string>; inspect?: (shard: PrivateNamedShard) => {
  accepted_generation?: bigint; assignment?: import("@felix/wire").ShardAssignment;
  committed?: bigint; detail?: string; fence?: import("@felix/wire").ShardFence;
  generation?: bigint; lease?: import("@felix/wire").ShardLease; node_id?: string; phase?: string;
  reason?: string; replicas?: ReadonlyArray<import("@felix/wire").ShardReplica>; role?: string;
  serving?: boolean; shards?: number; tail?: bigint }; nodeId?: string;
  ownerOf: (shard: PrivateNamedShard) => { addr?: string; generation: bigint; node_id?: string;
  unavailable?: string }; serves: (shard: PrivateNamedShard) => boolean };
export type PrivateForwardCounters = { forwardRetries: number; forwards: { exhausted: number;
  indeterminate: number; ok: number; refused: number } };
export type PrivateForwardTarget = { generation: number; node: string };
export type PrivatePublishForward = { blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>>;
  bodies: ReadonlyArray<Uint8Array<ArrayBufferLike>>; count: number; isAcked: boolean;
  kind: "publish" };
export type PrivateCacheForward = { condition: "absent" | "told" | null | { version: bigint };
  key: string; kind: "cache"; operation: "counter_add" | "counter_get" | "delete" | "get" | "put";
  ttlMs: null | number; value: Uint8Array<ArrayBufferLike> };
export type PrivateForwardRequest = PrivateCacheForward | PrivatePublishForward;
export type PrivateForwardDone = { first: null | number;
  kind: "published" } | { isApplied: boolean; kind: "cached";
  value: Uint8Array<ArrayBufferLike> | null; version: bigint | null };
export type PrivateForwardRefusal = "malformed" | "overload" | "stale_route" | "storage_failed" |
  "unauthorized" | "unavailable" | "unsupported";
export type PrivateForwardRefused = { code: PrivateForwardRefusal; detail: string;
  kind: "refused" };
export type PrivateForwardAnswer = PrivateForwardDone | PrivateForwardRefused | {
  kind: "lost" } | { kind: "not_leader"; leader: PrivateForwardTarget } | { kind: "unsent" };
export type PrivateForwardLinks = {
  ask: (target: PrivateForwardTarget, shard: PrivateNamedShard, token: string,
  request: PrivateForwardRequest, timeoutMs: number) => Promise<PrivateForwardAnswer>;
  counters: PrivateForwardCounters;
  leaderOf: (shard: PrivateNamedShard) => PrivateForwardTarget | null;
  serveWith: (serve: Unexported<"ServeForward">) => void };
export type BrokerOptions = Named<now.BrokerOptions, { catalog: Catalog;
  cluster?: PrivateClusterView | null; forwarding?: PrivateForwardLinks | null; log: BrokerLog;
  metrics: BrokerMetrics; settings: BrokerSettings; tls: { cert: string; key: string };
  tokens: TokenVerifier; transport: import("@felix/transport").Transport }>;
export type AcceptsBrokerOptions = Kept<BrokerOptions, now.BrokerOptions>;
export type BrokerSettings = Named<now.BrokerSettings, { ackOnCommit: boolean;
  ackWaitTimeoutMs: number; authTimeoutMs: number; cacheMemoryBytes: number;
  catalogFile: null | string; clientAdvertiseAddr: null | string; controlplaneCa: null | string;
  controlplaneUrl: null | string; devFile: null | string; devInfo: null | string;
  eventBatchMaxBytes: number; eventBatchMaxDelayUs: number; eventBatchMaxEvents: number;
  jwksFile: null | string; jwksStaleMaxSeconds: number; jwksUrl: null | string;
  keepaliveMs: number; log: string; logFormat: "json" | "text" | null;
  maxClientConnections: number; maxConnectionsPerIp: number; maxFrameBytes: number;
  maxIdleTimeoutMs: number; maxSubscriptionsPerConn: number; metricsBind: BindAddress;
  preauthMaxFrameBytes: number; preauthMaxStreamsPerConn: number; pubConnRecvWindow: number;
  pubIngressWait: boolean; pubQueueDepth: number; pubStreamRecvWindow: number;
  pubWorkersPerConn: number; publishConnInflightBytes: number; publishInflightBytes: number;
  publishQueueWaitMs: number; publishWindow: number; quicAlpnBind: BindAddress | null;
  quicBind: BindAddress; quicEngine: "native" | "quiche"; regionId: string;
  shutdownDrainTimeoutMs: number; shutdownPredrainMs: number; stopWithStdin: boolean;
  streamRingBytes: number; streamRingRecords: number; subFlushMaxItems: number;
  subMaxBytesPerWrite: number; subQueuePolicy: "block" | "drop_new" | "drop_old";
  subscriberQueueBytes: number; subscriberQueueCapacity: number;
  subscriberQueueCapacityMax: number; tenantMetricsMax: number; tlsCert: null | string;
  tlsCertExport: null | string; tlsKey: null | string; tlsRequireAlpn: boolean;
  tlsRequireCert: boolean } & { compactionBytesPerSecond?: number;
  controlplaneSyncIntervalMs?: number; durableStorageDir?: null | string; fsyncIntervalMs?: number;
  fsyncMode?: "none" | "on_commit" | "periodic"; groupAckFsync?: "on_commit" | "periodic";
  groups?: import("@felix/service").Values<{ maxAttempts: import("@felix/service").Setting<number>;
  maxInFlight: import("@felix/service").Setting<number>;
  maxVisibilityMs: import("@felix/service").Setting<number>;
  maxWaitMs: import("@felix/service").Setting<number>;
  visibilityMs: import("@felix/service").Setting<number> }>; indexSpacingBytes?: number;
  internal?: InternalSettings; maxRecordsPerRead?: number; nodeAdvertiseAddr?: null | string;
  nodeId?: null | string; nodeRefreshTokenFile?: null | string; nodeToken?: null | string;
  nodeTokenFile?: null | string; nodeZone?: null | string; recordHeaders?: boolean;
  recordPublishers?: boolean; repairChecksumTail?: boolean; retentionBytes?: null | number;
  retentionIntervalSeconds?: number; retentionSeconds?: null | number; segmentBytes?: number;
  storageFaultFile?: null | string; verifyAllOnOpen?: boolean; workers?: number }>;
export type AcceptsBrokerSettings = Kept<BrokerSettings, now.BrokerSettings>;
export type Catalog = Named<now.Catalog, { caches: Unexported<"CacheRegistry">;
  streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> } & { groups?: Unexported<"DurableGroups"> | null }>;
export type AcceptsCatalog = Kept<Catalog, now.Catalog>;
export type Grants = Named<now.Grants, { allows: (action: string, object: string) => boolean;
  expiresAtSeconds: number; keysOf?: (action: "cache.read" | "cache.write",
  cache: string) => ReadonlyArray<string>; subject: string; tenant: string;
  viewsCluster?: boolean } & { allowsGroup?: (action: "group.consume" | "group.manage",
  stream: string, group: string) => boolean;
  sees?: (kind: "cache" | "stream", name: string) => boolean }>;
export type AcceptsGrants = Kept<Grants, now.Grants>;
export type TokenVerifier = Named<now.TokenVerifier, {
  verify: (tenant: string, token: string) => Promise<Grants> }>;
export type AcceptsTokenVerifier = Kept<TokenVerifier, now.TokenVerifier>;
export type AcceptsLogFields = Kept<LogFields, now.LogFields>;
export type AcceptsLogLevel = Kept<LogLevel, now.LogLevel>;
export type CatalogOptions = Named<now.CatalogOptions, {
  cacheEnvironment?: import("@felix/storage").CacheEnvironment; cacheMemoryBytes: number;
  groupEnvironment?: PrivateGroupEnvironment; isCopied?: (shard: CatalogShard) => boolean;
  retention?: import("@felix/storage").RetentionPolicy; serves?: (shard: CatalogShard) => boolean;
  store?: import("@felix/storage").LogStore | null; streams: PrivateStreamRegistryOptions }>;
export type AcceptsCatalogOptions = Kept<CatalogOptions, now.CatalogOptions>;
export type CatalogShard = Named<now.CatalogShard, { incarnation?: number;
  kind: "cache" | "stream"; name: string; namespace: string; shard: number; tenant: string }>;
export type AcceptsCatalogShard = Kept<CatalogShard, now.CatalogShard>;
export type ListedCatalog = Kept<now.ListedCatalog, {
  apply: (file: PrivateCatalogFile) => CatalogChange & Promise<CatalogChange>;
  caches: Unexported<"CacheRegistry">; close: () => Promise<void>;
  followCache: (copied: import("@felix/storage").ShardKey,
  values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  groups: Unexported<"DurableGroups"> | null; isServed: (shard: CatalogShard) => boolean;
  lead: (copied: import("@felix/storage").ShardKey, log: import("@felix/storage").SegmentLog,
  keeper: PrivateKeeper) => void; leadCache: (copied: import("@felix/storage").ShardKey,
  led: PrivateLedCache) => Promise<void>; leave: (left: CatalogShard) => Promise<void>;
  pause: (paused: import("@felix/storage").ShardKey,
  log?: "cache" | "counters" | "stream") => () => void;
  place: (moved: CatalogShard) => Promise<void>; streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> }>;
export type InternalSettings = Named<now.InternalSettings, { bind: BindAddress;
  copies: import("@felix/service").Values<{ maxRebuilds: import("@felix/service").Setting<number>;
  moveBytesPerSecond: import("@felix/service").Setting<number>;
  rebuildBytesPerSecond: import("@felix/service").Setting<number> }>; dialBind: null | string;
  isLeaseStrict: boolean; moveHoldMax: number; moveHoldMs: number; partitionFile: null | string;
  peers: import("@felix/service").Values<{
  handshakeTimeoutMs: import("@felix/service").Setting<number>;
  idleTimeoutMs: import("@felix/service").Setting<number>;
  maxInFlight: import("@felix/service").Setting<number>;
  maxInbound: import("@felix/service").Setting<number>;
  maxInboundPerSource: import("@felix/service").Setting<number>;
  reconnectBaseMs: import("@felix/service").Setting<number>;
  reconnectMaxMs: import("@felix/service").Setting<number>;
  requestTimeoutMs: import("@felix/service").Setting<number>;
  streamsPerConnection: import("@felix/service").Setting<number> }>; quorumTimeoutMs: number;
  suspectAfterMs: number; tls: null | { ca: string; cert: string; key: string } }>;
export type AcceptsInternalSettings = Kept<InternalSettings, now.InternalSettings>;
export type PublishResult = Grown<now.PublishResult,
  "accepted" | "dropped" | "error" | "forwarded" | "not_owner" | "ok" | "unroutable">;
export type AcceptsPublishResult = Kept<PublishResult, now.PublishResult>;
export type PublishMetrics = Kept<now.PublishMetrics, { ackedDropped: { internal: number;
  not_found: number; shutdown: number }; bytes: number; json: (frame: JsonPublish) => void;
  jsonFrames: { publish: number; publish_batch: number; publish_idempotent: number };
  latency: (elapsedMs: number, mode?: "commit" | "enqueue") => void;
  latencyCommit: import("@felix/service").Histogram;
  latencyEnqueue: import("@felix/service").Histogram; queueDepth: () => number;
  requests: { accepted: number; dropped: number; error: number; forwarded: number;
  not_owner: number; ok: number; unroutable: number };
  result: (result: PublishResult, payloadBytes: number) => void }>;
export type AuthMetrics = Kept<now.AuthMetrics, { excesses: { "too many refused tokens": number;
  "too many streams before authentication": number }; keySetFailures: number; keySetLoads: number;
  malformedKeys: number; ok: number; refusals: { bad_algorithm: number; bad_claims: number;
  bad_signature: number; bad_tenant_id: number; expired: number; keys_unavailable: number;
  malformed_token: number; no_usable_keys: number; not_yet_valid: number; tenant_mismatch: number;
  token_too_large: number; unknown_tenant: number; wrong_audience: number; wrong_issuer: number };
  refused: (reason: AuthRefusal) => void; signaturesChecked: number; staleKeySets: number;
  timeouts: number; unknownPermissions: number; verdictsRemembered: number }>;
export type ProcessMetrics = Named<now.ProcessMetrics, { drainDurationMs: number;
  drainForced: { [key: string]: number }; eventLoopLag: import("@felix/service").Histogram;
  ready: 0 | 1 }>;
export type AcceptsProcessMetrics = Kept<ProcessMetrics, now.ProcessMetrics>;
export type BrokerMetrics = Named<now.BrokerMetrics, { auth: now.AuthMetrics; cache: CacheMetrics;
  connections: ConnectionMetrics; delivery: PrivateDeliveryCounters; encodes: PrivateEncodeStats;
  groups: GroupMetrics; pipeline: Unexported<"PublishCounters">; process: ProcessMetrics;
  publish: now.PublishMetrics; subscribe: SubscribeMetrics; tenants: Unexported<"TenantCounters">;
  wire: WireMetrics }>;
export type AcceptsBrokerMetrics = Kept<BrokerMetrics, now.BrokerMetrics>;
export type RunningBroker = Named<now.RunningBroker, { address: string; alpnPort: null | number;
  close: () => Promise<void>; drain: (budgetMs: number) => Promise<{
  forced: ReadonlyArray<string> }>; port: number }>;
type ModuleValues = Kept<typeof now, {
  LEEWAY_SECONDS: 60;
  FileCatalog: new (options: CatalogOptions) => now.FileCatalog;
  startBroker: (options: BrokerOptions) => Promise<RunningBroker>;
  hasExpired: (__0: { expiresAtSeconds: number }, nowSeconds: number) => boolean;
  ListedCatalog: new (options: CatalogOptions) => now.FileCatalog;
  createBrokerMetrics: (options: { tenantMetricsMax: number }) => BrokerMetrics;
  PublishMetrics: new () => now.PublishMetrics;
  AuthMetrics: new () => now.AuthMetrics;
}>;
