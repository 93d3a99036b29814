// Reports a broker's traffic and health (spec/wire.md §4.11). The figures are sums over all
// tenants, so the caller must have checked the `node.view` permission.

import type { BrokerStatsInfoMessage, BrokerStatsMessage } from "@felix/wire";
import type { BrokerContext } from "../context.ts";

export function brokerStats(
  context: BrokerContext,
  { request_id, with_connections }: BrokerStatsMessage,
): BrokerStatsInfoMessage {
  const { tenants, groups, cache, connections } = context.metrics;
  const rows = [...tenants.entries()].map(([, row]) => row);
  const { version, memoryBytes, ...health } = context.health();
  const { fullWrites = 0, failedLogs = 0, damagedLogs = 0, disk, certificate } = health;
  return {
    type: "deno.broker_stats_info",
    request_id,
    node_id: context.cluster?.nodeId ?? "",
    uptime_ms: BigInt(Math.floor(context.nowMs())),
    published: BigInt(rows.reduce((sum, row) => sum + row.publishedMessages, 0)),
    delivered: BigInt(rows.reduce((sum, row) => sum + row.deliveredMessages, 0)),
    acknowledged: BigInt(groups.settled.ack),
    cache_requests: BigInt(
      cache.puts + cache.gets + cache.deletes + cache.counterAdds + cache.counterGets,
    ),
    full_writes: BigInt(fullWrites),
    failed_logs: failedLogs,
    damaged_logs: damagedLogs,
    ...disk && { disk_bytes: disk.bytes, disk_free_bytes: disk.freeBytes },
    ...certificate && {
      certificate_listener: certificate.listener,
      certificate_expires_at_ms: BigInt(certificate.endMs),
    },
    ...version !== undefined && { version },
    ...memoryBytes !== undefined && { memory_bytes: BigInt(memoryBytes) },
    connection_count: connections.open,
    ...with_connections && { connections: context.connections() },
  };
}
