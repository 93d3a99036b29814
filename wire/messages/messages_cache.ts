// Caches, watches and counters (spec/wire.md §4.6). Members are named as on the wire; 64-bit
// integers are `bigint`.

import type { AboutCache, AboutKey, WithRequestId } from "./message_fields.ts";
import type { CacheCondition } from "./message_values.ts";

/** A request that may be sent before the earlier ones on its key are answered. */
export interface InKeyOrder extends AboutKey {
  /**
   * This implementation only: the request is refused if one on its key and stream has failed whose
   * id is at least this.
   */
  readonly follows?: bigint;
}

/** Stores a value. */
export interface CachePutMessage extends InKeyOrder {
  /** Message type. */
  readonly type: "cache_put";
  /** The value. */
  readonly value: Uint8Array;
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
  /** Time to live in milliseconds; if unset, the value never expires. */
  readonly ttl_ms: bigint | null;
}

/** Reads a value. */
export interface CacheGetMessage extends InKeyOrder {
  /** Message type. */
  readonly type: "cache_get";
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
  /** This implementation only: asks for `log_id` in the response. */
  readonly log_id?: string;
  /** This implementation only: asks for a `version` also if the key has no value. */
  readonly version_miss?: boolean;
  /** This implementation only: asks for the value's `remaining_ms`. */
  readonly tell_expiry?: boolean;
}

/** Removes a value and returns it. */
export interface CacheDeleteMessage extends InKeyOrder {
  /** Message type. */
  readonly type: "cache_delete";
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
}

/** Acknowledges a cache put, or the settlement (ack, nack) of a group record. */
export interface CacheOkMessage extends WithRequestId {
  /** Message type. */
  readonly type: "cache_ok";
}

/** The response with a cache value, which is `null` if the key has none. */
export interface CacheValueMessage extends AboutKey {
  /** Message type. */
  readonly type: "cache_value";
  /** The value. */
  readonly value: Uint8Array | null;
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
  /** Version of the value. */
  readonly version?: bigint;
  /** This implementation only: the log that `version` belongs to, if asked for. */
  readonly log_id?: string;
  /** This implementation only, if asked for: milliseconds until the value expires; 0 for never. */
  readonly remaining_ms?: bigint;
}

/** Stores a value if a condition holds. */
export interface CachePutIfMessage extends InKeyOrder, WithRequestId {
  /** Message type. */
  readonly type: "cache_put_if";
  /** The value. */
  readonly value: Uint8Array;
  /** Time to live in milliseconds; if unset, the value never expires. */
  readonly ttl_ms?: bigint;
  /** The condition under which to write. */
  readonly condition: CacheCondition;
  /** This implementation only: the log that the version belongs to; empty if unknown. */
  readonly log_id?: string;
}

/** Removes a value if it has the given version. */
export interface CacheDeleteIfMessage extends InKeyOrder, WithRequestId {
  /** Message type. */
  readonly type: "cache_delete_if";
  /** The version that the value must have. */
  readonly version: bigint;
  /** This implementation only: the log that the version belongs to; empty if unknown. */
  readonly log_id?: string;
}

/** Whether a conditional write was applied. */
export interface CacheConditionResultMessage extends WithRequestId {
  /** Message type. */
  readonly type: "cache_condition_result";
  /** Whether the condition held and the write was applied. */
  readonly applied: boolean;
  /** The version that the put wrote, or else the key's current one; absent if it has no entry. */
  readonly version?: bigint;
  /** This implementation only: the log that `version` belongs to, if asked for. */
  readonly log_id?: string;
}

/** Watches a key or a prefix. */
export interface CacheWatchMessage extends AboutCache {
  /** Message type. */
  readonly type: "cache_watch";
  /** The one key to watch. */
  readonly key?: string;
  /** Prefix of the keys to watch. */
  readonly prefix?: string;
  /** The shard in which to watch `prefix`; ignored with `key`. */
  readonly shard?: number;
  /** Offset of the first change to deliver. */
  readonly from_offset?: bigint;
  /** Whether the watch delivers the current values before live changes. */
  readonly retained: boolean;
  /** Id that the client chooses for the watch; if absent, the broker assigns one. */
  readonly subscription_id?: bigint;
  /** This implementation only: report `expires_at_millis` instead of 0 on removals by expiry. */
  readonly tell_expiry?: boolean;
  /** This implementation only: asks for `deno.watch_progress`, and for the size of a resnapshot. */
  readonly tell_progress?: boolean;
  /**
   * This implementation only: the `log_id` of the watch being resumed, by which the broker detects
   * a replaced log. An empty string requests the id.
   */
  readonly log_id?: string;
}

/** Confirms that a watch has started. */
export interface CacheWatchStartedMessage {
  /** Message type. */
  readonly type: "cache_watch_started";
  /** Subscription id. */
  readonly subscription_id: bigint;
  /** Offset at which the live changes start. */
  readonly resume_offset: bigint;
  /** Whether history was compacted away and current values come first. */
  readonly resnapshot: boolean;
  /** Number of current values that are delivered before live changes. */
  readonly retained_count?: bigint;
  /** This implementation only: opaque id of the shard's log to resume with, if it was requested. */
  readonly log_id?: string;
}

/** One change of a watched key; `value` is absent if the key was removed. */
export interface CacheEventMessage {
  /** Message type. */
  readonly type: "cache_event";
  /** The key that changed. */
  readonly key: string;
  /** The key's new value; absent if it was removed. */
  readonly value?: Uint8Array;
  /** Offset of the change in the shard's log. */
  readonly offset: bigint;
  /** Expiry, milliseconds since the Unix epoch; 0 = never. */
  readonly expires_at_millis: bigint;
}

/** Last frame of a watch: changes were dropped. */
export interface CacheWatchLaggedMessage {
  /** Message type. */
  readonly type: "cache_watch_lagged";
  /** Offset at which to resume. */
  readonly resume_from: bigint;
}

/** Adds to a counter. */
export interface CounterAddMessage extends InKeyOrder, WithRequestId {
  /** Message type. */
  readonly type: "counter_add";
  /** The amount to add. */
  readonly delta: bigint;
  /** Refuse the add if the client may not read the sum. This implementation only. */
  readonly needs_sum?: boolean;
}

/** Reads a counter. */
export interface CounterGetMessage extends InKeyOrder, WithRequestId {
  /** Message type. */
  readonly type: "counter_get";
}

/** Adds to a counter, sets its expiry if it has none, and asks for its remaining time. */
export interface CounterAddExpiringMessage extends InKeyOrder, WithRequestId {
  /** Message type. */
  readonly type: "deno.counter_add_expiring";
  /** The amount to add. */
  readonly delta: bigint;
  /** Refuse the add if the client may not read the sum. This implementation only. */
  readonly needs_sum?: boolean;
  /** Time to live in milliseconds; absent: no expiry is set. */
  readonly ttl_ms?: bigint;
}

/** Deletes a counter; answered by `counter_value` with its last sum. */
export interface CounterDeleteMessage extends InKeyOrder, WithRequestId {
  /** Message type. */
  readonly type: "deno.counter_delete";
}

/** The response with a counter's value, which is absent if there is no such counter. */
export interface CounterValueMessage extends WithRequestId {
  /** Message type. */
  readonly type: "counter_value";
  /** The counter's value. */
  readonly value?: bigint;
  /** Milliseconds until the counter expires; only in responses to `deno.counter_add_expiring`. */
  readonly remaining_ms?: bigint;
}

/** Asks for keys of one shard, in order; answered by `deno.cache_key_page`. */
export interface CacheKeysMessage extends AboutCache, WithRequestId {
  /** Message type. */
  readonly type: "deno.cache_keys";
  /** Shard index. */
  readonly shard: number;
  /** Only keys with this prefix. */
  readonly prefix: string;
  /** Only keys after this one. */
  readonly after?: string;
  /** Maximum number of keys. */
  readonly limit: number;
}

/** A page of cache keys, without their values. */
export interface CacheKeyPageMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.cache_key_page";
  /** The keys, in ascending order of UTF-16 code units. */
  readonly keys: readonly string[];
  /** Whether further keys match. */
  readonly more: boolean;
}

/** Replaces a key's TTL; answered by `cache_condition_result`, applied if the key has a value. */
export interface CacheTouchMessage extends InKeyOrder, WithRequestId {
  /** Message type. */
  readonly type: "deno.cache_touch";
  /** Time to live in milliseconds; if unset, the value never expires. */
  readonly ttl_ms?: bigint;
}

/** Deletes a slice of one shard's entries, in key order; answered by `deno.cache_cleared`. */
export interface CacheClearMessage extends AboutCache, WithRequestId {
  /** Message type. */
  readonly type: "deno.cache_clear";
  /** Shard index. */
  readonly shard: number;
  /** Only keys with this prefix. */
  readonly prefix: string;
  /** Only keys after this one. */
  readonly after?: string;
  /** Keys with the prefix that this slice deletes too, wherever they are in the order. */
  readonly first?: readonly string[];
  /** Keys that are not deleted. */
  readonly keep?: readonly string[];
}

/** The response to `deno.cache_clear`. */
export interface CacheClearedMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.cache_cleared";
  /** How many entries were deleted. */
  readonly count: number;
  /** The `after` of the next slice; absent if no further key matches. */
  readonly next?: string;
}

/** Names the leader to which a cache request was forwarded. It answers no request. */
export interface CacheForwardedMessage {
  /** Message type. */
  readonly type: "deno.cache_forwarded";
  /** The cache's namespace. */
  readonly namespace: string;
  /** The cache's name. */
  readonly cache: string;
  /** The shard of the request's key. */
  readonly shard: number;
  /** The leader's node id. */
  readonly node_id: string;
  /** The leader's address for clients, if it is known. */
  readonly addr?: string;
  /** The leader's generation. */
  readonly generation: bigint;
}

/** Tells a watch that it has received every change of its keys below `offset`. */
export interface WatchProgressMessage {
  /** Message type. */
  readonly type: "deno.watch_progress";
  /** The offset at which the watch can resume. */
  readonly offset: bigint;
}

/** Asks for the size and use of one shard; answered by `deno.cache_usage`. */
export interface CacheStatsMessage extends AboutCache, WithRequestId {
  /** Message type. */
  readonly type: "deno.cache_stats";
  /** Shard index. */
  readonly shard: number;
}

/** The size of a cache's shard, and its use since its leader began to serve it. */
export interface CacheUsageMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.cache_usage";
  /** The number of entries. */
  readonly entries: bigint;
  /** The size of the entries. */
  readonly bytes: bigint;
  /** The limit of the whole cache, if it has one. */
  readonly max_bytes?: bigint;
  /** Reads that found a value. */
  readonly hits: bigint;
  /** Reads that found none. */
  readonly misses: bigint;
  /** Entries that were evicted. */
  readonly evictions: bigint;
}
