// The error of a call that has run out of time (spec/client.md §15). Rule: it gives the time limit
// that has passed, and the last failure that the call or the client has met.

import { TimeoutError } from "../errors/classes.ts";
import type { FelixError, FelixErrorInit } from "../errors/felix_error.ts";

/** Knows why a client is disconnected. */
export interface StatusSource {
  readonly status: { readonly error: FelixError | null };
}

/** The timeout of a call that has waited for `waitedMs`; `cause` is its last failure. */
export function timedOut(
  about: Pick<FelixErrorInit, "operation" | "resource" | "attempts" | "retryable">,
  waitedMs: number,
  cause: FelixError | null | undefined,
): TimeoutError {
  const timeoutMs = Math.round(waitedMs);
  const message = `${about.operation} took longer than ${timeoutMs} ms${lastFailure(cause)}`;
  return new TimeoutError(timeoutMs, { ...about, message, cause: cause ?? undefined });
}

/** The end of a timeout's message. */
export function lastFailure(cause: FelixError | null | undefined): string {
  if (!cause) return "";
  return `; last ${cause.code === "connection" ? "connection " : ""}failure: ${cause.message}`;
}

/** A copy of `error`, which other calls may share, with another message. */
export function withMessage(error: FelixError, message: string): FelixError {
  const copy = new Error(message, "cause" in error ? { cause: error.cause } : {});
  Object.setPrototypeOf(copy, Object.getPrototypeOf(error));
  return Object.assign(copy, error);
}
