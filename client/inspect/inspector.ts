// Diagnostic queries (spec/wire.md §4.11). All pages of a query go to the same broker, because each
// broker has its own view.

import type {
  BrokerStatsInfoMessage,
  ConnectionEntry,
  ShardView,
  SubscriptionCursor,
  SubscriptionInfo,
} from "@felix/wire";
import { parseAddress } from "../internal/address.ts";
import { requireName } from "../internal/bytes.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import type { Queries } from "../routing/queries.ts";
import type {
  InspectedBroker,
  InspectedConnection,
  InspectedShard,
  InspectedSubscription,
  InspectOptions,
  Inspector,
} from "./inspect_types.ts";

/** Runs a call with its timeout and retries. */
type Guarded = <Result>(
  operation: string,
  resource: string | undefined,
  options: InspectOptions,
  run: () => Promise<Result>,
) => Promise<Result>;

const operation = "inspect";

export function inspectorOf(
  { core, brokers }: { readonly core: ClientCore; readonly brokers: BrokerSet },
  queries: Queries,
  guarded: Guarded,
): Inspector {
  const target = ({ broker }: InspectOptions) =>
    broker === undefined ? brokers.reach() : brokers.broker(parseAddress(broker));
  const numbered = () => ({ request_id: BigInt(core.nextRequestId()) });
  return {
    broker: (options = {}) =>
      guarded(operation, undefined, options, async () => {
        const context = { operation, resource: "broker" };
        const wanted = options.connections && { with_connections: true };
        const request = { type: "deno.broker_stats", ...wanted, ...numbered() } as const;
        const broker = await target(options);
        return brokerOf(
          await queries.ask("unsupported", "deno.broker_stats_info", context, request, broker),
        );
      }),
    shard: (kind, name, shard, options = {}) =>
      guarded(operation, name, options, async () => {
        const { tenant = core.settings.tenant, namespace = core.settings.namespace } = options;
        requireName(name, kind, operation);
        requireShard(shard);
        const context = { operation, resource: `${namespace}/${name}` };
        const names = { tenant_id: tenant, namespace, name, kind, shard };
        const request = { type: "shard_inspect", ...names, ...numbered() } as const;
        const broker = await target(options);
        const response = await queries.ask(
          "inspect",
          "shard_inspect_info",
          context,
          request,
          broker,
        );
        return shardOf(response.view);
      }),
    subscriptions: (options = {}) =>
      guarded(operation, options.stream, options, async () => {
        const { tenant: tenant_id, namespace, stream, shard, principal } = options;
        requireShard(shard ?? 0);
        const given = Object.entries({ tenant_id, namespace, stream, shard, principal })
          .filter(([, value]) => value !== undefined);
        const filter = { ...Object.fromEntries(given), dropping: options.dropping ?? false };
        const context = { operation, resource: "subscriptions" };
        const broker = await target(options);
        const all: InspectedSubscription[] = [];
        let cursor: SubscriptionCursor | undefined;
        do {
          const page = await queries.ask("inspect", "subscriptions_list_info", context, {
            type: "subscriptions_list",
            filter,
            limit: 1000,
            ...(cursor === undefined ? {} : { cursor }),
            ...numbered(),
          }, broker);
          all.push(...page.subscriptions.map(subscriptionOf));
          cursor = page.next_cursor;
        } while (cursor !== undefined);
        return all;
      }),
  };
}

function requireShard(shard: number): void {
  if (shard >>> 0 === shard) return;
  throw new InvalidArgumentError({ message: `${shard} is not a shard index`, operation });
}

function brokerOf(stats: BrokerStatsInfoMessage): InspectedBroker {
  const { disk_bytes: bytes, disk_free_bytes: freeBytes } = stats;
  const { certificate_listener: listener, certificate_expires_at_ms: expiresAtMs } = stats;
  return {
    nodeId: stats.node_id,
    uptimeMs: Number(stats.uptime_ms),
    published: Number(stats.published),
    delivered: Number(stats.delivered),
    acknowledged: Number(stats.acknowledged),
    cacheRequests: Number(stats.cache_requests),
    fullWrites: Number(stats.full_writes),
    failedLogs: stats.failed_logs,
    damagedLogs: stats.damaged_logs,
    disk: bytes === undefined || freeBytes === undefined
      ? null
      : { bytes: Number(bytes), freeBytes: Number(freeBytes) },
    certificate: listener === undefined || expiresAtMs === undefined
      ? null
      : { listener, expiresAt: new Date(Number(expiresAtMs)) },
    ...stats.version !== undefined && { version: stats.version },
    ...stats.memory_bytes !== undefined && { memoryBytes: Number(stats.memory_bytes) },
    ...stats.connection_count !== undefined && { connectionCount: stats.connection_count },
    ...stats.connections && { connections: stats.connections.map(connectionOf) },
  };
}

function connectionOf(entry: ConnectionEntry): InspectedConnection {
  const { peer: address, tenant_id: tenant, principal, subscriptions } = entry;
  const groups = entry.groups.map(({ idle_ms, ...names }) => ({
    ...names,
    idleMs: Number(idle_ms),
  }));
  return { address, tenant, principal, ageMs: Number(entry.age_ms), subscriptions, groups };
}

function shardOf(view: ShardView): InspectedShard {
  return {
    nodeId: view.node_id,
    shards: view.shards,
    role: view.role,
    phase: view.phase,
    serving: view.serving,
    reason: view.reason ?? null,
    detail: view.detail ?? null,
    leader: view.assignment?.leader ?? null,
    generation: view.generation ?? null,
    tail: view.tail ?? null,
    committed: view.committed ?? null,
    copies: view.replicas.map(({ node_id: nodeId, role, state, lag = null, halted = null }) => {
      return { nodeId, role, state, lag, halted };
    }),
    ...view.oldest !== undefined && { oldest: view.oldest },
    ...view.stored_bytes !== undefined && { storedBytes: Number(view.stored_bytes) },
  };
}

function subscriptionOf(response: SubscriptionInfo): InspectedSubscription {
  return {
    tenant: response.tenant_id,
    namespace: response.namespace,
    stream: response.stream,
    shard: response.shard,
    principal: response.principal ?? null,
    address: response.peer ?? null,
    policy: response.policy,
    depth: Number(response.depth),
    capacity: Number(response.capacity),
    dropped: response.dropped,
    position: response.position ?? null,
    tail: response.tail,
    ageMs: Number(response.age_ms),
  };
}
