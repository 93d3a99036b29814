// Placement of in-memory shards (spec/controlplane.md §9.5, item 4). One write moves such a shard,
// but loses its records. It is therefore moved only off a departing broker, or for balance within
// the move limit.

import type { ShardAssignment } from "../../model/records.ts";
import { improvesBalance, isOverShare, queueMove } from "./balance.ts";
import { newcomers } from "./change_set.ts";
import { chooseFollowers, chooseLeader, hasCapacity, preferred } from "../choose.ts";
import { assign, type Decision, revise, WAITING, waiting } from "../decision.ts";
import { placeFirst } from "./first_placement.ts";
import { type Pass, startOrWait } from "../pass.ts";
import type { Shard } from "../shard.ts";

/** Builds the assignment that moves an in-memory shard to `leader` in one step, without copying. */
export function handOver(
  { fleet }: Pass,
  shard: Shard,
  current: ShardAssignment,
  leader: string,
): ShardAssignment {
  const old = [current.leader, ...current.replicas];
  const live = old.filter((id) => id !== leader && fleet.availability(shard, id) === "live");
  const followers = chooseFollowers(fleet, shard, leader, shard.owner.factor - 1, live);
  return assign(shard.key, current.generation, leader, followers);
}

/** Moves the shard off a last resort, if a better broker can lead it. */
function planRelief(pass: Pass, shard: Shard, current: ShardAssignment): Decision | null {
  const { fleet, input } = pass;
  if (input.paused || !fleet.isLastResort(current.leader)) return null;
  const leader = chooseLeader(fleet, shard);
  if (leader === undefined || !fleet.isFavoured(leader.id)) return null;
  return { action: "place", assignment: handOver(pass, shard, current, leader.id) };
}

function planBalance(pass: Pass, shard: Shard, current: ShardAssignment): Decision | null {
  const { fleet } = pass;
  if (!isOverShare(pass, current.leader)) return null;
  const isMember = (id: string) => current.replicas.includes(id);
  const destination = preferred(
    fleet,
    shard,
    fleet.eligible(shard).filter((broker) =>
      (isMember(broker.id) || hasCapacity(broker)) &&
      improvesBalance(pass, shard, current.leader, broker.id)
    ),
  );
  if (destination === undefined) return null;
  const assignment = handOver(pass, shard, current, destination.id);
  const decision = startOrWait(pass, { action: "place", assignment });
  if (decision.assignment === undefined) queueMove(pass, current.leader, destination.id);
  return decision;
}

/** Replaces an in-memory shard's lost followers at once, since they hold no data. */
function planFollowers(pass: Pass, shard: Shard, current: ShardAssignment): Decision | null {
  const { fleet, input } = pass;
  const wanted = shard.owner.factor - 1;
  const relieved = current.replicas.find((id) =>
    fleet.isLastResort(id) && newcomers(pass, shard, current).some((it) => fleet.isFavoured(it.id))
  );
  const live = current.replicas.filter((id) =>
    id !== relieved && fleet.availability(shard, id) === "live"
  );
  if (input.paused || (live.length === wanted && current.replicas.length === wanted)) return null;
  const followers = chooseFollowers(fleet, shard, current.leader, wanted, live);
  const isSame = followers.length === current.replicas.length &&
    followers.every((id) => current.replicas.includes(id));
  return isSame ? null : { action: "place", assignment: revise(current, followers, "assigning") };
}

/** Decides the next action for an in-memory shard that is already placed. */
export function planInMemory(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
): Decision | null {
  const availability = pass.fleet.availability(shard, current.leader);
  if (availability === "live") {
    return planRelief(pass, shard, current) ?? planBalance(pass, shard, current) ??
      planFollowers(pass, shard, current);
  }
  if (availability !== "draining") return placeFirst(pass, shard);
  if (pass.input.paused) return waiting(WAITING.paused);
  const decision = placeFirst(pass, shard);
  return decision.assignment === undefined ? waiting(WAITING.noDestination) : decision;
}
