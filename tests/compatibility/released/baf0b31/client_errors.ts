// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/errors";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AuthError, ClosedError, ConnectionError, ConnectionPhase, ErrorDetail,
  FelixErrorInit, InvalidArgumentError, NotFoundError, NotLeaderError, OutcomeUnknownError,
  OverloadedError, ProducerError, ProtocolError, RetryClass, ShardUnavailableError,
  StaleClaimError, SubscriptionLaggedError, SubscriptionLostError, TimeoutError,
  UnsupportedError } from "../a769997/client_errors.ts";
import type { CursorError, OffsetMismatchError } from "../55b7a79/client_errors.ts";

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
export type JobError = Kept<now.JobError, now.FelixError & { name: string }>;
type ModuleValues = Kept<typeof now, {
  FelixError: (new (code: FelixErrorCode, init: FelixErrorInit) => any) & object;
  ConnectionError: (new (phase: ConnectionPhase, init: FelixErrorInit) => any) & object;
  TimeoutError: (new (timeoutMs: number, init: FelixErrorInit) => any) & object;
  ShardUnavailableError: (new (init: FelixErrorInit,
    code?: "shard_unavailable" | "not_leader") => any) & object;
  NotLeaderError: (new (init: FelixErrorInit & { nodeId?: string; addr?: string | null;
    generation?: bigint }) => any) & object;
  OverloadedError: (new (init: FelixErrorInit) => any) & object;
  OutcomeUnknownError: (new (init: FelixErrorInit) => any) & object;
  AuthError: (new (code: "unauthenticated" | "forbidden" | "revoked",
    init: FelixErrorInit) => any) & object;
  NotFoundError: (new (init: FelixErrorInit) => any) & object;
  CursorError: (new (code: "cursor_too_old" | "cursor_in_future", init: FelixErrorInit & {
    requested: bigint; available: bigint; trimHeaders?: Uint8Array | undefined }) => any) & object;
  OffsetMismatchError: (new (init: FelixErrorInit & { tail: bigint }) => any) & object;
  SubscriptionLaggedError: (new (init: FelixErrorInit & { resumeFrom: bigint | null;
    lastOffset: bigint | null }) => any) & object;
  SubscriptionLostError: (new (init: FelixErrorInit & {
    resumeFrom: bigint | null }) => any) & object;
  ProducerError: (new (code: "sequence_gap" | "sequence_expired" | "sequence_reused" |
    "unknown_producer" | "producer_stopped" | "producer_in_doubt",
    init: FelixErrorInit) => any) & object;
  StaleClaimError: (new (init: FelixErrorInit) => any) & object;
  InvalidArgumentError: (new (init: FelixErrorInit) => any) & object;
  UnsupportedError: (new (init: FelixErrorInit & {
    feature: string }, code?: "unsupported" | "runtime_unsupported") => any) & object;
  ProtocolError: (new (init: FelixErrorInit) => any) & object;
  ClosedError: (new (init: FelixErrorInit) => any) & object;
  JobError: (new (state: "dead" | "cancelled" | "expired" | "unknown",
    init: FelixErrorInit) => any) & object;
}>;
