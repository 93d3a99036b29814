// Publishing in JSON and idempotent producers (spec/wire.md §4.4). Members are named as on the
// wire; 64-bit integers are `bigint`.

import type { AboutStream, WithRequestId } from "./message_fields.ts";
import type { ErrorDetail, RefusedReason } from "./message_values.ts";
import type { RoutingMapping } from "../routing.ts";

/** Publishes one record. */
export interface PublishMessage extends AboutStream {
  /** Message type. */
  readonly type: "publish";
  /** The record's bytes. */
  readonly payload: Uint8Array;
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** The shard to write to, instead of the one that `key` picks. */
  readonly shard?: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
  /** Ack mode; default `per_message`. */
  readonly ack?: "none" | "per_message" | "per_batch";
}

/** Publishes records that get contiguous offsets. */
export interface PublishBatchMessage extends AboutStream {
  /** Message type. */
  readonly type: "publish_batch";
  /** The records' bytes. */
  readonly payloads: readonly Uint8Array[];
  /** This implementation only: each record's key and headers (§5.7). */
  readonly blocks?: readonly Uint8Array[];
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** The shard to write to, instead of the one that `key` picks. */
  readonly shard?: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id?: bigint;
  /** Ack mode; default `per_batch`. */
  readonly ack?: "none" | "per_message" | "per_batch";
}

/** Declares the shard count by which the following keyed batches were routed. No response. */
export interface PublishWidthMessage extends AboutStream {
  /** Message type. */
  readonly type: "publish_width";
  /** Shard count. */
  readonly shards: number;
  /** How keys pick a shard; absent = modulo. */
  readonly routing?: RoutingMapping;
  /**
   * This implementation only: which batches every broker checks. If absent, a cluster's broker
   * checks all, and a standalone broker none.
   */
  readonly check?: "acked" | "all";
}

/** Lifts the fence that the refusal of a publish has raised on this stream. No response. */
export interface PublishResumeMessage {
  /** Message type. */
  readonly type: "deno.publish_resume";
  /** The request id of the refused publish. */
  readonly refused_id: bigint;
}

/** Accepts a publish. */
export interface PublishOkMessage extends WithRequestId {
  /** Message type. */
  readonly type: "publish_ok";
  /** Log offset of the first published record. */
  readonly offset?: bigint;
  /** For `deno.publish_checked`: the ids that were already taken. */
  readonly duplicates?: readonly DuplicateId[];
}

/** Refuses a publish. */
export interface PublishErrorMessage extends WithRequestId {
  /** Message type. */
  readonly type: "publish_error";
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
export interface ProducerInitMessage extends WithRequestId {
  /** Message type. */
  readonly type: "producer_init";
}

/** The response to `producer_init`, with a new producer id. */
export interface ProducerInitOkMessage extends WithRequestId {
  /** Message type. */
  readonly type: "producer_init_ok";
  /** Producer id, 64 random bits. */
  readonly producer_id: bigint;
}

/** Publishes a batch of an idempotent producer, identified by its sequence number. */
export interface PublishIdempotentMessage extends AboutStream, WithRequestId {
  /** Message type. */
  readonly type: "publish_idempotent";
  /** The records' bytes. */
  readonly payloads: readonly Uint8Array[];
  /** This implementation only: each record's key and headers (§5.7). */
  readonly blocks?: readonly Uint8Array[];
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** The shard to write to, instead of the one that `key` picks. */
  readonly shard?: number;
  /** Producer id, 64 random bits. */
  readonly producer_id: bigint;
  /** Sequence number of the batch, counted from 0 per producer and shard. */
  readonly sequence: bigint;
}

/** Refuses an idempotent or conditional publish. */
export interface PublishRefusedMessage extends WithRequestId {
  /** Message type. */
  readonly type: "publish_refused";
  /** Why the publish was refused. */
  readonly reason: RefusedReason;
  /** Human-readable error message. */
  readonly message: string;
}

/** Publishes only if the shard's next offset is the expected one. */
export interface PublishIfMessage extends AboutStream, WithRequestId {
  /** Message type. */
  readonly type: "publish_if";
  /** The records' bytes. */
  readonly payloads: readonly Uint8Array[];
  /** This implementation only: each record's key and headers (§5.7). */
  readonly blocks?: readonly Uint8Array[];
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** The shard to write to, instead of the one that `key` picks. */
  readonly shard?: number;
  /** Write only if this is the shard's next offset. */
  readonly expected_offset: bigint;
  /** This implementation only: the log that `expected_offset` belongs to. */
  readonly log_id?: string;
}

/** The ids under which records are stored only once. */
export interface PublishIds {
  /** One id for the whole batch, or one for each record. */
  readonly ids: readonly string[];
  /** How long the ids stay taken. */
  readonly dedupe_ms: bigint;
}

/** An id of a publish that was already taken. */
export interface DuplicateId {
  /** Its index in `ids`. */
  readonly index: number;
  /** The first offset that was stored with it. */
  readonly offset: bigint;
}

/** How far a shard has been read. */
export interface ReadPosition {
  /** Shard number. */
  readonly shard: number;
  /** The first offset that was not read. */
  readonly offset: bigint;
  /** The log that the offset belongs to. */
  readonly log_id: string;
}

/** The condition that a shard has no record with certain subjects after a position. */
export interface UnchangedSubjects {
  /** Subject filters. */
  readonly subjects: readonly string[];
  /** The position in the publish's shard. Those of other shards are ignored. */
  readonly since: readonly ReadPosition[];
}

/** This implementation only: publishes with ids or a condition, in order with other publishes. */
export interface PublishCheckedMessage extends AboutStream, WithRequestId {
  /** Message type. */
  readonly type: "deno.publish_checked";
  /** The records' bytes. */
  readonly payloads: readonly Uint8Array[];
  /** Each record's key and headers (§5.7). */
  readonly blocks?: readonly Uint8Array[];
  /** Routing key, which picks the shard. */
  readonly key?: Uint8Array;
  /** The shard to write to, instead of the one that `key` picks. */
  readonly shard?: number;
  /** Skip the records whose id is taken. */
  readonly once?: PublishIds;
  /** Write only if these subjects have no later record. */
  readonly unchanged?: UnchangedSubjects;
}
