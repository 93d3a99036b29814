// Refusals and their encodings: the text that older clients match on, and a stable code and retry
// class for clients that support them (spec/wire.md §7).

import { excessOf, MAX_BATCH_RECORDS, MAX_HEADERS } from "@felix/wire/internal";
import { DEFAULT_RETRY, encodeMessage } from "@felix/wire";
import type {
  ByteWriter,
  ErrorCode,
  ErrorMessage,
  Message,
  NotLeaderMessage,
  PublishAckError,
  PublishErrorMessage,
  RefusedReason,
  RetryClass,
} from "@felix/wire";
import { FLAG_BINARY_PUBLISH_ACK_CODE, FLAG_BINARY_PUBLISH_ACK_DETAIL } from "@felix/wire";
import type { Catalog } from "../catalog/catalog.ts";
import type { ClusterView } from "./cluster_view.ts";

/** Why a request was not served. */
export interface Refusal {
  readonly code: ErrorCode;
  readonly message: string;
  /** The retry class, if it differs from the code's default. */
  readonly retry?: RetryClass;
  readonly reason?: string;
  readonly retryAfterMs?: number;
  /** The limit that was exceeded. Only JSON errors carry it. */
  readonly limitBytes?: number;
  /** The reason in `publish_refused`, for a client that supports it. */
  readonly refused?: RefusedReason;
  /** The shard's leader, for clients that follow redirects. */
  readonly leader?: Omit<NotLeaderMessage, "type">;
}

/**
 * Permissions in errors are truncated to this length, because their names come from the client and
 * a binary ack's text has a 16-bit length.
 */
const MAX_PERMISSION_LENGTH = 1024;

/** Refusals whose text is part of the contract (spec/wire.md §7.3). */
export const REFUSAL = {
  authRequired: { code: "unauthenticated", message: "auth required" },
  authFailed: { code: "unauthenticated", message: "auth failed" },
  tokenExpired: { code: "unauthenticated", reason: "token_expired", message: "auth failed" },
  noKeys: {
    code: "shard_unavailable",
    reason: "not_ready",
    message: "the token cannot be verified until this broker reaches the control plane; retry",
  },
  staleCatalog: {
    code: "shard_unavailable",
    reason: "not_ready",
    message: "this broker has not reached the control plane since its start; retry",
  },
  featuresUnknown: {
    code: "shard_unavailable",
    reason: "not_ready",
    message: "the cluster has no stream or cache yet, or this broker has only just joined; retry",
  },
  authTwice: { code: "invalid_request", message: "auth already established" },
  tenantMismatch: { code: "forbidden", message: "tenant mismatch" },
  forbidden: { code: "forbidden", message: "forbidden" },
  unexpectedType: { code: "invalid_request", message: "unexpected message type" },
  unknownFlags: { code: "invalid_request", message: "unsupported frame flags" },
  malformedBatch: { code: "invalid_request", message: "malformed publish batch" },
  noRequestId: { code: "invalid_request", message: "missing request_id for acked publish" },
  noRequestIdBatch: {
    code: "invalid_request",
    message: "missing request_id for acked publish batch",
  },
  tooManySubscriptions: {
    code: "limit_exceeded",
    message: "max subscriptions per connection exceeded",
  },
  noStreamCredit: {
    code: "limit_exceeded",
    message: "the connection has no credit for an event stream",
  },
  draining: {
    code: "draining",
    message: "broker is shutting down; connect to another broker",
  },
  emptyBatch: { code: "invalid_request", message: "a producer's batch must not be empty" },
  recordTooLarge: { code: "limit_exceeded", message: "a record is larger than 8 MiB" },
  tooManyHeaders: {
    code: "limit_exceeded",
    message: `a record has more than ${MAX_HEADERS} headers`,
  },
  batchTooLong: {
    code: "limit_exceeded",
    message: `a batch has more than ${MAX_BATCH_RECORDS} records; send smaller batches`,
  },
  tooManyRecords: {
    code: "limit_exceeded",
    message: "too many records to store the publisher of each; send smaller batches",
  },
  reservedHeader: { code: "invalid_request", message: "header names with `felix.` are reserved" },
  moving: {
    code: "shard_unavailable",
    reason: "moving",
    message: "the shard is moving to another broker",
  },
  overfull: {
    code: "limit_exceeded",
    message:
      "unfinished or dead jobs fill the stream: finish or cancel them, or raise its size limit",
    reason: "queue_full",
  },
  queueFull: {
    code: "overloaded",
    message: "publish queue full; retry in 10 ms",
    reason: "publish_queue_full",
    retryAfterMs: 10,
  },
  valueTooLarge: {
    code: "limit_exceeded",
    message: "cache put not served: the value is too large " +
      "(over 8 MiB, maxBytes or FELIX_CACHE_MEMORY_BYTES)",
  },
  staleShardCount: {
    code: "stale_width",
    message: "the key was routed with an outdated shard count; request stream_shards",
  },
  endWithoutOffsets: {
    code: "invalid_request",
    message: "an end offset needs a durable stream and a client that supports event offsets",
  },
  shardRange: { code: "invalid_request", message: "shard is out of range for the stream" },
} as const satisfies Record<string, Refusal>;

/**
 * The refusal for a missing permission. It names the permission only for clients that read error
 * codes and record headers, because older clients may match on the text (spec/wire.md §7.3).
 */
export function forbidden(
  client: { readonly readsCodes: boolean; readonly readsHeaders: boolean },
  action: string,
  object: string,
): Refusal {
  if (!client.readsCodes || !client.readsHeaders) return REFUSAL.forbidden;
  const permission = `${action}:${object}`.slice(0, MAX_PERMISSION_LENGTH).toWellFormed();
  return { code: "forbidden", message: `forbidden: the token lacks ${permission}` };
}

/** The refusal of a frame whose header declares a payload above the limit (spec/wire.md §1.7). */
export function frameTooLarge(limitBytes: number): Refusal {
  const message = `the frame exceeds the broker's limit of ${limitBytes} bytes: ` +
    "send less at once, or raise its FELIX_MAX_FRAME_BYTES";
  return { code: "limit_exceeded", message, reason: "frame_too_large", limitBytes };
}

/** The `reason` of every quota refusal, including those for a principal's quota. */
export const QUOTA_REASON = "tenant_quota";

/**
 * The refusal for an exceeded quota. Only rate limits know the exact wait; the default is one
 * second, the interval at which usage is measured.
 */
export function overQuota(message: string, retryAfterMs = 1000): Refusal {
  return { code: "overloaded", message, reason: QUOTA_REASON, retryAfterMs };
}

/** The refusal for a stream or cache that is listed but could not be opened; otherwise `null`. */
export function listedRefusal(
  catalog: Pick<Catalog, "layoutRefusals" | "unopened">,
  kind: "stream" | "cache",
  tenant: string,
  namespace: string,
  name: string,
): Refusal | null {
  const named = `${kind} ${tenant}/${namespace}/${name}`;
  if (catalog.unopened?.has(named)) {
    const message = `${named} cannot be opened yet, because the broker's disk is full or failing`;
    return { code: "shard_unavailable", reason: "not_ready", message };
  }
  const cause = catalog.layoutRefusals?.get(named);
  if (cause === undefined) return null;
  const message = `${named} is not served: ${cause}`;
  return { code: "not_found", retry: "fatal", reason: "definition_refused", message };
}

/** The refusal for a stream or cache that is not in the catalog. */
export function notInCatalog(
  context: { readonly cluster: ClusterView | null; readonly catalog: Catalog },
  kind: "stream" | "cache",
  ...names: [tenant: string, namespace: string, name: string]
): Refusal {
  if (context.cluster?.isStale) return REFUSAL.staleCatalog;
  return listedRefusal(context.catalog, kind, ...names) ??
    (kind === "stream" ? streamNotFound : cacheNotFound)(...names);
}

export function streamNotFound(tenant: string, namespace: string, stream: string): Refusal {
  return {
    code: "not_found",
    message: `stream not found: tenant=${tenant} namespace=${namespace} stream=${stream}`,
  };
}

export function cacheNotFound(tenant: string, namespace: string, cache: string): Refusal {
  return {
    code: "not_found",
    message: `cache scope not found: ${tenant}/${namespace}/${cache}`,
  };
}

export function retryOf(refusal: Refusal): RetryClass {
  return refusal.retry ?? DEFAULT_RETRY[refusal.code];
}

function codes(refusal: Refusal): Pick<ErrorMessage, "code" | "retry" | "detail"> {
  const { reason, retryAfterMs, limitBytes } = refusal;
  const detail = {
    ...(reason === undefined ? {} : { reason }),
    ...(retryAfterMs === undefined ? {} : { retry_after_ms: BigInt(retryAfterMs) }),
    ...(limitBytes === undefined ? {} : { limit_bytes: BigInt(limitBytes) }),
  };
  return {
    code: refusal.code,
    retry: retryOf(refusal),
    ...(Object.keys(detail).length === 0 ? {} : { detail }),
  };
}

/** The `error` message for a refusal; bare text for a client that reads no codes. */
export function errorMessage(refusal: Refusal, readsCodes: boolean): ErrorMessage {
  return { type: "error", message: refusal.message, ...(readsCodes ? codes(refusal) : {}) };
}

export function encodeError(refusal: Refusal, readsCodes: boolean, out: ByteWriter): void {
  encodeMessage(errorMessage(refusal, readsCodes), out);
}

/** The failed binary ack for a refusal, with the fields that the client's flags allow. */
export function ackError(refusal: Refusal, flags: number): PublishAckError {
  const { message, code, reason, retryAfterMs } = refusal;
  if ((flags & FLAG_BINARY_PUBLISH_ACK_CODE) === 0) return { message };
  const error = { message, code, retry: retryOf(refusal) };
  const detailed = (flags & FLAG_BINARY_PUBLISH_ACK_DETAIL) !== 0;
  if (!detailed || (reason === undefined && retryAfterMs === undefined)) return error;
  return { ...error, reason: reason ?? "", retryAfterMs: BigInt(retryAfterMs ?? 0) };
}

export function publishErrorMessage(
  requestId: bigint,
  refusal: Refusal,
  readsCodes: boolean,
): PublishErrorMessage {
  return {
    type: "publish_error",
    request_id: requestId,
    message: refusal.message,
    ...(readsCodes ? codes(refusal) : {}),
  };
}

/** The refusal of a request with a text or a list beyond its limit; `null` if it has none. */
export function excessRefusal(request: Message): Refusal | null {
  const message = excessOf(request);
  return message === null ? null : { code: "invalid_request", message };
}
