// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/errors";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { ConnectionPhase, FelixErrorInit, RetryClass } from "../a769997/client_errors.ts";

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
export type ConnectionError = Kept<now.ConnectionError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ConnectionError"; operation: string; outcomeUnknown: boolean; phase: ConnectionPhase;
  resource?: string; retry?: RetryClass; retryable: boolean }>;
export type TimeoutError = Kept<now.TimeoutError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "TimeoutError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean; timeoutMs: number }>;
export type ShardUnavailableError = Kept<now.ShardUnavailableError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: string; operation: string;
  outcomeUnknown: boolean; reason: string; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
export type NotLeaderError = Kept<now.NotLeaderError, { addr: null | string; attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; generation: bigint; name: "NotLeaderError";
  nodeId: string; operation: string; outcomeUnknown: boolean; reason: string; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type OverloadedError = Kept<now.OverloadedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "OverloadedError"; operation: string; outcomeUnknown: boolean; reason: string;
  resource?: string; retry?: RetryClass; retryAfterMs: number; retryable: boolean }>;
export type OutcomeUnknownError = Kept<now.OutcomeUnknownError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "OutcomeUnknownError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean }>;
export type AuthError = Kept<now.AuthError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "AuthError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type NotFoundError = Kept<now.NotFoundError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "NotFoundError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type CursorError = Kept<now.CursorError, { attempts: number; available: bigint;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "CursorError"; operation: string;
  outcomeUnknown: boolean; requested: bigint; resource?: string; retry?: RetryClass;
  retryable: boolean; trimHeaders?: Uint8Array<ArrayBufferLike> | undefined }>;
export type OffsetMismatchError = Kept<now.OffsetMismatchError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "OffsetMismatchError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean;
  tail: bigint }>;
export type SubscriptionLaggedError = Kept<now.SubscriptionLaggedError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; lastOffset: bigint | null;
  name: "SubscriptionLaggedError"; operation: string; outcomeUnknown: boolean; resource?: string;
  resumeFrom: bigint | null; retry?: RetryClass; retryable: boolean }>;
export type SubscriptionLostError = Kept<now.SubscriptionLostError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "SubscriptionLostError"; operation: string;
  outcomeUnknown: boolean; resource?: string; resumeFrom: bigint | null; retry?: RetryClass;
  retryable: boolean }>;
export type ProducerError = Kept<now.ProducerError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ProducerError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type StaleClaimError = Kept<now.StaleClaimError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "StaleClaimError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type LockLostError = Kept<now.LockLostError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "LockLostError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type InvalidArgumentError = Kept<now.InvalidArgumentError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "InvalidArgumentError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean }>;
export type UnsupportedError = Kept<now.UnsupportedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  feature: string; name: "UnsupportedError"; operation: string; outcomeUnknown: boolean;
  resource?: string; retry?: RetryClass; retryable: boolean }>;
export type ProtocolError = Kept<now.ProtocolError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ProtocolError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type ClosedError = Kept<now.ClosedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ClosedError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type JobError = Kept<now.JobError, { attempts: number; broker?: string; brokerCode?: string;
  code: FelixErrorCode; detail?: { [key: string]: number | string }; name: "JobError";
  operation: string; outcomeUnknown: boolean; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
type ModuleValues = Kept<typeof now, {
  FelixError: new (code: FelixErrorCode, init: FelixErrorInit) => now.FelixError;
  ConnectionError: new (phase: ConnectionPhase, init: FelixErrorInit) => now.ConnectionError;
  TimeoutError: new (timeoutMs: number, init: FelixErrorInit) => now.TimeoutError;
  ShardUnavailableError: new (init: FelixErrorInit,
    code?: "not_leader" | "shard_unavailable") => now.ShardUnavailableError;
  NotLeaderError: new (init: FelixErrorInit & { addr?: null | string; generation?: bigint;
    nodeId?: string }) => now.NotLeaderError;
  OverloadedError: new (init: FelixErrorInit) => now.OverloadedError;
  OutcomeUnknownError: new (init: FelixErrorInit) => now.OutcomeUnknownError;
  AuthError: (new (message: string) =>
    now.AuthError) & (new (code: "forbidden" | "revoked" | "unauthenticated",
    init: FelixErrorInit) => now.AuthError);
  NotFoundError: new (init: FelixErrorInit) => now.NotFoundError;
  CursorError: new (code: "cursor_in_future" | "cursor_too_old", init: FelixErrorInit & {
    available: bigint; requested: bigint;
    trimHeaders?: Uint8Array<ArrayBufferLike> | undefined }) => now.CursorError;
  OffsetMismatchError: new (init: FelixErrorInit & { tail: bigint }) => now.OffsetMismatchError;
  SubscriptionLaggedError: new (init: FelixErrorInit & { lastOffset: bigint | null;
    resumeFrom: bigint | null }) => now.SubscriptionLaggedError;
  SubscriptionLostError: new (init: FelixErrorInit & {
    resumeFrom: bigint | null }) => now.SubscriptionLostError;
  ProducerError: new (code: "producer_in_doubt" | "producer_stopped" | "sequence_expired" |
    "sequence_gap" | "sequence_reused" | "unknown_producer",
    init: FelixErrorInit) => now.ProducerError;
  StaleClaimError: new (init: FelixErrorInit) => now.StaleClaimError;
  LockLostError: new (init: FelixErrorInit) => now.LockLostError;
  InvalidArgumentError: new (init: FelixErrorInit) => now.InvalidArgumentError;
  UnsupportedError: new (init: FelixErrorInit & {
    feature: string }, code?: "runtime_unsupported" | "unsupported") => now.UnsupportedError;
  ProtocolError: new (init: FelixErrorInit) => now.ProtocolError;
  ClosedError: new (init: FelixErrorInit) => now.ClosedError;
  JobError: new (state: "cancelled" | "dead" | "expired" | "result_unusable" | "unknown",
    init: FelixErrorInit) => now.JobError;
}>;
