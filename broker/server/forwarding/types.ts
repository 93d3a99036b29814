// Requests that one broker hands on to the one that serves the shard, as both sides of that know
// them (spec/replication.md §11). Rule: how they travel is not said here; whoever links the brokers
// knows that.

import type { NamedShard } from "../cluster_view.ts";

/** A broker that leads a shard, and since which change of the shard. */
export interface ForwardTarget {
  readonly node: string;
  readonly generation: number;
}

/** Most records that are handed on at once (spec/replication.md §2). */
export const MAX_FORWARDED_RECORDS = 65_536;

/** Records to append. */
export interface PublishForward {
  readonly kind: "publish";
  /** Somebody waits for the outcome. */
  readonly isAcked: boolean;
  /** Records in `bodies`. */
  readonly count: number;
  /** They lie back to back, each with its length in front, as in a `RecordBatch`. */
  readonly bodies: readonly Uint8Array[];
  /** Their keys and headers in the same way; absent: none has any. */
  readonly blocks?: readonly Uint8Array[];
}

/** An operation on a key of a cache, or on a counter. */
export interface CacheForward {
  readonly kind: "cache";
  readonly operation: "put" | "get" | "delete" | "counter_add" | "counter_get";
  readonly key: string;
  /** Life of what is put, in milliseconds; `null`: no end. */
  readonly ttlMs: number | null;
  /** What is put; of `counter_add` the 8 bytes of a signed number. */
  readonly value: Uint8Array;
  /** `null`: there is none; `told`: neither, but the answer is to say the version. */
  readonly condition: "absent" | "told" | { readonly version: bigint } | null;
}

/** What is handed on. */
export type ForwardRequest = PublishForward | CacheForward;

/** Why the other broker did not do it. */
export type ForwardRefusal =
  /** It does not know the shard as the request names it, or not yet. */
  | "stale_route"
  /** It cannot serve it right now. */
  | "unavailable"
  /** It has too much to do. */
  | "overload"
  /** The client may not do that. */
  | "unauthorized"
  /** The request makes no sense to it. */
  | "malformed"
  /** It tried, and nobody can say whether it is done. */
  | "storage_failed"
  /** It is of a release that takes no such requests. */
  | "unsupported";

/** The other broker did not do it; `detail` may begin with the code that its client is told. */
export interface ForwardRefused {
  readonly kind: "refused";
  readonly code: ForwardRefusal;
  readonly detail: string;
}

/** The other broker did it. */
export type ForwardDone =
  /** `first`: offset of the first record; `null`: the stream keeps no log. */
  | { readonly kind: "published"; readonly first: number | null }
  /** `isApplied`: its condition held. `value`: what it answers; `null`: nothing is there. */
  | {
    readonly kind: "cached";
    readonly isApplied: boolean;
    readonly version: bigint | null;
    readonly value: Uint8Array | null;
  };

/** What another broker said to a request, or that it said nothing. */
export type ForwardAnswer =
  | ForwardDone
  | ForwardRefused
  /** Another broker serves the shard. */
  | { readonly kind: "not_leader"; readonly leader: ForwardTarget }
  /** It could not be sent. */
  | { readonly kind: "unsent" }
  /** It was sent, and nobody can say whether it was heard. */
  | { readonly kind: "lost" };

/** Does what another broker's client asks for, with the client's own token. Never rejects. */
export type ServeForward = (
  shard: NamedShard,
  token: string,
  request: ForwardRequest,
) => Promise<ForwardDone | ForwardRefused>;

/** What is counted of requests that are handed on (spec/replication.md §18). */
export interface ForwardCounters {
  readonly forwards: Record<ForwardOutcome, number>;
  forwardRetries: number;
}

/** How a request that was handed on ended. */
export type ForwardOutcome = "ok" | "refused" | "exhausted" | "indeterminate";

/** The links to the other brokers, as far as requests of clients go over them. */
export interface ForwardLinks {
  readonly counters: ForwardCounters;
  /** Says once what serves the requests that others hand on. */
  serveWith(serve: ServeForward): void;
  /** The other broker that serves a shard; `null`: there is none to ask. */
  leaderOf(shard: NamedShard): ForwardTarget | null;
  /** Whether regions and bridges allow forwarding to `node`; absent: they do. */
  mayForwardTo?(node: string): boolean;
  /** Asks it once. Never rejects. */
  ask(
    target: ForwardTarget,
    shard: NamedShard,
    token: string,
    request: ForwardRequest,
    timeoutMs: number,
  ): Promise<ForwardAnswer>;
}
