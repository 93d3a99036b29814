// Reassigns the replicas in a data directory to the broker that now has it (spec/controlplane.md
// §9.8). Only the node id changes. Records and ballots move with the directory, so quorums consist
// of the same disks as before. No directory appears twice in a replica set.

import type { ShardAssignment, ShardKey } from "../../model/records.ts";
import { assign } from "../decision.ts";
import { isHalted, members } from "../evidence.ts";
import type { Fleet } from "../fleet.ts";
import type { PlacementInput, PlannedStep } from "../input.ts";
import { openPass } from "../pass.ts";
import { toStep } from "../plan.ts";
import { PlacementRefusal } from "../refusal.ts";

/** Broker `node` runs on the data directory that broker `from` had. */
export interface AdoptRequest {
  readonly node: string;
  readonly from: string;
}

/** Steps that reassign shards to the data directory's new broker, and the shards left unchanged. */
export interface AdoptionPlan {
  readonly steps: readonly PlannedStep[];
  readonly skipped: readonly ShardKey[];
}

/** Replaces `from` with `node` in durable shards. Throws {@linkcode PlacementRefusal}. */
export function planAdoption(input: PlacementInput, request: AdoptRequest): AdoptionPlan {
  const { node, from } = request;
  const { fleet, shards } = openPass(input);
  const storeId = sharedStore(fleet, request);
  const steps: PlannedStep[] = [];
  const skipped: ShardKey[] = [];
  for (const shard of shards) {
    const { assignment: current, owner, key } = shard;
    if (current === undefined || !owner.durable) continue;
    const set = [current.leader, ...current.replicas];
    if (!set.includes(from)) continue;
    const isElsewhere = (current.stores?.[from] ?? storeId) !== storeId;
    // Skip a shard whose replica here has stopped replicating (halted): under the new broker id,
    // that replica would look healthy.
    const isUnsound = members(current).length > 1 &&
      (isHalted(shard, from) || isHalted(shard, node));
    const isTaken = fleet.onMachineOf(node, set.filter((id) => id !== from)) !== undefined;
    if (isElsewhere || isUnsound || isTaken) skipped.push(key);
    else steps.push(toStep(shard, { action: "adopt", assignment: renamed(current, request) }));
  }
  return { steps, skipped };
}

/** Returns the id of the data directory that moved from broker `from` to broker `node`. */
function sharedStore(fleet: Fleet, { node, from }: AdoptRequest): string {
  const heir = fleet.broker(node);
  const former = fleet.broker(from);
  if (heir === undefined || former === undefined) {
    const unknown = heir === undefined ? node : from;
    throw new PlacementRefusal("unknown_node", `broker ${unknown} is not registered`);
  }
  if (heir.availability !== "live") {
    throw new PlacementRefusal("destination_not_live", `broker ${node} is not live`);
  }
  if (heir.storeId === undefined || heir.storeId !== former.storeId) {
    const why = `broker ${node} was not started with the data directory of ${from}`;
    throw new PlacementRefusal("other_store", why);
  }
  if (former.availability !== "gone") {
    const why = `broker ${from} may still be serving: stop it and wait for its lease to expire`;
    throw new PlacementRefusal("source_not_gone", why);
  }
  return heir.storeId;
}

function renamed(current: ShardAssignment, { node, from }: AdoptRequest): ShardAssignment {
  const name = <Id>(id: Id) => id === from ? node : id;
  const { generation, leader, replicas, state, successor, joining, replacing } = current;
  return assign(current, generation, name(leader), replicas.map(name), state, {
    ...current,
    successor: name(successor),
    joining: name(joining),
    replacing: name(replacing),
  });
}
