// Topology and shard queries (spec/wire.md §4.3). A standalone broker owns every shard. A stream or
// cache on which the client has no permission is reported as nonexistent.

import { isHiddenNamespace } from "@felix/service";
import { FEATURE_HI_ACK_DURABILITY } from "@felix/wire";
import type {
  CacheShardsMessage,
  LimitsMessage,
  LimitsViewMessage,
  Message,
  ShardOwnersMessage,
  StreamShardsMessage,
  TopologyMessage,
} from "@felix/wire";
import { objectPath } from "../../auth/object_path.ts";
import type { Grants } from "../../auth/grants.ts";
import { UNLIMITED } from "../../catalog/catalog_file.ts";
import { lacksRetention } from "../../catalog/served_shards.ts";
import { ackDurability } from "../streams/ack_durability.ts";
import type { BrokerContext } from "../context.ts";
import { offersHigh } from "../negotiation.ts";
import type { ClientInfo } from "../negotiation.ts";
import { listedRefusal, REFUSAL, type Refusal } from "../refusal.ts";

/** A query whose tenant the session has already checked. */
export type Query =
  | TopologyMessage
  | StreamShardsMessage
  | CacheShardsMessage
  | ShardOwnersMessage
  | LimitsMessage;

/**
 * The refusal for a query about a stream or cache that this broker does not serve, but must not
 * report as missing: its metadata is stale, or it could not open it. Otherwise `null`.
 */
export function queryRefusal(
  context: BrokerContext,
  { grants }: ClientInfo,
  query: Query,
): Refusal | null {
  if (query.type === "topology") return null;
  const [kind, name] = "kind" in query
    ? [query.kind, query.name]
    : query.type === "stream_shards"
    ? ["stream", query.stream] as const
    : ["cache", query.cache] as const;
  const names = [query.tenant_id, query.namespace, name] as const;
  if (find(context, grants, kind, ...names) !== undefined) return null;
  if (context.cluster?.isStale) return REFUSAL.staleCatalog;
  const isVisible = grants.sees(kind, objectPath(...names));
  return isVisible ? listedRefusal(context.catalog, kind, ...names) : null;
}

export function answerQuery(context: BrokerContext, client: ClientInfo, query: Query): Message {
  const { grants } = client;
  switch (query.type) {
    case "topology": {
      const addr = context.advertisedAddress;
      const alone = addr === null ? [] : [{ node_id: "standalone", addr }];
      const brokers = context.cluster?.brokers() ?? alone;
      return { type: "topology_view", brokers };
    }
    case "stream_shards": {
      const { tenant_id, namespace, stream, request_id } = query;
      const found = find(context, grants, "stream", tenant_id, namespace, stream);
      const shards = found?.shards ?? 0;
      const jump = found?.routing === "jump_hash" ? { routing: "jump_hash" as const } : {};
      const known = offersHigh(client, FEATURE_HI_ACK_DURABILITY) && found !== undefined
        ? context.catalog.streams.find(tenant_id, namespace, stream)
        : undefined;
      const acks = known ? { ack_durability: ackDurability(context, known.definition) } : {};
      return { type: "stream_shards_view", shards, request_id, ...jump, ...acks };
    }
    case "cache_shards": {
      const { tenant_id, namespace, cache, request_id } = query;
      const shards = find(context, grants, "cache", tenant_id, namespace, cache)?.shards ?? 0;
      return { type: "cache_shards_view", shards, request_id };
    }
    case "shard_owners": {
      const { tenant_id, namespace, name, kind, request_id } = query;
      const found = find(context, grants, kind, tenant_id, namespace, name);
      const owners = Array.from(
        { length: found?.shards ?? 0 },
        (_, shard) => ({
          shard,
          ...context.cluster?.ownerOf({ kind, tenant: tenant_id, namespace, name, shard }) ??
            { generation: 0n },
        }),
      );
      return { type: "shard_owners_view", owners, request_id };
    }
    case "deno.limits":
      return {
        type: "deno.limits_view",
        request_id: query.request_id,
        ...limitsOf(context, grants, query),
      };
  }
}

function limitsOf(
  context: BrokerContext,
  grants: Grants,
  { kind, tenant_id: tenant, namespace, name }: LimitsMessage,
): Omit<LimitsViewMessage, "type" | "request_id"> {
  const { streams, caches, shards } = context.catalog;
  const unknown = { as_created: false, lacks_retention: false };
  if (find(context, grants, kind, tenant, namespace, name) === undefined) return unknown;
  if (kind === "cache") {
    const { isAsCreated = false, maxBytes } = caches.find(tenant, namespace, name) ?? {};
    return { ...unknown, as_created: isAsCreated, ...maxBytes && { max_bytes: BigInt(maxBytes) } };
  }
  const policy = shards.policyOf({ tenant, namespace, name });
  const { maxAgeMicros, maxBytes } = policy.ownRetention ?? {};
  const isDurable = streams.find(tenant, namespace, name)?.definition.durable === true;
  const sent = (limit: number): bigint => BigInt(Math.min(Math.round(limit), UNLIMITED));
  return {
    as_created: policy.isAsCreated ?? false,
    lacks_retention: isDurable && lacksRetention(policy),
    ...maxAgeMicros && { max_age_seconds: sent(maxAgeMicros / 1_000_000) },
    ...maxBytes && { max_bytes: sent(maxBytes) },
  };
}

function find(
  { catalog: { streams, caches } }: BrokerContext,
  grants: Grants,
  kind: "stream" | "cache",
  tenant: string,
  namespace: string,
  name: string,
): { readonly shards: number; readonly routing?: string } | undefined {
  if (isHiddenNamespace(namespace)) return undefined;
  if (!grants.sees(kind, objectPath(tenant, namespace, name))) return undefined;
  const found = kind === "stream" ? streams : caches;
  return found.find(tenant, namespace, name)?.definition;
}
