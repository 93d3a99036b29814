// Sends one HTTP request and returns the response body, or fails with an error that tells whether
// the request may have been applied. Errors never contain a token.

import { ConnectionError, OutcomeUnknownError, TimeoutError } from "../../errors/classes.ts";
import type { FelixErrorInit } from "../../errors/felix_error.ts";
import { startTimeout } from "../../internal/timeout.ts";
import { AdminError, retryClassOf } from "./admin_error.ts";
import { isError } from "../../internal/realm.ts";

/** A request that is ready to be sent. */
export interface Sending {
  readonly fetch: typeof fetch;
  readonly url: URL;
  readonly request: RequestInit;
  /** Timeout for the request, including reading the whole response. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** The request is read-only although it is not a GET. */
  readonly isRepeatable?: boolean;
  /** Receives each warning of the response. */
  readonly warn?: ((message: string) => void) | undefined;
}

/**
 * Returns the response's JSON; `undefined` for an empty body.
 * @throws {AdminError} the request was rejected
 * @throws {ConnectionError}
 * @throws {TimeoutError} a read got no response
 * @throws {OutcomeUnknownError} a write got no response
 */
export async function receive(sending: Sending): Promise<unknown> {
  const { status, headers, text } = await exchange(sending);
  const warnings = objectOf(headers.get("x-felix-warnings") ?? "[]");
  for (const warning of Object.values(warnings ?? [])) sending.warn?.(String(warning));
  const { url, request: { method } } = sending;
  const isDone = status >= 200 && status < 300;
  if (isDone && text === "") return undefined;
  const body = objectOf(text);
  if (isDone && body !== null) return body;
  const {
    code = "unexpected_answer",
    message = `${url.origin} answered ${status}, but not like a control plane: check the URL`,
  } = (isDone ? {} : body ?? {}) as { code?: string; message?: string };
  const retry = retryClassOf(status, code, method !== "GET" && !sending.isRepeatable);
  throw new AdminError(status, code, { ...about(sending), message, retry });
}

async function exchange(
  sending: Sending,
): Promise<{ status: number; headers: Headers; text: string }> {
  const { fetch, url, request, timeoutMs, signal } = sending;
  const limit = new AbortController();
  const late = limit.signal;
  const stopTimer = startTimeout(() => limit.abort(), timeoutMs);
  const stop = signal === undefined ? late : AbortSignal.any([late, signal]);
  try {
    const response = await fetch(url, { ...request, signal: stop });
    return { status: response.status, headers: response.headers, text: await response.text() };
  } catch (cause) {
    const reason = late.aborted
      ? `did not answer within ${timeoutMs} ms`
      : `cannot be reached: ${reasonOf(cause)}`;
    const init = { ...about(sending), message: `${url.origin} ${reason}`, cause };
    if (request.method !== "GET" && !sending.isRepeatable) {
      const message = `${init.message}; the change may have been made`;
      throw new OutcomeUnknownError({ ...init, message });
    }
    if (signal?.aborted) throw signal.reason;
    if (late.aborted) throw new TimeoutError(timeoutMs, { ...init, retryable: true });
    throw new ConnectionError("request", init);
  } finally {
    stopTimer();
  }
}

/** The root cause of a failure, without the URL that the message already contains. */
function reasonOf(error: unknown): string {
  if (!isError(error)) return String(error);
  if (error.cause !== undefined) return reasonOf(error.cause);
  return error.message.replace(/^error sending request for url \(.*?\): /, "");
}

function about({ url, request }: Sending): Omit<FelixErrorInit, "message"> {
  return { operation: `${request.method} ${url.pathname}`, broker: url.host };
}

function objectOf(text: string): object | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" ? value : null;
  } catch {
    return null;
  }
}
