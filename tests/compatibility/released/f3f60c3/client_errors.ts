// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/errors";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { ErrorDetail, FelixErrorInit, RetryClass } from "../a769997/client_errors.ts";

export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "job_cancelled" | "job_dead" |
  "job_expired" | "job_result_unusable" | "job_unknown" | "limit_exceeded" | "lock_lost" |
  "not_found" | "not_leader" | "offset_mismatch" | "outcome_unknown" | "overloaded" |
  "producer_in_doubt" | "producer_stopped" | "protocol" | "revoked" | "runtime_unsupported" |
  "sequence_expired" | "sequence_gap" | "sequence_reused" | "shard_unavailable" | "stale_claim" |
  "subscription_lagged" | "subscription_lost" | "timeout" | "unauthenticated" |
  "unknown_producer" | "unsupported" | (string & Record<never, never>)>;
export type FelixError = Kept<now.FelixError, Error & { name: string; code: FelixErrorCode;
  brokerCode?: string; retry?: RetryClass; detail?: ErrorDetail; retryable: boolean;
  outcomeUnknown: boolean; operation: string; resource?: string; broker?: string;
  attempts: number }>;
export type LockLostError = Kept<now.LockLostError, now.FelixError & { name: string }>;
type ModuleValues = Kept<typeof now, {
  FelixError: (new (code: FelixErrorCode, init: FelixErrorInit) => any) & object;
  LockLostError: (new (init: FelixErrorInit) => any) & object;
}>;
