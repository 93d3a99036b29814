// Delays publishes while a subscriber with the `block` policy lags (spec/semantics.md §4.2), since
// a long queue would add latency for every subscriber of the shard. Rules: a publish that would be
// dropped under load does not wait; one that expects an ack waits for at most half of its timeout;
// once such a wait has timed out, no publish waits until a subscriber makes progress.

import type { FairQueue, Lane } from "./fair_queue.ts";
import type { PipelineSettings } from "./publish_job.ts";
import type { QueuedPublish } from "./queued_publish.ts";

/** Tracks the shard queues (lanes) whose next publish waits for a lagging subscriber. */
export class SubscriberBackpressure {
  /** The current monotonic time, as last passed to the pipeline. */
  nowMs = 0;
  readonly #queue: FairQueue<QueuedPublish>;
  readonly #ingressWait: boolean;
  readonly #minLeftMs: number;
  readonly #lanes = new Set<Lane<QueuedPublish>>();

  constructor(queue: FairQueue<QueuedPublish>, settings: PipelineSettings) {
    this.#queue = queue;
    this.#ingressWait = settings.ingressWait;
    this.#minLeftMs = settings.ackWaitMs / 2;
  }

  /** Whether a shard's next publish must wait for a slow subscriber. If so, park `lane`. */
  holds(lane: Lane<QueuedPublish>): boolean {
    const first = lane.jobs.front!;
    if (!first.job.shard.heldUp || !this.#canWait(first)) return false;
    this.#lanes.add(lane);
    return true;
  }

  /** Resumes shard queues that a slow subscriber has delayed long enough; true if it found any. */
  release(nowMs: number): boolean {
    this.nowMs = nowMs;
    let released = false;
    for (const lane of this.#lanes) {
      const first = lane.jobs.front;
      if (first !== undefined && this.#canWait(first)) continue;
      this.#lanes.delete(lane);
      if (!this.#queue.unpark(lane)) continue;
      released = true;
      first?.job.shard.suspendBackpressure();
    }
    return released;
  }

  #canWait({ job, deadlineMs, isOverdue }: QueuedPublish): boolean {
    if (isOverdue) return false;
    return job.acked ? deadlineMs - this.nowMs > this.#minLeftMs : this.#ingressWait;
  }
}
