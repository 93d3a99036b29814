// What the API answers when it refuses (spec/controlplane.md §2.1). Rules: every refusal has the
// same body; what went wrong inside is for the log.

import type { Context } from "@hono/hono";
import { HTTPException } from "@hono/hono/http-exception";
import { z } from "@hono/zod-openapi";
import { Refused } from "../auth/refusal.ts";
import { PlacementRefusal } from "../placement/refusal.ts";
import { CommandRefused } from "../state/command_refused.ts";
import type { RefusalCode } from "../state/command_refused.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";

/** Status of an answer that refuses. */
export type ErrorStatus = 400 | 401 | 403 | 404 | 409 | 413 | 500 | 503;

/** The body of every refusal. */
export const ErrorBody = z.object({
  code: z.string().openapi({ example: "not_found" }),
  message: z.string(),
  request_id: z.null(),
}).openapi("Error");

/** A request that the API itself refuses. */
export class ApiError extends Error {
  override readonly name = "ApiError";

  /** `code` is stable; `message` is for the caller. */
  constructor(readonly status: ErrorStatus, readonly code: string, message: string) {
    super(message);
  }
}

/** The answer to a request for something that is not there. */
export function missing(what: string): ApiError {
  return new ApiError(404, "not_found", `there is no ${what}`);
}

/** What was looked for, if it is there. @throws {ApiError} `not_found` */
export function found<Kept>(kept: Kept | undefined, what: string): Kept {
  if (kept === undefined) throw missing(what);
  return kept;
}

/** What a refused command is on the wire. */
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

/** Answers what a route threw; `unexpected` is told of what nobody foresaw. */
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
