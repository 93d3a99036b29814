// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/client/errors gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/client/errors";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type RetryClass = Grown<now.RetryClass,
  "retry" | "retry_after" | "redirect" | "outcome_unknown" | "fatal">;
type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "job_cancelled" | "job_dead" |
  "job_expired" | "job_unknown" | "limit_exceeded" | "not_found" | "not_leader" |
  "offset_mismatch" | "outcome_unknown" | "overloaded" | "producer_in_doubt" | "producer_stopped" |
  "protocol" | "runtime_unsupported" | "sequence_expired" | "sequence_gap" | "sequence_reused" |
  "shard_unavailable" | "stale_claim" | "subscription_lagged" | "subscription_lost" | "timeout" |
  "unauthenticated" | "unknown_producer" | "unsupported" | (string & Record<never, never>)>;
type ErrorDetail = Named<now.ErrorDetail, Readonly<Record<string, string | number>>>;
type FelixErrorInit = Named<now.FelixErrorInit, { message: string; operation: string;
  resource?: string | undefined; broker?: string | undefined; attempts?: number | undefined;
  brokerCode?: string | undefined; retry?: RetryClass | undefined;
  detail?: ErrorDetail | undefined; retryable?: boolean | undefined; cause?: unknown }>;
type FelixError = Kept<now.FelixError, Error & { name: string; code: FelixErrorCode;
  brokerCode?: string; retry?: RetryClass; detail?: ErrorDetail; retryable: boolean;
  outcomeUnknown: boolean; operation: string; resource?: string; broker?: string;
  attempts: number }>;
type ConnectionPhase = Grown<now.ConnectionPhase, "dial" | "handshake" | "auth" | "request">;
type ConnectionError = Kept<now.ConnectionError, now.FelixError & { name: string;
  phase: ConnectionPhase }>;
type TimeoutError = Kept<now.TimeoutError, now.FelixError & { name: string; timeoutMs: number }>;
type ShardUnavailableError = Kept<now.ShardUnavailableError, now.FelixError & { name: string;
  reason: string }>;
type NotLeaderError = Kept<now.NotLeaderError, now.ShardUnavailableError & { name: string;
  nodeId: string; addr: string | null; generation: bigint }>;
type OverloadedError = Kept<now.OverloadedError, now.FelixError & { name: string; reason: string;
  retryAfterMs: number }>;
type OutcomeUnknownError = Kept<now.OutcomeUnknownError, now.FelixError & { name: string }>;
type AuthError = Kept<now.AuthError, now.FelixError & { name: string }>;
type NotFoundError = Kept<now.NotFoundError, now.FelixError & { name: string }>;
type CursorError = Kept<now.CursorError, now.FelixError & { name: string; requested: bigint;
  available: bigint; trimHeaders?: Uint8Array | undefined }>;
type OffsetMismatchError = Kept<now.OffsetMismatchError, now.FelixError & { name: string;
  tail: bigint }>;
type SubscriptionLaggedError = Kept<now.SubscriptionLaggedError, now.FelixError & { name: string;
  resumeFrom: bigint | null; lastOffset: bigint | null }>;
type SubscriptionLostError = Kept<now.SubscriptionLostError, now.FelixError & { name: string;
  resumeFrom: bigint | null }>;
type ProducerError = Kept<now.ProducerError, now.FelixError & { name: string }>;
type StaleClaimError = Kept<now.StaleClaimError, now.FelixError & { name: string }>;
type InvalidArgumentError = Kept<now.InvalidArgumentError, now.FelixError & { name: string }>;
type UnsupportedError = Kept<now.UnsupportedError, now.FelixError & { name: string;
  feature: string }>;
type ProtocolError = Kept<now.ProtocolError, now.FelixError & { name: string }>;
type ClosedError = Kept<now.ClosedError, now.FelixError & { name: string }>;
type JobError = Kept<now.JobError, now.FelixError & { name: string }>;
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
