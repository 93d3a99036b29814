// One publish inside the pipeline: its job, its body (a view of a read buffer until it has to
// outlive the read), what it is charged, and how far it has come. One object per publish, one shape
// for all.

import { invariant } from "../core_error.ts";
import type { Lane, QueuedJob } from "./fair_queue.ts";
import type { PublishCondition } from "./publish_condition.ts";
import type { PublishJob, PublishOutcome } from "./publish_job.ts";
import type { RecordBatch } from "../stream/record_batch.ts";

/** How far a publish has come. */
const ADMITTING = 0;
/** It has no room yet. */
export const WAITING = 1;
/** It stands in its lane. */
export const QUEUED = 2;
/** It has left the pipeline. */
export const DONE = 3;

const NO_BYTES = new Uint8Array(0);

/** About what a log takes for the publisher of a batch, whom it notes with every record. */
export function publisherBytes({ log }: PublishJob["shard"], batch: RecordBatch): number {
  return log === null ? 0 : batch.count * (batch.publisher?.length ?? 0);
}

/** A publish in the pipeline. */
export class QueuedPublish implements RecordBatch, QueuedJob {
  body: Uint8Array;
  blocks: Uint8Array | null;
  readonly publisher: string | null;
  readonly count: number;
  readonly payloadBytes: number;
  readonly condition: PublishCondition | null;
  /** Its cost in the fair queue: payload bytes, but a record costs 1 or more. */
  readonly cost: number;
  /** Its bytes, the lengths in front of records included: else empty records were free. */
  readonly bytes: number;
  /** How far it has come. */
  state: 0 | 1 | 2 | 3 = ADMITTING;
  /** The job has had its outcome. */
  settled = false;
  /** It was refused while in its lane, and must not be appended. */
  isWithdrawn = false;
  /** It had to wait for room. */
  waited = false;
  /** `body` is the pipeline's own copy. */
  owned = false;
  /** When an acked job is answered without an outcome; `Infinity` = never. */
  deadlineMs: number;

  /** A job bound for `lane`. */
  constructor(
    readonly job: PublishJob,
    readonly lane: Lane<QueuedPublish>,
    deadlineMs: number,
  ) {
    const { batch } = job;
    this.body = batch.body;
    this.count = batch.count;
    this.payloadBytes = batch.payloadBytes;
    this.condition = job.condition ?? null;
    this.blocks = batch.blocks ?? null;
    this.publisher = batch.publisher ?? null;
    const besides = (this.blocks?.length ?? 0) + publisherBytes(job.shard, batch);
    this.bytes = batch.body.length + besides;
    this.cost = Math.max(1, batch.payloadBytes + besides, batch.count);
    this.deadlineMs = deadlineMs;
  }

  /** Whether it may be in one append with `first`, which is plain too. */
  goesWith(first: QueuedPublish): boolean {
    return !this.isWithdrawn && this.count > 0 && this.condition === null &&
      this.publisher === first.publisher &&
      (this.blocks === null) === (first.blocks === null);
  }

  /** Whether it waits in the lane of a moving shard, unwritten and unacknowledged. */
  get isHeldByMove(): boolean {
    const { shard: { log }, settled } = this.job;
    return log !== null && log.moveHoldMs !== null && !settled && this.body !== NO_BYTES;
  }

  /** Copies the body, which so far is a view of somebody's read buffer. */
  own(): void {
    this.owned = true;
    this.body = this.body.slice();
  }

  /** Lets go of the body; its records have been copied, and who keeps them may watch the time. */
  letGo(): void {
    this.owned = true;
    this.body = NO_BYTES;
    this.blocks = null;
    if (this.job.shard.log?.isTimed) this.deadlineMs = Infinity;
  }

  /** Leaves the pipeline and lets go of the body. */
  finish(): void {
    this.state = DONE;
    this.body = NO_BYTES;
    this.blocks = null;
  }

  /** Gives the job its outcome, once. */
  settle(outcome: PublishOutcome): void {
    invariant(!this.settled, "B10: a job gets one outcome");
    this.settled = true;
    this.job.settle(outcome);
  }
}
