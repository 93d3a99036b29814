// Maps each shard to its publish queue (lane). Rule: lanes are indexed by a small integer that
// identifies the shard (its handle). A new shard that reuses a removed shard's integer gets a new
// lane (B7, B8).

import { invariant } from "../core_error.ts";
import type { FairQueue, Lane, QueuedJob } from "./fair_queue.ts";
import type { StreamShard } from "../stream/stream_shard.ts";

export class ShardLanes<Job extends QueuedJob> {
  readonly #queue: FairQueue<Job>;
  readonly #onRunnable: () => void;
  readonly #lanes: Lane<Job>[] = [];
  readonly #shards: StreamShard[] = [];

  /** `onRunnable` is called when a blocked shard's publishes may run again. */
  constructor(queue: FairQueue<Job>, onRunnable: () => void) {
    this.#queue = queue;
    this.#onRunnable = onRunnable;
  }

  /** The lane of `shard`, if it has one. */
  find(shard: StreamShard): Lane<Job> | undefined {
    return this.#shards[shard.handle] === shard ? this.#lanes[shard.handle] : undefined;
  }

  /** The publish queue (lane) of `shard`, which belongs to `tenant`. */
  of(shard: StreamShard, tenant: string): Lane<Job> {
    const { handle } = shard;
    if (this.#shards[handle] !== shard) {
      const lane = this.#queue.lane(shard.stream.definition.tenant);
      this.#lanes[handle] = lane;
      this.#shards[handle] = shard;
      shard.onCapacity = (): void => {
        if (this.#queue.unpark(lane)) this.#onRunnable();
      };
    }
    const lane = this.#lanes[handle]!;
    invariant(lane.tenant.name === tenant, "B8: a lane belongs to one tenant");
    return lane;
  }
}
