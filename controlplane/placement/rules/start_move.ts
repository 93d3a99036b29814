// Starts moving a durable shard to another leader (spec/controlplane.md §9.6 `stage`, `fence`). An
// in-sync replica is preferred, since it needs no copying. A move for balance never reduces the
// number of zones.

import type { MoveReason, ReplicaReport, ShardAssignment } from "../../model/records.ts";
import {
  improvesBalance,
  isOverShare,
  isUnderShare,
  leadsTooManyBytes,
  leadsTooMuchOf,
  mayCopyToLead,
  queueMove,
} from "./balance.ts";
import { furthest, hasCapacity, mayCopyTo } from "../choose.ts";
import { followersUnder } from "./cut_over.ts";
import { type Decision, revise, WAITING, waiting, type Write } from "../decision.ts";
import {
  currentReport,
  isHalted,
  isNear,
  isSuspected,
  isUnreached,
  mayReceive,
} from "../evidence.ts";
import { type Pass, startOrWait } from "../pass.ts";
import { isSettled } from "../settled.ts";
import type { Shard } from "../shard.ts";

/** Starts a move: stops writes if the destination is nearly in sync, else copies to it first. */
export function beginMove(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  destination: string,
  reason: MoveReason,
): Write {
  const { input } = pass;
  const isMember = current.replicas.includes(destination);
  const isReady = isMember && !isUnreached(input, destination, current.leader) &&
    isNear(input, shard, destination);
  const replicas = isMember ? current.replicas : [...current.replicas, destination];
  const assignment = revise(current, replicas, isReady ? "draining" : current.state, {
    successor: destination,
    successor_is_learner: !isMember,
    move_started_at_millis: input.nowMillis,
    move_reason: reason,
  });
  return { action: isReady ? "fence" : "stage", assignment };
}

/** Number of failure domains that the shard's replicas would span if `leader` led it. */
function spreadUnder(pass: Pass, shard: Shard, current: ShardAssignment, leader: string): number {
  return pass.fleet.spread([leader, ...followersUnder(pass, shard, current, leader)]);
}

/** Whether any other leader is better than the present one. */
function mustLeave({ fleet }: Pass, shard: Shard, { leader, replicas }: ShardAssignment): boolean {
  // Job timers need a correct clock. If the leader's clock is wrong and it has no follower to take
  // over, move the shard away as if the leader's broker were draining.
  const isStuck = fleet.broker(leader)?.impairment === "clock" && replicas.length === 0;
  return isStuck || fleet.availability(shard, leader) !== "live";
}

function chooseDestination(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  report: ReplicaReport | undefined,
  reason: "drain" | "balance",
): string | undefined {
  const { fleet } = pass;
  // Skip unreachable brokers: one that just died looks live and idle, so it would be preferred.
  const isReached = (id: string): boolean =>
    ![current.leader, ...current.replicas].some((by) => isSuspected(pass.input, id, by));
  const replicaSet = current.replicas.filter((id) =>
    fleet.availability(shard, id) === "live" && !isHalted(shard, id) && isReached(id)
  );
  const isBalance = reason === "balance";
  const helps = (id: string): boolean => {
    if (isBalance) return improvesBalance(pass, shard, current.leader, id);
    return mustLeave(pass, shard, current) || fleet.isFavoured(id);
  };
  const inSync = replicaSet.filter((id) =>
    report?.caught_up.includes(id) && isUnderShare(pass, id) && helps(id)
  );
  const ownLeads = (id: string) => fleet.ownLeads(shard, id).worker;
  const fewest = Math.min(...inSync.map(ownLeads));
  if (inSync.length > 0) {
    return furthest(fleet, shard, inSync.filter((id) => ownLeads(id) === fewest));
  }
  const fresh = fleet.eligible(shard).filter((broker) =>
    broker.id !== current.leader && !current.replicas.includes(broker.id) && hasCapacity(broker) &&
    fleet.isHealthy(broker.id) && mayReceive(pass, shard, current, broker.id) &&
    isReached(broker.id) && mayCopyTo(fleet, shard, current, broker.id) &&
    // When moving a shard off a draining leader, skip workers on a follower's machine: a machine
    // holds only one replica, so a move there would replace that follower instead of the leader.
    (isBalance
      ? mayCopyToLead(pass, shard, current, broker.id)
      : !fleet.onMachineOf(broker.id, current.replicas))
  );
  const least = isBalance ? fleet.spread([current.leader, ...current.replicas]) : 0;
  return [...replicaSet, ...fresh.map(({ id }) => id)]
    .filter(helps)
    .map((id) => ({
      id,
      avoided: fleet.isAvoided(id) ? 1 : 0,
      spread: spreadUnder(pass, shard, current, id),
      room: current.replicas.includes(id) || fleet.loads.hasRoom(shard, id) ? 1 : 0,
      share: isUnderShare(pass, id) ? 1 : 0,
      ownLeads: ownLeads(id),
      score: fleet.score(shard, id),
    }))
    .filter(({ spread }) => spread >= least)
    .sort((a, b) =>
      a.avoided - b.avoided || b.spread - a.spread || b.room - a.room || b.share - a.share ||
      a.ownLeads - b.ownLeads || (a.score < b.score ? 1 : -1)
    )[0]?.id;
}

/** Whether the shard should leave its leader, but only a disk without space could take it. */
function leaderAwaitsSpace(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { fleet, input } = pass;
  const isForced = mustLeave(pass, shard, current);
  if (!isForced && !fleet.isLastResort(current.leader)) return false;
  const isHeldBack = fleet.eligible(shard).some((broker) =>
    broker.id !== current.leader && !fleet.onMachineOf(broker.id, current.replicas) &&
    hasCapacity(broker) && (isForced || !fleet.isAvoided(broker.id)) &&
    !mayCopyTo(fleet, shard, current, broker.id)
  );
  return isHeldBack &&
    chooseDestination(pass, shard, current, currentReport(input, shard), "drain") === undefined;
}

/**
 * If the shard should leave its leader, counts that move toward the loads of `pass`. Returns false
 * if only a disk without space could take it.
 */
export function reserveLeader(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { fleet, input } = pass;
  if (!mustLeave(pass, shard, current) && !fleet.isLastResort(current.leader)) return true;
  const destination = chooseDestination(pass, shard, current, currentReport(input, shard), "drain");
  if (destination === undefined) return !leaderAwaitsSpace(pass, shard, current);
  fleet.replace(shard, beginMove(pass, shard, current, destination, "drain").assignment);
  return true;
}

/** Moves a shard off a leader that is draining, is a last resort or leads more than its share. */
export function planLeaderMove(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
): Decision | null {
  const { fleet, input } = pass;
  const { leader } = current;
  const mayStay = !mustLeave(pass, shard, current);
  const reason = mayStay && !fleet.isLastResort(leader) ? "balance" : "drain";
  const isBalance = reason === "balance";
  const isOverloaded = isOverShare(pass, leader) || leadsTooMuchOf(pass, shard, leader) ||
    leadsTooManyBytes(pass, shard, leader);
  if (isBalance && (!isOverloaded || fleet.outrunsSlowDisk(shard))) return null;
  // A leader with followers may still be recovering; only its report proves it has the records.
  const report = currentReport(input, shard);
  if (report === undefined && current.replicas.length > 0) {
    return mayStay ? null : waiting(WAITING.noReport);
  }
  const destination = chooseDestination(pass, shard, current, report, reason);
  if (destination === undefined) {
    if (mayStay) return null;
    const lacksSpace = leaderAwaitsSpace(pass, shard, current);
    return waiting(lacksSpace ? WAITING.noSpace : WAITING.noDestination);
  }
  const isMember = current.replicas.includes(destination);
  if (!isMember && !isSettled(shard)) {
    return mayStay ? null : waiting(WAITING.settling);
  }
  if (mayStay && isMember && isUnreached(input, destination, leader)) {
    queueMove(pass, leader, destination);
    return waiting(WAITING.catchingUp);
  }
  const decision = startOrWait(pass, beginMove(pass, shard, current, destination, reason));
  if (decision.assignment === undefined) queueMove(pass, leader, destination);
  return decision;
}
