// Types of forwarded requests, shared by the forwarding broker and the leader (spec/replication.md
// §11). Their encoding belongs to `broker/peers`.

import type { NamedShard } from "../cluster_view.ts";

/** A shard's leader and its generation. */
export interface ForwardTarget {
  readonly node: string;
  readonly generation: number;
}

/** The most records in one forwarded batch (spec/replication.md §2). */
export const MAX_FORWARDED_RECORDS = 65_536;

export interface PublishForward {
  readonly kind: "publish";
  /** Whether the client waits for an ack. */
  readonly isAcked: boolean;
  readonly count: number;
  /** Length-prefixed records, as in a `RecordBatch`. */
  readonly bodies: readonly Uint8Array[];
  /** The records' keys and headers, in the same layout as `bodies`; absent if no record has any. */
  readonly blocks?: readonly Uint8Array[];
}

/** An operation on a key of a cache, or on a counter. */
export interface CacheForward {
  readonly kind: "cache";
  readonly operation:
    | "put"
    | "get"
    | "delete"
    | "counter_add"
    | "counter_get"
    | "deno.counter_add_expiring"
    | "deno.counter_delete";
  readonly key: string;
  /**
   * The TTL of a put or of `deno.counter_add_expiring`, in milliseconds; `null` for none. A get
   * with a TTL asks for the value's remaining time; a response that is not `isApplied` has it, in
   * 8 bytes before the value.
   */
  readonly ttlMs: number | null;
  /** The value of a put, or the delta of an add as a signed 8-byte integer. */
  readonly value: Uint8Array;
  /**
   * The write's precondition: `absent`, a required version, or `null` for none. `told` means no
   * precondition, but the response includes the version. A get with `absent` asks for the
   * version of a miss too.
   */
  readonly condition: "absent" | "told" | { readonly version: bigint } | null;
}

export type ForwardRequest = PublishForward | CacheForward;

/** Why the leader refused a forwarded request. */
export type ForwardRefusal =
  /** The broker does not serve the shard at that generation, or not yet. */
  | "stale_route"
  /** The leader cannot serve the request at the moment. */
  | "unavailable"
  /** The leader is overloaded. */
  | "overload"
  /** The client's token does not allow the request. */
  | "unauthorized"
  /** The request is invalid. */
  | "malformed"
  /** The write failed with an unknown outcome. */
  | "storage_failed"
  /** The leader's release does not support the request. */
  | "unsupported";

/** A refusal by the leader. `detail` may begin with the error code for the client. */
export interface ForwardRefused {
  readonly kind: "refused";
  readonly code: ForwardRefusal;
  readonly detail: string;
}

/** The result of a forwarded request that succeeded. */
export type ForwardDone =
  /** `first` is the offset of the first record; `null` for an in-memory stream. */
  | { readonly kind: "published"; readonly first: number | null }
  /** `isApplied`: whether the condition was met. `value` is `null` if the key is absent. */
  | {
    readonly kind: "cached";
    readonly isApplied: boolean;
    readonly version: bigint | null;
    readonly value: Uint8Array | null;
  };

/** The outcome of one attempt to forward a request. */
export type ForwardAnswer =
  | ForwardDone
  | ForwardRefused
  /** Another broker serves the shard. */
  | { readonly kind: "not_leader"; readonly leader: ForwardTarget }
  /** The request could not be sent. */
  | { readonly kind: "unsent" }
  /** The request was sent, but no response arrived. */
  | { readonly kind: "lost" };

/** Serves a forwarded request with the client's own token. Never rejects. */
export type ServeForward = (
  shard: NamedShard,
  token: string,
  request: ForwardRequest,
) => Promise<ForwardDone | ForwardRefused>;

export interface ForwardCounters {
  readonly forwards: Record<ForwardOutcome, number>;
  forwardRetries: number;
}

export type ForwardOutcome = "ok" | "refused" | "exhausted" | "indeterminate";

/** The operations on connections to other brokers that request forwarding needs. */
export interface ForwardLinks {
  readonly counters: ForwardCounters;
  /** Registers the handler of incoming forwarded requests. Called once. */
  serveWith(serve: ServeForward): void;
  /** The shard's leader; `null` if there is none or it is this broker. */
  leaderOf(shard: NamedShard): ForwardTarget | null;
  /** Whether this broker's region may forward requests to that of `node`. Default: true. */
  mayForwardTo?(node: string): boolean;
  /** Makes one attempt. Never rejects. */
  ask(
    target: ForwardTarget,
    shard: NamedShard,
    token: string,
    request: ForwardRequest,
    timeoutMs: number,
  ): Promise<ForwardAnswer>;
}
