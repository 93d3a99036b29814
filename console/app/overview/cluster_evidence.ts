// Fetches the overview's data from the control plane: the problems (findings) that `felix cluster
// status` reports or, if those are unavailable, the node and shard listings.

import type { AdminClient } from "@felix/client/admin";
import type { Evidence } from "./findings.ts";

/** Fetches the problems that the control plane reports, or else its node and shard listings. */
export async function clusterEvidence(
  admin: AdminClient,
): Promise<Pick<Evidence, "reported" | "nodes" | "shards">> {
  try {
    return { reported: await admin.findings(), nodes: [], shards: [] };
  } catch (error) {
    const { status } = error as { status?: number };
    if (status !== 404 && status !== 503) throw error;
  }
  const [nodes, { items: shards }] = await Promise.all([
    Array.fromAsync(admin.nodes.list()),
    admin.placement.replication({ onlyLacking: true }),
  ]);
  return { nodes, shards };
}
