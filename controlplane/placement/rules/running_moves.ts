// Advances moves and replica set changes in progress (spec/controlplane.md §9.6). A move copies the
// records (staged), stops writes (fenced) and changes the leader (cut-over). Each step is based on
// a report from the previous step's generation. A fenced move always ends in a cut-over, if
// necessary without its destination.

import type { ShardAssignment } from "../../model/records.ts";
import { awaitsRepair } from "./change_set.ts";
import { planImpairedLeader } from "./impaired_leader.ts";
import { planCutOver } from "./cut_over.ts";
import { type Decision, type MoveFields, revise, WAITING, waiting, without } from "../decision.ts";
import { isHalted, isHaltedNow, isNear, isSuspected, isUnreached, learnerOf } from "../evidence.ts";
import type { StepAction } from "../input.ts";
import type { Pass } from "../pass.ts";
import { canDrop, isSettled } from "../settled.ts";
import { keyText, type Shard } from "../shard.ts";

const hasExpired = ({ input }: Pass, since: number | undefined, limitMs: number): boolean =>
  limitMs > 0 && since !== undefined && input.nowMillis - since > limitMs;

function standsStill(pass: Pass, { key, assignment }: Shard, limitMs: number): boolean {
  const position = pass.input.joinPositions?.get(keyText(key));
  return position?.generation === assignment?.generation &&
    hasExpired(pass, position?.since_millis, limitMs);
}

/** Whether a copy has made no progress for `moveTimeoutMs`. Its total duration does not matter. */
function hasTimedOut(pass: Pass, { key }: Shard, current: ShardAssignment): boolean {
  const position = pass.input.joinPositions?.get(keyText(key));
  const since = position?.since_millis ?? current.move_started_at_millis;
  return hasExpired(pass, since, pass.input.policy.moveTimeoutMs);
}

/** Abandons a copy for balance if its shard needs a repair or another leader. */
function planGivingWay(pass: Pass, shard: Shard, current: ShardAssignment): Decision | null {
  const learner = learnerOf(current);
  if (current.move_reason !== "balance" || learner === undefined) return null;
  const assignment = revise(current, without(current.replicas, learner), current.state);
  const isLeaderDraining = pass.fleet.availability(shard, current.leader) === "draining";
  const isInTheWay = awaitsRepair(pass, shard, assignment) ||
    planImpairedLeader(pass, shard, assignment) !== null ||
    (isLeaderDraining && current.successor === undefined);
  return isInTheWay ? { action: "abandon", assignment } : null;
}

/** Why the destination has failed; `null` if it has not. */
function failureOf(pass: Pass, shard: Shard, receiver: string): "abandon" | "halted" | null {
  if (pass.fleet.availability(shard, receiver) !== "live") return "abandon";
  return isHaltedNow(shard, receiver) ? "halted" : null;
}

/**
 * The assignment fields to keep when a move's destination fails before writes are stopped. If its
 * replica stopped replicating (`halted`), that is the move's start time, which delays a retry by
 * `restoreAfterMs`.
 */
function afterFailure(failure: "abandon" | "halted", current: ShardAssignment): MoveFields {
  const { move_started_at_millis } = current;
  return failure === "halted" ? { move_started_at_millis } : {};
}

/**
 * Abandons a timed-out move, keeping its start time so that other shards move before the retry.
 * `replica` is removed, unless it already votes and the shard needs it to reach its replication
 * factor.
 */
function giveUpLate(
  action: StepAction,
  shard: Shard,
  current: ShardAssignment,
  replica: string | undefined,
): Decision {
  const isSpare = current.replicas.length >= shard.owner.factor || learnerOf(current) === replica;
  const replicas = isSpare ? without(current.replicas, replica) : current.replicas;
  const { move_started_at_millis } = current;
  return {
    action,
    assignment: revise(current, replicas, current.state, { move_started_at_millis }),
  };
}

/**
 * Plans a move that has stopped the shard's writes: waits for the leader to replicate its last
 * records, and removes the destination from the move if that broker fails meanwhile.
 */
function planFenced(pass: Pass, shard: Shard, current: ShardAssignment): Decision {
  const { successor, move_started_at_millis, move_reason } = current;
  if (successor === undefined) return waiting(WAITING.leaderStopping);
  // Writes are stopped, so give up on a destination that makes no progress for `expiryTimeoutMs`
  // (the heartbeat timeout), without waiting for the move's own timeout.
  const isStalled = standsStill(pass, shard, pass.input.policy.expiryTimeoutMs) ||
    isSuspected(pass.input, successor, current.leader);
  const failure = failureOf(pass, shard, successor) ?? (isStalled ? "stalled" : null);
  if (failure === null) return waiting(WAITING.leaderStopping);
  const replicas = without(current.replicas, learnerOf(current));
  const move = { move_started_at_millis, move_reason };
  return { action: failure, assignment: revise(current, replicas, "draining", move) };
}

/** Waits for the destination to catch up while the leader serves, then stops writes (`fence`). */
function planStaged(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  successor: string,
): Decision {
  const failure = failureOf(pass, shard, successor);
  if (failure !== null) {
    const replicas = without(current.replicas, learnerOf(current));
    const move = afterFailure(failure, current);
    return { action: failure, assignment: revise(current, replicas, current.state, move) };
  }
  const isReady = !isUnreached(pass.input, successor, current.leader) &&
    isNear(pass.input, shard, successor);
  if (isReady) {
    const assignment = revise(current, current.replicas, "draining", current);
    return { action: "fence", assignment };
  }
  if (hasTimedOut(pass, shard, current)) {
    return giveUpLate("timed_out", shard, current, learnerOf(current));
  }
  return waiting(WAITING.catchingUp);
}

/**
 * Whether adding the replica `joining` may proceed: it has nearly caught up, and a majority of the
 * replicas has every record written before the current generation.
 */
function canAdvance({ input }: Pass, shard: Shard, joining: string): boolean {
  return isNear(input, shard, joining) && isSettled(shard);
}

/**
 * Promotes a learner to voter, or completes the join and drops the replaced follower. A step
 * changes one voter, so a learner that replaces no follower needs only one.
 */
function advance(current: ShardAssignment): Decision {
  const { replicas, state, replacing } = current;
  if (current.joining_is_learner && replacing !== undefined) {
    const counting = { ...current, joining_is_learner: false };
    return { action: "admit", assignment: revise(current, replicas, state, counting) };
  }
  return { action: "seat", assignment: revise(current, without(replicas, replacing), state) };
}

/** Plans the next step of adding a follower: it catches up, votes, then replaces the old one. */
function planJoining(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  joining: string,
): Decision {
  const { replacing, move_reason } = current;
  const isRestore = move_reason === "restore";
  const failure = failureOf(pass, shard, joining);
  const isBack = isRestore && replacing !== undefined && !isHalted(shard, replacing) &&
    pass.fleet.availability(shard, replacing) === "live";
  const mayGo = canDrop(pass, shard, current, joining);
  if (mayGo && (failure !== null || isBack)) {
    const move = afterFailure(failure ?? "abandon", current);
    const replicas = without(current.replicas, joining);
    return {
      action: failure ?? "abandon",
      assignment: revise(current, replicas, current.state, move),
    };
  }
  if (failure === null && canAdvance(pass, shard, joining)) return advance(current);
  if (!mayGo) return waiting(WAITING.catchingUp);
  if (isRestore && standsStill(pass, shard, pass.input.policy.restoreStallMs)) {
    return giveUpLate("stalled", shard, current, joining);
  }
  if (hasTimedOut(pass, shard, current)) {
    return giveUpLate("timed_out", shard, current, joining);
  }
  return waiting(WAITING.catchingUp);
}

/** The next step of a shard that is moving and whose leader is not lost. */
export function planRunningMove(pass: Pass, shard: Shard, current: ShardAssignment): Decision {
  const { report } = shard;
  const isFenced = current.state === "draining";
  // Ignore the report's age: the leader appends nothing after reporting that it has `drained`.
  if (isFenced && report?.drained && report.generation === current.generation) {
    return planCutOver(pass, shard, current, report);
  }
  // The leader has deregistered. Write nothing: a new generation would invalidate its last report,
  // by which its successor is chosen.
  if (pass.fleet.availability(shard, current.leader) === "leaving") {
    return waiting(WAITING.leaderStopping);
  }
  if (isFenced) return planFenced(pass, shard, current);
  const givingWay = planGivingWay(pass, shard, current);
  if (givingWay !== null) return givingWay;
  const { successor, joining } = current;
  return successor !== undefined
    ? planStaged(pass, shard, current, successor)
    : planJoining(pass, shard, current, joining!);
}
