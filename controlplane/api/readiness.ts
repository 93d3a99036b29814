// Whether this instance may be asked (spec/controlplane.md §12): the same answer for the API and
// for the listener that probes use.

import type { ApiContext } from "./api_context.ts";
import { ApiError } from "./errors.ts";

/** Why this instance must not be asked; `null` when it may. */
export function whyNotReady(
  { draining, store }: Pick<ApiContext, "draining" | "store">,
): ApiError | null {
  if (draining.aborted) return new ApiError(503, "draining", "this instance is shutting down");
  return store.notReady === null ? null : new ApiError(503, "not_ready", store.notReady);
}
