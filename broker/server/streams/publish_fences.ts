// The shards to which one transport stream may not publish, because a change of leader has refused
// an earlier publish that the client must send again first (spec/wire.md §4.4).

import type { StreamShard } from "../../core/mod.ts";
import type { Refusal } from "../refusal.ts";

export const OUT_OF_TURN: Refusal = {
  code: "shard_unavailable",
  reason: "out_of_turn",
  message: "this publish could overtake an earlier one; nothing was written, send that one first",
};

export class PublishFences {
  readonly #fenced = new WeakMap<StreamShard["stream"], Set<number>>();
  /** By the id of the refused publish, the function that lifts its fence. */
  readonly #lifts = new Map<bigint, () => void>();

  has({ stream, index }: StreamShard): boolean {
    return this.#lifts.size > 0 && this.#fenced.get(stream)?.has(index) === true;
  }

  /** Fences a shard until `lift` is called with `requestId`. */
  raise({ stream, index }: StreamShard, requestId: bigint): void {
    const indexes = this.#fenced.get(stream) ?? new Set<number>();
    if (indexes.has(index)) return;
    this.#fenced.set(stream, indexes.add(index));
    this.#lifts.get(requestId)?.();
    this.#lifts.set(requestId, () => indexes.delete(index));
  }

  /** Lifts the fence that the refusal of this publish has raised, if any. */
  lift(requestId: bigint): void {
    this.#lifts.get(requestId)?.();
    this.#lifts.delete(requestId);
  }
}
