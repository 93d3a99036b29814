// The order in which shards get capacity and move slots (spec/controlplane.md §9.3): moving or
// leaderless shards, then under-replicated ones, then the rest. Shards whose last move was
// abandoned go last.

import { leaderCapacity } from "./choose.ts";
import { isHalted } from "./evidence.ts";
import { isMoving, type Pass } from "./pass.ts";
import { isOverShare } from "./rules/balance.ts";
import type { Shard } from "./shard.ts";

function urgency({ fleet }: Pass, shard: Shard): number {
  const { assignment, owner } = shard;
  if (assignment === undefined) return 2;
  const isLive = (id: string) => fleet.availability(shard, id) === "live";
  if (isMoving(assignment) || !isLive(assignment.leader)) return 0;
  const isWhole = assignment.replicas.length >= owner.factor - 1 &&
    assignment.replicas.every((id) => isLive(id) && !isHalted(shard, id));
  return isWhole ? 2 : 1;
}

/**
 * How many more of this stream's shards the shard's leader leads than its share; 0 unless it also
 * leads too many overall. Moving such shards first balances each stream along with the totals.
 */
function excessOf(pass: Pass, shard: Shard): number {
  const leader = shard.assignment?.leader;
  if (leader === undefined || !isOverShare(pass, leader)) return 0;
  return Math.max(0, -leaderCapacity(pass.fleet, shard, leader).worker);
}

/** The shards of a pass in the order of their urgency. */
export function planningOrder(pass: Pass): Shard[] {
  const ranked = pass.shards.map((shard) => {
    const { assignment } = shard;
    const wasGivenUp = assignment !== undefined && !isMoving(assignment) &&
      assignment.move_started_at_millis !== undefined;
    return {
      shard,
      rank: urgency(pass, shard) + (wasGivenUp ? 3 : 0),
      started: wasGivenUp ? assignment.move_started_at_millis! : 0,
      excess: excessOf(pass, shard),
    };
  });
  // The sort is stable, so ties stay in key order.
  return ranked.sort((a, b) => a.rank - b.rank || a.started - b.started || b.excess - a.excess).map(
    ({ shard }) => shard,
  );
}
