// Retries a request that changes nothing and is one step of a guarded wait, such as a lookup, a
// poll or the opening of an event stream.

import { type CallGuard, guardedRequest } from "../call/call_guard.ts";
import type { ResolvedPolicy } from "../call/retry_policy.ts";
import { ConnectionError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { isError } from "../internal/realm.ts";
import { nextAttempt, type Target } from "../routing/next_attempt.ts";
import type { CallOptions } from "../types.ts";
import type { ClientCore } from "./client_core.ts";

const FIRST_READ = { effect: "read", retrySafe: true, inDoubt: 0, notFoundSinceMs: 0 } as const;

/** One attempt of a call. */
export interface Attempt {
  /** Attempts so far, this one included. */
  readonly attempts: number;
  /** Set by an attempt that goes to a shard's leader. */
  target: Target | null;
}

/** Converts anything thrown during a request to a `FelixError`. */
export function asFelixError(error: unknown, operation: string): FelixError {
  if (error instanceof FelixError) return error;
  const message = isError(error) ? error.message : String(error);
  return new ConnectionError("request", { message, operation, cause: error });
}

/**
 * Runs a read until it succeeds or the policy gives up, under `guard`, or else under `options` and
 * the client's request timeout.
 * @throws {FelixError} the last failure
 */
export async function withRetries<T>(
  core: ClientCore,
  call:
    & { operation: string; resource: string | undefined; policy?: ResolvedPolicy | undefined }
    & ({ guard: CallGuard } | { options: CallOptions }),
  run: (attempt: Attempt) => Promise<T>,
): Promise<T> {
  const { operation, resource } = call;
  if (!("guard" in call)) {
    const again = (guard: CallGuard) => withRetries(core, { ...call, guard }, run);
    return await guardedRequest(core, operation, call.options, again);
  }
  const { guard, guard: { startedMs, deadlineMs } } = call;
  guard.isRead = true;
  guard.client = core.hooks;
  const state = { operation, resource, startedMs, deadlineMs, attempts: 0, ...FIRST_READ };
  for (;;) {
    guard.check();
    core.clock.noticeStall();
    const attempt: Attempt = { attempts: ++state.attempts, target: null };
    try {
      const result = await guard.wait(run(attempt));
      guard.lastError = null;
      return result;
    } catch (thrown) {
      guard.check();
      const error = asFelixError(thrown, operation);
      guard.lastError = error;
      const next = nextAttempt(core, state, attempt.target, error, call.policy);
      if ("reject" in next) throw next.reject;
      if (next.afterMs !== null) await guard.delay(next.afterMs);
    }
  }
}
