// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AuthRefusal, AuthRefused, BrokerMetrics, CatalogChange, CatalogShard, JsonPublish,
  LogFields, LogLevel } from "../a769997/broker.ts";

export type FileCatalog = Named<now.FileCatalog, object>;
export type BrokerOptions = Named<now.BrokerOptions, any & { settings: BrokerSettings;
  catalog: Catalog; tokens: TokenVerifier; cluster?: (any)["cluster"] }>;
export type BrokerSettings = Named<now.BrokerSettings, any>;
export type Catalog = Named<now.Catalog, any>;
export type Grants = Named<now.Grants, any>;
export type TokenVerifier = Named<now.TokenVerifier, {
  verify: (tenant: string, token: string) => Promise<Grants> }>;
export type BrokerLog = Named<now.BrokerLog, { trace: (msg: string, fields?: LogFields) => void;
  debug: (msg: string, fields?: LogFields) => void;
  info: (msg: string, fields?: LogFields) => void; warn: (msg: string, fields?: LogFields) => void;
  error: (msg: string, fields?: LogFields) => void; child: (component: string) => any;
  enabled: (level: LogLevel) => boolean }>;
export type CatalogOptions = Named<now.CatalogOptions, { streams: any; cacheMemoryBytes: number;
  store?: import("@felix/storage").LogStore | null;
  cacheEnvironment?: import("@felix/storage").CacheEnvironment; groupEnvironment?: any;
  retention?: import("@felix/storage").RetentionPolicy; serves?: (shard: CatalogShard) => boolean;
  isCopied?: (shard: CatalogShard) => boolean }>;
export type ListedCatalog = Kept<now.ListedCatalog, { streams: any; caches: any;
  groups: any | null; tenants: ReadonlySet<string>;
  apply: (file: any) => CatalogChange & Promise<CatalogChange>;
  place: (moved: CatalogShard) => Promise<void>;
  lead: (copied: import("@felix/storage").ShardKey, log: import("@felix/storage").SegmentLog,
  keeper: any) => void; leadCache: (copied: import("@felix/storage").ShardKey,
  led: any) => Promise<void>; followCache: (copied: import("@felix/storage").ShardKey,
  values: import("@felix/storage").SegmentLog,
  counters: import("@felix/storage").SegmentLog) => void;
  leave: (left: CatalogShard) => Promise<void>;
  pause: (paused: import("@felix/storage").ShardKey,
  log?: "stream" | "cache" | "counters") => () => void; isServed: (shard: CatalogShard) => boolean;
  close: () => Promise<void> }>;
export type InternalSettings = Named<now.InternalSettings, any & { tls: { cert: string;
  key: string; ca: string } | null; isLeaseStrict: boolean; partitionFile: string | null;
  dialBind: string | null }>;
export type PublishResult = Grown<now.PublishResult,
  "accepted" | "ok" | "dropped" | "error" | "not_owner" | "unroutable" | "forwarded">;
export type PublishMetrics = Kept<now.PublishMetrics, { requests: Record<PublishResult, number>;
  bytes: number; queueDepth: () => number; latencyEnqueue: any; latencyCommit: any;
  jsonFrames: Record<JsonPublish, number>;
  ackedDropped: Record<"not_found" | "internal" | "shutdown", number>;
  result: (result: PublishResult, payloadBytes: number) => void;
  latency: (elapsedMs: number, mode?: "enqueue" | "commit") => void;
  json: (frame: JsonPublish) => void }>;
export type AuthMetrics = Kept<now.AuthMetrics, { ok: number; timeouts: number;
  excesses: { "too many streams before authentication": number;
  "too many refused tokens": number }; verdictsRemembered: number; signaturesChecked: number;
  unknownPermissions: number; keySetLoads: number; keySetFailures: number; staleKeySets: number;
  malformedKeys: number; refusals: Record<AuthRefusal, number>;
  refused: (reason: AuthRefusal) => void }>;
export type RunningBroker = Named<now.RunningBroker, { address: string; port: number;
  alpnPort: number | null; drain: (budgetMs: number) => Promise<{ forced: readonly string[] }>;
  close: () => Promise<void> }>;
export type Values = Kept<typeof now, { AUTH_REFUSALS: readonly AuthRefusal[]; LEEWAY_SECONDS: 60;
  startBroker: (options: BrokerOptions) => Promise<RunningBroker>;
  AuthRefused: (new (reason: AuthRefusal, message: string,
  options?: ErrorOptions) => any) & object;
  hasExpired: (argument0: Pick<Grants, "expiresAtSeconds">, nowSeconds: number) => boolean;
  ListedCatalog: (new (options: CatalogOptions) => any) & object;
  PublishMetrics: (new () => any) & object; AuthMetrics: (new () => any) & object;
  createBrokerMetrics: (options: { tenantMetricsMax: number }) => BrokerMetrics; }>;
