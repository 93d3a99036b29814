// Types of a single cache request.

import type {
  CacheConditionResultMessage,
  CacheValueMessage,
  CounterValueMessage,
  Message,
} from "@felix/wire";
import type { FeatureName } from "../config/features.ts";
import type { Call, CallWork } from "../call/call.ts";
import type { Effect } from "../call/retry_policy.ts";
import type { Route } from "../routing/route.ts";
import type { CachePieces } from "./cache_frames.ts";

/** The requests whose responses have versions. */
export type VersionedKind = "entry" | "putIf" | "deleteIf";
export type CacheKind =
  | "get"
  | "put"
  | "delete"
  | "counterAdd"
  | "counterGet"
  | "counterDelete"
  | VersionedKind;

/** A request's result: a value, a counter, the response to a versioned request, or `null`. */
export type CacheAnswer =
  | Uint8Array
  | CounterValueMessage
  | CacheValueMessage
  | CacheConditionResultMessage
  | null;

/** Each kind's operation name, and whether it is read-only. */
const KINDS: Readonly<Record<CacheKind, { readonly operation: string; readonly reads: boolean }>> =
  {
    get: { operation: "cache.get", reads: true },
    put: { operation: "cache.put", reads: false },
    delete: { operation: "cache.delete", reads: false },
    entry: { operation: "cache.entry", reads: true },
    putIf: { operation: "cache.putIf", reads: false },
    deleteIf: { operation: "cache.deleteIf", reads: false },
    counterAdd: { operation: "counter.add", reads: false },
    counterGet: { operation: "counter.get", reads: true },
    counterDelete: { operation: "counter.delete", reads: false },
  };

/** The operation name used in errors and hooks. */
export function operationOf(kind: CacheKind): string {
  return KINDS[kind].operation;
}

/** From this size on, a value delays the other requests on a slow connection. */
const LARGE_BYTES = 128 * 1024;

/** Per-cache state that requests share. */
export interface CacheScope {
  readonly namespace: string;
  readonly cache: string;
  /** The cache's qualified name, as `namespace/cache`. */
  readonly resource: string;
  readonly pieces: CachePieces;
  readonly route: Route;
}

/** A request that uses the general codec instead of the fast path. */
export interface OtherRequest {
  readonly feature: FeatureName;
  message(requestId: bigint): Message;
}

export type CacheCall = Call<CacheRequest, CacheAnswer>;

/** A request's arguments and routing state. */
export class CacheRequest implements CallWork {
  readonly effect: Effect;
  readonly isOneWrite = true;
  /** Byte offset at which the key is expected to end in this request's `cache_value` response. */
  keyEnd = 0;
  /** Whether the request was sent straight to the broker that is cached as the shard's leader. */
  viaOwner = false;
  /** The key's shard; 0 if the request is not routed by shard. */
  shard = 0;
  /** Whether the request counts toward the in-flight limit. */
  counted = false;

  /**
   * `mayRepeat` allows a retry after an unknown outcome. `other` supplies the message and required
   * feature for kinds without a fast path.
   */
  constructor(
    readonly scope: CacheScope,
    readonly kind: CacheKind,
    readonly key: string,
    mayRepeat = false,
    readonly value: Uint8Array | null = null,
    readonly ttlMs: number | null = null,
    readonly other: OtherRequest | null = null,
  ) {
    this.effect = KINDS[kind].reads ? "read" : mayRepeat ? "repeatable" : "once";
  }

  /** Whether the request needs a stream that has offered versions. */
  get isVersioned(): boolean {
    return this.other?.feature === "cacheConditional";
  }

  get isLarge(): boolean {
    return this.value !== null && this.value.length >= LARGE_BYTES;
  }

  get operation(): string {
    return operationOf(this.kind);
  }

  get resource(): string {
    return this.scope.resource;
  }
}
