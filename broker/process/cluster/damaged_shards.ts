// Shards whose only copy is damaged. No replica speaks for them, so the control plane would take
// them for sound. Rule: it is told for as long as this process lives; a repair needs another one.

import type { LogStore } from "@felix/storage";
import { reportOfLost } from "../../replication/mod.ts";
import type { ReportedShard } from "../../replication/mod.ts";
import type { ClusterMap } from "../../cluster/metadata/cluster_map.ts";

/** What is to be said of those that this broker is to serve. */
export function damagedShards(map: ClusterMap, store: LogStore): ReportedShard[] {
  if (store.damagedLogs === 0) return [];
  return [...map.assignments.values()].flatMap((assignment) => {
    const { kind, tenant_id: tenant, namespace, stream: name, shard, leader } = assignment;
    const named = { kind, tenant, namespace, name, shard };
    const only = leader === map.nodeId && !map.copies?.has(named) ? map.replicasOf(named) : null;
    const isDamaged = only !== null && store.isDamaged(`${kind}s`, only.shard);
    return isDamaged ? [{ kind, report: reportOfLost(only) }] : [];
  });
}
