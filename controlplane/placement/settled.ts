// When a durable shard's replica set may change. Rule: only once a majority of the present set
// holds everything that its leader opened with. Two changes without that in between can leave a
// record that was acknowledged on one broker alone (the rule of Raft's single-server changes: an
// entry of the own term first).

import type { ReplicaReport, ShardAssignment } from "../model/records.ts";
import { learnerOf, members } from "./evidence.ts";
import type { Pass } from "./pass.ts";
import type { Shard } from "./shard.ts";

/** Whether enough followers hold the records below `offset` for a majority with the leader. */
function isHeld(report: ReplicaReport, assignment: ShardAssignment, offset: number): boolean {
  const voters = members(assignment);
  const holders = voters.filter((id) =>
    id !== assignment.leader && Object.hasOwn(report.offsets, id) && report.offsets[id]! >= offset
  );
  return holders.length >= Math.floor(voters.length / 2);
}

/**
 * A report as it is to be kept: with what earlier ones of its generation have proved. Without this
 * a set of two could not be mended after one of them is lost.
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
 * The held report once `after` has been written over `before`. Where the same copies count nothing
 * is proved again: with half of a set of two lost, nothing could be.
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

/** Whether the set of a shard may change. */
export function isSettled({ owner, assignment, report }: Shard): boolean {
  if (!owner.durable || assignment === undefined || members(assignment).length === 1) return true;
  if (report?.settled_next === assignment.generation) return true;
  if (report?.generation !== assignment.generation) return false;
  return report.settled ?? isHeld(report, assignment, report.leader_offset ?? Infinity);
}

/**
 * Whether a copy may go without another in its place. Beside an even set a joining copy may be the
 * only one but the leader's with the newest records: it stays until the others can take them.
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
    ["live", "draining"].includes(fleet.standing(shard, other))
  );
  return serving.length > rest.length / 2;
}
