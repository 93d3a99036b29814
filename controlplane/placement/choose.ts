// Picks brokers for a shard (spec/controlplane.md §9.4). Rule: the best score wins among those with
// room, after even load for leaders and after separate domains for followers.

import { lastOffset } from "./evidence.ts";
import type { Broker, Fleet } from "./fleet.ts";
import type { Shard } from "./shard.ts";

/** Whether a broker has room for one more shard. */
export function hasCapacity(broker: Broker): boolean {
  return broker.roles < broker.maxRoles;
}

/** The broker that scores best for a shard; ties go to the greater id. */
export function favourite<T extends { readonly id: string }>(
  fleet: Fleet,
  shard: Shard,
  candidates: readonly T[],
): T | undefined {
  let best: T | undefined;
  let bestScore = -1n;
  for (const candidate of candidates) {
    const score = fleet.score(shard, candidate.id);
    if (score < bestScore || (score === bestScore && candidate.id < best!.id)) continue;
    [best, bestScore] = [candidate, score];
  }
  return best;
}

/** The least loaded; of equals the shard's favourite. */
function leastLoaded(fleet: Fleet, shard: Shard, brokers: readonly Broker[]): Broker | undefined {
  const least = Math.min(...brokers.map(({ roles }) => roles));
  return favourite(fleet, shard, brokers.filter(({ roles }) => roles === least));
}

/** Who leads a shard that nobody holds. */
export function chooseLeader(fleet: Fleet, shard: Shard): Broker | undefined {
  const all = fleet.eligible(shard).filter(hasCapacity);
  const healthy = all.filter(({ id }) => fleet.isHealthy(id));
  const withCapacity = healthy.length > 0 ? healthy : all;
  const underCap = withCapacity.filter(({ roles }) => roles < fleet.cap);
  const underShare = underCap.filter(({ leads }) => leads < fleet.leaderShare);
  return favourite(fleet, shard, underShare) ?? favourite(fleet, shard, underCap) ??
    leastLoaded(fleet, shard, withCapacity);
}

/** The next of some candidates for a set: one in a domain that the set lacks, if there is one. */
export function chooseNext<T extends { readonly id: string }>(
  fleet: Fleet,
  shard: Shard,
  set: readonly string[],
  candidates: readonly T[],
): T | undefined {
  const others = candidates.filter(({ id }) => !set.includes(id));
  const taken = new Set(set.map((id) => fleet.domain(id)));
  const apart = others.filter(({ id }) => !taken.has(fleet.domain(id)));
  return favourite(fleet, shard, apart) ?? favourite(fleet, shard, others);
}

/**
 * Followers beside a leader, up to `count`: first those of `holders`, which have the records, then
 * new ones with room. Fewer when there are no more.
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

/** Of some copies the best to lead: one that may stay, then the furthest, then by score. */
export function furthest(
  fleet: Fleet,
  shard: Shard,
  ids: readonly string[],
): string | undefined {
  const ranked = ids.map((id) => ({
    id,
    live: fleet.standing(shard, id) === "live" ? 1 : 0,
    offset: lastOffset(shard.report, id),
    score: fleet.score(shard, id),
  }));
  ranked.sort((a, b) =>
    b.live - a.live || b.offset - a.offset ||
    (a.score < b.score ? 1 : a.score > b.score ? -1 : 0) ||
    (a.id < b.id ? 1 : -1)
  );
  return ranked[0]?.id;
}
