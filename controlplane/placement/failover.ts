// Chooses who leads a durable shard whose leader is gone (spec/controlplane.md §9.5). Rule: never
// one that may lack the log; and on a shard that a majority acknowledges the set of voters stays as
// it was, because the new leader has to find the last records among them.

import type { ShardAssignment } from "../model/records.ts";
import { chooseFollowers, furthest } from "./choose.ts";
import { assign, type Decision, UNPLACEABLE, unplaceable } from "./decision.ts";
import { currentReport, isHalted, isHaltedNow, members } from "./evidence.ts";
import type { Pass } from "./pass.ts";
import type { Shard } from "./shard.ts";

const isServing = ({ fleet }: Pass, shard: Shard, id: string): boolean => {
  const standing = fleet.standing(shard, id);
  return standing === "live" || standing === "draining";
};

/**
 * Who decides on a fenced shard: the seated set, and a copy that was joining if the set was even.
 * Beside an odd set its word made no majority, so that it may be dropped.
 */
function voters(current: ShardAssignment): string[] {
  const all = members(current);
  const seated = all.filter((id) => id !== current.joining);
  return seated.length % 2 === 1 ? seated : all;
}

/** Copies that may lead after the leader, best or not. */
function heirs(pass: Pass, shard: Shard, current: ShardAssignment): string[] {
  const report = currentReport(pass.input, shard);
  // A leader that cannot go on, as after a restart, names nobody.
  const needsReport = !shard.owner.fenced ||
    pass.input.policy.promoteRequireReport && !isHaltedNow(shard, current.leader);
  const copies = shard.owner.fenced ? voters(current) : current.replicas;
  const serving = copies.filter((id) =>
    id !== current.leader && isServing(pass, shard, id) &&
    (!needsReport || report?.caught_up.includes(id))
  );
  const well = serving.filter((id) => !isHalted(shard, id));
  if (well.length > 0 || !shard.owner.fenced) return well;
  // A copy that could not go on may do so in the next generation, which compares it anew.
  return serving.filter((id) => !isHaltedNow(shard, id) && hasItsDisk(pass, current, id));
}

function hasItsDisk({ fleet }: Pass, { stores }: ShardAssignment, id: string): boolean {
  return stores?.[id] === undefined || stores[id] === fleet.broker(id)?.storeId;
}

/** Whether a majority of the set says that it cannot reach a leader that still serves. */
function isDeposed(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { suspects } = pass.input;
  const isMoved = current.successor !== undefined || current.state === "draining";
  if (suspects === undefined || !shard.owner.fenced || isMoved) return false;
  const set = members(current);
  const naming = set.filter((id) =>
    id !== current.leader && pass.fleet.standing(shard, id) === "live" &&
    Object.hasOwn(suspects, id) &&
    suspects[id]!.includes(current.leader)
  );
  return 2 * naming.length > set.length &&
    heirs(pass, shard, current).length > 0;
}

/**
 * Whether a leader said that it goes. Where a majority decides nobody waits for the end of its
 * lease; one that has handed everything on is followed by whom it was handed to.
 */
function hasLeft(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  const { owner, report } = shard;
  const isHandedOn = report?.drained === true && report.generation === current.generation;
  return owner.fenced && !isHandedOn && pass.fleet.standing(shard, current.leader) === "leaving" &&
    heirs(pass, shard, current).length > 0;
}

/** Whether a durable shard needs another leader at once. */
export function hasLostLeader(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  return pass.fleet.standing(shard, current.leader) === "gone" ||
    isHaltedNow(shard, current.leader) || hasLeft(pass, shard, current) ||
    isDeposed(pass, shard, current);
}

/** Gives a durable shard that lost its leader the best copy there is. */
export function planFailover(pass: Pass, shard: Shard, current: ShardAssignment): Decision {
  const { fleet } = pass;
  const heir = furthest(pass.fleet, shard, heirs(pass, shard, current));
  if (heir === undefined) {
    const isOnly = members(current).length === 1;
    return unplaceable(isOnly ? UNPLACEABLE.ownerGone : UNPLACEABLE.noCaughtUp);
  }
  const replicas = shard.owner.fenced ? voters(current) : chooseFollowers(
    fleet,
    shard,
    heir,
    shard.owner.factor - 1,
    current.replicas.filter((id) => fleet.standing(shard, id) === "live" && !isHalted(shard, id)),
  );
  const assignment = assign(shard.key, current.generation, heir, replicas);
  return { action: "place", assignment };
}
