// Publishing in JSON and idempotent producers (spec/wire.md §4.4). Members are named as on the
// wire; 64-bit integers are `bigint`.

import type { ErrorDetail, RefusedReason } from "./message_values.ts";
import type { RoutingMapping } from "../routing.ts";

/** Publishes one record. */
export interface PublishMessage {
  /** Message type. */
  readonly type: "publish";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** The record's bytes. */
  readonly payload: Uint8Array;
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** Shard index. */
  readonly shard?: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
  /** Ack mode; if absent, the publish is acknowledged. */
  readonly ack?: "none" | "per_message" | "per_batch";
}

/** Publishes records that get contiguous offsets. */
export interface PublishBatchMessage {
  /** Message type. */
  readonly type: "publish_batch";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** The records' bytes. */
  readonly payloads: readonly Uint8Array[];
  /** This implementation only: each record's key and headers (§5.7). */
  readonly blocks?: readonly Uint8Array[];
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** Shard index. */
  readonly shard?: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
  /** Ack mode; if absent, the publish is acknowledged. */
  readonly ack?: "none" | "per_message" | "per_batch";
}

/** Declares the shard count by which the following keyed batches were routed. No response. */
export interface PublishWidthMessage {
  /** Message type. */
  readonly type: "publish_width";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard count. */
  readonly shards: number;
  /** How keys pick a shard; absent = modulo. */
  readonly routing?: RoutingMapping;
}

/** Accepts a publish. */
export interface PublishOkMessage {
  /** Message type. */
  readonly type: "publish_ok";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Log offset of the first published record. */
  readonly offset?: bigint;
}

/** Refuses a publish. */
export interface PublishErrorMessage {
  /** Message type. */
  readonly type: "publish_error";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Human-readable error message. */
  readonly message: string;
  /** Error code. */
  readonly code?: string;
  /** Retry class. */
  readonly retry?: string;
  /** Structured error detail. */
  readonly detail?: ErrorDetail;
}

/** Asks for a producer id. */
export interface ProducerInitMessage {
  /** Message type. */
  readonly type: "producer_init";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
}

/** The response to `producer_init`, with a new producer id. */
export interface ProducerInitOkMessage {
  /** Message type. */
  readonly type: "producer_init_ok";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Producer id, 64 random bits. */
  readonly producer_id: bigint;
}

/** Publishes a batch of an idempotent producer, identified by its sequence number. */
export interface PublishIdempotentMessage {
  /** Message type. */
  readonly type: "publish_idempotent";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** The records' bytes. */
  readonly payloads: readonly Uint8Array[];
  /** This implementation only: each record's key and headers (§5.7). */
  readonly blocks?: readonly Uint8Array[];
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** Shard index. */
  readonly shard?: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Producer id, 64 random bits. */
  readonly producer_id: bigint;
  /** Sequence number of the batch, counted from 0 per producer and shard. */
  readonly sequence: bigint;
}

/** Refuses an idempotent or conditional publish. */
export interface PublishRefusedMessage {
  /** Message type. */
  readonly type: "publish_refused";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Why the publish was refused. */
  readonly reason: RefusedReason;
  /** Human-readable error message. */
  readonly message: string;
}

/** Publishes only if the shard's next offset is the expected one. */
export interface PublishIfMessage {
  /** Message type. */
  readonly type: "publish_if";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** The records' bytes. */
  readonly payloads: readonly Uint8Array[];
  /** This implementation only: each record's key and headers (§5.7). */
  readonly blocks?: readonly Uint8Array[];
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** Shard index. */
  readonly shard?: number;
  /** Write only if this is the shard's next offset. */
  readonly expected_offset: bigint;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
}
