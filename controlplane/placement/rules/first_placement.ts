// Places a shard that has no replicas: a new one, an in-memory one whose broker was lost, or an
// abandoned one (spec/controlplane.md §9.4). The replica set is as large as possible. A new
// `Quorum` shard may include brokers that are down, so that an outage does not shrink its quorum.

import { chooseFollowers, chooseLeader, hasCapacity } from "../choose.ts";
import { assign, type Decision, UNPLACEABLE, unplaceable } from "../decision.ts";
import type { Pass } from "../pass.ts";
import type { Shard } from "../shard.ts";

function whyNoPlace({ fleet }: Pass, shard: Shard): string {
  if (!fleet.hasEligible) return UNPLACEABLE.noNode;
  if (fleet.eligible(shard).length > 0) return UNPLACEABLE.allFull;
  const { region } = shard.owner;
  return fleet.reaches(region) ? UNPLACEABLE.noStorage : `no node in region ${region}`;
}

/** Chooses leader and followers as if the shard were new. */
export function placeFirst(pass: Pass, shard: Shard): Decision {
  const { fleet } = pass;
  const leader = chooseLeader(fleet, shard);
  if (leader === undefined) return unplaceable(whyNoPlace(pass, shard));
  const followers = chooseFollowers(fleet, shard, leader.id, shard.owner.factor - 1);
  const live = followers.length + 1;
  if (shard.owner.isQuorum && shard.assignment === undefined && live < shard.owner.factor) {
    const absent: string[] = [];
    for (const { id } of fleet.absent(shard).filter(hasCapacity)) {
      const set = [leader.id, ...followers, ...absent];
      if (set.length < shard.owner.factor && !fleet.onMachineOf(id, set)) absent.push(id);
    }
    if (absent.length >= live) return unplaceable(UNPLACEABLE.noMajority);
    followers.push(...absent);
  }
  const generation = shard.assignment?.generation ?? 0;
  return { action: "place", assignment: assign(shard.key, generation, leader.id, followers) };
}
