// Picks brokers for a shard (spec/controlplane.md §9.4). Among brokers with capacity, leaders
// prefer even load and followers prefer distinct failure domains; then the best score wins.

import type { ShardAssignment } from "../model/records.ts";
import { isHalted, lastOffset, members } from "./evidence.ts";
import type { Broker, Fleet } from "./fleet.ts";
import { fillOf } from "./machine_loads.ts";
import type { Shard } from "./shard.ts";

export function hasCapacity(broker: Broker): boolean {
  return broker.roles < broker.maxRoles;
}

/**
 * Whether the space on the disk of broker `id` allows a copy of the shard. While a majority of the
 * shard survives, a repair or a drain that waits does less harm than a full disk.
 */
export function mayCopyTo(
  fleet: Fleet,
  shard: Shard,
  current: ShardAssignment,
  id: string,
): boolean {
  if (!fleet.loads.wouldFill(shard, id)) return true;
  const voters = members(current);
  const usable = voters.filter((voter) =>
    fleet.availability(shard, voter) !== "gone" && !isHalted(shard, voter)
  );
  return 2 * usable.length <= voters.length;
}

/** The candidates that pass each of `tests` in turn. A test that none passes is skipped. */
function narrowed<T>(
  candidates: readonly T[],
  ...tests: readonly ((candidate: T) => boolean)[]
): readonly T[] {
  for (const test of tests) {
    const passing = candidates.filter(test);
    if (passing.length > 0) candidates = passing;
  }
  return candidates;
}

/** The broker that scores best for a shard; ties go to the greater id. */
export function preferred<T extends { readonly id: string }>(
  fleet: Fleet,
  shard: Shard,
  candidates: readonly T[],
): T | undefined {
  let best: T | undefined;
  let bestScore = -1n;
  for (const candidate of candidates) {
    const score = fleet.score(shard, candidate.id);
    if (score < bestScore || (score === bestScore && candidate.id < best!.id)) continue;
    best = candidate;
    bestScore = score;
  }
  return best;
}

/** The least loaded candidate, comparing by each of `loads` in turn; ties go to the best score. */
function leastLoaded<T extends { readonly id: string }>(
  fleet: Fleet,
  shard: Shard,
  candidates: readonly T[],
  ...loads: readonly ((candidate: T) => number)[]
): T | undefined {
  for (const load of loads) {
    const least = Math.min(...candidates.map(load));
    candidates = candidates.filter((candidate) => load(candidate) === least);
  }
  return preferred(fleet, shard, candidates);
}

/**
 * How many more shards of this stream or cache a worker, and its machine, can lead before exceeding
 * an even share; negative if already above it.
 */
export function leaderCapacity(
  fleet: Fleet,
  shard: Shard,
  id: string,
): { readonly worker: number; readonly machine: number } {
  const all = fleet.eligible(shard).filter((broker) => fleet.isFavoured(broker.id));
  const siblings = all.filter(({ machine }) => machine === fleet.machine(id));
  const share = (workers: number) => Math.ceil(shard.owner.shards * workers / (all.length || 1));
  const { worker, machine } = fleet.ownLeads(shard, id);
  return { worker: share(1) - worker, machine: share(siblings.length) - machine };
}

/** Chooses the leader of a shard that has no replicas. */
export function chooseLeader(fleet: Fleet, shard: Shard): Broker | undefined {
  const withCapacity = narrowed(
    fleet.eligible(shard).filter(hasCapacity),
    ({ id }) => fleet.isHealthy(id),
    ({ id }) => !fleet.isAvoided(id),
    ({ id }) => fleet.loads.hasRoom(shard, id),
  );
  if (fleet.hasWorkers) {
    return leastLoaded(
      fleet,
      shard,
      withCapacity,
      ({ id }) => fleet.ownLeads(shard, id).worker,
      ({ id }) => -leaderCapacity(fleet, shard, id).machine,
      ({ leads }) => leads,
      ({ roles }) => roles,
    );
  }
  const underCap = withCapacity.filter(({ roles }) => roles < fleet.cap);
  const underShare = underCap.filter(({ leads }) => leads < fleet.leaderShare);
  return preferred(fleet, shard, underShare) ?? preferred(fleet, shard, underCap) ??
    leastLoaded(fleet, shard, withCapacity, ({ roles }) => roles);
}

/** Picks a broker to add to `set`: on another machine, preferably in another zone and with room. */
export function chooseNext<T extends { readonly id: string }>(
  fleet: Fleet,
  shard: Shard,
  set: readonly string[],
  candidates: readonly T[],
): T | undefined {
  const others = candidates.filter(({ id }) => fleet.onMachineOf(id, set) === undefined);
  const taken = new Set(set.map((id) => fleet.domain(id)));
  const suitable = narrowed(
    others,
    ({ id }) => fleet.broker(id)?.impairment !== "disk",
    ({ id }) => !fleet.isLastResort(id),
    ({ id }) => !taken.has(fleet.domain(id)),
    ({ id }) => fleet.loads.hasRoom(shard, id),
  );
  // New shards are spread by count: they are empty, so one machine would stay the emptiest for all.
  const loadOf = ({ id }: T): number => {
    if (shard.assignment !== undefined) return fillOf(fleet.loads.of(id));
    return Number((fleet.broker(id)?.roles ?? 0) >= fleet.cap);
  };
  const best = leastLoaded(fleet, shard, suitable, loadOf);
  if (best === undefined || !fleet.hasWorkers) return best;
  const siblings = others.filter(({ id }) => fleet.machine(id) === fleet.machine(best.id));
  const roles = ({ id }: T) => fleet.broker(id)?.roles ?? 0;
  const follows = (one: T) => roles(one) - (fleet.broker(one.id)?.leads ?? 0);
  return leastLoaded(fleet, shard, siblings, follows, roles);
}

/**
 * Chooses up to `count` followers: first from `holders`, which already have the records, then from
 * brokers with capacity.
 */
export function chooseFollowers(
  fleet: Fleet,
  shard: Shard,
  leader: string,
  count: number,
  holders: readonly string[] = [],
): string[] {
  const set = [leader];
  const held = holders.map((id) => ({ id }));
  const fresh = fleet.eligible(shard).filter(hasCapacity);
  while (set.length <= count) {
    const next = chooseNext(fleet, shard, set, held) ?? chooseNext(fleet, shard, set, fresh);
    if (next === undefined) break;
    set.push(next.id);
  }
  return set.slice(1);
}

/** The best replica to lead: a live one, if possible not avoided; then by offset and score. */
export function furthest(
  fleet: Fleet,
  shard: Shard,
  ids: readonly string[],
): string | undefined {
  const ranked = ids.map((id) => ({
    id,
    live: fleet.availability(shard, id) === "live" ? 1 : 0,
    avoided: fleet.isAvoided(id) ? 1 : 0,
    offset: lastOffset(shard.report, id),
    score: fleet.score(shard, id),
  }));
  ranked.sort((a, b) =>
    b.live - a.live || a.avoided - b.avoided || b.offset - a.offset ||
    (a.score < b.score ? 1 : a.score > b.score ? -1 : 0) ||
    (a.id < b.id ? 1 : -1)
  );
  return ranked[0]?.id;
}
