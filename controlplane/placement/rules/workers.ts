// Rules for machines with several workers (spec/controlplane.md §9.11). Rule: no two voters of a
// shard are on one machine. To move a replica between workers of one machine, the shard's writes
// are therefore stopped, and one assignment then swaps the two workers.

import type { ShardAssignment } from "../../model/records.ts";
import { hasCapacity } from "../choose.ts";
import type { Decision } from "../decision.ts";
import { currentReport, isSuspected, mayReceive } from "../evidence.ts";
import type { Broker } from "../fleet.ts";
import { type Pass, startOrWait } from "../pass.ts";
import { isSettled } from "../settled.ts";
import type { Shard } from "../shard.ts";
import { beginMove } from "./start_move.ts";

/** The least loaded other worker on `follower`'s machine that can take over its replica. */
export function siblingFor(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  follower: string,
): Broker | undefined {
  const { fleet, input } = pass;
  const machine = fleet.machine(follower);
  const mayStay = fleet.availability(shard, follower) === "live";
  return fleet.eligible(shard).filter((broker) =>
    broker.machine === machine && broker.id !== follower && hasCapacity(broker) &&
    fleet.isHealthy(broker.id) && mayReceive(pass, shard, current, broker.id) &&
    !isSuspected(input, broker.id, current.leader) && !(mayStay && fleet.isLastResort(broker.id))
  ).sort((a, b) => a.roles - b.roles)[0];
}

/** Starts moving a follower's replica to `sibling`, another worker on the same machine. */
export function beginExchange(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
  sibling: string,
): Decision {
  return startOrWait(pass, beginMove(pass, shard, current, sibling, "replace"));
}

/** Balances replicas across a machine's workers, with one move per machine at a time. */
export function planWorkerBalance(
  pass: Pass,
  shard: Shard,
  current: ShardAssignment,
): Decision | null {
  const { fleet, input } = pass;
  if (!fleet.hasWorkers) return null;
  const report = currentReport(input, shard);
  // A move stops writes until all followers catch up, so skip a shard with one down or lagging.
  const isWhole = current.replicas.every((id) =>
    fleet.availability(shard, id) === "live" && report?.caught_up.includes(id)
  );
  if (!isWhole || !isSettled(shard)) return null;
  for (const id of current.replicas) {
    const { machine, roles } = fleet.broker(id)!;
    if (fleet.isReceiving(machine) || id === current.pinned) continue;
    const sibling = siblingFor(pass, shard, current, id);
    if (sibling === undefined || roles - sibling.roles < 2) continue;
    const decision = beginExchange(pass, shard, current, sibling.id);
    return decision.assignment === undefined ? null : decision;
  }
  return null;
}
