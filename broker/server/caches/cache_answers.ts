// Builds responses to cache requests, whether served locally or forwarded (spec/wire.md §4.6). A
// response repeats the `log_id` of its request, which `CacheRequests` has set to the cache's own.

import type { CounterState } from "@felix/storage";
import type { CacheDeleteMessage, CacheGetMessage, CachePutIfMessage, Message } from "@felix/wire";

/**
 * A key's current or removed value. `version` is set for clients that support versions, and
 * `remainingMs` is sent if the request asks for it.
 */
export function cacheValue(
  request: CacheGetMessage | CacheDeleteMessage,
  value: Uint8Array | null,
  version: bigint | null = null,
  remainingMs: bigint | null = null,
): Message {
  const isTimed = request.type === "cache_get" && request.tell_expiry && remainingMs !== null;
  const { tenant_id, namespace, cache, key, request_id } = request;
  return {
    type: "cache_value",
    tenant_id,
    namespace,
    cache,
    key,
    value,
    ...(request_id === undefined ? {} : { request_id }),
    ...(version === null ? {} : { version }),
    ..."log_id" in request && { log_id: request.log_id },
    ...isTimed && { remaining_ms: remainingMs },
  };
}

export function cacheOk(requestId: bigint | undefined): Message {
  return requestId === undefined ? { type: "ok" } : { type: "cache_ok", request_id: requestId };
}

/** The result of a conditional write; `version` is that of the current value, if any. */
export function conditionResult(
  { request_id, log_id }: Pick<CachePutIfMessage, "request_id" | "log_id">,
  applied: boolean,
  version: bigint | null,
): Message {
  return {
    type: "cache_condition_result",
    applied,
    ...(version === null ? {} : { version }),
    request_id,
    ...log_id !== undefined && { log_id },
  };
}

/** A counter's value; `null` if it does not exist. */
export function counterValue(
  requestId: bigint,
  sum: bigint | null,
  remainingMs: bigint | null = null,
): Message {
  return {
    type: "counter_value",
    request_id: requestId,
    ...(sum === null ? {} : { value: sum }),
    ...(remainingMs === null ? {} : { remaining_ms: remainingMs }),
  };
}

/** Milliseconds until a counter expires; `null`: never. */
export function remainingMsOf({ expiresAtMs }: CounterState, nowMs: number): bigint | null {
  return expiresAtMs === 0 ? null : BigInt(Math.max(0, Math.floor(expiresAtMs - nowMs)));
}

/** A live value's `remaining_ms`: at least 1, or 0 if `expiresAtMs` is 0, which means never. */
export function valueRemainingMs(expiresAtMs: number, nowMs: number): bigint {
  return expiresAtMs === 0 ? 0n : BigInt(Math.max(1, Math.floor(expiresAtMs - nowMs)));
}
