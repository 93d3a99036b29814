// Answers readiness probes (spec/controlplane.md §12). If a timeout is configured, the check
// includes a read through the Raft leader. Rule: only that read is cached; local conditions take
// effect at once.

import { barrierWithin, StoreUnavailable } from "../store/metadata_store.ts";
import type { ApiContext } from "./api_context.ts";
import { ApiError } from "./errors.ts";
import { whyNotReady } from "./readiness.ts";

/** Resolves to why this instance is not ready; `null` when it is. */
export type ReadinessProbe = () => Promise<ApiError | null>;

export interface ReadinessTimings {
  /** Maximum duration of a check; `null`: the store is not checked. */
  readonly readinessTimeoutMs: number | null;
  /** How long the result of a check is reused. */
  readonly readinessCacheTtlMs: number;
}

/** A probe whose concurrent callers share one check. `nowMs` is monotonic. */
export function readinessProbe(
  context: Pick<ApiContext, "draining" | "store">,
  { readinessTimeoutMs, readinessCacheTtlMs }: ReadinessTimings,
  nowMs: () => number,
): ReadinessProbe {
  let result: Promise<ApiError | null> = Promise.resolve(null);
  let expiresMs = -Infinity;
  return async () => {
    const local = whyNotReady(context);
    if (local !== null || readinessTimeoutMs === null) return local;
    if (nowMs() >= expiresMs) {
      expiresMs = Infinity;
      result = checkStore(context.store, readinessTimeoutMs)
        .finally(() => expiresMs = nowMs() + readinessCacheTtlMs);
    }
    return await result ?? whyNotReady(context);
  };
}

async function checkStore(store: ApiContext["store"], timeoutMs: number): Promise<ApiError | null> {
  try {
    if (await barrierWithin(store, timeoutMs)) return null;
    return new ApiError(503, "not_ready", `no read completed within ${timeoutMs} ms`);
  } catch (error) {
    if (!(error instanceof StoreUnavailable)) throw error;
    return new ApiError(503, "not_ready", error.message);
  }
}
