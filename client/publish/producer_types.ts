// Public types of the idempotent producer (spec/client.md §6).

import type { ShardChoice } from "../routing/shard_choice.ts";
import type { BytesLike, CallOptions } from "../types.ts";
import type { PublishResult } from "./publish_options.ts";
import type { RecordFields, RecordLike } from "./record_blocks.ts";

/** Settings of `StreamHandle.producer`. */
export interface ProducerOptions extends CallOptions {
  /** Batches in flight per shard, at least 1; default and maximum 64. */
  readonly window?: number;
  /**
   * What to do if a shard no longer knows the producer, for example because retention removed all
   * its batches: continue with a new id provided that no batch is in doubt (default), or fail.
   */
  readonly onUnknownProducer?: "throw" | "reinitialise";
}

/** Settings of one publish of a producer. */
export interface ProducerPublishOptions extends CallOptions, ShardChoice, RecordFields {}

/**
 * Writes every batch exactly once despite connection and broker failures: a batch whose outcome is
 * unknown is resent with the same sequence number, and the shard deduplicates it.
 *
 * @example
 * ```ts
 * import type { FelixClient } from "@felix/client";
 *
 * async function bill(client: FelixClient): Promise<void> {
 *   await using producer = await client.stream("invoices").producer();
 *   await producer.publish("first");
 *   await producer.publish("second", { key: "customer-7" });
 * }
 * ```
 */
export interface IdempotentProducer extends AsyncDisposable {
  /** The producer id; changes when the producer reinitialises. */
  readonly id: bigint;
  /** `inDoubt`: a call failed, but its batch may have been written and awaits a resend. */
  readonly state: "ready" | "inDoubt" | "stopped";
  /** Publishes one record. The bytes must not change until `resolve` or `close` has settled. */
  publish(payload: BytesLike, options?: ProducerPublishOptions): Promise<PublishResult>;
  /** Publishes records as one batch. */
  publishBatch(
    payloads: readonly RecordLike[],
    options?: ProducerPublishOptions,
  ): Promise<PublishResult>;
  /** Publishes several batches in order, pipelined. */
  publishBatches(
    batches: readonly (readonly RecordLike[])[],
    options?: ProducerPublishOptions,
  ): Promise<PublishResult[]>;
  /** Resends the batches that are in doubt; resolves once none remain. */
  resolve(options?: CallOptions): Promise<void>;
  /** Rejects new publishes and waits for those in flight. */
  close(): Promise<void>;
}
