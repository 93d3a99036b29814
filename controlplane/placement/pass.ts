// State shared by the placement rules during one pass over all shards: the input, broker load, and
// the slots that limit concurrent moves. A move holds its slot from its first write until a pass
// sees it finish. A move whose leader is gone holds none, or an unavailable shard would block all
// other moves. Restores of missing replicas share a byte budget, and need a slot only beyond it.

import type { ShardAssignment } from "../model/records.ts";
import { WAITING } from "./decision.ts";
import { Fleet } from "./fleet.ts";
import type { PlacementInput } from "./input.ts";
import { collectShards, type Shard } from "./shard.ts";
import { atOnce, type Slices } from "./slices.ts";

/** Whether a shard's leader or replica set is being changed. */
export function isMoving(assignment: ShardAssignment): boolean {
  return assignment.successor !== undefined || assignment.joining !== undefined ||
    assignment.state === "draining";
}

/** What even an empty shard's restore takes from the budget, for its files and generations. */
const MIN_RESTORE_BYTES = 1024 * 1024;

/** Limits concurrent moves, cluster-wide and per broker, and the bytes of concurrent restores. */
export class Slots {
  #taken = 0;
  #freeRestoreBytes: number;
  readonly #byNode = new Map<string, number>();

  constructor(readonly maxConcurrent: number, readonly maxPerNode: number, restoreBytes = 0) {
    this.#freeRestoreBytes = maxConcurrent === 0 ? 0 : restoreBytes;
  }

  /**
   * Counts the restore of one of a shard's replicas toward the budget of bytes. Returns false if it
   * needs a slot instead: it does not fit, or its leader does not report its size.
   */
  takeRestoreBytes({ report }: Shard): boolean {
    const bytes = Math.max(MIN_RESTORE_BYTES, report?.leader_bytes ?? Infinity);
    if (bytes > this.#freeRestoreBytes) return false;
    this.#freeRestoreBytes -= bytes;
    return true;
  }

  /** The concurrency limit that blocks a move from `leader` to `receiver`; `null` if none. */
  refusal(leader: string, receiver: string): string | null {
    if (this.#taken >= this.maxConcurrent) return WAITING.slot;
    const isFull = (id: string) => (this.#byNode.get(id) ?? 0) >= this.maxPerNode;
    return this.maxPerNode > 0 && [leader, receiver].some(isFull) ? WAITING.nodeSlot : null;
  }

  /** Counts a running move toward the concurrency limits; `receiver` is its destination, if any. */
  take(leader: string, receiver: string | undefined): void {
    this.#taken++;
    for (const id of receiver === undefined ? [leader] : [leader, receiver]) {
      this.#byNode.set(id, (this.#byNode.get(id) ?? 0) + 1);
    }
  }
}

/** The state of one run of the planner over all shards. */
export interface Pass {
  readonly input: PlacementInput;
  readonly shards: readonly Shard[];
  readonly fleet: Fleet;
  readonly slots: Slots;
}

/** Why a shard cannot move from `leader` to `destination` now; `null` if it can. */
export function moveRefusal(
  { input, slots }: Pass,
  leader: string,
  destination: string,
): string | null {
  return input.movesLeaders === false ? WAITING.disabled : slots.refusal(leader, destination);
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
    slots.take(assignment.leader, assignment.successor ?? assignment.joining);
  }
  return { input, shards, fleet, slots };
}
