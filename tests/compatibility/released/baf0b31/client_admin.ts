// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AdminError, Audience, BootstrapAccess, BootstrapSpec, ErrorDetail, Features,
  FelixErrorInit, Issuers, Keys, Namespaces, RetryClass, Rights, Tenants, TokenPair, TokenProvider,
  Tokens } from "../a769997/client_admin.ts";
import type { Caches, Nodes, Placement, Shards, Streams } from "../55b7a79/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { tenants: Tenants; namespaces: Namespaces;
  streams: Streams; caches: Caches; nodes: Nodes; shards: Shards; placement: Placement;
  rbac: Rights; credentials: CredentialAdmin; idp: Issuers; keys: Keys; tokens: Tokens;
  features: Features; settings: ClusterSettings; bridges: Bridges;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>;
  consensus: () => Promise<ConsensusStatus>; [Symbol.dispose]: () => void }>;
export type AdminOptions = Named<now.AdminOptions, { url: string | (readonly string[]);
  token: string | TokenProvider; tenant?: string; namespace?: string; caCerts?: readonly string[];
  timeoutMs?: number; retries?: number; fetch?: typeof fetch;
  onWarning?: (message: string) => void }>;
export type ConsensusStatus = Named<now.ConsensusStatus, { id: number; role: string;
  leader: number; voters: readonly { id: number; address: string }[];
  learners: readonly { id: number; address: string }[] }>;
export type CredentialAdminOptions = Named<now.CredentialAdminOptions, Partial<Omit<AdminOptions,
  "token">> & { credentials: CredentialsSource }>;
export type CredentialAdmin = Named<now.CredentialAdmin, {
  list: () => AsyncIterable<CredentialInfo>; get: (name: string) => Promise<CredentialInfo>;
  create: (spec: { name: string; permissions: readonly string[] }) => Promise<IssuedCredential>;
  rotate: (name: string, options?: { graceSeconds?: number }) => Promise<IssuedCredential>;
  delete: (name: string) => Promise<void> }>;
export type CredentialInfo = Named<now.CredentialInfo, { name: string;
  permissions: readonly string[]; createdBy: string; createdAtMillis: number;
  rotatedAtMillis?: number; previousExpiresAtMillis?: number }>;
export type IssuedCredential = Named<now.IssuedCredential, { credential: CredentialInfo;
  secret: string; brokers: readonly string[] }>;
export type Bridge = Named<now.Bridge, { source: string; destination: string }>;
export type Bridges = Named<now.Bridges, { list: () => Promise<readonly Bridge[]>;
  add: (bridge: Bridge) => Promise<void>; remove: (bridge: Bridge) => Promise<void> }>;
export type ClusterSetting = Named<now.ClusterSetting, { name: string; value: number;
  stored: boolean }>;
export type ClusterSettings = Named<now.ClusterSettings, {
  list: () => Promise<readonly ClusterSetting[]>;
  set: (name: string, value: number | null) => Promise<ClusterSetting> }>;
export type Credentials = Named<now.Credentials, { name: string; tenant: string;
  namespace?: string; secret: string; controlPlanes: readonly string[]; brokers: readonly string[];
  serverName?: string; ca?: string }>;
export type CredentialsSource = Grown<now.CredentialsSource, string | URL | Credentials>;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "job_cancelled" | "job_dead" |
  "job_expired" | "job_unknown" | "limit_exceeded" | "not_found" | "not_leader" |
  "offset_mismatch" | "outcome_unknown" | "overloaded" | "producer_in_doubt" | "producer_stopped" |
  "protocol" | "runtime_unsupported" | "sequence_expired" | "sequence_gap" | "sequence_reused" |
  "shard_unavailable" | "stale_claim" | "subscription_lagged" | "subscription_lost" | "timeout" |
  "unauthenticated" | "unknown_producer" | "unsupported" | (string & Record<never, never>)>;
export type FelixError = Kept<now.FelixError, Error & { name: string; code: FelixErrorCode;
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
