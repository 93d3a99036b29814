// What the last report of a shard's leader proves (spec/controlplane.md §8). Rule: a report speaks
// of positions only at the assignment's own generation and while it is fresh; that a copy halted it
// says for good.

import type { ReplicaReport, ShardAssignment } from "../model/records.ts";
import type { PlacementInput, PlacementPolicy } from "./input.ts";
import type { Shard } from "./shard.ts";

/** How long a report is believed, in milliseconds. */
export function reportLifetimeMs(policy: PlacementPolicy): number {
  return 2 * policy.expiryTimeoutMs + policy.heartbeatIntervalMs;
}

/** The report at the shard's generation, if it is fresh. */
export function currentReport(input: PlacementInput, shard: Shard): ReplicaReport | undefined {
  const { assignment, report } = shard;
  if (report === undefined || report.generation !== assignment?.generation) return undefined;
  const ageMs = input.nowMillis - report.reported_at_millis;
  return ageMs <= reportLifetimeMs(input.policy) ? report : undefined;
}

/** Whether the leader said that a copy cannot go on. */
export function isHalted(shard: Shard, id: string): boolean {
  const { report } = shard;
  return report !== undefined && Object.hasOwn(report.halted, id) && !isRestart(report, id);
}

/** Whether a report is that of a healthy leader which needs a new generation. */
export function isRestart(report: ReplicaReport, id: string): boolean {
  const { leader_offset, halted, offsets } = report;
  return leader_offset === undefined && Object.hasOwn(halted, id) && Object.hasOwn(offsets, id);
}

/**
 * Whether a copy halted in the assignment's own generation: a copy that was put back after its halt
 * carries the old word until it first reports.
 */
export function isHaltedNow(shard: Shard, id: string): boolean {
  const generation = isHalted(shard, id) ? shard.report!.halted[id]!.generation : -1;
  return generation >= (shard.assignment?.generation ?? 0);
}

/**
 * Whether a broker outside the set may be given a copy: one whose copy halted may again some time
 * after the last move, for every new generation begins with a new comparison.
 */
export function mayReceive(
  { input }: { readonly input: PlacementInput },
  shard: Shard,
  { generation, move_started_at_millis = -Infinity }: ShardAssignment,
  id: string,
): boolean {
  if (!isHalted(shard, id)) return true;
  const { restoreAfterMs } = input.policy;
  return restoreAfterMs > 0 && shard.report!.halted[id]!.generation < generation &&
    input.nowMillis - move_started_at_millis >= restoreAfterMs;
}

/** Whether broker `by` says that it cannot reach broker `id`. */
export function isSuspected({ suspects = {} }: PlacementInput, id: string, by: string): boolean {
  return Object.hasOwn(suspects, by) && suspects[by]!.includes(id);
}

/** Last known durable offset of a copy; -1 when none was ever reported. */
export function lastOffset(report: ReplicaReport | undefined, id: string): number {
  const offsets = report?.offsets ?? {};
  return Object.hasOwn(offsets, id) ? offsets[id]! : -1;
}

/** Records that a copy lacks; `undefined` when the report does not say. */
export function lagOf(report: ReplicaReport, id: string): number | undefined {
  const offset = Object.hasOwn(report.offsets, id) ? report.offsets[id] : undefined;
  if (report.leader_offset === undefined || offset === undefined) return undefined;
  return Math.max(0, report.leader_offset - offset);
}

/** Whether a copy is close enough to stop the shard for it. */
export function isNear(report: ReplicaReport | undefined, id: string, maxLag: number): boolean {
  if (report === undefined || Object.hasOwn(report.halted, id)) return false;
  return report.caught_up.includes(id) || (lagOf(report, id) ?? Infinity) <= maxLag;
}

/** The copy that counts for no majority yet: it was no member before its move or its joining. */
export function learnerOf(
  assignment: Omit<ShardAssignment, "generation">,
): string | undefined {
  const { joining, joining_is_learner, successor, successor_is_learner } = assignment;
  return joining_is_learner ? joining : successor_is_learner ? successor : undefined;
}

/** Leader and followers, without a learner. */
export function members(assignment: ShardAssignment): string[] {
  const learner = learnerOf(assignment);
  return [assignment.leader, ...assignment.replicas].filter((id) => id !== learner);
}
