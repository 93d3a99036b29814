// Readiness of this instance (spec/controlplane.md §12), shared by the API and the probe listener.

import type { MiddlewareHandler } from "@hono/hono";
import type { ApiContext } from "./api_context.ts";
import { ApiError } from "./errors.ts";

/** Why this instance is not ready; `null` if it is. */
export function whyNotReady(
  { draining, store }: Pick<ApiContext, "draining" | "store">,
): ApiError | null {
  if (draining.aborted) return new ApiError(503, "draining", "this instance is shutting down");
  return store.notReady === null ? null : new ApiError(503, "not_ready", store.notReady);
}

/**
 * Responds with 503 while this instance lags behind the Raft leader, as on a full disk: it could
 * accept a revoked credential. If there is no leader, requests are served, because no instance has
 * newer state.
 */
export function refuseWhileBehind(store: ApiContext["store"]): MiddlewareHandler {
  return async (_, next) => {
    if (!store.isBehind) return await next();
    throw new ApiError(503, "not_ready", `${store.notReady}; use another control plane`);
  };
}
