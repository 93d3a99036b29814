// Plans the next step for every shard (spec/controlplane.md §9). A pure function that does not
// depend on the order of the input lists. Applying its steps repeatedly converges.

import { type Decision, WAITING, waiting } from "./decision.ts";
import { awaitsRepair, planSetChange } from "./rules/change_set.ts";
import { hasLostLeader, planFailover } from "./rules/failover.ts";
import { placeFirst } from "./rules/first_placement.ts";
import { planImpairedLeader } from "./rules/impaired_leader.ts";
import { planInMemory } from "./rules/in_memory.ts";
import type { PlacementInput, PlannedStep } from "./input.ts";
import { isMoving, openingPass, type Pass } from "./pass.ts";
import { planningOrder } from "./planning_order.ts";
import { nextReplacement, planReplacement } from "./rules/replica_balance.ts";
import { planRunningMove } from "./rules/running_moves.ts";
import type { Shard } from "./shard.ts";
import { atOnce, SLICE, type Slices } from "./slices.ts";
import { planLeaderMove } from "./rules/start_move.ts";

/** Decides the next action for one shard; `null` if none is needed. */
export function decide(pass: Pass, shard: Shard): Decision | null {
  const current = shard.assignment;
  if (current === undefined) return placeFirst(pass, shard);
  if (!shard.owner.durable) return planInMemory(pass, shard, current);
  if (hasLostLeader(pass, shard, current)) return planFailover(pass, shard, current);
  if (isMoving(current)) return planRunningMove(pass, shard, current);
  if (pass.fleet.availability(shard, current.leader) === "leaving") {
    return waiting(WAITING.leaderStopping);
  }
  const handOver = planImpairedLeader(pass, shard, current);
  if (handOver !== null) return handOver;
  // If leader moves are disabled, plan follower changes first, or a move that waits forever would
  // block them.
  if (pass.input.movesLeaders === false) {
    return planSetChange(pass, shard, current) ?? planLeaderMove(pass, shard, current);
  }
  const isLeaderLive = pass.fleet.availability(shard, current.leader) === "live";
  if (isLeaderLive && awaitsRepair(pass, shard, current)) {
    return planSetChange(pass, shard, current);
  }
  const move = planLeaderMove(pass, shard, current);
  const lacksSlot = move?.reason === WAITING.slot || move?.reason === WAITING.nodeSlot;
  if (move !== null && !lacksSlot) return move;
  // A restore may need no slot, so it does not queue behind a move that waits for one.
  const change = planSetChange(pass, shard, current);
  return change?.assignment === undefined ? move ?? change : change;
}

/**
 * Completes a decision. The shard stays `pinned` for as long as that broker has a replica. If an
 * operator replaces that broker, the pin passes to the new follower.
 */
export function toStep(
  shard: Shard,
  decision: Decision,
  pinned: string | null = shard.assignment?.pinned ?? null,
): PlannedStep {
  const { action, assignment, reason } = decision;
  const isAbandoned = action === "discard" || action === "keep";
  const last = shard.assignment?.[isAbandoned ? "generation" : "abandoned_generation"];
  const history = last === undefined ? {} : { abandoned_generation: last };
  const heir = shard.assignment?.move_reason === "operator" ? shard.assignment.joining : undefined;
  const holder = pinned === null
    ? undefined
    : [pinned, heir].find((id) =>
      id !== undefined && (assignment?.leader === id || assignment?.replicas.includes(id))
    );
  const pin = holder === undefined ? {} : { pinned: holder };
  return {
    key: shard.key,
    action,
    ...(assignment === undefined ? {} : { assignment: { ...assignment, ...history, ...pin } }),
    expected_generation: shard.assignment?.generation ?? null,
    ...(reason === undefined ? {} : { reason }),
  };
}

/** Returns a step for every shard that needs one, in key order. */
export function plan(input: PlacementInput): PlannedStep[] {
  return atOnce(planning(input));
}

/** Like `plan`, but yields periodically. */
export function* planning(input: PlacementInput): Slices<PlannedStep[]> {
  const pass = yield* openingPass(input);
  const decisions = new Map<Shard, Decision>();
  let count = 0;
  for (const shard of planningOrder(pass)) {
    if (++count % SLICE === 0) yield;
    const decision = decide(pass, shard);
    if (decision === null) continue;
    decisions.set(shard, decision);
    if (decision.assignment !== undefined) pass.fleet.replace(shard, decision.assignment);
  }
  for (;;) {
    const idle = pass.shards.filter((shard) => !decisions.has(shard));
    const replacement = yield* nextReplacement(pass, idle);
    if (replacement === undefined) break;
    const decision = planReplacement(pass, replacement);
    decisions.set(replacement.shard, decision);
    if (decision.assignment === undefined) break;
    pass.fleet.replace(replacement.shard, decision.assignment);
  }
  return pass.shards.flatMap((shard) => {
    const decision = decisions.get(shard);
    return decision === undefined ? [] : [toStep(shard, decision)];
  });
}
