// Metric families for inter-broker traffic and replication (spec/replication.md §18).

import { PeerCounters } from "../peers/mod.ts";
import { ReplicationCounters } from "../replication/mod.ts";
import type { FollowerStatus, LeadPhase } from "../replication/mod.ts";
import { counter, gauge, labelled } from "@felix/service";
import type { Family } from "@felix/service";

export interface ReplicationReadings extends Pick<ReplicationCounters, "shipped" | "replicated"> {
  /** Lag and halted count of the followers of the shards that this broker leads. */
  readonly followers: FollowerStatus;
  /** Writes with an unknown outcome, by reason. */
  readonly failed: Readonly<Record<string, number>>;
  /** Reads of `Quorum` caches, by what confirmed the leadership. */
  readonly cacheReads: Readonly<Record<string, number>>;
  /** Shards that this broker has started to serve as leader. */
  readonly opened: number;
  /** Shards assigned to this broker as leader, by phase. */
  readonly phases: Readonly<Record<LeadPhase, number>>;
  /** Follower replicas that this broker is rebuilding. */
  readonly rebuilding: number;
  /** This broker's unhealthy replicas, by reason. */
  readonly unhealthy: Readonly<Record<string, number>>;
}

export interface PeerReadings {
  readonly counters: PeerCounters;
  /** Replication metrics; `null` if the broker holds no replicas. */
  readonly replication: ReplicationReadings | null;
}

/** All-zero counters, for a broker without peer connections. */
const NOTHING = new PeerCounters();
const NO_REPLICAS: ReplicationReadings = {
  ...new ReplicationCounters(),
  followers: { lagRecords: 0, halted: 0 },
  failed: { timed_out: 0, not_leading: 0 },
  cacheReads: { lease: 0, round: 0 },
  opened: 0,
  phases: { opening: 0, fencing: 0, active: 0, draining: 0, failed: 0 },
  rebuilding: 0,
  unhealthy: { damaged: 0, storage_error: 0, unverified: 0 },
};

/** Builds the inter-broker families; `read` returns `null` while there is no peer listener. */
export function peerFamilies(read: () => PeerReadings | null): Family[] {
  const counters = () => read()?.counters ?? NOTHING;
  return [
    gauge(
      "felix_broker_peer_connections",
      "Open connections to and from other brokers",
      () => counters().dialled + counters().inbound,
    ),
    gauge(
      "felix_broker_peer_tcp_connections",
      "Open connections to and from other brokers that use TCP",
      () => counters().overTcp,
    ),
    labelled(
      "felix_broker_peer_connect_attempts_total",
      "Attempts to connect to other brokers",
      "outcome",
      () => Object.entries(counters().attempts),
    ),
    labelled(
      "felix_broker_peer_requests_total",
      "Requests to other brokers",
      "outcome",
      () => Object.entries(counters().requests),
    ),
    counter(
      "felix_broker_peer_requests_shed_total",
      "Requests to other brokers that were shed at the in-flight limit",
      () => counters().requests.shed,
    ),
    labelled(
      "felix_broker_forwards_total",
      "Client requests forwarded to the shard's leader",
      "outcome",
      () => Object.entries(counters().forwards),
    ),
    counter(
      "felix_broker_forward_retries_total",
      "Retries of forwarded requests",
      () => counters().forwardRetries,
    ),
    labelled(
      "felix_broker_peer_served_total",
      "Requests received from other brokers",
      "outcome",
      () => Object.entries(counters().served),
    ),
    labelled(
      "felix_broker_peer_inbound_rejected_total",
      "Connections from other brokers that were rejected",
      "reason",
      () => Object.entries(counters().rejected),
    ),
    ...replicationFamilies(() => read()?.replication ?? NO_REPLICAS),
  ];
}

function replicationFamilies(replication: () => ReplicationReadings): Family[] {
  return [
    labelled(
      "felix_broker_replication_shipped_total",
      "Replication requests sent to followers, by response",
      "outcome",
      () => Object.entries(replication().shipped),
    ),
    labelled(
      "felix_broker_replicated_total",
      "Replication requests received from leaders, by outcome",
      "outcome",
      () => Object.entries(replication().replicated),
    ),
    labelled(
      "felix_broker_promotions_opened_total",
      "Replicated shards that this broker started to serve as leader",
      "path",
      () => [["fenced", replication().opened]],
    ),
    labelled(
      "felix_broker_publish_quorum_failed_total",
      "Publish writes not confirmed by a quorum; their outcome is unknown",
      "reason",
      () => Object.entries(replication().failed),
    ),
    labelled(
      "felix_broker_cache_quorum_reads_total",
      "Reads of replicated caches, by whether a lease or a round to the followers confirmed them",
      "path",
      () => Object.entries(replication().cacheReads),
    ),
    gauge(
      "felix_broker_replication_lag_records",
      "Lag in records of the slowest follower of this broker's shards",
      () => replication().followers.lagRecords,
    ),
    gauge(
      "felix_broker_replication_halted",
      "Followers of this broker's shards whose replication has halted",
      () => replication().followers.halted,
    ),
    gauge(
      "felix_broker_replication_rebuilding",
      "Followers of this broker's shards that are being rebuilt",
      () => replication().rebuilding,
    ),
    labelled(
      "felix_broker_replicas_unhealthy",
      "Replicas on this broker that are damaged, cannot use their disk or may lack records",
      "reason",
      () => Object.entries(replication().unhealthy),
      "gauge",
    ),
    labelled(
      "felix_broker_shard_phase",
      "Replicated shards assigned to this broker as leader, by phase",
      "phase",
      () => Object.entries(replication().phases),
      "gauge",
    ),
  ];
}
