// Audit middleware (spec/auth.md §13). Emits one event for each mutating or rejected request.
// Events never contain any part of a token or secret.

import type { Context, MiddlewareHandler } from "@hono/hono";
import { Refused } from "../auth/refusal.ts";
import type { ApiContext, ApiVariables } from "./api_context.ts";
import type { AuditEvent, AuditEventName } from "./audit_event.ts";

export type AuditSource = Pick<ApiContext, "audit" | "nowMs">;

const MAX_TEXT = 256;
const MAX_REFUSALS_PER_SECOND = 10;

/** Audits every request to a route, except auth failures (see `auditRefusals`). */
export function audited(
  { audit, nowMs }: AuditSource,
  event: AuditEventName,
): MiddlewareHandler<ApiVariables> {
  return async (request, next) => {
    await next();
    if (!(request.error instanceof Refused)) audit(eventOf(request, event, nowMs()));
  };
}

/** Audits authentication and authorization failures on all routes. */
export function auditRefusals({ audit, nowMs }: AuditSource): MiddlewareHandler<ApiVariables> {
  return async (request, next) => {
    await next();
    if (request.error instanceof Refused) audit(eventOf(request, "auth.refused", nowMs()));
  };
}

/**
 * Limits refusal events to ten per second per reason, so that token guessing cannot fill the disk.
 * The next event written reports how many were dropped.
 */
export function limitRefusals(write: (event: AuditEvent) => void): (event: AuditEvent) => void {
  const seen = new Map<string, { second: string; passed: number; dropped: number }>();
  return (event) => {
    if (event.event !== "auth.refused") return write(event);
    const reason = event.reason ?? "";
    const second = event.ts.slice(0, 19);
    const before = seen.get(reason);
    const count = before?.second === second
      ? before
      : { second, passed: 0, dropped: before?.dropped ?? 0 };
    seen.set(reason, count);
    if (count.passed === MAX_REFUSALS_PER_SECOND) {
      count.dropped++;
      return;
    }
    count.passed++;
    write(count.dropped === 0 ? event : { ...event, dropped: count.dropped });
    count.dropped = 0;
  };
}

function eventOf(
  request: Context<ApiVariables>,
  event: AuditEventName,
  nowMs: number,
): AuditEvent {
  const { error, res: { status } } = request;
  const reason = error instanceof Refused ? error.reason : codeOf(error);
  const optional = {
    reason,
    tenant: request.get("tenant"),
    principal: request.get("caller")?.subject,
    object: request.get("object"),
    action: request.get("action"),
    remote: remoteOf(request.env),
  };
  const known = Object.entries(optional).filter(([, text]) => text !== undefined)
    .map(([name, text]) => [name, text!.slice(0, MAX_TEXT)]);
  return {
    ts: new Date(nowMs).toISOString(),
    event,
    outcome: status < 400 ? "ok" : status < 500 ? "refused" : "error",
    ...Object.fromEntries(known),
    request: `${request.req.method} ${pathOf(request)}`,
    status,
  };
}

function codeOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  return "code" in error && typeof error.code === "string" ? error.code : "internal";
}

/** Redacts path segments with an `@`: they may be provider URLs that contain a password. */
function pathOf(request: Context): string {
  const segments = request.req.path.split("/").map((each) => /@|%40/.test(each) ? "..." : each);
  return segments.join("/").slice(0, MAX_TEXT);
}

/** The client's IP address, from the connection info that the server passes as `env`. */
function remoteOf(surroundings: unknown): string | undefined {
  const { remoteAddr } = (surroundings ?? {}) as { remoteAddr?: { hostname?: string } };
  return remoteAddr?.hostname;
}
