// Error responses (spec/controlplane.md §2.1). All have the same body; internal details go only to
// the log.

import type { Context } from "@hono/hono";
import { HTTPException } from "@hono/hono/http-exception";
import { z } from "@hono/zod-openapi";
import { Refused } from "../auth/refusal.ts";
import { PlacementRefusal } from "../placement/refusal.ts";
import { CommandRefused } from "../state/command_refused.ts";
import type { RefusalCode } from "../state/command_refused.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";

export type ErrorStatus = 400 | 401 | 403 | 404 | 409 | 413 | 500 | 503;

export const ErrorBody = z.object({
  code: z.string().openapi({ example: "not_found" }),
  message: z.string(),
  request_id: z.null(),
}).openapi("Error");

/** A request that the API itself refuses. */
export class ApiError extends Error {
  override readonly name = "ApiError";

  /** `code` is the stable error code; `message` is the text shown to the API's caller. */
  constructor(readonly status: ErrorStatus, readonly code: string, message: string) {
    super(message);
  }
}

/** A 404 error for `what`. */
export function missing(what: string): ApiError {
  return new ApiError(404, "not_found", `there is no ${what}`);
}

/** Returns the value if it is defined. @throws {ApiError} `not_found` */
export function found<Item>(stored: Item | undefined, what: string): Item {
  if (stored === undefined) throw missing(what);
  return stored;
}

/** HTTP status and error code for each state machine refusal. */
const COMMANDS: Readonly<Record<RefusalCode, readonly [ErrorStatus, string]>> = {
  already_exists: [409, "already_exists"],
  already_initialized: [409, "already_initialized"],
  conflict: [409, "conflict"],
  fenced: [409, "conflict"],
  forbidden: [403, "forbidden"],
  invalid: [400, "validation_error"],
  not_found: [404, "not_found"],
  not_finalized: [409, "not_finalized"],
  stale_assignment: [409, "conflict"],
  still_serving: [503, "unavailable"],
};

/** Converts a route's error to a response; unknown errors also go to `unexpected`. */
export function answerError(
  error: unknown,
  context: Context,
  unexpected: (error: unknown) => void,
): Response {
  const answer = (status: ErrorStatus, code: string, message: string): Response =>
    context.json({ code, message, request_id: null }, status);
  if (error instanceof ApiError || error instanceof Refused) {
    return answer(error.status, error.code, error.message);
  }
  if (error instanceof CommandRefused) {
    const [status, code] = COMMANDS[error.code];
    return answer(status, code, error.message);
  }
  if (error instanceof PlacementRefusal) {
    return answer(error.code.startsWith("unknown_") ? 404 : 409, error.code, error.message);
  }
  if (error instanceof StoreUnavailable) {
    return answer(503, error.code, "no quorum responded in time; the write may have been applied");
  }
  if (error instanceof HTTPException && error.status < 500) {
    return answer(400, "validation_error", error.message);
  }
  unexpected(error);
  return answer(500, "internal", "internal error");
}
