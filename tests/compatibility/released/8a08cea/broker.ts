// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { CacheMetrics, CatalogChange, CatalogShard, ConnectionMetrics, GroupMetrics,
  SubscribeMetrics, WireMetrics } from "../a769997/broker.ts";
import type { Grants } from "../55b7a79/broker.ts";
import type { ProcessMetrics } from "../baf0b31/broker.ts";

export type AuthRefusal = Grown<now.AuthRefusal,
  "bad_algorithm" | "bad_claims" | "bad_signature" | "bad_tenant_id" | "expired" |
  "keys_unavailable" | "malformed_token" | "no_usable_keys" | "not_yet_valid" | "revoked" |
  "tenant_mismatch" | "token_too_large" | "unknown_tenant" | "wrong_audience" | "wrong_issuer">;
export type AuthRefused = Kept<now.AuthRefused, Error & { name: string; code: string;
  reason: AuthRefusal }>;
export type CatalogOptions = Named<now.CatalogOptions, { streams: any; cacheMemoryBytes: number;
  store?: import("@felix/storage").LogStore | null;
  cacheEnvironment?: import("@felix/storage").CacheEnvironment;
  groupEnvironment?: Omit<any, "wallMs" | "jobs">; jobMemoryBytes?: number;
  mayConvertJournals?: () => boolean; mayRecordJobs?: () => boolean;
  retention?: import("@felix/storage").RetentionPolicy; serves?: (shard: CatalogShard) => boolean;
  isReplicated?: (shard: CatalogShard) => boolean; isCopied?: (shard: CatalogShard) => boolean }>;
export type ListedCatalog = Kept<now.ListedCatalog, { streams: any; caches: any;
  groups: any | null; backups: any | null; shards: any; tenants: ReadonlySet<string>;
  apply: (listed: any) => CatalogChange & Promise<CatalogChange>; close: () => Promise<void>;
  place: (...args: any[]) => Promise<void>; lead: (...args: any[]) => void;
  leadCache: (...args: any[]) => Promise<void>; followCache: (...args: any[]) => void;
  leave: (...args: any[]) => Promise<void>; pause: (...args: any[]) => () => void;
  hold: (...args: any[]) => () => void;
  retentionOf: (...args: any[]) => import("@felix/storage").RetentionPolicy;
  isServed: (...args: any[]) => boolean }>;
export type KafkaSettings = Named<now.KafkaSettings, import("@felix/service").Values<any>>;
export type AuthMetrics = Kept<now.AuthMetrics, { ok: number; timeouts: number;
  excesses: { "too many streams before authentication": number;
  "too many refused tokens": number }; verdictsRemembered: number; signaturesChecked: number;
  unknownPermissions: number; keySetLoads: number; keySetFailures: number; staleKeySets: number;
  malformedKeys: number; refusals: Record<AuthRefusal, number>;
  refused: (reason: AuthRefusal) => void }>;
export type KafkaGroupView = Named<now.KafkaGroupView, { tenant: string; namespace: string;
  name: string; state: string; members: number; positions: readonly { topic: string;
  partition: number; offset: number }[] }>;
export type KafkaMetrics = Named<now.KafkaMetrics, { requests: Map<string, number>;
  connections: () => number; groups: () => Iterable<KafkaGroupView> }>;
export type BrokerMetrics = Named<now.BrokerMetrics, { connections: ConnectionMetrics;
  http?: import("@felix/gateway").GatewayCounters; kafka?: KafkaMetrics;
  publish: now.PublishMetrics; pipeline: any; delivery: any; encodes: any;
  subscribe: SubscribeMetrics; cache: CacheMetrics; groups: GroupMetrics; auth: now.AuthMetrics;
  wire: WireMetrics; process: ProcessMetrics; tenants: any }>;
type ModuleValues = Kept<typeof now, {
  AUTH_REFUSALS: readonly AuthRefusal[];
  FileCatalog: unknown;
  AuthRefused: (new (reason: AuthRefusal, message: string, options?: ErrorOptions) => any) & object;
  mayReadGroup: (grants: Grants, stream: string, group: string) => boolean;
  ListedCatalog: (new (options: CatalogOptions) => any) & object;
  AuthMetrics: (new () => any) & object;
  createBrokerMetrics: (options: { tenantMetricsMax: number }) => BrokerMetrics;
}>;
