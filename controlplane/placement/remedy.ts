// Advises operators on shards that placement cannot recover (spec/controlplane.md §9.8). It
// suggests only commands that `operator_moves.ts` accepts.

import { offeredCommand } from "@felix/wire/internal";
import type { ShardAssignment } from "../model/records.ts";
import { furthest } from "./choose.ts";
import { currentReport, isHalted, isHaltedNow, members, reportLifetimeMs } from "./evidence.ts";
import { hasItsDisk } from "./rules/failover.ts";
import type { Pass } from "./pass.ts";
import type { Shard } from "./shard.ts";

function isSound({ fleet }: Pass, shard: Shard, id: string): boolean {
  return ["live", "draining"].includes(fleet.availability(shard, id)) && !isHalted(shard, id);
}

/**
 * Whether an operator may force the shard to continue with only the replica on `id`. That is also
 * allowed for a replica that was restored from a backup and cannot win an election without the
 * others.
 */
export function canKeep(pass: Pass, shard: Shard, current: ShardAssignment, id: string): boolean {
  if (isSound(pass, shard, id)) return true;
  return ["live", "draining"].includes(pass.fleet.availability(shard, id)) &&
    shard.report!.halted[id]!.reason === "needs_bootstrap" && id === current.leader &&
    !isHaltedNow(shard, id) && hasItsDisk(pass, current, id);
}

/**
 * Whether a shard's election seems stuck: its leader has not reported recently, and a replica's
 * broker has long been down or on another data directory. That happens after a restore from backup:
 * an election then needs every replica, and the candidate sends no report until it wins.
 */
function isStalled(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { fleet, input } = pass;
  const limitMs = reportLifetimeMs(input.policy);
  const isSilent = input.nowMillis - (shard.report?.reported_at_millis ?? 0) > limitMs;
  const missingMs = (id: string): number => {
    if (fleet.availability(shard, id) === "gone") return fleet.broker(id)?.silentMs ?? Infinity;
    const isWiped = isHalted(shard, id) && !hasItsDisk(pass, current, id);
    return isWiped ? input.nowMillis - shard.report!.halted[id]!.since_millis : 0;
  };
  return shard.owner.durable && isSilent && members(current).some((id) => missingMs(id) > limitMs);
}

/**
 * Whether the shard can be served: a majority of its replicas is usable or, with `Leader`
 * consistency, its leader is.
 */
export function canBeServed(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { isQuorum, durable } = shard.owner;
  // With `Leader` consistency, a shard is served once its leader is elected, even with no follower.
  const servesAlone = !isQuorum && isSound(pass, shard, current.leader) &&
    (!durable || currentReport(pass.input, shard) !== undefined);
  if (isStalled(pass, shard, current)) return false;
  const counted = members(current);
  return servesAlone ||
    2 * counted.filter((id) => isSound(pass, shard, id)).length > counted.length;
}

/** Advice for a shard that is waiting for lost brokers or disks; `undefined` for any other. */
export function remedyFor(pass: Pass, shard: Shard): string | undefined {
  const { assignment: current, owner, key } = shard;
  if (current === undefined || !owner.durable || canBeServed(pass, shard, current)) return;
  const counted = members(current);
  const gone = counted.filter((id) => pass.fleet.availability(shard, id) === "gone");
  const wiped = counted.filter((id) => !gone.includes(id) && !hasItsDisk(pass, current, id));
  if (gone.length + wiped.length === 0) return;
  const usable = counted.filter((id) => canKeep(pass, shard, current, id));
  const survivor = furthest(pass.fleet, shard, usable);
  const name = `${key.tenant_id}/${key.namespace}/${key.stream}/${key.shard}`;
  const abandon = (keep?: string): string =>
    offeredCommand(["shard", "abandon", name, { cache: key.kind === "cache", keep }]);
  const start = gone.length > 0
    ? `start ${gone.join(" or ")}`
    : `put back the data directory of ${wiped.join(" or ")}`;
  if (survivor !== undefined) return `${start}, or accept a loss: ${abandon(survivor)}`;
  const isSettling = counted.some((id) => !gone.includes(id) && hasItsDisk(pass, current, id));
  return isSettling ? start : `${start}, or lose its records: ${abandon()}`;
}
