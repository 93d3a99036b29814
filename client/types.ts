// Types shared across the public API. Offsets are 64-bit, so they are always `bigint`.

/** Binary data in any accepted form; a string is encoded as UTF-8. */
export type BytesLike = Uint8Array | ArrayBuffer | string;

/**
 * Bytes that the client returns. They are accepted wherever an `ArrayBuffer` must back them, such
 * as in a `Response`, and a fake may supply any `Uint8Array` in their place.
 */
export type Bytes = Uint8Array<
  // deno-lint-ignore no-explicit-any -- no other argument is assignable in both directions
  any
>;

/** Position in a shard's log. */
export type Offset = bigint;

/**
 * When a publish resolves: `none`, once the client has queued it; `perMessage` and `perBatch`, once
 * the broker acknowledged the frame (spec/client.md §5.1).
 */
export type AckMode = "none" | "perMessage" | "perBatch";

/** Where a subscription starts; an offset is the first record wanted. */
export type StartPosition = "latest" | "earliest" | Offset;

/** Options that every call accepts. */
export interface CallOptions {
  /** Cancels the call. If nothing was sent yet, it rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Milliseconds for the call, retries included. Default: the client's `requestTimeoutMs`. */
  readonly timeoutMs?: number;
}

/** A broker that a client may use. */
export interface BrokerInfo {
  /** Name of the node in its cluster. */
  readonly nodeId: string;
  /** Client-facing address as `host:port`. */
  readonly addr: string;
}

/** The owner of a shard. */
export interface ShardOwner {
  /** Shard number from 0. */
  readonly shard: number;
  /** Name of the owning node; empty if no broker can serve the shard. */
  readonly nodeId: string;
  /** The owner's client address; `null` if not reported. */
  readonly addr: string | null;
  /** Generation of the assignment. */
  readonly generation: bigint;
}

/** The purpose of a connection. */
export type ConnectionRole = "event" | "cache" | "publish" | "shared";

/** One connection of a client. */
export interface ConnectionInfo {
  /** Address as `host:port`. */
  readonly broker: string;
  /** The connection's purpose. */
  readonly role: ConnectionRole;
  /** Number of streams and subscriptions on the connection. */
  readonly streams: number;
  /** `draining`: finishes its open streams and accepts no new ones. */
  readonly state: "open" | "draining" | "closed";
  /** When the handshake was done. */
  readonly openedAt: Date;
}

/** A stream's shard count and key mapping. */
export interface StreamRouting {
  /** Number of shards. */
  readonly shards: number;
  /** How a routing key is mapped to a shard. */
  readonly mapping: "modulo" | "jumpHash";
}

/** The minimum durability that an ack guarantees on any shard of a stream. */
export interface AckDurability {
  /** When the ack is sent: once the records are queued, or once they are written. */
  readonly ackAt: "enqueue" | "write";
  /** Which replicas have the records when the ack is sent. */
  readonly copies: "leader" | "quorum";
  /** The log's fsync policy; `null` if the stream has no log. */
  readonly fsync: "none" | "periodic" | "onCommit" | null;
}

/** The result of a publish. */
export interface PublishResult {
  /** Offset of the first record (record *i* is at `offset + i`); `null` if not reported. */
  readonly offset: Offset | null;
  /** Records in the frame. */
  readonly count: number;
  /** The target shard; `null` if the stream's shard count is unknown. */
  readonly shard: number | null;
  /** Address of the broker that received the publish. */
  readonly broker: string;
  /** Whether that broker forwarded the publish to the shard's owner. */
  readonly forwarded: boolean;
  /** Number of times the publish was sent. */
  readonly attempts: number;
  /** True only if the publish was resent after an attempt with an unknown outcome. */
  readonly mayBeDuplicated: boolean;
  /** Only with `dedupeMs`: whether an earlier publish or attempt has stored this id. */
  readonly duplicate?: boolean;
}
