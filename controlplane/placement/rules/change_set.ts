// Starts changes to a durable shard's followers (spec/controlplane.md §9.6 `reseat`, `restore`,
// spec/replication.md §13). One change runs at a time. A new replica catches up before it votes and
// before another is removed. Missing replicas are added before any is replaced.

import type { MoveReason, ReplicaReport, ShardAssignment } from "../../model/records.ts";
import { chooseNext, hasCapacity, mayCopyTo } from "../choose.ts";
import { type Decision, revise, WAITING, waiting, without, type Write } from "../decision.ts";
import { currentReport, isHalted, mayReceive, members } from "../evidence.ts";
import type { Broker } from "../fleet.ts";
import { type Pass, startOrWait } from "../pass.ts";
import { canDrop, isSettled } from "../settled.ts";
import type { Shard } from "../shard.ts";
import { beginExchange, planWorkerBalance, siblingFor } from "./workers.ts";

/** Delay before rebuilding a damaged replica; short, because waiting cannot repair it. */
const DAMAGED_MS = 5000;

/** The broker that gets a new or rebuilt replica, and the follower that it replaces. */
interface SetChange {
  readonly newcomer: string;
  readonly replacing?: string;
  readonly reason: MoveReason;
}

/** Whether a replica has been missing long enough to be replaced. */
export function isLost({ fleet, input }: Pass, shard: Shard, id: string): boolean {
  const { restoreAfterMs } = input.policy;
  if (restoreAfterMs === 0) return false;
  if (fleet.availability(shard, id) === "gone") {
    return (fleet.broker(id)?.silentMs ?? Infinity) >= restoreAfterMs;
  }
  if (!isHalted(shard, id)) return false;
  // If the broker came back with another data directory, its replica is gone: replace it at once.
  const store = shard.assignment?.stores?.[id];
  const current = fleet.broker(id)?.storeId;
  if (store !== undefined && current !== undefined && current !== store) return true;
  const { reason, since_millis } = shard.report!.halted[id]!;
  // A replica that lacks only its oldest records still stores new ones, and each report of that
  // progress renews `since_millis`.
  if (reason === "diverged" && Object.hasOwn(shard.report!.offsets, id)) return true;
  const waitMs = reason === "diverged" ? Math.min(DAMAGED_MS, restoreAfterMs) : restoreAfterMs;
  return input.nowMillis - since_millis >= waitMs;
}

/** The brokers with capacity whose machines have no replica of the shard. */
export function newcomers(pass: Pass, shard: Shard, current: ShardAssignment): Broker[] {
  return pass.fleet.eligible(shard).filter((broker) =>
    hasCapacity(broker) && !pass.fleet.onMachineOf(broker.id, [current.leader, ...current.replicas])
  );
}

/** Finds a follower that shares a zone with another replica, and a broker in an unused zone. */
function findBetterZone(
  { fleet }: Pass,
  shard: Shard,
  current: ShardAssignment,
  candidates: readonly Broker[],
): SetChange | null {
  const set = [current.leader, ...current.replicas];
  if (fleet.spread(set) === set.length) return null;
  const taken = new Set(set.map((id) => fleet.domain(id)));
  const apart = candidates.filter(({ id, domain }) =>
    !taken.has(domain) && !fleet.isLastResort(id) && fleet.loads.hasRoom(shard, id)
  );
  const newcomer = chooseNext(fleet, shard, set, apart);
  const crowded = current.replicas.filter((id) =>
    set.some((other) => other !== id && fleet.domain(other) === fleet.domain(id))
  );
  if (newcomer === undefined || crowded.length === 0) return null;
  const replacing = crowded.reduce((worst, id) =>
    fleet.score(shard, id) < fleet.score(shard, worst) ? id : worst
  );
  return { newcomer: newcomer.id, replacing, reason: "replace" };
}

function findChange(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
): SetChange | Decision | null {
  const { fleet } = pass;
  const { leader, replicas } = current;
  const draining = replicas.find((id) => fleet.availability(shard, id) === "draining");
  const lost = replicas.find((id) => isLost(pass, shard, id));
  const isShort = replicas.length < shard.owner.factor - 1;
  const isCrowded = fleet.spread([leader, ...replicas]) <= replicas.length;
  const lastResort = replicas.find((id) => fleet.isLastResort(id));
  if (!isShort && !isCrowded && (draining ?? lost ?? lastResort) === undefined) return null;

  const free = newcomers(pass, shard, current);
  const sound = free.filter(({ id }) => !isHalted(shard, id));
  const pick = (candidates: readonly Broker[], leaving?: string) =>
    chooseNext(fleet, shard, [leader, ...replicas].filter((id) => id !== leaving), candidates)?.id;
  const fits = ({ id }: Broker) => mayCopyTo(fleet, shard, current, id);
  const fitting = sound.filter(fits);
  const noSpace = fitting.length < sound.length ? waiting(WAITING.noSpace) : null;
  if (isShort) {
    const returning = free.filter(({ id }) => mayReceive(pass, shard, current, id));
    const newcomer = pick(fitting) ?? pick(returning.filter((each) => !sound.includes(each)));
    if (newcomer !== undefined) return { newcomer, reason: "restore" };
  }
  // Replace a departing replica with another worker on its machine if possible, so that the shard
  // keeps its machines and zones.
  const leaving = draining ??
    (lost && fleet.availability(shard, lost) === "gone" ? lost : undefined);
  const sibling = leaving && siblingFor(pass, shard, current, leaving);
  if (sibling && fits(sibling)) {
    return { newcomer: sibling.id, replacing: leaving, reason: "replace" };
  }
  let blocked = sibling ? waiting(WAITING.noSpace) : noSpace;
  if (draining !== undefined) {
    const newcomer = pick(fitting, draining);
    if (newcomer !== undefined) return { newcomer, replacing: draining, reason: "replace" };
    blocked ??= waiting(WAITING.noDestination);
  }
  if (lost !== undefined) {
    const newcomer = pick(fitting, lost);
    if (newcomer !== undefined) return { newcomer, replacing: lost, reason: "restore" };
    // No other broker is available, so rebuild the replica in place if its broker is live.
    const canReturn = fleet.availability(shard, lost) === "live" &&
      canDrop(pass, shard, current, lost);
    return canReturn ? { newcomer: lost, reason: "restore" } : blocked;
  }
  if (draining !== undefined) return blocked;
  if (lastResort !== undefined) {
    const worker = siblingFor(pass, shard, current, lastResort);
    const better = sound.filter(({ id }) => fleet.isFavoured(id));
    const newcomer = worker && fits(worker) ? worker.id : pick(better.filter(fits), lastResort);
    if (newcomer !== undefined) return { newcomer, replacing: lastResort, reason: "replace" };
    // A broker with a full disk is not favoured, but it would be if it had space.
    const isHeldBack = worker !== undefined ||
      sound.some((broker) => !fleet.isAvoided(broker.id) && !fits(broker));
    if (isHeldBack) return findBetterZone(pass, shard, current, sound) ?? waiting(WAITING.noSpace);
  }
  return (isShort ? noSpace : null) ?? findBetterZone(pass, shard, current, sound);
}

/**
 * Removes one follower from an oversized set (after a failover or a lower replication factor): a
 * lost one, else a lagging one, else the worst scoring. A majority of the rest must be in sync.
 */
function planTrim(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  report: ReplicaReport | undefined,
): Decision | null {
  const { fleet } = pass;
  const { replicas } = current;
  if (report === undefined || !isSettled(shard)) return null;
  const worth = (id: string): number => {
    if (fleet.availability(shard, id) !== "live" || isHalted(shard, id)) return 0;
    return report.caught_up.includes(id) ? 2 : 1;
  };
  const least = Math.min(...replicas.map(worth));
  const extra = replicas.filter((id) => worth(id) === least).reduce((worst, id) =>
    fleet.score(shard, id) < fleet.score(shard, worst) ? id : worst
  );
  if (!canDrop(pass, shard, current, extra)) return null;
  const rest = without(members(current), extra);
  const holders = rest.filter((id) => id === current.leader || report.caught_up.includes(id));
  if (2 * holders.length <= rest.length) return waiting(WAITING.settling);
  const assignment = revise(current, without(replicas, extra), current.state);
  return { action: "seat", assignment };
}

/**
 * Shrinks a two-replica set whose follower is lost, since the leader cannot open the shard without
 * it. Both had every acknowledged record, so the survivor may continue alone.
 */
function planHalfPair(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
): Decision | null {
  const [other, ...more] = current.replicas;
  if (other === undefined || more.length > 0 || isHalted(shard, current.leader)) return null;
  const isHalf = shard.owner.isQuorum
    ? isLost(pass, shard, other) && isSettled(shard)
    : isLost(pass, shard, other) || pass.fleet.availability(shard, other) === "gone";
  if (!isHalf) return null;
  const assignment = revise(current, [], current.state);
  return { action: "halted", assignment };
}

/** Fills, replaces and spreads the followers of a shard whose leader stays. */
export function planSetChange(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
): Decision | null {
  const { slots, input } = pass;
  const report = currentReport(input, shard);
  const half = report === undefined ? planHalfPair(pass, shard, current) : null;
  if (half !== null) return half;
  if (current.replicas.length >= shard.owner.factor && current.replicas.length > 0) {
    return planTrim(pass, shard, current, report);
  }
  const change = findChange(pass, shard, current);
  if (change === null) return planWorkerBalance(pass, shard, current);
  // Change no follower until the leader has reported, which shows that it has won its election.
  if (report === undefined && current.replicas.length > 0) return waiting(WAITING.noReport);
  if (!isSettled(shard)) return waiting(WAITING.settling);
  if (input.paused) return waiting(WAITING.paused);
  if ("action" in change) return change;
  const { newcomer, replacing, reason } = change;
  if (replacing !== undefined && pass.fleet.onMachineOf(newcomer, [replacing])) {
    return beginExchange(pass, shard, current, newcomer);
  }
  const start = beginSetChange(pass, current, change);
  return reason === "restore" && slots.takeRestoreBytes(shard) ? start : startOrWait(pass, start);
}

/** Whether the shard lacks a replica that placement could restore now. */
export function awaitsRepair(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  return findChange(pass, shard, current)?.reason === "restore";
}

/**
 * Counts the followers that the shard is yet to get toward the loads of `pass`, so that the next
 * shard cannot rely on the same space. Returns false if no disk has space for one of them.
 */
export function reserveFollowers(pass: Pass, shard: Shard, current: ShardAssignment): boolean {
  for (let count = 0; count < shard.owner.factor; count++) {
    const change = findChange(pass, shard, current);
    if (change === null || "action" in change) return change?.reason !== WAITING.noSpace;
    const { assignment } = beginSetChange(pass, current, change);
    pass.fleet.replace(shard, assignment, current);
    if (change.replacing === undefined) break;
    current = revise(current, without(assignment.replicas, change.replacing), current.state);
  }
  return true;
}

/** Starts copying the shard to a new follower. */
export function beginSetChange(
  { input }: Pass,
  current: ShardAssignment,
  { newcomer, replacing, reason }: SetChange,
): Write {
  const replicas = [...without(current.replicas, newcomer), newcomer];
  const assignment = revise(current, replicas, current.state, {
    joining: newcomer,
    joining_is_learner: true,
    replacing,
    move_started_at_millis: input.nowMillis,
    move_reason: reason,
  });
  return { action: reason === "restore" ? "restore" : "reseat", assignment };
}
