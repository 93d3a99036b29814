// Applies the retry policy to failed calls, updates counters and calls hooks. Hot paths hold their
// own state and call `classify` on failure; all other calls use `withRetries`.

import type { CallGuard } from "../call/call_guard.ts";
import { ConnectionError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { decideRetry } from "../call/retry_policy.ts";
import type { ResolvedPolicy, RetryDecision } from "../call/retry_policy.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { ClientCore } from "./client_core.ts";

export interface RetryState {
  readonly operation: string;
  readonly resource: string | undefined;
  /** When the call began, on the monotonic clock. */
  readonly startedMs: number;
  /** When the call times out, on the monotonic clock; absent if it never does. */
  readonly deadlineMs?: number;
  /** The request is safe to send twice. */
  readonly idempotent: boolean;
  /** The request may be retried once the broker confirms that nothing was applied. */
  readonly retrySafe: boolean;
  /** Attempts so far, the present one included. */
  attempts: number;
  /** When the call first failed with `not_found`; 0 = not yet. */
  notFoundSinceMs: number;
}

/** Decides whether to retry a failed attempt, and records the retry. */
export function classify(
  core: ClientCore,
  state: RetryState,
  error: FelixError,
  viaOwner: boolean,
  policy: ResolvedPolicy = core.settings.policy,
): RetryDecision {
  const now = monotonicMs();
  if (error.code === "not_found" && state.notFoundSinceMs === 0) state.notFoundSinceMs = now;
  const decision = core.closed ? { kind: "reject" as const } : decideRetry(
    {
      error,
      idempotent: state.idempotent,
      retrySafe: state.retrySafe,
      viaOwner,
      attempts: state.attempts,
      elapsedMs: now - state.startedMs,
      remainingMs: (state.deadlineMs ?? Infinity) - now,
      notFoundMs: state.notFoundSinceMs === 0 ? 0 : now - state.notFoundSinceMs,
    },
    policy,
    core.random(),
  );
  if (decision.kind === "reject") return decision;
  const delayMs = decision.kind === "again" ? decision.delayMs : 0;
  core.counters.retry(error.code);
  core.hooks.call("onRetry", {
    operation: state.operation,
    ...(state.resource === undefined ? {} : { resource: state.resource }),
    attempt: state.attempts,
    delayMs,
    error,
  });
  core.hooks.log("debug", "retrying", {
    operation: state.operation,
    attempt: state.attempts,
    delay_ms: Math.round(delayMs),
    code: error.code,
    retry: error.retry,
  });
  return decision;
}

/**
 * Adds the attempt count and total time to a connection error, which on its own describes only the
 * last attempt.
 */
export function afterRetries(error: FelixError, { attempts, startedMs }: RetryState): FelixError {
  if (!(error instanceof ConnectionError) || attempts < 2) return error;
  const elapsedMs = Math.round(monotonicMs() - startedMs);
  const message = `${error.message} (gave up after ${attempts} attempts in ${elapsedMs} ms)`;
  // Create a new error, because all calls that waited for the same connection share the original.
  return new ConnectionError(error.phase, { ...error, message, attempts, cause: error.cause });
}

/** One attempt of a call under `withRetries`. */
export interface Attempt {
  /** Attempts so far, this one included. */
  readonly attempts: number;
  /** Set by an attempt that uses a cached shard owner; removes that owner from the cache. */
  forgetOwner: (() => void) | null;
}

/** Converts anything thrown during a request to a `FelixError`. */
export function asFelixError(error: unknown, operation: string): FelixError {
  if (error instanceof FelixError) return error;
  return new ConnectionError("request", {
    message: error instanceof Error ? error.message : String(error),
    operation,
    cause: error,
  });
}

/** Runs a call until it succeeds or the policy gives up. @throws {FelixError} the last failure */
export async function withRetries<T>(
  core: ClientCore,
  call: {
    operation: string;
    resource: string | undefined;
    guard: CallGuard;
    /** Retry policy; defaults to the client's. */
    policy?: ResolvedPolicy;
    /** Whether the request is safe to send twice; default true. */
    idempotent?: boolean;
  },
  run: (attempt: Attempt) => Promise<T>,
): Promise<T> {
  const { operation, resource, guard } = call;
  const state: RetryState = {
    operation,
    resource,
    startedMs: guard.startedMs,
    deadlineMs: guard.deadlineMs,
    idempotent: call.idempotent ?? true,
    retrySafe: true,
    attempts: 0,
    notFoundSinceMs: 0,
  };
  for (;;) {
    guard.check();
    core.clock.noticeStall();
    state.attempts++;
    const attempt: Attempt = { attempts: state.attempts, forgetOwner: null };
    try {
      return await guard.wait(run(attempt));
    } catch (thrown) {
      guard.check();
      const error = asFelixError(thrown, operation);
      const decision = classify(core, state, error, attempt.forgetOwner !== null, call.policy);
      // Forget a cached shard leader that did not serve this call, so that the next call does not
      // try it.
      if (decision.kind !== "reject" || error.retryable) attempt.forgetOwner?.();
      if (decision.kind === "reject") throw afterRetries(error, state);
      if (decision.kind === "again") await guard.delay(decision.delayMs);
    }
  }
}
