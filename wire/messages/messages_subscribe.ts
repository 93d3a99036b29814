// Subscribing, event streams, commits, bounded reads (spec/wire.md §4.5, §4.8, §4.9). Members are
// named as on the wire; 64-bit integers are `bigint`.

import type { AboutShard, AboutStream, WithRequestId } from "./message_fields.ts";
import type { StateChange, StreamRecord, SubscribeStart } from "./message_values.ts";

/** Opens a subscription to one shard. */
export interface SubscribeMessage extends AboutStream {
  /** Message type. */
  readonly type: "subscribe";
  /** Id that the client chooses for the subscription; if absent, the broker assigns one. */
  readonly subscription_id?: bigint;
  /** The position to start from. */
  readonly start?: SubscribeStart;
  /** The shard to subscribe to. */
  readonly shard?: number;
  /** Capacity of the subscription's queue on the broker, in published batches. */
  readonly queue_capacity?: number;
  /** Exclusive end offset: the subscription ends before it. */
  readonly end?: bigint;
  /**
   * This implementation only: the `log_id` of the subscription being resumed, by which the broker
   * detects a replaced log. An empty string requests the id.
   */
  readonly log_id?: string;
  /** This implementation only: subject filters, one of which a record's key must match. */
  readonly subjects?: readonly string[];
}

/** Accepts a subscribe. */
export interface SubscribedMessage {
  /** Message type. */
  readonly type: "subscribed";
  /** Subscription id. */
  readonly subscription_id: bigint;
  /** First offset delivered. */
  readonly start_offset?: bigint;
  /** The shard's tail when the subscription was registered. */
  readonly live_offset?: bigint;
  /** Capacity of the subscription's queue on the broker, in published batches. */
  readonly queue_capacity?: number;
  /** This implementation only: opaque id of the shard's log to resume with, if it was requested. */
  readonly log_id?: string;
}

/** Rejects a start offset that cannot be read. */
export interface SubscribeCursorErrorMessage {
  /** Message type. */
  readonly type: "subscribe_cursor_error";
  /** Whether the offset is below the oldest record or beyond the tail. */
  readonly reason: "too_old" | "in_future";
  /** Offset that was asked for. */
  readonly requested: bigint;
  /** Nearest offset that can be read. */
  readonly available: bigint;
  /** The `headers` of the `trim_before` request that removed the offset. */
  readonly trim_headers?: Uint8Array;
  /**
   * This implementation only: a failover lost records that the client has already read, starting at
   * offset `available`.
   */
  readonly diverged?: boolean;
}

/** First frame of an event stream. */
export interface EventStreamHelloMessage {
  /** Message type. */
  readonly type: "event_stream_hello";
  /** Subscription id. */
  readonly subscription_id: bigint;
}

/** One event, JSON form. */
export interface EventMessage extends AboutStream {
  /** Message type. */
  readonly type: "event";
  /** The record's bytes. */
  readonly payload: Uint8Array;
  /** Log offset. */
  readonly offset?: bigint;
}

/** Events, JSON form. */
export interface EventBatchMessage extends AboutStream {
  /** Message type. */
  readonly type: "event_batch";
  /** The records' bytes. */
  readonly payloads: readonly Uint8Array[];
  /** Offset of the first event. */
  readonly base_offset?: bigint;
}

/** Last frame of an event stream: the shard is served elsewhere. */
export interface ShardMovedMessage {
  /** Message type. */
  readonly type: "shard_moved";
  /** Subscription id. */
  readonly subscription_id: bigint;
  /** Offset at which to resume. */
  readonly resume_from?: bigint;
  /** Node id of the broker that the shard moved to. */
  readonly node_id?: string;
  /** Client address of the broker that the shard moved to, `host:port`. */
  readonly addr?: string;
  /** The generation of the shard's assignment, which rises with each change. */
  readonly generation: bigint;
}

/** Last frame of an event stream: the stream was deleted. */
export interface StreamDeletedMessage {
  /** Message type. */
  readonly type: "stream_deleted";
  /** Subscription id. */
  readonly subscription_id: bigint;
}

/** Last frame of an event stream: everything up to the `end` of the subscribe was sent. */
export interface SubscriptionEndedMessage {
  /** Message type. */
  readonly type: "subscription_ended";
  /** Subscription id. */
  readonly subscription_id: bigint;
  /** The exclusive end offset of the subscription. */
  readonly end: bigint;
}

/** Last frame of an event stream: records were dropped. */
export interface SubscriptionLaggedMessage {
  /** Message type. */
  readonly type: "subscription_lagged";
  /** Subscription id. */
  readonly subscription_id: bigint;
  /** Offset at which to resume. */
  readonly resume_from: bigint;
}

/** Writes an event and state changes as one record. */
export interface CommitMessage extends AboutStream, WithRequestId {
  /** Message type. */
  readonly type: "commit";
  /** Routing key, which picks the shard that stores the event and the state. */
  readonly entity_key: Uint8Array;
  /** The event's bytes. */
  readonly event: Uint8Array;
  /** State changes. */
  readonly changes: readonly StateChange[];
  /** Write only if this is the shard's next offset. */
  readonly expected_offset?: bigint;
  /** The shard to write to, instead of the one that `entity_key` picks. */
  readonly shard?: number;
  /** This implementation only: the log that `expected_offset` belongs to. */
  readonly log_id?: string;
}

/** Confirms a `commit`: its event and state changes were written as one record. */
export interface CommitOkMessage extends WithRequestId {
  /** Message type. */
  readonly type: "commit_ok";
  /** Log offset of the commit's record. */
  readonly offset: bigint;
}

/** Reads state written by commits. */
export interface StateGetMessage extends AboutStream, WithRequestId {
  /** Message type. */
  readonly type: "state_get";
  /** Routing key that the state was written with; picks the shard. */
  readonly entity_key: Uint8Array;
  /** The state key to read. */
  readonly key: string;
  /** The shard to read, instead of the one that `entity_key` picks. */
  readonly shard?: number;
}

/** The response to `state_get`; `value` is `null` if the key has none. */
export interface StateValueMessage extends WithRequestId {
  /** Message type. */
  readonly type: "state_value";
  /** The value. */
  readonly value: Uint8Array | null;
  /** Version of the value: the offset of the commit that wrote it. */
  readonly version?: bigint;
  /** Offset of the newest atomic commit (an event with state changes) that this result reflects. */
  readonly as_of?: bigint;
}

/** Reads a page of records. */
export interface StreamReadMessage extends AboutShard, WithRequestId {
  /** Message type. */
  readonly type: "stream_read";
  /** First offset to read. */
  readonly from: bigint;
  /** Exclusive end offset. */
  readonly end?: bigint;
  /** Maximum records in the response. */
  readonly max_records: number;
  /** Maximum payload bytes in the response; 0 = the broker's limit. */
  readonly max_bytes: bigint;
  /** This implementation only: asks for keys and headers, which then count towards `max_bytes`. */
  readonly with_blocks?: boolean;
  /** This implementation only: the log that `from` belongs to; empty if unknown. */
  readonly log_id?: string;
  /** This implementation only: subject filters, one of which a record's key must match. */
  readonly subjects?: readonly string[];
  /** This implementation only: reads backwards from `end`; `next_offset` is the next `end`. */
  readonly newest?: boolean;
}

/** A page of records. */
export interface StreamRecordsMessage extends WithRequestId {
  /** Message type. */
  readonly type: "stream_records";
  /** The records. */
  readonly records: readonly StreamRecord[];
  /** Where the next page begins. */
  readonly next_offset: bigint;
  /** This implementation only: the log that the offsets belong to, if asked for. */
  readonly log_id?: string;
  /** This implementation only, with `subjects`: whether the scan has reached the end. */
  readonly is_end?: boolean;
  /** This implementation only, with `newest`: the offset from which the page was read back. */
  readonly end?: bigint;
  /** This implementation only, with `newest`: the stream's shard count. */
  readonly shards?: number;
}

/** Asks for the first offset at or after a time. */
export interface OffsetForTimeMessage extends AboutShard, WithRequestId {
  /** Message type. */
  readonly type: "offset_for_time";
  /** Time, microseconds since the Unix epoch. */
  readonly at_micros: bigint;
}

/** The response to `offset_for_time`; `offset` is absent if no record is that recent. */
export interface OffsetValueMessage extends WithRequestId {
  /** Message type. */
  readonly type: "offset_value";
  /** Offset of the first record at or after the requested time. */
  readonly offset?: bigint;
}

/** Trims a shard: makes the records below an offset unreadable. */
export interface TrimBeforeMessage extends AboutShard, WithRequestId {
  /** Message type. */
  readonly type: "trim_before";
  /** First offset to retain. */
  readonly before: bigint;
  /** Write only if this is the shard's next offset. */
  readonly expected_offset: bigint;
  /** Opaque bytes that are stored with the trim record. */
  readonly headers?: Uint8Array;
  /** This implementation only: the log that `expected_offset` belongs to. */
  readonly log_id?: string;
}

/** Accepts a trim. */
export interface TrimOkMessage extends WithRequestId {
  /** Message type. */
  readonly type: "trim_ok";
  /** Offset of the trim record; absent if nothing had to be written. */
  readonly offset?: bigint;
  /** The oldest readable offset after the trim. */
  readonly oldest: bigint;
}
