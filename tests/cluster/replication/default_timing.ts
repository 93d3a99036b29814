// Longer timeouts to use in place of the short ones with which test clusters detect failures.

import type { ClusterSettings } from "./replicated_cluster.ts";

/** The production defaults, for benchmarks. */
export const DEFAULT_TIMING: ClusterSettings = {
  controlPlane: {
    FELIX_NODE_HEARTBEAT_INTERVAL_MS: "5000",
    FELIX_NODE_EXPIRY_TIMEOUT_MS: "15000",
    FELIX_NODE_REGRANT_MARGIN_MS: "3750",
    FELIX_NODE_EXPIRY_SWEEP_INTERVAL_MS: "2000",
    FELIX_SHARD_RECONCILE_INTERVAL_MS: "5000",
  },
  brokers: {
    FELIX_CONTROLPLANE_SYNC_INTERVAL_MS: "2000",
    FELIX_INTERNAL_REQUEST_TIMEOUT_MS: "5000",
    FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS: "2000",
    FELIX_KEEPALIVE_MS: "2000",
    FELIX_LEADER_SUSPECT_AFTER_MS: "2000",
    FELIX_MAX_IDLE_TIMEOUT_MS: "6000",
    FELIX_PUBLISH_QUORUM_TIMEOUT_MS: "5000",
    FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: "25000",
    FELIX_PEER_PARTITION_FILE: "",
    FELIX_STORAGE_FAULT_FILE: "",
  },
};

/** For tests in which no call may fail: a busy machine must not look like a fault. */
export const LONG_TIMEOUTS: ClusterSettings = {
  controlPlane: {
    FELIX_NODE_EXPIRY_TIMEOUT_MS: "8000",
    FELIX_NODE_REGRANT_MARGIN_MS: "2000",
    FELIX_SHARD_MOVE_TIMEOUT_MS: "120000",
    FELIX_SHARD_RESTORE_STALL_MS: "60000",
  },
  brokers: {
    FELIX_INTERNAL_REQUEST_TIMEOUT_MS: "15000",
    FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS: "2000",
    FELIX_LEADER_SUSPECT_AFTER_MS: "5000",
    FELIX_PUBLISH_QUORUM_TIMEOUT_MS: "10000",
    FELIX_SHARD_MOVE_HOLD_MS: "8000",
    FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: "25000",
  },
};
