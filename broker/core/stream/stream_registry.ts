// The streams of one broker and their shards. A definition never changes while its stream exists:
// registering it again returns the same stream, and a different one under its name is refused. Each
// shard has a small integer handle, and a counter (generation) that changes when the handle is
// reused.

import type { SegmentLog } from "@felix/storage";
import { CoreError, invariant } from "../core_error.ts";
import type { EncodeStats } from "./envelope.ts";
import type { Committer } from "../committer.ts";
import { checkScope, checkShards, scopeKey } from "../scope.ts";
import { RecentMemory } from "./recent_envelopes.ts";
import type { RegisteredStream, StreamDefinition } from "./stream_definition.ts";
import { StreamShard } from "./stream_shard.ts";
import type { ShardOptions } from "./stream_shard.ts";
import type { DeliveryCounters } from "./subscriber.ts";

/** A registered stream. */
export class Stream implements RegisteredStream {
  readonly shards: StreamShard[] = [];
  /** `false` once removed: nothing is appended any more. */
  active = true;

  /** Made by `StreamRegistry.register`. */
  constructor(readonly definition: StreamDefinition) {}
}

/** Bounds and counters of a registry; every member has a default. */
export interface StreamRegistryOptions {
  /** Maximum recent records that a shard holds in memory (1024). */
  readonly ringRecords?: number;
  /** Maximum bytes that a shard holds in memory (8 MiB). */
  readonly ringBytes?: number;
  /** Maximum bytes of recent records that all durable shards hold together (unlimited). */
  readonly memoryBytes?: number;
  readonly encodeStats?: EncodeStats;
  readonly deliveryCounters?: DeliveryCounters;
}

/** The streams that one broker serves. */
export class StreamRegistry {
  readonly #options: ShardOptions;
  readonly #streams = new Map<string, Stream>();
  readonly #freeHandles: number[] = [];
  /** For each shard slot number (handle), a counter that changes when another shard reuses it. */
  readonly #generations: number[] = [];

  constructor(options: StreamRegistryOptions = {}) {
    this.#options = {
      ringRecords: options.ringRecords ?? 1024,
      ringBytes: options.ringBytes ?? 8 * 1024 * 1024,
      recentMemory: new RecentMemory(options.memoryBytes),
      encodeStats: options.encodeStats ?? { encodes: 0, shares: 0 },
      deliveryCounters: options.deliveryCounters ?? noDeliveries(),
    };
  }

  /** The memory that the shards' recent records take. */
  get memory(): RecentMemory {
    return this.#options.recentMemory;
  }

  /**
   * Registers a stream, or returns the existing one with the same definition. `logs`: the open logs
   * of a durable stream's shards, by index. `serves`: which shards are served here.
   * @throws {CoreError} `invalid_definition`, `durable_not_available`, or `definition_changed` if a
   * stream of this name has another shard count, routing or durability
   */
  register(
    definition: StreamDefinition,
    logs: readonly (SegmentLog | null)[] = [],
    serves: (shard: number) => boolean = () => true,
  ): Stream {
    checkScope(definition.tenant, definition.namespace, definition.stream);
    checkShards(definition.shards);
    const key = scopeKey(definition.tenant, definition.namespace, definition.stream);
    const known = this.#streams.get(key);
    if (known !== undefined) {
      checkUnchanged(known.definition, definition);
      return known;
    }
    const stream = new Stream({ ...definition });
    const served = Array.from({ length: definition.shards }, (_, index) => serves(index));
    if (definition.durable && served.some((isServed, at) => isServed && !logs[at])) {
      const message = `stream ${nameOf(definition)} is durable; this broker has no durable storage`;
      throw new CoreError("durable_not_available", message);
    }
    served.forEach((isServed, index) => {
      const shard = this.#shard(stream, index, logs[index] ?? null);
      shard.served = isServed;
      stream.shards.push(shard);
    });
    this.#streams.set(key, stream);
    return stream;
  }

  /**
   * Removes a stream and returns it; `undefined` if there is none. Its queued publishes are
   * refused. Its subscribers keep their queues until they are unsubscribed.
   */
  remove(tenant: string, namespace: string, stream: string): Stream | undefined {
    const key = scopeKey(tenant, namespace, stream);
    const removed = this.#streams.get(key);
    if (removed === undefined) return undefined;
    this.#streams.delete(key);
    removed.active = false;
    for (const shard of removed.shards) {
      this.#freeHandles.push(shard.handle);
      shard.drop();
    }
    return removed;
  }

  /** Stops serving a shard that moves to another broker. Its queued publishes are refused. */
  leave(shard: StreamShard): void {
    shard.served = false;
    shard.drop();
  }

  /**
   * Starts serving a shard that moved to this broker, and returns a new object that replaces the
   * inactive one (`left`). The shard starts with its log's records, or empty if it is in memory.
   * Pass a `committer` if it is replicated.
   */
  take(left: StreamShard, log: SegmentLog | null, committer: Committer | null = log): StreamShard {
    const { index, handle, stream: { definition: { tenant, namespace, stream: name } } } = left;
    const stream = this.find(tenant, namespace, name)!;
    invariant(!left.served && stream.shards[index] === left, "B7: a shard is served once");
    this.#freeHandles.push(handle);
    stream.shards[index] = this.#shard(stream, index, log, committer);
    return stream.shards[index];
  }

  find(tenant: string, namespace: string, stream: string): Stream | undefined {
    return this.#streams.get(scopeKey(tenant, namespace, stream));
  }

  /** Every stream, in order of registration. */
  list(): Stream[] {
    return [...this.#streams.values()];
  }

  #shard(
    stream: Stream,
    index: number,
    log: SegmentLog | null,
    committer: Committer | null = log,
  ): StreamShard {
    const handle = this.#freeHandles.pop() ?? this.#generations.length;
    const generation = (this.#generations[handle] ?? 0) + 1;
    invariant(handle <= this.#generations.length, "B7: handles are dense");
    this.#generations[handle] = generation;
    return new StreamShard(stream, index, handle, generation, this.#options, log, committer);
  }
}

export function noDeliveries(): DeliveryCounters {
  return { dropped: 0, dropOldEmulated: 0, enqueued: 0, dequeued: 0, queueLength: 0 };
}

function checkUnchanged(known: StreamDefinition, wanted: StreamDefinition): void {
  const { durable, shards, routing } = wanted;
  if (known.durable === durable && known.shards === shards && known.routing === routing) return;
  const message =
    `stream ${nameOf(known)} exists with a different shard count, routing or durability; remove ` +
    "it first";
  throw new CoreError("definition_changed", message);
}

function nameOf(definition: StreamDefinition): string {
  return `${definition.tenant}/${definition.namespace}/${definition.stream}`;
}
