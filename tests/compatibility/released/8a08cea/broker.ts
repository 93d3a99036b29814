// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BindAddress, BrokerLog, CacheMetrics, CatalogChange, ConnectionMetrics, GroupMetrics,
  PrivateDeliveryCounters, PrivateEncodeStats, PrivateGroupCounters, PrivateGroupSettings,
  PrivateStreamRegistryOptions, SubscribeMetrics, WireMetrics } from "../a769997/broker.ts";
import type { CatalogShard, PrivateCacheDefinition, PrivateForwardAnswer, PrivateForwardCounters,
  PrivateForwardDone, PrivateForwardRefused, PrivateForwardTarget, PrivateNamedShard,
  PrivatePublishForward, PrivateStreamDefinition, ProcessMetrics,
  RunningBroker } from "../55b7a79/broker.ts";
import type { PrivateJournalLogName } from "../baf0b31/broker.ts";

export type PrivateListedStream = { durable: boolean; incarnation?: number; isCompact?: boolean;
  namespace: string; retention?: import("@felix/storage").RetentionPolicy;
  routing: "jump_hash" | "modulo"; shards: number; stream: string; tenant: string };
export type PrivateCatalogFile = { caches: ReadonlyArray<PrivateCacheDefinition>;
  deleted?: ReadonlyArray<PrivateCacheDefinition | PrivateStreamDefinition>; enablesKafka?: true;
  isBlank?: true; replaces?: { caches: ReadonlyArray<PrivateCacheDefinition>;
  streams: ReadonlyArray<PrivateListedStream> }; streams: ReadonlyArray<PrivateListedStream>;
  tenants: ReadonlyArray<string> };
export type PrivateCommitter = { commit: (staged: { next: number }) => Promise<void>;
  durable: number };
export type PrivateJournalLeader = {
  committer: (name: "stream" | PrivateJournalLogName) => import("@felix/storage").LogCommitter;
  open: (name: PrivateJournalLogName) => Promise<import("@felix/storage").SegmentLog> };
export type PrivateLedLog = { committer: import("@felix/storage").LogCommitter;
  lead: { confirm: (work?: Promise<unknown>) => Promise<void>; isStalled: boolean;
  tryConfirm?: () => boolean; within: <Result>(work: Promise<Result>) => Promise<Result> };
  log: import("@felix/storage").SegmentLog };
export type PrivateLedCache = { cache: PrivateLedLog; counters: PrivateLedLog;
  isLed: () => boolean };
export type FileCatalog = Kept<now.FileCatalog, {
  apply: (listed: PrivateCatalogFile) => CatalogChange & Promise<CatalogChange>;
  backups: Unexported<"ShardBackups"> | null; caches: Unexported<"CacheRegistry">;
  close: () => Promise<void>; followCache: (...args: [import("@felix/storage").ShardKey,
  import("@felix/storage").SegmentLog, import("@felix/storage").SegmentLog]) => void;
  groups: Unexported<"DurableGroups"> | null;
  hold: (...args: [import("@felix/storage").ShardKey, number]) => () => void;
  isServed: (...args: [CatalogShard]) => boolean;
  lead: (...args: [import("@felix/storage").ShardKey, import("@felix/storage").SegmentLog,
  PrivateCommitter, (PrivateJournalLeader | undefined)?]) => void;
  leadCache: (...args: [import("@felix/storage").ShardKey, PrivateLedCache]) => Promise<void>;
  leave: (...args: [CatalogShard]) => Promise<void>;
  pause: (...args: [import("@felix/storage").ShardKey,
  ("cache" | "counters" | "stream" | PrivateJournalLogName | undefined)?]) => () => void;
  place: (...args: [CatalogShard]) => Promise<void>;
  retentionOf: (...args: [{ incarnation?: number; name: string; namespace: string;
  tenant: string }]) => import("@felix/storage").RetentionPolicy;
  shards: Unexported<"ServedShards">; streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> }>;
export type PrivateKafkaBroker = { host: string; id: number; isLive: boolean; nodeId: string;
  port: number; rack: null | string };
export type PrivateReplicaAssignment = { followers: ReadonlyArray<string>; isQuorum: boolean };
export type PrivateClusterView = { awaitsFeatures?: boolean | undefined;
  brokers: () => Array<import("@felix/wire").BrokerAddress>; clusterId?: string | undefined;
  features?: ReadonlySet<string> | undefined;
  inspect?: (shard: PrivateNamedShard) => { accepted_generation?: bigint;
  assignment?: import("@felix/wire").ShardAssignment; committed?: bigint; detail?: string;
  fence?: import("@felix/wire").ShardFence; generation?: bigint;
  lease?: import("@felix/wire").ShardLease; node_id?: string; oldest?: bigint; phase?: string;
  reason?: string; replicas?: ReadonlyArray<import("@felix/wire").ShardReplica>; role?: string;
  serving?: boolean; shards?: number; stored_bytes?: bigint; tail?: bigint };
  isRevoked?: (credentialId: string) => boolean; isStale?: boolean | undefined;
  kafkaBrokers?: () => ReadonlyArray<PrivateKafkaBroker>; nodeId?: string;
  offsetIncarnationOf?: (stream: { name: string; namespace: string; tenant: string }) => number;
  ownerOf: (shard: PrivateNamedShard) => { addr?: string; generation: bigint; node_id?: string;
  unavailable?: string }; replicaNodesOf?: (shard: PrivateNamedShard) => ReadonlyArray<string>;
  replicasOf?: (shard: PrivateNamedShard) => null | { set: PrivateReplicaAssignment };
  serves: (shard: PrivateNamedShard) => boolean };
export type PrivateHttpApiOptions = { caCerts: () => ReadonlyArray<string>;
  certificate: () => { cert: string; key: string };
  controlPlane: null | { fetch: ((input: RequestInfo | URL,
  init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
  client?: Deno.HttpClient }) => Promise<Response>); urls: ReadonlyArray<string> };
  counters: import("@felix/gateway").GatewayCounters; version: string };
export type PrivateCacheForward = { condition: "absent" | "told" | null | { version: bigint };
  key: string; kind: "cache"; operation: "counter_add" | "counter_get" | "delete" |
  "deno.counter_add_expiring" | "deno.counter_delete" | "get" | "put"; ttlMs: null | number;
  value: Uint8Array<ArrayBufferLike> };
export type PrivateForwardRequest = PrivateCacheForward | PrivatePublishForward;
export type PrivateServeForward = (shard: PrivateNamedShard, token: string,
  request: PrivateForwardRequest) => Promise<PrivateForwardDone | PrivateForwardRefused>;
export type PrivateForwardLinks = {
  ask: (target: PrivateForwardTarget, shard: PrivateNamedShard, token: string,
  request: PrivateForwardRequest, timeoutMs: number) => Promise<PrivateForwardAnswer>;
  counters: PrivateForwardCounters;
  leaderOf: (shard: PrivateNamedShard) => PrivateForwardTarget | null;
  mayForwardTo?: (node: string) => boolean; serveWith: (serve: PrivateServeForward) => void };
export type PrivateBrokerSettings = { ackOnCommit: boolean; ackWaitTimeoutMs: number;
  authTimeoutMs: number; cacheMemoryBytes: number; catalogFile: null | string;
  clientAdvertiseAddr: null | string; compactionBytesPerSecond: number;
  controlplaneCa: null | string; controlplaneSyncIntervalMs: number;
  controlplaneUrl: null | string; devFile: null | string; devInfo: null | string;
  diskReserveBytes: null | number; durableStorageDir: null | string; eventBatchMaxBytes: number;
  eventBatchMaxDelayUs: number; eventBatchMaxEvents: number; fsyncIntervalMs: number;
  fsyncMode: "none" | "on_commit" | "periodic"; groupAckFsync: "on_commit" | "periodic";
  groups: import("@felix/service").Values<{ maxAttempts: import("@felix/service").Setting<number>;
  maxInFlight: import("@felix/service").Setting<number>;
  maxVisibilityMs: import("@felix/service").Setting<number>;
  maxWaitMs: import("@felix/service").Setting<number>;
  visibilityMs: import("@felix/service").Setting<number> }>; httpApi: boolean;
  indexSpacingBytes: number; internal: InternalSettings; internalTransport: "quic" | "tcp";
  jobMemoryBytes: number; jwksFile: null | string; jwksStaleMaxSeconds: number;
  jwksUrl: null | string; kafka: import("@felix/service").Values<{
  advertiseAddr: import("@felix/service").Setting<null | string>;
  anonymousToken: import("@felix/service").Setting<null | string>;
  autoCreateTopics: import("@felix/service").Setting<boolean>;
  defaultNamespace: import("@felix/service").Setting<string>;
  defaultPartitions: import("@felix/service").Setting<number>;
  groupInitialRebalanceDelayMs: import("@felix/service").Setting<number>;
  listen: import("@felix/service").Setting<BindAddress | null>;
  plaintext: import("@felix/service").Setting<boolean> }>; keepaliveMs: number; log: string;
  logFormat: "json" | "text" | null; maxClientConnections: number; maxConnectionsPerIp: number;
  maxFrameBytes: number; maxIdleTimeoutMs: number; maxKeyBytes: number; maxRecordsPerRead: number;
  maxSubscriptionsPerConn: number; metricsBind: BindAddress; nodeAdvertiseAddr: null | string;
  nodeCredentialsFile: null | string; nodeId: null | string; nodeRefreshTokenFile: null | string;
  nodeToken: null | string; nodeTokenFile: null | string; nodeZone: null | string;
  preauthMaxFrameBytes: number; preauthMaxStreamsPerConn: number; pubConnRecvWindow: number;
  pubIngressWait: boolean; pubQueueDepth: number; pubStreamRecvWindow: number;
  pubWorkersPerConn: number; publishConnInflightBytes: number; publishInflightBytes: number;
  publishQueueWaitMs: number; publishWindow: number; quicAlpnBind: BindAddress | null;
  quicBind: BindAddress; quicEngine: "native" | "quiche";
  quotas: import("@felix/service").Values<{
  overrides: import("@felix/service").Setting<null | string>;
  principal: { maxConnections: import("@felix/service").Setting<number>;
  maxGroups: import("@felix/service").Setting<number>;
  maxSubscriptions: import("@felix/service").Setting<number>;
  publishBurstMs: import("@felix/service").Setting<number>;
  publishBytesPerSec: import("@felix/service").Setting<number>;
  publishMsgsPerSec: import("@felix/service").Setting<number> };
  publishOverrides: import("@felix/service").Setting<null | string>;
  tenant: { maxConnections: import("@felix/service").Setting<number>;
  maxGroups: import("@felix/service").Setting<number>;
  maxStoredBytes: import("@felix/service").Setting<number>;
  maxSubscriptions: import("@felix/service").Setting<number>;
  publishBurstMs: import("@felix/service").Setting<number>;
  publishBytesPerSec: import("@felix/service").Setting<number>;
  publishMsgsPerSec: import("@felix/service").Setting<number> } }>; readinessCatchUpMs: number;
  recordHeaders: boolean; recordPublishers: boolean; regionId: string; repairChecksumTail: boolean;
  retentionBytes: null | number; retentionIntervalSeconds: number; retentionSeconds: null | number;
  scrubBytesPerSecond: number; scrubIntervalSeconds: number; segmentBytes: number;
  shutdownDrainTimeoutMs: number; shutdownPredrainMs: number; stopWithStdin: boolean;
  storageFaultFile: null | string; streamRingBytes: number; streamRingRecords: number;
  subFlushMaxItems: number; subMaxBytesPerWrite: number;
  subQueuePolicy: "block" | "drop_new" | "drop_old"; subscriberQueueBytes: number;
  subscriberQueueCapacity: number; subscriberQueueCapacityMax: number; tcpIdleTimeoutMs: number;
  tcpListener: "auto" | "off" | "on"; tenantMetricsMax: number; tlsCert: null | string;
  tlsCertExport: null | string; tlsCipherSuites: null | string; tlsClientCa: null | string;
  tlsKey: null | string; tlsRequireAlpn: boolean; tlsRequireCert: boolean;
  verifyAllOnOpen: boolean; webOrigins: null | string; webPlaintext: boolean;
  webTrustedProxies: null | string; workers: number };
export type PrivateStreamPolicy = { isCompact: boolean;
  retention: import("@felix/storage").RetentionPolicy };
export type PrivateCatalog = { backups?: Unexported<"ShardBackups"> | null;
  caches: Unexported<"CacheRegistry">; groups: Unexported<"DurableGroups"> | null;
  shards: { policyOf: (__0: { incarnation?: number; name: string; namespace: string;
  tenant: string }) => PrivateStreamPolicy }; streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> };
export type PrivateGrants = { allows: (action: string, object: string) => boolean;
  allowsGroup: (action: "group.consume" | "group.manage", stream: string,
  group: string) => boolean; credentialIds?: ReadonlyArray<string> | undefined;
  expiresAtSeconds: number; keysOf?: (action: "cache.read" | "cache.write",
  cache: string) => ReadonlyArray<string>; managesCluster?: boolean;
  readsGroup?: (stream: string, group: string) => boolean;
  sees: (kind: "cache" | "stream", name: string) => boolean; subject: string; tenant: string;
  viewsCluster?: boolean };
export type PrivateTokenVerifier = {
  verify: (tenant: string, token: string) => Promise<PrivateGrants> };
export type PrivateBrokerHealth = { certificate?: undefined | { endMs: number; listener: string };
  damagedLogs?: number; disk?: undefined | { bytes: bigint; freeBytes: bigint };
  failedLogs?: number; fullWrites?: number; memoryBytes?: number; version?: string };
export type PrivateBrokerContext = { advertisedAddress: null | string; catalog: PrivateCatalog;
  cluster: PrivateClusterView | null;
  connections: () => Array<import("@felix/wire").ConnectionEntry>; draining: () => boolean;
  forwards: Unexported<"Forwards"> | null; health: () => PrivateBrokerHealth; log: BrokerLog;
  metrics: BrokerMetrics; nextSubscriptionId: () => bigint; nowMs: () => number;
  onAuthRefused: (reason: AuthRefusal, remoteAddress: string) => void;
  onStorageFailure: (what: string, error: unknown) => void;
  pipeline: Unexported<"PublishPipeline">; pump: () => void;
  quickRequest: Unexported<"QuickRequest">; quotas: Unexported<"Quotas"> | null;
  settings: PrivateBrokerSettings; subscriptions: () =>
  Iterable<import("@felix/wire").SubscriptionInfo, DeclaredAny, DeclaredAny>;
  tokens: PrivateTokenVerifier; turn: Unexported<"TurnQueue">; wallMs: () => number;
  writers: Unexported<"WriterPool"> };
export type PrivateKafkaHost = { admit: (host: string) => (() => void) | null;
  context: PrivateBrokerContext };
export type PrivateRunningKafka = { close: () => void; drain: () => Promise<void>;
  sweep: (isClockTrusted: boolean) => void };
export type BrokerOptions = Named<now.BrokerOptions, { catalog: Catalog; clientCa?: null | string;
  clock?: { isTrusted: () => boolean; nowMs: () => number }; cluster?: PrivateClusterView | null;
  forwarding?: PrivateForwardLinks | null; health?: () => PrivateBrokerHealth;
  http?: undefined | { prefix: string;
  serve: (connection: import("@felix/transport").HttpConnection) => void };
  httpApi?: PrivateHttpApiOptions; log: BrokerLog; metrics: BrokerMetrics;
  settings: BrokerSettings; startKafka?: ((host: PrivateKafkaHost) =>
  Promise<PrivateRunningKafka>) | undefined;
  tcpTransport?: import("@felix/transport").Transport | undefined; tls: { cert: string;
  key: string }; tokens: TokenVerifier; transport: import("@felix/transport").Transport }>;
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
  controlplaneSyncIntervalMs?: number; diskReserveBytes?: null | number;
  durableStorageDir?: null | string; fsyncIntervalMs?: number;
  fsyncMode?: "none" | "on_commit" | "periodic"; groupAckFsync?: "on_commit" | "periodic";
  groups?: import("@felix/service").Values<{ maxAttempts: import("@felix/service").Setting<number>;
  maxInFlight: import("@felix/service").Setting<number>;
  maxVisibilityMs: import("@felix/service").Setting<number>;
  maxWaitMs: import("@felix/service").Setting<number>;
  visibilityMs: import("@felix/service").Setting<number> }>; httpApi?: boolean;
  indexSpacingBytes?: number; internal?: InternalSettings; internalTransport?: "quic" | "tcp";
  jobMemoryBytes?: number; kafka?: import("@felix/service").Values<{
  advertiseAddr: import("@felix/service").Setting<null | string>;
  anonymousToken: import("@felix/service").Setting<null | string>;
  autoCreateTopics: import("@felix/service").Setting<boolean>;
  defaultNamespace: import("@felix/service").Setting<string>;
  defaultPartitions: import("@felix/service").Setting<number>;
  groupInitialRebalanceDelayMs: import("@felix/service").Setting<number>;
  listen: import("@felix/service").Setting<BindAddress | null>;
  plaintext: import("@felix/service").Setting<boolean> }>; maxKeyBytes?: number;
  maxRecordsPerRead?: number; nodeAdvertiseAddr?: null | string;
  nodeCredentialsFile?: null | string; nodeId?: null | string;
  nodeRefreshTokenFile?: null | string; nodeToken?: null | string; nodeTokenFile?: null | string;
  nodeZone?: null | string; quotas?: import("@felix/service").Values<{
  overrides: import("@felix/service").Setting<null | string>;
  principal: { maxConnections: import("@felix/service").Setting<number>;
  maxGroups: import("@felix/service").Setting<number>;
  maxSubscriptions: import("@felix/service").Setting<number>;
  publishBurstMs: import("@felix/service").Setting<number>;
  publishBytesPerSec: import("@felix/service").Setting<number>;
  publishMsgsPerSec: import("@felix/service").Setting<number> };
  publishOverrides: import("@felix/service").Setting<null | string>;
  tenant: { maxConnections: import("@felix/service").Setting<number>;
  maxGroups: import("@felix/service").Setting<number>;
  maxStoredBytes: import("@felix/service").Setting<number>;
  maxSubscriptions: import("@felix/service").Setting<number>;
  publishBurstMs: import("@felix/service").Setting<number>;
  publishBytesPerSec: import("@felix/service").Setting<number>;
  publishMsgsPerSec: import("@felix/service").Setting<number> } }>; readinessCatchUpMs?: number;
  recordHeaders?: boolean; recordPublishers?: boolean; repairChecksumTail?: boolean;
  retentionBytes?: null | number; retentionIntervalSeconds?: number;
  retentionSeconds?: null | number; scrubBytesPerSecond?: number; scrubIntervalSeconds?: number;
  segmentBytes?: number; storageFaultFile?: null | string; tcpIdleTimeoutMs?: number;
  tcpListener?: "auto" | "off" | "on"; tlsCipherSuites?: null | string;
  tlsClientCa?: null | string; verifyAllOnOpen?: boolean; webOrigins?: null | string;
  webPlaintext?: boolean; webTrustedProxies?: null | string; workers?: number }>;
export type Catalog = Named<now.Catalog, { backups?: Unexported<"ShardBackups"> | null;
  caches: Unexported<"CacheRegistry">; streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> } & { groups?: Unexported<"DurableGroups"> | null;
  shards?: { policyOf: (__0: { incarnation?: number; name: string; namespace: string;
  tenant: string }) => PrivateStreamPolicy } }>;
export type AcceptsCatalog = Kept<Catalog, now.Catalog>;
export type Grants = Named<now.Grants, { allows: (action: string, object: string) => boolean;
  credentialIds?: ReadonlyArray<string> | undefined; expiresAtSeconds: number;
  keysOf?: (action: "cache.read" | "cache.write", cache: string) => ReadonlyArray<string>;
  managesCluster?: boolean; readsGroup?: (stream: string, group: string) => boolean;
  subject: string; tenant: string; viewsCluster?: boolean } & {
  allowsGroup?: (action: "group.consume" | "group.manage", stream: string,
  group: string) => boolean; sees?: (kind: "cache" | "stream", name: string) => boolean }>;
export type AcceptsGrants = Kept<Grants, now.Grants>;
export type PartialBrokerOptions = Named<now.PartialBrokerOptions, { catalog: Catalog;
  clientCa?: null | string; clock?: { isTrusted: () => boolean; nowMs: () => number };
  cluster?: PrivateClusterView | null; forwarding?: PrivateForwardLinks | null;
  health?: () => PrivateBrokerHealth; http?: undefined | { prefix: string;
  serve: (connection: import("@felix/transport").HttpConnection) => void };
  httpApi?: PrivateHttpApiOptions; log: BrokerLog; metrics: BrokerMetrics;
  settings?: { ackOnCommit?: boolean; ackWaitTimeoutMs?: number; authTimeoutMs?: number;
  cacheMemoryBytes?: number; catalogFile?: null | string; clientAdvertiseAddr?: null | string;
  compactionBytesPerSecond?: number; controlplaneCa?: null | string;
  controlplaneSyncIntervalMs?: number; controlplaneUrl?: null | string; devFile?: null | string;
  devInfo?: null | string; diskReserveBytes?: null | number; durableStorageDir?: null | string;
  eventBatchMaxBytes?: number; eventBatchMaxDelayUs?: number; eventBatchMaxEvents?: number;
  fsyncIntervalMs?: number; fsyncMode?: "none" | "on_commit" | "periodic";
  groupAckFsync?: "on_commit" | "periodic";
  groups?: import("@felix/service").Values<{ maxAttempts: import("@felix/service").Setting<number>;
  maxInFlight: import("@felix/service").Setting<number>;
  maxVisibilityMs: import("@felix/service").Setting<number>;
  maxWaitMs: import("@felix/service").Setting<number>;
  visibilityMs: import("@felix/service").Setting<number> }>; httpApi?: boolean;
  indexSpacingBytes?: number; internal?: InternalSettings; internalTransport?: "quic" | "tcp";
  jobMemoryBytes?: number; jwksFile?: null | string; jwksStaleMaxSeconds?: number;
  jwksUrl?: null | string; kafka?: import("@felix/service").Values<{
  advertiseAddr: import("@felix/service").Setting<null | string>;
  anonymousToken: import("@felix/service").Setting<null | string>;
  autoCreateTopics: import("@felix/service").Setting<boolean>;
  defaultNamespace: import("@felix/service").Setting<string>;
  defaultPartitions: import("@felix/service").Setting<number>;
  groupInitialRebalanceDelayMs: import("@felix/service").Setting<number>;
  listen: import("@felix/service").Setting<BindAddress | null>;
  plaintext: import("@felix/service").Setting<boolean> }>; keepaliveMs?: number; log?: string;
  logFormat?: "json" | "text" | null; maxClientConnections?: number; maxConnectionsPerIp?: number;
  maxFrameBytes?: number; maxIdleTimeoutMs?: number; maxKeyBytes?: number;
  maxRecordsPerRead?: number; maxSubscriptionsPerConn?: number; metricsBind?: BindAddress;
  nodeAdvertiseAddr?: null | string; nodeCredentialsFile?: null | string; nodeId?: null | string;
  nodeRefreshTokenFile?: null | string; nodeToken?: null | string; nodeTokenFile?: null | string;
  nodeZone?: null | string; preauthMaxFrameBytes?: number; preauthMaxStreamsPerConn?: number;
  pubConnRecvWindow?: number; pubIngressWait?: boolean; pubQueueDepth?: number;
  pubStreamRecvWindow?: number; pubWorkersPerConn?: number; publishConnInflightBytes?: number;
  publishInflightBytes?: number; publishQueueWaitMs?: number; publishWindow?: number;
  quicAlpnBind?: BindAddress | null; quicBind?: BindAddress; quicEngine?: "native" | "quiche";
  quotas?: import("@felix/service").Values<{
  overrides: import("@felix/service").Setting<null | string>;
  principal: { maxConnections: import("@felix/service").Setting<number>;
  maxGroups: import("@felix/service").Setting<number>;
  maxSubscriptions: import("@felix/service").Setting<number>;
  publishBurstMs: import("@felix/service").Setting<number>;
  publishBytesPerSec: import("@felix/service").Setting<number>;
  publishMsgsPerSec: import("@felix/service").Setting<number> };
  publishOverrides: import("@felix/service").Setting<null | string>;
  tenant: { maxConnections: import("@felix/service").Setting<number>;
  maxGroups: import("@felix/service").Setting<number>;
  maxStoredBytes: import("@felix/service").Setting<number>;
  maxSubscriptions: import("@felix/service").Setting<number>;
  publishBurstMs: import("@felix/service").Setting<number>;
  publishBytesPerSec: import("@felix/service").Setting<number>;
  publishMsgsPerSec: import("@felix/service").Setting<number> } }>; readinessCatchUpMs?: number;
  recordHeaders?: boolean; recordPublishers?: boolean; regionId?: string;
  repairChecksumTail?: boolean; retentionBytes?: null | number; retentionIntervalSeconds?: number;
  retentionSeconds?: null | number; scrubBytesPerSecond?: number; scrubIntervalSeconds?: number;
  segmentBytes?: number; shutdownDrainTimeoutMs?: number; shutdownPredrainMs?: number;
  stopWithStdin?: boolean; storageFaultFile?: null | string; streamRingBytes?: number;
  streamRingRecords?: number; subFlushMaxItems?: number; subMaxBytesPerWrite?: number;
  subQueuePolicy?: "block" | "drop_new" | "drop_old"; subscriberQueueBytes?: number;
  subscriberQueueCapacity?: number; subscriberQueueCapacityMax?: number; tcpIdleTimeoutMs?: number;
  tcpListener?: "auto" | "off" | "on"; tenantMetricsMax?: number; tlsCert?: null | string;
  tlsCertExport?: null | string; tlsCipherSuites?: null | string; tlsClientCa?: null | string;
  tlsKey?: null | string; tlsRequireAlpn?: boolean; tlsRequireCert?: boolean;
  verifyAllOnOpen?: boolean; webOrigins?: null | string; webPlaintext?: boolean;
  webTrustedProxies?: null | string; workers?: number };
  startKafka?: ((host: PrivateKafkaHost) => Promise<PrivateRunningKafka>) | undefined;
  tcpTransport?: import("@felix/transport").Transport | undefined; tls: { cert: string;
  key: string }; tokens: TokenVerifier; transport: import("@felix/transport").Transport }>;
export type AcceptsPartialBrokerOptions = Kept<PartialBrokerOptions, now.PartialBrokerOptions>;
export type TokenVerifier = Named<now.TokenVerifier, {
  verify: (tenant: string, token: string) => Promise<Grants> }>;
export type AcceptsTokenVerifier = Kept<TokenVerifier, now.TokenVerifier>;
export type AuthRefusal = Grown<now.AuthRefusal,
  "bad_algorithm" | "bad_claims" | "bad_signature" | "bad_tenant_id" | "expired" |
  "keys_unavailable" | "malformed_token" | "no_usable_keys" | "not_yet_valid" | "revoked" |
  "tenant_mismatch" | "token_too_large" | "unknown_tenant" | "wrong_audience" | "wrong_issuer">;
export type AcceptsAuthRefusal = Kept<AuthRefusal, now.AuthRefusal>;
export type AuthRefused = Kept<now.AuthRefused, { code: "auth_refused"; name: "AuthRefused";
  reason: AuthRefusal }>;
export type CatalogOptions = Named<now.CatalogOptions, {
  cacheEnvironment?: import("@felix/storage").CacheEnvironment; cacheMemoryBytes: number;
  groupEnvironment?: { after: (delayMs: number, run: () => void) => () => void;
  counters: PrivateGroupCounters; isClockTrusted?: () => boolean; nowMs: () => number;
  settings: PrivateGroupSettings; warn: (what: string) => void };
  isCopied?: (shard: CatalogShard) => boolean; isReplicated?: (shard: CatalogShard) => boolean;
  jobMemoryBytes?: number; mayConvertJournals?: () => boolean; mayRecordJobs?: () => boolean;
  retention?: import("@felix/storage").RetentionPolicy; serves?: (shard: CatalogShard) => boolean;
  store?: import("@felix/storage").LogStore | null; streams: PrivateStreamRegistryOptions }>;
export type AcceptsCatalogOptions = Kept<CatalogOptions, now.CatalogOptions>;
export type ListedCatalog = Kept<now.ListedCatalog, {
  apply: (listed: PrivateCatalogFile) => CatalogChange & Promise<CatalogChange>;
  backups: Unexported<"ShardBackups"> | null; caches: Unexported<"CacheRegistry">;
  close: () => Promise<void>; followCache: (...args: [import("@felix/storage").ShardKey,
  import("@felix/storage").SegmentLog, import("@felix/storage").SegmentLog]) => void;
  groups: Unexported<"DurableGroups"> | null;
  hold: (...args: [import("@felix/storage").ShardKey, number]) => () => void;
  isServed: (...args: [CatalogShard]) => boolean;
  lead: (...args: [import("@felix/storage").ShardKey, import("@felix/storage").SegmentLog,
  PrivateCommitter, (PrivateJournalLeader | undefined)?]) => void;
  leadCache: (...args: [import("@felix/storage").ShardKey, PrivateLedCache]) => Promise<void>;
  leave: (...args: [CatalogShard]) => Promise<void>;
  pause: (...args: [import("@felix/storage").ShardKey,
  ("cache" | "counters" | "stream" | PrivateJournalLogName | undefined)?]) => () => void;
  place: (...args: [CatalogShard]) => Promise<void>;
  retentionOf: (...args: [{ incarnation?: number; name: string; namespace: string;
  tenant: string }]) => import("@felix/storage").RetentionPolicy;
  shards: Unexported<"ServedShards">; streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> }>;
export type InternalSettings = Named<now.InternalSettings, { bind: BindAddress;
  cacheReadMode: "lease" | "round";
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
export type KafkaSettings = Named<now.KafkaSettings, import("@felix/service").Values<{
  advertiseAddr: import("@felix/service").Setting<null | string>;
  anonymousToken: import("@felix/service").Setting<null | string>;
  autoCreateTopics: import("@felix/service").Setting<boolean>;
  defaultNamespace: import("@felix/service").Setting<string>;
  defaultPartitions: import("@felix/service").Setting<number>;
  groupInitialRebalanceDelayMs: import("@felix/service").Setting<number>;
  listen: import("@felix/service").Setting<BindAddress | null>;
  plaintext: import("@felix/service").Setting<boolean> }>>;
export type AcceptsKafkaSettings = Kept<KafkaSettings, now.KafkaSettings>;
export type AuthMetrics = Kept<now.AuthMetrics, { excesses: { "too many refused tokens": number;
  "too many streams before authentication": number }; keySetFailures: number; keySetLoads: number;
  malformedKeys: number; ok: number; refusals: { bad_algorithm: number; bad_claims: number;
  bad_signature: number; bad_tenant_id: number; expired: number; keys_unavailable: number;
  malformed_token: number; no_usable_keys: number; not_yet_valid: number; revoked: number;
  tenant_mismatch: number; token_too_large: number; unknown_tenant: number; wrong_audience: number;
  wrong_issuer: number }; refused: (reason: AuthRefusal) => void; signaturesChecked: number;
  staleKeySets: number; timeouts: number; unknownPermissions: number; verdictsRemembered: number }>;
export type KafkaGroupView = Named<now.KafkaGroupView, { members: number; name: string;
  namespace: string; positions: ReadonlyArray<{ offset: number; partition: number;
  topic: string }>; state: string; tenant: string }>;
export type AcceptsKafkaGroupView = Kept<KafkaGroupView, now.KafkaGroupView>;
export type KafkaMetrics = Named<now.KafkaMetrics, { connections: () => number;
  groups: () => Iterable<KafkaGroupView, DeclaredAny, DeclaredAny>;
  requests: Map<string, number> }>;
export type AcceptsKafkaMetrics = Kept<KafkaMetrics, now.KafkaMetrics>;
export type BrokerMetrics = Named<now.BrokerMetrics, { auth: now.AuthMetrics; cache: CacheMetrics;
  connections: ConnectionMetrics; delivery: PrivateDeliveryCounters; encodes: PrivateEncodeStats;
  groups: GroupMetrics; http?: import("@felix/gateway").GatewayCounters; kafka?: KafkaMetrics;
  pipeline: Unexported<"PublishCounters">; process: ProcessMetrics; publish: now.PublishMetrics;
  subscribe: SubscribeMetrics; tenants: Unexported<"TenantCounters">; wire: WireMetrics }>;
export type AcceptsBrokerMetrics = Kept<BrokerMetrics, now.BrokerMetrics>;
type ModuleValues = Kept<typeof now, {
  AUTH_REFUSALS: ReadonlyArray<AuthRefusal>;
  FileCatalog: new (options: CatalogOptions) => now.FileCatalog;
  startBroker: (options: PartialBrokerOptions) => Promise<RunningBroker>;
  mayReadGroup: (grants: PrivateGrants, stream: string, group: string) => boolean;
  AuthRefused: new (reason: AuthRefusal, message: string,
    options?: ErrorOptions) => now.AuthRefused;
  ListedCatalog: new (options: CatalogOptions) => now.FileCatalog;
  createBrokerMetrics: (options: { tenantMetricsMax: number }) => BrokerMetrics;
  AuthMetrics: new () => now.AuthMetrics;
}>;
