// Metadata queries: shard counts, owners and brokers. Each goes to the entry broker on its own
// stream, and only if the broker advertises the feature (spec/wire.md §4.3).

import { GROUP_LIST, readGroupListAnswer } from "@felix/wire";
import type {
  GroupListAnswer,
  KafkaEndsInfoMessage,
  KafkaEndsMessage,
  KafkaGroupPageMessage,
  LimitsViewMessage,
  Message,
  QueuePageMessage,
  ShardOwnersViewMessage,
} from "@felix/wire";
import { NotFoundError, ProtocolError, UnsupportedError } from "../errors/classes.ts";
import { howToCreate } from "../errors/broker_failure.ts";
import { serves } from "../config/features.ts";
import type { FeatureName } from "../config/features.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import type { Broker } from "../connection/broker.ts";
import { oneShot } from "../connection/one_shot.ts";
import type { AckDurability, BrokerInfo, ShardOwner, StreamRouting } from "../types.ts";

/** Responses that carry a request id. */
type Numbered = Extract<
  Message,
  {
    type:
      | "stream_shards_view"
      | "cache_shards_view"
      | "shard_owners_view"
      | "deno.limits_view"
      | "shard_inspect_info"
      | "subscriptions_list_info"
      | "deno.broker_stats_info"
      | "deno.queue_page"
      | "deno.kafka_group_page"
      | "deno.kafka_ends_info"
      | "extension";
  }
>;

export class Queries {
  readonly #core: ClientCore;
  readonly #brokers: BrokerSet;

  constructor(core: ClientCore, brokers: BrokerSet) {
    this.#core = core;
    this.#brokers = brokers;
  }

  /** Whether the entry (bootstrap) broker supports `feature`; false before the first connection. */
  canAsk(feature: FeatureName): boolean {
    const with_ = this.#brokers.entry.negotiated;
    return with_ !== null && serves(with_, feature);
  }

  /** A stream's shard count and key mapping. @throws {NotFoundError} when it is unknown */
  async streamRouting(
    namespace: string,
    stream: string,
    operation = "routing",
  ): Promise<StreamRouting> {
    const context = { operation, resource: `${namespace}/${stream}` };
    const { shards, routing } = await this.ask("streamShards", "stream_shards_view", context, {
      type: "stream_shards",
      ...this.#names(namespace),
      stream,
    });
    if (shards === 0) throw notFound("stream", context);
    return { shards, mapping: routing === "jump_hash" ? "jumpHash" : "modulo" };
  }

  /** The durability that a stream's acks guarantee. @throws {NotFoundError} when it is unknown */
  async ackDurability(namespace: string, stream: string): Promise<AckDurability> {
    const context = { operation: "ackDurability", resource: `${namespace}/${stream}` };
    const answer = await this.ask("ackDurability", "stream_shards_view", context, {
      type: "stream_shards",
      ...this.#names(namespace),
      stream,
    });
    if (answer.ack_durability === undefined) throw notFound("stream", context);
    const { ack_at: ackAt, copies, fsync = null } = answer.ack_durability;
    return { ackAt, copies, fsync: fsync === "on_commit" ? "onCommit" : fsync };
  }

  /** A cache's shard count. @throws {NotFoundError} when it is unknown */
  async cacheShards(namespace: string, cache: string): Promise<number> {
    const context = { operation: "cache.shards", resource: `${namespace}/${cache}` };
    const { shards } = await this.ask("cacheShards", "cache_shards_view", context, {
      type: "cache_shards",
      ...this.#names(namespace),
      cache,
    });
    if (shards === 0) throw notFound("cache", context);
    return shards;
  }

  /** The limits of a stream or cache; `null` if the broker does not report them. */
  async limits(
    kind: "stream" | "cache",
    namespace: string,
    name: string,
  ): Promise<LimitsViewMessage | null> {
    const context = { operation: "limits", resource: `${namespace}/${name}` };
    const request = { type: "deno.limits", ...this.#names(namespace), name, kind } as const;
    try {
      return await this.ask("unsupported", "deno.limits_view", context, request);
    } catch (error) {
      if (error instanceof UnsupportedError) return null;
      throw error;
    }
  }

  /** Owners of all shards; empty when the resource is unknown. */
  async shardOwners(
    kind: "stream" | "cache",
    namespace: string,
    name: string,
    broker?: Broker,
  ): Promise<ShardOwner[]> {
    const context = { operation: "shardOwners", resource: `${namespace}/${name}` };
    const { owners } = await this.ask("shardOwners", "shard_owners_view", context, {
      type: "shard_owners",
      ...this.#names(namespace),
      name,
      kind,
    }, broker);
    return owners.map(shardOwner);
  }

  /** Fetches from `broker` one page of a stream's groups, starting after the name `after`. */
  async groups(
    broker: Broker,
    namespace: string,
    stream: string,
    after: string,
  ): Promise<GroupListAnswer> {
    const context = { operation: "groups", resource: `${namespace}/${stream}` };
    const { request_id, ...names } = this.#names(namespace);
    // Send the request without a feature check: brokers do not advertise extensions such as this
    // one.
    const { body } = await this.ask("unsupported", "extension", context, {
      type: "extension",
      name: GROUP_LIST,
      request_id,
      body: { ...names, stream, with_shards: true, ...(after === "" ? {} : { after }) },
    }, broker);
    try {
      return readGroupListAnswer(body);
    } catch (cause) {
      throw new ProtocolError({ message: String(cause), ...context, cause });
    }
  }

  /** A page of the queues of a namespace on the shards that `broker` leads. */
  queues(broker: Broker, namespace: string, after: string): Promise<QueuePageMessage> {
    const context = { operation: "queues", resource: namespace };
    const request = { type: "deno.queue_list", ...this.#names(namespace), after } as const;
    return this.ask("unsupported", "deno.queue_page", context, request, broker);
  }

  /** A page of the Kafka groups that `broker` coordinates. */
  kafkaGroups(
    broker: Broker,
    namespace: string,
    topic: string | undefined,
    after: string,
  ): Promise<KafkaGroupPageMessage> {
    const context = { operation: "kafkaGroups", resource: namespace };
    const fields = { ...this.#names(namespace), ...topic !== undefined && { topic }, after };
    const request = { type: "deno.kafka_groups", ...fields } as const;
    return this.ask("unsupported", "deno.kafka_group_page", context, request, broker);
  }

  /** The end offsets of the partitions of `topics` that `broker` leads. */
  kafkaEnds(
    broker: Broker,
    namespace: string,
    topics: KafkaEndsMessage["topics"],
  ): Promise<KafkaEndsInfoMessage> {
    const context = { operation: "kafkaGroups", resource: namespace };
    const request = { type: "deno.kafka_ends", ...this.#names(namespace), topics } as const;
    return this.ask("unsupported", "deno.kafka_ends_info", context, request, broker);
  }

  /** The cluster's brokers, as `broker` reports them. */
  async topology(broker: Broker): Promise<BrokerInfo[]> {
    const context = { operation: "topology", resource: undefined };
    const link = await broker.anyLink();
    const { message } = await oneShot(link, { type: "topology" }, context, false);
    if (message.type !== "topology_view") throw unexpected(context, message);
    return message.brokers.map(({ node_id, addr }) => ({ nodeId: node_id, addr }));
  }

  /** The tenant, the namespace and a new request id, which every query carries. */
  #names(namespace: string): { tenant_id: string; namespace: string; request_id: bigint } {
    const request_id = BigInt(this.#core.nextRequestId());
    return { tenant_id: this.#core.settings.tenant, namespace, request_id };
  }

  /**
   * Sends a query to `target`, or to the entry broker, and expects a response of `type`. @throws
   * {UnsupportedError}
   */
  async ask<Type extends Numbered["type"]>(
    feature: FeatureName,
    type: Type,
    context: { operation: string; resource: string },
    request: Message & { readonly request_id?: bigint },
    target?: Broker,
  ): Promise<Extract<Numbered, { type: Type }>> {
    const broker = target ?? await this.#brokers.reach();
    const link = await broker.anyLink();
    if (broker.negotiated === null || !serves(broker.negotiated, feature)) {
      throw new UnsupportedError({
        message: `${broker.address.text} does not serve ${feature}`,
        ...context,
        broker: broker.address.text,
        feature,
      });
    }
    const { message } = await oneShot(link, request, context, false);
    if (message.type !== type) throw unexpected(context, message);
    const answer = message as Extract<Numbered, { type: Type }>;
    const { request_id: got = request.request_id } = answer;
    if (got === request.request_id) return answer;
    const text = `answer to request ${got}, not ${request.request_id}`;
    throw new ProtocolError({ message: text, ...context });
  }
}

function unexpected(context: { operation: string }, answer: Message): ProtocolError {
  return new ProtocolError({ message: `unexpected answer ${answer.type}`, ...context });
}

/**
 * Builds a `NotFoundError` that is retryable, because the broker's metadata may be lagging
 * (spec/client.md §12.5).
 */
function notFound(
  kind: "stream" | "cache",
  context: { readonly operation: string; readonly resource: string },
): NotFoundError {
  // A broker gives the same answer for a name that the token may not see.
  const causes = `${kind} not found: ${context.resource}, or the token has no permission for it`;
  const message = causes + howToCreate(kind, context.resource);
  return new NotFoundError({ message, ...context, retryable: true });
}

function shardOwner(owner: ShardOwnersViewMessage["owners"][number]): ShardOwner {
  return {
    shard: owner.shard,
    nodeId: owner.node_id ?? "",
    addr: owner.addr ?? null,
    generation: owner.generation,
  };
}
