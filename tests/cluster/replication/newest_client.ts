// Connects a test client that speaks the newest Felix protocol (0.8) to one broker of a cluster.

import { BaselineClient } from "../../conformance/baseline_client.ts";
import { poll } from "../../support/poll.ts";
import type { ClusterBroker } from "./cluster_broker.ts";
import type { ReplicatedCluster } from "./replicated_cluster.ts";

/** Connects; fails if the broker lacks a baseline capability. */
export async function connectNewest(
  cluster: ReplicatedCluster,
  { address }: ClusterBroker,
  stream?: string,
): Promise<BaselineClient> {
  const { access } = cluster;
  const port = Number(address.split(":")[1]);
  const [ca, token] = [await Deno.readTextFile(access.caFile), await cluster.clientToken()];
  return await BaselineClient.connect({ ...access, port, ca, token }, stream);
}

/** Waits until a broker has learned that record headers are enabled. */
export async function takesHeaders(cluster: ReplicatedCluster, broker: ClusterBroker) {
  await poll(async () => {
    await using client = await connectNewest(cluster, broker);
    return client.welcome["server_flags_ext"] === 1;
  }, { what: `headers on ${broker.id}` });
}
