// What the answers to cache requests look like, whoever has done the work (spec/wire.md §4.6).

import type { CacheDeleteMessage, CacheGetMessage, Message } from "@felix/wire";

/** What a key holds or held. `version`: of the value, for a client that is told. */
export function cacheValue(
  { tenant_id, namespace, cache, key, request_id }: CacheGetMessage | CacheDeleteMessage,
  value: Uint8Array | null,
  version: bigint | null = null,
): Message {
  return {
    type: "cache_value",
    tenant_id,
    namespace,
    cache,
    key,
    value,
    ...(request_id === undefined ? {} : { request_id }),
    ...(version === null ? {} : { version }),
  };
}

/** A value is stored. */
export function cacheOk(requestId: bigint | undefined): Message {
  return requestId === undefined ? { type: "ok" } : { type: "cache_ok", request_id: requestId };
}

/** What became of a conditional write; `version`: of the live value, if there is one. */
export function conditionResult(
  requestId: bigint,
  applied: boolean,
  version: bigint | null,
): Message {
  return {
    type: "cache_condition_result",
    applied,
    ...(version === null ? {} : { version }),
    request_id: requestId,
  };
}

/** A counter's sum; `null`: nobody has counted. */
export function counterValue(requestId: bigint, sum: bigint | null): Message {
  return { type: "counter_value", request_id: requestId, ...(sum === null ? {} : { value: sum }) };
}
