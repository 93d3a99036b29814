// What is asked of a cache, one request at a time.

import type { Message } from "@felix/wire";
import type { FeatureName } from "../config/features.ts";
import type { CallWork, PendingCall } from "../connection/pending_call.ts";
import type { Route } from "../routing/route.ts";
import type { CachePieces } from "./cache_frames.ts";

/** What is asked. */
export type CacheKind = "get" | "put" | "delete" | "counterAdd" | "counterGet";

/** What a request is answered with: a value, the sum of a counter, nothing. */
export type CacheAnswer = Uint8Array | bigint | null;

/** What a kind of request is called, and whether it only reads. */
const KINDS: Readonly<Record<CacheKind, { readonly operation: string; readonly reads: boolean }>> =
  {
    get: { operation: "cache.get", reads: true },
    put: { operation: "cache.put", reads: false },
    delete: { operation: "cache.delete", reads: false },
    counterAdd: { operation: "counter.add", reads: false },
    counterGet: { operation: "counter.get", reads: true },
  };

/** What requests of a kind are called in errors and hooks. */
export function operationOf(kind: CacheKind): string {
  return KINDS[kind].operation;
}

/** One cache as requests see it. */
export interface CacheScope {
  readonly namespace: string;
  readonly cache: string;
  /** `namespace/cache`. */
  readonly resource: string;
  readonly pieces: CachePieces;
  readonly route: Route;
}

/** A request that the codec writes. */
export interface OtherRequest {
  readonly feature: FeatureName;
  message(requestId: bigint): Message;
}

/** One cache request on its way. */
export type CacheCall = PendingCall<CacheRequest, CacheAnswer>;

/** What a request asks, and where it went. */
export class CacheRequest implements CallWork {
  readonly idempotent: boolean;
  readonly retrySafe = true;
  /** Where the value begins in its answer, less what the request id needs. */
  keyEnd = 0;
  /** Whether it went to a remembered owner. */
  viaOwner = false;
  /** Its shard; 0 where it does not matter. */
  shard = 0;
  /** Whether it counts as in flight. */
  counted = false;

  /**
   * A request that was not sent yet; `mayRepeat`: also when its outcome is unknown. `other`, for
   * kinds without a short cut: the message that asks, and what the broker must serve.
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
    this.idempotent = mayRepeat || this.reads;
  }

  get operation(): string {
    return operationOf(this.kind);
  }

  get reads(): boolean {
    return KINDS[this.kind].reads;
  }

  get resource(): string {
    return this.scope.resource;
  }
}
