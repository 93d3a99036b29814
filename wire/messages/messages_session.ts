// Session messages and generic responses (spec/wire.md §3, §4.2). Members are named as on the wire;
// 64-bit integers are `bigint`.

import type { AboutCache, AboutNamespace, AboutStream, WithRequestId } from "./message_fields.ts";
import type { AckDurability, BrokerAddress, ErrorDetail, ShardOwner } from "./message_values.ts";
import type { RoutingMapping } from "../routing.ts";

/** Authenticates a stream; the first message of every stream (§3.1). */
export interface AuthMessage {
  /** Message type. */
  readonly type: "auth";
  /** Tenant. */
  readonly tenant_id: string;
  /** Felix token. */
  readonly token: string;
  /** Flag bits that the client can read, 16 bits. */
  readonly client_flags?: number;
  /** Feature bits that the client offers, first word. */
  readonly client_features?: number;
  /** Second word of the client's features. */
  readonly client_features_hi?: number;
  /** Frame extensions that the client can read; ignored unless `FLAG_EXTENDED` is set. */
  readonly client_flags_ext?: number;
  /** Bits of the features specific to this (Deno) implementation that the client knows. */
  readonly deno_features?: number;
}

/** Accepts an `auth` that included `client_flags` (§3.2). */
export interface AuthOkMessage {
  /** Message type. */
  readonly type: "auth_ok";
  /** Flag bits that the broker understands, 16 bits. */
  readonly server_flags: number;
  /** Feature bits that the broker serves, first word. */
  readonly server_features?: number;
  /** Second word of the broker's features. */
  readonly server_features_hi?: number;
  /** Frame extensions that the broker accepts; ignored unless `FLAG_EXTENDED` is set. */
  readonly server_flags_ext?: number;
  /** All client ports of the broker. */
  readonly listener_ports?: readonly number[];
  /** Maximum acked publishes that may be in flight. */
  readonly publish_window?: number;
  /** This implementation only: the client's `deno_features` bits that the broker supports too. */
  readonly deno_features?: number;
  /** This implementation only: the largest frame payload that the broker reads. */
  readonly deno_max_frame_bytes?: number;
}

/** Accepts an `auth` without flags, and a `cache_put` without a request id. */
export interface OkMessage {
  /** Message type. */
  readonly type: "ok";
}

/** Fails the oldest pending non-publish request on its stream. */
export interface ErrorMessage {
  /** Message type. */
  readonly type: "error";
  /** Human-readable error message. */
  readonly message: string;
  /** Error code. */
  readonly code?: string;
  /** Retry class. */
  readonly retry?: string;
  /** Structured error detail. */
  readonly detail?: ErrorDetail;
}

/** Answers a request of a type that the broker does not know. */
export interface UnsupportedMessage {
  /** Message type. */
  readonly type: "unsupported";
  /** Type of the request. */
  readonly request_type: string;
  /** Name of the extension. */
  readonly extension?: string;
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
}

/** A broker-specific message, such as `GROUP_LIST`. Other brokers respond `unsupported`. */
export interface ExtensionMessage {
  /** Message type. */
  readonly type: "extension";
  /** Name of the extension. */
  readonly name: string;
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
  /** Any JSON value. */
  readonly body: unknown;
}

/** Asks for the brokers that a client may use (§4.3). */
export interface TopologyMessage {
  /** Message type. */
  readonly type: "topology";
}

/** The response to `topology`: the serving brokers that have a client address. */
export interface TopologyViewMessage {
  /** Message type. */
  readonly type: "topology_view";
  /** The brokers. */
  readonly brokers: readonly BrokerAddress[];
}

/** Asks for a stream's shard count. */
export interface StreamShardsMessage extends AboutStream, WithRequestId {
  /** Message type. */
  readonly type: "stream_shards";
}

/** A stream's shard count; 0 if this broker does not know the stream. */
export interface StreamShardsViewMessage extends WithRequestId {
  /** Message type. */
  readonly type: "stream_shards_view";
  /** Shard count. */
  readonly shards: number;
  /** How keys pick a shard; absent = modulo. */
  readonly routing?: RoutingMapping;
  /** The durability guarantee of acks; sent only to clients that offered the feature. */
  readonly ack_durability?: AckDurability;
}

/** Asks for a cache's shard count. */
export interface CacheShardsMessage extends AboutCache, WithRequestId {
  /** Message type. */
  readonly type: "cache_shards";
}

/** A cache's shard count; 0 if this broker does not know the cache. */
export interface CacheShardsViewMessage extends WithRequestId {
  /** Message type. */
  readonly type: "cache_shards_view";
  /** Shard count. */
  readonly shards: number;
}

/** Asks for the limits of a stream or cache; answered by `deno.limits_view`. */
export interface LimitsMessage extends AboutNamespace, WithRequestId {
  /** Message type. */
  readonly type: "deno.limits";
  /** Name of the stream or cache. */
  readonly name: string;
  /** Whether `name` is a stream or a cache. */
  readonly kind: "stream" | "cache";
}

/** The limits that a stream or cache itself sets; none if this broker does not know it. */
export interface LimitsViewMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.limits_view";
  /** Whether it is known to have the settings with which it was created. */
  readonly as_created: boolean;
  /** Whether it is a durable stream for which neither it nor the broker names a retention. */
  readonly lacks_retention: boolean;
  /** A stream's maximum age of a record. */
  readonly max_age_seconds?: bigint;
  /** The maximum size of a cache, or of each shard of a stream. */
  readonly max_bytes?: bigint;
}

/** Asks who owns the shards of a stream or cache. */
export interface ShardOwnersMessage extends AboutNamespace, WithRequestId {
  /** Message type. */
  readonly type: "shard_owners";
  /** Name of the stream or cache. */
  readonly name: string;
  /** Whether `name` is a stream or a cache. */
  readonly kind: "stream" | "cache";
}

/** The owner of each shard, in order; empty if the stream or cache is unknown. */
export interface ShardOwnersViewMessage extends WithRequestId {
  /** Message type. */
  readonly type: "shard_owners_view";
  /** One entry per shard. */
  readonly owners: readonly ShardOwner[];
}

/** Redirects to the broker that leads the shard (§4.10). */
export interface NotLeaderMessage {
  /** Message type. */
  readonly type: "not_leader";
  /** Node id of the shard's leader. */
  readonly node_id: string;
  /** The leader's client address, `host:port`. */
  readonly addr?: string;
  /** The generation of the shard's assignment, which rises with each change. */
  readonly generation: bigint;
}
