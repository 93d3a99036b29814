// Carries on with moves and changes of a set that have begun (spec/controlplane.md §9.6). Rule: one
// write at a time, each on the strength of a report made at the generation of the write before; a
// move whose shard is stopped always ends in a cut-over, if need be without its destination.

import type { ShardAssignment } from "../../model/records.ts";
import { planCutOver } from "./cut_over.ts";
import { type Decision, type MoveFields, revise, WAITING, waiting, without } from "../decision.ts";
import {
  currentReport,
  isHalted,
  isHaltedNow,
  isNear,
  isSuspected,
  learnerOf,
} from "../evidence.ts";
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

/** Why a receiver cannot go on; `null` when it can. */
function failureOf(pass: Pass, shard: Shard, receiver: string): "abandon" | "halted" | null {
  if (pass.fleet.standing(shard, receiver) !== "live") return "abandon";
  return isHaltedNow(shard, receiver) ? "halted" : null;
}

/**
 * What is left of a move whose receiver failed before the leader was told to stop. One that halted
 * is not asked again before the delay of restores, which counts from the start time.
 */
function afterFailure(failure: "abandon" | "halted", current: ShardAssignment): MoveFields {
  const { move_started_at_millis } = current;
  return failure === "halted" ? { move_started_at_millis } : {};
}

/**
 * Gives up what had taken too long. The start time stays, which puts the shard behind others; and
 * a copy that counts already stays where the set is short of members anyway.
 */
function giveUpLate(
  action: StepAction,
  shard: Shard,
  current: ShardAssignment,
  copy: string | undefined,
): Decision {
  const isSpare = current.replicas.length >= shard.owner.factor || learnerOf(current) === copy;
  const replicas = isSpare ? without(current.replicas, copy) : current.replicas;
  const { move_started_at_millis } = current;
  return {
    action,
    assignment: revise(current, replicas, current.state, { move_started_at_millis }),
  };
}

/** The leader has been told to stop and has not yet: all that can happen is that a copy fails. */
function planFenced(pass: Pass, shard: Shard, current: ShardAssignment): Decision {
  const { successor, move_started_at_millis, move_reason } = current;
  if (successor === undefined) return waiting(WAITING.leaderStopping);
  // Nobody serves the shard meanwhile: who stores nothing has no more time than who says nothing.
  const isStalled = standsStill(pass, shard, pass.input.policy.expiryTimeoutMs) ||
    isSuspected(pass.input, successor, current.leader);
  const failure = failureOf(pass, shard, successor) ?? (isStalled ? "stalled" : null);
  if (failure === null) return waiting(WAITING.leaderStopping);
  const replicas = without(current.replicas, learnerOf(current));
  const move = { move_started_at_millis, move_reason };
  return { action: failure, assignment: revise(current, replicas, "draining", move) };
}

/** The destination copies while the leader serves. */
function planStaged(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  successor: string,
): Decision {
  const { policy } = pass.input;
  const failure = failureOf(pass, shard, successor);
  if (failure !== null) {
    const replicas = without(current.replicas, learnerOf(current));
    const move = afterFailure(failure, current);
    return { action: failure, assignment: revise(current, replicas, current.state, move) };
  }
  if (isNear(currentReport(pass.input, shard), successor, policy.fenceMaxLagRecords)) {
    const assignment = revise(current, current.replicas, "draining", current);
    return { action: "fence", assignment };
  }
  if (hasExpired(pass, current.move_started_at_millis, policy.moveTimeoutMs)) {
    return giveUpLate("timed_out", shard, current, learnerOf(current));
  }
  return waiting(WAITING.catchingUp);
}

/** Whether a joining copy can take the next step: it is near, and the last step is safe. */
function canAdvance({ input }: Pass, shard: Shard, joining: string): boolean {
  const report = currentReport(input, shard);
  return isNear(report, joining, input.policy.fenceMaxLagRecords) && isSettled(shard);
}

/** A copy that is near begins to count; one that counts is seated, and whom it replaces goes. */
function advance(current: ShardAssignment): Decision {
  const { replicas, state, replacing } = current;
  if (current.joining_is_learner) {
    const counting = { ...current, joining_is_learner: false };
    return { action: "admit", assignment: revise(current, replicas, state, counting) };
  }
  return { action: "seat", assignment: revise(current, without(replicas, replacing), state) };
}

/** A new follower copies, then counts; then the one it replaces goes. */
function planJoining(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  joining: string,
): Decision {
  const { replacing, move_reason, move_started_at_millis } = current;
  const isRestore = move_reason === "restore";
  const failure = failureOf(pass, shard, joining);
  const isBack = isRestore && replacing !== undefined && !isHalted(shard, replacing) &&
    pass.fleet.standing(shard, replacing) === "live";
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
  if (hasExpired(pass, move_started_at_millis, pass.input.policy.moveTimeoutMs)) {
    return giveUpLate("timed_out", shard, current, joining);
  }
  return waiting(WAITING.catchingUp);
}

/** The next step of a shard that is moving and whose leader is not lost. */
export function planRunningMove(pass: Pass, shard: Shard, current: ShardAssignment): Decision {
  const { report } = shard;
  const isFenced = current.state === "draining";
  // Nothing is written after `drained`, so that this word does not age.
  if (isFenced && report?.drained && report.generation === current.generation) {
    return planCutOver(pass, shard, current, report);
  }
  // A write under a leader that is going would outdate the report that its heirs are chosen by.
  if (pass.fleet.standing(shard, current.leader) === "leaving") {
    return waiting(WAITING.leaderStopping);
  }
  if (isFenced) return planFenced(pass, shard, current);
  const { successor, joining } = current;
  return successor !== undefined
    ? planStaged(pass, shard, current, successor)
    : planJoining(pass, shard, current, joining!);
}
