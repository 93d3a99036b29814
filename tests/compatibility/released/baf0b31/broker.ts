// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BindAddress, BrokerLog, CatalogChange, PrivateGroupCounters, PrivateGroupSettings,
  PrivateStreamRegistryOptions } from "../a769997/broker.ts";
import type { BrokerMetrics, Catalog, CatalogShard, InternalSettings, PrivateCatalogFile,
  PrivateCopySet, PrivateForwardAnswer, PrivateForwardCounters, PrivateForwardDone,
  PrivateForwardRefused, PrivateForwardRequest, PrivateForwardTarget, PrivateKeeper,
  PrivateLedCache, PrivateNamedShard, RunningBroker, TokenVerifier } from "../55b7a79/broker.ts";

export type PrivateJournalLogName = "group_cursors" | "group_dead_letters";
export type PrivateJournalLeader = { keepers: { group_cursors: import("@felix/storage").LogKeeper;
  group_dead_letters: import("@felix/storage").LogKeeper };
  open: (name: PrivateJournalLogName) => Promise<import("@felix/storage").SegmentLog>;
  secureStream: (next: number) => Promise<void> };
export type FileCatalog = Kept<now.FileCatalog, {
  apply: (file: PrivateCatalogFile) => CatalogChange & Promise<CatalogChange>;
  caches: Unexported<"CacheRegistry">; close: () => Promise<void>;
  followCache: (copied: import("@felix/storage").ShardKey,
  values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  groups: Unexported<"DurableGroups"> | null;
  hold: (held: import("@felix/storage").ShardKey, maxMs: number) => () => void;
  isServed: (shard: CatalogShard) => boolean;
  lead: (copied: import("@felix/storage").ShardKey, log: import("@felix/storage").SegmentLog,
  keeper: PrivateKeeper, journal?: PrivateJournalLeader) => void;
  leadCache: (copied: import("@felix/storage").ShardKey, led: PrivateLedCache) => Promise<void>;
  leave: (left: CatalogShard) => Promise<void>;
  pause: (paused: import("@felix/storage").ShardKey,
  log?: "cache" | "counters" | "stream" | PrivateJournalLogName) => () => void;
  place: (moved: CatalogShard) => Promise<void>; streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> }>;
export type PrivateClusterView = { brokers: () => Array<import("@felix/wire").BrokerAddress>;
  copiesOf?: (shard: PrivateNamedShard) => null | { set: PrivateCopySet };
  features?: ReadonlySet<string> | undefined;
  inspect?: (shard: PrivateNamedShard) => { accepted_generation?: bigint;
  assignment?: import("@felix/wire").ShardAssignment; committed?: bigint; detail?: string;
  fence?: import("@felix/wire").ShardFence; generation?: bigint;
  lease?: import("@felix/wire").ShardLease; node_id?: string; phase?: string; reason?: string;
  replicas?: ReadonlyArray<import("@felix/wire").ShardReplica>; role?: string; serving?: boolean;
  shards?: number; tail?: bigint }; nodeId?: string;
  ownerOf: (shard: PrivateNamedShard) => { addr?: string; generation: bigint; node_id?: string;
  unavailable?: string }; serves: (shard: PrivateNamedShard) => boolean };
export type PrivateServeForward = (shard: PrivateNamedShard, token: string,
  request: PrivateForwardRequest) => Promise<PrivateForwardDone | PrivateForwardRefused>;
export type PrivateForwardLinks = {
  ask: (target: PrivateForwardTarget, shard: PrivateNamedShard, token: string,
  request: PrivateForwardRequest, timeoutMs: number) => Promise<PrivateForwardAnswer>;
  counters: PrivateForwardCounters;
  leaderOf: (shard: PrivateNamedShard) => PrivateForwardTarget | null;
  serveWith: (serve: PrivateServeForward) => void };
export type PrivateBrokerHealth = { certificate?: undefined | { endMs: number; listener: string };
  damagedLogs?: number; disk?: undefined | { bytes: bigint; freeBytes: bigint };
  failedLogs?: number; fullWrites?: number };
export type BrokerOptions = Named<now.BrokerOptions, { catalog: Catalog; clientCa?: null | string;
  cluster?: PrivateClusterView | null; forwarding?: PrivateForwardLinks | null;
  health?: () => PrivateBrokerHealth; log: BrokerLog; metrics: BrokerMetrics;
  settings: BrokerSettings; tcpTransport?: import("@felix/transport").Transport | undefined;
  tls: { cert: string; key: string }; tokens: TokenVerifier;
  transport: import("@felix/transport").Transport }>;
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
  internal?: InternalSettings; internalTransport?: "quic" | "tcp"; jobMemoryBytes?: number;
  maxKeyBytes?: number; maxRecordsPerRead?: number; nodeAdvertiseAddr?: null | string;
  nodeCredentialsFile?: null | string; nodeId?: null | string;
  nodeRefreshTokenFile?: null | string; nodeToken?: null | string; nodeTokenFile?: null | string;
  nodeZone?: null | string; readinessCatchUpMs?: number; recordHeaders?: boolean;
  recordPublishers?: boolean; repairChecksumTail?: boolean; retentionBytes?: null | number;
  retentionIntervalSeconds?: number; retentionSeconds?: null | number;
  scrubBytesPerSecond?: number; scrubIntervalSeconds?: number; segmentBytes?: number;
  storageFaultFile?: null | string; tcpIdleTimeoutMs?: number; tcpListener?: "auto" | "off" | "on";
  tlsCipherSuites?: null | string; tlsClientCa?: null | string; verifyAllOnOpen?: boolean;
  webOrigins?: null | string; webPlaintext?: boolean; workers?: number }>;
export type PartialBrokerOptions = Named<now.PartialBrokerOptions, { catalog: Catalog;
  clientCa?: null | string; cluster?: PrivateClusterView | null;
  forwarding?: PrivateForwardLinks | null; health?: () => PrivateBrokerHealth; log: BrokerLog;
  metrics: BrokerMetrics; settings?: { ackOnCommit?: boolean; ackWaitTimeoutMs?: number;
  authTimeoutMs?: number; cacheMemoryBytes?: number; catalogFile?: null | string;
  clientAdvertiseAddr?: null | string; compactionBytesPerSecond?: number;
  controlplaneCa?: null | string; controlplaneSyncIntervalMs?: number;
  controlplaneUrl?: null | string; devFile?: null | string; devInfo?: null | string;
  durableStorageDir?: null | string; eventBatchMaxBytes?: number; eventBatchMaxDelayUs?: number;
  eventBatchMaxEvents?: number; fsyncIntervalMs?: number;
  fsyncMode?: "none" | "on_commit" | "periodic"; groupAckFsync?: "on_commit" | "periodic";
  groups?: import("@felix/service").Values<{ maxAttempts: import("@felix/service").Setting<number>;
  maxInFlight: import("@felix/service").Setting<number>;
  maxVisibilityMs: import("@felix/service").Setting<number>;
  maxWaitMs: import("@felix/service").Setting<number>;
  visibilityMs: import("@felix/service").Setting<number> }>; indexSpacingBytes?: number;
  internal?: InternalSettings; internalTransport?: "quic" | "tcp"; jobMemoryBytes?: number;
  jwksFile?: null | string; jwksStaleMaxSeconds?: number; jwksUrl?: null | string;
  keepaliveMs?: number; log?: string; logFormat?: "json" | "text" | null;
  maxClientConnections?: number; maxConnectionsPerIp?: number; maxFrameBytes?: number;
  maxIdleTimeoutMs?: number; maxKeyBytes?: number; maxRecordsPerRead?: number;
  maxSubscriptionsPerConn?: number; metricsBind?: BindAddress; nodeAdvertiseAddr?: null | string;
  nodeCredentialsFile?: null | string; nodeId?: null | string;
  nodeRefreshTokenFile?: null | string; nodeToken?: null | string; nodeTokenFile?: null | string;
  nodeZone?: null | string; preauthMaxFrameBytes?: number; preauthMaxStreamsPerConn?: number;
  pubConnRecvWindow?: number; pubIngressWait?: boolean; pubQueueDepth?: number;
  pubStreamRecvWindow?: number; pubWorkersPerConn?: number; publishConnInflightBytes?: number;
  publishInflightBytes?: number; publishQueueWaitMs?: number; publishWindow?: number;
  quicAlpnBind?: BindAddress | null; quicBind?: BindAddress; quicEngine?: "native" | "quiche";
  readinessCatchUpMs?: number; recordHeaders?: boolean; recordPublishers?: boolean;
  regionId?: string; repairChecksumTail?: boolean; retentionBytes?: null | number;
  retentionIntervalSeconds?: number; retentionSeconds?: null | number;
  scrubBytesPerSecond?: number; scrubIntervalSeconds?: number; segmentBytes?: number;
  shutdownDrainTimeoutMs?: number; shutdownPredrainMs?: number; stopWithStdin?: boolean;
  storageFaultFile?: null | string; streamRingBytes?: number; streamRingRecords?: number;
  subFlushMaxItems?: number; subMaxBytesPerWrite?: number;
  subQueuePolicy?: "block" | "drop_new" | "drop_old"; subscriberQueueBytes?: number;
  subscriberQueueCapacity?: number; subscriberQueueCapacityMax?: number; tcpIdleTimeoutMs?: number;
  tcpListener?: "auto" | "off" | "on"; tenantMetricsMax?: number; tlsCert?: null | string;
  tlsCertExport?: null | string; tlsCipherSuites?: null | string; tlsClientCa?: null | string;
  tlsKey?: null | string; tlsRequireAlpn?: boolean; tlsRequireCert?: boolean;
  verifyAllOnOpen?: boolean; webOrigins?: null | string; webPlaintext?: boolean;
  workers?: number }; tcpTransport?: import("@felix/transport").Transport | undefined;
  tls: { cert: string; key: string }; tokens: TokenVerifier;
  transport: import("@felix/transport").Transport }>;
export type AcceptsPartialBrokerOptions = Kept<PartialBrokerOptions, now.PartialBrokerOptions>;
export type CatalogOptions = Named<now.CatalogOptions, {
  cacheEnvironment?: import("@felix/storage").CacheEnvironment; cacheMemoryBytes: number;
  groupEnvironment?: { after: (delayMs: number, run: () => void) => () => void;
  counters: PrivateGroupCounters; nowMs: () => number; settings: PrivateGroupSettings;
  warn: (what: string) => void }; isCopied?: (shard: CatalogShard) => boolean;
  jobMemoryBytes?: number; mayConvertJournals?: () => boolean;
  retention?: import("@felix/storage").RetentionPolicy; serves?: (shard: CatalogShard) => boolean;
  store?: import("@felix/storage").LogStore | null; streams: PrivateStreamRegistryOptions }>;
export type AcceptsCatalogOptions = Kept<CatalogOptions, now.CatalogOptions>;
export type ListedCatalog = Kept<now.ListedCatalog, {
  apply: (file: PrivateCatalogFile) => CatalogChange & Promise<CatalogChange>;
  caches: Unexported<"CacheRegistry">; close: () => Promise<void>;
  followCache: (copied: import("@felix/storage").ShardKey,
  values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  groups: Unexported<"DurableGroups"> | null;
  hold: (held: import("@felix/storage").ShardKey, maxMs: number) => () => void;
  isServed: (shard: CatalogShard) => boolean;
  lead: (copied: import("@felix/storage").ShardKey, log: import("@felix/storage").SegmentLog,
  keeper: PrivateKeeper, journal?: PrivateJournalLeader) => void;
  leadCache: (copied: import("@felix/storage").ShardKey, led: PrivateLedCache) => Promise<void>;
  leave: (left: CatalogShard) => Promise<void>;
  pause: (paused: import("@felix/storage").ShardKey,
  log?: "cache" | "counters" | "stream" | PrivateJournalLogName) => () => void;
  place: (moved: CatalogShard) => Promise<void>; streams: Unexported<"StreamRegistry">;
  tenants: ReadonlySet<string> }>;
type ModuleValues = Kept<typeof now, {
  FileCatalog: new (options: CatalogOptions) => now.FileCatalog;
  startBroker: (options: PartialBrokerOptions) => Promise<RunningBroker>;
  ListedCatalog: new (options: CatalogOptions) => now.FileCatalog;
}>;
