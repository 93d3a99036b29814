// Felix as a contender: one control plane and three brokers, with a stream of three replicas and a
// stream of one. Failure detection is relaxed so that a busy machine causes no failover. Brokers
// poll the control plane at the default rate, since that counts as the leader's work.

import { ReplicatedCluster } from "../../cluster/replication/replicated_cluster.ts";
import type { Contender } from "./contender.ts";

const TIMEOUT_MS = "60000";
const LONG_TIMEOUTS = {
  controlPlane: {
    FELIX_NODE_EXPIRY_TIMEOUT_MS: TIMEOUT_MS,
    FELIX_NODE_REGRANT_MARGIN_MS: "15000",
    FELIX_NODE_HEARTBEAT_INTERVAL_MS: "5000",
  },
  brokers: {
    FELIX_CONTROLPLANE_SYNC_INTERVAL_MS: "2000",
    FELIX_KEEPALIVE_MS: "2000",
    FELIX_INTERNAL_REQUEST_TIMEOUT_MS: "10000",
    FELIX_LEADER_SUSPECT_AFTER_MS: "0",
    FELIX_PUBLISH_QUORUM_TIMEOUT_MS: TIMEOUT_MS,
    FELIX_MAX_IDLE_TIMEOUT_MS: TIMEOUT_MS,
    FELIX_PEER_PARTITION_FILE: "",
    FELIX_STORAGE_FAULT_FILE: "",
  },
};

/** Starts the cluster and returns its contenders; `resources` stops it. */
export async function startFelix(
  transport: "quic" | "tcp",
  resources: AsyncDisposableStack,
): Promise<Contender[]> {
  const brokers = { ...LONG_TIMEOUTS.brokers, FELIX_INTERNAL_TRANSPORT: transport };
  const settings = { ...LONG_TIMEOUTS, brokers };
  const cluster = resources.use(await ReplicatedCluster.start({ settings }));
  const streams = [
    { name: "felix", stream: "copied", copies: 3, durability: "fsynced by two brokers of three" },
    { name: "felix, one copy", stream: "alone", copies: 1, durability: "fsynced by the broker" },
  ];
  const contenders: Contender[] = [];
  for (const { name, stream, copies, durability } of streams) {
    await cluster.createStream(stream, 1, copies);
    contenders.push({
      name,
      durability,
      load: "load/felix_load.ts",
      async target() {
        const { access: { tenant, namespace, caFile } } = cluster;
        const [hostname, port] = (await cluster.leaderOf(stream)).address.split(":");
        const token = await cluster.clientToken();
        return {
          hostname: hostname!,
          port: Number(port),
          caFile,
          token,
          tenant,
          namespace,
          stream,
        };
      },
      leader: async () => (await cluster.leaderOf(stream)).pid,
    });
  }
  return contenders;
}
