// Reports unreplicated shards whose log is damaged, which the control plane would otherwise assume
// are healthy. They are reported for the life of the process; a repair requires a restart.

import type { LogStore } from "@felix/storage";
import { reportOfLost } from "../../replication/mod.ts";
import type { ReportedShard } from "../../replication/mod.ts";
import type { ClusterMap } from "../../cluster/metadata/cluster_map.ts";

/** Reports for the damaged, unreplicated shards that this broker leads. */
export function damagedShards(map: ClusterMap, store: LogStore): ReportedShard[] {
  if (store.damagedLogs === 0) return [];
  return [...map.assignments.values()].flatMap((assignment) => {
    const { kind, tenant_id: tenant, namespace, stream: name, shard, leader } = assignment;
    const named = { kind, tenant, namespace, name, shard };
    const only = leader === map.nodeId && !map.replicas?.has(named) ? map.replicasOf(named) : null;
    const isDamaged = only !== null && store.isDamaged(`${kind}s`, only.shard);
    return isDamaged ? [{ kind, report: reportOfLost(only) }] : [];
  });
}
