// The metric families of a broker that is a member of a cluster (spec/controlplane.md §14).

import { counter, gauge, labelled } from "@felix/service";
import type { Family } from "@felix/service";
import { peerFamilies } from "./peer_families.ts";
import type { PeerReadings } from "./peer_families.ts";

/** The counters and gauge callbacks of a cluster member. */
export interface ClusterMetrics {
  heartbeats: number;
  readonly heartbeatFailures: { rejected: number; unavailable: number };
  /** Renewals of the broker's own token. */
  readonly refreshes: { ok: number; rejected: number; unavailable: number };
  /** Reloads of a token file that was replaced externally. */
  readonly rotations: { ok: number; rejected: number };
  /** Seconds until the broker's own token expires; -1 if it has no expiry. */
  readonly credentialExpiresInSeconds: () => number;
  /** Whether the broker's membership lease is valid. */
  readonly isMember: () => boolean;
  /** Milliseconds since the last accepted heartbeat was sent. */
  readonly heartbeatAgeMs: () => number;
  /** Number of shards assigned to any broker. */
  readonly assignments: () => number;
  /** Number of shards assigned to this broker whose records are in another data directory. */
  readonly refused: () => number;
  /** How far the wall clock is ahead of the cluster; 0 while within tolerance. */
  readonly clockOffsetMs: () => number;
  readonly isClockWrong: () => boolean;
  /** Inter-broker metrics; `null` without a peer listener. */
  readonly peers: () => PeerReadings | null;
}

export function clusterFamilies(metrics: ClusterMetrics): Family[] {
  return [
    counter(
      "felix_broker_heartbeats_total",
      "Heartbeats that the control plane answered",
      () => metrics.heartbeats,
    ),
    labelled(
      "felix_broker_heartbeat_failures_total",
      "Heartbeats that were rejected or got no response",
      "kind",
      () => Object.entries(metrics.heartbeatFailures),
    ),
    gauge(
      "felix_broker_membership_live",
      "1 while the last heartbeat is fresh",
      () => Number(metrics.isMember()),
    ),
    gauge(
      "felix_broker_heartbeat_age_seconds",
      "Seconds since the last accepted heartbeat was sent, or since the start",
      () => metrics.heartbeatAgeMs() / 1000,
    ),
    gauge(
      "felix_broker_credential_expires_in_seconds",
      "Seconds until the control plane token expires; -1: never",
      metrics.credentialExpiresInSeconds,
    ),
    labelled(
      "felix_broker_credential_refreshes_total",
      "Refreshes of the control plane token",
      "outcome",
      () => Object.entries(metrics.refreshes),
    ),
    labelled(
      "felix_broker_credential_rotations_total",
      "Reloads of a replaced control plane token file",
      "outcome",
      () => Object.entries(metrics.rotations),
    ),
    gauge("felix_broker_shard_assignments", "Shards assigned to a broker", metrics.assignments),
    gauge(
      "felix_broker_shards_refused",
      "Shards of this broker whose records are in another data directory",
      metrics.refused,
    ),
    gauge(
      "felix_clock_offset_seconds",
      "How far the wall clock is ahead of the cluster; 0 within 5 seconds",
      () => metrics.clockOffsetMs() / 1000,
    ),
    gauge(
      "felix_broker_clock_wrong",
      "1 while the broker leads no shards and fires no timers because of its clock",
      () => Number(metrics.isClockWrong()),
    ),
    ...peerFamilies(metrics.peers),
  ];
}
