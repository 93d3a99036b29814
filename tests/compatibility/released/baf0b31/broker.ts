// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/broker gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/broker";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type FileCatalog = Named<now.FileCatalog, object>;
type BrokerOptions = Named<now.BrokerOptions, Without<any,
  "settings" | "catalog" | "tokens" | "cluster"> & { settings: BrokerSettings; catalog: Catalog;
  tokens: TokenVerifier; cluster?: (any)["cluster"] }>;
type BrokerSettings = Named<now.BrokerSettings, any>;
type Catalog = Named<now.Catalog, any>;
type Grants = Named<now.Grants, any>;
type PartialBrokerOptions = Named<now.PartialBrokerOptions, Without<BrokerOptions, "settings"> & {
  settings?: Partial<BrokerSettings> }>;
type TokenVerifier = Named<now.TokenVerifier, {
  verify: (tenant: string, token: string) => Promise<Grants> }>;
type BindAddress = Named<now.BindAddress, { hostname: string; port: number }>;
type LogFields = Named<now.LogFields, Readonly<Record<string, unknown>>>;
type LogFormat = Grown<now.LogFormat, "json" | "text">;
type BrokerLog = Named<now.BrokerLog, { trace: (msg: string, fields?: LogFields) => void;
  debug: (msg: string, fields?: LogFields) => void;
  info: (msg: string, fields?: LogFields) => void; warn: (msg: string, fields?: LogFields) => void;
  error: (msg: string, fields?: LogFields) => void; child: (component: string) => any;
  enabled: (level: LogLevel) => boolean }>;
type LogLevel = Grown<now.LogLevel, "trace" | "debug" | "info" | "warn" | "error">;
type AuthRefusal = Grown<now.AuthRefusal,
  "bad_algorithm" | "bad_claims" | "bad_signature" | "bad_tenant_id" | "expired" |
  "keys_unavailable" | "malformed_token" | "no_usable_keys" | "not_yet_valid" | "tenant_mismatch" |
  "token_too_large" | "unknown_tenant" | "wrong_audience" | "wrong_issuer">;
type AuthRefused = Kept<now.AuthRefused, Error & { name: string; code: string;
  reason: AuthRefusal }>;
type CatalogChange = Named<now.CatalogChange, { added: readonly string[];
  removed: readonly string[]; refused: readonly { name: string; error: string }[] }>;
type CatalogOptions = Named<now.CatalogOptions, { streams: any; cacheMemoryBytes: number;
  store?: import("@felix/storage").LogStore | null;
  cacheEnvironment?: import("@felix/storage").CacheEnvironment;
  groupEnvironment?: Omit<any, "wallMs" | "jobs">; jobMemoryBytes?: number;
  mayConvertJournals?: () => boolean; retention?: import("@felix/storage").RetentionPolicy;
  serves?: (shard: CatalogShard) => boolean; isCopied?: (shard: CatalogShard) => boolean }>;
type CatalogShard = Named<now.CatalogShard, import("@felix/storage").ShardKey & {
  kind: "stream" | "cache" }>;
type ListedCatalog = Kept<now.ListedCatalog, { streams: any; caches: any; groups: any | null;
  tenants: ReadonlySet<string>; apply: (file: any) => CatalogChange & Promise<CatalogChange>;
  place: (moved: CatalogShard) => Promise<void>;
  lead: (copied: import("@felix/storage").ShardKey, log: import("@felix/storage").SegmentLog,
  keeper: any, journal?: any) => void;
  leadCache: (copied: import("@felix/storage").ShardKey, led: any) => Promise<void>;
  followCache: (copied: import("@felix/storage").ShardKey,
  values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  leave: (left: CatalogShard) => Promise<void>;
  pause: (paused: import("@felix/storage").ShardKey,
  log?: "stream" | "cache" | "counters" | any) => () => void;
  hold: (held: import("@felix/storage").ShardKey, maxMs: number) => () => void;
  isServed: (shard: CatalogShard) => boolean; close: () => Promise<void> }>;
type QueuePolicy = Grown<now.QueuePolicy, "drop_new" | "drop_old" | "block">;
type InternalSettings = Named<now.InternalSettings, Without<import("@felix/service").Values<any>,
  "tls" | "leasePolicy" | "transport"> & { tls: { cert: string; key: string; ca: string } | null;
  isLeaseStrict: boolean; partitionFile: string | null; dialBind: string | null }>;
type ConnectionMetrics = Named<now.ConnectionMetrics, { open: number; accepted: number;
  refusedLimit: number; refusedPerIp: number; handshakeFailures: number }>;
type PublishResult = Grown<now.PublishResult,
  "accepted" | "ok" | "dropped" | "error" | "not_owner" | "unroutable" | "forwarded">;
type JsonPublish = Grown<now.JsonPublish, "publish" | "publish_batch" | "publish_idempotent">;
type PublishMetrics = Kept<now.PublishMetrics, { requests: Record<PublishResult, number>;
  bytes: number; queueDepth: () => number; latencyEnqueue: import("@felix/service").Histogram;
  latencyCommit: import("@felix/service").Histogram; jsonFrames: Record<JsonPublish, number>;
  ackedDropped: Record<"not_found" | "internal" | "shutdown", number>;
  result: (result: PublishResult, payloadBytes: number) => void;
  latency: (elapsedMs: number, mode?: "enqueue" | "commit") => void;
  json: (frame: JsonPublish) => void }>;
type SubscribeMetrics = Named<now.SubscribeMetrics, { requests: { ok: number; error: number;
  refused: number }; bytes: number; disconnects: number; active: number;
  connectionLimitRejected: number }>;
type CacheMetrics = Named<now.CacheMetrics, { puts: number; gets: number; hits: number;
  misses: number; deletes: number; counterAdds: number; counterGets: number; failed: number;
  watches: number; watchLagged: number }>;
type Settlement = Grown<now.Settlement, "ack" | "nack" | "extend" | "dead_letter">;
type GroupMetrics = Named<now.GroupMetrics, { polls: { records: number; empty: number;
  error: number }; settled: Record<Settlement, number>; records: any }>;
type AuthMetrics = Kept<now.AuthMetrics, { ok: number; timeouts: number;
  excesses: { "too many streams before authentication": number;
  "too many refused tokens": number }; verdictsRemembered: number; signaturesChecked: number;
  unknownPermissions: number; keySetLoads: number; keySetFailures: number; staleKeySets: number;
  malformedKeys: number; refusals: Record<AuthRefusal, number>;
  refused: (reason: AuthRefusal) => void }>;
type WireMetrics = Named<now.WireMetrics, { reads: number; badHeaders: number;
  unknownFlags: number; malformedFrames: number }>;
type ProcessMetrics = Named<now.ProcessMetrics, { ready: 0 | 1; drainDurationMs: number;
  drainForced: Record<string, number>; eventLoopLag: import("@felix/service").Histogram }>;
type BrokerMetrics = Named<now.BrokerMetrics, { connections: ConnectionMetrics;
  publish: now.PublishMetrics; pipeline: any; delivery: any; encodes: any;
  subscribe: SubscribeMetrics; cache: CacheMetrics; groups: GroupMetrics; auth: now.AuthMetrics;
  wire: WireMetrics; process: ProcessMetrics; tenants: any }>;
type RunningBroker = Named<now.RunningBroker, { address: string; port: number;
  alpnPort: number | null; drain: (budgetMs: number) => Promise<{ forced: readonly string[] }>;
  close: () => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  AUTH_REFUSALS: readonly AuthRefusal[]; LEEWAY_SECONDS: 60;
  startBroker: (options: PartialBrokerOptions) => Promise<RunningBroker>;
  AuthRefused: (new (reason: AuthRefusal, message: string, options?: ErrorOptions) => any) & object;
  hasExpired: (argument0: Pick<Grants, "expiresAtSeconds">, nowSeconds: number) => boolean;
  ListedCatalog: (new (options: CatalogOptions) => any) & object;
  PublishMetrics: (new () => any) & object;
  AuthMetrics: (new () => any) & object;
  createBrokerMetrics: (options: { tenantMetricsMax: number }) => BrokerMetrics;
}>;
