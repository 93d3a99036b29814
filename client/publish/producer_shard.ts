// One producer's ordered batches for one shard. A batch gets its sequence number when first sent;
// after any failure, all unacknowledged batches are resent in order with the same numbers. A batch
// reported as rejected is never resent; one reported as in doubt is retained. Batches that wait for
// the last place in the largest window share it (spec/client.md §6, §12.5).

import type { ByteBudget } from "../internal/byte_budget.ts";
import { Deque } from "../internal/deque.ts";
import { errorFromRefusal } from "../errors/broker_failure.ts";
import { ProducerError } from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import { asFelixError } from "../connection/retrier.ts";
import { unknownOutcome } from "../call/call.ts";
import type { RetryState } from "../call/retry_policy.ts";
import type { Broker } from "../connection/broker.ts";
import { lostAnswer } from "../connection/unanswered.ts";
import { nextAttempt, nextHop } from "../routing/next_attempt.ts";
import type { Routes } from "../routing/routes.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { ProducerBatch, ProducerFrame } from "./producer_batch.ts";
import { MAX_WINDOW, ProducerStream } from "./producer_stream.ts";
import type { PublishAnswer } from "./publish_answer.ts";
import type { PublishScope } from "./publish_call.ts";
import { shedTrace } from "./publish_frame.ts";

/** Few, because a quota admits a batch whole, and its tenant's other calls then wait. */
const JOINED_RECORDS = 8;
/** A backlog that lasts this long without a refusal is caused by the window, not by a quota. */
const JOIN_AFTER_MS = 1000;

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
  readonly effect = "repeatable";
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
   * Frames that have sequence numbers, oldest first; the first ones are those in flight on the
   * stream.
   */
  readonly #numbered: ProducerFrame[] = [];
  readonly #waiting: Deque<ProducerBatch> = new Deque();
  #stream: ProducerStream | null = null;
  #viaOwner = false;
  /** The brokers that have redirected the current attempt. */
  readonly #visited: Broker[] = [];
  #broker: Broker | null = null;
  /** Since when calls have waited for the window, without an `overloaded` refusal. */
  #backlogSinceMs: number | null = null;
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

  /** Batches that are held for resending although their callers were told "outcome unknown". */
  get inDoubt(): number {
    return this.#numbered.flat().filter(({ call }) => call.isDone).length;
  }

  /** Queues a batch that already holds its byte budget. */
  enqueue(batch: ProducerBatch): void {
    this.#waiting.push(batch);
    this.#pump();
  }

  /** Drops a batch without a sequence number whose call has failed. */
  givenUp(batch: ProducerBatch): void {
    if (!this.#waiting.remove(batch)) return;
    this.#host.budget.release(batch.budgetBytes);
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
    const all = [...this.#numbered.splice(0).flat(), ...this.#waiting.takeAll()];
    for (const batch of all) {
      batch.abandon(error);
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

  answered(frame: ProducerFrame, answer: PublishAnswer, stream: ProducerStream): void {
    const { counters } = this.#host.core;
    const { refusal, refused } = answer;
    if (refusal === undefined) {
      this.#numbered.shift();
      this.attempts = 0;
      this.#visited.length = 0;
      this.notFoundSinceMs = 0;
      let { offset } = answer;
      for (const batch of frame) {
        counters.publish.acked++;
        this.#host.budget.release(batch.budgetBytes);
        batch.succeed(offset, this.#shard, stream.broker);
        if (offset !== null) offset += BigInt(batch.content.payloads.length);
      }
      this.#notifyIdle();
      return this.#pump();
    }
    const [batch] = frame;
    const { broker } = stream;
    this.#leaveStream();
    const { resource } = this;
    const init = { operation: "publish", resource, broker, attempts: batch.call.attempts };
    if (refused === undefined) {
      const error = errorFromRefusal(refusal, init);
      for (const { call } of frame) call.attemptFailed(error);
      if (refusal.code === "overloaded") this.#backlogSinceMs = null;
      if (shedTrace(batch.content, refusal)) return this.#pump();
      if (refusal.code === "stale_width") {
        // Stop the producer: its sequence numbers are per shard, and the shard count has changed.
        const message = "the stream's shard count has changed since the producer started";
        return this.#host.stop(new ProducerError("producer_stopped", { ...init, message }));
      }
      return this.#failed(error);
    }
    for (const { call } of frame) call.notApplied();
    this.#refused(refused, { ...init, message: refusal.message });
  }

  lost(cause: unknown, stream: ProducerStream): void {
    this.#stream = null;
    const idle = this.#numbered.length === 0 && this.#waiting.size === 0;
    if (this.#ended || idle) return;
    this.#failed(lostAnswer(this, stream.broker, cause));
  }

  #refused(
    reason: NonNullable<PublishAnswer["refused"]>,
    init: { message: string; operation: string; resource: string; broker: string },
  ): void {
    if (typeof reason === "object") {
      if ("not_leader" in reason) return this.#redirected(reason.not_leader);
      if ("sequence_gap" in reason) {
        const { expected } = reason.sequence_gap;
        const detail = { expected: String(expected) };
        return this.#host.stop(new ProducerError("sequence_gap", { ...init, detail }));
      }
      return this.#host.stop(new ProducerError("producer_stopped", init));
    }
    // A shard writes batches in order, so only the oldest one can tell whether any was written.
    const isUnwritten = this.#numbered[0]![0].call.inDoubt === 0;
    if (reason === "unknown_producer" && this.#host.reinitialises && isUnwritten) {
      // Continue under a new producer id, which is safe because the broker wrote none of these
      // batches. The old id is unusable: the broker now accepts only sequence 0 for it.
      this.#reinitialise();
      return;
    }
    this.#host.stop(new ProducerError(reason, init));
  }

  async #reinitialise(): Promise<void> {
    this.#opening = true;
    try {
      this.#producerId = await this.#host.newId();
      this.#isSpent = false;
      this.#nextSequence = 0n;
      for (const frame of this.#numbered) this.#number(frame);
      this.#opening = false;
      this.#pump();
    } catch (error) {
      this.#opening = false;
      this.#failed(asFelixError(error, "publish"));
    }
  }

  #redirected(leader: { readonly node_id: string; readonly addr?: string }): void {
    const { operation, resource } = this;
    const { route } = this.#scope;
    const shard = this.#shard;
    const generation = route.owner(shard)?.generation ?? 0n;
    this.#visited.push(this.#broker!);
    try {
      const request = { operation, resource, route, shard };
      void this.#open(nextHop(this.#host, request, this.#visited, { ...leader, generation }));
    } catch (error) {
      this.#viaOwner = false;
      this.#failed(error as FelixError);
    }
  }

  #failed(error: FelixError): void {
    if (this.#ended) return;
    const { core, routes } = this.#host;
    this.#visited.length = 0;
    if (this.attempts++ === 0) this.startedMs = monotonicMs();
    this.deadlineMs = [...this.#numbered.flat(), ...this.#waiting]
      .reduce((ms, { call }) => call.isDone ? ms : Math.max(ms, call.deadlineMs), 0) || Infinity;
    const ledShard = this.#viaOwner ? this.#shard : null;
    const next = nextAttempt(core, this, { routes, route: this.#scope.route, ledShard }, error);
    if ("reject" in next) return this.#giveUp(next.reject);
    this.#stopRetry?.();
    this.#opening = true;
    this.#stopRetry = startTimeout(() => {
      this.#opening = false;
      this.#pump();
    }, next.afterMs ?? 0);
  }

  /** Fails all callers once the retries are exhausted. */
  #giveUp(error: FelixError): void {
    this.attempts = 0;
    this.notFoundSinceMs = 0;
    const oldest = this.#numbered[0] ?? [];
    if (oldest.some(({ call }) => call.inDoubt > 0 || call.isDone)) this.#keep(error);
    else this.#drop(error);
  }

  /**
   * Rejects the pending calls, but retains the batches that have a sequence number, because the
   * oldest may have been written. They are resent before any new batch.
   */
  #keep(error: FelixError): void {
    const { counters } = this.#host.core;
    for (const batch of this.#numbered.flat()) {
      counters.publish.outcomeUnknown++;
      batch.call.fail(error);
    }
    this.#dropWaiting(
      new ProducerError("producer_in_doubt", {
        message: "the outcome of earlier batches is unknown; this one was not sent",
        operation: "publish",
        resource: this.resource,
        cause: error,
      }),
    );
    this.#rejectIdle(unknownOutcome(error, this, true));
  }

  /**
   * Fails the pending batches after the broker refused the oldest; those already reported as
   * possibly written are retained. No later batch was written either: a shard accepts sequence
   * numbers only in order.
   */
  #drop(error: FelixError): void {
    const batches = this.#numbered.splice(0).flat();
    if (batches.length === 1) this.#nextSequence = batches[0]!.sequence!;
    else if (batches.length > 1) this.#isSpent = true;
    for (const batch of batches) {
      if (batch.call.isDone) this.#numbered.push([batch]);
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
    batch.call.inDoubt = 0;
    batch.abandon(error);
  }

  #pump(): void {
    if (this.#ended || this.#opening) return;
    const stream = this.#stream;
    if (stream === null) {
      if (this.#numbered.length + this.#waiting.size === 0) return;
      this.#isSpent ? this.#reinitialise() : this.#open();
      return;
    }
    while (stream.hasCapacity) {
      const at = stream.unanswered.length;
      if (at === this.#numbered.length) {
        const next = this.#waiting.shift();
        if (next === undefined) {
          this.#backlogSinceMs = null;
          return;
        }
        const tooLarge = stream.overLimit(next);
        if (tooLarge !== null) {
          this.#refuse(next, tooLarge);
          this.#notifyIdle();
          continue;
        }
        const frame: ProducerFrame = [next];
        if (at === MAX_WINDOW - 1) this.#fill(frame, stream.joinedBytes);
        this.#number(frame);
        this.#numbered.push(frame);
      }
      const frame = this.#numbered[at]!;
      const error = stream.unserved(frame[0]);
      // If the broker lacks a feature that this batch needs, fail the batch only once all earlier
      // ones are answered, so that outcomes stay in order.
      if (error !== null) return at === 0 ? this.#giveUp(error) : undefined;
      stream.send(frame, this.#producerId);
    }
  }

  /**
   * Adds the waiting batches that fit. Otherwise a shard would take at most `MAX_WINDOW` calls in a
   * round trip, and a backlog of small calls might never clear.
   */
  #fill(frame: ProducerFrame, maxBytes: number): void {
    const nowMs = monotonicMs();
    this.#backlogSinceMs ??= nowMs;
    if (nowMs - this.#backlogSinceMs < JOIN_AFTER_MS) return;
    let bytes = frame[0].budgetBytes;
    let records = frame[0].content.payloads.length;
    for (let next = this.#waiting.peek(); next !== undefined; next = this.#waiting.peek()) {
      bytes += next.budgetBytes;
      records += next.content.payloads.length;
      if (bytes > maxBytes || records > JOINED_RECORDS || !frame[0].canJoin(next)) return;
      this.#waiting.shift();
      frame.push(next);
    }
  }

  #number(frame: ProducerFrame): void {
    for (const batch of frame) {
      batch.call.isRetained = true;
      batch.sequence = this.#nextSequence;
    }
    this.#nextSequence++;
  }

  async #open(leader?: Broker): Promise<void> {
    const { routes, brokers, window, stallMs } = this.#host;
    this.#opening = true;
    try {
      const owner = leader ?? routes.ownerOf(this.#scope.route, this.#shard);
      this.#viaOwner = owner !== null;
      const broker = this.#broker = owner ?? await brokers.reach();
      const link = await broker.pool("publish").acquire();
      const channel = await link.openChannel();
      if (this.#ended) {
        channel.finish();
        return;
      }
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
