// Takes a broker that is being removed out of every replica set (spec/controlplane.md §9.8).
// Placement moves a draining broker's replicas; eviction drops the followers that placement would
// otherwise wait for. Rule: a follower is dropped only if a majority of the remaining set is in
// sync.

import type { ShardAssignment, ShardKey } from "../../model/records.ts";
import { type Decision, revise, WAITING, waiting, without } from "../decision.ts";
import { currentReport, isHalted, members } from "../evidence.ts";
import type { PlacementInput, PlannedStep } from "../input.ts";
import { isMoving, openPass, type Pass } from "../pass.ts";
import { decide, toStep } from "../plan.ts";
import { remedyFor } from "../remedy.ts";
import { canDrop, isSettled } from "../settled.ts";
import type { Shard } from "../shard.ts";

/** A shard that is still assigned to the broker being evicted. */
export interface HeldShard extends ShardKey {
  /** What the shard is waiting for, or its next step. */
  readonly reason: string;
  /** What an operator must do; absent if the shard will leave the broker by itself. */
  readonly remedy?: string;
}

/** The steps to write now, and all shards currently assigned to the broker. */
export interface EvictionPlan {
  readonly steps: readonly PlannedStep[];
  readonly shards: readonly HeldShard[];
}

/** The next steps that take `node` out of its shards; none while it is live. */
export function planEviction(input: PlacementInput, node: string): EvictionPlan {
  const pass = openPass(input);
  const steps: PlannedStep[] = [];
  const shards: HeldShard[] = [];
  for (const shard of pass.shards) {
    const current = shard.assignment;
    if (current === undefined || ![current.leader, ...current.replicas].includes(node)) continue;
    const own = dropFollower(pass, shard, current, node);
    if (own?.assignment !== undefined) steps.push(toStep(shard, own));
    const next = own ?? decide(pass, shard);
    const remedy = own?.assignment === undefined ? remedyFor(pass, shard) : undefined;
    const reason = next?.reason ?? next?.action ?? "drain";
    shards.push({ ...shard.key, reason, ...(remedy === undefined ? {} : { remedy }) });
  }
  return { steps, shards };
}

/** Decides whether to drop the follower `node`; `null` leaves the shard to normal placement. */
function dropFollower(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  node: string,
): Decision | null {
  const { fleet, input } = pass;
  const availability = fleet.availability(shard, node);
  const isLed = fleet.availability(shard, current.leader) === "live";
  if (availability === "live" || !isLed || isMoving(current) || !shard.owner.durable) return null;
  const rest = without(members(current), node);
  // If another broker can take the replica, a draining broker keeps it: normal placement will move
  // it.
  const hasReplacement = fleet.eligible(shard).some(({ id, roles, maxRoles }) =>
    id !== node && !fleet.onMachineOf(id, rest) && roles < maxRoles && !isHalted(shard, id)
  );
  if (availability === "draining" && hasReplacement) return null;
  const report = currentReport(input, shard);
  // Require the leader's report, unless the broker that is gone held one of only two replicas. The
  // survivor then lacks a majority and sends no report, but it has every committed record.
  const isHalfPair = rest.length === 1 && availability === "gone" &&
    !isHalted(shard, current.leader);
  if (report === undefined && !isHalfPair) return waiting(WAITING.noReport);
  const holders = rest.filter((id) =>
    id === current.leader ? !isHalted(shard, id) : report?.caught_up.includes(id)
  );
  const isSafe = isSettled(shard) && canDrop(pass, shard, current, node) &&
    2 * holders.length > rest.length;
  if (!isSafe) return waiting(WAITING.settling);
  const assignment = revise(current, without(current.replicas, node), current.state);
  return { action: "seat", assignment };
}
