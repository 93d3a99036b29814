// One batch of an idempotent producer, from the call until it is acknowledged. The caller may
// cancel it, but once it has a sequence number it is retained and completed, because that number
// must never carry other data (spec/client.md §6).

import { Call, type CallWork } from "../call/call.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BudgetWaiter } from "../internal/byte_budget.ts";
import type { CallOptions } from "../types.ts";
import type { FrameContent } from "./publish_frame.ts";
import type { PublishResult } from "./publish_options.ts";

/** A batch's records and metadata. */
export interface BatchContent extends FrameContent, CallWork {
  /** Bytes of the in-flight byte budget that the batch holds until it is known to be written. */
  readonly budgetBytes: number;
}

/** The batches that are sent as one, under one sequence number. */
export type ProducerFrame = [ProducerBatch, ...ProducerBatch[]];

export class ProducerBatch implements BudgetWaiter {
  readonly call: Call<BatchContent, PublishResult>;
  /** The batch's sequence number on its shard; `null` until it is first sent. */
  sequence: bigint | null = null;

  /**
   * `admitted` is called when the batch is granted byte budget, and `unsent` if its call fails
   * before it has a sequence number.
   */
  constructor(
    readonly content: BatchContent,
    options: CallOptions,
    { settings, clock, calls, hooks }: ClientCore,
    readonly admitted: () => void,
    unsent: () => void,
  ) {
    this.call = new Call(content, options, settings.requestTimeoutMs, clock.now(), () => {
      calls.delete(this.call);
      if (this.sequence === null) unsent();
    }, hooks);
    calls.add(this.call);
  }

  get budgetBytes(): number {
    return this.content.budgetBytes;
  }

  /** Whether `next` can share a frame. A refusal of one must also apply to the other. */
  canJoin({ content: next }: ProducerBatch): boolean {
    const { key, shard, blocks } = this.content;
    if (blocks !== null || next.blocks !== null || shard !== next.shard) return false;
    if (key === null || next.key === null) return key === next.key;
    return key.length === next.key.length && key.every((byte, at) => byte === next.key![at]);
  }

  /** Resolves the caller's promise. */
  succeed(offset: bigint | null, shard: number, broker: string): void {
    const { call: { attempts }, content: { payloads: { length: count } } } = this;
    this.call.succeed({
      offset,
      count,
      shard,
      broker,
      forwarded: false,
      attempts,
      mayBeDuplicated: false,
    });
  }

  /** Fails a batch that the producer will not send again. */
  abandon(error: unknown): void {
    this.call.isRetained = false;
    this.call.fail(error);
  }
}
