// Errors as `application/problem+json` (RFC 9457, spec/http.md §3). Rule: `outcome` is `refused`
// only if the request has changed nothing.

import {
  AuthError,
  CursorError,
  FelixError,
  OffsetMismatchError,
  SubscriptionLostError,
} from "@felix/client/errors";
import { STATUS_CODES } from "node:http";
import { z } from "zod";
import { json, type Reply } from "./reply.ts";

/** The body of every error. */
export const PROBLEM = z.object({
  title: z.string(),
  status: z.int(),
  code: z.string().describe("Stable. Test this, not `detail`."),
  detail: z.string(),
  outcome: z.enum(["refused", "unknown"])
    .describe("`refused`: nothing was changed. `unknown`: a write may have been applied."),
  retryable: z.boolean().describe("Sending it again may succeed, and cannot apply it twice."),
  reason: z.string().optional(),
  results: z.array(z.object({})).optional()
    .describe("For each record of a publish that partly failed: its place, or its `error`."),
  available: z.int().optional().describe(
    "The nearest offset that can be read, or the shard's next.",
  ),
});

const STATUS_OF: Readonly<Record<string, number>> = {
  invalid_argument: 400,
  invalid_request: 400,
  unauthenticated: 401,
  revoked: 401,
  forbidden: 403,
  not_found: 404,
  cursor_in_future: 409,
  offset_mismatch: 409,
  stale_claim: 409,
  cursor_too_old: 410,
  overloaded: 429,
  unsupported: 501,
  feature_not_enabled: 501,
};

/** Hints appended to an error's message, by error reason or code. */
const HINTS: Readonly<Record<string, string>> = {
  not_found: "; create it with `felix stream create` or `felix cache create`, or in a standalone " +
    "broker's catalog file, or check permissions",
  definition_refused: "",
  token_expired: ": the token has expired",
};

/** The client's advice for a missing stream or cache, which does not apply over HTTP. */
const CLIENT_HINT = /; create it with `felix \w+ create .*/;

/** An error that the gateway itself raises, as opposed to one from a broker. */
export class Problem extends Error {
  override readonly name = "Problem";

  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    readonly headers: Readonly<Record<string, string>> = {},
  ) {
    super(message);
  }
}

/** The 400 error for a malformed request. */
export function invalid(message: string): Problem {
  return new Problem(400, "invalid_request", message);
}

/** Describes an error; `null` if it is neither a `Problem` nor a `FelixError`. */
export function describe(error: unknown): z.infer<typeof PROBLEM> | null {
  if (error instanceof Problem) {
    const { status, code, message: detail } = error;
    const outcome = status === 500 || status === 504 ? "unknown" : "refused";
    const retryable = status === 429 || status === 503;
    return { title: STATUS_CODES[status]!, status, code, detail, outcome, retryable };
  }
  if (!(error instanceof FelixError)) return null;
  if (error instanceof SubscriptionLostError && error.cause instanceof AuthError) {
    return describe(error.cause);
  }
  const status = statusOf(error);
  const reason = error.detail?.["reason"];
  if (reason === "recreated") {
    return { ...describe(new Problem(409, "stale_position", error.message))!, reason };
  }
  return {
    title: STATUS_CODES[status]!,
    status,
    code: error.outcomeUnknown ? "outcome_unknown" : error.code,
    detail: error.message.replace(CLIENT_HINT, "") +
      (HINTS[String(reason)] ?? HINTS[error.code] ?? ""),
    outcome: error.outcomeUnknown ? "unknown" : "refused",
    retryable: status === 429 || status === 503,
    ...reason !== undefined && { reason: String(reason) },
    ...error instanceof CursorError && { available: Number(error.available) },
    ...error instanceof OffsetMismatchError && { available: Number(error.tail) },
  };
}

function statusOf(error: FelixError): number {
  if (error.outcomeUnknown) return 504;
  const known = STATUS_OF[error.code] ?? STATUS_OF[error.brokerCode ?? ""];
  if (known !== undefined) return known;
  if (error.retryable || error.code === "timeout" || error.code === "closed") return 503;
  return error.code === "protocol" ? 502 : 422;
}

/**
 * Builds the response for an error, adding the fields in `more`; `null` if the error is neither a
 * `Problem` nor a `FelixError`.
 */
export function problemReply(error: unknown, more: object = {}): Reply | null {
  const problem = describe(error);
  if (problem === null) return null;
  const retryAfterMs = Number((error as FelixError).detail?.["retry_after_ms"] ?? 0);
  return {
    ...json(problem.status, { ...problem, ...more }),
    type: "application/problem+json",
    headers: {
      ...problem.retryable && { "retry-after": `${Math.max(1, Math.ceil(retryAfterMs / 1000))}` },
      ...error instanceof Problem && error.headers,
    },
  };
}

/**
 * The `WWW-Authenticate` of a 401. Some libraries send a password only after a `Basic` challenge,
 * but a browser would answer that with a login dialog.
 */
export function challengeOf(header: (name: string) => string | undefined): string {
  // Over plain HTTP a browser may send neither of the first two. Programs that also call themselves
  // Mozilla, such as PowerShell, send no language.
  const isBrowser = (header("origin") ?? header("sec-fetch-site")) !== undefined ||
    (header("user-agent")?.startsWith("Mozilla/") && header("accept-language") !== undefined);
  return isBrowser ? "Bearer" : 'Basic realm="felix", Bearer';
}
