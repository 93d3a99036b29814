// Plans operator requests: move a shard, cancel its move, abandon its records (spec/controlplane.md
// §9.8). Pure. The writes are conditional, like those of automatic placement, so if both try to
// start the last move that the limits allow, one wins and the other plans again.

import type { ShardAssignment, ShardKey } from "../model/records.ts";
import { hasCapacity } from "./choose.ts";
import { beginSetChange } from "./rules/change_set.ts";
import { followersUnder } from "./rules/cut_over.ts";
import { assign, type Decision, revise, UNPLACEABLE, without } from "./decision.ts";
import { currentReport, isHalted, lastOffset, learnerOf, mayReceive, members } from "./evidence.ts";
import { placeFirst } from "./rules/first_placement.ts";
import { handOver } from "./rules/in_memory.ts";
import type { PlacementInput, PlannedStep } from "./input.ts";
import { isMoving, moveRefusal, openPass, type Pass } from "./pass.ts";
import { decide, toStep } from "./plan.ts";
import { PlacementRefusal } from "./refusal.ts";
import { canBeServed, canKeep } from "./remedy.ts";
import { canDrop, isSettled } from "./settled.ts";
import { compareKeys, keyText, type Shard } from "./shard.ts";
import { beginMove } from "./rules/start_move.ts";

export interface RequestedStep extends PlannedStep {
  readonly assignment: ShardAssignment;
  /** Number of zones that the replicas span before the move; absent if brokers have no zones. */
  readonly zones_before?: number;
  /** Number of zones that the replicas span after the move. */
  readonly zones_after?: number;
  /** In a forced recovery: one past the last record that the kept replica is known to hold. */
  readonly kept_below?: number;
}

function find(input: PlacementInput, key: ShardKey): [Pass, Shard] {
  const pass = openPass(input);
  const shard = pass.shards.find((entry) => compareKeys(entry.key, key) === 0);
  if (shard === undefined) {
    throw new PlacementRefusal("unknown_shard", `there is no shard ${keyText(key)}`);
  }
  return [pass, shard];
}

function findPlaced(input: PlacementInput, key: ShardKey): [Pass, Shard, ShardAssignment] {
  const [pass, shard] = find(input, key);
  if (shard.assignment === undefined) {
    throw new PlacementRefusal("unknown_shard", `shard ${keyText(key)} has no broker yet`);
  }
  return [pass, shard, shard.assignment];
}

function requested(shard: Shard, decision: Decision, pinned?: string | null): RequestedStep {
  const step = toStep(shard, decision, pinned);
  return { ...step, assignment: step.assignment! };
}

/** Whether the shard's leader can start a move: it is serving and has the quorum that it needs. */
function isLeaderReady(
  { input, fleet }: Pass,
  shard: Shard,
  current: ShardAssignment,
  destination: string,
): boolean {
  const availability = fleet.availability(shard, current.leader);
  const hasReported = !shard.owner.durable || current.replicas.length === 0 ||
    currentReport(input, shard) !== undefined;
  return (availability === "live" || availability === "draining") && hasReported &&
    (current.replicas.includes(destination) || isSettled(shard));
}

function checkDestination(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  destination: string,
): void {
  const { fleet } = pass;
  const refuse = (code: PlacementRefusal["code"], why: string) => {
    throw new PlacementRefusal(code, `broker ${destination} ${why}`);
  };
  const broker = fleet.broker(destination);
  if (broker === undefined) return refuse("unknown_node", "is not registered");
  if (current.leader === destination) refuse("already_leader", "leads the shard already");
  if (broker.availability !== "live") refuse("destination_not_live", "is not live");
  if (!fleet.allows(shard.owner.region, broker.region)) {
    refuse("region_not_allowed", `is in region ${broker.region}, which the shard may not use`);
  }
  if (!fleet.suits(shard, broker)) refuse("no_storage", "has no durable storage");
  const isMember = current.replicas.includes(destination);
  if (isMember ? isHalted(shard, destination) : !mayReceive(pass, shard, current, destination)) {
    refuse("destination_halted", "has a halted replica");
  }
  if (!isMember && !hasCapacity(broker)) {
    refuse("at_capacity", "has reached max_shards");
  }
}

function checkReady(pass: Pass, shard: Shard, current: ShardAssignment, destination: string): void {
  if (isMoving(current)) {
    throw new PlacementRefusal("already_moving", `shard ${keyText(shard.key)} is being moved`);
  }
  if (!isLeaderReady(pass, shard, current, destination)) {
    const why = `broker ${current.leader}, which leads the shard, is not ready to hand it over`;
    throw new PlacementRefusal("leader_unavailable", why);
  }
}

function checkLimits(pass: Pass, move: ShardAssignment): void {
  const { input } = pass;
  const refusal = moveRefusal(pass, move);
  if (refusal === null) return;
  const why = input.movesLeaders === false
    ? "no shard is moved before the fleet feature `replicated_caches` is enabled"
    : input.policy.maxConcurrentMoves === 0
    ? "durable shards cannot be moved: the limit is 0"
    : `the limit of concurrent moves is reached: no ${refusal}; ` +
      "try again, or stop automatic moves with felix placement pause";
  throw new PlacementRefusal("move_limit", why);
}

/**
 * Returns the first step of replacing the follower `replacing` with `newcomer`, and pins the shard
 * so that balancing leaves its replicas where they are. Throws {@linkcode PlacementRefusal}.
 */
export function requestReplacement(
  input: PlacementInput,
  key: ShardKey,
  newcomer: string,
  replacing: string,
): RequestedStep {
  const [pass, shard, current] = findPlaced(input, key);
  const { fleet } = pass;
  checkDestination(pass, shard, current, newcomer);
  checkReady(pass, shard, current, newcomer);
  const followers = shard.owner.durable ? current.replicas : [];
  if (!followers.includes(replacing)) {
    const why = `${replacing} is not a follower of the shard, which has ${
      followers.join(", ") || "none"
    }`;
    throw new PlacementRefusal("not_follower", why);
  }
  const staying = without(members(current), replacing);
  if (newcomer === replacing || fleet.onMachineOf(newcomer, staying)) {
    const why = `the machine of ${newcomer} has a replica of the shard already; choose another`;
    throw new PlacementRefusal("already_replica", why);
  }
  if (fleet.spread([newcomer, ...staying]) < fleet.spread(members(current))) {
    const why = `the shard would span fewer zones; choose a broker in the zone of ${replacing}`;
    throw new PlacementRefusal("fewer_zones", why);
  }
  const isLocal = fleet.onMachineOf(newcomer, [replacing]);
  const start = isLocal
    ? beginMove(pass, shard, current, newcomer, "replace")
    : beginSetChange(pass, current, { newcomer, replacing, reason: "operator" });
  checkLimits(pass, start.assignment);
  return requested(shard, start, isLocal ? newcomer : current.pinned ?? newcomer);
}

/**
 * Returns the first step of moving a shard to a broker: `stage` (copy the records), `fence` (stop
 * writes), or `cut_over` for an in-memory shard. Throws {@linkcode PlacementRefusal}.
 */
export function requestMove(
  input: PlacementInput,
  key: ShardKey,
  destination: string,
): RequestedStep {
  const [pass, shard, current] = findPlaced(input, key);
  const { fleet } = pass;
  checkDestination(pass, shard, current, destination);
  checkReady(pass, shard, current, destination);
  const decision: Decision = shard.owner.durable
    ? beginMove(pass, shard, current, destination, "operator")
    : { action: "cut_over", assignment: handOver(pass, shard, current, destination) };
  const step = requested(shard, decision);
  checkLimits(pass, step.assignment);
  if (!fleet.hasZones) return step;
  const after = shard.owner.durable
    ? followersUnder(pass, shard, current, destination)
    : step.assignment.replicas;
  return {
    ...step,
    zones_before: fleet.spread(members(current)),
    zones_after: fleet.spread([destination, ...after]),
  };
}

/**
 * Cancels a shard's move. Before writes are stopped (the fence), the new replica is dropped
 * (`cancel`); afterwards the leader takes the shard back (`retake`). A pinned shard that is not
 * moving loses its pin. Throws {@linkcode PlacementRefusal}.
 */
export function cancelMove(input: PlacementInput, key: ShardKey): RequestedStep {
  const [pass, shard, current] = findPlaced(input, key);
  if (!isMoving(current) && current.pinned !== undefined) {
    checkReady(pass, shard, current, current.pinned);
    const assignment = revise(current, current.replicas, current.state);
    return requested(shard, { action: "cancel", assignment }, null);
  }
  if (!isMoving(current)) {
    throw new PlacementRefusal("not_moving", `shard ${keyText(key)} is not being moved`);
  }
  const dropped = current.joining ?? learnerOf(current);
  const replicas = current.replicas.filter((id) => id !== dropped);
  if (current.joining !== undefined && !canDrop(pass, shard, current, current.joining)) {
    const why = `only ${current.joining} and the leader have the newest records of the shard`;
    throw new PlacementRefusal("leader_unavailable", why);
  }
  if (current.state !== "draining") {
    const { move_started_at_millis } = current;
    const assignment = revise(current, replicas, current.state, { move_started_at_millis });
    return requested(shard, { action: "cancel", assignment });
  }
  const availability = pass.fleet.availability(shard, current.leader);
  if (availability !== "live" && availability !== "draining") {
    const why = `broker ${current.leader}, which led the shard, is not serving`;
    throw new PlacementRefusal("leader_unavailable", why);
  }
  const assignment = assign(shard.key, current.generation, current.leader, replicas);
  return requested(shard, { action: "retake", assignment });
}

/**
 * Makes the replica on `survivor` the only one of a shard that has lost its quorum. Records that
 * only the others had are lost, and those brokers rejoin as new replicas. Throws
 * {@linkcode PlacementRefusal}.
 */
export function keepReplica(input: PlacementInput, key: ShardKey, survivor: string): RequestedStep {
  const [pass, shard, current] = findPlaced(input, key);
  const counted = members(current);
  const refuse = (code: PlacementRefusal["code"], why: string) => {
    throw new PlacementRefusal(code, why);
  };
  if (!counted.includes(survivor)) {
    refuse("unknown_node", `${survivor} has no usable replica of it`);
  }
  if (!canKeep(pass, shard, current, survivor)) {
    refuse("destination_not_live", `${survivor} cannot serve it`);
  }
  if (canBeServed(pass, shard, current)) {
    refuse("not_stranded", `shard ${keyText(key)} can be served without abandoning it`);
  }
  const assignment = assign(shard.key, current.generation, survivor, []);
  const held = lastOffset(shard.report, survivor);
  const known = held < 0 ? {} : { kept_below: held };
  return { ...requested(shard, { action: "keep", assignment }), ...known };
}

/**
 * Resets a durable shard to empty, losing its records. Allowed only if no broker that holds them
 * can lead. Throws {@linkcode PlacementRefusal}.
 */
export function abandonShard(input: PlacementInput, key: ShardKey): RequestedStep {
  const [pass, shard] = find(input, key);
  const reason = decide(pass, shard)?.reason;
  if (reason !== UNPLACEABLE.ownerGone && reason !== UNPLACEABLE.noCaughtUp) {
    const why = `shard ${keyText(key)} still has a broker that holds its records`;
    throw new PlacementRefusal("not_stranded", why);
  }
  const decision = placeFirst(pass, shard);
  if (decision.assignment === undefined) {
    throw new PlacementRefusal("unplaceable", `shard ${keyText(key)}: ${decision.reason}`);
  }
  return requested(shard, { ...decision, action: "discard" });
}
