// Ends a move: hands a shard whose writes are stopped (fenced) to its next leader
// (spec/controlplane.md §9.6 `cut_over`, spec/replication.md §12.1). At most one member changes, so
// every majority of the new set intersects every majority of the old.

import type { ReplicaReport, ShardAssignment } from "../../model/records.ts";
import { furthest } from "../choose.ts";
import { assign, type Decision, WAITING, waiting } from "../decision.ts";
import { isHalted, learnerOf, members } from "../evidence.ts";
import { fillOf } from "../machine_loads.ts";
import type { Pass } from "../pass.ts";
import type { Shard } from "../shard.ts";

/**
 * The replica to drop when a move adds a new one: the replica on the new one's machine, else a
 * departing leader, else a lost or draining one, else a last resort, else the least useful.
 */
function leavingMember(
  { fleet }: Pass,
  shard: Shard,
  current: ShardAssignment,
  newcomer: string,
): string {
  const old = members(current);
  const sibling = fleet.onMachineOf(newcomer, old);
  if (sibling !== undefined) return sibling;
  const isLive = (id: string) => fleet.availability(shard, id) === "live" && !isHalted(shard, id);
  if (!isLive(current.leader)) return current.leader;
  const lost = old.find((id) => fleet.availability(shard, id) !== "draining" && !isLive(id)) ??
    old.find((id) => !isLive(id)) ?? old.find((id) => fleet.isLastResort(id));
  if (lost !== undefined) return lost;
  const ranked = old.map((id) => ({
    id,
    spread: fleet.spread([newcomer, ...old.filter((other) => other !== id)]),
    fill: fillOf(fleet.loads.of(id)),
    score: fleet.score(shard, id),
  }));
  ranked.sort((a, b) => b.spread - a.spread || b.fill - a.fill || (a.score < b.score ? -1 : 1));
  return ranked[0]!.id;
}

/** Followers of a durable shard once it is led by `leader`, who may be new to it. */
export function followersUnder(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  leader: string,
): string[] {
  const old = members(current);
  const leaving = old.includes(leader) ? leader : leavingMember(pass, shard, current, leader);
  return old.filter((id) => id !== leaving);
}

/** Chooses the next leader of a shard whose leader has stopped and replicated all records. */
export function planCutOver(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  drained: ReplicaReport,
): Decision {
  const learner = learnerOf(current);
  const availability = (id: string) => pass.fleet.availability(shard, id);
  const inSync = current.replicas.filter((id) =>
    drained.caught_up.includes(id) && availability(id) === "live" && !isHalted(shard, id)
  );
  const { successor } = current;
  const leader = successor !== undefined && inSync.includes(successor)
    ? successor
    : furthest(pass.fleet, shard, inSync.filter((id) => id !== learner)) ?? current.leader;
  if (leader === current.leader && availability(leader) === "leaving") {
    return waiting(WAITING.leaderStopping);
  }
  const followers = followersUnder(pass, shard, current, leader);
  // If the move only shifts a follower between two workers of a machine, keep the current leader.
  const stays = current.move_reason === "replace" && followers.includes(current.leader) &&
    availability(current.leader) === "live" && !isHalted(shard, current.leader);
  const next = stays ? current.leader : leader;
  const assignment = assign(shard.key, current.generation, next, [leader, ...followers]);
  return { action: "cut_over", assignment };
}
