// The timeouts of test clusters (spec/cluster-tests.md §2.1).

import type { ConnectOptions } from "@felix/client";
import { TEST_TRANSPORT } from "../../support/test_transport.ts";

/** Extra environment variables of a cluster. */
export interface ClusterSettings {
  readonly controlPlane?: Readonly<Record<string, string>>;
  readonly brokers?: Readonly<Record<string, string>>;
}

/** The timeouts of a cluster's servers and clients. */
export interface Timing extends Required<ClusterSettings> {
  readonly clients: Partial<ConnectOptions>;
}

const TIMING_OF_CONTROL_PLANE = {
  FELIX_NODE_HEARTBEAT_INTERVAL_MS: "400",
  FELIX_NODE_EXPIRY_TIMEOUT_MS: "2000",
  FELIX_NODE_REGRANT_MARGIN_MS: "500",
  FELIX_NODE_EXPIRY_SWEEP_INTERVAL_MS: "200",
  FELIX_SHARD_RECONCILE_INTERVAL_MS: "500",
  FELIX_SHARD_MOVE_TIMEOUT_MS: "20000",
  FELIX_SHARD_RESTORE_AFTER_MS: "3000",
  FELIX_SHARD_RESTORE_STALL_MS: "4000",
};

const TIMING_OF_BROKERS = {
  FELIX_CONTROLPLANE_SYNC_INTERVAL_MS: "500",
  FELIX_INTERNAL_REQUEST_TIMEOUT_MS: "1500",
  FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS: "700",
  FELIX_INTERNAL_RECONNECT_MAX_MS: "500",
  FELIX_LEADER_SUSPECT_AFTER_MS: "1000",
  FELIX_PUBLISH_QUORUM_TIMEOUT_MS: "2500",
  FELIX_MAX_IDLE_TIMEOUT_MS: "3000",
  FELIX_KEEPALIVE_MS: "800",
  FELIX_GROUP_VISIBILITY_TIMEOUT_MS: "1500",
  FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: "5000",
  // Allow many attempts, so that redeliveries after broker failures never dead-letter a record.
  FELIX_GROUP_MAX_ATTEMPTS: "1000",
};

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
    FELIX_SHARD_MOVE_HOLD_MS: "2000",
    FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: "25000",
    FELIX_PEER_PARTITION_FILE: "",
    FELIX_STORAGE_FAULT_FILE: "",
  },
};

/** With these, a busy machine does not look like a fault. */
export const LONG_TIMEOUTS: ClusterSettings = {
  controlPlane: {
    FELIX_NODE_EXPIRY_TIMEOUT_MS: "8000",
    FELIX_NODE_REGRANT_MARGIN_MS: "2000",
    FELIX_SHARD_MOVE_TIMEOUT_MS: "120000",
    FELIX_SHARD_RESTORE_STALL_MS: "60000",
  },
  brokers: {
    FELIX_INTERNAL_REQUEST_TIMEOUT_MS: "15000",
    FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS: "8000",
    FELIX_MAX_IDLE_TIMEOUT_MS: "30000",
    FELIX_LEADER_SUSPECT_AFTER_MS: "5000",
    FELIX_PUBLISH_QUORUM_TIMEOUT_MS: "10000",
    FELIX_SHARD_MOVE_HOLD_MS: "8000",
    FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: "25000",
  },
};

/** Clients keep reconnecting until the call times out. */
const CLIENTS = { transport: TEST_TRANSPORT, reconnect: { attempts: 1000, maxBackoffMs: 200 } };

/** The timings that a test cluster can have. */
export const TIMINGS: Readonly<Record<"short" | "generous" | "production", Timing>> = {
  short: {
    controlPlane: TIMING_OF_CONTROL_PLANE,
    brokers: TIMING_OF_BROKERS,
    clients: { ...CLIENTS, idleTimeoutMs: 3000, keepAliveMs: 800 },
  },
  generous: {
    controlPlane: { ...TIMING_OF_CONTROL_PLANE, ...LONG_TIMEOUTS.controlPlane },
    brokers: { ...TIMING_OF_BROKERS, ...LONG_TIMEOUTS.brokers },
    clients: CLIENTS,
  },
  // Restores the node expiry, which `LocalControlPlane` overrides.
  production: { controlPlane: { FELIX_NODE_EXPIRY_TIMEOUT_MS: "15000" }, brokers: {}, clients: {} },
};
