// Listings of moves in progress and of replica counts, for operators (spec/controlplane.md §9.8).
// Pure and in key order. Offsets come only from current reports.

import type { HaltedCopy, MoveReason, ShardKey } from "../model/records.ts";
import {
  currentReport,
  isHalted,
  isNear,
  isRelocating,
  lagOf,
  members,
  writeRateOf,
} from "./evidence.ts";
import { type SyncFault, syncFaultOf } from "./in_sync.ts";
import type { PlacementInput } from "./input.ts";
import { bytesOf } from "./machine_loads.ts";
import { isMoving, openPass, type Pass } from "./pass.ts";
import { planningOrder } from "./planning_order.ts";
import { remedyFor } from "./remedy.ts";
import { reserveFollowers } from "./rules/change_set.ts";
import { nextReplacement } from "./rules/replica_balance.ts";
import { reserveLeader } from "./rules/start_move.ts";
import type { Shard } from "./shard.ts";
import { atOnce } from "./slices.ts";

/** A leader move or follower change in progress. */
export interface MoveItem extends ShardKey {
  readonly leader: string;
  /** The broker becoming leader or follower; absent if the move has lost its destination. */
  readonly destination?: string;
  /** The follower being replaced. */
  readonly replacing?: string;
  readonly step: "staged" | "fenced" | "replacing" | "restoring";
  readonly reason?: MoveReason;
  readonly started_at_millis?: number;
  readonly generation: number;
  /** Records that the destination lacks. */
  readonly lag_records?: number;
  readonly caught_up: boolean;
  readonly drained: boolean;
}

export interface ReplicationItem extends ShardKey {
  /** `null` if the shard was never placed. */
  readonly leader: string | null;
  readonly desired_replicas: number;
  /** Voting replicas, including the leader, that are on a serving broker and not halted. */
  readonly current_replicas: number;
  /** Whether the shard has too few replicas, or one that is not in sync. */
  readonly under_replicated: boolean;
  /** Followers among `current_replicas` that are not known to be in sync. */
  readonly out_of_sync?: readonly { readonly node_id: string; readonly reason: SyncFault }[];
  /** The shard has no serving leader. */
  readonly unavailable?: true;
  readonly halted?: readonly (HaltedCopy & { readonly node_id: string })[];
  /** The broker on which a new replica is being built. */
  readonly restoring?: string;
  /** The fleet feature that must be enabled before more replicas are created. */
  readonly awaits_feature?: string;
  /** A replica that is missing or drained would fill every disk that could take it. */
  readonly awaits_space?: true;
  /** With `awaits_space`: the total size of the replicas that are missing or drained. */
  readonly awaited_bytes?: number;
  /** What an operator can do about a shard that waits for brokers that are gone. */
  readonly remedy?: string;
  /** The size of the leader's replica, rounded up to whole MiB. */
  readonly bytes?: number;
  readonly records_per_second?: number;
}

/** How durable replicas are spread over the machines. */
export interface Balance {
  readonly state: "paused" | "moving" | "resting";
  /** What the machines lack of their shares, while there is a move to make. */
  readonly remaining_bytes: number;
  readonly machines: readonly {
    readonly machine: string;
    readonly replicas: number;
    readonly bytes: number;
    readonly share_bytes: number;
  }[];
}

/** The number of under-replicated shards, and the listed shards. */
export interface ReplicationListing {
  readonly under_replicated: number;
  readonly items: readonly ReplicationItem[];
  readonly balance?: Balance;
}

function describeMove(input: PlacementInput, shard: Shard): MoveItem | null {
  const { assignment, key } = shard;
  if (assignment === undefined || !isMoving(assignment)) return null;
  const { leader, generation, replacing, move_reason, move_started_at_millis } = assignment;
  const destination = assignment.successor ?? assignment.joining;
  const report = currentReport(input, shard);
  const lag = report === undefined || destination === undefined
    ? undefined
    : lagOf(report, destination);
  const isStaged = assignment.successor !== undefined;
  const joinStep = move_reason === "restore" ? "restoring" : "replacing";
  return {
    ...key,
    leader,
    ...(destination === undefined ? {} : { destination }),
    ...(replacing === undefined ? {} : { replacing }),
    step: assignment.state === "draining" ? "fenced" : isStaged ? "staged" : joinStep,
    ...(move_reason === undefined ? {} : { reason: move_reason }),
    ...(move_started_at_millis === undefined ? {} : { started_at_millis: move_started_at_millis }),
    generation,
    ...(lag === undefined ? {} : { lag_records: lag }),
    caught_up: destination !== undefined && (report?.caught_up.includes(destination) ?? false),
    drained: report?.drained ?? false,
  };
}

export function listMoves(input: PlacementInput): MoveItem[] {
  return openPass(input).shards.flatMap((shard) => describeMove(input, shard) ?? []);
}

/** The shards that find no space once the copies ahead of theirs are made. Changes `pass`. */
function awaitingSpace(pass: Pass): Set<Shard> {
  const awaiting = new Set<Shard>();
  for (const shard of planningOrder(pass)) {
    const { assignment: current, owner } = shard;
    if (current === undefined || !owner.durable || current.joining !== undefined) continue;
    const fits = reserveFollowers(pass, shard, current) &&
      (isMoving(current) || reserveLeader(pass, shard, current));
    if (!fits) awaiting.add(shard);
  }
  return awaiting;
}

function awaitedBytes({ fleet }: Pass, shard: Shard): number {
  const { assignment, owner } = shard;
  const staying = members(assignment!).filter((id) =>
    fleet.availability(shard, id) === "live" && !fleet.isLastResort(id) && !isHalted(shard, id)
  );
  return Math.max(1, owner.factor - staying.length) * bytesOf(shard);
}

function describeReplicas(pass: Pass, shard: Shard): ReplicationItem {
  const { fleet } = pass;
  const remedy = remedyFor(pass, shard);
  const { key, owner, assignment, report } = shard;
  const isServing = (id: string) => ["live", "draining"].includes(fleet.availability(shard, id));
  const { leader, replicas = [], successor_is_learner, successor, joining } = assignment ?? {};
  const unseated = [joining, successor_is_learner ? successor : undefined];
  const replicaSet = leader === undefined ? [] : [leader, ...replicas];
  const seated = replicaSet.filter((id) =>
    !unseated.includes(id) && isServing(id) && !isHalted(shard, id)
  );
  // Count only one replica for an in-memory shard: its followers hold no data.
  const desired = owner.durable ? owner.factor : 1;
  const current = owner.durable ? seated.length : Math.min(1, seated.length);
  const outOfSync = seated.filter((id) => owner.durable && id !== leader).sort().flatMap((id) => {
    const reason = syncFaultOf(pass.input, shard, id);
    return reason === null ? [] : [{ node_id: id, reason }];
  });
  const halted = replicaSet.filter((id) => isHalted(shard, id)).sort()
    .map((node_id) => ({ node_id, ...report!.halted[node_id]! }));
  const rate = writeRateOf(pass.input, shard);
  const isRestoring = joining !== undefined && assignment !== undefined &&
    !isRelocating(assignment);
  return {
    ...key,
    leader: leader ?? null,
    desired_replicas: desired,
    current_replicas: current,
    under_replicated: current < desired || outOfSync.length > 0,
    ...(outOfSync.length === 0 ? {} : { out_of_sync: outOfSync }),
    ...(leader !== undefined && isServing(leader) ? {} : { unavailable: true as const }),
    ...(halted.length === 0 ? {} : { halted }),
    ...(isRestoring ? { restoring: joining } : {}),
    ...(owner.durable && owner.awaits !== undefined ? { awaits_feature: owner.awaits } : {}),
    ...(remedy === undefined ? {} : { remedy }),
    ...(report?.leader_bytes === undefined ? {} : { bytes: report.leader_bytes }),
    ...(rate === undefined ? {} : { records_per_second: rate }),
  };
}

/** Lists the replication status of all shards, or of those that lack a replica or space. */
export function listReplication(
  input: PlacementInput,
  onlyLacking = false,
): ReplicationListing {
  const pass = openPass(input);
  const described = pass.shards.map((shard) => ({ shard, item: describeReplicas(pass, shard) }));
  const awaiting = awaitingSpace(pass);
  const items = described.map(({ shard, item }): ReplicationItem =>
    awaiting.has(shard)
      ? { ...item, awaits_space: true, awaited_bytes: awaitedBytes(pass, shard) }
      : item
  );
  const lacking = items.filter((item) => item.under_replicated || item.awaits_space);
  const under_replicated = lacking.filter((item) => item.under_replicated).length;
  return { under_replicated, items: onlyLacking ? lacking : items };
}

/** What each machine holds, without unfinished copies, and how far balancing has come. */
export function describeBalance(input: PlacementInput): Balance {
  const pass = openPass(input);
  const { fleet, shards } = pass;
  const held = shards.flatMap((shard) => {
    const { assignment, owner } = shard;
    if (assignment === undefined || !owner.durable) return [];
    return members(assignment).filter((id) => id !== assignment.joining)
      .map((id) => ({ machine: fleet.machine(id), bytes: bytesOf(shard) }));
  });
  const byMachine = Map.groupBy(held, ({ machine }) => machine);
  const names = new Set(input.nodes.map(({ node_id }) => fleet.machine(node_id)));
  const machines = [...names].sort().map((machine) => {
    const own = byMachine.get(machine) ?? [];
    const bytes = own.reduce((sum, { bytes }) => sum + bytes, 0);
    const share_bytes = fleet.shareBytes(fleet.loads.of(machine));
    return { machine, replicas: own.length, bytes, share_bytes };
  });
  const hasWork =
    input.assignments.some((each) => each.move_reason === "balance" && isRelocating(each)) ||
    atOnce(nextReplacement(pass, shards)) !== undefined;
  if (!hasWork) return { state: "resting", remaining_bytes: 0, machines };
  const remaining_bytes = machines.reduce(
    (sum, each) => sum + Math.max(0, each.share_bytes - each.bytes),
    0,
  );
  const isPaused = input.paused || input.policy.maxConcurrentMoves === 0;
  return { state: isPaused ? "paused" : "moving", remaining_bytes, machines };
}

/** Cluster-wide counts of replication problems. */
export interface ShardsLacking {
  /** Shards with fewer replicas in sync than they should have. */
  readonly underReplicated: number;
  /** Replicas that do not exist, have halted or are on a broker that is down. */
  readonly missing: number;
  /** Replicas that have halted. */
  readonly halted: number;
}

/** The totals of a replication listing. */
export function countLacking(items: readonly ReplicationItem[]): ShardsLacking {
  const lacking = { underReplicated: 0, missing: 0, halted: 0 };
  for (const item of items) {
    lacking.underReplicated += Number(item.under_replicated);
    lacking.missing += Math.max(0, item.desired_replicas - item.current_replicas);
    lacking.halted += item.halted?.length ?? 0;
  }
  return lacking;
}

/** Counts the replicated shards whose replica on `node` is not known to be in sync. */
export function countBehind(input: PlacementInput, node: string): number {
  const { shards, fleet } = openPass(input);
  return shards.filter((shard) => {
    const { leader, replicas = [] } = shard.assignment ?? {};
    const isMember = leader === node || replicas.includes(node);
    if (!isMember || !shard.owner.durable || replicas.length === 0) return false;
    if (shard.assignment?.joining === node && isRelocating(shard.assignment)) return false;
    if (!["live", "draining"].includes(fleet.availability(shard, node))) return true;
    const report = currentReport(input, shard);
    if (leader === node) return report?.leader_offset === undefined;
    return !isNear(input, shard, node);
  }).length;
}
