// The sizes and write rates of shards and machines, which only a cluster's control plane knows.

import type { ReplicationReport } from "@felix/client/admin";
import { useScope } from "../scope.ts";
import { useQuery } from "../ui/query.ts";

/** The control plane's report; `undefined` while it loads, or if this user cannot get one. */
export function useUsage(): ReplicationReport | undefined {
  const scope = useScope();
  const mayView = scope.can(["node.view"]);
  const load = async () => {
    if (!mayView || !(await scope.client()).supports("topology")) return null;
    return await scope.admin.placement.replication();
  };
  return useQuery(load, [mayView]).data ?? undefined;
}
