// A stream's handle with typed values, as a layer over the plain one (spec/client.md §21). Rule:
// an invalid record is delivered like any other, and only its `data` throws.

import type { GroupHandle } from "../groups/group_types.ts";
import { DECODE } from "../groups/worker/entity_runs.ts";
import type { ClaimHandler } from "../groups/worker/worker_types.ts";
import { checkHandler } from "../groups/worker/worker_options.ts";
import { refuse } from "../internal/arguments.ts";
import type { Batcher } from "../publish/batcher.ts";
import type { IdempotentProducer } from "../publish/producer_types.ts";
import { queuedWritable } from "../publish/queued_writable.ts";
import type { PublishResult } from "../publish/publish_options.ts";
import type { RecordLike } from "../publish/record_blocks.ts";
import type { StreamHandle } from "../stream/stream_handle.ts";
import type { Subscription } from "../subscribe/subscription.ts";
import type { CallOptions } from "../types.ts";
import type * as types from "./stream_types.ts";
import { snapshot } from "../internal/snapshot.ts";
import { mapped } from "../internal/iterators.ts";
import { overlay } from "./overlay.ts";
import type { TypedCalls } from "./typed_calls.ts";
import { withData } from "../values/outcome.ts";

interface Stored {
  readonly payload: Uint8Array;
  readonly offset: bigint | null;
  readonly shard?: number;
}

type Decode<Data> = <Record extends Stored>(
  record: Record,
) => Promise<types.WithData<Record, Data>>;

function placeOf({ offset, shard }: Stored): string {
  if (offset === null) return "a record";
  return `the record at offset ${offset}${shard === undefined ? "" : ` in shard ${shard}`}`;
}

function listOf<Item>(items: readonly Item[], operation: string): readonly Item[] {
  refuse(Array.isArray(items) ? null : "a batch must be an array", operation);
  return items;
}

/** Publishes `all` through a plain `publishBatch`, which takes a subject as a part of a record. */
async function writeBatch<Options extends CallOptions>(
  calls: TypedCalls<unknown>,
  operation: string,
  all: readonly unknown[],
  options: (Options & types.BatchSubjects) | undefined,
  plain: { publishBatch(records: RecordLike[], options?: Options): Promise<PublishResult> },
): Promise<PublishResult> {
  const { length } = listOf(all, operation);
  if (options?.subjects === undefined) {
    const send = (options: Options, payloads: Uint8Array[]) =>
      plain.publishBatch(payloads, options);
    return await calls.write(operation, all, options, send);
  }
  const { subjects: given, ...rest } = options;
  const subjects: string[] = Array.isArray(given) ? [...given] : [];
  const isOneEach = subjects.length === length &&
    subjects.every((subject) => typeof subject === "string");
  refuse(isOneEach ? null : "subjects must be an array with one subject for each value", operation);
  return await calls.write(operation, all, rest as Options, (options, payloads) => {
    const records = payloads.map((payload, at) => ({ payload, subject: subjects[at] }));
    return plain.publishBatch(records, options);
  });
}

export function typedStream<Data>(
  stream: StreamHandle,
  calls: TypedCalls<Data>,
): types.TypedStream<Data, unknown> {
  const decode: Decode<Data> = async (record) =>
    withData(record, await calls.values.outcomeOf(record.payload, "read", () => placeOf(record)));
  return overlay(
    stream,
    {
      publish: (data, options) =>
        calls.write(
          "publish",
          [data],
          options,
          (options, [payload]) => stream.publish(payload!, options),
        ),
      publishBatch: (all, options) => writeBatch(calls, "publishBatch", all, options, stream),
      async publishMany(records, options) {
        const operation = "publishMany";
        const areWrapped = listOf(records, operation).every((record) => "data" in Object(record));
        refuse(
          areWrapped ? null : "each record must be { data }, with any key or subject",
          operation,
        );
        const fields = records.map(({ data: _, ...fields }) => snapshot(fields));
        return await calls.write(
          operation,
          records.map(({ data }) => data),
          options,
          (options, payloads) =>
            stream.publishMany(
              fields.map((own, at) => ({ ...own, payload: payloads[at]! })),
              options,
            ),
        );
      },
      commit: (event, options) =>
        calls.write(
          "commit",
          [event],
          options,
          (options, [payload]) => stream.commit(payload!, options),
        ),
      async read(options) {
        const page = await stream.read(options);
        return { ...page, records: await Promise.all(page.records.map(decode)) };
      },
      producer: async (options) => typedProducer(await stream.producer(options), calls),
      batcher: (options) => typedBatcher(stream.batcher(options), calls),
      writable(options) {
        const writer = stream.writable(options).getWriter();
        return queuedWritable(calls.holders, {
          write: (data) =>
            calls.write("writable", [data], {}, (_, [payload]) => writer.write(payload!)),
          close: () => writer.close(),
          abort: (reason) => writer.abort(reason),
        });
      },
      subscribe: async (options) => typedSubscription(await stream.subscribe(options), decode),
      group: (name, options) => typedGroup(stream.group(name, options), decode),
    } satisfies Partial<types.TypedStream<Data, unknown>>,
  );
}

function typedProducer(
  producer: IdempotentProducer,
  calls: TypedCalls<unknown>,
): types.TypedProducer<unknown> {
  const operation = "producer.publish";
  const close = () => calls.inTurn("producer.close", {}, () => producer.close());
  return overlay(
    producer,
    {
      publish: (data, options) =>
        calls.write(
          operation,
          [data],
          options,
          (options, [payload]) => producer.publish(payload!, options),
        ),
      publishBatch: (all, options) => writeBatch(calls, operation, all, options, producer),
      async publishBatches(batches, options) {
        const sizes = listOf(batches, operation).map((batch) => listOf(batch, operation).length);
        return await calls.write(
          operation,
          batches.flat(),
          options,
          (options, payloads) =>
            producer.publishBatches(sizes.map((size) => payloads.splice(0, size)), options),
        );
      },
      close,
      [Symbol.asyncDispose]: close,
    } satisfies Partial<types.TypedProducer<unknown>>,
  );
}

function typedBatcher(batcher: Batcher, calls: TypedCalls<unknown>): types.TypedBatcher<unknown> {
  return overlay(
    batcher,
    {
      add: (data, key) =>
        calls.write("batcher.add", [data], {}, (_, [payload]) => batcher.add(payload!, key)),
      flush: () => calls.inTurn("batcher.flush", {}, () => batcher.flush()),
      [Symbol.asyncDispose]: () =>
        calls.inTurn("batcher.flush", {}, async () => await batcher[Symbol.asyncDispose]()),
    } satisfies Partial<types.TypedBatcher<unknown>>,
  );
}

function typedSubscription<Data>(
  events: Subscription,
  decode: Decode<Data>,
): types.TypedSubscription<Data> {
  return overlay(
    events,
    {
      next: (options) => events.next(options).then((event) => event && decode(event)),
      readBatch: async (max, options) =>
        await Promise.all((await events.readBatch(max, options)).map(decode)),
      // A pipe would read ahead, so `checkpoint()` would skip events that are still unread.
      readable: () =>
        new ReadableStream({
          async pull(controller) {
            const event = await events.next();
            if (event === null) controller.close();
            else controller.enqueue(await decode(event));
          },
          cancel: () => events.close(),
        }, { highWaterMark: 0 }),
      [Symbol.asyncIterator]: () => mapped(events, decode),
    } satisfies Partial<types.TypedSubscription<Data>>,
  );
}

function typedGroup<Data>(group: GroupHandle, decode: Decode<Data>): types.TypedGroup<Data> {
  return overlay(
    group,
    {
      poll: async (options) => await Promise.all((await group.poll(options)).map(decode)),
      readDeadLetters: (options) => mapped(group.readDeadLetters(options), decode),
      consume(handler, options) {
        checkHandler(handler, "group.consume");
        if (options?.orderBy === undefined) {
          return group.consume(
            async (claim, context) => handler(await decode(claim), context),
            options,
          );
        }
        const decoding = { ...options, [DECODE]: decode };
        return group.consume(handler as ClaimHandler, decoding);
      },
      consumeBatch(handler, options) {
        checkHandler(handler, "group.consumeBatch");
        return group.consumeBatch(
          async (records, context) => handler(await Promise.all(records.map(decode)), context),
          options,
        );
      },
    } satisfies Partial<types.TypedGroup<Data>>,
  );
}
