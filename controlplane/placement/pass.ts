// State shared by the placement rules during one pass over all shards: the input, broker load, and
// the slots that limit concurrent moves. A move holds its slot from its first write until a pass
// sees it finish. A move whose leader is gone holds none, or an unavailable shard would block all
// other moves. Restores of missing replicas share a byte budget, and need a slot only beyond it.
// A handover, which copies nothing, needs no slot.

import type { MoveReason, ShardAssignment } from "../model/records.ts";
import { type Decision, WAITING, waiting, type Write } from "./decision.ts";
import { learnerOf } from "./evidence.ts";
import { Fleet } from "./fleet.ts";
import type { PlacementInput } from "./input.ts";
import { MIN_SHARD_BYTES } from "./machine_loads.ts";
import { collectShards, type Shard } from "./shard.ts";
import { atOnce, type Slices } from "./slices.ts";

/** Whether a shard's leader or replica set is being changed. */
export function isMoving(assignment: ShardAssignment): boolean {
  return assignment.successor !== undefined || assignment.joining !== undefined ||
    assignment.state === "draining";
}

/** Handovers that placement runs at once. Each stops a shard's writes until a broker opens it. */
const MAX_HANDOVERS = 32;

/** A copy waits only for copies that are at least as urgent. */
const URGENCY: Readonly<Record<MoveReason, number>> = {
  balance: 0,
  replace: 1,
  drain: 1,
  operator: 1,
  restore: 2,
};

/** Whether a move copies nothing: its shard is in memory, or its destination has the records. */
function isHandover(move: ShardAssignment): boolean {
  return !isMoving(move) || (move.state === "draining" && learnerOf(move) === undefined);
}

function copyOf({ leader, successor, joining, move_reason = "operator" }: ShardAssignment) {
  return { urgency: URGENCY[move_reason], nodes: [leader, successor ?? joining ?? leader] };
}

/** Limits concurrent moves, cluster-wide and per broker, and the bytes of concurrent restores. */
export class Slots {
  #handovers = 0;
  #freeRestoreBytes: number;
  readonly #copies: { readonly urgency: number; readonly nodes: readonly string[] }[] = [];

  constructor(readonly maxConcurrent: number, readonly maxPerNode: number, restoreBytes = 0) {
    this.#freeRestoreBytes = maxConcurrent === 0 ? 0 : restoreBytes;
  }

  /**
   * Counts the restore of one of a shard's replicas toward the budget of bytes. Returns false if it
   * needs a slot instead: it does not fit, or its leader does not report its size.
   */
  takeRestoreBytes({ report }: Shard): boolean {
    const bytes = Math.max(MIN_SHARD_BYTES, report?.leader_bytes ?? Infinity);
    if (bytes > this.#freeRestoreBytes) return false;
    this.#freeRestoreBytes -= bytes;
    return true;
  }

  /** The limit that keeps the assignment `move` from being written; `null` if none does. */
  refusal(move: ShardAssignment): string | null {
    if (this.maxConcurrent === 0) return WAITING.slot;
    if (isHandover(move)) {
      const mayStart = move.move_reason === "operator" || this.#handovers < MAX_HANDOVERS;
      return mayStart ? null : WAITING.slot;
    }
    const { urgency, nodes } = copyOf(move);
    const ahead = this.#copies.filter((copy) => copy.urgency >= urgency);
    if (ahead.length >= this.maxConcurrent) return WAITING.slot;
    const isFull = (id: string) =>
      ahead.filter((copy) => copy.nodes.includes(id)).length >= this.maxPerNode;
    return this.maxPerNode > 0 && nodes.some(isFull) ? WAITING.nodeSlot : null;
  }

  /** Counts a running move toward the limits. */
  take(move: ShardAssignment): void {
    if (isHandover(move)) this.#handovers++;
    else this.#copies.push(copyOf(move));
  }
}

/** The state of one run of the planner over all shards. */
export interface Pass {
  readonly input: PlacementInput;
  readonly shards: readonly Shard[];
  readonly fleet: Fleet;
  readonly slots: Slots;
}

/** Why the assignment `move` cannot be written now; `null` if it can. */
export function moveRefusal({ input, slots }: Pass, move: ShardAssignment): string | null {
  const isDisabled = input.movesLeaders === false && move.joining === undefined;
  return isDisabled ? WAITING.disabled : slots.refusal(move);
}

/** Takes a slot for a move of placement's own and returns `start`, or says what it waits for. */
export function startOrWait(pass: Pass, start: Write): Decision {
  const refusal = pass.input.paused ? WAITING.paused : moveRefusal(pass, start.assignment);
  if (refusal !== null) return waiting(refusal);
  pass.slots.take(start.assignment);
  return start;
}

export function openPass(input: PlacementInput): Pass {
  return atOnce(openingPass(input));
}

/** Builds the state for one planner run, like `openPass`, but yields periodically. */
export function* openingPass(input: PlacementInput): Slices<Pass> {
  const shards = yield* collectShards(input);
  const fleet = new Fleet(input, shards);
  const { maxConcurrentMoves, maxMovesPerNode, restoreBudgetBytes } = input.policy;
  const slots = new Slots(maxConcurrentMoves, maxMovesPerNode, restoreBudgetBytes);
  for (const shard of shards) {
    const { assignment } = shard;
    if (assignment === undefined || !isMoving(assignment)) continue;
    if ((fleet.broker(assignment.leader)?.availability ?? "gone") === "gone") continue;
    if (assignment.move_reason === "restore" && slots.takeRestoreBytes(shard)) continue;
    slots.take(assignment);
  }
  return { input, shards, fleet, slots };
}
