// Chooses a new leader for a durable shard whose leader is gone or has resigned
// (spec/controlplane.md §9.5). The voters stay the same, because the new leader must recover the
// latest records from them. Only a pair with `Leader` consistency shrinks to its survivor.

import type { ShardAssignment } from "../../model/records.ts";
import { furthest } from "../choose.ts";
import { assign, type Decision, UNPLACEABLE, unplaceable } from "../decision.ts";
import {
  currentReport,
  isHalted,
  isHaltedNow,
  isRestart,
  isSuspected,
  learnerOf,
  members,
} from "../evidence.ts";
import type { Pass } from "../pass.ts";
import type { Shard } from "../shard.ts";
import { preferUnderShare } from "./balance.ts";

/** How long a leader with a slow disk has to finish the writes that it accepted before a fence. */
const SLOW_HANDOVER_MS = 3000;

const isServing = ({ fleet }: Pass, shard: Shard, id: string): boolean => {
  const availability = fleet.availability(shard, id);
  return availability === "live" || availability === "draining";
};

/**
 * The replicas that vote in a failover: the established members, plus a joining replica if the
 * established ones are even in number. If they are odd, no majority ever depended on the joining
 * replica, so it may be dropped.
 */
function voters(current: ShardAssignment): string[] {
  const all = members(current);
  const seated = all.filter((id) => id !== current.joining);
  return seated.length % 2 === 1 ? seated : all;
}

/**
 * Whether the shard has two replicas and `Leader` consistency. One replica may then continue alone,
 * at the risk of losing the newest acknowledged records.
 */
function isLeaderPair(shard: Shard, current: ShardAssignment): boolean {
  return !shard.owner.isQuorum && voters(current).length === 2;
}

/** Whether the leader is healthy, but has restarted and must not continue its generation. */
function hasRestarted({ report }: Shard, { leader, generation }: ShardAssignment): boolean {
  return report?.generation === generation && isRestart(report, leader);
}

/** Replicas eligible to succeed the leader, unranked. */
function successors(pass: Pass, shard: Shard, current: ShardAssignment): string[] {
  const report = currentReport(pass.input, shard);
  // Waive the rule that a new leader must be reported as caught up if the old leader has resigned,
  // because it then reports no replica as caught up.
  const needsReport = (isLeaderPair(shard, current) || pass.input.policy.promoteRequireReport) &&
    !isHaltedNow(shard, current.leader);
  const serving = voters(current).filter((id) =>
    id !== current.leader && isServing(pass, shard, id) &&
    !isUnreachable(pass, shard, current, id) &&
    (!needsReport || report?.caught_up.includes(id))
  );
  const well = serving.filter((id) => !isHalted(shard, id));
  if (well.length > 0) return well;
  // If every candidate has stopped replicating (halted), allow those that stopped in an earlier
  // generation: a new generation compares the logs again, so they may recover.
  return serving.filter((id) => !isHaltedNow(shard, id) && hasItsDisk(pass, current, id));
}

/** Whether a broker runs on the data directory that holds its replica. */
export function hasItsDisk({ fleet }: Pass, { stores }: ShardAssignment, id: string): boolean {
  return stores?.[id] === undefined || stores[id] === fleet.broker(id)?.storeId;
}

/** Whether a majority reports a still-serving leader as unreachable, and a successor exists. */
function isDeposed(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  return isUnreachable(pass, shard, current, current.leader) &&
    successors(pass, shard, current).length > 0;
}

function isUnreachable(pass: Pass, shard: Shard, current: ShardAssignment, id: string): boolean {
  const set = members(current);
  const naming = set.filter((by) =>
    by !== id && isServing(pass, shard, by) && isSuspected(pass.input, id, by)
  );
  return 2 * naming.length > set.length;
}

/**
 * Whether to fail over from a deregistered leader without waiting for its lease, which is safe with
 * a quorum election. False if it has finished draining: the planned move then completes instead.
 */
function hasLeft(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { report } = shard;
  const isHandedOn = report?.drained === true && report.generation === current.generation;
  return !isLeaderPair(shard, current) && !isHandedOn &&
    pass.fleet.availability(shard, current.leader) === "leaving" &&
    successors(pass, shard, current).length > 0;
}

/** Whether a move's destination has every record, so the move can finish without the leader. */
function isHandedOver({ fleet }: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { report } = shard;
  const { successor, generation } = current;
  return successor !== undefined && report?.generation === generation && report.drained &&
    report.caught_up.includes(successor) && fleet.availability(shard, successor) === "live";
}

/**
 * Whether a handover has stopped writes, and waits for the leader's slow disk. Draining takes many
 * fsyncs there, whereas the followers of a `Quorum` shard can elect the successor without any.
 */
function isHandoverOverdue(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { leader, state, successor, move_started_at_millis = Infinity } = current;
  if (state !== "draining" || pass.fleet.broker(leader)?.impairment !== "slow") return false;
  if (!shard.owner.isQuorum || successor === undefined || learnerOf(current) !== undefined) {
    return false;
  }
  const electors = successors(pass, shard, current);
  return electors.includes(successor) && 2 * electors.length > voters(current).length &&
    pass.input.nowMillis - move_started_at_millis >= SLOW_HANDOVER_MS;
}

/** Whether a durable shard needs another leader at once. */
export function hasLostLeader(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  if (isHandedOver(pass, shard, current)) return false;
  return pass.fleet.availability(shard, current.leader) === "gone" ||
    isHaltedNow(shard, current.leader) || hasLeft(pass, shard, current) ||
    hasRestarted(shard, current) || isDeposed(pass, shard, current) ||
    isHandoverOverdue(pass, shard, current);
}

function chooseHeir(pass: Pass, shard: Shard, current: ShardAssignment): string | undefined {
  // A leader that only restarted leads again: its log is the longest, and may have records that it
  // has not replicated yet.
  if (hasRestarted(shard, current) && isServing(pass, shard, current.leader)) return current.leader;
  if (isHandoverOverdue(pass, shard, current)) return current.successor;
  const candidates = preferUnderShare(pass, shard, successors(pass, shard, current));
  return furthest(pass.fleet, shard, candidates);
}

/** Promotes the best available replica of a durable shard that lost its leader. */
export function planFailover(pass: Pass, shard: Shard, current: ShardAssignment): Decision {
  const { leader } = current;
  const heir = chooseHeir(pass, shard, current);
  if (heir === undefined) {
    const isOnly = members(current).length === 1;
    return unplaceable(isOnly ? UNPLACEABLE.ownerGone : UNPLACEABLE.noCaughtUp);
  }
  const isAlone = isLeaderPair(shard, current) && !isServing(pass, shard, leader);
  const replicas = isAlone ? [] : voters(current);
  const assignment = assign(shard.key, current.generation, heir, replicas);
  return { action: "place", assignment };
}
