// Publishes that can wait do so while readers are behind (spec/semantics.md §4.2): under `block` a
// long queue would make every record older, for all subscribers of the shard. Rule: only who loses
// nothing by it waits, an acked publish no longer than half of the time that it has, and after one
// that waited in vain none does until a reader goes on.

import type { FairQueue, Lane } from "./fair_queue.ts";
import type { PipelineSettings } from "./publish_job.ts";
import type { QueuedPublish } from "./queued_publish.ts";

/** Lanes whose next publish waits for readers. */
export class SubscriberBackpressure {
  /** The time as the pipeline was told last. */
  nowMs = 0;
  readonly #queue: FairQueue<QueuedPublish>;
  readonly #ingressWait: boolean;
  readonly #minLeftMs: number;
  readonly #lanes = new Set<Lane<QueuedPublish>>();

  /** Over the lanes of `queue`. */
  constructor(queue: FairQueue<QueuedPublish>, settings: PipelineSettings) {
    this.#queue = queue;
    this.#ingressWait = settings.ingressWait;
    this.#minLeftMs = settings.ackWaitMs / 2;
  }

  /** Whether the first publish of a lane that could run waits all the same; the lane is parked. */
  holds(lane: Lane<QueuedPublish>): boolean {
    const first = lane.jobs.front!;
    if (!first.job.shard.heldUp || !this.#canWait(first)) return false;
    this.#lanes.add(lane);
    return true;
  }

  /** Lets lanes run whose publish has waited for long enough; answers whether there are any. */
  release(nowMs: number): boolean {
    this.nowMs = nowMs;
    let released = false;
    for (const lane of this.#lanes) {
      const first = lane.jobs.front;
      if (first !== undefined && this.#canWait(first)) continue;
      this.#lanes.delete(lane);
      if (!this.#queue.unpark(lane)) continue;
      released = true;
      first?.job.shard.giveUpOnReaders();
    }
    return released;
  }

  #canWait({ job, deadlineMs }: QueuedPublish): boolean {
    return job.acked ? deadlineMs - this.nowMs > this.#minLeftMs : this.#ingressWait;
  }
}
