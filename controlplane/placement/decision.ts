// Decisions of placement rules, and builders for the next assignment. A new assignment must repeat
// every field of a continuing move; omitted fields are cleared.

import type { MoveReason, ShardAssignment, ShardKey } from "../model/records.ts";
import type { StepAction } from "./input.ts";

/** The action to take for a shard. Rules return `null` for no action. */
export interface Decision {
  readonly action: StepAction;
  readonly assignment?: ShardAssignment;
  readonly reason?: string;
}

/** A decision that writes an assignment. */
export interface Write extends Decision {
  readonly assignment: ShardAssignment;
}

/** Why a shard waits. */
export const WAITING = {
  catchingUp: "destination catching up",
  leaderStopping: "leader stopping",
  slot: "move slot",
  nodeSlot: "move slot on node",
  disabled: "moves not enabled",
  noDestination: "no destination",
  noSpace: "no disk has space",
  halted: "destination halted",
  paused: "paused",
  noReport: "leader has not reported",
  settling: "followers catching up",
} as const;

/** Why a shard cannot be placed. */
export const UNPLACEABLE = {
  noNode: "no live node",
  noStorage: "no node with storage",
  allFull: "all nodes at max_shards",
  noMajority: "too few live nodes for a quorum",
  noCaughtUp: "no caught-up replica",
  ownerGone: "owner unavailable",
} as const;

/** Assignment fields that describe a move or a replica set change. */
export interface MoveFields {
  readonly successor?: string | undefined;
  readonly successor_is_learner?: boolean | undefined;
  readonly joining?: string | undefined;
  readonly joining_is_learner?: boolean | undefined;
  readonly replacing?: string | undefined;
  readonly move_started_at_millis?: number | undefined;
  readonly move_reason?: MoveReason | undefined;
}

export function waiting(reason: string): Decision {
  return { action: "waiting", reason };
}

export function unplaceable(reason: string): Decision {
  return { action: "unplaceable", reason };
}

/** Builds the assignment that follows `generation` (0 if the shard has none yet). */
export function assign(
  key: ShardKey,
  generation: number,
  leader: string,
  replicas: readonly string[],
  state: ShardAssignment["state"] = "assigning",
  move: MoveFields = {},
): ShardAssignment {
  const { tenant_id, namespace, stream, shard, kind } = key;
  const { successor, successor_is_learner, joining, joining_is_learner, replacing } = move;
  const { move_started_at_millis, move_reason } = move;
  return {
    tenant_id,
    namespace,
    stream,
    shard,
    kind,
    leader,
    replicas: replicas.filter((id) => id !== leader),
    generation: generation + 1,
    state,
    ...(successor === undefined ? {} : { successor }),
    ...(successor_is_learner ? { successor_is_learner } : {}),
    ...(joining === undefined ? {} : { joining }),
    ...(joining_is_learner ? { joining_is_learner } : {}),
    ...(replacing === undefined ? {} : { replacing }),
    ...(move_started_at_millis === undefined ? {} : { move_started_at_millis }),
    ...(move_reason === undefined ? {} : { move_reason }),
  };
}

/** The shard's next assignment: the same leader, with the given followers, state and move. */
export function revise(
  current: ShardAssignment,
  replicas: readonly string[],
  state: ShardAssignment["state"],
  move: MoveFields = {},
): ShardAssignment {
  return assign(current, current.generation, current.leader, replicas, state, move);
}

export function without(ids: readonly string[], dropped: string | undefined): string[] {
  return ids.filter((id) => id !== dropped);
}
