// Decides when a durable shard's replica set is "settled" and may change: once a majority holds
// every record that the leader had at the start of its generation. Two changes without settling in
// between can leave an acknowledged record on only one broker. Raft has the same rule for
// single-server changes: first commit an entry of the current term.

import type { ReplicaReport, ShardAssignment } from "../model/records.ts";
import { learnerOf, members } from "./evidence.ts";
import type { Pass } from "./pass.ts";
import type { Shard } from "./shard.ts";

/** Whether a majority of the voters, counting the leader, has all records below `offset`. */
function isHeld(report: ReplicaReport, assignment: ShardAssignment, offset: number): boolean {
  const voters = members(assignment);
  const holders = voters.filter((id) =>
    id !== assignment.leader && Object.hasOwn(report.offsets, id) && report.offsets[id]! >= offset
  );
  return holders.length >= Math.floor(voters.length / 2);
}

/**
 * Sets `settled` in `report`: a majority has the leader's records from before this generation. It
 * stays set for the generation, or a set of two replicas could not be repaired after losing one.
 */
export function noteSettled(
  held: ReplicaReport | undefined,
  report: ReplicaReport,
  assignment: ShardAssignment,
): ReplicaReport {
  const earlier = held?.generation === report.generation ? held : undefined;
  const settling_offset = earlier?.settling_offset ?? report.leader_offset;
  if (settling_offset === undefined) return report;
  const settled = earlier?.settled || held?.settled_next === report.generation ||
    isHeld(report, assignment, settling_offset);
  return { ...report, settling_offset, settled };
}

/**
 * Carries the permission to change the replica set (the report's `settled` flag) over to the new
 * assignment `after`, if its voters are the same. Otherwise a set of two replicas that has lost one
 * could never be changed again.
 */
export function carrySettled(
  held: ReplicaReport,
  before: ShardAssignment,
  after: ShardAssignment,
): ReplicaReport {
  const isSame = members(before).toSorted().join() === members(after).toSorted().join();
  const isSettled = held.generation === before.generation
    ? held.settled === true
    : held.settled_next === before.generation;
  return isSame && isSettled ? { ...held, settled_next: after.generation } : held;
}

/** Whether the replica set may change: a majority has all records of earlier generations. */
export function isSettled({ owner, assignment, report }: Shard): boolean {
  if (!owner.durable || assignment === undefined || members(assignment).length === 1) return true;
  if (report?.settled_next === assignment.generation) return true;
  if (report?.generation !== assignment.generation) return false;
  return report.settled ?? isHeld(report, assignment, report.leader_offset ?? Infinity);
}

/**
 * Whether replica `id` may be dropped without replacement. If an even number remain, `id` may be
 * the only follower with the newest records, so it stays until a majority of the rest is serving.
 */
export function canDrop(
  { fleet }: Pass,
  shard: Shard,
  current: ShardAssignment,
  id: string,
): boolean {
  if (learnerOf(current) === id) return true;
  const rest = members(current).filter((other) => other !== id);
  if (rest.length % 2 === 1) return true;
  const serving = rest.filter((other) =>
    ["live", "draining"].includes(fleet.availability(shard, other))
  );
  return serving.length > rest.length / 2;
}
