// Keeps a cache request from overtaking a failed one on its key, which the client will send again
// (spec/wire.md §4.6). Keys share slots, so the memory is bounded; a request that is refused for
// another key's failure only costs its client a round trip.

import type { CacheKey } from "../output/ordered_answers.ts";
import { type Refusal, retryOf } from "../refusal.ts";
import { cacheShardOf } from "./cache_shard.ts";

const SLOTS = 256;

export const OUT_OF_TURN: Refusal = {
  code: "overloaded",
  retry: "retry",
  reason: "out_of_turn",
  message: "an earlier request on this key may have failed: send this one after it",
};

export interface KeyRequest extends CacheKey {
  readonly request_id?: bigint | undefined;
  readonly follows?: bigint;
}

/** The failures on one stream. */
export class KeyOrder {
  /** For each slot, the highest id of a request that has failed and may be sent again. */
  readonly #failed = new Map<number, bigint>();

  /** Must be called as soon as the failure is known, which can be before its response is due. */
  failed({ key, request_id: id }: KeyRequest, refusal: Refusal): void {
    if (id === undefined || retryOf(refusal) === "fatal") return;
    const slot = cacheShardOf(key, SLOTS);
    if (id > (this.#failed.get(slot) ?? -1n)) this.#failed.set(slot, id);
  }

  isOutOfTurn({ key, follows }: KeyRequest): boolean {
    return follows !== undefined && follows <= (this.#failed.get(cacheShardOf(key, SLOTS)) ?? -1n);
  }
}
