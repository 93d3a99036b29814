// The error of a call that has run out of time (spec/client.md §15). Rule: it gives the time that
// the caller has waited, and the last failure that the call or the client has met.

import { TimeoutError } from "../errors/classes.ts";
import { FelixError, type FelixErrorInit } from "../errors/felix_error.ts";
import { monotonicMs } from "../runtime/runtime.ts";

/** Knows why a client is disconnected. */
export interface StatusSource {
  readonly status: { readonly error: FelixError | null };
}

const WAITED = /(?<= took longer than )\d+(?= ms)/;
/** A timeout that is noticed this late still gives its limit as the time. */
const LATE_MS = 500;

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

/** `error`, but if a part of a call has timed out, with the time that its caller has waited. */
export function withWait(error: unknown, waitedMs: number): unknown {
  if (!(error instanceof FelixError)) return error;
  const partMs = Number(WAITED.exec(error.message)?.[0] ?? Infinity);
  if (waitedMs < partMs + Math.min(partMs, LATE_MS)) return error;
  const timeoutMs = Math.floor(waitedMs);
  const copy = withMessage(error, error.message.replace(WAITED, `${timeoutMs}`));
  return copy instanceof TimeoutError ? Object.assign(copy, { timeoutMs }) : copy;
}

/** Awaits a call that consists of several timed parts. */
export async function inParts<Result>(call: () => Promise<Result>): Promise<Result> {
  const startedMs = monotonicMs();
  try {
    return await call();
  } catch (error) {
    throw withWait(error, monotonicMs() - startedMs);
  }
}

/** A copy of `error`, which other calls may share, with another message. */
export function withMessage(error: FelixError, message: string): FelixError {
  const copy = new Error(message, "cause" in error ? { cause: error.cause } : {});
  Object.setPrototypeOf(copy, Object.getPrototypeOf(error));
  return Object.assign(copy, error);
}
