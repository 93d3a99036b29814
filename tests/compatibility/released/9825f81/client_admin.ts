// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AdminOptions } from "../f3f60c3/client_admin.ts";
import type { Bridges, ClusterSettings, ConsensusStatus, CredentialAdmin,
  CredentialAdminOptions } from "../baf0b31/client_admin.ts";
import type { Caches, Placement, Shards } from "../df9b334/client_admin.ts";
import type { FelixErrorInit, FinalizeReport, FleetFeature, Issuers, Keys, Namespaces, RetryClass,
  Rights, Tenants, Tokens } from "../a769997/client_admin.ts";
import type { Finding, Members, Nodes, Streams } from "../8a08cea/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { [Symbol.dispose]: () => void; bridges: Bridges;
  caches: Caches; consensus: () => Promise<ConsensusStatus>; credentials: CredentialAdmin;
  features: Features; findings: () => Promise<ReadonlyArray<Finding>>;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>; idp: Issuers;
  keys: Keys; members: Members; namespaces: Namespaces; nodes: Nodes; placement: Placement;
  rbac: Rights; settings: ClusterSettings; shards: Shards; streams: Streams; tenants: Tenants;
  tokens: Tokens }>;
export type AdminError = Kept<now.AdminError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "AdminError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean; status: number }>;
export type Features = Named<now.Features, { finalize: (name: string, options?: {
  dryRun?: boolean }) => Promise<FinalizeReport>;
  finalizeAll?: (options?: { dryRun?: boolean }) => Promise<{ features: ReadonlyArray<string> }>;
  list: () => Promise<ReadonlyArray<FleetFeature>> }>;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_data" | "invalid_request" | "job_cancelled" |
  "job_dead" | "job_expired" | "job_result_unusable" | "job_unknown" | "limit_exceeded" |
  "lock_lost" | "not_found" | "not_leader" | "offset_mismatch" | "outcome_unknown" | "overloaded" |
  "producer_in_doubt" | "producer_stopped" | "protocol" | "revoked" | "runtime_unsupported" |
  "sequence_expired" | "sequence_gap" | "sequence_reused" | "shard_unavailable" | "stale_claim" |
  "subscription_lagged" | "subscription_lost" | "timeout" | "unauthenticated" |
  "unknown_producer" | "unsupported" | (string & Computed)>;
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
