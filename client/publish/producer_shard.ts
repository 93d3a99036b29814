// One producer's ordered batches for one shard. A batch gets its sequence number when first sent;
// after any failure, all unacknowledged batches are resent in order with the same numbers. A batch
// reported as rejected is never resent; one reported as in doubt is retained (spec/client.md §6,
// §12.5).

import type { ByteBudget } from "../internal/byte_budget.ts";
import { Deque } from "../internal/deque.ts";
import { errorFromRefusal } from "../errors/broker_failure.ts";
import {
  ClosedError,
  NotLeaderError,
  OutcomeUnknownError,
  ProducerError,
} from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import { asFelixError, classify } from "../connection/retrier.ts";
import type { RetryState } from "../connection/retrier.ts";
import type { Routes } from "../routing/routes.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { ProducerBatch } from "./producer_batch.ts";
import { ProducerStream } from "./producer_stream.ts";
import type { PublishAnswer } from "./publish_answer.ts";
import type { PublishScope } from "./publish_call.ts";
import { shedTrace } from "./publish_frame.ts";

/** Redirects followed before an attempt counts as failed (spec/client.md §12.4). */
const MAX_HOPS = 3;

/** State shared by a producer's shards. */
export interface ShardHost {
  readonly core: ClientCore;
  readonly brokers: BrokerSet;
  readonly routes: Routes;
  readonly budget: ByteBudget;
  readonly window: number;
  readonly stallMs: number;
  readonly reinitialises: boolean;
  /** Requests a new producer id. @throws {FelixError} */
  newId(): Promise<bigint>;
  /** Stops the producer permanently. */
  stop(error: ProducerError): void;
}

export class ProducerShard implements RetryState {
  readonly operation = "publish";
  readonly idempotent = true;
  readonly retrySafe = true;
  readonly resource: string;
  startedMs = 0;
  deadlineMs = Infinity;
  attempts = 0;
  notFoundSinceMs = 0;
  readonly #host: ShardHost;
  readonly #scope: PublishScope;
  readonly #shard: number;
  #producerId: bigint;
  #nextSequence = 0n;
  /**
   * Whether a new producer id is needed, because a batch was dropped after later sequence numbers
   * had already been used.
   */
  #isSpent = false;
  /**
   * Batches that have sequence numbers, oldest first; the first ones are those in flight on the
   * stream.
   */
  readonly #numbered: ProducerBatch[] = [];
  readonly #waiting: Deque<ProducerBatch> = new Deque();
  #stream: ProducerStream | null = null;
  #viaOwner = false;
  #hops = 0;
  #opening = false;
  #stopRetry: (() => void) | undefined;
  #ended = false;
  #idle: { resolve: () => void; reject: (error: unknown) => void }[] = [];

  constructor(host: ShardHost, scope: PublishScope, shard: number, producerId: bigint) {
    this.#host = host;
    this.#scope = scope;
    this.#shard = shard;
    this.#producerId = producerId;
    this.resource = `${scope.resource}/${shard}`;
  }

  /** Whether a batch is held for resending although its caller was told "outcome unknown". */
  get inDoubt(): boolean {
    return this.#numbered.some((batch) => batch.settled);
  }

  /** Queues a batch that already holds its byte budget. */
  enqueue(batch: ProducerBatch): void {
    this.#waiting.push(batch);
    this.#pump();
  }

  /** Drops a batch whose call timed out or was aborted, unless it has a sequence number already. */
  givenUp(batch: ProducerBatch): void {
    if (batch.sequence !== null) return;
    if (this.#waiting.remove(batch)) this.#host.budget.release(batch.budgetBytes);
    this.#notifyIdle();
  }

  /** Resolves once all batches are written; rejects with the error that prevents it. */
  whenIdle(): Promise<void> {
    if (this.#numbered.length === 0 && this.#waiting.size === 0) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#idle.push({ resolve, reject });
      this.#pump();
    });
  }

  /** Stops sending and fails all pending batches with `error`. */
  end(error: FelixError): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#stopRetry?.();
    this.#leaveStream();
    const all = [...this.#numbered.splice(0), ...this.#waiting.takeAll()];
    for (const batch of all) {
      batch.fail(error);
      this.#host.budget.release(batch.budgetBytes);
    }
    this.#rejectIdle(error);
  }

  /** Closes the stream; the shard must be idle. */
  async finish(): Promise<void> {
    const stream = this.#stream;
    this.#stream = null;
    await stream?.finish();
  }

  answered(batch: ProducerBatch, answer: PublishAnswer, stream: ProducerStream): void {
    const { counters } = this.#host.core;
    const { refusal, refused } = answer;
    if (refusal === undefined) {
      this.#numbered.shift();
      this.attempts = 0;
      this.#hops = 0;
      this.notFoundSinceMs = 0;
      counters.publish.acked++;
      this.#host.budget.release(batch.budgetBytes);
      batch.succeed(answer.offset, this.#shard, stream.broker);
      this.#notifyIdle();
      return this.#pump();
    }
    const { broker } = stream;
    this.#leaveStream();
    const { resource } = this;
    const init = { operation: "publish", resource, broker, attempts: batch.attempts };
    if (refused === undefined) {
      if (shedTrace(batch.content, refusal)) return this.#pump();
      const error = errorFromRefusal(refusal, init);
      if (refusal.code === "stale_width") {
        // Stop the producer: its sequence numbers are per shard, and the shard count has changed.
        const message = "the stream's shard count has changed since the producer started";
        return this.#host.stop(new ProducerError("producer_stopped", { ...init, message }));
      }
      if (error.outcomeUnknown) batch.ambiguous = true;
      return this.#failed(error);
    }
    this.#refused(refused, { ...init, message: refusal.message });
  }

  lost(cause: unknown, stream: ProducerStream): void {
    for (const batch of stream.unanswered) batch.ambiguous = true;
    this.#stream = null;
    const idle = this.#numbered.length === 0 && this.#waiting.size === 0;
    if (this.#ended || idle) return;
    this.#failed(
      new OutcomeUnknownError({
        message: "the stream ended before the batch was answered",
        operation: "publish",
        resource: this.resource,
        broker: stream.broker,
        cause: cause ?? undefined,
      }),
    );
  }

  #refused(
    reason: NonNullable<PublishAnswer["refused"]>,
    init: { message: string; operation: string; resource: string; broker: string },
  ): void {
    if (typeof reason === "object") {
      if ("not_leader" in reason) return this.#redirected(reason.not_leader, init);
      if ("sequence_gap" in reason) {
        const { expected } = reason.sequence_gap;
        const detail = { expected: String(expected) };
        return this.#host.stop(new ProducerError("sequence_gap", { ...init, detail }));
      }
      return this.#host.stop(new ProducerError("producer_stopped", init));
    }
    const once = this.#numbered.every((batch) => batch.attempts <= 1);
    if (reason === "unknown_producer" && this.#host.reinitialises && once) {
      // Continue under a new producer id, which is safe because the broker wrote none of these
      // batches. The old id is unusable: the broker now accepts only sequence 0 for it.
      return void this.#reinitialise();
    }
    this.#host.stop(new ProducerError(reason, init));
  }

  async #reinitialise(): Promise<void> {
    this.#opening = true;
    try {
      this.#producerId = await this.#host.newId();
      this.#isSpent = false;
      this.#nextSequence = 0n;
      for (const batch of this.#numbered) batch.sequence = this.#nextSequence++;
      this.#opening = false;
      this.#pump();
    } catch (error) {
      this.#opening = false;
      this.#failed(asFelixError(error, "publish"));
    }
  }

  #redirected(
    leader: { readonly node_id: string; readonly addr?: string },
    init: { message: string; operation: string; resource: string; broker: string },
  ): void {
    const { route } = this.#scope;
    const generation = route.owner(this.#shard)?.generation ?? 0n;
    const advertised = { nodeId: leader.node_id, addr: leader.addr, generation };
    const known = this.#host.routes.learn(route, this.#shard, advertised);
    const next = known ? this.#host.brokers.broker(route.owner(this.#shard)!.address) : null;
    if (next?.isOutOfReach) {
      this.#viaOwner = false;
      return this.#failed(next.outOfReachError());
    }
    if (known && ++this.#hops <= MAX_HOPS) return this.#pump();
    this.#hops = 0;
    this.#viaOwner = false;
    route.forget(this.#shard);
    this.#failed(new NotLeaderError({ ...init, detail: { node_id: leader.node_id } }));
  }

  #failed(error: FelixError): void {
    if (this.#ended) return;
    const { core } = this.#host;
    if (this.attempts++ === 0) this.startedMs = monotonicMs();
    const pending = [...this.#numbered, ...this.#waiting].filter(({ settled }) => !settled);
    this.deadlineMs = pending.reduce((ms, batch) => Math.max(ms, batch.deadlineMs), 0) || Infinity;
    this.#host.routes.failed(this.#scope.route, error);
    const decision = classify(core, this, error, this.#viaOwner);
    if (this.#viaOwner) this.#scope.route.forget(this.#shard, error.broker);
    if (decision.kind === "reject") return this.#giveUp(error);
    const delayMs = decision.kind === "again" ? decision.delayMs : 0;
    this.#stopRetry?.();
    this.#opening = true;
    this.#stopRetry = startTimeout(() => {
      this.#opening = false;
      this.#pump();
    }, delayMs);
  }

  /** Fails all callers once the retries are exhausted. */
  #giveUp(error: FelixError): void {
    this.attempts = 0;
    this.notFoundSinceMs = 0;
    const oldest = this.#numbered[0];
    if (oldest === undefined) this.#drop(error.outcomeUnknown ? unsent(error) : error);
    else if (error.outcomeUnknown || oldest.ambiguous || oldest.settled) this.#keep(error);
    else this.#drop(error);
  }

  /**
   * Rejects the pending calls, but retains the batches that have a sequence number, because the
   * oldest may have been written. They are resent before any new batch.
   */
  #keep(error: FelixError): void {
    const { counters } = this.#host.core;
    for (const batch of this.#numbered) {
      batch.ambiguous = true;
      counters.publish.outcomeUnknown++;
      batch.fail(error);
    }
    this.#dropWaiting(
      new ProducerError("producer_in_doubt", {
        message: "the outcome of earlier batches is unknown; this one was not sent",
        operation: "publish",
        resource: this.resource,
        cause: error,
      }),
    );
    this.#rejectIdle(error);
  }

  /**
   * Fails the pending batches after the broker refused the oldest; those already reported as
   * possibly written are retained. No later batch was written either: a shard accepts sequence
   * numbers only in order.
   */
  #drop(error: FelixError): void {
    const batches = this.#numbered.splice(0);
    if (batches.length === 1) this.#nextSequence = batches[0]!.sequence!;
    else if (batches.length > 1) this.#isSpent = true;
    for (const batch of batches) {
      if (batch.settled) this.#numbered.push(batch);
      else this.#refuse(batch, error);
    }
    this.#dropWaiting(error);
    if (this.#numbered.length > 0) this.#rejectIdle(error);
    else this.#notifyIdle();
  }

  #dropWaiting(error: FelixError): void {
    for (const batch of this.#waiting.takeAll()) this.#refuse(batch, error);
  }

  #refuse(batch: ProducerBatch, error: FelixError): void {
    this.#host.core.counters.publish.failed++;
    this.#host.budget.release(batch.budgetBytes);
    batch.ambiguous = false;
    batch.fail(error);
  }

  #pump(): void {
    if (this.#ended || this.#opening) return;
    const stream = this.#stream;
    if (stream === null) {
      if (this.#numbered.length + this.#waiting.size === 0) return;
      return void (this.#isSpent ? this.#reinitialise() : this.#open());
    }
    while (stream.hasCapacity) {
      const at = stream.unanswered.length;
      if (at === this.#numbered.length) {
        const next = this.#waiting.shift();
        if (next === undefined) return;
        next.sequence = this.#nextSequence++;
        this.#numbered.push(next);
      }
      const batch = this.#numbered[at]!;
      const error = stream.unserved(batch);
      // If the broker lacks a feature that this batch needs, fail the batch only once all earlier
      // ones are answered, so that outcomes stay in order.
      if (error !== null) return at === 0 ? this.#giveUp(error) : undefined;
      stream.send(batch, this.#producerId);
    }
  }

  async #open(): Promise<void> {
    const { routes, brokers, window, stallMs } = this.#host;
    this.#opening = true;
    try {
      const owner = routes.ownerOf(this.#scope.route, this.#shard);
      this.#viaOwner = owner !== null;
      const broker = owner ?? await brokers.reach();
      const link = await broker.pool("publish").acquire();
      const channel = await link.openChannel();
      if (this.#ended) return void channel.finish();
      this.#stream = new ProducerStream(channel, this.#scope, this, { window, stallMs });
      this.#opening = false;
      this.#pump();
    } catch (error) {
      this.#opening = false;
      this.#failed(asFelixError(error, "publish"));
    }
  }

  #leaveStream(): void {
    const stream = this.#stream;
    if (stream === null) return;
    this.#stream = null;
    for (const batch of stream.unanswered) batch.ambiguous = true;
    stream.leave();
  }

  #notifyIdle(): void {
    if (this.#numbered.length > 0 || this.#waiting.size > 0) return;
    for (const { resolve } of this.#idle.splice(0)) resolve();
  }

  #rejectIdle(error: unknown): void {
    for (const { reject } of this.#idle.splice(0)) reject(error);
  }
}

/** The error for a stream that ended before anything was sent. */
function unsent(error: FelixError): FelixError {
  return error.cause === undefined
    ? new ClosedError({ message: "the stream ended", operation: "publish" })
    : asFelixError(error.cause, "publish");
}
