// One batch of an idempotent producer, from the call until it is acknowledged. The caller may
// cancel it, but once it has a sequence number it is retained and completed, because that number
// must never carry other data (spec/client.md §6).

import type { BudgetWaiter } from "../internal/byte_budget.ts";
import { watchCall } from "../call/call_guard.ts";
import { OutcomeUnknownError, TimeoutError } from "../errors/classes.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { CallOptions } from "../types.ts";
import type { FrameContent } from "./publish_frame.ts";
import type { PublishResult } from "./publish_options.ts";

/** A batch's records and metadata. */
export interface BatchContent extends FrameContent {
  readonly operation: string;
  readonly resource: string;
  readonly budgetBytes: number;
}

export class ProducerBatch implements BudgetWaiter {
  readonly content: BatchContent;
  readonly promise: Promise<PublishResult>;
  /** When the call times out, on the monotonic clock. */
  readonly deadlineMs: number;
  /** The batch's sequence number on its shard; `null` until it is first sent. */
  sequence: bigint | null = null;
  /** The batch's request id on the current stream. */
  requestId = 0;
  attempts = 0;
  /** Whether an attempt to send this batch had an unknown outcome, so it may have been written. */
  ambiguous = false;
  /** Whether the caller's promise is settled. */
  settled = false;
  readonly #onAdmitted: (batch: ProducerBatch) => void;
  readonly #onGivenUp: (batch: ProducerBatch) => void;
  readonly #stopWatching: (() => void) | null;
  #resolve!: (result: PublishResult) => void;
  #reject!: (error: unknown) => void;

  /**
   * `on.admitted` is called when the batch is granted byte budget, `on.givenUp` on a timeout or
   * abort.
   */
  constructor(
    content: BatchContent,
    options: CallOptions,
    timeoutMs: number,
    on: {
      admitted: (batch: ProducerBatch) => void;
      givenUp: (batch: ProducerBatch) => void;
    },
  ) {
    this.content = content;
    this.deadlineMs = monotonicMs() + timeoutMs;
    this.#onAdmitted = on.admitted;
    this.#onGivenUp = on.givenUp;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    const limits = timeoutMs === Infinity ? options : { ...options, timeoutMs };
    this.#stopWatching = watchCall(
      limits,
      (reason) => this.#giveUp(reason),
      () => this.#giveUp(this.#expired(timeoutMs)),
    );
  }

  /** Bytes of the in-flight byte budget that the batch holds until it is known to be written. */
  get budgetBytes(): number {
    return this.content.budgetBytes;
  }

  /** Called when the in-flight byte budget has reserved this batch's bytes. */
  admitted(): void {
    this.#onAdmitted(this);
  }

  /** Resolves the caller's promise. */
  succeed(offset: bigint | null, shard: number, broker: string): void {
    if (!this.#settle()) return;
    const { attempts, content: { payloads } } = this;
    this.#resolve({
      offset,
      count: payloads.length,
      shard,
      broker,
      forwarded: false,
      attempts,
      mayBeDuplicated: false,
    });
  }

  /** Rejects with `error`, or as outcome unknown if an attempt may have been written. */
  fail(error: unknown): void {
    if (!this.#settle()) return;
    this.#reject(
      this.ambiguous && !(error instanceof OutcomeUnknownError)
        ? this.#unknown(error, "the batch may have been written; the producer retains it")
        : error,
    );
  }

  #giveUp(reason: unknown): void {
    if (!this.#settle()) return;
    const sent = this.sequence !== null;
    this.#reject(sent ? this.#unknown(reason, "cancelled before the response arrived") : reason);
    this.#onGivenUp(this);
  }

  #settle(): boolean {
    if (this.settled) return false;
    this.settled = true;
    this.#stopWatching?.();
    return true;
  }

  #unknown(cause: unknown, message: string): OutcomeUnknownError {
    const { content: { operation, resource }, attempts } = this;
    return new OutcomeUnknownError({ message, operation, resource, attempts, cause });
  }

  #expired(limitMs: number): TimeoutError {
    const { content: { operation, resource }, attempts } = this;
    return new TimeoutError(limitMs, {
      message: `${operation} took longer than ${limitMs} ms`,
      operation,
      resource,
      attempts,
      retryable: false,
    });
  }
}
