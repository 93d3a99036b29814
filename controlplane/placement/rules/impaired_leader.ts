// Hands a durable shard over when its leader has an `Impairment` or is a last resort
// (spec/controlplane.md §9.6). Only a better broker takes it, so if all disks are full, shards stay
// in place and serve reads.

import type { ShardAssignment } from "../../model/records.ts";
import { furthest } from "../choose.ts";
import type { Decision } from "../decision.ts";
import { isHalted, isNear, isSuspected } from "../evidence.ts";
import type { Pass } from "../pass.ts";
import type { Shard } from "../shard.ts";
import { preferUnderShare } from "./balance.ts";
import { beginMove } from "./start_move.ts";

/** Moves the leadership to an in-sync follower. Nothing is copied, so no move limit applies. */
export function planImpairedLeader(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
): Decision | null {
  const { fleet, input } = pass;
  const { leader, replicas } = current;
  if (fleet.isFavoured(leader) || input.paused || input.movesLeaders === false) return null;
  if (fleet.outrunsSlowDisk(shard)) return null;
  const isBetter = (id: string): boolean =>
    fleet.isHealthy(leader) ? fleet.isFavoured(id) : fleet.isHealthy(id);
  const followers = replicas.filter((id) =>
    fleet.availability(shard, id) === "live" && isBetter(id) && !isHalted(shard, id) &&
    !isSuspected(input, id, leader) && isNear(input, shard, id)
  );
  const successor = furthest(fleet, shard, preferUnderShare(pass, shard, followers));
  return successor === undefined ? null : beginMove(pass, shard, current, successor, "drain");
}
