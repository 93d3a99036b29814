// Merges a leader's report into the stored one (spec/controlplane.md §8). A halted replica stays
// marked until a report shows progress, even across replica set changes. Otherwise it could be
// chosen again before its leader reports.

import type { HaltedCopy, ReplicaReport, ShardAssignment } from "../model/records.ts";
import { noteSettled } from "./settled.ts";

/**
 * Merges the new report `reported` into the stored report `held`. Ignores progress reported for the
 * brokers in `lost`, which returned without their data directory.
 */
export function keepReport(
  held: ReplicaReport | undefined,
  reported: ReplicaReport,
  assignment: ShardAssignment,
  lost: readonly string[] = [],
): ReplicaReport {
  const report = lost.reduce(withoutReportOf, reported);
  const halted: Record<string, HaltedCopy> = {};
  for (const [id, replica] of Object.entries(held?.halted ?? {})) {
    const isWell = report.caught_up.includes(id) || Object.hasOwn(report.offsets, id);
    if (!isWell) halted[id] = replica;
  }
  for (const [id, replica] of Object.entries(report.halted)) {
    halted[id] = { ...replica, since_millis: halted[id]?.since_millis ?? replica.since_millis };
  }
  return noteSettled(held, { ...report, halted }, assignment);
}

/** Removes a replica's offset and caught-up status from a report. */
function withoutReportOf(report: ReplicaReport, nodeId: string): ReplicaReport {
  const { [nodeId]: _, ...offsets } = report.offsets;
  return { ...report, caught_up: report.caught_up.filter((id) => id !== nodeId), offsets };
}

/**
 * Marks a broker's replica as lost, overriding the leader's report, because the broker registered
 * with a different volume.
 */
export function markLostReplica(
  held: ReplicaReport | undefined,
  assignment: ShardAssignment,
  nodeId: string,
  nowMillis: number,
): ReplicaReport {
  const { tenant_id, namespace, stream, shard, kind, generation } = assignment;
  const none: ReplicaReport = {
    key: { tenant_id, namespace, stream, shard, kind },
    generation,
    caught_up: [],
    offsets: {},
    drained: false,
    halted: {},
    // No leader has reported yet, so use time 0, which makes this empty report count as stale.
    reported_at_millis: 0,
  };
  const { halted, ...rest } = withoutReportOf(held ?? none, nodeId);
  const lost: HaltedCopy = { reason: "needs_bootstrap", generation, since_millis: nowMillis };
  return {
    ...rest,
    halted: { ...halted, [nodeId]: lost },
  };
}
