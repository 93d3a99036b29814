// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/errors";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type RetryClass = Grown<now.RetryClass,
  "retry" | "retry_after" | "redirect" | "outcome_unknown" | "fatal">;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "invalid_argument" | "invalid_request" | "limit_exceeded" | "not_found" | "not_leader" |
  "outcome_unknown" | "overloaded" | "producer_in_doubt" | "producer_stopped" | "protocol" |
  "runtime_unsupported" | "sequence_expired" | "sequence_gap" | "sequence_reused" |
  "shard_unavailable" | "stale_claim" | "subscription_lagged" | "subscription_lost" | "timeout" |
  "unauthenticated" | "unknown_producer" | "unsupported" | (string & Record<never, never>)>;
export type ErrorDetail = Named<now.ErrorDetail, Readonly<Record<string, string | number>>>;
export type FelixErrorInit = Named<now.FelixErrorInit, { message: string; operation: string;
  resource?: string | undefined; broker?: string | undefined; attempts?: number | undefined;
  brokerCode?: string | undefined; retry?: RetryClass | undefined;
  detail?: ErrorDetail | undefined; retryable?: boolean | undefined; cause?: unknown }>;
export type FelixError = Kept<now.FelixError, Error & { name: string; code: FelixErrorCode;
  brokerCode?: string; retry?: RetryClass; detail?: ErrorDetail; retryable: boolean;
  outcomeUnknown: boolean; operation: string; resource?: string; broker?: string;
  attempts: number }>;
export type ConnectionPhase = Grown<now.ConnectionPhase, "dial" | "handshake" | "auth" | "request">;
export type ConnectionError = Kept<now.ConnectionError, now.FelixError & { name: string;
  phase: ConnectionPhase }>;
export type TimeoutError = Kept<now.TimeoutError, now.FelixError & { name: string;
  timeoutMs: number }>;
export type ShardUnavailableError = Kept<now.ShardUnavailableError, now.FelixError & {
  name: string; reason: string }>;
export type NotLeaderError = Kept<now.NotLeaderError, now.ShardUnavailableError & { name: string;
  nodeId: string; addr: string | null; generation: bigint }>;
export type OverloadedError = Kept<now.OverloadedError, now.FelixError & { name: string;
  reason: string; retryAfterMs: number }>;
export type OutcomeUnknownError = Kept<now.OutcomeUnknownError, now.FelixError & { name: string }>;
export type AuthError = Kept<now.AuthError, now.FelixError & { name: string }>;
export type NotFoundError = Kept<now.NotFoundError, now.FelixError & { name: string }>;
export type CursorError = Kept<now.CursorError, now.FelixError & { name: string; requested: bigint;
  available: bigint }>;
export type SubscriptionLaggedError = Kept<now.SubscriptionLaggedError, now.FelixError & {
  name: string; resumeFrom: bigint | null; lastOffset: bigint | null }>;
export type SubscriptionLostError = Kept<now.SubscriptionLostError, now.FelixError & {
  name: string; resumeFrom: bigint | null }>;
export type ProducerError = Kept<now.ProducerError, now.FelixError & { name: string }>;
export type StaleClaimError = Kept<now.StaleClaimError, now.FelixError & { name: string }>;
export type InvalidArgumentError = Kept<now.InvalidArgumentError, now.FelixError & {
  name: string }>;
export type UnsupportedError = Kept<now.UnsupportedError, now.FelixError & { name: string;
  feature: string }>;
export type ProtocolError = Kept<now.ProtocolError, now.FelixError & { name: string }>;
export type ClosedError = Kept<now.ClosedError, now.FelixError & { name: string }>;
export type Values = Kept<typeof now, {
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
  requested: bigint; available: bigint }) => any) & object;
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
  ClosedError: (new (init: FelixErrorInit) => any) & object; }>;
