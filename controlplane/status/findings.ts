// Computes all findings for a cluster (spec/controlplane.md §7.9). Pure. Rule: if there is no
// critical finding, warning, `few_machines` or `few_replicas`, any one machine may safely be
// stopped. The CLI, the metrics and the console all show this list.

import { offeredCommand } from "@felix/wire/internal";
import type { NodeHealth } from "../model/node_schemas.ts";
import type { Cache, ShardKey, Stream } from "../model/records.ts";
import type { PlacementInput } from "../placement/input.ts";
import { listReplication, type ReplicationItem } from "../placement/listings.ts";
import { type Finding, listed, type Observation, SEVERITIES } from "./finding.ts";
import { brokerFindings, type Group, memberFindings } from "./machine_findings.ts";
import { shardFindings } from "./shard_findings.ts";

const URGENCY = Object.keys(SEVERITIES);
const GIB = 1024 ** 3;
const HOUR_MS = 3_600_000;

/** A move that placement gave up because its destination stopped copying. */
export interface DroppedMove {
  readonly key: ShardKey;
  readonly atMillis: number;
}

/** The control plane leader's view of the cluster, from which findings are derived. */
export interface Evidence {
  readonly input: PlacementInput;
  /** Each broker's last health report, by id. */
  readonly health: ReadonlyMap<string, NodeHealth | undefined>;
  /** The Raft group; `null` if the control plane runs without Raft. */
  readonly group: Group | null;
  /** Default features that every broker supports but that are not enabled yet. */
  readonly pendingFeatures: readonly string[];
  readonly droppedMoves?: readonly DroppedMove[];
  /** The age of the last complete backup, if there has been one. */
  readonly backupAgeMs?: number | undefined;
}

/** All findings, the most urgent first. Pass `shards` if they have been listed already. */
export function findingsOf(
  { input, health, group, pendingFeatures, backupAgeMs, droppedMoves = [] }: Evidence,
  shards: readonly ReplicationItem[] = listReplication(input).items,
): Finding[] {
  return [
    ...memberFindings(group),
    ...brokerFindings(input, health),
    ...shardFindings(input, shards),
    ...consistencyFindings(input),
    ...restoreFindings(input),
    ...moveFindings(droppedMoves, input.nowMillis),
    ...compactFindings(health),
    ...backupFindings(backupAgeMs),
    ...pendingFeatures.map((feature): Observation => ({
      code: "feature_not_finalized",
      problem: `every broker supports the feature ${feature}, but it is off`,
      advice: "once you will not downgrade, felix feature finalize --all ends the upgrade " +
        "permanently; for this feature alone",
      command: offeredCommand(["feature", "finalize", feature]),
    })),
  ].map((found) => ({ ...found, severity: SEVERITIES[found.code] }))
    .sort((one, other) => URGENCY.indexOf(one.code) - URGENCY.indexOf(other.code));
}

function moveFindings(dropped: readonly DroppedMove[], nowMillis: number): Observation[] {
  const names = dropped.filter(({ atMillis }) => nowMillis - atMillis < HOUR_MS)
    .map(({ key }) => `${key.tenant_id}/${key.namespace}/${key.stream}/${key.shard}`);
  if (names.length === 0) return [];
  return [{
    code: "move_dropped",
    problem: `moves stalled or lost a broker in the last hour, and were dropped: ${listed(names)}`,
    advice: "check the disks and links of their destinations, and repeat a move that you " +
      "requested; to see those that placement is trying again",
    command: "felix placement moves",
  }];
}

function compactFindings(health: Evidence["health"]): Observation[] {
  const parts = [...health.values()].flatMap((each) => each?.compact_streams ?? []);
  const large = Array.from(Map.groupBy(parts, ({ stream }) => stream), ([stream, same]) => (
    { stream, bytes: same.reduce((sum, { bytes }) => sum + bytes, 0) }
  )).filter(({ bytes }) => bytes > GIB).sort((one, other) => other.bytes - one.bytes);
  if (large.length === 0) return [];
  const names = large.map(({ stream, bytes }) => `${stream} (${(bytes / GIB).toFixed(1)} GiB)`);
  return [{
    code: "compact_stream_large",
    problem: `compact streams keep every record, and these have passed 1 GiB: ${listed(names)}`,
    advice: "plan disk space for their growth, or move their latest values to a new stream",
  }];
}

function backupFindings(ageMs: number | undefined): Observation[] {
  if (ageMs === undefined) return [];
  const minutes = Math.floor(ageMs / 60_000);
  const hours = Math.floor(ageMs / HOUR_MS);
  const age = hours >= 48
    ? `${Math.floor(hours / 24)} days`
    : hours >= 2
    ? `${hours} hours`
    : `${minutes} min`;
  return [{
    code: "last_backup",
    problem: `the last complete backup began ${age} ago`,
    advice: "if a newer one is due, check the job that runs felix backup create",
  }];
}

function nameOf(owner: Stream | Cache): string {
  return `${owner.tenant_id}/${owner.namespace}/${"cache" in owner ? owner.cache : owner.stream}`;
}

function consistencyFindings({ streams, caches }: PlacementInput): Observation[] {
  const names = [...streams.filter(({ durable }) => durable), ...caches]
    .filter((owner) => owner.replication_factor > 1 && owner.consistency === "Leader")
    .map(nameOf);
  if (names.length === 0) return [];
  return [{
    code: "leader_consistency",
    problem: `with leader consistency, a failover can lose acknowledged writes: ${listed(names)}`,
    advice: "unless you chose that, run felix stream update NAME --namespace NAMESPACE " +
      "--consistency quorum, or the same with cache update; felix stream list and " +
      "felix cache list show each consistency",
  }];
}

function restoreFindings({ streams, caches }: PlacementInput): Observation[] {
  const names = [...streams, ...caches].filter(({ restoring }) => restoring).map(nameOf);
  if (names.length === 0) return [];
  return [{
    code: "restore_unfinished",
    problem: `not served until their restore has finished: ${listed(names)}`,
    advice: "if the restore was interrupted, repeat it with the same arguments, or delete them",
  }];
}
