// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AdminClient } from "../8a08cea/client_admin.ts";
import type { CredentialAdminOptions } from "../baf0b31/client_admin.ts";
import type { FelixErrorInit, RetryClass } from "../a769997/client_admin.ts";

export type AdminOptions = Named<now.AdminOptions, { caCerts?: ReadonlyArray<string>;
  fetch?: ((input: RequestInfo | URL,
  init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
  client?: Deno.HttpClient }) => Promise<Response>); namespace?: string;
  onWarning?: (message: string) => void; retries?: number; tenant?: string; timeoutMs?: number;
  token: TokenProvider | string; url: ReadonlyArray<string> | string }>;
export type AcceptsAdminOptions = Kept<AdminOptions, now.AdminOptions>;
export type AdminError = Kept<now.AdminError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "AdminError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean; status: number }>;
export type TokenProvider = Named<now.TokenProvider, { currentCa?: () => string | undefined;
  currentUrls?: (configured: ReadonlyArray<string>) => ReadonlyArray<string>;
  invalidate?: (rejected: string) => void;
  token: (options?: { signal?: AbortSignal }) => Promise<string> }>;
export type AcceptsTokenProvider = Kept<TokenProvider, now.TokenProvider>;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "job_cancelled" | "job_dead" |
  "job_expired" | "job_result_unusable" | "job_unknown" | "limit_exceeded" | "lock_lost" |
  "not_found" | "not_leader" | "offset_mismatch" | "outcome_unknown" | "overloaded" |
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
