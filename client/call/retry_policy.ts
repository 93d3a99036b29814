// When a failed call is tried again, where, and after how long (spec/client.md §12.5). Pure: time
// and randomness come in as arguments.

import { ConnectionError, InvalidArgumentError, UnsupportedError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";

/** How often and how fast failed calls are tried again. */
export interface ReconnectPolicy {
  /**
   * Maximum attempts per call, including the first; default 5. Unless this or a backoff is set, a
   * call is also retried until it times out while its shard has no leader or no broker answers.
   */
  readonly attempts?: number;
  /** Upper bound of the first random backoff, in milliseconds; doubles per retry. Default 200. */
  readonly backoffMs?: number;
  /** Maximum backoff in milliseconds; default 2000, and 400 while a call waits out an outage. */
  readonly maxBackoffMs?: number;
  /** Milliseconds after which a call is not tried again; none by default. */
  readonly deadlineMs?: number;
}

/** What a request does: it changes nothing, is safe to apply twice, or must be applied once. */
export type Effect = "read" | "repeatable" | "once";

/** What the decision to retry needs to know of a call. Times are on the monotonic clock. */
export interface RetryState {
  readonly operation: string;
  readonly resource: string | undefined;
  readonly effect: Effect;
  /** The request may be retried once the broker confirms that nothing was applied. */
  readonly retrySafe: boolean;
  readonly startedMs: number;
  readonly deadlineMs: number;
  /** Attempts so far, the present one included. */
  readonly attempts: number;
  /** Attempts that a broker may have applied. */
  readonly inDoubt: number;
  /** When the call first failed with `not_found`; 0 = not yet. */
  notFoundSinceMs: number;
  /** The failure of the latest attempt, which a timeout names. */
  lastError?: FelixError | null;
}

/** A policy with its defaults filled in. */
export interface ResolvedPolicy {
  readonly attempts: number;
  readonly backoffMs: number;
  readonly maxBackoffMs: number;
  readonly deadlineMs: number;
  /** Whether retries during an outage are limited by the call's timeout instead of `attempts`. */
  readonly awaitsFailover?: boolean;
}

/** How long a call without a timeout waits in an outage, and the longest backoff in one. */
const OUTAGE = { waitMs: 5000, maxBackoffMs: 400 };
const LEADER_CHANGE_CODES = ["shard_unavailable", "not_leader", "leadership_lost", "draining"];

/** Whether the error means that the broker cannot serve the shard, but another broker soon may. */
export function isLeaderChange(error: FelixError): boolean {
  return LEADER_CHANGE_CODES.includes(error.brokerCode ?? error.code);
}

/** Whether the error means that the shard has no leader, or that a broker is down. */
export function isOutage(error: FelixError): boolean {
  if (isLeaderChange(error)) return true;
  return error instanceof ConnectionError && error.retryable &&
    error.detail?.reason !== "out_of_reach";
}

/**
 * Whether the error of an attempt proves that it changed nothing. For a request that is safe to
 * repeat, a broker marks `leadership_lost` and `storage` as retryable even if it has written some
 * of it.
 */
export function isRefusal(
  error: unknown,
  request: { readonly effect: Effect; readonly isOneWrite?: boolean },
): boolean {
  if (!(error instanceof FelixError) || error.outcomeUnknown) return false;
  if (error instanceof InvalidArgumentError || error instanceof UnsupportedError) return true;
  const { brokerCode, code } = error;
  const isOnce = request.effect === "once";
  // A broker that predates error codes sends only text.
  if (brokerCode === undefined) return code === "forbidden" || (isOnce && code === "broker_error");
  if (isOnce || (request.isOneWrite && error.detail?.reason === "disk_full")) return true;
  return brokerCode !== "leadership_lost" && brokerCode !== "storage";
}

/** Fills in the defaults. */
export function resolvePolicy(policy: ReconnectPolicy = {}): ResolvedPolicy {
  return {
    attempts: policy.attempts ?? 5,
    backoffMs: policy.backoffMs ?? 200,
    maxBackoffMs: policy.maxBackoffMs ?? 2000,
    deadlineMs: policy.deadlineMs ?? Infinity,
    awaitsFailover: (policy.attempts ?? policy.backoffMs ?? policy.maxBackoffMs) === undefined,
  };
}

/**
 * How long `not_found` is retried, because a broker's metadata may still be catching up
 * (spec/client.md §23, trap 6).
 */
export const NOT_FOUND_RETRY_MS = 5000;
/** Minimum time left before a call's timeout for the call to be retried after `not_found`. */
const ANSWER_MARGIN_MS = 250;

/**
 * Milliseconds to wait before retry `retry` (0-based): uniform in `[0, min(max, base * 2^retry)]`.
 * `random` is in `[0, 1)`.
 */
export function backoffDelayMs(
  policy: Pick<ResolvedPolicy, "backoffMs" | "maxBackoffMs">,
  retry: number,
  random: number,
): number {
  return random * Math.min(policy.maxBackoffMs, policy.backoffMs * 2 ** Math.min(retry, 30));
}

/** Input to a retry decision. */
export interface FailedAttempt {
  readonly error: FelixError;
  /** The request is safe to send twice. */
  readonly idempotent: boolean;
  /** Whether a write may be retried when the response shows that nothing was applied. */
  readonly retrySafe: boolean;
  /**
   * The request went to the broker cached as the shard's leader, not to the entry (bootstrap)
   * broker.
   */
  readonly viaOwner: boolean;
  /** Attempts so far, this one included. */
  readonly attempts: number;
  /** Milliseconds since the call began. */
  readonly elapsedMs: number;
  /** Milliseconds until the call times out; absent: unlimited. */
  readonly remainingMs?: number;
  /** Milliseconds since the call's first `not_found`; 0 when this is the first. */
  readonly notFoundMs: number;
}

/** How to handle a failed attempt. */
export type RetryDecision =
  | { readonly kind: "reject" }
  /** Forget the shard's cached leader and retry at once through the entry (bootstrap) broker. */
  | { readonly kind: "reroute" }
  | {
    readonly kind: "again";
    readonly delayMs: number;
    /** The connection may be broken, so the retry uses another broker if there is one. */
    readonly elsewhere: boolean;
  };

const REJECT: RetryDecision = { kind: "reject" };

function retryAfterMs(error: FelixError): number {
  const retryAfterMs = error.detail?.retry_after_ms;
  return typeof retryAfterMs === "number" && retryAfterMs > 0 ? retryAfterMs : 0;
}

/**
 * Whether the error suggests a broken connection. An error code from the broker, other than
 * `draining`, shows that the connection works.
 */
function isConnectionFailure(error: FelixError): boolean {
  return error.brokerCode === undefined || error.brokerCode === "draining";
}

/** Decides whether and how to retry a failed attempt. */
export function decideRetry(
  failed: FailedAttempt,
  policy: ResolvedPolicy,
  random: number,
): RetryDecision {
  const { error, idempotent } = failed;
  if (error.outcomeUnknown && !idempotent) return REJECT;
  if (!error.retryable && !(error.outcomeUnknown && idempotent)) return REJECT;
  const reroutes = error.retry === "retry" || error.retry === "redirect" ||
    error.code === "not_leader";
  if (failed.viaOwner && reroutes && error.code !== "stale_claim") return { kind: "reroute" };
  if (!idempotent && !failed.retrySafe) return REJECT;
  if (!idempotent && error.code === "broker_error") return REJECT;
  const { remainingMs = Infinity } = failed;
  const hasTime = remainingMs === Infinity
    ? failed.elapsedMs < OUTAGE.waitMs
    : remainingMs > OUTAGE.maxBackoffMs + ANSWER_MARGIN_MS;
  const waits = policy.awaitsFailover && isOutage(error) && hasTime;
  if (failed.attempts >= policy.attempts && !waits) return REJECT;
  if (error.code === "not_found" && failed.notFoundMs >= NOT_FOUND_RETRY_MS) return REJECT;
  const { maxBackoffMs } = waits ? OUTAGE : policy;
  const drawn = backoffDelayMs({ ...policy, maxBackoffMs }, failed.attempts - 1, random);
  const latestMs = waits ? remainingMs - ANSWER_MARGIN_MS : Infinity;
  const delayMs = Math.max(Math.min(drawn, latestMs), retryAfterMs(error));
  if (failed.elapsedMs + delayMs > policy.deadlineMs) return REJECT;
  // Do not retry if the call would time out first: the timeout would hide the broker's error.
  const isTooLate = delayMs + ANSWER_MARGIN_MS > remainingMs;
  const isOverQuota = error.detail?.reason === "tenant_quota";
  if ((error.code === "not_found" || isOverQuota) && isTooLate) return REJECT;
  return { kind: "again", delayMs, elsewhere: isConnectionFailure(error) };
}
