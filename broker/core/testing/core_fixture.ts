// What the tests of the broker core build on: streams, publishes that remember their outcomes, and
// what a subscriber would see. Used by tests only.

import { HEADROOM_BYTES } from "../stream/envelope.ts";
import { PublishCounters } from "../publish/publish_counters.ts";
import type { ConnectionBudget, PipelineSettings, PublishJob } from "../publish/publish_job.ts";
import type { PublishOutcome } from "../publish/publish_job.ts";
import { PublishPipeline } from "../publish/publish_pipeline.ts";
import { recordBatchOf, recordsAt } from "../stream/record_batch.ts";
import type { RecordBatch } from "../stream/record_batch.ts";
import { StreamRegistry } from "../stream/stream_registry.ts";
import type { Stream } from "../stream/stream_registry.ts";
import type { StreamShard, SubscribeStart } from "../stream/stream_shard.ts";
import type { Subscriber, SubscriberOptions } from "../stream/subscriber.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function batchOf(...texts: string[]): RecordBatch {
  return recordBatchOf(texts.map((text) => encoder.encode(text)));
}

/** A batch of one record of `bytes` zeros. */
export function blankBatch(bytes: number): RecordBatch {
  return recordBatchOf([new Uint8Array(bytes)]);
}

/** Registers an in-memory stream. */
export function streamIn(
  registry: StreamRegistry,
  stream = "events",
  options: { tenant?: string; shards?: number } = {},
): Stream {
  return registry.register({
    tenant: options.tenant ?? "acme",
    namespace: "main",
    stream,
    shards: options.shards ?? 1,
    routing: "modulo",
    durable: false,
  });
}

/** The only shard of a new stream. */
export function newShard(
  options: { ringRecords?: number; ringBytes?: number } = {},
): StreamShard {
  return streamIn(new StreamRegistry(options)).shards[0]!;
}

/** Subscribes, and throws if the subscription is refused. */
export function subscribed(
  shard: StreamShard,
  start: SubscribeStart = "latest",
  options: Partial<SubscriberOptions> = {},
): Subscriber {
  const result = shard.subscribe(start, {
    policy: "drop_new",
    capacityEnvelopes: 512,
    ...options,
  });
  if (result.kind !== "subscribed") throw new TypeError(`subscribe: ${result.kind}`);
  return result.subscriber;
}

/** Takes everything queued: `sequence:text` of every record. */
export function drain(subscriber: Subscriber): string[] {
  const seen: string[] = [];
  for (;;) {
    const deliveries = subscriber.take(64, 65_536);
    if (deliveries.length === 0) return seen;
    for (const { base, bodyStart, count, envelope } of deliveries) {
      const records = recordsAt(envelope.storage, bodyStart, count);
      records.forEach((record, at) => seen.push(`${base + at}:${decoder.decode(record)}`));
    }
  }
}

/** Takes everything, like `drain`, and also the history that must be read from the log. */
export async function replayed(subscriber: Subscriber): Promise<string[]> {
  const seen = drain(subscriber);
  while (subscriber.historyFrom !== null) {
    await subscriber.shard.replay(subscriber);
    seen.push(...drain(subscriber));
  }
  return seen;
}

/** The payloads of `count` records in an envelope's `storage`, as text. */
export function textsOf(storage: Uint8Array, count: number): string[] {
  return recordsAt(storage, HEADROOM_BYTES, count).map((record) => decoder.decode(record));
}

/** A publish that records its outcomes. */
export class TestPublish implements PublishJob {
  readonly outcomes: PublishOutcome[] = [];
  admissions = 0;
  readonly tenant: string;
  /** Called with every outcome. */
  onSettle: ((outcome: PublishOutcome) => void) | null = null;

  constructor(
    readonly shard: StreamShard,
    readonly batch: RecordBatch,
    readonly budget: ConnectionBudget,
    readonly acked = true,
  ) {
    this.tenant = shard.stream.definition.tenant;
  }

  /** The first outcome as a short text: `written 3`, `overloaded`, `shed`, ... or `pending`. */
  get result(): string {
    const outcome = this.outcomes[0];
    if (outcome === undefined) return "pending";
    switch (outcome.kind) {
      case "written":
        return `written ${outcome.offset}`;
      case "shed":
        return "shed";
      case "offset_refused":
        return `ends at ${outcome.tail}`;
      case "check_refused":
        return outcome.reason;
      case "trim_refused":
        return outcome.reason;
      case "sequence_refused":
        return outcome.reason;
      default:
        return outcome.code;
    }
  }

  settle(outcome: PublishOutcome): void {
    this.outcomes.push(outcome);
    this.onSettle?.(outcome);
  }

  onAdmitted(): void {
    this.admissions++;
  }
}

/** A pipeline with small waits, its counters, and a budget of one connection. */
export function newPipeline(settings: Partial<PipelineSettings> = {}): {
  pipeline: PublishPipeline;
  counters: PublishCounters;
  budget: ConnectionBudget;
} {
  const counters = new PublishCounters();
  const pipeline = new PublishPipeline({
    executors: 4,
    queueDepth: 512,
    inflightBytes: 64 * 1024 * 1024,
    connectionInflightBytes: 16 * 1024 * 1024,
    ingressWait: false,
    queueWaitMs: 2000,
    ackWaitMs: 2000,
    ...settings,
  }, counters);
  return { pipeline, counters, budget: pipeline.createBudget() };
}

/** Makes `shard` refuse appends until the returned subscriber is read or unsubscribed. */
export function blockShard(shard: StreamShard): Subscriber {
  const subscriber = subscribed(shard, "latest", { policy: "block", capacityEnvelopes: 1 });
  shard.append([batchOf("blocker")]);
  return subscriber;
}

export function results(jobs: readonly TestPublish[]): string[] {
  return jobs.map(({ result }) => result);
}
