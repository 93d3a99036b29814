// What the overview asks the control plane. Rule: it shows the findings that `felix cluster status`
// shows, and reads the listings only if the control plane cannot give those.

import type { AdminClient } from "@felix/client/admin";
import type { Evidence } from "./findings.ts";

/** The control plane's part of the evidence. */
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
