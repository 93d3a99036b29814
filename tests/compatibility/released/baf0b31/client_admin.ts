// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Caches, Nodes, Placement, Shards, Streams } from "../55b7a79/client_admin.ts";
import type { Features, FelixErrorInit, Issuers, Keys, Namespaces, RetryClass, Rights, Tenants,
  TokenProvider, Tokens } from "../a769997/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { [Symbol.dispose]: () => void; bridges: Bridges;
  caches: Caches; consensus: () => Promise<ConsensusStatus>; credentials: CredentialAdmin;
  features: Features; health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>;
  idp: Issuers; keys: Keys; namespaces: Namespaces; nodes: Nodes; placement: Placement;
  rbac: Rights; settings: ClusterSettings; shards: Shards; streams: Streams; tenants: Tenants;
  tokens: Tokens }>;
export type AdminOptions = Named<now.AdminOptions, { caCerts?: ReadonlyArray<string>;
  fetch?: ((input: RequestInfo | URL,
  init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
  client?: Deno.HttpClient }) => Promise<Response>); namespace?: string;
  onWarning?: (message: string) => void; retries?: number; tenant?: string; timeoutMs?: number;
  token: TokenProvider | string; url: ReadonlyArray<string> | string }>;
export type AcceptsAdminOptions = Kept<AdminOptions, now.AdminOptions>;
export type ConsensusStatus = Named<now.ConsensusStatus, { id: number; leader: number;
  learners: ReadonlyArray<{ address: string; id: number }>; role: string;
  voters: ReadonlyArray<{ address: string; id: number }> }>;
export type CredentialAdminOptions = Named<now.CredentialAdminOptions, {
  caCerts?: ReadonlyArray<string>; credentials: CredentialsSource;
  fetch?: ((input: RequestInfo | URL,
  init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
  client?: Deno.HttpClient }) => Promise<Response>); namespace?: string;
  onWarning?: (message: string) => void; retries?: number; tenant?: string; timeoutMs?: number;
  url?: ReadonlyArray<string> | string }>;
export type AcceptsCredentialAdminOptions = Kept<CredentialAdminOptions,
  now.CredentialAdminOptions>;
export type AdminError = Kept<now.AdminError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "AdminError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean; status: number }>;
export type CredentialAdmin = Named<now.CredentialAdmin, { create: (spec: { name: string;
  permissions: ReadonlyArray<string> }) => Promise<IssuedCredential>;
  delete: (name: string) => Promise<void>; get: (name: string) => Promise<CredentialInfo>;
  list: () => AsyncIterable<CredentialInfo, DeclaredAny, DeclaredAny>;
  rotate: (name: string, options?: { graceSeconds?: number }) => Promise<IssuedCredential> }>;
export type CredentialInfo = Named<now.CredentialInfo, { createdAtMillis: number;
  createdBy: string; name: string; permissions: ReadonlyArray<string>;
  previousExpiresAtMillis?: number; rotatedAtMillis?: number }>;
export type IssuedCredential = Named<now.IssuedCredential, { brokers: ReadonlyArray<string>;
  credential: CredentialInfo; secret: string }>;
export type Bridge = Named<now.Bridge, { destination: string; source: string }>;
export type AcceptsBridge = Kept<Bridge, now.Bridge>;
export type Bridges = Named<now.Bridges, { add: (bridge: Bridge) => Promise<void>;
  list: () => Promise<ReadonlyArray<Bridge>>; remove: (bridge: Bridge) => Promise<void> }>;
export type ClusterSetting = Named<now.ClusterSetting, { name: string; stored: boolean;
  value: number }>;
export type ClusterSettings = Named<now.ClusterSettings, {
  list: () => Promise<ReadonlyArray<ClusterSetting>>;
  set: (name: string, value: null | number) => Promise<ClusterSetting> }>;
export type Credentials = Named<now.Credentials, { brokers: ReadonlyArray<string>; ca?: string;
  controlPlanes: ReadonlyArray<string>; name: string; namespace?: string; secret: string;
  serverName?: string; tenant: string }>;
export type AcceptsCredentials = Kept<Credentials, now.Credentials>;
export type CredentialsSource = Grown<now.CredentialsSource, Credentials | URL | string>;
export type AcceptsCredentialsSource = Kept<CredentialsSource, now.CredentialsSource>;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "job_cancelled" | "job_dead" |
  "job_expired" | "job_unknown" | "limit_exceeded" | "not_found" | "not_leader" |
  "offset_mismatch" | "outcome_unknown" | "overloaded" | "producer_in_doubt" | "producer_stopped" |
  "protocol" | "runtime_unsupported" | "sequence_expired" | "sequence_gap" | "sequence_reused" |
  "shard_unavailable" | "stale_claim" | "subscription_lagged" | "subscription_lost" | "timeout" |
  "unauthenticated" | "unknown_producer" | "unsupported" | (string & Computed)>;
export type AcceptsFelixErrorCode = Kept<FelixErrorCode, now.FelixErrorCode>;
export type FelixError = Kept<now.FelixError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: string; operation: string; outcomeUnknown: boolean; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
type ModuleValues = Kept<typeof now, {
  AdminClient: new (options?: AdminOptions | CredentialAdminOptions) => now.AdminClient;
  AdminError: new (status: number, code: string, init: FelixErrorInit) => now.AdminError;
  FelixError: new (code: FelixErrorCode, init: FelixErrorInit) => now.FelixError;
}>;
