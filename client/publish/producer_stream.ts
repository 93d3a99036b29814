// A stream that carries a producer's batches to one shard. Responses must arrive in send order;
// otherwise the stream is broken and the batches are resent on another (spec/client.md §6,
// spec/wire.md §8.3).

import { encodeMessage, encodePublishScoped, HEADER_BYTES, MAX_RECORD_BYTES } from "@felix/wire";
import { errorFromRefusal } from "../errors/broker_failure.ts";
import { ProtocolError, UnsupportedError } from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import { serves } from "../config/features.ts";
import type { Channel, ChannelUser } from "../connection/channel.ts";
import { backgroundTimeout, monotonicMs } from "../runtime/runtime.ts";
import type { ProducerBatch, ProducerFrame } from "./producer_batch.ts";
import { readAnswer } from "./publish_answer.ts";
import type { PublishAnswer } from "./publish_answer.ts";
import type { PublishScope } from "./publish_call.ts";
import { blocksFor, DeclaredShardCount, unserved } from "./publish_frame.ts";
import { blocksMember } from "./record_blocks.ts";

/** Batches per producer that a shard remembers for deduplication. */
export const MAX_WINDOW = 64;
const JOINED_BYTES = 16 * 1024;

/** Callbacks through which a producer's transport stream reports responses and its own end. */
export interface ProducerStreamUser {
  /** The oldest pending frame got its response. */
  answered(frame: ProducerFrame, answer: PublishAnswer, stream: ProducerStream): void;
  /** The stream has ended; unacknowledged batches may have been written. */
  lost(cause: unknown, stream: ProducerStream): void;
}

export class ProducerStream implements ChannelUser {
  /** Address of the stream's broker. */
  readonly broker: string;
  /** Maximum unacknowledged frames. */
  readonly window: number;
  /** Frames that were sent and not yet acknowledged, in order. */
  readonly unanswered: ProducerFrame[] = [];
  readonly #channel: Channel;
  readonly #scope: PublishScope;
  readonly #user: ProducerStreamUser;
  readonly #stallMs: number;
  readonly #binary: boolean;
  readonly #shardCount: DeclaredShardCount | null;
  #nextId = 1;
  #stopStallTimer: (() => void) | null = null;
  #left = false;

  /** Takes over an authenticated channel. @throws {UnsupportedError} */
  constructor(
    channel: Channel,
    scope: PublishScope,
    user: ProducerStreamUser,
    limits: { window: number; stallMs: number },
  ) {
    const negotiated = channel.negotiated!;
    this.broker = channel.broker;
    if (!serves(negotiated, "idempotentProducer")) {
      void channel.finish();
      throw new UnsupportedError({
        message: "the broker does not serve idempotent producers",
        operation: "producer",
        broker: this.broker,
        feature: "idempotentProducer",
      });
    }
    this.#channel = channel;
    this.#scope = scope;
    this.#user = user;
    this.#stallMs = limits.stallMs;
    this.#binary = serves(negotiated, "binaryIdempotent");
    this.#shardCount = serves(negotiated, "publishWidth") ? new DeclaredShardCount() : null;
    const granted = serves(negotiated, "publishPipeline") ? negotiated.publishWindow : 0;
    this.window = Math.max(1, Math.min(limits.window, granted, MAX_WINDOW));
    channel.user = this;
    channel.oldestSentMs = () => this.unanswered[0]?.[0].call.sentMs;
  }

  /** Whether one more frame may be sent. */
  get hasCapacity(): boolean {
    return !this.#left && this.#channel.writable && this.unanswered.length < this.window;
  }

  /** The error if the broker lacks a feature that the batch needs; otherwise `null`. */
  unserved(batch: ProducerBatch): UnsupportedError | null {
    return unserved(batch.content, this.#channel);
  }

  /**
   * The refusal of a batch that exceeds one of the broker's size limits; otherwise `null`. If the
   * broker refused it, the batches with later sequence numbers would fail too.
   */
  overLimit({ content, call }: ProducerBatch): FelixError | null {
    const { payloads, blocks, budgetBytes } = content;
    const isOver = ({ length }: Uint8Array, at: number) =>
      length + (blocks?.isTraceOnly === false ? blocks.each[at]!.length : 0) > MAX_RECORD_BYTES;
    if (budgetBytes <= MAX_RECORD_BYTES || !payloads.some(isOver)) {
      return this.#channel.overLimit(budgetBytes - HEADER_BYTES, call);
    }
    const message = `a record exceeds the limit of ${MAX_RECORD_BYTES} bytes`;
    const about = { operation: call.operation, resource: call.resource, broker: this.broker };
    return errorFromRefusal({ message, code: "limit_exceeded", retry: "fatal" }, about);
  }

  /** The most bytes that a frame of several batches may have. */
  get joinedBytes(): number {
    return Math.min(JOINED_BYTES, this.#channel.negotiated?.maxFrameBytes ?? Infinity);
  }

  /** Sends a frame that already has its sequence number. */
  send(frame: ProducerFrame, producerId: bigint): void {
    const [batch] = frame;
    const { key, shard } = batch.content;
    const payloads = frame.length === 1
      ? batch.content.payloads
      : frame.flatMap(({ content }) => content.payloads);
    const { out } = this.#channel;
    const sequence = batch.sequence!;
    for (const { call } of frame) {
      call.attempts++;
      call.sent();
    }
    batch.call.sentMs = monotonicMs();
    batch.call.requestId = this.#nextId++;
    if (key !== null) this.#shardCount?.declare(out, this.#scope, "acked");
    if (this.#binary && shard === 0) {
      const blocks = blocksFor(batch.content, this.#channel);
      const requestId = batch.call.requestId;
      const fields = { key, requestId, ack: 2, producerId, sequence, blocks } as const;
      encodePublishScoped(out, this.#scope.bytes, payloads, fields);
    } else {
      const { tenant, namespace, stream } = this.#scope;
      encodeMessage({
        type: "publish_idempotent",
        tenant_id: tenant,
        namespace,
        stream,
        payloads,
        ...blocksMember(batch.content.blocks),
        ...(key === null ? {} : { key }),
        ...(shard === 0 ? {} : { shard }),
        request_id: BigInt(batch.call.requestId),
        producer_id: producerId,
        sequence,
      }, out);
    }
    this.unanswered.push(frame);
    if (this.unanswered.length === 1) this.#watch();
    this.#channel.flushSoon();
  }

  /** Closes the stream cleanly; no batch may be pending. */
  async finish(): Promise<void> {
    this.#left = true;
    this.#stopStallTimer?.();
    await this.#channel.finish();
    await this.#channel.whenEnded;
  }

  /** Aborts the stream without calling the `lost` callback. */
  leave(): void {
    this.#left = true;
    this.#stopStallTimer?.();
    this.#channel.abandon(null);
  }

  onFrame(flags: number, payload: Uint8Array): void {
    const answer = readAnswer(flags, payload, this.broker);
    const frame = this.unanswered[0];
    if (frame === undefined || frame[0].call.requestId !== answer.id) {
      throw new ProtocolError({
        message: `out-of-order response to publish ${answer.id}`,
        operation: "publish",
        broker: this.broker,
      });
    }
    this.unanswered.shift();
    if (this.unanswered.length === 0) this.#stopStallTimer?.();
    this.#user.answered(frame, answer, this);
  }

  onEnd(cause: unknown): void {
    this.#stopStallTimer?.();
    if (this.#left) return;
    this.#left = true;
    if (this.unanswered.length > 0) this.#channel.distrust();
    this.#user.lost(cause, this);
  }

  /** Aborts the stream if it makes no progress for `#stallMs`. */
  #watch(delayMs: number = this.#stallMs): void {
    this.#stopStallTimer?.();
    this.#stopStallTimer = backgroundTimeout(() => {
      if (this.unanswered.length === 0) return;
      const { sentMs } = this.unanswered[0]![0].call;
      const leftMs = this.#channel.stallsAtMs(sentMs, this.#stallMs) - monotonicMs();
      if (leftMs > 0) return this.#watch(Math.min(leftMs, this.#stallMs));
      this.#channel.stalled("publish", this.#stallMs);
    }, Math.max(1, delayMs));
  }
}
