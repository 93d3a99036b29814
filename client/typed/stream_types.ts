// The interfaces of a stream with a schema or a codec (spec/client.md §21). A member that is not
// listed is that of the plain handle.

import type { Claim, DeadLetter } from "../groups/claim_types.ts";
import type { GroupHandle, PollOptions, StreamGroupOptions } from "../groups/group_types.ts";
import type {
  BatchRecord,
  ConsumeBatchOptions,
  ConsumeOptions,
  GroupWorker,
  HandlerContext,
  HandlerResult,
} from "../groups/worker/worker_types.ts";
import type { Batcher, BatcherOptions } from "../publish/batcher.ts";
import type { CommitOptions, CommitResult } from "../publish/commit.ts";
import type {
  IdempotentProducer,
  ProducerOptions,
  ProducerPublishOptions,
} from "../publish/producer_types.ts";
import type { PublishManyOptions } from "../publish/publish_many.ts";
import type { PublishOptions, PublishResult } from "../publish/publish_options.ts";
import type { RecordFields } from "../publish/record_blocks.ts";
import type { StreamHandle } from "../stream/stream_handle.ts";
import type { PageOptions, StoredRecord, StreamPage } from "../stream/stream_page.ts";
import type { FelixEvent } from "../subscribe/event.ts";
import type { SubscribeOptions } from "../subscribe/subscribe_options.ts";
import type { Subscription } from "../subscribe/subscription.ts";
import type { BytesLike, CallOptions } from "../types.ts";

/** A record, claim, entry or change with its decoded value. */
export type WithData<Holder, Data> = Holder & {
  /** The schema's output. @throws {FelixError} `invalid_data`: the stored value is not valid */
  readonly data: Data;
};

/** The option of a typed `publishBatch` that gives each value a subject of its own. */
export interface BatchSubjects {
  /** One subject for each value, in the order of the values. They replace `subject`. */
  readonly subjects?: readonly string[] | undefined;
}

/** A `StreamHandle` that publishes values of the type `Input`, and reads them as `Data`. */
export interface TypedStream<Data, Input = Data> extends
  Pick<
    StreamHandle,
    "namespace" | "name" | "offsetAt" | "state" | "trim" | "ackDurability" | "groups" | "routing"
  > {
  /** Publishes one value. @throws {InvalidArgumentError} it does not match the schema */
  publish(data: Input, options?: PublishOptions): Promise<PublishResult>;
  /** Publishes values to one shard, all or none. */
  publishBatch(
    values: readonly Input[],
    options?: PublishOptions & BatchSubjects,
  ): Promise<PublishResult>;
  /** Publishes records with keys, subjects or ids of their own. If one is invalid, none is sent. */
  publishMany(
    records: readonly (RecordFields & {
      readonly data: Input;
      readonly key?: BytesLike;
      readonly id?: unknown;
    })[],
    options?: PublishManyOptions,
  ): Promise<PromiseSettledResult<PublishResult>[]>;
  /** Commits an event together with state. The schema applies only to the event. */
  commit(event: Input, options?: CommitOptions): Promise<CommitResult>;
  /** Reads one page of records. */
  read(
    options?: PageOptions,
  ): Promise<
    Omit<StreamPage, "records"> & { readonly records: readonly WithData<StoredRecord, Data>[] }
  >;
  /** Opens a producer whose retries store nothing twice. */
  producer(options?: ProducerOptions): Promise<TypedProducer<Input>>;
  /** Returns a batcher, which publishes the values that are added together. */
  batcher(options?: BatcherOptions): TypedBatcher<Input>;
  /** Returns a stream that publishes the values that are written to it. */
  writable(options?: BatcherOptions): WritableStream<Input>;
  /** Subscribes to the stream. An invalid event is delivered too, and its `data` throws. */
  subscribe(options?: SubscribeOptions): Promise<TypedSubscription<Data>>;
  /** Returns a handle for a consumer group. */
  group(name: string, options?: StreamGroupOptions): TypedGroup<Data>;
}

/** The `IdempotentProducer` of a typed stream. */
export interface TypedProducer<Input> extends Omit<IdempotentProducer, `publish${string}`> {
  /** Publishes one value. */
  publish(data: Input, options?: ProducerPublishOptions): Promise<PublishResult>;
  /** Publishes values as one batch. */
  publishBatch(
    values: readonly Input[],
    options?: ProducerPublishOptions & BatchSubjects,
  ): Promise<PublishResult>;
  /** Publishes batches in order. */
  publishBatches(
    batches: readonly (readonly Input[])[],
    options?: ProducerPublishOptions,
  ): Promise<PublishResult[]>;
}

/** The `Batcher` of a typed stream. */
export interface TypedBatcher<Input> extends Omit<Batcher, "add"> {
  /** Adds a value to the batch of its routing key. */
  add(data: Input, key?: BytesLike): Promise<PublishResult>;
}

/** The `Subscription` of a typed stream. */
export interface TypedSubscription<Data>
  extends
    AsyncIterable<WithData<FelixEvent, Data>>,
    Omit<Subscription, "next" | "readBatch" | "readable" | keyof AsyncIterable<never>> {
  /** The next event; `null` once the subscription has ended. */
  next(options?: CallOptions): Promise<WithData<FelixEvent, Data> | null>;
  /** Waits for an event, and returns up to `max`. */
  readBatch(max: number, options?: CallOptions): Promise<WithData<FelixEvent, Data>[]>;
  /** The events as a web stream. */
  readable(): ReadableStream<WithData<FelixEvent, Data>>;
}

/** The `GroupHandle` of a typed stream. */
export interface TypedGroup<Data>
  extends Omit<GroupHandle, "poll" | "readDeadLetters" | "consume"> {
  /** Claims records. */
  poll(options?: PollOptions): Promise<WithData<Claim, Data>[]>;
  /** Reads the dead letters. */
  readDeadLetters(options?: CallOptions): AsyncIterable<WithData<DeadLetter, Data>>;
  /** Runs `handler` for each record. Reading the `data` of an invalid record fails the attempt. */
  consume(
    handler: (
      claim: WithData<Claim, Data>,
      context: HandlerContext,
    ) => HandlerResult | Promise<HandlerResult>,
    options?: ConsumeOptions<WithData<BatchRecord, Data>>,
  ): GroupWorker;
  /** Runs `handler` for many records at a time. Reading the `data` of an invalid record throws. */
  consumeBatch(
    handler: (records: WithData<BatchRecord, Data>[], context: HandlerContext) => unknown,
    options?: ConsumeBatchOptions,
  ): GroupWorker;
}
