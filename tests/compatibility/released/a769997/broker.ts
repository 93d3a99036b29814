// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type AuthRefusal = Grown<now.AuthRefusal,
  "bad_algorithm" | "bad_claims" | "bad_signature" | "bad_tenant_id" | "expired" |
  "keys_unavailable" | "malformed_token" | "no_usable_keys" | "not_yet_valid" | "tenant_mismatch" |
  "token_too_large" | "unknown_tenant" | "wrong_audience" | "wrong_issuer">;
export type AuthRefused = Kept<now.AuthRefused, Error & { name: string; code: string;
  reason: AuthRefusal }>;
export type Grants = Named<now.Grants, { tenant: string; subject: string; expiresAtSeconds: number;
  allows: (action: string, object: string) => boolean;
  allowsGroup: (action: "group.consume" | "group.manage", stream: string,
  group: string) => boolean }>;
export type TokenVerifier = Named<now.TokenVerifier, {
  verify: (tenant: string, token: string) => Promise<Grants> }>;
export type Catalog = Named<now.Catalog, { tenants: ReadonlySet<string>; streams: any; caches: any;
  groups: any | null }>;
export type CatalogChange = Named<now.CatalogChange, { added: readonly string[];
  removed: readonly string[]; refused: readonly { name: string; error: string }[] }>;
export type CatalogOptions = Named<now.CatalogOptions, { streams: any; cacheMemoryBytes: number;
  store: import("@felix/storage").LogStore | null;
  cacheEnvironment: import("@felix/storage").CacheEnvironment; groupEnvironment: any;
  retention: import("@felix/storage").RetentionPolicy; serves?: (shard: CatalogShard) => boolean }>;
export type CatalogShard = Named<now.CatalogShard, import("@felix/storage").ShardKey & {
  kind: "stream" | "cache" }>;
export type FileCatalog = Kept<now.FileCatalog, { streams: any; caches: any; groups: any | null;
  tenants: ReadonlySet<string>; apply: (file: any) => Promise<CatalogChange>;
  place: (moved: CatalogShard) => Promise<void>; close: () => Promise<void> }>;
export type BindAddress = Named<now.BindAddress, { hostname: string; port: number }>;
export type QueuePolicy = Grown<now.QueuePolicy, "drop_new" | "drop_old" | "block">;
export type LogFormat = Grown<now.LogFormat, "json" | "text">;
export type BrokerSettings = Named<now.BrokerSettings, { quicBind: BindAddress; workers: number;
  quicAlpnBind: BindAddress | null; quicEngine: "native" | "quiche"; tlsCert: string | null;
  tlsKey: string | null; tlsRequireCert: boolean; tlsCertExport: string | null;
  tlsRequireAlpn: boolean; metricsBind: BindAddress; controlplaneUrl: string | null;
  controlplaneCa: string | null; jwksFile: string | null; jwksUrl: string | null;
  jwksStaleMaxSeconds: number; catalogFile: string | null; clientAdvertiseAddr: string | null;
  regionId: string; nodeId: string | null; nodeAdvertiseAddr: string | null;
  nodeZone: string | null; nodeToken: string | null; nodeTokenFile: string | null;
  nodeRefreshTokenFile: string | null; controlplaneSyncIntervalMs: number;
  durableStorageDir: string | null; fsyncMode: "none" | "periodic" | "on_commit";
  fsyncIntervalMs: number; segmentBytes: number; retentionBytes: number | null;
  retentionSeconds: number | null; retentionIntervalSeconds: number; indexSpacingBytes: number;
  maxRecordsPerRead: number; verifyAllOnOpen: boolean; repairChecksumTail: boolean;
  compactionBytesPerSecond: number; groups: any; pubWorkersPerConn: number; pubQueueDepth: number;
  publishInflightBytes: number; publishConnInflightBytes: number; publishWindow: number;
  pubIngressWait: boolean; publishQueueWaitMs: number; ackOnCommit: boolean;
  ackWaitTimeoutMs: number; maxFrameBytes: number; preauthMaxFrameBytes: number;
  preauthMaxStreamsPerConn: number; authTimeoutMs: number; maxClientConnections: number;
  maxConnectionsPerIp: number; maxSubscriptionsPerConn: number; tenantMetricsMax: number;
  eventBatchMaxEvents: number; eventBatchMaxBytes: number; eventBatchMaxDelayUs: number;
  subscriberQueueCapacity: number; subscriberQueueCapacityMax: number;
  subscriberQueueBytes: number; subQueuePolicy: QueuePolicy; subFlushMaxItems: number;
  subMaxBytesPerWrite: number; streamRingRecords: number; streamRingBytes: number;
  cacheMemoryBytes: number; pubConnRecvWindow: number; pubStreamRecvWindow: number;
  keepaliveMs: number; maxIdleTimeoutMs: number; shutdownDrainTimeoutMs: number;
  shutdownPredrainMs: number; log: string; logFormat: LogFormat | null; devFile: string | null;
  devInfo: string | null; stopWithStdin: boolean }>;
export type LogFields = Named<now.LogFields, Readonly<Record<string, unknown>>>;
export type BrokerLog = Named<now.BrokerLog, { trace: (msg: string, fields?: LogFields) => void;
  debug: (msg: string, fields?: LogFields) => void;
  info: (msg: string, fields?: LogFields) => void; warn: (msg: string, fields?: LogFields) => void;
  error: (msg: string, fields?: LogFields) => void; child: (component: string) => BrokerLog;
  enabled: (level: LogLevel) => boolean }>;
export type LogLevel = Grown<now.LogLevel, "trace" | "debug" | "info" | "warn" | "error">;
export type ConnectionMetrics = Named<now.ConnectionMetrics, { open: number; accepted: number;
  refusedLimit: number; refusedPerIp: number; handshakeFailures: number }>;
export type PublishResult = Grown<now.PublishResult,
  "accepted" | "ok" | "dropped" | "error" | "not_owner" | "unroutable">;
export type JsonPublish = Grown<now.JsonPublish,
  "publish" | "publish_batch" | "publish_idempotent">;
export type PublishMetrics = Kept<now.PublishMetrics, { requests: Record<PublishResult, number>;
  bytes: number; queueDepth: () => number; latencyEnqueue: any; latencyCommit: any;
  jsonFrames: Record<JsonPublish, number>;
  ackedDropped: Record<"not_found" | "internal" | "shutdown", number>;
  result: (result: PublishResult, payloadBytes: number) => void;
  latency: (elapsedMs: number, mode?: "enqueue" | "commit") => void;
  json: (frame: JsonPublish) => void }>;
export type SubscribeMetrics = Named<now.SubscribeMetrics, { requests: { ok: number; error: number;
  refused: number }; bytes: number; disconnects: number; active: number;
  connectionLimitRejected: number }>;
export type CacheMetrics = Named<now.CacheMetrics, { puts: number; gets: number; hits: number;
  misses: number; deletes: number; counterAdds: number; counterGets: number; failed: number;
  watches: number; watchLagged: number }>;
export type Settlement = Grown<now.Settlement, "ack" | "nack" | "extend" | "dead_letter">;
export type GroupMetrics = Named<now.GroupMetrics, { polls: { records: number; empty: number;
  error: number }; settled: Record<Settlement, number>; records: any }>;
export type AuthMetrics = Kept<now.AuthMetrics, { ok: number; timeouts: number;
  verdictsRemembered: number; signaturesChecked: number; unknownPermissions: number;
  keySetLoads: number; keySetFailures: number; staleKeySets: number; malformedKeys: number;
  refusals: Record<AuthRefusal, number>; refused: (reason: AuthRefusal) => void }>;
export type WireMetrics = Named<now.WireMetrics, { reads: number; badHeaders: number;
  unknownFlags: number; malformedFrames: number }>;
export type ProcessMetrics = Named<now.ProcessMetrics, { ready: 0 | 1; drainDurationMs: number;
  drainForced: Record<string, number>; eventLoopLag: any }>;
export type BrokerMetrics = Named<now.BrokerMetrics, { connections: ConnectionMetrics;
  publish: now.PublishMetrics; pipeline: any; delivery: any; encodes: any;
  subscribe: SubscribeMetrics; cache: CacheMetrics; groups: GroupMetrics; auth: now.AuthMetrics;
  wire: WireMetrics; process: ProcessMetrics; tenants: any }>;
export type BrokerOptions = Named<now.BrokerOptions, { settings: BrokerSettings;
  transport: import("@felix/transport").Transport; tls: { cert: string; key: string };
  catalog: Catalog; tokens: TokenVerifier; cluster: any | null; log: BrokerLog;
  metrics: BrokerMetrics }>;
export type RunningBroker = Named<now.RunningBroker, { address: string; port: number;
  drain: (budgetMs: number) => Promise<{ forced: readonly string[] }>;
  close: () => Promise<void> }>;
export type Values = Kept<typeof now, { AUTH_REFUSALS: readonly AuthRefusal[];
  AuthRefused: (new (reason: AuthRefusal, message: string,
  options?: ErrorOptions) => any) & object;
  FileCatalog: (new (options: CatalogOptions) => any) & object;
  PublishMetrics: (new () => any) & object; AuthMetrics: (new () => any) & object;
  createBrokerMetrics: (options: { tenantMetricsMax: number }) => BrokerMetrics;
  startBroker: (options: BrokerOptions) => Promise<RunningBroker>; }>;
