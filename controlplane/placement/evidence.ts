// Interprets the last report of a shard's leader (spec/controlplane.md §8). Offsets count only if
// the report is fresh and of the assignment's generation; a reported halt does not expire.

import type { ReplicaReport, ShardAssignment } from "../model/records.ts";
import type { PlacementInput, PlacementPolicy } from "./input.ts";
import { keyText, type Shard } from "./shard.ts";

/** Samples of a leader's tail offset that are older than this are ignored. */
export const MAX_SAMPLE_AGE_MS = 30_000;
/** A replica may lack the writes of this long. A move stops writes until it has them. */
const NEAR_MS = 1000;

/** A shard with its leader's last report. */
export type Reported = Pick<Shard, "key" | "assignment" | "report">;

/** How long a report stays fresh, in milliseconds. */
export function reportLifetimeMs(policy: PlacementPolicy): number {
  return 2 * policy.expiryTimeoutMs + policy.heartbeatIntervalMs;
}

/** The shard leader's replica report, if it is recent and for the current generation. */
export function currentReport(
  input: PlacementInput,
  shard: Pick<Shard, "assignment" | "report">,
): ReplicaReport | undefined {
  const { assignment, report } = shard;
  if (report === undefined || report.generation !== assignment?.generation) return undefined;
  const ageMs = input.nowMillis - report.reported_at_millis;
  return ageMs <= reportLifetimeMs(input.policy) ? report : undefined;
}

/** Whether the leader reported that the replica on `id` has stopped replicating (halted). */
export function isHalted(shard: Shard, id: string): boolean {
  const { report } = shard;
  return report !== undefined && Object.hasOwn(report.halted, id) && !isRestart(report, id);
}

/** Whether the report shows that leader `id` restarted with its log, and needs a new generation. */
export function isRestart(report: ReplicaReport, id: string): boolean {
  const { leader_offset, halted, offsets } = report;
  return leader_offset === undefined && Object.hasOwn(halted, id) && Object.hasOwn(offsets, id);
}

/** Whether a replica stopped replicating in this generation, rather than in an earlier one. */
export function isHaltedNow(shard: Shard, id: string): boolean {
  const generation = isHalted(shard, id) ? shard.report!.halted[id]!.generation : -1;
  return generation >= (shard.assignment?.generation ?? 0);
}

/**
 * Whether a broker outside the replica set may receive a replica. One whose earlier replica stopped
 * replicating (halted) may be tried again `restoreAfterMs` after the last move began, because each
 * new generation compares the logs again.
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

/** Whether broker `by` reports that it cannot reach broker `id`. */
export function isSuspected({ suspects = {} }: PlacementInput, id: string, by: string): boolean {
  return Object.hasOwn(suspects, by) && suspects[by]!.includes(id);
}

/** Whether broker `by` has not reached broker `id` since its restart, whatever its reports show. */
export function isUnreached({ unreached }: PlacementInput, id: string, by: string): boolean {
  return unreached?.get(by)?.includes(id) ?? false;
}

/** Last known durable offset of a replica; -1 if none was ever reported. */
export function lastOffset(report: ReplicaReport | undefined, id: string): number {
  const offsets = report?.offsets ?? {};
  return Object.hasOwn(offsets, id) ? offsets[id]! : -1;
}

/** A replica's lag in records; `undefined` if unknown. */
export function lagOf(report: ReplicaReport, id: string): number | undefined {
  const offset = Object.hasOwn(report.offsets, id) ? report.offsets[id] : undefined;
  if (report.leader_offset === undefined || offset === undefined) return undefined;
  return Math.max(0, report.leader_offset - offset);
}

/** Records appended per second between the last two samples; `undefined` without two. */
export function writeRateOf(input: PlacementInput, shard: Reported): number | undefined {
  const tails = input.recentTails?.get(keyText(shard.key));
  if (tails === undefined || tails.older === tails.newer) return undefined;
  if (currentReport(input, shard) === undefined) return undefined;
  const { older, newer } = tails;
  if (input.nowMillis - newer.atMillis > MAX_SAMPLE_AGE_MS) return undefined;
  const elapsedMs = (newer.reportedAtMillis ?? 0) - (older.reportedAtMillis ?? 0);
  return elapsedMs > 0 ? Math.ceil(1000 * (newer.offset - older.offset) / elapsedMs) : 0;
}

/**
 * Whether a replica lags so little that it may vote or take over the shard. The limit grows with
 * the write rate, because a distant replica always lacks the writes of its last round trip.
 */
export function isNear(input: PlacementInput, shard: Reported, id: string): boolean {
  const report = currentReport(input, shard);
  if (report === undefined || Object.hasOwn(report.halted, id)) return false;
  const recentWrites = (writeRateOf(input, shard) ?? 0) * NEAR_MS / 1000;
  const maxLag = Math.max(input.policy.fenceMaxLagRecords, recentWrites);
  return report.caught_up.includes(id) || (lagOf(report, id) ?? Infinity) <= maxLag;
}

/** The broker whose new replica is still catching up and does not count toward the quorum yet. */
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

/** Whether a follower is being replaced by choice, so that the shard lacks nothing meanwhile. */
export function isRelocating({ joining, move_reason }: ShardAssignment): boolean {
  return joining !== undefined && (move_reason === "balance" || move_reason === "operator");
}
