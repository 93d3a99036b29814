// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AuthMetrics, BrokerSettings, Catalog, Grants, PublishResult, RunningBroker,
  TokenVerifier } from "../55b7a79/broker.ts";
import type { AuthRefusal, AuthRefused, CacheMetrics, CatalogChange, CatalogShard,
  ConnectionMetrics, GroupMetrics, JsonPublish, SubscribeMetrics,
  WireMetrics } from "../a769997/broker.ts";

export type BrokerOptions = Named<now.BrokerOptions, Without<any,
  "settings" | "catalog" | "tokens" | "cluster"> & { settings: BrokerSettings; catalog: Catalog;
  tokens: TokenVerifier; cluster?: (any)["cluster"] }>;
export type PartialBrokerOptions = Named<now.PartialBrokerOptions, Without<BrokerOptions,
  "settings"> & { settings?: Partial<BrokerSettings> }>;
export type CatalogOptions = Named<now.CatalogOptions, { streams: any; cacheMemoryBytes: number;
  store?: import("@felix/storage").LogStore | null;
  cacheEnvironment?: import("@felix/storage").CacheEnvironment;
  groupEnvironment?: Omit<any, "wallMs" | "jobs">; jobMemoryBytes?: number;
  mayConvertJournals?: () => boolean; retention?: import("@felix/storage").RetentionPolicy;
  serves?: (shard: CatalogShard) => boolean; isCopied?: (shard: CatalogShard) => boolean }>;
export type ListedCatalog = Kept<now.ListedCatalog, { streams: any; caches: any;
  groups: any | null; tenants: ReadonlySet<string>;
  apply: (file: any) => CatalogChange & Promise<CatalogChange>;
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
export type InternalSettings = Named<now.InternalSettings,
  Without<import("@felix/service").Values<any>, "tls" | "leasePolicy" | "transport"> & { tls: {
  cert: string; key: string; ca: string } | null; isLeaseStrict: boolean;
  partitionFile: string | null; dialBind: string | null }>;
export type PublishMetrics = Kept<now.PublishMetrics, { requests: Record<PublishResult, number>;
  bytes: number; queueDepth: () => number; latencyEnqueue: import("@felix/service").Histogram;
  latencyCommit: import("@felix/service").Histogram; jsonFrames: Record<JsonPublish, number>;
  ackedDropped: Record<"not_found" | "internal" | "shutdown", number>;
  result: (result: PublishResult, payloadBytes: number) => void;
  latency: (elapsedMs: number, mode?: "enqueue" | "commit") => void;
  json: (frame: JsonPublish) => void }>;
export type ProcessMetrics = Named<now.ProcessMetrics, { ready: 0 | 1; drainDurationMs: number;
  drainForced: Record<string, number>; eventLoopLag: import("@felix/service").Histogram }>;
export type BrokerMetrics = Named<now.BrokerMetrics, { connections: ConnectionMetrics;
  publish: now.PublishMetrics; pipeline: any; delivery: any; encodes: any;
  subscribe: SubscribeMetrics; cache: CacheMetrics; groups: GroupMetrics; auth: now.AuthMetrics;
  wire: WireMetrics; process: ProcessMetrics; tenants: any }>;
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
