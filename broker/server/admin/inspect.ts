// Operator requests about a broker, its shards and its subscriptions (spec/wire.md §4.11). They are
// read-only, cover all tenants, and are never forwarded.

import type {
  BrokerStatsMessage,
  Message,
  ShardInspectMessage,
  ShardView,
  SubscriptionsListMessage,
} from "@felix/wire";
import { brokerStats } from "./broker_stats.ts";
import type { NamedShard } from "../cluster_view.ts";
import type { BrokerContext } from "../context.ts";
import { notServed } from "../redirect.ts";
import { listSubscriptions } from "../streams/list_subscriptions.ts";
import type { ClientInfo } from "../negotiation.ts";
import { notInCatalog, REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";

const FORBIDDEN: Refusal = {
  code: "forbidden",
  message: "forbidden: inspection needs the permission node.view:cluster:*",
};

/** What the local catalog knows about a shard. */
interface Listed {
  readonly shards: number;
  /** The log's offsets and size; `null` if the shard is not served. */
  readonly ends: Pick<ShardView, "tail" | "committed" | "oldest" | "stored_bytes"> | null;
  /** The error that stopped writes to the shard's log; `null` if none. */
  readonly failure: Error | null;
}

/** Handles a request for broker statistics, a shard's status or the list of subscriptions. */
export function inspect(
  context: BrokerContext,
  client: ClientInfo,
  request: BrokerStatsMessage | ShardInspectMessage | SubscriptionsListMessage,
): Message | Refusal {
  if (client.grants.viewsCluster !== true) return FORBIDDEN;
  if (request.type === "deno.broker_stats") return brokerStats(context, request);
  if (request.type === "subscriptions_list") return listSubscriptions(context, request);
  const { kind, tenant_id: tenant, namespace, name, shard, request_id } = request;
  const named = { kind, tenant, namespace, name, shard };
  const listed = find(context, named);
  if (listed === null) {
    return notInCatalog(context, kind, tenant, namespace, name);
  }
  if (shard >= listed.shards) return REFUSAL.shardRange;
  return { type: "shard_inspect_info", view: viewOf(context, named, listed), request_id };
}

function find({ catalog }: BrokerContext, named: NamedShard): Listed | null {
  const { kind, tenant, namespace, name, shard: index } = named;
  if (kind === "cache") {
    const cache = catalog.caches.find(tenant, namespace, name);
    if (cache === undefined) return null;
    const ends = cache.elsewhere.has(index) ? null : {};
    return { shards: cache.definition.shards, ends, failure: null };
  }
  const stream = catalog.streams.find(tenant, namespace, name);
  if (stream === undefined) return null;
  const { shards } = stream.definition;
  const shard = stream.shards[index];
  if (shard?.active !== true) return { shards, ends: null, failure: null };
  const { log, tail } = shard;
  const ends = {
    tail: BigInt(log?.tail ?? tail),
    committed: BigInt(tail),
    ...log && { oldest: BigInt(log.base), stored_bytes: BigInt(log.storedBytes) },
  };
  return { shards, ends, failure: log?.failure ?? null };
}

function viewOf(context: BrokerContext, named: NamedShard, listed: Listed): ShardView {
  const { cluster } = context;
  const { shards, ends, failure } = listed;
  const known = { node_id: cluster?.nodeId ?? "", shards, replicas: [], ...ends };
  const view = cluster?.inspect?.(named) ?? {};
  // If the cluster metadata gives a reason for not serving the shard, report that: it is the cause
  // of whatever the catalog shows.
  if (view.reason !== undefined || cluster?.serves(named) === false) {
    const elsewhere = { role: "none", phase: "unassigned", reason: "not_assigned_here" };
    return { ...known, ...elsewhere, ...view, serving: false };
  }
  const led = { ...known, ...view, role: "leader" };
  if (ends !== null && failure === null) return { ...led, phase: "active", serving: true };
  const detail = failure?.message ?? notServed(context, named).message;
  return { ...led, phase: "failed", serving: false, reason: "failed", detail };
}
